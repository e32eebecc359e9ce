# SPDX-License-Identifier: GPL-2.0
# The simulator of a pool: 'raftblk tend' and the pool's commands on several machines.
#
#   make build                   build it
#   make run [SEEDS=N] [SEED=n]  seeds 1 to N, or one with its trace
#   make run DIRECTED=name       the same for one directed test
#   make run WITNESS=1           the same for pools with witnesses
#   make witness [WITNESS_SEEDS=N]  seeds 1 to N of those
#   make directed [DIRECTED_SEEDS=N]  each directed test, with seeds 1 to N
#   make planted [PLANTS="a b"] [REWRITE=1]  as in ../sim: each planted fault has to be found
#
# O=DIR: it is built in DIR/tend.

here := $(patsubst %/,%,$(dir $(abspath $(lastword $(MAKEFILE_LIST)))))
top := $(abspath $(here)/../..)
O ?= $(top)/build
out := $(O)/tend
SEEDS ?= 2000
WITNESS_SEEDS ?= 300
DIRECTED_SEEDS ?= 20
JOBS ?= 1
PLANTED_SEEDS ?= 20000

override CC := $(top)/userspace/cc $(CC)
CFLAGS ?= -O2 -g
override CFLAGS += -D_GNU_SOURCE $(shell pkg-config --cflags json-c)
WARN := -Wall -Wextra -Wshadow -Wno-unused-parameter -Wno-sign-compare

sources := $(wildcard $(here)/*.c)
objs := $(sources:$(here)/%.c=$(out)/%.o) $(out)/sim/rng.o
# All objects of the tool, as they are, and its libraries.
tool := $(shell $(MAKE) -s --no-print-directory -C $(top)/userspace O=$(O) link-words)
ifeq ($(shell uname -m),x86_64)
# rng.c has a faster CRC.
tool := $(filter-out %/port_user.o,$(tool))
endif
replaced := $(shell awk -F ', ' '/^REPLACE/ { print $$2 }' $(sources))
link := $(objs) $(tool) $(replaced:%=-Wl,--wrap=%) -Wl,-z,now

PLANTS = $(shell $(top)/tests/sim/planted list tend)

.PHONY: build run witness directed planted clean tool
build: $(out)/tend-sim

$(out)/tend-sim: $(objs) $(O)/userspace/raftblk
	@$(CC) $(CFLAGS) -o $@ $(link)

$(O)/userspace/raftblk: tool ;
tool:
	@$(MAKE) -s -C $(top)/userspace O=$(O)

define from
$(out)/%.o: $(1)/%.c
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) -MMD -MP -c -o $$@ $$<
endef
$(foreach folder,$(here) $(top)/tests,$(eval $(call from,$(folder))))
-include $(objs:.o=.d)

run: $(out)/tend-sim
	$< $(if $(SEED),--trace --seed $(SEED),--seeds $(SEEDS)) $(DIRECTED:%=--directed %) \
		$(if $(WITNESS),--witness)

witness: $(out)/tend-sim
	$< --seeds $(WITNESS_SEEDS) --witness

directed: $(out)/tend-sim
	@names=$$($< --list) && for name in $$names; do \
		$< --seeds $(DIRECTED_SEEDS) --directed $$name || exit; \
	done

planted: $(out)/tend-sim
	@$(top)/tests/sim/planted find --cc '$(CC) $(CFLAGS)' --built $(O)/userspace -j $(JOBS) \
		--unchanged $< --objects '$(link)' --seeds $(PLANTED_SEEDS) $(PLANTS)

clean:
	rm -rf $(out)
