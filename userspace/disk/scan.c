// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../lib/file.h"
#include "../lib/random.h"
#include "../port/format_user.h"
#include "busy.h"
#include "device.h"
#include "first.h"
#include "identity.h"
#include "scan.h"
#include "signature.h"
#include "super.h"
#include "survey.h"

bool home_in_use(const char *path)
{
	int fd __close = open(path, O_RDONLY | O_EXCL | O_NONBLOCK | O_CLOEXEC);

	return fd < 0 && errno == EBUSY;
}

/* The device mapper calls it GROUP-NAME, and doubles each dash within these. */
bool home_is_backup(dev_t rdev)
{
	char name[256];

	read_attribute(rdev, "dm/name", name, sizeof(name));
	return !fnmatch("*[!-]-" BACKUP_LV_PREFIX "????????", name, 0);
}

/*
 * Other programs do not know a member's device, and their labels leave one superblock whole.  With
 * two whole ones, whatever libblkid finds is a part of the volume's content.
 */
static void find_reuse(const char *path, const struct supers *supers, struct copy *c)
{
	struct device dev __device_close = { .fd = -1 };

	if (supers->whole == 2 || device_open_shared(&dev, path))
		return;
	list_signatures(&dev, c->reused, sizeof(c->reused));
}

static void read_generations(const struct device *dev, const struct raftblk_super *s,
			     struct copy *c)
{
	_Alignas(RAFTBLK_META_BYTES) u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_vote v;
	struct first_slot newest;

	for (int i = 0; i < 2; i++)
		if (!device_read(dev, RAFTBLK_VOTE_SECTOR(i) * 512, buf, sizeof(buf)) &&
		    !raftblk_vote_decode(&v, s->uuid, buf))
			c->vote = max(c->vote, v.generation);
	if (first_slot_newest(dev, s, &newest)) {
		c->ckpt = newest.ckpt.generation;
		c->applied = newest.ckpt.applied.index;
	}
}

static void describe(const struct device *dev, const struct raftblk_super *s, struct copy *c)
{
	struct raftblk_home here;

	read_generations(dev, s, c);
	home_here(dev->path, &here);
	c->device = here.device;
	c->at_home = here.device && here.device == s->home.device;
	c->moved = s->home.device && !c->at_home;
	c->node = s->node_id;
	c->log = raftblk_super_is_log(s);
	c->first = first_needs_convert(dev, s);
	c->elsewhere = !c->first && raftblk_home_is_other(&s->home, &here);
	c->replaced = s->home.system == RAFTBLK_HOME_NOWHERE;
	c->in_raid = device_is_raid_part(dev->path, (s->data_start + s->data_sectors) * 512,
					 &c->raid);
	format_uuid(s->uuid, c->uuid);
}

bool home_describe(const char *path, struct home_disk *d)
{
	int fd __close = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	struct device dev = { .path = path, .fd = fd };
	struct supers supers;
	struct stat st;
	int err = device_supers(&dev, &d->super, &supers, true);

	raftblk_secrets_forget(&d->super.secrets);
	d->path = path;
	d->self = (struct copy){ .newer = err == -EOPNOTSUPP };
	snprintf(d->self.path, sizeof(d->self.path), "%s", path);
	strcpy(d->self.name, supers.name);
	if (err || fstat(fd, &st))
		return false;
	d->rdev = st.st_rdev;
	describe(&dev, &d->super, &d->self);
	find_reuse(path, &supers, &d->self);
	return true;
}

int home_compare(const struct copy *a, const struct copy *b)
{
	if (a->vote != b->vote)
		return a->vote > b->vote ? 1 : -1;
	if (a->ckpt != b->ckpt)
		return a->ckpt > b->ckpt ? 1 : -1;
	return a->at_home - b->at_home;
}

/*
 * LVM adds a suffix to the UUID of each device that is not for users.  A thin pool is one, and it
 * begins with the first chunk of some thin volume, which may be a member's superblock.
 */
