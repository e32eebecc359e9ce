# SPDX-License-Identifier: GPL-2.0
# raftblk.ko, as an external module: make -C KERNEL_BUILD M=THIS_FOLDER

# The core is pure C and knows nothing of the kernel but types, lists, CRC32C and ciphers.
core := base/rate
core += $(addprefix format/,clients config entry feature history keys lock lost meta places \
	sections slots vmap writers)
core += verdict/copy
core += msg/kind msg/wire msg/wire_change msg/wire_service
core += $(addprefix initiator/,client forward initiator move open openers read request service \
	suspend write)
core += $(addprefix log/,hash log recover spares window)
core += $(addprefix secure/,crypto handshake line noise record version_1 version_2)
core += ask/refusal ask/route ask/search
core += $(addprefix raft/,raft raft_election raft_follow raft_lead raft_life raft_member \
	raft_paxos raft_quiet raft_read raft_recall raft_stuck raft_witness)
core += $(addprefix replica/common/,disk fault feature legacy msg quiet roster timing track wish)
core += $(addprefix replica/apply/,apply batch cache due pending switch zeroes)
core += $(addprefix replica/sync/,boundary catchup chunk fetch history list listing lost pace \
	serve survey)
core += $(addprefix replica/io/,admit broken detour grant inherit lease lend local near owner read \
	remote repair retry rounds senders slow)
core += $(addprefix replica/admin/,access change clients health keys lock machine notice pause \
	resize settings trouble upgrade verify view)
core += $(addprefix replica/,ckpt diskless doubt drain follow once replica scrub start tell \
	users vote)
core += device/device device/stripe device/writeback

# One statement for each folder, lowest first.  A folder uses only those before it.
linux :=
linux += $(addprefix base/,group volume pool cluster task state queue reserve payload trace)
linux += $(addprefix net/,net conn link visitor trust listen dial ask answer auth loop sock \
	stream gcm recv intake send pump)
linux += $(addprefix lower/,lower io bio sync log data remote thin probe slots history chunk grow mark \
	scrub load debugfs)
linux += $(addprefix dev/,blk bio budget cache defer direct look open readers scan sysfs)
linux += $(addprefix report/,publish netlink_client netlink_copy netlink_event netlink_service \
	netlink_state)
linux += $(addprefix run/,client copy move table updown worker)
linux += $(addprefix control/,change change_parse command netlink netlink_gen)
linux += main

raftblk-y := $(addprefix kernel/core/,$(addsuffix .o,$(core))) \
	     $(addprefix kernel/linux/,$(addsuffix .o,$(linux)))
obj-m := raftblk.o

include $(src)/kernel/compat/probe.mk

# For TRACE_INCLUDE_PATH in trace.h.
CFLAGS_kernel/linux/base/trace.o := -I$(src)/kernel/linux

# RAFTBLK_INJECT=y builds fault injection in, for the tests.  DKMS leaves it out.
ccflags-$(RAFTBLK_INJECT) += -DRAFTBLK_INJECT

# On kernels that have it: without this it is only for the kernel's own objects.
UBSAN_SANITIZE := y

# gcc 12.2 drops calls of a function whose only effects are stores that the SLP
# vectorizer merged (it takes it for one without effects).  In the core that was the
# loop that asks for votes: no leader was ever elected.
ccflags-y += $(call cc-option,-fno-tree-slp-vectorize)
