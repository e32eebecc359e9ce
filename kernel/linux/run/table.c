// SPDX-License-Identifier: GPL-2.0
/* The table of the groups on this machine, and what concerns all of them. */
#include <linux/idr.h>
#include <linux/random.h>
#include <linux/suspend.h>

#include "../base/copy.h"
#include "../base/extack.h"
#include "../base/task.h"
#include "../net/net.h"
#include "table.h"

#define MAX_MINOR		4096

/* Protects the next four variables, and RAFTBLK_GRP_UP of each group. */
static DEFINE_MUTEX(raftblk_volumes_lock);
static LIST_HEAD(raftblk_volumes);	/* sorted by minor number */
static LIST_HEAD(raftblk_going);	/* taken down, but their lower devices are still in use */
static u32 raftblk_generation = 1;
static bool raftblk_hibernates;		/* while set, no volume comes up */

static DEFINE_IDA(raftblk_minors);	/* those in use */

/*
 * Refuse to hibernate while a volume is up.  A member that resumes from hibernation would forget
 * everything that it acknowledged after the memory image was made.  Suspend to RAM is harmless,
 * because nothing is forgotten and the clock runs on.
 */
static int hibernate_check(void)
{
	struct raftblk_group *grp;

	mutex_lock(&raftblk_volumes_lock);
	grp = list_first_entry_or_null(&raftblk_volumes, struct raftblk_group, link);
	if (grp)
		grp_err(grp, "cannot hibernate while the volume is up, because this member would forget what it acknowledged; run 'raftblk down %s' first\n",
			grp->super.name);
	raftblk_hibernates = !grp;
	mutex_unlock(&raftblk_volumes_lock);
	return notifier_from_errno(grp ? -EBUSY : 0);
}

static int volume_pm_event(struct notifier_block *nb, unsigned long event, void *data)
{
	switch (event) {
	case PM_HIBERNATION_PREPARE:
	case PM_RESTORE_PREPARE:
		return hibernate_check();
	case PM_POST_HIBERNATION:
	case PM_POST_RESTORE:
		mutex_lock(&raftblk_volumes_lock);
		raftblk_hibernates = false;
		mutex_unlock(&raftblk_volumes_lock);
		break;
	}
	return NOTIFY_DONE;
}

/* The hypervisor reports that the virtual machine continues from a snapshot. */
static int volume_vm_resumed(struct notifier_block *nb, unsigned long event, void *data)
{
	struct raftblk_group *grp;

	raftblk_net_silence();
	mutex_lock(&raftblk_volumes_lock);
	list_for_each_entry(grp, &raftblk_volumes, link) {
		if (!test_bit(RAFTBLK_GRP_UP, &grp->flags))
			continue;
		set_bit(RAFTBLK_GRP_RESUMED, &grp->flags);
		raftblk_group_kick(grp);
	}
	mutex_unlock(&raftblk_volumes_lock);
	return NOTIFY_DONE;
}

static struct notifier_block raftblk_pm_notifier = { .notifier_call = volume_pm_event };
static struct notifier_block raftblk_vm_notifier = { .notifier_call = volume_vm_resumed };

int raftblk_volume_init(void)
{
	int err;

	err = register_pm_notifier(&raftblk_pm_notifier);
	if (err)
		return err;
	err = register_random_vmfork_notifier(&raftblk_vm_notifier);
	if (err)
		unregister_pm_notifier(&raftblk_pm_notifier);
	return err;
}

/*
 * When the last opener of a volume that is down closes the disk, the block layer first drops the
 * reference to the module, and then frees the disk, which frees the volume.  So this function may
 * be called in between, and has to wait.
 */
void raftblk_volume_exit(void)
{
	unregister_random_vmfork_notifier(&raftblk_vm_notifier);
	unregister_pm_notifier(&raftblk_pm_notifier);
	raftblk_group_wait_freed();
}

/* The table */

