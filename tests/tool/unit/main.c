// SPDX-License-Identifier: GPL-2.0
/*
 * Parts of the tool that no command line reaches without the module: tokens,
 * addresses, sizes, and the decoder of netlink messages, also against rubbish.
 *
 * usage: toolunit FILE		writes a decoded status into FILE
 *	  toolunit --show FILE	shows such a status as people see it
 *	  toolunit --metrics FILE, --top FILE, --json FILE	show it in these ways
 *	  toolunit --pool metrics|json	shows a pool in which a machine is away
 *	  toolunit --mounted DEV	says where this device is mounted
 *	  toolunit --mounts DEV	all of these places, as the status has them in JSON
 *	  toolunit --boot DEV	what is wrong in /etc/fstab for the next boot
 *	  toolunit --fails VOLUME UNIT	does its service fail if this unit does?
 *	  toolunit --node FILE KINDS NAME	which node of this volume is called so?
 *	  toolunit --key	makes a public key
 *	  toolunit --jobs	gives jobs to a systemd that never answers
 *	  toolunit --strays DIR	kills what was started through su and uses the filesystem there
 *	  toolunit --up VOLUME	does for its service what 'up' does
 *	  toolunit --down DEV	what systemd is told when the member on this device is down
 *	  toolunit --warden MS COMMAND...	runs it with a deadline
 *	  toolunit --judge FILE	its first lines, at half past noon, and the exit codes
 */
#include <stdio.h>
#include <string.h>

#include "../../../kernel/core/secure/crypto.h"
#include "../../../userspace/disk/users.h"
#include "../../../userspace/lib/systemd.h"
#include "../../../userspace/service/service.h"
#include "unit.h"

static int failed;

void check(bool good, const char *what)
{
	printf("%s %s\n", good ? "ok" : "not ok", what);
	failed |= !good;
}

int main(int argc, char **argv)
{
	if (argc >= 3 && !strcmp(argv[1], "--judge"))
		return judge(argv[2], argv[3], argc > 4);
	if (argc >= 4 && !strcmp(argv[1], "--warden"))
		return run_warden(argv[2], argv + 3);
	if (argc == 3 && !strcmp(argv[1], "--pool"))
		return show_pool(argv[2]);
	if (argc == 3 && !strcmp(argv[1], "--mounted"))
		return show_mount(argv[2]);
	if (argc == 3 && !strcmp(argv[1], "--mounts"))
		return show_mounts(argv[2]);
	if (argc == 3 && !strcmp(argv[1], "--boot"))
		return show_boot(argv[2]);
	if (argc == 4 && !strcmp(argv[1], "--fails"))
		return show_fails(argv[2], argv[3]);
	if (argc == 5 && !strcmp(argv[1], "--node"))
		return show_node(argv[2], argv[3], argv[4]);
	if (argc == 2 && !strcmp(argv[1], "--key"))
		return !curve25519_generate_public((u8[32]){ 0 }, (u8[32]){ 1 });
	if (argc == 2 && !strcmp(argv[1], "--jobs"))
		return !jobs_never_wait();
	/* No device has this number, so only the mount tells who uses it. */
	if (argc == 3 && !strcmp(argv[1], "--strays")) {
		device_kill_users(0, argv[2], true);
		return 0;
	}
	if (argc > 3 && !strcmp(argv[1], "--learn"))
		return learn_names(argv[2], argv + 3);
	if (argc == 3 && !strcmp(argv[1], "--state"))
		return puts(service_state(argv[2])) < 0;
	if (argc == 3 && !strcmp(argv[1], "--up")) {
		service_restart(argv[2]);
		return 0;
	}
	if (argc == 3 && !strcmp(argv[1], "--down")) {
		systemd_follow(argv[2], false);
		return 0;
	}
	if (argc == 3)
		return show(argv[1], argv[2]);
	if (argc != 2)
		return 2;
	test_raid(argv[1]);
	test_lvm_area(argv[1]);
	test_lvm_report();
	test_log_without_memory();
	test_grown();
	test_layout();
	test_founder();
	test_snapshot();
	test_retention();
	test_room();
	test_catalog();
	test_token();
	test_address();
	test_size();
	test_signals();
	test_decode(argv[1]);
	test_malformed();
	test_waiting();
	test_catchup();
	test_service_idle();
	test_service_lost();
	test_service_late();
	test_service_pause();
	test_service_once();
	test_is_up();
	test_verify_signals();
	test_news();
	test_backup_rules();
	test_placement();
	test_plan();
	test_copy();
	test_fate();
	test_report();
	test_version();
	test_first_module();
	return failed;
}
