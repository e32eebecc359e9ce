// SPDX-License-Identifier: GPL-2.0
/* What the daemon sees, and what it says about that. */
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../kernel/uapi/raftblk_disk.h"
#include "../disk/mounts.h"
#include "../lib/clock.h"
#include "../module/observe.h"
#include "../module/volume.h"
#include "daemon.h"

/* ---- this machine ---- */

/* After 'down --force' the device is gone, but the filesystem may still be mounted. */
static bool is_mounted(struct daemon *d, unsigned int i)
{
	const struct service_mount *m = &d->s.mount[i];
	struct stat st;

	if (d->rdev[i] && mount_on(d->rdev[i], m->where))
		return true;
	d->rdev[i] = stat(m->what, &st) ? 0 : st.st_rdev;
	return d->rdev[i] && mount_on(d->rdev[i], m->where);
}

unsigned int daemon_count_mounts(struct daemon *d)
{
	unsigned int n = 0;

	for (unsigned int i = 0; i < d->s.nr_mounts; i++)
		n += is_mounted(d, i);
	return n;
}

/*
 * A container may have a mount of its own, which is in no list here.  But nobody else can open the
 * device exclusively meanwhile.
 */
const struct held *daemon_find_used(struct daemon *d)
{
	for (unsigned int i = 0; i < d->s.nr_volumes; i++) {
		const struct held *h = &d->held[i];
		int fd = h->fd < 0 ? -1 : open(h->device, O_RDONLY | O_EXCL | O_CLOEXEC);

		if (fd >= 0)
			close(fd);
		else if (h->fd >= 0 && errno == EBUSY)
			return h;
	}
	return daemon_count_mounts(d) ? d->held : NULL;
}

/* ---- the volumes ---- */

static void since(u64 *when, bool is_so, u64 now)
{
	*when = !is_so ? 0 : *when ? *when : now;
}

static bool is_first(const struct daemon *d, struct nl_volume *vol, u64 id)
{
	return id && member_lasting_id(vol, id) == d->s.prefer;
}

/* Only the leader knows of a machine without a copy.  While it says nothing, nothing changes. */
static bool first_is_able(const struct daemon *d, struct nl_volume *vol)
{
	list_for_each(m, vol->members)
		if (is_first(d, vol, m->id))
			return m->connected_control && !m->incomplete;
	if (!vol->has.owner_holds)
		return d->v.first_since && volume_has_leases(vol);
	return list_find(vol->standby_ids, value, d->s.prefer);
}

/* Could the preferred machine, if it is another one, take the service? */
static void look_at_first(struct daemon *d, struct nl_volume *vol, u64 now)
{
	bool here, able;

	/* Release 0.3 has stored the id of a copy. */
	d->s.prefer = member_lasting_id(vol, d->s.prefer);
	here = is_first(d, vol, vol->node_id);
	able = !here && first_is_able(d, vol);
	d->first_owns = is_first(d, vol, vol->owner);
	d->v.remote = !here && (vol->diskless || vol->has.catchup);
	d->declined &= able;
	/* A machine that loses it again and again would interrupt the service each time. */
	d->v.back = d->declined ? 0 : d->s.back << min(d->falls, 16U);
	since(&d->v.first_since, able, now);
}

/* Why can this machine not take the service?  @gone: it has lost the volume, or is not up */
static const char *find_unable(struct nl_volume *vol, bool gone)
{
	struct nl_member *self = member_self(vol);
	bool leases = volume_has_leases(vol);

	if (!vol->has.name)
		return "the volume is not up on this machine; 'raftblk up' starts it";
	if (member_is_client(vol) && !vol->features)
		return "no member of the volume has answered yet; 'raftblk status' says more";
	if (member_is_client(vol) && !leases)
		return "this machine is a client, which can run a service only with the module of 0.4, and "
		       "after 'raftblk upgrade'";
	if (gone)
		return "this machine cannot use the volume; 'raftblk status' says why";
	if (vol->shared)
		return "the volume is shared, so nothing would keep the service from running on two machines; "
		       "'raftblk set shared=no' changes that";
	if ((vol->has.catchup && !leases) || vol->behind)
		return "this member has not caught up; 'raftblk status' says more";
	if (leases && !own_is(vol, FAILED) && or_zero(self, troubles) & RAFTBLK_TROUBLE_DISK_HANGS)
		return "this member's disk hangs; 'raftblk status' says more";
	if (member_has_flag(self, RAFTBLK_MEMBER_WITNESS))
		return "this member is a witness, which has no data";
	/* Outside a pool, a learner may be far away on purpose. */
	if (leases && (member_is_client(vol) || vol->has.pool))
		return NULL;
	return member_has_flag(self, RAFTBLK_MEMBER_NEW) ? NULL :
	       "this member is a learner, and only a voter takes a service; 'raftblk help member' "
	       "says how a learner becomes a voter";
}

