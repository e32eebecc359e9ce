/* SPDX-License-Identifier: GPL-2.0 */
/* Body of HEALTH: the state of members, which is only shown to users. */
#ifndef RAFTBLK_WIRE_HEALTH_H
#define RAFTBLK_WIRE_HEALTH_H

#include "../base/port.h"

#define RAFTBLK_HEALTH_AWAY		0x01	/* does not answer */
#define RAFTBLK_HEALTH_INCOMPLETE	0x02	/* is catching up */
#define RAFTBLK_HEALTH_LAG		0x04	/* lag and lag_ms are known */
#define RAFTBLK_HEALTH_RATE		0x08	/* rate is known */
#define RAFTBLK_HEALTH_REPORTS		0x10	/* reports about itself to all members */
#define RAFTBLK_HEALTH_UNHEARD		0x20	/* in a report: the sender does not hear it */
#define RAFTBLK_HEALTH_ELECTED		0x40	/* the leader: has just replaced a lost one */
#define RAFTBLK_HEALTH_FOLLOWED		0x80	/* in a report: the sender follows it */
#define RAFTBLK_HEALTH_RESTS		0x100	/* a witness that gets no entries */
#define RAFTBLK_HEALTH_ALONE		0x200	/* in a report: it has RAFTBLK_MEMBER_ALONE */
#define RAFTBLK_HEALTH_WRAPPED		0x400	/* a witness, about itself: its log is full */
#define RAFTBLK_HEALTH_TROUBLE_SHIFT	16	/* enum raftblk_trouble begins at this bit */

/**
 * struct raftblk_wire_health - part of the body of HEALTH: one member
 * @flags: RAFTBLK_HEALTH_*
 * @away_ms: for how long it has not answered
 * @lag, @lag_ms: number of entries that it has not acknowledged, and the age of the oldest.  In its
 *	report about itself, @lag is the first entry of its log.  With RAFTBLK_HEALTH_ALONE, @lag is
 *	since when, in seconds since 1970
 * @source, @chunk_sectors, @done, @left, @received, @rate, @left_ms: see struct
 *	raftblk_catchup_progress
 */
struct raftblk_wire_health {
	__le32 id;
	__le32 flags;
	__le32 source;
	__le32 chunk_sectors;
	__le64 away_ms;
	__le64 lag;
	__le64 lag_ms;
	__le64 done;
	__le64 left;
	__le64 received;
	__le64 rate;
	__le64 left_ms;
};

#endif /* RAFTBLK_WIRE_HEALTH_H */
