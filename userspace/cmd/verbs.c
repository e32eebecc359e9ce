// SPDX-License-Identifier: GPL-2.0
/* The table of verbs: help, completion and man page follow it. */
#include "../lib/tool.h"

#define OPT_DEF_ADDR \
	{ OPT_ADDR, "addr", "ADDR[:PORT]", \
	  "address on which this member listens; port 7450 by default", true }
#define OPT_DEF_FORCE_DATA \
	{ OPT_FORCE, "force", NULL, "overwrite what is on the device", false }
#define OPT_DEF_LOG_DEVICE \
	{ OPT_LOG_DEVICE, "log-device", "DEV", \
	  "keep the log on this device, for example a fast small one", false }
#define OPT_DEF_ASSUME_ZERO \
	{ OPT_ASSUME_ZERO, "assume-zero", NULL, \
	  "do not zero the data area; only for a device that already reads as zeros", false }
#define OPT_DEF_YES \
	{ OPT_YES, "yes", NULL, "do not ask for confirmation", false }
#define OPT_DEF_JSON \
	{ OPT_JSON, "json", NULL, "print everything as JSON", false }
#define OPT_END	{ .name = NULL }

static const struct opt create_opts[] = {
	OPT_DEF_ADDR,
	{ OPT_SIZE, "size", "SIZE", "size of the volume; by default all that fits", false },
	{ OPT_LOG_SIZE, "log-size", "SIZE",
	  "size of the log; by default a sixteenth of DEV, 16 to 512 MiB, or what --size leaves", false },
	OPT_DEF_LOG_DEVICE,
	{ OPT_BLOCK_SIZE, "block-size", "512|4096", "logical block size; 4096 by default", false },
	{ OPT_EXTENT_SIZE, "extent-size", "SIZE",
	  "size of the units in which members track changes; 4 MiB or more by default", false },
	{ OPT_COMPAT, "compat", "RELEASE",
	  "use only the features of this release, such as 0.1, so that its machines can join", false },
	{ OPT_ROLE, "role", "voter", "the first member of a volume is always a voter", false },
	OPT_DEF_FORCE_DATA,
	OPT_DEF_YES,
	OPT_DEF_ASSUME_ZERO,
	{ OPT_NO_UP, "no-up", NULL, "format DEV, but do not bring the volume up", false },
	{ OPT_NO_WAIT, "no-wait", NULL, "do not wait until the volume has a leader", false },
	OPT_END
};

static const struct opt join_opts[] = {
	OPT_DEF_ADDR,
	{ OPT_ROLE, "role", "voter|learner|witness",
	  "role of this member; voter by default",
	  false },
	{ OPT_REPLACE, "replace", "NODE",
	  "take the place of the member with this node id", false },
	{ OPT_TOKEN, "token", "TOKEN",
	  "the token; other users of this machine can see it while the command runs", false },
	{ OPT_TOKEN_FILE, "token-file", "FILE", "read the token from FILE; - is standard input",
	  false },
	OPT_DEF_LOG_DEVICE,
	OPT_DEF_FORCE_DATA,
	OPT_DEF_YES,
	OPT_DEF_ASSUME_ZERO,
	{ OPT_NO_WAIT, "no-wait", NULL, "do not wait until this member has caught up", false },
	OPT_END
};

static const struct opt down_opts[] = {
	{ OPT_UNMOUNT, "unmount", NULL,
	  "unmount the volume first; programs that use it have 10 s to end", false },
	{ OPT_FORCE, "force", NULL,
	  "go on even if the volume is in use; unfinished I/O on this machine fails", false },
	OPT_END
};

static const struct opt up_opts[] = {
	{ OPT_ADDR, "addr", "ADDR[:PORT]",
	  "address on which this member listens from now on; or the new addresses of all "
	  "members: NODE=ADDR,...", false },
	{ OPT_FORCE, "force", NULL,
	  "start this copy of the member; no other copy may ever run again", false },
	OPT_DEF_YES,
	OPT_END
};

static const struct opt member_opts[] = {
	{ OPT_ROLE, "role", "voter|learner|witness", "for add and set: role of the member", false },
	{ OPT_ADDR, "addr", "ADDR[:PORT]", "for set: address at which the others reach the member", false },
	{ OPT_YES, "yes", NULL, "for replace, remove and set: do not ask for confirmation", false },
	{ OPT_JSON, "json", NULL, "for list: print JSON, as in 'status --json'", false },
	OPT_END
};

