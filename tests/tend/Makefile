# SPDX-License-Identifier: GPL-2.0
# The simulator of a pool: 'raftblk tend' and the pool's commands on several machines.
#
#   make build                   build it
#   make run [SEEDS=N] [SEED=n]  seeds 1 to N, or one with its trace
#   make planted [PLANTS="a b"] [REWRITE=1]  as in ../sim: each planted fault has to be found
#
# O=DIR: it is built in DIR/tend.

here := $(patsubst %/,%,$(dir $(abspath $(lastword $(MAKEFILE_LIST)))))
top := $(abspath $(here)/../..)
O ?= $(top)/build
out := $(O)/tend
SEEDS ?= 2000
JOBS ?= 1
PLANTED_SEEDS ?= 20000

override CC := $(top)/userspace/cc $(CC)
CFLAGS ?= -O2 -g
# Of meta.c, only the check of a name is needed.
override CFLAGS += -I$(top)/userspace/port -ffunction-sections -Wl,--gc-sections
WARN := -Wall -Wextra -Wshadow -Wno-unused-parameter -Wno-sign-compare

objs := $(notdir $(basename $(wildcard $(here)/*.c))) sim/rng core/format/meta \
	$(addprefix pool/,catalog choose chores manifest memory orders record revise sight snapshot)
ifneq ($(shell uname -m),x86_64)
objs += port/port_user
endif
objs := $(objs:%=$(out)/%.o)

PLANTS = $(shell $(top)/tests/sim/planted list tend)

.PHONY: build run planted clean
build: $(out)/tend-sim

$(out)/tend-sim: $(objs)
	$(CC) $(CFLAGS) -o $@ $^

define from
$(out)/%.o: $(1)/%.c
	@mkdir -p $$(@D)
	$$(CC) $$(CFLAGS) $(WARN) -MMD -MP -c -o $$@ $$<
endef
$(foreach folder,$(here) $(top)/tests $(top)/kernel $(top)/userspace,$(eval $(call from,$(folder))))
-include $(objs:.o=.d)

run: $(out)/tend-sim
	$< $(if $(SEED),--trace --seed $(SEED),--seeds $(SEEDS))

planted: $(out)/tend-sim
	@$(top)/tests/sim/planted find --cc '$(CC) $(CFLAGS)' --built $(out) -j $(JOBS) \
		--unchanged $< --objects '$(objs)' --seeds $(PLANTED_SEEDS) $(PLANTS)

clean:
	rm -rf $(out)
