// SPDX-License-Identifier: GPL-2.0
/*
 * The caller and the warden are both subreapers, so no process of the command can leave their
 * descendants.  If one of the two is killed, the other one kills the command.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "clock.h"
#include "error.h"
#include "process.h"
#include "warden.h"

#define SWEEP_MS	20

static const int passed_on[] = { SIGHUP, SIGINT, SIGQUIT, SIGTERM };

/* In the caller: the warden, and a socket to it.  Deadlines go there; how it ended comes back. */
static volatile pid_t warden;
static int channel;
static volatile sig_atomic_t signalled;

/* ---- descendants ---- */

/* Return 0 if there is no such process. */
static pid_t parent_of(pid_t pid)
{
	struct process p;

	return process_read(pid, &p) ? p.parent : 0;
}

static void signal_descendants(int sig, bool only_children)
{
	pid_t self = getpid(), pid;

	for (DIR *all = NULL; (pid = process_next(&all)); ) {
		pid_t above = parent_of(pid);

		while (above && above != self && !only_children)
			above = parent_of(above);
		if (above == self)
			kill(pid, sig);
	}
}

/* Collect the children that have ended, and note the code of @command.  Are any left? */
static bool reap(pid_t command, int *code)
{
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG | __WALL)) > 0)
		if (pid == command)
			*code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
	return !pid;
}

/*
 * Each round goes through all generations.  A process that waits for a disk may take long to die,
 * and its children must not run meanwhile.
 */
static void kill_descendants(void)
{
	while (reap(0, NULL)) {
		signal_descendants(SIGKILL, false);
		usleep(SWEEP_MS * 1000);
	}
}

/* ---- in the warden ---- */

static void exec_command(char *const argv[], pid_t parent, const sigset_t *mask)
{
	/* For the case that the caller and the warden are killed together. */
	if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent)
		_exit(EXIT_ERROR);
	sigprocmask(SIG_SETMASK, mask, NULL);
	execvp(argv[0], argv);
	_exit(fail(errno == ENOENT ? 127 : 126, "cannot run %s: %m", argv[0]));
}

/* Take the newest deadline from the caller.  Return false if it has passed, or the caller died. */
static bool may_go_on(int fd, u64 *deadline)
{
	ssize_t n;

	while ((n = recv(fd, deadline, sizeof(*deadline), MSG_DONTWAIT)) > 0)
		;
	return n < 0 && errno == EAGAIN && boot_ms() < *deadline;
}

/* The timer also counts the time in which the machine is suspended; that of poll() does not. */
static bool await_news(int fd, int signals, int timer, u64 deadline)
{
	struct itimerspec at = { .it_value = { deadline / 1000, deadline % 1000 * 1000000 } };
	struct pollfd news[] = { { fd, POLLIN, 0 }, { signals, POLLIN, 0 }, { timer, POLLIN, 0 } };
	struct signalfd_siginfo info;

	if (timerfd_settime(timer, TFD_TIMER_ABSTIME, &at, NULL) ||
	    (poll(news, ARRAY_SIZE(news), -1) < 0 && errno != EINTR))
		return false;
	while (read(signals, &info, sizeof(info)) > 0)
		if (info.ssi_signo != SIGCHLD)
			signal_descendants(info.ssi_signo, true);
	return true;
}

/* All signals are blocked.  @mask is that for the command.  Return the command's exit code. */
static int watch(int fd, char *const argv[], u64 deadline, const sigset_t *mask)
{
	int signals, timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC), code = EXIT_ERROR;
	pid_t self = getpid(), command = 0;
	sigset_t heard;

	sigemptyset(&heard);
	sigaddset(&heard, SIGCHLD);
	for (size_t i = 0; i < ARRAY_SIZE(passed_on); i++)
		sigaddset(&heard, passed_on[i]);
	signals = signalfd(-1, &heard, SFD_CLOEXEC | SFD_NONBLOCK);
	if (signals < 0 || timer < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1))
		return fail(EXIT_ERROR, "cannot watch over a command: %m");
	while (may_go_on(fd, &deadline)) {
		command = command ?: fork();
		if (command < 0)
			return fail(EXIT_ERROR, "no process can be started: %m");
		if (!command)
			exec_command(argv, self, mask);
		/* Stay out of reach of what stops or kills the caller by its group or its name. */
		setpgid(0, 0);
		prctl(PR_SET_NAME, "lock-warden");
		if (!reap(command, &code))
			return code;
		if (!await_news(fd, signals, timer, deadline))
			break;
	}
	if (command && !reap(command, &code))
		return code;
	kill_descendants();
	send(fd, "", 1, MSG_NOSIGNAL);
	return EXIT_ERROR;
}

/* ---- in the caller ---- */

/* The terminal sends its signals to the whole group, so the command has got those already. */
static void on_signal(int sig, siginfo_t *info, void *context)
{
	int saved = errno;

	(void)context;
	if (sig != SIGCHLD)
		signalled = 1;
	if (warden && sig != SIGCHLD && (info->si_code != SI_KERNEL || sig == SIGHUP))
		kill(warden, sig);
	errno = saved;
}

static void catch_signals(void)
{
	struct sigaction act = { .sa_sigaction = on_signal, .sa_flags = SA_SIGINFO };

	sigaction(SIGCHLD, &act, NULL);
	for (size_t i = 0; i < ARRAY_SIZE(passed_on); i++)
		sigaction(passed_on[i], &act, NULL);
}

int warden_start(char *const argv[], u64 deadline)
{
	sigset_t all, mask;
	int pair[2], err;

	/* Without the /proc of this namespace, the descendants could not be found. */
	if (parent_of(getpid()) != getppid() || access("/proc/self/stat", R_OK))
		return -ESRCH;
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) ||
	    socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return -errno;
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &mask);
	warden = fork();
	if (!warden) {
		close(pair[0]);
		_exit(watch(pair[1], argv, deadline, &mask));
	}
	err = warden < 0 ? -errno : 0;
	close(pair[1]);
	channel = pair[0];
	if (err)
		close(channel);
	else
		catch_signals();
	sigprocmask(SIG_SETMASK, &mask, NULL);
	return err;
}

void warden_allow(u64 deadline)
{
	send(channel, &deadline, sizeof(deadline), MSG_NOSIGNAL | MSG_DONTWAIT);
}

bool warden_was_signalled(void)
{
	return signalled;
}

bool warden_wait(u64 until)
{
	struct pollfd end = { channel, POLLIN, 0 };
	u64 now = boot_ms();

	return poll(&end, 1, until > now ? until - now : 0) > 0;
}

enum warden_end warden_finish(int *code)
{
	int status = 0;
	char late;
	ssize_t n;

	while (waitpid(warden, &status, 0) < 0 && errno == EINTR)
		;
	warden = 0;
	/* If the warden has left a deadline unread, an error comes before its message. */
	do {
		n = recv(channel, &late, 1, MSG_DONTWAIT);
	} while (n < 0 && errno == ECONNRESET);
	close(channel);
	*code = WEXITSTATUS(status);
	if (WIFEXITED(status))
		return n > 0 ? WARDEN_LATE : WARDEN_DONE;
	kill_descendants();
	return WARDEN_KILLED;
}
