# SPDX-License-Identifier: GPL-2.0
# Find out what the kernel offers, by compiling each probe of probe.c.  Version numbers would not
# do, because distributions backport changes.  Included by Kbuild, after the list of objects.
#
# The result is probed.h, which every file includes.  It defines COMPAT_X if PROBE_X compiles.

probe-c := $(src)/kernel/compat/probe.c
probe-cc = $(CC) $(c_flags) -fsyntax-only -Werror=implicit-function-declaration \
	-Werror=incompatible-pointer-types -Werror=int-conversion $(probe-c)

# The file must compile without any probe.  Otherwise each one would fail for another reason.
quiet_cmd_probe = PROBE   $@
      cmd_probe = $(probe-cc) && for name in $$(sed -n 's/^.ifdef PROBE_\([A-Z_]*\).*/\1/p' $(probe-c)); do \
	if $(probe-cc) -DPROBE_$$name 2> /dev/null; then printf '\043define COMPAT_%s\n' $$name; fi; \
	done > $@

$(obj)/probed.h: $(probe-c) $(objtree)/include/generated/autoconf.h FORCE
	$(call if_changed,probe)

$(addprefix $(obj)/,$(raftblk-y)): $(obj)/probed.h
$(obj)/probed.h: ccflags-y :=
ccflags-y += -include $(obj)/probed.h
targets += probed.h
