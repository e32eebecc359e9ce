# SPDX-License-Identifier: GPL-2.0
#
# The front door.  Everything built lies below build/; `make help` lists targets.

# make splits words at spaces, so 'make clean' would empty another folder.
$(if $(word 2,$(CURDIR)),$(error move this folder to a path without spaces))
BUILD := $(CURDIR)/build
# Kernel to build the module for.
KDIR ?= $(patsubst %,/lib/modules/%/build,$(shell tests/kernel/headers))
KVER = $(notdir $(patsubst %/build,%,$(KDIR)))
DEBUG_KDIR := $(BUILD)/kernel-debug
PREFIX ?= /usr/local
# Line numbers are enough to read a trace, and compile faster.  KCFLAGS=-g2 adds the types, for gdb.
KCFLAGS ?= -g1

SEEDS ?= 2000
JOBS ?= $(shell nproc)

# A second make finds the headers that the first one has installed.  It uses all processors.
SUBMAKE = $(MAKE) --no-print-directory $(if $(filter -j%,$(MAKEFLAGS)),,-j$(JOBS))
DRY_RUN = $(findstring n,$(firstword -$(MAKEFLAGS)))

.PHONY: all deps build-deps check-deps lab-deps lab-build test-deps module module-debug module-newer tool demo demo-shared demo-shards check \
	demo-pool demo-kubernetes demo-proxmox deb-csi deb-proxmox test test-all test-unit test-trace test-sim test-search test-planted test-tool test-kselftest test-vm \
	test-debug lint lab lab-shell lab-down bench bench-takeover bench-shards profile bench-insn deb install \
	bench-speed bench-cost bench-pool install-files compile_commands.json repo test-status tags clean help module-only
.DEFAULT_GOAL := all
# Targets depend on each other in their order.  What they call works in parallel.
.NOTPARALLEL:

all: build-deps			## the module and the tool
	+@$(SUBMAKE) module tool

deps:				## install missing Debian packages, also those for tests
	@tests/deps.sh

build-deps:
	@tests/deps.sh build

check-deps:
	@tests/deps.sh check

lab-deps:
	@tests/deps.sh build lab

test-deps:
	@tests/deps.sh build lab check

# The kernel's build system writes beside the sources, so each kernel gets a copy.  A changed file is
# copied without its time, because an object that was compiled just before may be younger than that.
# Two builds at a time would mix old and new objects, so the second one waits.
define build_module
	@test -n "$(1)" || { echo "no kernel headers found: run 'make build-deps'" >&2; exit 1; }
	+@$(if $(DRY_RUN),echo "builds the module in $(2)"; exit;) \
	mkdir -p $(2) && exec 9> $(2)/.lock && flock 9 && \
	find Kbuild kernel -type f | while read -r f; do \
		cmp -s "$$f" $(2)/"$$f" || install -D -m 644 "$$f" $(2)/"$$f" || exit 1; done && \
	(cd $(2) && find kernel -name '*.[ch]' | while read -r f; do \
		[ -e "$(CURDIR)/$$f" ] || rm "$$f"; done) && \
	$(MAKE) --no-print-directory -s -C $(1) M=$(2) KCFLAGS='$(KCFLAGS)' \
		CONFIG_DEBUG_INFO_BTF_MODULES= RAFTBLK_INJECT=y modules
endef

module-only:
	@$(if $(findstring s,$(firstword -$(MAKEFLAGS))),:,echo "Building the module for Linux $(KVER)")
	$(call build_module,$(KDIR),$(BUILD)/module/$(KVER))

module: module-only
	@ln -sfn module/$(KVER)/raftblk.ko $(BUILD)/raftblk.ko

module-debug:
	@tests/kernel/build-debug
	$(call build_module,$(DEBUG_KDIR),$(BUILD)/module/debug)
	@for check in asan ubsan; do nm -u $(BUILD)/module/debug/raftblk.ko | grep -q "__$$check" || \
		{ echo "the debug module was built without $$check" >&2; exit 1; }; done

module-newer:			## the module for the kernels of other Debian suites; SUITES="trixie sid"
	@tests/kernel/newer --image $(SUITES)

tool:
	@$(if $(findstring s,$(firstword -$(MAKEFLAGS))),:,echo "Building the tool")
	+@$(SUBMAKE) -C userspace O=$(BUILD)

# The lab fetches its kernel while the compiler works.
lab-build: lab-deps
	+@$(if $(DRY_RUN),:,tests/vm/lab prepare) & $(SUBMAKE) module tool; built=$$?; \
	wait $$! && exit $$built

demo: lab-build			## the whole story on the terminal: form, write, kill the leader, go on; ELECTION=paxos
	@tests/vm/demo $(ELECTION)

