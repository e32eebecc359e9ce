# SPDX-License-Identifier: GPL-2.0
#
# Fuzzing with libFuzzer (clang): `make -C tests/fuzz O=<absolute build directory> run`
# runs each target for SECONDS; TARGETS=fuzz_recover only that one.  The unit tests run the
# same entry points with seeded input, without clang.

O ?= $(abspath ../../build)
B := $(O)/fuzz
CORE := ../../kernel/core
PORT := ../../userspace/port
CORE_OBJ := $(patsubst $(CORE)/%.c,$(B)/core/%.o,$(wildcard $(CORE)/*/*.c $(CORE)/*/*/*.c)) \
	$(patsubst $(PORT)/%.c,$(B)/port/%.o,$(wildcard $(PORT)/*.c))
HEADERS := $(wildcard $(CORE)/*/*.h $(CORE)/*/*/*.h ../../kernel/uapi/*.h)
TARGETS := fuzz_wire fuzz_recover
SECONDS ?= 60

CLANG ?= clang
override CLANG := ../../userspace/cc $(CLANG)
CFLAGS := -std=gnu11 -Wall -Wextra -Werror -Wno-unused-parameter -Wno-missing-field-initializers \
	-fsanitize=fuzzer,address,undefined \
	-fno-sanitize-recover=undefined -g -O1 -DRAFTBLK_LIBFUZZER

.PHONY: all run
.SECONDARY:
all: $(TARGETS:%=$(B)/%)

run: $(TARGETS:%=run-%)

run-%: $(B)/%
	@mkdir -p $(B)/corpus-$*
	$< -max_total_time=$(SECONDS) -max_len=66000 -artifact_prefix=$(B)/ $(B)/corpus-$*

# The core is compiled once, as a library: each target takes what it needs.
$(B)/core/%.o: $(CORE)/%.c $(HEADERS)
	@mkdir -p $(@D)
	$(CLANG) $(CFLAGS) -c -o $@ $<

$(B)/port/%.o: $(PORT)/%.c $(HEADERS)
	@mkdir -p $(@D)
	$(CLANG) $(CFLAGS) -c -o $@ $<

$(B)/fuzz_%: fuzz_%.c fuzz.h $(CORE_OBJ)
	$(CLANG) $(CFLAGS) -o $@ $< $(CORE_OBJ) -lgcrypt
