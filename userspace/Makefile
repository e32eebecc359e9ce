# SPDX-License-Identifier: GPL-2.0
#
# make O=BUILD             builds BUILD/userspace/raftblk
# make O=BUILD install     also DESTDIR= and PREFIX=

# The folders, lowest first.  Each uses only those before it.
#   port     what the core needs from userspace; also for the simulator and the tests
#   lib      errors, text, sizes, addresses, the terminal, systemd
#   module   the only door to netlink, and the module's answers as structs
#   disk     block devices, and the members on them
#   service  a service that follows a volume; /etc/fstab
#   lvm      the only door to LVM: listing and changing logical volumes
#   view     status, health, metrics, top
#   cluster  bringing a member up, and requests to the leader
#   site     a root and its logical volumes on this machine; taking down and wiping any kind
#   shard    volumes with shards: where the copies go
#   backup   snapshots of a copy, and chains of qcow2 files
#   pool     pools, in layers of its own:
#     catalog  the records, and their bytes
#     plan     what tend and the commands decide; no I/O
#     local    this machine's part: its thin pool, its copies and its devices
#     status   the verdict on a pool, and its words
#     agent    raftblk tend
#     admin    the administrator's commands
#     rescue   rescue and wipe
#   cmd      the command line: each verb with its options and its help
# dist has the other files that are installed, gen the generators, csi the driver for Kubernetes,
# and proxmox the plugin for Proxmox VE.  preload has a library that the tool contains, and loads into LVM.
POOL := $(addprefix pool/,catalog plan local status agent admin rescue)
FOLDERS := port lib module disk service lvm view cluster site shard backup $(POOL) cmd

O ?= $(abspath ../build)
OUT := $(O)/userspace
PREFIX ?= /usr/local
DESTDIR ?=
SBINDIR ?= $(PREFIX)/sbin
LIBEXECDIR ?= $(PREFIX)/libexec/raftblk
MANDIR ?= $(PREFIX)/share/man
COMPDIR ?= $(PREFIX)/share/bash-completion/completions
# udev and systemd look in fixed places only.
UDEVDIR ?= $(if $(filter /usr,$(PREFIX)),/usr/lib,/etc)/udev/rules.d
# So does Pacemaker.
OCFDIR ?= /usr/lib/ocf/resource.d/raftblk
FENCEDIR ?= /usr/sbin
# So does apt.
APTDIR ?= /etc/apt/apt.conf.d
UNITDIR ?= $(if $(filter /usr,$(PREFIX)),/usr/lib,/etc)/systemd/system
GENDIR ?= $(UNITDIR)-generators

override CC := ./cc $(CC)
PKGS := libmnl json-c blkid libgcrypt libsystemd
CFLAGS ?= -O2 -g1
# -fno-tree-slp-vectorize: see Kbuild; the core is compiled here as well.
override CFLAGS += -std=gnu11 -fno-tree-slp-vectorize -Wall -Wextra -Werror -Wno-error=deprecated-declarations \
	-Wshadow -Wstrict-prototypes -Wmissing-prototypes -D_GNU_SOURCE $(CPPFLAGS) \
	$(shell pkg-config --cflags $(PKGS))
LDLIBS := $(shell pkg-config --libs $(PKGS))