demo-shared: lab-build		## three machines write into one directory, and one of them is killed
	@tests/vm/demo-shared

demo-pool: lab-build		## four machines with several volumes; one dies, and its copies come back
	@tests/vm/demo-pool

demo-kubernetes: deps all	## a pod's node dies, and the pod finds its data on another; needs micromamba
	@tests/vm/demo-kubernetes

demo-proxmox: deps all		## a guest migrates through the plugin for Proxmox, and survives the loss of its node
	@tests/vm/demo-proxmox

demo-shards: lab-build		## five machines share one volume's shards; one is lost and replaced
	@tests/vm/demo-shards

check: check-deps		## unit tests, traces, searches, the tool and 200 seeds; no VM; ends with a count
	@tests/run --check

test: test-deps			## the quick part of make check, some selftests, and some clusters of VMs; ends with a count
	@tests/run

test-all: deps			## everything, for hours; goes on where it stopped; MINUTES=N; REST=1: only what failed or never ran
	@tests/run --all $(if $(REST),--rest) $(if $(MINUTES),--minutes $(MINUTES))

test-status:			## which steps of test-all hold for these sources, and how many hours are left
	@tests/run --status

test-unit: check-deps		## unit tests of the core
	+@$(SUBMAKE) -C tests/unit O=$(BUILD) run

test-trace: check-deps		## scripted traces of the consensus (REWRITE=1 regenerates)
	+@$(SUBMAKE) -C tests/trace O=$(BUILD) run

test-sim: check-deps		## the simulator; SEEDS=N or SEED=n
	+@$(SUBMAKE) -C tests/sim O=$(BUILD) run SEEDS=$(SEEDS) SEED=$(SEED)

test-search: check-deps		## all orders of small cases, for votes and for the right to write
	+@$(SUBMAKE) -C tests/search O=$(BUILD) run

test-planted: check-deps	## plants faults in the core; the tests must find each
	+@ORACLE=1 $(SUBMAKE) -C tests/sim O=$(BUILD) planted
	+@$(SUBMAKE) -C tests/unit O=$(BUILD) planted
	+@$(SUBMAKE) -C tests/search O=$(BUILD) planted

test-tool: deps all		## the command-line tool, without the module
	@tests/tool/run

test-kselftest: deps all	## the module in one VM
	@tests/kselftest/run

test-vm: deps all		## clusters of VMs; ONLY=name
	@ONLY="$(ONLY)" tests/vm/run

test-debug: deps all module-debug	## the same on a KASAN + lockdep + kmemleak kernel; ONLY=name
	@ONLY="$(ONLY)" tests/vm/run --debug

lint: deps			## checkpatch, sparse, W=1, shellcheck, perlcritic, flake8, mypy
	@tests/lint/run

lab: lab-build			## three VMs to play with
	@tests/vm/lab up 3 --tutorial

lab-shell:			## a shell in one of them: N=2
	@tests/vm/lab shell $(or $(N),1)

lab-down:
	@tests/vm/lab down || :

bench: deps all			## measure against DRBD, md and the bare disk; HARDWARE=all
	@tests/bench/run

bench-speed: deps all		## beside md and DRBD, on disks like real ones; ROUNDS=3 INSTRUCTIONS=1
	@tests/bench/run --hardware all --rounds $(or $(ROUNDS),1)

bench-cost: deps all		## instructions, beside md, md over WireGuard and shards
	@tests/bench/profile --lower disk --system "encrypted3 shards3 md md-wg" --requests 1000 \
		--top 0 --workload "randwrite-qd1 randwrite-batch8 randwrite-batch32 seqwrite-1m \
		mixed-qd32 mixed-batch32" \
		--only shards3 randwrite-qd1 --only md-wg "randwrite-qd1 randwrite-batch8"

bench-pool: deps all		## a pool's volume beside a plain one and DRBD on thin LVM
	@tests/bench/run --hardware ssd --systems pooled3 drbd-thin encrypted3 --rounds $(or $(ROUNDS),1)

bench-shards: deps all		## what shards gain where disks are the limit, and what they cost
	@tests/bench/shards

bench-takeover: deps all	## how long a volume is away when its machine dies; KILLS=20
	@tests/bench/takeover --kills $(or $(KILLS),20)

profile: deps all		## instructions per request, by function: WORKLOAD=randwrite-qd32
	@tests/bench/profile --system "$(SYSTEM)" --workload "$(WORKLOAD)"

bench-insn: deps all			## instructions per request of all systems, beside the stored ones
	@tests/bench/profile --table --system "$(SYSTEM)" --workload "$(WORKLOAD)"

