# SPDX-License-Identifier: GPL-2.0
# The simulator of a whole cluster.
#
#   make build                   build it
#   make run [SEEDS=N] [SEED=n]  seeds 1 to N, or one with its trace
#   make asan [SEEDS=N]          fewer seeds, with address and undefined-behaviour checks
#   make ambush [SEEDS=N]        faults hit a writer in orders that chance hardly ever gives
#   make takeover [SEEDS=N]      how long the volume is away when the machine dies that has it
#   make keys [SEEDS=N]          the same as run, with a keyring that changes often
#   make once [SEEDS=N]          the same as run, always with members that write large payloads once
#   make adopt [SEEDS=N]         the same as run, always with disks that have data at first
#   make lagging                 only the part of that which compares Raft and Paxos
#   make shards [SEEDS=N] [SEED=n]  the same as run, always with shards
#   make shards-asan [SEEDS=N]   the same with address and undefined-behaviour checks
#   make shards-measure          frames of idle shards, and take-over with shards
#   make shards-planted          only the planted faults that need shards
#   make pool [SEEDS=N] [SEED=n]  a pool with two volumes
#   make pool-asan [SEEDS=N]     the same with address and undefined-behaviour checks
#   make pool-witness [SEEDS=N] [SEED=n]  the same as pool, with two copies and a witness
#   make snapshots [SEEDS=N] [SEED=n]  short runs of a pool, with snapshots and clones
#   make snapshots-asan [SEEDS=N]  the same with address and undefined-behaviour checks
#   make snapshots-witness [SEEDS=N] [SEED=n]  the same as snapshots, with a witness
#   make backup [SEEDS=N] [SEED=n]  short runs with chains of backups
#   make replay                  seeds have the same trace alone as together
#   make planted                 plant faults in the core, one at a time: each has to be found
#   make planted PLANTS="a b"    only these
#   make planted REWRITE=1       and note in planted.txt which seed finds each
#
# O=DIR: it is built in DIR/sim.

here := $(patsubst %/,%,$(dir $(abspath $(lastword $(MAKEFILE_LIST)))))
top := $(abspath $(here)/../..)
core := $(top)/kernel/core
port := $(top)/userspace/port
backup := $(top)/userspace/backup
disk := $(top)/userspace/disk
O ?= $(top)/build
out := $(O)/sim
SEEDS ?= 2000
JOBS ?= 2
PLANTED_SEEDS ?= 3000

override CC := $(top)/userspace/cc $(CC)
# -fno-tree-slp-vectorize: see Kbuild
CFLAGS ?= -O2 -g1 -fno-tree-slp-vectorize
ifeq ($(shell uname -m),x86_64)
CFLAGS += -msse4.2 -mstringop-strategy=libcall
endif
WARN := -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare
ASAN := -O1 -g -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all

sim_src := $(notdir $(basename $(wildcard $(here)/*.c)))
core_src := $(patsubst $(core)/%.c,%,$(wildcard $(core)/*/*.c $(core)/*/*/*.c))
port_src := $(notdir $(basename $(wildcard $(port)/*.c)))
ifeq ($(shell uname -m),x86_64)
port_src := $(filter-out port_user,$(port_src))
endif
core_headers := $(wildcard $(core)/*/*.h $(core)/*/*/*.h $(port)/*.h $(core)/../uapi/*.h)
headers := $(wildcard $(here)/*.h $(here)/../shell/*.h $(disk)/replay.h $(backup)/rules.h) \
	$(core_headers)

objs := $(addsuffix .o,$(sim_src) shell $(addprefix core/,$(core_src)) $(addprefix port/,$(port_src)) \
	disk/replay backup/rules)

PLANTS = $(shell $(here)/planted list sim)
find_planted = $(here)/planted find --cc '$(CC) $(CFLAGS)' --built $(out) -j $(JOBS) \
	--unchanged $(out)/raftblk-sim --objects '$(addprefix $(out)/,$(objs))' --seeds $(PLANTED_SEEDS)
many = --seeds $(SEEDS) -j $(JOBS) --trace-dir $(out)

.PHONY: all build run asan ambush takeover lagging keys once adopt planted clean
.PHONY: shards shards-asan shards-measure shards-planted pool pool-asan snapshots snapshots-asan
.PHONY: backup replay pool-witness snapshots-witness
all: build

build: $(out)/raftblk-sim $(out)/plants-fit

# Whoever changes the core learns at once that a planted fault no longer fits.
$(out)/plants-fit: $(wildcard $(here)/planted* $(here)/*.c $(core)/*/*.c $(core)/*/*/*.c $(port)/*.c \
	$(backup)/*.c)
	@mkdir -p $(@D)
	@$(here)/planted fit
	@touch $@

# $(1): folder under O, $(2): more flags
define variant
$(out)/$(1)raftblk-sim: $(addprefix $(out)/$(1),$(objs))
	$$(CC) $$(CFLAGS) $(2) -o $$@ $$^ -lm -lgcrypt
$(out)/$(1)core/%.o: $(core)/%.c $(core_headers)
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) $(2) -c -o $$@ $$<
$(out)/$(1)port/%.o: $(port)/%.c $(core_headers)
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) $(2) -c -o $$@ $$<
$(out)/$(1)backup/%.o: $(backup)/%.c $(headers)
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) $(2) -c -o $$@ $$<
$(out)/$(1)disk/%.o: $(disk)/%.c $(headers)
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) $(2) -c -o $$@ $$<
$(out)/$(1)shell.o: $(here)/../shell/shell.c $(headers)
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) $(2) -c -o $$@ $$<
$(out)/$(1)%.o: $(here)/%.c $(headers)
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) $(2) -c -o $$@ $$<
endef

$(eval $(call variant,,))
$(eval $(call variant,asan/,$(ASAN)))

run shards pool snapshots backup: build
	$(out)/raftblk-sim $(addprefix --,$(filter-out run,$@)) $(if $(SEED),--trace --seed $(SEED),$(many))

pool-witness snapshots-witness: build
	$(out)/raftblk-sim --$(subst -, --,$@) $(if $(SEED),--trace --seed $(SEED),$(many))

asan shards-asan pool-asan snapshots-asan: $(out)/asan/raftblk-sim
	$< $(patsubst %-asan,--%,$(filter-out asan,$@)) $(many)

ambush keys once adopt takeover: build
	$(out)/raftblk-sim --$@ $(many)

takeover: lagging

lagging: override SEEDS = 2400
lagging: build
	$(out)/raftblk-sim --lagging $(many)

shards-measure: override SEEDS = 303
shards-measure: build
	$(out)/raftblk-sim --measure $(many)

# A seed has to do the same alone as after others, or its failure cannot be replayed.
steps_of = $(out)/raftblk-sim --snapshots --trace $(1) > $(out)/said && grep '^ *[0-9]' $(out)/said

replay: build
	@$(call steps_of,--seeds 5) > $(out)/together
	@for seed in 1 2 3 4 5; do $(call steps_of,--seed $$seed) || exit; done > $(out)/alone
	@cmp $(out)/alone $(out)/together

# A crash of the simulator itself has to count as a failure, and to name its seed.
planted: build replay
	@! $(out)/raftblk-sim --seeds 1000000 -j $(JOBS) --dies 2 > $(out)/dies
	@grep -q '^# seed 2: killed by signal 6' $(out)/dies
	@$(find_planted) $(PLANTS)

shards-planted: build
	@$(find_planted) $(shell $(here)/planted list sim --shards)

clean:
	rm -rf $(out)
