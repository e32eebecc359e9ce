/* SPDX-License-Identifier: GPL-2.0 */
/* The driver that computes AES-GCM with the processor's own instructions. */
#ifndef RAFTBLK_COMPAT_GCM_H
#define RAFTBLK_COMPAT_GCM_H

#include <linux/cpufeature.h>
#include <linux/string.h>

/* Return the name of its module, or NULL if the processor lacks the instructions. */
static inline const char *compat_gcm_module(void)
{
#if defined(CONFIG_X86_64)
	if (boot_cpu_has(X86_FEATURE_AES) && boot_cpu_has(X86_FEATURE_PCLMULQDQ))
		return "aesni-intel";
#elif defined(CONFIG_ARM64)
	if (cpu_have_named_feature(PMULL))
		return "ghash-ce";
#endif
	return NULL;
}

/* A name by which each kernel knows such a driver.  Newer ones may have a faster one beside it. */
#define COMPAT_GCM_DRIVER	(IS_ENABLED(CONFIG_ARM64) ? "gcm-aes-ce" : "generic-gcm-aesni")

/*
 * Is it that driver?  Others are slower than ChaCha20, or allocate memory, or wait for a device.
 * The flags do not tell: older kernels call the one for x86 asynchronous, though it defers nothing
 * that a thread asks for.
 */
static inline bool compat_gcm_is_fast(const char *driver)
{
	return strstarts(driver, "generic-gcm-aesni") || strstarts(driver, "generic-gcm-vaes") ||
	       !strcmp(driver, "gcm-aes-ce");
}

#endif /* RAFTBLK_COMPAT_GCM_H */
