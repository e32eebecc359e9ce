# SPDX-License-Identifier: GPL-2.0
O ?= $(abspath ../../build)
CORE := ../../kernel/core
SRCS := trace.c ../shell/shell.c $(wildcard $(CORE)/raft/*.c) \
	$(addprefix $(CORE)/,log/hash.c log/log.c log/spares.c format/config.c format/entry.c \
		format/keys.c format/places.c msg/kind.c) \
	../../userspace/port/port_user.c ../../userspace/port/crypto_user.c
TRACES := $(sort $(wildcard *.txt))
override CC := ../../userspace/cc $(CC)
CFLAGS := -std=gnu11 -O1 -g1 -Wall -Wextra -Werror -Wno-unused-parameter -fsanitize=address,undefined

PLANTS := $(shell ../sim/planted list trace)
PAXOS := $(CORE)/raft/raft_paxos.c

.PHONY: run planted
$(O)/trace/trace: $(SRCS) ../shell/shell.h $(wildcard $(CORE)/*/*.h)
	@mkdir -p $(dir $@)
	$(CC) $(CFLAGS) -o $@ $(SRCS) -lgcrypt

run: $(O)/trace/trace
	@$< $(if $(REWRITE),--rewrite) $(TRACES)

# A plant changes raft_paxos.c.  The trace of the same name has to change then.
$(O)/trace/planted-%: ../sim/planted.txt $(O)/trace/trace
	../sim/planted show $* > $@.c
	$(CC) -std=gnu11 -iquote $(CORE)/raft -o $@ $@.c $(filter-out $(PAXOS),$(SRCS)) -lgcrypt

planted: $(PLANTS:%=$(O)/trace/planted-%)
	@echo 1..$(words $(PLANTS))
	@n=0; for plant in $(PLANTS); do \
		n=$$((n + 1)) copy=$(O)/trace/planted-$$plant.txt; \
		cp $$plant.txt $$copy && $(O)/trace/planted-$$plant --rewrite $$copy > /dev/null && \
		! cmp -s $$plant.txt $$copy || { echo "not ok $$n - planted $$plant is not found"; exit 1; }; \
		echo "ok $$n - planted $$plant is found$$(grep -q '^TWO LEADERS' $$copy && echo ': two leaders')"; \
	done
