// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/text.h"
#include "identity.h"
#include "ticket.h"

#define SUFFIX			".ticket"
#define TICKET_PATH(name)	FORMAT(TICKETS "/%.32s" SUFFIX, name)
#define KEY_PATH(uuid)		FORMAT(TICKETS "/%s.key", UUID_TEXT(uuid))

/* ---- the machine that a ticket belongs to; see struct raftblk_disk_ticket ---- */

#define IDENTITIES	2

static void identify(__le32 id[IDENTITIES])
{
	struct raftblk_home here;

	home_here("", &here);
	id[0] = cpu_to_le32(here.system);
	id[1] = cpu_to_le32(here.board);
}

static bool is_foreign(const struct raftblk_disk_ticket *t)
{
	__le32 id[IDENTITIES];

	identify(id);
	for (int i = 0; i < IDENTITIES; i++)
		if (id[i] && t->view.key[i].reserved && id[i] != t->view.key[i].reserved)
			return true;
	return false;
}

/* An identity may be unknown now, for example in an initramfs.  Keep that of @old, if given. */
static void tie(struct raftblk_disk_ticket *t, const struct raftblk_disk_ticket *old)
{
	__le32 id[IDENTITIES];

	identify(id);
	for (int i = 0; i < IDENTITIES; i++)
		t->view.key[i].reserved = id[i] ?: old ? old->view.key[i].reserved : 0;
	raftblk_ticket_seal(t);
}

/* ---- reading ---- */

/* Return 0 or -errno.  -EBADMSG: the file has another length. */
static int read_whole(const char *path, void *buf, size_t bytes)
{
	int fd __close = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n;
	char more;

	if (fd < 0)
		return -errno;
	n = read(fd, buf, bytes);
	return n < 0 ? -errno : (size_t)n != bytes || read(fd, &more, 1) ? -EBADMSG : 0;
}

static int read_ticket(const char *name, struct raftblk_disk_ticket *t)
{
	struct raftblk_config config;
	struct raftblk_super s;
	int err = read_whole(TICKET_PATH(name), t, sizeof(*t));

	if (!err && (raftblk_ticket_decode(t, &s, &config) || strcmp(s.name, name)))
		err = -EBADMSG;
	explicit_bzero(&s, sizeof(s));
	return err;
}

void ticket_erase(struct raftblk_disk_ticket *t)
{
	explicit_bzero(t, sizeof(*t));
}

bool ticket_exists(const char *name)
{
	return !name_problem(name) && !access(TICKET_PATH(name), F_OK);
}

bool ticket_is_foreign(const char *name)
{
	struct raftblk_disk_ticket t __ticket_erase;

	return !name_problem(name) && !read_ticket(name, &t) && is_foreign(&t);
}

bool ticket_is_behind(const struct raftblk_disk_ticket *t)
{
	struct raftblk_disk_ticket old __ticket_erase;

	return !read_ticket((const char *)t->name, &old) && old.client.id == t->client.id &&
	       le64_to_cpu(old.view.config_index) < le64_to_cpu(t->view.config_index);
}

int ticket_load(const char *name, struct raftblk_disk_ticket *t)
{
	const char *path = TICKET_PATH(name);
	int err = read_ticket(name, t);

	if (err == -EBADMSG)
		return fail(REFUSED(DAMAGED), "%s is damaged, or is no ticket of this volume. Run 'raftblk detach %s'. "
			    "Then remove this client on a member, add it again, and attach it", path, name);
	return err ? fail(code_of(-err), "%s: %s", path, strerror(-err)) : EXIT_OK;
}

const char *ticket_next(struct ticket_iter *all)
{
	if (!all->next && glob(TICKETS "/*" SUFFIX, 0, NULL, &all->files))
		return NULL;
	while (all->next < all->files.gl_pathc) {
		char *name = all->files.gl_pathv[all->next++] + strlen(TICKETS "/");

		name[strlen(name) - strlen(SUFFIX)] = 0;
		if (!name_problem(name))
			return name;
	}
	globfree(&all->files);
	return NULL;
}

bool ticket_find(const u8 *uuid, struct raftblk_disk_ticket *t)
{
	struct ticket_iter all = { };
	struct raftblk_disk_ticket one __ticket_erase;
	bool found = false;

	for (const char *name; (name = ticket_next(&all));) {
		if (!read_ticket(name, &one) && !memcmp(one.uuid, uuid, sizeof(one.uuid))) {
			*t = one;
			found = true;
		}
	}
	return found;
}

/* ---- writing ---- */

int ticket_key(const u8 *uuid, u8 *private_key)
{
	const char *path = KEY_PATH(uuid);
	int folder = etc_lock(), err = min(folder, 0);

	if (!err && read_whole(path, private_key, RAFTBLK_KEY_LEN)) {
		get_random_bytes(private_key, RAFTBLK_KEY_LEN);
		err = etc_replace(path, private_key, RAFTBLK_KEY_LEN);
	}
	return etc_unlock(folder, path, err);
}

int ticket_store(struct raftblk_disk_ticket *t)
{
	const char *path = TICKET_PATH((const char *)t->name);
	int folder = etc_lock(), ret;

	tie(t, NULL);
	ret = etc_unlock(folder, path, folder < 0 ? folder : etc_replace(path, t, sizeof(*t)));
	if (!ret)
		unlink(KEY_PATH(t->uuid));
	return ret;
}

static bool is_renewed_by(const struct raftblk_disk_ticket *old,
			  const struct raftblk_disk_ticket *t)
{
	return !memcmp(old->uuid, t->uuid, sizeof(t->uuid)) && old->client.id == t->client.id &&
	       le64_to_cpu(old->view.config_index) <= le64_to_cpu(t->view.config_index) &&
	       memcmp(old, t, sizeof(*t));
}

int ticket_renew(struct raftblk_disk_ticket *t)
{
	const char *name = (const char *)t->name;
	struct raftblk_disk_ticket old __ticket_erase;
	const char *path = TICKET_PATH(name);
	int folder = etc_lock(), err = min(folder, 0);

	if (!err && !read_ticket(name, &old)) {
		tie(t, &old);
		if (is_renewed_by(&old, t))
			err = etc_replace(path, t, sizeof(*t));
	}
	return etc_unlock(folder, path, err);
}

int ticket_delete(const char *name)
{
	const char *path = TICKET_PATH(name);
	int folder = etc_lock(), err = min(folder, 0);

	if (!err && unlink(path) && errno != ENOENT)
		err = -errno;
	return etc_unlock(folder, path, err);
}
