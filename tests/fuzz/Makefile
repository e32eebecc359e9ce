# SPDX-License-Identifier: GPL-2.0
#
# Fuzzing with libFuzzer (clang): `make -C tests/fuzz O=<absolute build directory> run`
# runs each target for SECONDS, and the small ones for a fifth of that; TARGETS=fuzz_recover only
# that one.  The unit tests run fuzz_wire and fuzz_recover with seeded input, without clang.

O ?= $(abspath ../../build)
B := $(O)/fuzz
CORE := ../../kernel/core
PORT := ../../userspace/port
CORE_OBJ := $(patsubst $(CORE)/%.c,$(B)/core/%.o,$(wildcard $(CORE)/*/*.c $(CORE)/*/*/*.c)) \
	$(patsubst $(PORT)/%.c,$(B)/port/%.o,$(wildcard $(PORT)/*.c))
HEADERS := $(wildcard $(CORE)/*/*.h $(CORE)/*/*/*.h ../../kernel/uapi/*.h)
TARGETS := fuzz_wire fuzz_recover fuzz_handshake fuzz_sealed fuzz_token
SECONDS ?= 60
seconds = $(SECONDS)
max_len = 66000

CLANG ?= clang
override CLANG := ../../userspace/cc $(CLANG)
CFLAGS := -std=gnu11 -Wall -Wextra -Werror -Wno-unused-parameter -Wno-missing-field-initializers \
	-fsanitize=fuzzer,address,undefined \
	-fno-sanitize-recover=undefined -g -O1 -DRAFTBLK_LIBFUZZER

.PHONY: all run
.SECONDARY:
all: $(TARGETS:%=$(B)/%)

run: $(TARGETS:%=run-%)

run-fuzz_sealed run-fuzz_token: seconds = $$((($(SECONDS) + 4) / 5))
run-fuzz_handshake run-fuzz_sealed run-fuzz_token: max_len = 5000

run-%: $(B)/%
	@mkdir -p $(B)/corpus-$*
	$< -max_total_time=$(seconds) -max_len=$(max_len) -artifact_prefix=$(B)/ $(B)/corpus-$*

# The core is compiled once, as a library: each target takes what it needs.
$(B)/core/%.o: $(CORE)/%.c $(HEADERS)
	@mkdir -p $(@D)
	$(CLANG) $(CFLAGS) -c -o $@ $<

$(B)/port/%.o: $(PORT)/%.c $(HEADERS)
	@mkdir -p $(@D)
	$(CLANG) $(CFLAGS) -c -o $@ $<

$(B)/fuzz_handshake: ../shell/pair.c ../shell/pair.h
$(B)/fuzz_token: $(addprefix ../../userspace/lib/,token.c token.h text.c)

$(B)/fuzz_%: fuzz_%.c fuzz.h $(CORE_OBJ)
	$(CLANG) $(CFLAGS) -o $@ $(filter %.c,$^) $(CORE_OBJ) -lgcrypt
