// SPDX-License-Identifier: GPL-2.0
/*
 * A plugin for QEMU 7.2: counts the instructions that a machine executes, by address and by thread.
 *
 *	-plugin count.so,out=FILE
 *
 * The emulator translates code in blocks.  Each block gets a counter in FILE, which others can
 * read while the machine runs.  A block that is translated again gets another counter, so the
 * reader adds up those with the same address.  The machine has one processor.
 *
 * FILE.threads has an account for each task, for each work item, and for the interrupts.  A work
 * item has its own because it may run in any kworker, and beside other items if there are more
 * processors.  A plugin sees no registers, but it sees the addresses that an instruction reads.
 * So it watches the few instructions with which Linux on x86-64 goes from one of these to another.
 */
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define API		__attribute__((visibility("default")))
#define COUNTERS	(1U << 22)
#define USER		1	/* stands for all addresses of programs */
#define KERNEL_BEGIN	(1ULL << 63)
#define ACCOUNTS	65521	/* a prime */
#define OP_ADD_U64	0
#define NO_REGS		0
#define MEM_RW		3

/* Debian has no package with QEMU's header for plugins. */
struct qemu_plugin_tb;
struct qemu_plugin_insn;
typedef void mem_cb(unsigned int cpu, uint32_t info, uint64_t address, void *data);
struct qemu_plugin_insn *qemu_plugin_tb_get_insn(const struct qemu_plugin_tb *tb, size_t index);
const void *qemu_plugin_insn_data(const struct qemu_plugin_insn *insn);
size_t qemu_plugin_insn_size(const struct qemu_plugin_insn *insn);
void qemu_plugin_register_vcpu_mem_cb(struct qemu_plugin_insn *insn, mem_cb *cb, int flags, int rw,
				      void *data);
void qemu_plugin_register_vcpu_tb_trans_cb(uint64_t id,
					   void (*cb)(uint64_t id, struct qemu_plugin_tb *tb));
size_t qemu_plugin_tb_n_insns(const struct qemu_plugin_tb *tb);
uint64_t qemu_plugin_tb_vaddr(const struct qemu_plugin_tb *tb);
void qemu_plugin_register_vcpu_tb_exec_inline(struct qemu_plugin_tb *tb, int op, void *ptr,
					      uint64_t imm);

API int qemu_plugin_version = 1;

/* The file consists of these.  The first one is for programs; the list ends with address 0. */
static struct counter {
	uint64_t address, instructions;
} *counter;
static uint32_t used;

enum kind { TASK = 1, WORK, INTERRUPTS };

/* FILE.threads.  The reader writes the address of process_one_work() into it. */
static struct {
	uint64_t process_one_work;
	struct account {
		uint64_t address, kind, instructions;
	} account[ACCOUNTS];
} *threads;

static struct account *task, *interrupts;
static struct account *work_of[ACCOUNTS];	/* by task: the item that it has begun last */
static bool in_interrupt;
static uint64_t unbooked;			/* of the kernel, and in no account yet */

static struct account *account_of(uint64_t address, enum kind kind)
{
	for (uint32_t i = 0; i < ACCOUNTS; i++) {
		struct account *a = &threads->account[(address + i) % ACCOUNTS];

		if (!a->kind)
			*a = (struct account){ address, kind, 0 };
		if (a->address == address && a->kind == kind)
			return a;
	}
	fprintf(stderr, "count: more than %u tasks and work items\n", ACCOUNTS);
	exit(1);
}

static void book(void)
{
	struct account **work = &work_of[task - threads->account];
	static uint64_t of_programs;

	/* A program may have the address of a kworker that has ended. */
	if (of_programs != counter[0].instructions)
		*work = NULL;
	of_programs = counter[0].instructions;
	(in_interrupt ? interrupts : *work ?: task)->instructions += unbooked;
	unbooked = 0;
}

static void task_begins(unsigned int cpu, uint32_t info, uint64_t address, void *offset)
{
	(void)cpu, (void)info;
	book();
	task = account_of(address - (uintptr_t)offset, TASK);
}

