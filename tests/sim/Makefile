# SPDX-License-Identifier: GPL-2.0
# The simulator of a whole cluster.
#
#   make build                   build it
#   make run [SEEDS=N] [SEED=n]  seeds 1 to N, or one with its trace
#   make asan [SEEDS=N]          fewer seeds, with address and undefined-behaviour checks
#   make ambush [SEEDS=N]        faults hit a writer in orders that chance hardly ever gives
#   make takeover [SEEDS=N]      how long the volume is away when the machine dies that has it
#   make keys [SEEDS=N]          the same as run, with keyrings and tokens
#   make once [SEEDS=N]          the same as run, with members that write large payloads once
#   make adopt [SEEDS=N]         the same as run, with disks that have data when they become members
#   make lagging                 only the part of that which compares Raft and Paxos
#   make shards [SEEDS=N] [SEED=n]  the second simulator: a root, shards and clients
#   make shards-asan [SEEDS=N]   the same with address and undefined-behaviour checks
#   make shards-measure          frames of idle shards, and take-over with shards
#   make shards-planted          its planted faults
#   make planted                 plant faults in the core, one at a time: each has to be found
#   make planted PLANTS="a b"    only these
#   make planted REWRITE=1       and note in planted.txt which seed finds each
#   make planted RARE=1          the faults that take thousands of seeds
#
# O=DIR: it is built in DIR/sim.

here := $(patsubst %/,%,$(dir $(abspath $(lastword $(MAKEFILE_LIST)))))
top := $(abspath $(here)/../..)
core := $(top)/kernel/core
port := $(top)/userspace/port
O ?= $(top)/build
out := $(O)/sim
SEEDS ?= 2000
JOBS ?= 2
PLANTED_SEEDS ?= $(if $(RARE),9000,3000)

override CC := $(top)/userspace/cc $(CC)
# -fno-tree-slp-vectorize: see Kbuild
CFLAGS ?= -O2 -g -fno-tree-slp-vectorize
WARN := -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare
ASAN := -O1 -g -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all

sim_src := $(notdir $(basename $(wildcard $(here)/*.c)))
core_src := $(patsubst $(core)/%.c,%,$(wildcard $(core)/*/*.c $(core)/*/*/*.c))
port_src := $(notdir $(basename $(wildcard $(port)/*.c)))
ifeq ($(shell uname -m),x86_64)
port_src := $(filter-out port_user,$(port_src))
endif
shards_src := $(patsubst $(here)/%.c,%,$(wildcard $(here)/shards/*.c))
core_headers := $(wildcard $(core)/*/*.h $(core)/*/*/*.h $(port)/*.h $(core)/../uapi/*.h)
headers := $(wildcard $(here)/*.h $(here)/../shell/*.h) $(core_headers)

common_src := shell $(addprefix core/,$(core_src)) $(addprefix port/,$(port_src))
objs := $(addsuffix .o,$(sim_src) $(common_src))
shards_objs := $(addsuffix .o,$(shards_src) rng names $(common_src))

PLANTS = $(shell $(here)/planted list $(if $(RARE),rare,sim))
SHARDS_PLANTS = $(shell $(here)/planted list shards)
# $(1): the simulator, $(2): its objects, $(3): seeds
find_planted = $(here)/planted find --cc '$(CC) $(CFLAGS)' --built $(out) -j $(JOBS) \
	--unchanged $(out)/$(1) --objects '$(addprefix $(out)/,$(2))' --seeds $(3)

.PHONY: all build run asan ambush takeover lagging keys once adopt planted clean
.PHONY: shards shards-asan shards-measure shards-planted
all: build

build: $(out)/raftblk-sim $(out)/raftblk-shards $(out)/plants-fit

# Whoever changes the core learns at once that a planted fault no longer fits.
$(out)/plants-fit: $(wildcard $(here)/planted* $(here)/*.c $(core)/*/*.c $(core)/*/*/*.c $(port)/*.c)
	@mkdir -p $(@D)
	@$(here)/planted fit
	@touch $@

# $(1): folder under O, $(2): more flags
define variant
$(out)/$(1)raftblk-sim: $(addprefix $(out)/$(1),$(objs))
	$$(CC) $$(CFLAGS) $(2) -o $$@ $$^ -lm -lgcrypt
$(out)/$(1)raftblk-shards: $(addprefix $(out)/$(1),$(shards_objs))
	$$(CC) $$(CFLAGS) $(2) -o $$@ $$^ -lgcrypt
$(addprefix $(out)/$(1),$(shards_src:=.o)): $(here)/shards/sim.h
$(out)/$(1)core/%.o: $(core)/%.c $(core_headers)
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) $(2) -c -o $$@ $$<
$(out)/$(1)port/%.o: $(port)/%.c $(core_headers)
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

run: build
ifdef SEED
	$(out)/raftblk-sim --trace --seed $(SEED)
else
	$(out)/raftblk-sim --seeds $(SEEDS) -j $(JOBS) --trace-dir $(out)
endif

asan: $(out)/asan/raftblk-sim
	$(out)/asan/raftblk-sim --seeds $(SEEDS) -j $(JOBS) --trace-dir $(out)

ambush: build
	$(out)/raftblk-sim --ambush --seeds $(SEEDS) -j $(JOBS) --trace-dir $(out)

takeover: build lagging
	$(out)/raftblk-sim --takeover --seeds $(SEEDS) -j $(JOBS) --trace-dir $(out)

lagging: build
	$(out)/raftblk-sim --lagging --seeds 2400 -j $(JOBS) --trace-dir $(out)

keys: build
	$(out)/raftblk-sim --keys --seeds $(SEEDS) -j $(JOBS) --trace-dir $(out)

once: build
	$(out)/raftblk-sim --once --seeds $(SEEDS) -j $(JOBS) --trace-dir $(out)

adopt: build
	$(out)/raftblk-sim --adopt --seeds $(SEEDS) -j $(JOBS) --trace-dir $(out)

# A crash of the simulator itself has to count as a failure, and to name its seed.
planted: build
	@! $(out)/raftblk-sim --seeds 1000000 -j $(JOBS) --dies 2 > $(out)/dies
	@grep -q '^# seed 2: killed by signal 6' $(out)/dies
	@$(call find_planted,raftblk-sim,$(objs),$(PLANTED_SEEDS)) $(PLANTS)

shards: $(out)/raftblk-shards $(out)/plants-fit
	$< $(if $(SEED),--trace $(SEED),--seeds $(SEEDS))

shards-asan: $(out)/asan/raftblk-shards
	$< --seeds $(SEEDS)

shards-measure: $(out)/raftblk-shards
	$< --measure

shards-planted: $(out)/raftblk-shards
	@$(call find_planted,raftblk-shards,$(shards_objs),$(SEEDS)) $(SHARDS_PLANTS)

clean:
	rm -rf $(out)