# With DESTDIR, nothing outside of it and of build/ changes.
install: $(if $(DESTDIR),,build-deps)	## all that is needed to use it, for the running kernel; DESTDIR, PREFIX
	+@KDIR=/lib/modules/$$(tests/kernel/headers --running)/build $(SUBMAKE) module tool install-files

install-files:
	$(MAKE) -C $(KDIR) M=$(BUILD)/module/$(KVER) INSTALL_MOD_PATH=$(DESTDIR) \
		CONFIG_MODULE_SIG_ALL= modules_install
	+$(SUBMAKE) -C userspace O=$(BUILD) PREFIX=$(PREFIX) install
	$(if $(DESTDIR),,depmod -a $(KVER))
	@[ "$(DESTDIR)" ] || [ "$(KVER)" = "$$(uname -r)" ] || \
		echo "The module is for Linux $(KVER), because the running kernel has no headers here." \
			"Install those, and run 'make install' again. Or install and start Linux $(KVER)."

# Each build has a higher version than those before.  Otherwise apt would keep the package that is
# installed, and DKMS its module.  If no file has changed since, the commit stands behind the time.
STAMP = $(shell [ ! -e .git ] || { date -u ++git%Y%m%d%H%M%S; \
	git diff --quiet HEAD && git log -1 --abbrev=7 --format=.%h; } 2>/dev/null | tr -d '\n')

deb:				## Debian packages in build/deb
	@tests/deps.sh package
	@rm -rf $(BUILD)/deb && mkdir -p $(BUILD)/deb/raftblk
	@cp -rp debian Documentation Kbuild NEWS README.md kernel userspace $(BUILD)/deb/raftblk/
	@cd $(BUILD)/deb/raftblk && stamp=$(STAMP) && sed -i "1s/)/$$stamp)/" debian/changelog && \
		sed -i "/VERSION\t/s/\"$$/$$stamp\"/" kernel/version.h
	cd $(BUILD)/deb/raftblk && DEB_BUILD_OPTIONS=noautodbgsym dpkg-buildpackage -b -us -uc
	@rm -r $(BUILD)/deb/raftblk
	@echo "To install: apt install $(BUILD)/deb/*.deb"

deb-csi:			## those, and the driver for Kubernetes
	@tests/deps.sh csi
	+@DEB_BUILD_PROFILES="$$DEB_BUILD_PROFILES pkg.raftblk.csi" $(SUBMAKE) deb

deb-proxmox:			## those of 'make deb', and the plugin for Proxmox VE
	+@DEB_BUILD_PROFILES="$$DEB_BUILD_PROFILES pkg.raftblk.proxmox" $(SUBMAKE) deb

# The script gets these through the environment, so that no shell reads them.
REPO ?= $(BUILD)/repo
repo: export REPO := $(REPO)
repo:				## all packages, in a signed apt repository: KEY=FINGERPRINT URL=URL REPO=FOLDER
	@tests/deps.sh repo
	@debian/make-repo
	+@DEB_BUILD_PROFILES="$$DEB_BUILD_PROFILES pkg.raftblk.proxmox" $(SUBMAKE) deb-csi
	@debian/make-repo $(BUILD)/deb/*.deb

# bear watches a build from nothing.  The module is compiled in a copy, so its paths are put back.
WATCHED = $(BUILD)/compile_commands
WATCH = bear --append --output $(WATCHED)/all.json -- $(MAKE) --no-print-directory -s -j$(JOBS)
NO_CODE = O=$(WATCHED) CC="gcc -fsyntax-only"

compile_commands.json:		## for clangd: the module, the tool and the tests in C
	@tests/deps.sh build edit
	@rm -rf $(WATCHED) && mkdir -p $(WATCHED)
	@$(WATCH) BUILD=$(WATCHED) module
	@for part in userspace tests/tool tests/unit tests/trace tests/sim; do \
		$(WATCH) -C $$part $(NO_CODE) > $(WATCHED)/log 2>&1 || { cat $(WATCHED)/log; exit 1; }; \
	done
	@sed 's|$(WATCHED)/module/[^/]*/kernel/|$(CURDIR)/kernel/|g' $(WATCHED)/all.json > $@

tags:				## an index of names, for editors
	@tests/deps.sh edit
	@ctags-universal -R --languages=C,Python,Sh --langmap=C:+.h --guess-language-eagerly \
		kernel userspace tests

# The repository has earlier releases, which no build brings back.
clean:
	[ ! -d $(BUILD) ] || find $(BUILD)/ -mindepth 1 -maxdepth 1 ! -name repo -exec rm -rf {} +
	@rmdir $(BUILD) 2>/dev/null || :

help:				## this list
	@awk -F ':.*## ' '/^[a-z_.-]+:.*## /{printf "  make %-22s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
