// SPDX-License-Identifier: GPL-2.0
/* Names of events, as the tool prints them. */
#include "../../userspace/module/spec_gen.c"
