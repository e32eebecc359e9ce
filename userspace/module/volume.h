/* SPDX-License-Identifier: GPL-2.0 */
/* A volume and its members, as the module reports them.  A *_TEXT() lasts until its block ends. */
#ifndef RAFTBLK_TOOL_VOLUME_H
#define RAFTBLK_TOOL_VOLUME_H

#include <sys/types.h>

#include "../../kernel/core/format/config.h"
#include "../lib/address.h"
#include "../lib/text.h"
#include "nl.h"

/* "POOL/NAME" for a volume in a pool, else its name */
#define FULL_NAME_TEXT(vol) \
	((vol)->has.pool ? FORMAT("%s/%s", (vol)->pool, (vol)->name) : (vol)->name)

/* The name for up, down and upgrade.  A volume in a pool goes with its pool. */
static inline const char *volume_root_name(const struct nl_volume *vol)
{
	return vol->has.pool ? vol->pool : vol->name;
}

/* Get a volume, or an empty struct if it is not up.  The caller frees it. */
struct nl_volume *volume_or_empty(struct nl *nl, const struct group *group);

/* Is the root of a pool up under this name? */
bool member_is_pool(struct nl *nl, const char *name);

/*
 * Name the device of a volume: /dev/raftblk/NAME, or /dev/raftblkN where udev does not make that.
 * @path: MEMBER_DEVICE bytes; returns it
 */
#define MEMBER_DEVICE	64
char *member_device(const char *name, u32 minor, char *path);
#define DEVICE_TEXT(name, minor)	member_device(name, minor, (char[MEMBER_DEVICE]){ })

/* The member with this node id, or NULL. */
struct nl_member *member_find(struct nl_volume *vol, u64 id);

/* This machine's member of a volume, or NULL. */
struct nl_member *member_self(struct nl_volume *vol);

/* The member that alone has the newest writes, or NULL. */
struct nl_member *member_alone(const struct nl_volume *vol);

/* Does this machine use the volume as a client, without being a member? */
bool member_is_client(struct nl_volume *vol);

/* Is it a client that has no disk in the pool either, and so no key of a member? */
bool member_has_ticket(struct nl_volume *vol);

/* Is its device about to move to a client?  Any other one has ended with its copy. */
bool member_hands_over(const struct nl_volume *vol);

/* Can a service run here without leading?  A client shows features that its module lacks. */
static inline bool volume_has_leases(const struct nl_volume *vol)
{
	return vol->features & vol->offered_features & RAFTBLK_FEATURE_DEVICES;
}

/* Does a service run that no other machine would take?  Not all machines know that. */
static inline bool volume_lacks_standby(const struct nl_volume *vol)
{
	return vol->owner_ready && vol->owner_holds && !vol->standby_ids;
}

/* The service does not run.  Is a machine starting it, or does one stand by? */
static inline bool volume_awaits_take_over(const struct nl_volume *vol)
{
	return vol->standby_ids || (vol->owner_holds && vol->has.owner_ready && !vol->owner_ready);
}

/* Is a service set up here that needs 'raftblk upgrade'?  A new client knows no features. */
static inline bool volume_service_needs_upgrade(const struct nl_volume *vol)
{
	return vol->has.service && vol->has.client_name && vol->features && !volume_has_leases(vol);
}

/* Has the last comparison of the copies left differences behind? */
static inline bool volume_copies_differ(const struct nl_volume *vol)
{
	return !vol->verify.running && vol->verify.differ != vol->verify.mended;
}

/* In a pool, a copy's node id ends with the copy.  Return the id of its machine then, else @id. */
u64 member_lasting_id(struct nl_volume *vol, u64 id);

/* Has this member the right to write?  An older module only says who the owner is. */
bool member_writes(struct nl_volume *vol, struct nl_member *member);

/* The node id of a member or client other than @but that has the right to write, or 0. */
u64 member_writer(struct nl_volume *vol, u64 but);

/* The same for one that holds a lock. */
u64 member_holder(struct nl_volume *vol, u64 but);

/* If @id is a pool's machine that has a copy of @vol, return the id of that copy; else @id. */
u64 member_beside(struct nl_volume *vol, u64 id);

/*
 * What to call the machine of a member, or of nobody, in a message.  This machine knows its own
 * name even if /etc/hosts does not.  @buf: ADDRESS_HOST bytes; returns it
 */
char *member_host(struct nl_member *member, char *buf);
#define HOST_TEXT(member)	member_host(member, (char[ADDRESS_HOST]){ })

/* The same, but in a pool, a machine that /etc/hosts lacks has the name that it has reported. */
char *member_name(struct nl_volume *vol, struct nl_member *m, char *buf);
#define NAME_TEXT(vol, m)	member_name(vol, m, (char[ADDRESS_HOST]){ })

/* Set each "host" to member_host(), for JSON and metrics.  A reported name may not resolve here. */
void members_use_local_names(struct nl_volume *vol);

/* Another member that seems to be on the machine of @member, or NULL. */
struct nl_member *member_twin(struct nl_volume *vol, struct nl_member *member);

/*
 * What to call any node that may use the volume: "n2", or "client web1".  A member with a twin gets
 * its port, as in "n2:7451", so that a command takes the name for this member alone.
 */
char *member_user(struct nl_volume *vol, u64 id, char *buf);
#define USER_TEXT(vol, id)	member_user(vol, id, (char[ADDRESS_HOST]){ })

/*
 * "node 2", but the machine's name in a volume of a pool.  That numbers its copies by itself, and
 * the same number may mean another machine in the pool.
 */
char *member_node(struct nl_volume *vol, u64 id, char *buf);
#define NODE_TEXT(vol, id)	member_node(vol, id, (char[ADDRESS_HOST]){ })

/* Has a member or a holder this RAFTBLK_MEMBER_* flag?  It may be NULL. */
#define member_has_flag(member, flag)	(!!(or_zero(member, flags) & (flag)))

/* Where does a member listen?  The others may not have been told of a new address yet. */
const struct nl_address *member_address(const struct nl_member *m);

/* Return 0, or -1 if the address is absent. */
int address_from_module(const struct nl_address *from, struct raftblk_addr *addr);

/* Parse exactly @len bytes of hex digits, with or without dashes.  Return 0 or -1. */
int member_parse_hex(const char *text, u8 *out, size_t len);

/* The volume that is up on this lower device or log device, as in 'status', or NULL. */
struct nl_volume *device_volume(struct nl *nl, dev_t rdev);

/* Describe a member's part: voter, learner, witness, joining, leaving, demoted. */
const char *member_part(struct nl_member *member);

#endif /* RAFTBLK_TOOL_VOLUME_H */