/* Only a volume with a device needs a name of its own. */
static int name_conflict(const struct raftblk_group *new, struct netlink_ext_ack *extack)
{
	struct raftblk_group *grp;

	list_for_each_entry(grp, &raftblk_volumes, link) {
		if (grp == new || grp->shard || raftblk_group_is_bare(grp) ||
		    strcmp(grp->super.name, new->super.name))
			continue;
		NL_SET_ERR_MSG(extack, "another volume with this name is already up; take that one down first");
		return -EEXIST;
	}
	return 0;
}

/* In a group that borrows, a machine may have a copy beside its client. */
static int table_conflict(const struct raftblk_group *new, struct netlink_ext_ack *extack)
{
	const struct raftblk_super *s = &new->super;
	struct raftblk_group *grp;

	list_for_each_entry(grp, &raftblk_volumes, link) {
		if (!new->shard != !grp->shard ||
		    (new->shard && !(raftblk_group_is_copy(new) && raftblk_group_is_copy(grp))) ||
		    (new->vol->pool && raftblk_group_is_copy(new) != raftblk_group_is_copy(grp)))
			continue;
		if (!memcmp(grp->super.uuid, s->uuid, sizeof(s->uuid))) {
			NL_SET_ERR_MSG(extack, "a member of this volume is already up on this machine; 'raftblk status' shows it");
			return -EEXIST;
		}
	}
	return new->shard || raftblk_group_is_bare(new) ? 0 : name_conflict(new, extack);
}

int raftblk_table_take_name(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	int err;

	mutex_lock(&raftblk_volumes_lock);
	err = name_conflict(grp, extack);
	if (!err)
		clear_bit(RAFTBLK_GRP_BARE, &grp->flags);
	mutex_unlock(&raftblk_volumes_lock);
	return err;
}

/* Return the place of @minor in the list: before the first higher one, or at the end. */
static struct list_head *table_place(u32 minor)
{
	struct raftblk_group *grp;

	list_for_each_entry(grp, &raftblk_volumes, link)
		if (grp->vol->minor > minor)
			return &grp->link;
	return &raftblk_volumes;
}

/* Return @wanted if it is free, else another minor number, or -errno if there is none. */
static int minor_alloc(u32 wanted)
{
	int minor = -ENOSPC;

	if (wanted < MAX_MINOR)
		minor = ida_alloc_range(&raftblk_minors, wanted, wanted, GFP_KERNEL);
	return minor < 0 ? ida_alloc_max(&raftblk_minors, MAX_MINOR - 1, GFP_KERNEL) : minor;
}

int raftblk_table_insert(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	int minor = grp->shard ? grp->vol->minor : minor_alloc(grp->super.minor);
	int err;

	if (minor == -ENOSPC)
		NL_SET_ERR_MSG(extack, "too many volumes are up on this machine; take one down first");
	if (minor < 0)
		return minor;
	if (grp->shard) {
		snprintf(grp->label, sizeof(grp->label), "%s, shard %u", grp->super.name,
			 grp->super.shard);
	} else {
		snprintf(grp->label, sizeof(grp->label), "%s%s%s",
			 grp->vol->pool ? grp->vol->cluster->self->name : "",
			 grp->vol->pool ? "/" : "", grp->super.name);
		grp->vol->minor = minor;
	}
	mutex_lock(&raftblk_volumes_lock);
	if (raftblk_hibernates) {
		NL_SET_ERR_MSG(extack, "the machine is about to hibernate or to resume; try again afterwards");
		err = -EBUSY;
	} else {
		err = table_conflict(grp, extack);
	}
	if (!err)
		list_add_tail(&grp->link, table_place(minor));
	mutex_unlock(&raftblk_volumes_lock);
	if (err)
		raftblk_table_free_minor(grp);
	return err;
}

void raftblk_table_free_minor(struct raftblk_group *grp)
{
	if (!grp->shard)
		ida_free(&raftblk_minors, grp->vol->minor);
}

void raftblk_table_set_going(struct raftblk_group *grp, bool going)
{
	mutex_lock(&raftblk_volumes_lock);
	if (going)
		list_add(&grp->going, &raftblk_going);
	else
		list_del(&grp->going);
	mutex_unlock(&raftblk_volumes_lock);
}

