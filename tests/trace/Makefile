# SPDX-License-Identifier: GPL-2.0
O ?= $(abspath ../../build)
CORE := ../../kernel/core
SRCS := trace.c ../shell/shell.c $(wildcard $(CORE)/raft/*.c) \
	$(addprefix $(CORE)/,log/log.c format/config.c format/entry.c msg/kind.c) \
	../../userspace/port/port_user.c
TRACES := $(sort $(wildcard *.txt))
override CC := ../../userspace/cc $(CC)
CFLAGS := -std=gnu11 -O1 -g -Wall -Wextra -Werror -Wno-unused-parameter -fsanitize=address,undefined

.PHONY: run
$(O)/trace/trace: $(SRCS) ../shell/shell.h $(wildcard $(CORE)/*/*.h)
	@mkdir -p $(dir $@)
	$(CC) $(CFLAGS) -o $@ $(SRCS)

run: $(O)/trace/trace
	@$< $(if $(REWRITE),--rewrite) $(TRACES)
