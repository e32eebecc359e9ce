// SPDX-License-Identifier: GPL-2.0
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