static void work_begins(unsigned int cpu, uint32_t info, uint64_t address, void *function)
{
	(void)cpu, (void)info;
	if ((uintptr_t)function != threads->process_one_work)
		return;
	book();
	work_of[task - threads->account] = account_of(address, WORK);
}

static void stack_changes(unsigned int cpu, uint32_t info, uint64_t address, void *to_interrupt)
{
	(void)cpu, (void)info, (void)address;
	book();
	in_interrupt = to_interrupt;
}

static void watch(struct qemu_plugin_insn *insn, mem_cb *cb, uintptr_t data)
{
	qemu_plugin_register_vcpu_mem_cb(insn, cb, NO_REGS, MEM_RW, (void *)data);
}

static void watch_switches(struct qemu_plugin_tb *tb)
{
	bool begins_function = false;

	for (size_t i = 0; i < qemu_plugin_tb_n_insns(tb); i++) {
		struct qemu_plugin_insn *insn = qemu_plugin_tb_get_insn(tb, i);
		const uint8_t *code = qemu_plugin_insn_data(insn);
		size_t size = qemu_plugin_insn_size(insn);

		if (!i && size == 5 && !memcmp(code, "\x0f\x1f\x44", 3))
			/* ftrace's nop */
			begins_function = true;
		else if (size == 7 && !memcmp(code, "\x48\x8b\xa6", 3))
			/* __switch_to_asm(): mov OFFSET(%rsi), %rsp */
			watch(insn, task_begins, code[3] | code[4] << 8);
		else if (size == 3 && !memcmp(code, "\x49\x89\x23", 3))
			/* call_on_stack(): mov %rsp, (%r11) */
			watch(insn, stack_changes, true);
		else if (size == 1 && code[0] == 0x5c)
			/* its end: pop %rsp */
			watch(insn, stack_changes, false);
		else if (begins_function && size == 3 && code[1] == 0x8b && (code[2] & 0xc7) == 6)
			/* mov (%rsi), REGISTER; in process_one_work() that reads work->data */
			watch(insn, work_begins, qemu_plugin_tb_vaddr(tb));
	}
}

static void translated(uint64_t id, struct qemu_plugin_tb *tb)
{
	uint64_t address = qemu_plugin_tb_vaddr(tb);
	struct counter *c = &counter[0];

	(void)id;
	if (address >= KERNEL_BEGIN) {
		if (used == COUNTERS) {
			fprintf(stderr, "count: more than %u blocks of code\n", COUNTERS);
			exit(1);
		}
		c = &counter[used++];
		c->address = address;
		watch_switches(tb);
		qemu_plugin_register_vcpu_tb_exec_inline(tb, OP_ADD_U64, &unbooked,
							 qemu_plugin_tb_n_insns(tb));
	}
	qemu_plugin_register_vcpu_tb_exec_inline(tb, OP_ADD_U64, &c->instructions,
						 qemu_plugin_tb_n_insns(tb));
}

static void *map_file(const char *name, const char *ending, size_t size)
{
	void *memory = MAP_FAILED;
	char path[PATH_MAX];
	int fd;

	snprintf(path, sizeof(path), "%s%s", name, ending);
	fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0644);
	if (fd >= 0 && !ftruncate(fd, size))
		memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (memory == MAP_FAILED) {
		perror(path);
		exit(1);
	}
	close(fd);
	return memory;
}

API int qemu_plugin_install(uint64_t id, const void *info, int argc, char **argv)
{
	(void)info;
	if (argc != 1 || strncmp(argv[0], "out=", 4)) {
		fprintf(stderr, "count: usage: -plugin count.so,out=FILE\n");
		return 1;
	}
	counter = map_file(argv[0] + 4, "", COUNTERS * sizeof(*counter));
	threads = map_file(argv[0] + 4, ".threads", sizeof(*threads));
	interrupts = account_of(0, INTERRUPTS);
	task = account_of(0, TASK);
	counter[used++].address = USER;
	qemu_plugin_register_vcpu_tb_trans_cb(id, translated);
	return 0;
}
