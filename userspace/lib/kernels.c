// SPDX-License-Identifier: GPL-2.0
/* The kernels that are installed, and whether DKMS has built the module for them. */
#include <ctype.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "file.h"
#include "kernels.h"
#include "text.h"

#define MODULES	"/lib/modules"
#define BUILD_S	600	/* DKMS may take this long */

static bool exists(const char *release, const char *name)
{
	return !access(FORMAT(MODULES "/%s/%s", release, name), F_OK);
}

/* Only the folder of a kernel that is installed has modules.builtin. */
static void find_newest(char *release, size_t size)
{
	DIR *d __closedir = opendir(MODULES);
	struct dirent *e;

	release[0] = 0;
	while (d && (e = readdir(d))) {
		if (exists(e->d_name, "modules.builtin") && strverscmp(e->d_name, release) > 0)
			snprintf(release, size, "%s", e->d_name);
	}
}

/* While the kernel is being installed, its list of modules is missing or new. */
static bool lacks_module(const char *release, bool headers)
{
	FILE *f __fclose = fopen(FORMAT(MODULES "/%s/modules.dep", release), "re");
	char *line = NULL;
	size_t size = 0;
	struct stat st;
	bool lacks;

	lacks = f && !fstat(fileno(f), &st) && (!headers || time(NULL) - st.st_mtime > BUILD_S);
	while (lacks && getline(&line, &size, f) > 0)
		lacks = !strstr(line, "/raftblk.ko");
	free(line);
	return lacks;
}

/* "cloud-amd64" of "6.1.0-42-cloud-amd64", as in the name of the package that has the headers */
static const char *flavour(const char *release)
{
	const char *p = strchr(release, '-');

	while (p && !isalpha((unsigned char)p[1]))
		p = strchr(p + 1, '-');
	return p ? p + 1 : release;
}

/* Debian drops the headers of old kernels, so there the advice is a new kernel with its headers. */
static void advise_headers(char *advice, const char *release)
{
	const char *kind = flavour(release);

	if (!strcmp(strrchr(release, '-') ?: "", "-pve"))
		snprintf(advice, KERNELS_ADVICE, "Install proxmox-headers-%.100s proxmox-default-headers",
			 release);
	else if (!access("/etc/dpkg/origins/ubuntu", F_OK))
		snprintf(advice, KERNELS_ADVICE, "Install linux-headers-%.100s", release);
	else
		snprintf(advice, KERNELS_ADVICE, "Install linux-image-%.100s linux-headers-%.100s",
			 kind, kind);
}

bool kernels_lack_module(char *advice)
{
	char release[256];
	bool headers;

	advice[0] = 0;
	if (access("/var/lib/dkms/raftblk", F_OK))
		return false;
	find_newest(release, sizeof(release));
	headers = exists(release, "build");
	if (!lacks_module(release, headers))
		return false;
	if (headers)
		snprintf(advice, KERNELS_ADVICE, "Run 'dkms autoinstall -k %s'", release);
	else
		advise_headers(advice, release);
	text_add(advice, KERNELS_ADVICE, ", because Linux %.100s has no raftblk module. After the next boot, "
		 "this machine would be without its volumes.", release);
	return true;
}
