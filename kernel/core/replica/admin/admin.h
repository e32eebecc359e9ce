/* SPDX-License-Identifier: GPL-2.0 */
/* What an administrator asks for: members, size, features, settings, verify, and health. */
#ifndef RAFTBLK_REPLICA_ADMIN_H
#define RAFTBLK_REPLICA_ADMIN_H

#include "../io/io.h"

/* notice.c */
/* Propose the notice that the owner asks for.  Called while wishes come, also from standbys. */
void raftblk_notice_step(struct raftblk_replica *rep);
/* Return 1 if the owner has given a notice, as a service does, and set @n; 0 if not; or -EAGAIN. */
int raftblk_owner_notice(struct raftblk_replica *rep, struct raftblk_notice *n);
/* May the volume get a write cache or an io-timeout?  Return 0, -EBUSY or -EAGAIN. */
int raftblk_check_unexported(struct raftblk_replica *rep);

/* settings.c */
void raftblk_settings_init(struct raftblk_replica *rep);
void raftblk_replica_config_moved(struct raftblk_replica *rep);
int raftblk_election_begin(struct raftblk_replica *rep, struct raftblk_change *c);
int raftblk_cache_mode_begin(struct raftblk_replica *rep, struct raftblk_change *c);
int raftblk_shards_begin(struct raftblk_replica *rep, struct raftblk_change *c);

/* access.c */
int raftblk_fence_begin(struct raftblk_replica *rep, struct raftblk_change *c);
int raftblk_unfence_begin(struct raftblk_replica *rep, struct raftblk_change *c);
int raftblk_share_begin(struct raftblk_replica *rep, struct raftblk_change *c);

/* clients.c */
int raftblk_client_begin(struct raftblk_replica *rep, struct raftblk_change *c);
/* Propose an empty list.  Return false if it is empty already. */
bool raftblk_clients_drop_all(struct raftblk_replica *rep);
/* As raftblk_replica_may_ask(), if a client asks. */
int raftblk_client_may_ask(const struct raftblk_replica *rep, const struct raftblk_change *c);

/* view.c */
void raftblk_viewer_connected(struct raftblk_replica *rep, u32 id);
void raftblk_view_step(struct raftblk_replica *rep);
bool raftblk_view_poll(struct raftblk_replica *rep, struct raftblk_msg *m);

/* machine.c; for a volume of a pool */
void raftblk_machine_step(struct raftblk_replica *rep);

/* change.c */
/* Return 0, -EINVAL, or -EAGAIN to try again later. */
int raftblk_propose_config(struct raftblk_replica *rep, struct raftblk_config *config, u64 *index);
void raftblk_changes_init(struct raftblk_replica *rep);
bool raftblk_changed_next(struct raftblk_replica *rep, struct raftblk_action *a);
void raftblk_replica_changes_cut(struct raftblk_replica *rep, u64 from);
void raftblk_replica_changes_step(struct raftblk_replica *rep);
void raftblk_replica_changes_end(struct raftblk_replica *rep, int status);
void raftblk_replica_changes_refer(struct raftblk_replica *rep);
/*
 * Members that a change needs cannot be reached.  Return the error for the change: -EHOSTDOWN, or
 * -EAGAIN if this member has only just become leader, because they may still answer.
 */
int raftblk_replica_unreachable(const struct raftblk_replica *rep);

/* Is it certain that this member still led when @c was asked?  If not, it begins to find out. */
bool raftblk_change_may_read(struct raftblk_replica *rep, struct raftblk_change *c);

/* resize.c */
int raftblk_resize_begin(struct raftblk_replica *rep, struct raftblk_change *c);
bool raftblk_resize_is_pending(struct raftblk_replica *rep);
bool raftblk_grow_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
bool raftblk_grow_next(struct raftblk_replica *rep, struct raftblk_action *a);

/* upgrade.c */
void raftblk_feature_step(struct raftblk_replica *rep);
int raftblk_upgrade_begin(struct raftblk_replica *rep, struct raftblk_change *c);
/*
 * Leader: propose an entry that switches @features on, and sets the sections in @list.
 * Return 0, -EAGAIN to try again later, or -E2BIG if there is no room for them.
 */
int raftblk_sections_propose(struct raftblk_replica *rep, u64 features, const void *list,
			     u32 bytes, u64 *index);

/* keys.c */
/* Write the section with the first keyring to @to, which is zeroed.  Return its space. */
u32 raftblk_keys_first(struct raftblk_replica *rep, void *to);
void raftblk_keys_config_moved(struct raftblk_replica *rep);
void raftblk_keys_step(struct raftblk_replica *rep);
int raftblk_keys_begin(struct raftblk_replica *rep, struct raftblk_change *c);
/* Leader: give the joiner's key a place.  Return 0 when it has one, -EAGAIN, or a refusal. */
int raftblk_keys_enrol(struct raftblk_replica *rep, const struct raftblk_change *c);
/* @c is committed.  Is all that it means for the keyring in force here? */
bool raftblk_keys_have_followed(const struct raftblk_replica *rep, const struct raftblk_change *c);

/* lock.c */
/* This has to run before raftblk_replica_changes_step(). */
void raftblk_locks_step(struct raftblk_replica *rep);
bool raftblk_locks_held(const struct raftblk_replica *rep, u32 but);
int raftblk_lock_begin(struct raftblk_replica *rep, struct raftblk_change *c);

/* pause.c */
/* While a pause lasts, this has to run before all that propose entries or answer changes. */
void raftblk_pause_step(struct raftblk_replica *rep);
int raftblk_pause_begin(struct raftblk_replica *rep, struct raftblk_change *c);

/* verify.c */
void raftblk_verify_end(struct raftblk_replica *rep, int status);
void raftblk_verify_step(struct raftblk_replica *rep);
bool raftblk_verify_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);

/* health.c */
void raftblk_health_init(struct raftblk_replica *rep, u64 life);
void raftblk_health_step(struct raftblk_replica *rep);
bool raftblk_health_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* The bit for a member in a set.  Unlike its slot, it stays the same when the members change. */
static inline u32 raftblk_health_bit(const struct raftblk_replica *rep,
				     const struct raftblk_member_health *h)
{
	return 1U << (h - rep->health.member);
}

/* trouble.c */
u32 raftblk_troubles_own(struct raftblk_replica *rep);
u32 raftblk_troubles_seen(struct raftblk_replica *rep, struct raftblk_member_health *h, u32 slot,
			  u64 match);
void raftblk_troubles_told(struct raftblk_replica *rep, struct raftblk_member_health *h,
			   u32 troubles);
bool raftblk_trouble_unheard(struct raftblk_replica *rep, struct raftblk_member_health *h,
			     bool led);
void raftblk_member_facts(const struct raftblk_replica *rep, const struct raftblk_member_health *h,
			  struct raftblk_copy_facts *m);
bool raftblk_trouble_elected(const struct raftblk_replica *rep);
void raftblk_trouble_leader_lost(struct raftblk_replica *rep);

#endif /* RAFTBLK_REPLICA_ADMIN_H */
