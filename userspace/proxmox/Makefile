# SPDX-License-Identifier: GPL-2.0
#
# The storage plugin for Proxmox VE.  See Documentation/internals/proxmox.md.
#
# make install     also DESTDIR=; Proxmox looks for plugins only below /usr

DESTDIR ?=
PERLDIR := $(DESTDIR)/usr/share/perl5

.PHONY: install
install:
	install -D -m 644 -t $(PERLDIR)/PVE/Storage/Custom RaftblkPlugin.pm
	install -D -m 644 -t $(PERLDIR)/Raftblk Raftblk/*.pm
	install -D -m 755 -t $(DESTDIR)/usr/share/raftblk-proxmox lvm-filter