/**
 * struct sight - all volumes of the service together
 * @until: the earliest end of leadership or of a lease
 * @gone: one of them cannot be used here any more
 * @unsure: the module has not answered about one, which may pass
 */
struct sight {
	u64 until;
	bool gone, unsure;
};

/*
 * Does this machine have its token?  In a pool, the device may be on its way from a copy to a
 * client, and then neither shows the lease.  The leaders honour it all the same.
 */
static bool has_token(const struct held *h, const struct nl_volume *vol)
{
	return vol->has.lease_until || (vol->has.pool && h->lease_until > nl_now());
}

/*
 * A leader knows its notice only from its log.  When its device moves to a client, the module shows
 * no notice until another leader answers.  But the notice lasts as long as the token.
 */
static u64 notice_time(struct held *h, const struct nl_volume *vol)
{
	if (h->fd < 0 || !has_token(h, vol))
		h->notice_ms = 0;
	else if (vol->leads_until && vol->owner == vol->node_id)
		h->notice_ms = vol->owner_wait;
	return vol->has.owner_wait ? vol->owner_wait : h->notice_ms;
}

static bool owes_notice(const struct daemon *d, unsigned int i, const struct nl_volume *vol)
{
	u64 wait = i ? SERVICE_WAIT_MS : min(d->s.wait, (u64)RAFTBLK_NOTICE_WAIT_MAX);

	if (volume_has_leases(vol))
		return vol->owner_wait < wait || vol->owner_ready != d->started;
	return !i && d->may_notice && (!vol->has.owner_wait || vol->owner_ready != d->started ||
				       service_pause(vol->owner_wait) < service_pause(wait));
}

/* The owner of the first volume runs the service.  So that volume decides who may claim it. */
static void look_at_owner(struct daemon *d, struct nl_volume *vol, u64 now)
{
	u64 leader = vol->leader, owner = vol->owner, term = vol->term;
	struct service_view *v = &d->v;

	if (leader != v->leader || owner != v->owner || term != d->term || vol->owner_holds)
		v->changed_at = now;
	v->self = vol->node_id;
	v->leader = leader;
	service_see_owner(v, owner);
	v->held = vol->owner_holds;
	v->granted = notice_time(d->held, vol);
	d->term = term;
	d->may_notice = vol->features & RAFTBLK_FEATURE_SECTIONS;
	/* While the service runs, nothing may wait for a disk. */
	if (v->state == SERVICE_IDLE)
		member_user(vol, owner, d->host);
	look_at_first(d, vol, now);
}

static void look_at(struct daemon *d, unsigned int i, struct nl_volume *vol, struct sight *all)
{
	struct held *h = &d->held[i];
	u64 leader = vol->leader, owner = vol->owner, self = vol->node_id;
	bool taken = vol->fenced || or_zero(member_self(vol), fenced) ||
		     observe_own(vol) == RAFTBLK_COPY_SUPERSEDED;
	bool leases = volume_has_leases(vol), keeps = has_token(h, vol);
	bool stopped = own_is(vol, REMOVED) || (own_is(vol, FAILED) && !(leases && vol->diskless));
	bool gone = !vol->has.name || taken || (stopped && !keeps);
	const char *unable = find_unable(vol, gone);

	if (unable && !d->unable[0])
		snprintf(d->unable, sizeof(d->unable), "%s%s%s%s", i ? "it needs " : "",
			 i ? d->s.volume[i] : "", i ? ", but " : "", unable);
	if (i && (!leader || owner == leader || owner == self || vol->owner_holds))
		d->busy_volume = d->s.volume[i];
	else if (i && owner && !unable)
		d->stray = h;
	h->open = vol->openers;
	/* The module asks for leases only if it has got the notice since the upgrade. */
	h->owes_notice = owes_notice(d, i, vol) || (leases && !h->asked);
	h->leases = leases;
	if (vol->has.lease_until)
		h->lease_until = vol->lease_until;
	d->v.taken |= taken || (owner && owner != self && !keeps) || vol->shared;
	all->until = min(all->until, keeps ? h->lease_until : vol->leads_until);
	all->gone |= gone;
}