static const struct opt upgrade_opts[] = {
	OPT_DEF_YES,
	OPT_END
};

static const struct opt resize_opts[] = {
	{ OPT_ASSUME_ZERO, "assume-zero", NULL,
	  "do not zero the added space; use this only if it already reads as zeros on every member", false },
	{ OPT_JSON, "json", NULL, "print the result as JSON", false },
	OPT_END
};

static const struct opt status_opts[] = {
	{ OPT_SETTINGS, "settings", NULL, "show what 'raftblk set' can change", false },
	OPT_DEF_JSON,
	OPT_END
};

static const struct opt monitor_opts[] = {
	{ OPT_RUN, "run", "COMMAND", "run this shell command at each change", false },
	OPT_END
};

static const struct opt dump_opts[] = {
	{ OPT_RECORDS, "records", NULL, "list every record of the log with its entries", false },
	{ OPT_MAP, "map", NULL, "list the version map: the newest entry of each extent",
	  false },
	OPT_DEF_JSON,
	OPT_END
};

static const struct opt verify_opts[] = {
	{ OPT_REPAIR, "repair", NULL,
	  "rewrite blocks that differ from the majority, if there are 16 at most", false },
	{ OPT_REWRITE, "rewrite", "NODE",
	  "where NODE differs from this member, overwrite the data of NODE", false },
	OPT_DEF_YES,
	{ OPT_STOP, "stop", NULL, "stop the comparison that is under way", false },
	{ OPT_NO_WAIT, "no-wait", NULL, "return at once; 'raftblk status --json' shows the progress",
	  false },
	{ OPT_IF_LEADER, "if-leader", NULL,
	  "do nothing if another member leads; this is not an error", false },
	{ OPT_JSON, "json", NULL,
	  "print the result as JSON; with --if-leader, null if this member does not lead", false },
	OPT_END
};

static const struct opt service_opts[] = {
	{ OPT_MOUNT, "mount", "DIR", "where the volume is mounted", false },
	{ OPT_START, "start", "UNIT", "a systemd unit to start when the volume is mounted", false },
	{ OPT_PREFER, "prefer", "NODE", "the machine that takes the service if several could", false },
	{ OPT_RETURN_AFTER, "return-after", "TIME",
	  "move the service back to the preferred machine when that has been up this long", false },
	{ OPT_WAIT, "wait", "TIME",
	  "take over from a machine that has been silent for this long; 2000ms by default", false },
	{ OPT_ON_STUCK, "on-stuck", "reboot|leave",
	  "what to do if the service cannot be stopped; reboot by default", false },
	OPT_END
};

static const struct opt wipe_opts[] = {
	OPT_DEF_YES,
	OPT_END
};

static const struct opt rescue_opts[] = {
	{ OPT_DRY_RUN, "dry-run", NULL, "only show how new the copy is, and who answers", false },
	{ OPT_LOOK, "look", NULL,
	  "show its data as volume NAME-look, and leave the device as it is", false },
	{ OPT_ADDR, "addr", "ADDR[:PORT]", "address on which this member listens from now on", false },
	{ OPT_LOG_DEVICE, "log-device", "DEV", "the member's log device is lost; use this blank one instead", false },
	{ OPT_FORCE, "force", NULL, "go on even if the data is a mixture of old and new blocks", false },
	OPT_DEF_YES,
	{ OPT_NO_UP, "no-up", NULL, "do not bring the new volume up", false },
	OPT_END
};

static const struct opt help_opts[] = {
	{ OPT_JSON, "json", NULL, "print the table of verbs as JSON", false },
	OPT_END
};

