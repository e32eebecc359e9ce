// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../kernel/core/base/port.h"
#include "signals.h"

static const int end_signals[] = { SIGHUP, SIGINT, SIGQUIT, SIGTERM };

void signals_defer(sigset_t *before)
{
	sigset_t ends;

	sigemptyset(&ends);
	for (size_t i = 0; i < ARRAY_SIZE(end_signals); i++)
		sigaddset(&ends, end_signals[i]);
	sigprocmask(SIG_BLOCK, &ends, before);
}

bool signals_would_end(const sigset_t *before)
{
	struct sigaction action;
	sigset_t pending;

	sigpending(&pending);
	for (size_t i = 0; i < ARRAY_SIZE(end_signals); i++)
		if (sigismember(&pending, end_signals[i]) && !sigismember(before, end_signals[i]) &&
		    !sigaction(end_signals[i], NULL, &action) && action.sa_handler != SIG_IGN)
			return true;
	return false;
}

bool signals_are_pending(void)
{
	sigset_t none;

	sigemptyset(&none);
	return signals_would_end(&none);
}

int signals_run_child(int (*work)(void *data), void *data, const sigset_t *before)
{
	const struct timespec moment = { .tv_nsec = 50000000 };
	sigset_t blocked;
	pid_t child;
	int status;

	fflush(stdout);
	child = fork();
	if (child < 0)
		return -errno;
	if (!child) {
		prctl(PR_SET_PDEATHSIG, SIGTERM);
		sigprocmask(SIG_SETMASK, before, NULL);
		status = work(data);
		fflush(stdout);
		_exit(status);
	}
	sigprocmask(SIG_BLOCK, NULL, &blocked);
	while (!waitpid(child, &status, WNOHANG)) {
		int number = sigtimedwait(&blocked, NULL, &moment);

		if (number > 0)
			kill(child, number);
	}
	return WIFEXITED(status) ? WEXITSTATUS(status) : -EINTR;
}
