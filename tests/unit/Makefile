# SPDX-License-Identifier: GPL-2.0
#
# Unit tests of the core.  `make -C tests/unit O=<absolute build directory> run`
# ONLY=text runs the tests whose names contain it; UNIT_SEED=n replays one
# history of the randomized ones, UNIT_RUNS=percent makes them longer or shorter.

O ?= $(abspath ../../build)
B := $(O)/unit
CORE := ../../kernel/core

override CC := $(abspath ../../userspace/cc) $(CC)
CFLAGS := -std=gnu11 -Wall -Wextra -Werror -Wno-unused-parameter -fsanitize=address,undefined \
	-fno-sanitize-recover=undefined -g1 -Og -MMD -MP

SRC := $(wildcard *.c)
CORE_SRC := $(patsubst $(CORE)/%,%,$(wildcard $(CORE)/*/*.c $(CORE)/*/*/*.c))
PORT := ../../userspace/port
PORT_SRC := $(notdir $(wildcard $(PORT)/*.c))
FUZZ_SRC := fuzz_wire.c fuzz_recover.c

OBJ := $(SRC:%.c=$(B)/%.o) $(CORE_SRC:%.c=$(B)/core/%.o) $(FUZZ_SRC:%.c=$(B)/fuzz/%.o) \
	$(PORT_SRC:%.c=$(B)/port/%.o) \
	$(B)/shell.o $(B)/pair.o

.PHONY: all run planted
all: $(B)/core-tests

run: $(B)/core-tests
	@$(B)/core-tests $(ONLY)

planted: $(B)/core-tests
	@../sim/planted find --cc '$(CC) $(CFLAGS)' --built $(B) --unchanged $< --objects '$(OBJ)' \
		$(or $(PLANTS),$$(../sim/planted list unit))

$(B)/core-tests: $(OBJ)
	$(CC) $(CFLAGS) -o $@ $^ -lgcrypt

$(B)/%.o: %.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -c -o $@ $<

$(B)/core/%.o: $(CORE)/%.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -c -o $@ $<

$(B)/port/%.o: $(PORT)/%.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -c -o $@ $<

$(B)/shell.o $(B)/pair.o: $(B)/%.o: ../shell/%.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -c -o $@ $<

$(B)/fuzz/%.o: ../fuzz/%.c
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -c -o $@ $<

-include $(OBJ:.o=.d)