static bool is_internal_to_lvm(dev_t rdev)
{
	char uuid[256];

	read_attribute(rdev, "dm/uuid", uuid, sizeof(uuid));
	return !fnmatch("LVM-*-*", uuid, 0);
}

/* Like the udev rule, leave out devices that never come up automatically. */
static bool is_candidate(const char *name, dev_t rdev)
{
	static const char *const never[] = { "raftblk", "loop", "ram", "zram", "sr", "fd" };
	char who[300];

	for (size_t i = 0; i < ARRAY_SIZE(never); i++) {
		if (!strncmp(name, never[i], strlen(never[i])))
			return false;
	}
	/* A device that is built on this one shows the same content. */
	return !is_internal_to_lvm(rdev) && !device_holder(rdev, who, sizeof(who));
}

/*
 * Is it another device with the same member?  Not the same disk on another path.  A rescue changes
 * the volume's UUID, but not the incarnation.  Nor does a clone, which is another machine's volume.
 * In a pool, a clone is another volume of this machine.
 */
static bool is_copy(const struct raftblk_super *s, const struct copy *self,
		    const struct raftblk_super *other, const struct copy *c)
{
	return !memcmp(other->incarnation, s->incarnation, 16) &&
	       (!c->device || c->device != self->device) &&
	       (!(c->elsewhere || raftblk_super_in_pool(s)) || !strcmp(c->uuid, self->uuid)) &&
	       other->home.system != RAFTBLK_HOME_NOWHERE;
}

static bool is_wanted(const struct search *q, const struct raftblk_super *other,
		      const struct copy *c)
{
	if (!q->s)
		return !raftblk_super_is_log(other) && !raftblk_super_borrows(other);
	return q->self ? is_copy(q->s, q->self, other, c) : raftblk_super_is_log_of(other, q->s);
}

/* To open it exclusively would tell as well, but keep others from mounting it at that moment. */
static bool has_user(dev_t rdev)
{
	char who[300];

	device_user(rdev, who, sizeof(who));
	return who[0];
}

/* Is the device one that is searched for?  Then describe it in @result, a struct copy. */
static bool look_at(const char *name, const char *path, const void *search, void *result)
{
	const struct search *q = search;
	struct copy *c = result;
	struct home_disk other;
	struct stat st;
	bool readable;

	if (stat(path, &st) || st.st_rdev == q->rdev || home_is_backup(st.st_rdev))
		return false;
	/* The log may have been put on a kind of device that is left out otherwise. */
	if (!is_candidate(name, st.st_rdev) &&
	    (!q->s || q->self || !same_device(q->s->other_path, st.st_rdev)))
		return false;
	if (q->idle && has_user(st.st_rdev))
		return false;
	readable = home_describe(path, &other);
	*c = other.self;
	if (!readable)
		return !q->s && !q->in_raid && c->newer;
	return c->in_raid == q->in_raid && !c->reused[0] && is_wanted(q, &other.super, c);
}

int find_copies(const struct search *q, struct copy *copies)
{
	struct survey survey = { .look = look_at, .data = q, .result_size = sizeof(*copies) };
	int nr = survey_devices(&survey, copies, COPIES_MAX);

	if (survey.silent[0])
		fprintf(stderr, "A device does not answer, so not all devices were searched for %s%s. Check %s; "
			"dmesg may say more.\n", q->self ? "a copy of " : q->s ? "the log of volume " : "members",
			q->self ? q->self->path : q->s ? q->s->name : "", survey.silent);
	return nr;
}

int home_find(struct copy found[COPIES_MAX], bool idle)
{
	return find_copies(&(struct search){ .idle = idle }, found);
}

int home_find_twins(const struct home_disk *d, struct copy *copies)
{
	return find_copies(&(struct search){ .s = &d->super, .self = &d->self, .rdev = d->rdev },
			   copies);
}

void home_show_other(const struct copy *c)
{
	printf("%s holds node %u of volume '%s', but was last used by another machine or installation; "
	       "'raftblk up %s' says what to do\n", c->path, c->node, c->name, c->path);
}