const struct verb verbs[] = {
	{
		.name = "create", .args = "NAME DEV", .min = 2, .max = 2,
		.summary = "make a new volume, with this machine as its first member",
		.opts = create_opts, .run = run_create,
		.help =
		"Formats DEV and brings up volume NAME, with this machine as its only member. The\n"
		"volume can be used at once as /dev/raftblk/NAME. Other machines join with the token.\n"
		"\n"
		"A device that is in use, has data on it or is too small is refused, and nothing\n"
		"on it changes. If the volume cannot come up, what was written is erased again.\n"
		"\n"
		"Example: raftblk create vol0 /dev/vdb --addr 10.0.0.1",
	},
	{
		.name = "token", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "print what another machine needs to join",
		.run = run_token, .unnamed = args_first_missing,
		.help =
		"Prints the token: the volume's UUID and key in one word. Anybody who has it can\n"
		"join the volume, read all of it and change its members. Keep it like a password.\n"
		"\n"
		"Example: raftblk token vol0 | ssh n2 raftblk join 10.0.0.1 /dev/vdb \\\n"
		"             --addr 10.0.0.2 --token-file -",
	},
	{
		.name = "join", .args = "HOST[:PORT] DEV", .min = 2, .max = 2,
		.summary = "make this machine a member of a volume",
		.opts = join_opts, .run = run_join,
		.help =
		"HOST is the name or address of any member. This formats DEV, has the cluster add\n"
		"this machine, brings the member up, and waits until it has caught up. Nothing is\n"
		"written before it is known that DEV is large enough. While the command zeroes\n"
		"DEV, you can interrupt it and run it again. Without --token and --token-file, it\n"
		"reads the token from standard input.\n"
		"\n"
		"--role voter     counts for majorities as soon as it has caught up (default)\n"
		"--role learner   a copy that no write waits for. The device cannot be opened for\n"
		"                 writing there\n"
		"--role witness   votes and keeps the log, but has no data. With two other members,\n"
		"                 the volume survives the loss of any one of the three. The device\n"
		"                 cannot be opened there. DEV needs at least half the size of the\n"
		"                 volume's log. 256 MiB are enough, unless the log is larger than\n"
		"                 512 MiB\n"
		"\n"
		"For a member with data, DEV needs room for the volume, for a log of 32 MiB (or half\n"
		"of the first member's, if that is less), and for a little more.\n"
		"\n"
		"Example: raftblk join 10.0.0.1 /dev/vdb --addr 10.0.0.2",
	},
	{
		.name = "up", .args = "[DEV|NAME]", .min = 0, .max = 1,
		.summary = "bring up the member on a device, or all members of this machine",
		.opts = up_opts, .run = run_up,
		.help =
		"This needs no configuration file. After a reboot, udev brings the member up.\n"
		"\n"
		"up DEV     bring up the member on this device\n"
		"up NAME    find this volume's member on the disks of this machine\n"
		"up         bring up all members on the disks of this machine\n"
		"\n"
		"If the machine has a new address, give that address here with --addr, and run\n"
		"'raftblk member set NAME NODE --addr ADDR' on another member. If all machines have\n"
		"new addresses, give all of them, in the same way on each machine.\n"
		"\n"
		"A disk that belongs to another machine is refused. So is a disk if another\n"
		"device here holds a newer copy of it. If two copies ran as the same member,\n"
		"completed writes could be lost.\n"
		"\n"
		"Example: raftblk up vol0 --addr 1=10.1.0.1,2=10.1.0.2,3=10.1.0.3",
	},
	{
		.name = "down", .args = "[NAME|DEV]", .min = 0, .max = 1,
		.summary = "take a volume down on this machine",
		.opts = down_opts, .run = run_down, .unnamed = args_first_missing,
		.help =
		"If the other members have a majority, they go on, and one of them leads. DEV is\n"
		"the member's own device. Without --force, the command refuses if the volume is\n"
		"open here, or if another machine has the volume open and needs this member for a\n"
		"majority.\n"
		"\n"
		"systemd uses --unmount. With this option, nothing is refused while this machine\n"
		"shuts down. But if another machine has the volume open and needs this member, the\n"
		"command first waits up to 30 seconds until the volume is closed there.\n"
		"\n"
		"The command does not wait for a disk that does not answer. Such a disk stays in\n"
		"use until it answers.",
	},
	{
		.name = "status", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "show volumes, their members and what is wrong",
		.opts = status_opts, .run = run_status,
		.help =
		"The first line of each volume says how the volume is, and what to do about it. All\n"
		"machines say the same, except that each one reports its own faults first, and takes\n"
		"the machines' names from its own /etc/hosts. The exit code tells the state, too:\n"
		"\n"
		"0   OK           all members are there\n"
		"10  CATCHING UP  a member is still copying what it has missed\n"
		"11  DEGRADED     a member does not answer, or data is missing here; I/O goes on\n"
		"12  ELECTING     there is no leader yet; I/O waits, usually for a second or two\n"
		"13  STOPPED      I/O waits until members come back, or have caught up\n"
		"14  FAULT        the member on this machine needs attention, or is not up\n"
		"\n"
		"In the list of members, 'leader' is the one that puts all writes in order, and\n"
		"'owner' is the one that has the volume open for writing.\n"
		"\n"
		DOCUMENTS "/status-json.md\n"
		"explains the fields of --json.",
	},
	{
		.name = "watch", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "show the status, and keep it up to date",
		.run = run_watch,
		.help =
		"Repaints the status at every event and every second, until Ctrl-C.",
	},
	{
		.name = "top", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "show how much the volumes do, and how fast",
		.run = run_top,
		.help =
		"Every second, until Ctrl-C: operations and bytes per second, how long they took,\n"
		"and the members. Reads and writes are those of this machine.",
	},
	{
		.name = "monitor", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "tell when the state of a volume changes",
		.opts = monitor_opts, .run = run_monitor,
		.help =
		"Prints the first line of 'raftblk status' when the state of a volume changes, for\n"
		"example to DEGRADED. A state that lasts less than four seconds is not reported,\n"
		"nor is a volume that is OK at the start. COMMAND finds the line in its\n"
		"environment: RAFTBLK_VOLUME, RAFTBLK_STATE, RAFTBLK_BEFORE (the state before),\n"
		"RAFTBLK_WHY, RAFTBLK_NEXT.\n"
		"\n"
		"Example: raftblk monitor --run 'echo \"$RAFTBLK_WHY\" |\n"
		"             mail -s \"$RAFTBLK_VOLUME is $RAFTBLK_STATE\" root'",
	},
	{
		.name = "metrics", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "print the state and all counters for Prometheus",
		.run = run_metrics,
		.help = DOCUMENTS "/monitoring.md\nsays how to collect them.",
	},
	{
		.name = "events", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "print each event of the volumes as JSON, as it happens",
		.run = run_events,
		.help =
		"Prints one JSON object per line, with time and type of the event, name and minor\n"
		"number of the volume, and more that depends on the type. The type 'lost' means that\n"
		"some events are missing, because they came faster than they were read. It is the\n"
		"only one without a volume. The other types are explained in\n"
		DOCUMENTS "/status-json.md",
	},
	{
		.name = "transfer", .args = "[NAME] NODE", .min = 1, .max = 2,
		.summary = "hand leadership to another member",
		.run = run_transfer, .unnamed = args_first_missing,
		.help =
		"NODE is a machine or a node id, as in 'raftblk status'. Requests in flight wait for\n"
		"the new leader, and none fails.\n"
		"\n"
		"If a node has the volume open for writing, leadership returns to it by itself.\n"
		"So use this for volumes that nobody has open.",
	},
	{
		.name = "member", .args = "list|add|replace|remove|set [NAME] [NODE]",
		.min = 1, .max = 3,
		.summary = "show and change the members of a volume",
		.opts = member_opts, .run = run_member, .unnamed = unnamed_member,
		.help =
		"list NAME              show the members\n"
		"add NAME [--role ROLE] print the command that makes another machine a member\n"
		"replace NAME NODE      the same, for a machine that takes NODE's place in one\n"
		"                       step; the number of voters never changes\n"
		"remove NAME NODE       remove NODE for good; its id is not used again\n"
		"set NAME NODE --role voter|learner\n"
		"                       a learner votes as soon as it has caught up; a voter\n"
		"                       gives up its vote, and stays as a copy\n"
		"set NAME NODE --addr ADDR[:PORT]\n"
		"                       tell the others where to reach NODE\n"
		"\n"
		"NODE is a machine or a node id, as in the list. Run the command on any member. If\n"
		"you remove the leader, it first hands leadership to another member.\n"
		"\n"
		"A change is refused if no majority could be reached after it, if the member has\n"
		"the volume open for writing, or while another change is under way. The command\n"
		"asks for confirmation if one more failure could stop the volume after the change,\n"
		"if only one copy of the data would be left, or if blocks are missing on this\n"
		"machine that the removed or replaced member may have. Without a terminal, it only\n"
		"warns.",
	},
	{
		.name = "resize", .args = "[NAME] SIZE", .min = 1, .max = 2,
		.summary = "make a volume larger, while it is in use",
		.opts = resize_opts, .run = run_resize, .unnamed = args_first_missing,
		.help =
		"1. Enlarge the device of every member (lvextend, a larger disk).\n"
		"2. Run this on any member. Each one zeroes its new part, which may take a while.\n"
		"   When all have room, the volume has its new size.\n"
		"3. Grow the filesystem with its own tool (resize2fs, xfs_growfs).\n"
		"\n"
		"If a member has no room, is away or is catching up, the command names that member,\n"
		"and the volume keeps its size. You can interrupt the command and run it again. A\n"
		"volume cannot shrink. SIZE is in bytes, or like 500M, 10G, 1.5T. With +10G, the\n"
		"volume becomes 10 GiB larger.\n"
		"\n"
		"Example: raftblk resize vol0 20G",
	},
	{
		.name = "set", .args = "[NAME] SETTING=VALUE...", .min = 1, .max = ARGS_MAX,
		.summary = "change settings of a volume or of this member",
		.run = run_set, .unnamed = unnamed_set,
		.help =
		"For all members:\n"
		"io-timeout=TIME        requests that wait this long for a majority fail with an\n"
		"                       error, as in 30s or 5m; 0, the default: they never fail.\n"
		"                       With less than 2s, they may fail at any election\n"
		"read-mode=lease        the leader answers reads alone (default)\n"
		"read-mode=quorum       the leader asks a majority before it answers a read. This is\n"
		"                       slower, but reads are never old, even just after a\n"
		"                       hypervisor has paused the leader\n"
		"\n"
		"For the member on this machine:\n"
		"rate-min=SIZE          members that catch up may always read this much per second\n"
		"                       here, even if users' I/O has to wait; default: 4M\n"
		"rate-max=SIZE          members that catch up may never read more than this per\n"
		"                       second here; default: none, which means no limit. If\n"
		"                       rate-min is higher, it is lowered to this\n"
		"\n"
		"Settings last until you change them. Storing them takes a majority. Without one,\n"
		"the command fails, and the settings apply only on this machine, until the volume\n"
		"is taken down. 'raftblk status --settings' shows them.\n"
		"\n"
		"io-timeout also applies to requests that are waiting already, but not to reads\n"
		"that this machine's own disk does not answer.\n"
		"\n"
		"Example: raftblk set vol0 io-timeout=30s",
	},
	{
		.name = "verify", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "compare the data of all members, and repair what differs",
		.opts = verify_opts, .run = run_verify, .unnamed = args_first_missing,
		.help =
		"Run this on the leader. It reads the volume on every member while I/O goes on,\n"
		"and says which member differs where. It obeys rate-min and rate-max of 'raftblk\n"
		"set', and ends early if another member becomes the leader. Ctrl-C stops it. Exit\n"
		"code 1: something differs and was not repaired, or could not be compared.\n"
		"\n"
		"--repair rewrites up to 16 blocks of 4 KiB with the data of the majority. If more\n"
		"blocks differ, it rewrites none, because the cause may be worse than a bad disk. It\n"
		"never changes the leader's data, because programs have already read that data.\n"
		"\n"
		"A majority can be wrong: two of three disks may have been wiped. So in all other\n"
		"cases you have to decide. Find out which member has the right data, and make it\n"
		"the leader with 'raftblk transfer'. Then run this there, for each other member:\n"
		"\n"
		"    raftblk verify vol0 --rewrite 2\n"
		"\n"
		"To do this every month, run on every member:\n"
		"\n"
		"    systemctl enable --now raftblk-verify@NAME.timer",
	},
	{
		.name = "service", .args = "[pause|resume|move|remove] [NAME]", .min = 0, .max = 2,
		.summary = "run a service on the machine that has the volume",
		.opts = service_opts, .run = run_service, .unnamed = unnamed_service,
		.help =
		"To make a service follow the volume, run this with --mount, in the same way on\n"
		"each machine. One machine mounts the volume and starts the units. If that machine\n"
		"dies or loses the volume, another one takes over. The units no longer start at\n"
		"boot, but only where the volume is mounted.\n"
		"\n"
		"service NAME           show where the service runs\n"
		"service pause NAME     keep the service away from this machine\n"
		"service resume NAME    end the pause; after a failed unit, try again at once\n"
		"service move NAME      hand the service over to another machine\n"
		"service remove NAME    stop the service here, and undo its setup;\n"
		"                       its units stay disabled\n"
		"\n"
		"Example: raftblk service vol0 --mount /var/lib/postgresql --start postgresql\n"
		"First copy the data to the volume; see\n"
		DOCUMENTS "/failover.md",
	},
	{
		.name = "dump", .args = "DEV", .min = 1, .max = 1,
		.summary = "show what is on the device of a member that is not up",
		.opts = dump_opts, .run = run_dump,
		.help =
		"Prints the superblock, the votes, the checkpoints, a summary of which parts of the\n"
		"volume have changed, and where the log ends and why. It changes nothing, and does\n"
		"not show the volume's key. The device must not be in use. Exit code 1: something\n"
		"on the device is damaged.",
	},
	{
		.name = "upgrade", .args = "[NAME]", .min = 0, .max = 1,
		.summary = "switch on the features of a new release, when all members run it",
		.opts = upgrade_opts, .run = run_upgrade, .unnamed = args_first_missing,
		.help =
		"1. Install the new packages on all machines.\n"
		"2. Restart one machine after the other, each when 'raftblk status' says OK.\n"
		"3. Run this on any member, while the volume is in use.\n"
		"\n"
		"Until step 3, each machine can go back to the old release. After it, none can.\n"
		"If a member is away or still runs the old kernel module, the command names that\n"
		"member, and nothing changes. You can interrupt the command and run it again.\n"
		"\n"
		"Example: raftblk upgrade vol0",
	},
	{
		.name = "convert", .args = "DEV", .min = 1, .max = 1,
		.summary = "convert a member's device from the first release of raftblk",
		.run = run_convert,
		.help =
		"Members of the first release cannot talk to newer ones, and their devices have\n"
		"another format. 'raftblk up' says so if a device is one of them.\n"
		"\n"
		"1. Take the volume down on all members.\n"
		"2. Run this for the device of each member, on the machine that it belongs to.\n"
		"3. Restart each machine that still has the old module loaded; or run 'modprobe -r\n"
		"   raftblk' and 'raftblk up'.\n"
		"\n"
		"Only superblocks and checkpoints are written, so it takes a moment. After a power\n"
		"cut or an error, run it again. A device that needs nothing is left as it is. There\n"
		"is no way back: releases before 0.2 refuse a converted device.",
	},
	{
		.name = "rescue", .args = "DEV", .min = 1, .max = 1,
		.summary = "make a new volume from the only copy that is left",
		.opts = rescue_opts, .run = run_rescue,
		.help =
		"Use this when a majority of the members is lost for good. Writes that only the\n"
		"other members had are lost, too.\n"
		"\n"
		"The command shows how new the copy on DEV is, what may be missing, and which other\n"
		"members answer. Then it asks for the volume's name, and makes DEV the only member of a\n"
		"new volume with the same name and data. Old members cannot come back into it.\n"
		"\n"
		"The command refuses while any other member is up. It also refuses if the data is a\n"
		"mixture of old and new blocks, unless you add --force.\n"
		"\n"
		"With --look, the new volume is made from a snapshot without asking, also while others\n"
		"are up, and DEV stays as it is. 'raftblk down NAME-look' removes the snapshot. This\n"
		"needs dmsetup and losetup. For all steps, see\n"
		DOCUMENTS "/recovery.md",
	},
	{
		.name = "wipe", .args = "DEV", .min = 1, .max = 1,
		.summary = "make a member's device blank again",
		.opts = wipe_opts, .run = run_wipe,
		.help =
		"Asks for the volume's name, or for that of DEV if this is the only copy. Then it\n"
		"erases superblocks, votes and checkpoints, so that DEV is no longer a member. The\n"
		"volume's data is not overwritten. The other members still count this one until you\n"
		"remove it. Refuses a device that is in use.",
	},
	{
		.name = "probe", .args = "DEV", .min = 1, .max = 1,
		.summary = "is this a member's device? (for udev)",
		.run = run_probe,
		.help =
		"Prints properties for udev if DEV is the device of a member. Otherwise exit code\n"
		"1.",
	},
	{
		.name = "serve", .args = "NAME", .min = 1, .max = 1,
		.summary = "keep a service where its volume is (for systemd)",
		.run = run_serve,
		.help =
		"Runs until it is stopped. 'raftblk service' sets it up.",
	},
	{
		.name = "guard", .args = "", .min = 0, .max = 0,
		.summary = "warn if a shutdown of this machine would stop a volume (for systemd)",
		.run = run_guard,
		.help =
		"Runs while a volume is up. If somebody shuts this machine down while others are away,\n"
		"so that a volume cannot go on without it, systemd warns on all terminals. The\n"
		"journal also says if a line in /etc/fstab may mean another volume at the next boot, or\n"
		"if the newest kernel has no raftblk module.",
	},
	{
		.name = "version", .args = "", .min = 0, .max = 0,
		.summary = "show versions",
		.run = run_version,
		.help =
		"Prints the versions of the tool, the protocol, the disk format and the module.",
	},
	{
		.name = "help", .args = "[VERB]", .min = 0, .max = 1,
		.summary = "explain a verb",
		.opts = help_opts, .run = run_help,
		.help = "Without VERB, lists them all.",
	},
	{ .name = NULL }
};