SRCS := $(filter-out port/sort_user.c,$(wildcard $(FOLDERS:%=%/*.c)))
CORE := $(addprefix format/,clients.c config.c entry.c feature.c keys.c lock.c lost.c meta.c \
	places.c sections.c slots.c snapshot.c vmap.c writers.c) \
	$(addprefix secure/,crypto.c handshake.c line.c noise.c record.c version_1.c version_2.c) \
	ask/refusal.c ask/route.c ask/search.c \
	log/hash.c log/log.c log/recover.c log/spares.c log/window.c msg/kind.c msg/wire.c \
	msg/wire_change.c $(addprefix verdict/,copy.c fate.c group.c verdict.c volume.c)
OBJS := $(SRCS:%.c=$(OUT)/%.o) $(CORE:%.c=$(OUT)/core/%.o)

.PHONY: all install clean link-words folders
all: $(OUT)/raftblk

$(OUT)/raftblk: $(OBJS)
	@echo "  LD $(notdir $@)"
	@$(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(LDLIBS)

$(OUT)/%.o: %.c Makefile
	@mkdir -p $(@D)
	@echo "  CC $(notdir $@)"
	@$(CC) $(CFLAGS) -MMD -MP -c -o $@ $<

$(OUT)/core/%.o: ../kernel/core/%.c Makefile
	@mkdir -p $(@D)
	@echo "  CC $(notdir $@)"
	@$(CC) $(CFLAGS) -MMD -MP -c -o $@ $<

# It runs in another program, so it cannot have the tool's sanitizers.
$(OUT)/preload/%.bytes: preload/%.c Makefile
	@mkdir -p $(@D)
	@echo "  CC $*.so"
	@$(CC) $(filter-out -fsanitize%,$(CFLAGS) $(LDFLAGS)) -shared -fPIC -s -o $(@D)/$*.so $<
	@od -An -v -tu1 $(@D)/$*.so | sed 's/[0-9][0-9]*/&,/g' > $@

$(OUT)/lvm/sync.o: $(OUT)/preload/sync_writes.bytes
$(OUT)/lvm/sync.o: private override CFLAGS += -I$(OUT)

-include $(OBJS:.o=.d)

# For tests/tend, which runs the tool on models.
link-words:
	@echo $(OBJS) $(LDLIBS)

# For tests/lint.
folders:
	@echo $(FOLDERS)

install: all
	install -D -m 755 $(OUT)/raftblk $(DESTDIR)$(SBINDIR)/raftblk
	install -D -m 644 dist/raftblk.8 $(DESTDIR)$(MANDIR)/man8/raftblk.8
	install -D -m 644 dist/raftblk.bash-completion $(DESTDIR)$(COMPDIR)/raftblk
	install -D -m 755 dist/raftblk.ocf $(DESTDIR)$(OCFDIR)/volume
	install -D -m 755 dist/fence_raftblk $(DESTDIR)$(FENCEDIR)/fence_raftblk
	install -D -m 644 dist/fence_raftblk.8 $(DESTDIR)$(MANDIR)/man8/fence_raftblk.8
	install -D -m 755 dist/nvme-export $(DESTDIR)$(LIBEXECDIR)/nvme-export
	install -D -m 755 dist/late-units $(DESTDIR)$(LIBEXECDIR)/late-units
	install -D -m 644 dist/80raftblk $(DESTDIR)$(APTDIR)/80raftblk
	install -d $(DESTDIR)$(UDEVDIR) $(DESTDIR)$(UNITDIR) $(DESTDIR)$(GENDIR)
	sed 's|@SBINDIR@|$(SBINDIR)|g; s|@UNITDIR@|$(UNITDIR)|g' dist/systemd/raftblk-generator.in \
		> $(DESTDIR)$(GENDIR)/raftblk-generator
	chmod 755 $(DESTDIR)$(GENDIR)/raftblk-generator
	sed 's|@SBINDIR@|$(SBINDIR)|g' dist/60-raftblk.rules.in > $(DESTDIR)$(UDEVDIR)/60-raftblk.rules
	for unit in dist/systemd/*.service.in; do \
		sed 's|@SBINDIR@|$(SBINDIR)|g; s|@LIBEXECDIR@|$(LIBEXECDIR)|g' $$unit \
			> $(DESTDIR)$(UNITDIR)/$$(basename $$unit .in); \
	done
	install -m 644 dist/systemd/*.timer dist/systemd/*.target $(DESTDIR)$(UNITDIR)
# Users may have copied these to /etc and edited them.
	for unit in ../Documentation/monitoring/raftblk-*; do \
		[ -e $(DESTDIR)$(UNITDIR)/$${unit##*/} ] || install -m 644 $$unit $(DESTDIR)$(UNITDIR); \
	done

clean:
	rm -rf $(OUT)
