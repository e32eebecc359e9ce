# SPDX-License-Identifier: GPL-2.0
# Searches through all orders of a small case.  Each folder here is one model.
#
#   make run                     the small cases and the traces of all models
#   make run MODELS=votes        of one model
#   make run MODELS=votes CASES="a b"  only these cases; CASES=--list shows them
#   make run MODELS=votes CASES=votes/NAME.txt  replay a trace
#   make large                   the large cases
#   make planted [PLANTS="a b"]  the models must find their faults in ../sim/planted.txt
#   make selftest                the engine, with the model "toy"
#
# O=DIR: it is built in DIR/search, with the simulator's objects of the core.

here := $(patsubst %/,%,$(dir $(abspath $(lastword $(MAKEFILE_LIST)))))
top := $(abspath $(here)/../..)
O ?= $(top)/build
out := $(O)/search
JOBS ?= 2
MODELS ?= rights votes

compile := $(top)/userspace/cc $(CC) -O2 -g1
WARN := -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare -Wno-missing-field-initializers

core := $(wildcard $(top)/kernel/core/*/*.c $(top)/kernel/core/*/*/*.c)
product := $(core:$(top)/kernel/%.c=$(O)/sim/%.o) \
	$(addprefix $(O)/sim/port/,crypto_user.o port_user.o sort_user.o)
headers := $(wildcard $(here)/*.h $(here)/*/*.h $(here)/../shell/*.h $(top)/kernel/uapi/*.h \
	$(top)/kernel/core/*/*.h $(top)/kernel/core/*/*/*.h)

# $(1) is a model.  Its file "wrap" lists the functions of the core that the model replaces.
objects = $(patsubst $(here)/%.c,$(out)/%.o,$(wildcard $(here)/*.c $(here)/$(1)/*.c)) $(product)
wraps = $(addprefix -Wl$(comma)--wrap=,$(shell grep -sv '^\#' $(here)/$(1)/wrap))
traces = $(patsubst $(here)/%,%,$(wildcard $(here)/$(1)/*.txt))
comma := ,

.PHONY: build run large planted selftest product
.SECONDARY:
.SECONDEXPANSION:
build: $(MODELS:%=$(out)/search-%)
run: $(MODELS:%=run-%)
large: $(MODELS:%=large-%)
planted: $(MODELS:%=planted-%)

selftest: $(out)/search-toy
	@./selftest $<

$(product): product ;
product:
	@$(MAKE) -s -C ../sim O=$(O) $(product)

$(out)/%.o: $(here)/%.c $(headers)
	@mkdir -p $(@D)
	$(compile) $(WARN) -c -o $@ $<

$(out)/search-%: $$(call objects,$$*)
	$(compile) $(call wraps,$*) -o $@ $^ -lgcrypt

run-%: $(out)/search-%
	@$< $(or $(CASES),--small $(call traces,$*))

large-%: $(out)/search-%
	@$< --large

planted-%: $(out)/search-%
	@../sim/planted find --finder $* --cc '$(compile) $(call wraps,$*)' --built $(O)/sim \
		--unchanged $< --objects '$(call objects,$*)' -j $(JOBS) \
		$(or $(PLANTS),$$(../sim/planted list $*))
