# SPDX-License-Identifier: GPL-2.0
# Helpers of the scripts: make O=BUILD

O ?= $(abspath ../../build)
OUT := $(O)/userspace
PKGS := libmnl json-c blkid libgcrypt libsystemd
override CC := ../../userspace/cc $(CC)
CFLAGS := -O2 -g1 -std=gnu11 -Wall -Wextra -Werror -D_GNU_SOURCE $(shell pkg-config --cflags $(PKGS))
LDLIBS := $(shell pkg-config --libs $(PKGS))
# An object whose source has moved is still there.
objects = $(wildcard $(patsubst $(1)/%.c,$(2)/%.o,$(wildcard $(1)/$(3).c)))
TOOL := $(filter-out $(OUT)/cmd/main.o,$(call objects,../../userspace,$(OUT),*/*)) \
	$(call objects,../../userspace,$(OUT),pool/*/*) \
	$(call objects,../../kernel/core,$(OUT)/core,*/*)
HEADERS := $(wildcard ../../userspace/*/*.h ../../userspace/pool/*/*.h)

all: $(OUT)/toolunit $(OUT)/mkring $(OUT)/mkjoiner $(OUT)/nlbad $(OUT)/invite $(OUT)/tear \
     $(OUT)/tear_moves $(OUT)/cut $(OUT)/mkbackup $(OUT)/chains $(OUT)/salvage $(OUT)/census \
     $(OUT)/eio.so

$(OUT)/toolunit: private CFLAGS += -Wl,--wrap=gethostname,--wrap=shard_copy \
	-Wl,--wrap=ask_members_of,--wrap=site_copy_is_blank
$(OUT)/toolunit: $(wildcard unit/*) $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -o $@ unit/*.c $(TOOL) $(LDLIBS)

$(OUT)/mkring: mkring.c $(TOOL)
	$(CC) $(CFLAGS) -o $@ mkring.c $(TOOL) $(LDLIBS)

$(OUT)/mkjoiner: mkjoiner.c $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -o $@ mkjoiner.c $(TOOL) $(LDLIBS)

$(OUT)/mkbackup $(OUT)/chains: $(OUT)/%: %.c $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -o $@ $< $(TOOL) $(LDLIBS)

# For machines that have the module loaded; not run here.
$(OUT)/nlbad: nlbad.c $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -o $@ nlbad.c $(TOOL) $(LDLIBS)

$(OUT)/invite: invite.c $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -o $@ invite.c $(TOOL) $(LDLIBS)

$(OUT)/eio.so: eio.c
	$(CC) $(CFLAGS) -shared -fPIC -o $@ eio.c

$(OUT)/tear_moves: private CFLAGS += -Wl,--wrap=device_read
$(OUT)/tear $(OUT)/tear_moves: $(OUT)/%: %.c $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -Wl,--wrap=device_write,--wrap=device_sync,--wrap=device_zero \
		-o $@ $< $(TOOL) $(LDLIBS)

$(OUT)/cut: cut.c $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -Wl,--wrap=device_write,--wrap=device_sync -o $@ cut.c $(TOOL) $(LDLIBS)

$(OUT)/salvage: salvage.c $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -Wl,--wrap=remains_free,--wrap=lvm_read_root,--wrap=lvm_activate \
		-o $@ $< $(TOOL) $(LDLIBS)

$(OUT)/census: census.c $(TOOL) $(HEADERS)
	$(CC) $(CFLAGS) -Wl,--wrap=nl_show,--wrap=shard_overview,--wrap=shard_copy \
		-o $@ $< $(TOOL) $(LDLIBS)
