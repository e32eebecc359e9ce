/* SPDX-License-Identifier: GPL-2.0 */
/* Units of time, the one source of randomness, and CRC32C. */
#ifndef SIM_RNG_H
#define SIM_RNG_H

#include "../../kernel/core/base/port.h"

#define USEC		1000ULL
#define MSEC		1000000ULL
#define SEC		1000000000ULL
#define NEVER		(~0ULL)

void rng_seed(u64 seed);
u64 rng_next(void);
/* Keys have a generator of their own, so that one more key leaves the faults of a seed alone. */
void rng_key(void *buf, size_t bytes);
u64 rnd(u64 below);			/* 0 ... below - 1 */
u64 rnd_range(u64 lo, u64 hi);		/* lo ... hi */
bool chance(u32 permille);
u32 sim_crc(const void *data, u32 bytes);	/* of a payload */

#endif /* SIM_RNG_H */
