# SPDX-License-Identifier: GPL-2.0
#
# The CSI driver, for Kubernetes.  See Documentation/internals/kubernetes.md.
#
# make O=BUILD             builds BUILD/csi, which 'python3 BUILD/csi' runs
# make O=BUILD stubs       also the types of the generated code, for mypy
# make O=BUILD install     also DESTDIR= and PREFIX=

O ?= $(abspath ../../build)
OUT := $(O)/csi
PREFIX ?= /usr/local
DESTDIR ?=
CSIDIR ?= $(PREFIX)/share/raftblk-csi
UNITDIR ?= $(if $(filter /usr,$(PREFIX)),/usr/lib,/etc)/systemd/system

PROTOS := $(basename $(wildcard *.proto))
MODULES := $(addprefix $(OUT)/,$(wildcard *.py) $(PROTOS:=_pb2.py) version.py)

.PHONY: all stubs install
all: $(MODULES)
stubs: all $(PROTOS:%=$(OUT)/%_pb2.pyi)

$(OUT)/%.py: %.py
	@install -D -m 644 $< $@

$(OUT)/%_pb2.py: %.proto
	@mkdir -p $(@D)
	@protoc --python_out=$(@D) $<

$(OUT)/%_pb2.pyi: %.proto
	@mkdir -p $(@D)
	@protoc --mypy_out=quiet:$(@D) $<

$(OUT)/version.py: ../../kernel/version.h
	@mkdir -p $(@D)
	@sed -n 's/^#define RAFTBLK_VERSION\t/VERSION = /p' $< > $@

install: all
	install -D -m 644 -t $(DESTDIR)$(CSIDIR)/driver $(MODULES)
	install -m 644 manifest.yaml example.yaml $(DESTDIR)$(CSIDIR)
	install -d $(DESTDIR)$(UNITDIR)
	sed 's|@CSIDIR@|$(CSIDIR)|g' raftblk-csi.service.in > $(DESTDIR)$(UNITDIR)/raftblk-csi.service