void raftblk_table_set_up(struct raftblk_group *grp, bool up)
{
	mutex_lock(&raftblk_volumes_lock);
	assign_bit(RAFTBLK_GRP_UP, &grp->flags, up);
	if (!grp->shard)
		WRITE_ONCE(raftblk_generation, raftblk_generation + 1 ?: 1);
	mutex_unlock(&raftblk_volumes_lock);
}

void raftblk_table_swap(struct raftblk_group *copy, struct raftblk_group *client,
			void (*swap_places)(void *arg), void *arg)
{
	mutex_lock(&raftblk_volumes_lock);
	swap_places(arg);
	list_del(&copy->link);
	list_del(&client->link);
	list_add_tail(&copy->link, table_place(copy->vol->minor));
	list_add_tail(&client->link, table_place(client->vol->minor));
	set_bit(RAFTBLK_GRP_UP, &client->flags);
	WRITE_ONCE(raftblk_generation, raftblk_generation + 1 ?: 1);
	mutex_unlock(&raftblk_volumes_lock);
}

u64 raftblk_table_moved_token(const u8 *uuid)
{
	struct raftblk_group *grp;
	u64 token = 0;

	mutex_lock(&raftblk_volumes_lock);
	list_for_each_entry(grp, &raftblk_volumes, link)
		if (!memcmp(grp->super.uuid, uuid, sizeof(grp->super.uuid)))
			token = max(token, grp->vol->moved_token);
	mutex_unlock(&raftblk_volumes_lock);
	return token;
}

void raftblk_table_remove(struct raftblk_group *grp)
{
	mutex_lock(&raftblk_volumes_lock);
	list_del_init(&grp->link);
	mutex_unlock(&raftblk_volumes_lock);
}

bool raftblk_table_awaits(dev_t dev)
{
	struct raftblk_group *grp;
	bool found = false;

	mutex_lock(&raftblk_volumes_lock);
	list_for_each_entry(grp, &raftblk_going, going)
		found |= raftblk_group_is_copy(grp) && (raftblk_copy_of(grp)->dev == dev ||
							raftblk_copy_of(grp)->log_dev == dev);
	mutex_unlock(&raftblk_volumes_lock);
	return found;
}

u32 raftblk_volume_generation(void)
{
	return READ_ONCE(raftblk_generation);
}

/* Find a copy that has the machines of @root.  If @root is NULL, find a root. */
static struct raftblk_group *find_by_uuid(const struct raftblk_group *root, const u8 *uuid)
{
	struct raftblk_group *grp, *found = NULL;

	mutex_lock(&raftblk_volumes_lock);
	list_for_each_entry(grp, &raftblk_volumes, link) {
		if (!test_bit(RAFTBLK_GRP_UP, &grp->flags) ||
		    memcmp(grp->super.uuid, uuid, sizeof(grp->super.uuid)))
			continue;
		if (root ? raftblk_group_is_copy(grp) && grp->vol->cluster == root->vol->cluster :
		    !raftblk_group_borrows(grp))
			found = grp;
	}
	if (found)
		raftblk_group_get(found);
	mutex_unlock(&raftblk_volumes_lock);
	return found;
}

struct raftblk_group *raftblk_volume_by_uuid(const u8 *uuid)
{
	return find_by_uuid(NULL, uuid);
}

struct raftblk_group *raftblk_copy_by_uuid(const struct raftblk_group *root, const u8 *uuid)
{
	return find_by_uuid(root, uuid);
}

struct raftblk_group *raftblk_volume_find(const char *name, u32 first, u32 last)
{
	struct raftblk_group *grp, *found = NULL;

	mutex_lock(&raftblk_volumes_lock);
	list_for_each_entry(grp, &raftblk_volumes, link) {
		if (!test_bit(RAFTBLK_GRP_UP, &grp->flags) || grp->shard ||
		    grp->vol->minor < first || grp->vol->minor > last ||
		    (name && (raftblk_group_is_bare(grp) || strcmp(grp->super.name, name))))
			continue;
		found = grp;
		break;
	}
	if (found)
		raftblk_group_get(found);
	mutex_unlock(&raftblk_volumes_lock);
	return found;
}