static void look_at_loss(struct daemon *d, const struct sight *all)
{
	u64 now = now_ms(), clock = nl_now();
	struct service_view *v = &d->v;

	d->leads_until = all->until > clock ? now + (all->until - clock) / 1000000 + 1 : 0;
	/* This process may look late, and if the module hangs, its answer comes late. */
	d->led_until = all->until ? all->until : d->led_until;
	since(&v->lost_at, v->state != SERVICE_IDLE && (all->gone || all->until <= clock),
	      service_lost_since(now, clock, d->led_until));
	since(&v->gone_at, v->state != SERVICE_IDLE && all->gone && !all->unsure, now);
	/* A daemon that was started during a loss does not know how much of the time is left. */
	if (v->lost_at && !d->led_until)
		v->granted = 0;
}

void daemon_look(struct daemon *d)
{
	struct sight all = { .until = SERVICE_NEVER };
	unsigned int was = d->mounted;

	d->unable[0] = 0;
	d->busy_volume = NULL;
	d->stray = NULL;
	d->v.taken = false;
	for (unsigned int i = 0; i < d->s.nr_volumes; i++) {
		struct nl_volume *vol __put = NULL;
		int err = nl_get(&d->nl, d->s.volume[i], &vol);

		/* The device has left this copy while the module was answering. */
		if (!err && vol->bare) {
			spec_put(vol);
			err = nl_get(&d->nl, d->s.volume[i], &vol);
		}
		if (err)
			vol = spec_new(&spec_set_volume);
		if (!i)
			look_at_owner(d, vol, now_ms());
		look_at(d, i, vol, &all);
		all.unsure |= err && err != -ENODEV;
	}
	d->v.able = !d->unable[0] && !d->busy_volume;
	since(&d->v.stray_at, d->stray, now_ms());
	look_at_loss(d, &all);
	d->mounted = daemon_count_mounts(d);
	d->v.unmounted |= d->mounted < was;
}

/* ---- the status text ---- */

void daemon_say(struct daemon *d, const char *fmt, ...)
{
	char text[sizeof(d->said)];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	if (!strcmp(text, d->said))
		return;
	strcpy(d->said, text);
	d->told = false;
	printf("%s: %s\n", d->s.name, text);
	fflush(stdout);
}

static void tell_runs(struct daemon *d)
{
	if (d->v.lost_at && !d->v.unstarted)
		daemon_say(d, "this machine %s, or has no majority; if this lasts "
			   "for %.1f s, the service is killed here, so that another machine can take over",
			   d->v.self > RAFTBLK_CLIENT_IDS ? "gets no lease from a leader" :
							    "no longer leads the volume",
			   service_pause(d->v.granted) / 1000.0);
	else if (!d->started)
		daemon_say(d, SERVICE_SAYS_STARTS "%s", d->refusal);
	else
		daemon_say(d, SERVICE_SAYS_RUNS "%s%s", d->refusal,
			   d->may_notice || d->s.wait == SERVICE_WAIT_MS ? "" :
			   "; until 'raftblk upgrade', it survives only 0.5 s without its network");
}

static void tell_idle(struct daemon *d)
{
	const struct service_view *v = &d->v;

	if (now_ms() < d->rest_end)
		daemon_say(d, "%s", d->failure);
	else if (d->unable[0])
		daemon_say(d, "waits, because %s", d->unable);
	else if (!v->leader)
		daemon_say(d, "waits until the volume has a leader; 'raftblk status' says why there is none");
	else if (v->owner == v->self)
		daemon_say(d, "waits, because something else on this machine has the volume open; "
			   "'findmnt %s' and 'fuser -v %s' show what", d->held->device, d->held->device);
	else if (v->owner && v->owner != v->leader && !v->held && v->owner <= RAFTBLK_CLIENT_IDS)
		daemon_say(d, "%s has the volume, but does not lead it now; unless that changes soon, "
			   "another machine takes over", d->host);
	else if (v->owner)
		daemon_say(d, "waits, because %s has the volume", d->host);
	else if (d->busy_volume)
		daemon_say(d, "waits, because it needs %s, which is open or has no leader; 'raftblk status "
			   "%s' says more", d->busy_volume, d->busy_volume);
}

void daemon_tell_state(struct daemon *d)
{
	if (d->v.state == SERVICE_RUNS)
		tell_runs(d);
	else if (d->v.state == SERVICE_IDLE)
		tell_idle(d);
	else if (d->step != STOP_DONE)
		daemon_say(d, d->held->fd < 0 ? "makes sure that the service does not run here" :
			   "the service is being stopped");
}
