/* SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note */
/*
 * raftblk on-disk format, version 1.
 *
 * All integers are little endian.  "sector" is 512 bytes.  A CRC is CRC32C of the whole structure
 * with its crc field taken as zero.
 *
 *   sector 0       superblock A           (4 KiB)
 *   sector 8       superblock B           (4 KiB, identical copy)
 *   sector 16, 24  vote slots A, B        (512 bytes each, in a 4 KiB block)
 *   sector 32, 40  checkpoint slots A, B  (4 KiB each)
 *   sector 64, 128 sections A, B          (32 KiB each, with RAFTBLK_FEATURE_SECTIONS)
 *   sector 256     unused up to 1 MiB.  On a thin volume, the module probes the thin pool here
 *   ring_start     the log ring
 *   places_start   the place map, copies A and B (with RAFTBLK_WRITES_ONCE)
 *   spare_start    slots that were spare at first (with RAFTBLK_WRITES_ONCE)
 *   vmap_start     the version map, and the history (with RAFTBLK_FEATURE_HISTORY)
 *   data_start     the data area
 *
 * With RAFTBLK_ADOPTED, the sectors of the data area are in another order, see @adopted_sectors.
 *
 * The ring may be on a device of its own, the log device.  That device has superblocks as well.
 *
 * Vote and checkpoint have two slots each, written in turn: generation g is in slot g & 1.  So a
 * torn write damages one slot and leaves the other.  A reader takes the valid slot with the highest
 * generation.
 *
 * A new vote or checkpoint is written to both slots, as two generations.  The member relies on it
 * only when both are on disk, because one slot may become unreadable later.
 */
#ifndef _UAPI_RAFTBLK_DISK_H
#define _UAPI_RAFTBLK_DISK_H

#include <linux/types.h>

#define RAFTBLK_SUPER_MAGIC	0x1a4b4c4254464152ULL	/* "RAFTBLK\x1a" */
#define RAFTBLK_VOTE_MAGIC	0x31544f56		/* "VOT1" */
#define RAFTBLK_CKPT_MAGIC	0x31504b43		/* "CKP1" */
#define RAFTBLK_RECORD_MAGIC	0x31434552		/* "REC1" */
#define RAFTBLK_HASHED_MAGIC	0x32434552		/* "REC2": a record with hashes */
#define RAFTBLK_VMAP_MAGIC	0x31504d56		/* "VMP1" */
#define RAFTBLK_HISTORY_MAGIC	0x31534948		/* "HIS1" */
#define RAFTBLK_PLACES_MAGIC	0x31434c50		/* "PLC1" */
#define RAFTBLK_FORMAT_VERSION	1

#define RAFTBLK_META_BYTES	4096	/* superblock, checkpoint, block of the version map */
#define RAFTBLK_VOTE_BYTES	512
#define RAFTBLK_SUPER_SECTOR(i)	((i) * 8)
#define RAFTBLK_VOTE_SECTOR(g)	(16 + ((g) & 1) * 8)
#define RAFTBLK_CKPT_SECTOR(g)	(32 + ((g) & 1) * 8)
#define RAFTBLK_SECTIONS_BYTES	32768	/* all sections together, at most */
#define RAFTBLK_SECTIONS_SECTOR(g) (64 + ((g) & 1) * 64)
#define RAFTBLK_RING_START	2048	/* default: 1 MiB */

#define RAFTBLK_NAME_LEN	32
#define RAFTBLK_KEY_LEN		32
#define RAFTBLK_MAX_MEMBERS	16
#define RAFTBLK_PATH_LEN	128

/* Properties of one disk that a reader must know, struct raftblk_disk_super.incompat */
#define RAFTBLK_LOG_APART	0x1	/* the ring is on a device of its own, the log device */
#define RAFTBLK_LOG_DEVICE	0x2	/* this is the log device, not the member's device */
#define RAFTBLK_CONVERTING	0x4	/* 'raftblk convert' has begun, and has not ended */
#define RAFTBLK_SHARDED		0x8	/* this is the root or a shard of a volume with shards */
#define RAFTBLK_WRITES_ONCE	0x10	/* the data area is mapped, see raftblk_disk_places */
#define RAFTBLK_ADOPTED		0x20	/* the device had data before, see @adopted_sectors */
#define RAFTBLK_RETIRED		0x40	/* the tool is taking the member apart; it must not start */
#define RAFTBLK_POOLED		0x80	/* this is the root or a volume of a pool, see @pool */

/* Properties of one disk that an older release ignores, struct raftblk_disk_super.compat */
#define RAFTBLK_ZEROED_BELOW	0x1	/* it relies on its thin pool to zero new blocks */
#define RAFTBLK_SUSPECT		0x2	/* it may have lost data below; it must not start */

/*
 * Features of a volume.  A member sets a feature's bit in struct raftblk_disk_super.incompat before
 * it writes anything that needs the feature.
 */
#define RAFTBLK_FEATURE_BITS		0xffffffffffffff00ULL
#define RAFTBLK_FEATURE_SECTIONS	0x100ULL	/* see struct raftblk_disk_section */
#define RAFTBLK_FEATURE_HISTORY		0x200ULL	/* see struct raftblk_disk_history */
#define RAFTBLK_FEATURE_PAXOS		0x400ULL	/* see RAFTBLK_SECTION_ELECTION */
#define RAFTBLK_FEATURE_WRITERS		0x800ULL	/* see struct raftblk_disk_writers */
#define RAFTBLK_FEATURE_LOCKS		0x1000ULL	/* see struct raftblk_disk_lock */
#define RAFTBLK_FEATURE_KEYS		0x2000ULL	/* see struct raftblk_disk_keys */
#define RAFTBLK_FEATURE_CLIENTS		0x4000ULL	/* see struct raftblk_disk_clients */
#define RAFTBLK_FEATURE_HASHES		0x8000ULL	/* see struct raftblk_disk_hashes */
#define RAFTBLK_FEATURE_GRACE		0x10000ULL	/* see struct raftblk_disk_lock */
#define RAFTBLK_FEATURE_CACHE		0x20000ULL	/* see RAFTBLK_SECTION_CACHE */
#define RAFTBLK_FEATURE_CATALOG		0x80000ULL	/* only the tool acts on it, in a pool */
#define RAFTBLK_FEATURE_DEVICES		0x100000ULL	/* see RAFTBLK_ACCESS_INHERIT */
#define RAFTBLK_FEATURE_WITNESSES	0x200000ULL	/* a pool's machine may be only a witness */

/*
 * Node ids of machines that use a group without being its members.  Members have lower ones.
 * A member of a root uses its shards, and the volumes of a pool of which it has no copy, with
 * RAFTBLK_MACHINE_IDS + its node id in the root.
 */
#define RAFTBLK_CLIENT_IDS	1000000U	/* + 1, 2, 3 and so on */
#define RAFTBLK_MACHINE_IDS	2000000U

#define RAFTBLK_MAX_SHARDS	64
#define RAFTBLK_STRIPE_SECTORS	2048	/* 1 MiB.  Stripe s is on shard 1 + s % shards */

/* The number of a release, such as 0.2 */
#define RAFTBLK_RELEASE(major, minor)	((major) << 16 | (minor))

/**
 * struct raftblk_disk_key - the public key of a member
 * @id: node id; 0: this place is free
 * @key: for X25519
 */
struct raftblk_disk_key {
	__le32 id;
	__le32 reserved;
	__u8 key[RAFTBLK_KEY_LEN];
};

#define RAFTBLK_TOKEN_GIVEN	0x01	/* the place is used */
#define RAFTBLK_TOKEN_ONCE	0x02	/* the token serves only one join */

/**
 * struct raftblk_disk_token - what lets a machine join
 * @key: random
 * @expires: in seconds since 1970, by the leader's clock; 0: never
 * @flags: RAFTBLK_TOKEN_*
 * @used_by: with RAFTBLK_TOKEN_ONCE: 0, or the node id of the member that has joined with it
 */
struct raftblk_disk_token {
	__u8 key[RAFTBLK_KEY_LEN];
	__le64 expires;
	__le32 flags;
	__le32 used_by;
};

#define RAFTBLK_SECRETS		16
#define RAFTBLK_TOKENS		16
#define RAFTBLK_KEYS_PLAIN	0x01	/* encrypt=off */
#define RAFTBLK_KEYS_EXPOSED	0x02	/* the secrets have travelled in the clear */

/**
 * struct raftblk_disk_keys - the keyring of a volume, see Documentation/internals/keys.md
 * @version: grows with each change; 0: there is no keyring, and all fields are 0
 * @number: of the newest secret
 * @flags: RAFTBLK_KEYS_*
 * @secret: the newest secrets; secret n is in place n % RAFTBLK_SECRETS.  Secret 0 is not here, but
 *	in the superblock
 * @member: in any order
 * @token: the first one is what a plain 'raftblk token' prints
 * @gone: how many members had left the volume when the newest secret was made
 */
struct raftblk_disk_keys {
	__le64 version;
	__le32 number;
	__le32 flags;
	__u8 secret[RAFTBLK_SECRETS][RAFTBLK_KEY_LEN];
	struct raftblk_disk_key member[RAFTBLK_MAX_MEMBERS];
	struct raftblk_disk_token token[RAFTBLK_TOKENS];
	__le32 gone;
	__le32 reserved;
};

/**
 * struct raftblk_disk_super - identity and geometry of a member's device
 * @magic: RAFTBLK_SUPER_MAGIC
 * @crc: CRC32C of the 4096 bytes
 * @version: RAFTBLK_FORMAT_VERSION; any other version is refused
 * @compat: features that a reader may ignore
 * @incompat: what a reader must know: properties of this disk, and RAFTBLK_FEATURE_*
 * @release: the first release that knows all features in @incompat, so that an older one can say
 *	what to install; 0 if there are none
 * @uuid: UUID of the volume
 * @incarnation: UUID of this member's disk; new at every create or join
 * @key: secret 0 of the volume, the same on all members
 * @private_key: this member's own key, for X25519; all zeros: it has none yet
 * @first_keys: the keyring with which this member has joined, if the volume had one
 * @name: volume name, NUL padded
 * @node_id: node id of this member, 1 or more
 * @block_size: logical block size of the volume in bytes: 512 or 4096
 * @ring_start: first sector of the ring
 * @ring_sectors: size of the ring
 * @data_start: first sector of the data area
 * @data_sectors: size of the data area; 0: there is none, because the member is a witness
 * @volume_sectors: size of the volume when the member was formatted
 * @log_align: in bytes: each record starts at a multiple of this, and is padded to a multiple of it
 * @max_entries: maximum number of entries that the log holds in memory; a power of two
 * @extent_sectors: size of an extent, the unit of the version map; a power of two
 * @minor: preferred minor number; 0xffffffff: none
 * @listen_family: 4 or 6
 * @listen_port: TCP port that this member listens on
 * @listen_addr: address that this member listens on; IPv4 in the first four bytes
 * @vmap_start: first sector of the version map (struct raftblk_disk_vmap); 0 on a witness
 * @home_system, @home_board, @home_device: where this disk belongs: hashes of /etc/machine-id, of
 *	the machine's DMI product UUID, and of the device's identity.  0: unknown.  All ones:
 *	nowhere, because another copy of this disk is in use
 *
 * The following fields are used only with RAFTBLK_SHARDED, and are 0 otherwise:
 * @shards, @copies: how many shards the volume has, and how many copies each of them should have
 * @shard: 0 for the root, else 1 to @shards.  The last byte of @uuid is that of the volume XOR this
 * @shard_sectors: the root only: what the volume used of each shard when the member was formatted
 *
 * The following field is used only with RAFTBLK_POOLED, and is 0 otherwise:
 * @pool: UUID of the pool's root.  The root has its own.  A volume also has @copies
 *
 * The following fields are used only with RAFTBLK_WRITES_ONCE, and are 0 otherwise:
 * @unit_sectors: size of a unit of the volume, and of a slot; a power of two
 * @spare_slots: how many more slots there are than units
 * @spare_start: first sector of slot 1
 * @places_start: first sector of the place map
 * @places_blocks: how many blocks each of its two copies has room for
 *
 * The following field is used only with RAFTBLK_ADOPTED, and is 0 otherwise:
 * @adopted_sectors: A, the size of the data that the device had; a multiple of 8.  Let H be
 *	@data_start.  If A is above H, sector s of the volume is at A + s if it is below H, and at s
 *	if it is from H to below A.  All others are at H + s, as on any member
 *
 * The following fields are used only if the member has two devices (RAFTBLK_LOG_APART), and are 0
 * otherwise:
 * @other: @incarnation of the other device
 * @other_path: path of the other device when the two were formatted, NUL padded; only for messages
 * @starts: how often the member was brought up.  Each start is counted on the log device first.  So
 *	if the log device has a lower number than the member's device, the log device is an older
 *	copy
 *
 * The log device has a copy of its member's superblock, with these exceptions: it has
 * RAFTBLK_LOG_DEVICE, no keys, and its own @incarnation, @home_device, @other and @other_path.
 * Later changes of the member's superblock are not copied to the log device, except for @starts
 * and new features.
 */
struct raftblk_disk_super {
	__le64 magic;
	__le32 crc;
	__le32 version;
	__le64 compat;
	__le64 incompat;
	__u8 uuid[16];
	__u8 incarnation[16];
	__u8 key[RAFTBLK_KEY_LEN];
	__u8 name[RAFTBLK_NAME_LEN];
	__le32 node_id;
	__le32 block_size;
	__le64 ring_start;
	__le64 ring_sectors;
	__le64 data_start;
	__le64 data_sectors;
	__le64 volume_sectors;
	__le32 log_align;
	__le32 max_entries;
	__le32 extent_sectors;
	__le32 minor;
	__u8 listen_addr[16];
	__le16 listen_port;
	__u8 listen_family;
	__u8 reserved0[5];
	__le64 vmap_start;
	__le64 home_system;
	__le64 home_board;
	__le64 home_device;
	__u8 other[16];
	__u8 other_path[RAFTBLK_PATH_LEN];
	__le64 starts;
	__le32 release;
	__le32 reserved1;
	__u8 private_key[RAFTBLK_KEY_LEN];
	struct raftblk_disk_keys first_keys;
	__u8 shards;
	__u8 copies;
	__u8 shard;
	__u8 reserved2[5];
	__le64 shard_sectors;
	__le32 unit_sectors;
	__le32 spare_slots;
	__le64 spare_start;
	__le64 places_start;
	__le32 places_blocks;
	__le32 reserved3;
	__le64 adopted_sectors;
	__u8 pool[16];
	__u8 reserved[1640];
};

/**
 * struct raftblk_disk_vote - the newest term of a member, and its vote in that term
 * @uuid: UUID of the volume
 * @durable_index: highest log index known to be durable when this was written
 * @durable_pos: the ring below this position was durable at that time.  So recovery can tell a
 *	record that was torn by a crash from one that was damaged later, see struct
 *	raftblk_disk_record
 * @durable_term: term of entry @durable_index; 0 if it was not stored, see struct raftblk_disk_ckpt
 */
struct raftblk_disk_vote {
	__le32 magic;
	__le32 crc;
	__u8 uuid[16];
	__le64 generation;
	__le64 term;
	__le32 voted_for;
	__le32 reserved0;
	__le64 durable_index;
	__le64 durable_pos;
	__le64 durable_term;
	__u8 reserved[440];
};

/* Rights of a member, struct raftblk_disk_member.flags */
#define RAFTBLK_MEMBER_OLD	0x01	/* voter in the old configuration */
#define RAFTBLK_MEMBER_NEW	0x02	/* voter in the new configuration */
#define RAFTBLK_MEMBER_PROMOTE	0x04	/* learner that becomes a voter when it has caught up */
#define RAFTBLK_MEMBER_WITNESS	0x08	/* has a log, but no data area */
#define RAFTBLK_MEMBER_STAYS	0x10	/* with OLD: stays as a learner when it loses its vote */
#define RAFTBLK_MEMBER_ALONE	0x20	/* voter with data that commits alone; only it may lead */

/**
 * struct raftblk_disk_member - one member of a configuration
 * @id: node id
 * @flags: RAFTBLK_MEMBER_*.  A voter has OLD and NEW, a learner neither.  If any member has
 *	only one of them, the configuration is joint
 * @replaces: for a learner: 0, or the member that it replaces.  When the learner has caught up, one
 *	change of the configuration gives the learner that member's role, and removes that member.
 *	With RAFTBLK_MEMBER_ALONE: since when, in seconds since 1970
 * @machine: in a shard or a pool: the node id that this member's machine has in the root; else 0
 * @rate_min, @rate_max: limits for reading data for other members that catch up, in bytes per
 *	second; see 'raftblk set'.  @rate_min 0: the default.  @rate_max 0: no limit
 */
struct raftblk_disk_member {
	__le32 id;
	__u8 flags;
	__u8 family;
	__le16 port;
	__u8 addr[16];
	__u8 incarnation[16];
	__le32 replaces;
	__le32 machine;
	__le64 rate_min;
	__le64 rate_max;
};

/* In struct raftblk_disk_config.io_settings */
#define RAFTBLK_QUORUM_READS	0x80000000U	/* each read is confirmed by a majority */

/**
 * struct raftblk_disk_config - membership and settings; payload of a CONFIG entry, padded with
 * zeros to a multiple of 512 bytes, and part of the checkpoint
 * @open_sectors: limit for the total size of uncommitted entries in a log; a single entry may be
 *	larger.  Every member's log has at least twice this size.  0: a quarter of the leader's log
 * @io_settings: for how many milliseconds requests wait for a majority, 0: forever.  The highest
 *	bit is RAFTBLK_QUORUM_READS
 */
struct raftblk_disk_config {
	__le32 nr;
	__le32 next_id;
	__le32 open_sectors;
	__le32 io_settings;
	struct raftblk_disk_member member[RAFTBLK_MAX_MEMBERS];
};

/**
 * struct raftblk_disk_promise - what this member remembers about the disk of another member
 * @id: node id of the other member; 0: this place is not used
 * @life: the other member's life in which it last reported what is on its disk.  Each start of a
 *	member begins a new life, with a new number
 * @term: the highest term on the other member's disk
 * @ack_term: the last term in which the other member acknowledged entries; 0: there is none
 * @index, @log_term: the last entry that the other member acknowledged in term @ack_term
 *
 * When a member starts, it asks the others what they remember about its disk.  If the disk has less
 * than they remember, the disk is an older copy.
 */
struct raftblk_disk_promise {
	__le32 id;
	__le32 reserved;
	__le64 life;
	__le64 term;
	__le64 ack_term;
	__le64 index;
	__le64 log_term;
};

/**
 * struct raftblk_disk_range - a range of chunks in which this member lacks changes
 * @from: number of the first chunk.  A chunk is 256 KiB of the volume, or an extent if that is
 *	smaller
 * @to: the chunk after the last one; all ones for the end of the volume
 * @above: changes by entries after this index may be missing.  Chunks outside of all ranges are
 *	complete.  RAFTBLK_ABOVE_UNKNOWN, in the first range only: any block may be wrong, also one
 *	that no entry has changed
 */
struct raftblk_disk_range {
	__le64 from;
	__le64 to;
	__le64 above;
};

/**
 * struct raftblk_disk_lost - blocks of 4 KiB whose data this member has lost
 * @chunk: number of the chunk that they are in, see struct raftblk_disk_range
 * @blocks: bit i: block i of the chunk is lost; 0: this place is not used
 * @stale: those of @blocks that the disk can read, but with old data.  They must not be used
 * @index: the last entry that changed any of these blocks has this index or a lower one
 */
struct raftblk_disk_lost {
	__le64 chunk;
	__le64 blocks;
	__le64 stale;
	__le64 index;
};

/* Types of sections */
#define RAFTBLK_SECTION_FEATURES	1	/* __le64: the features that are switched on */
#define RAFTBLK_SECTION_HASH_KEY	2	/* 2 __le64: key for comparing blocks (SipHash) */
#define RAFTBLK_SECTION_NOTICE		3	/* struct raftblk_disk_notice */
#define RAFTBLK_SECTION_ELECTION	4	/* __le64: 0 for Raft, 1 for Paxos */
#define RAFTBLK_SECTION_WRITERS		5	/* struct raftblk_disk_writers */
#define RAFTBLK_SECTION_LOCKS		6	/* an array of struct raftblk_disk_lock */
#define RAFTBLK_SECTION_KEYS		7	/* struct raftblk_disk_keys */
#define RAFTBLK_SECTION_CLIENTS		8	/* struct raftblk_disk_clients */
#define RAFTBLK_SECTION_SHARDS		9	/* __le64: sectors that are used of each shard */
#define RAFTBLK_SECTION_CACHE		10	/* __le64: 0 for writethrough, 1 for writeback */

/**
 * struct raftblk_disk_section - a part of the state that follows from the log
 * @type: RAFTBLK_SECTION_*
 * @bytes: length of the content, which follows.  The content is padded with zeros to a multiple of
 *	8 bytes
 *
 * Sections stand one after the other, in ascending order of their types.  The list ends where its
 * space ends, or with zeros.  Each checkpoint slot has a list, as of its applied_index.  The slot
 * is valid only if both the checkpoint and the list are whole.
 */
struct raftblk_disk_section {
	__le32 type;
	__le32 bytes;
};

#define RAFTBLK_NOTICE_F_READY	0x01	/* the owner's service has been started */
#define RAFTBLK_NOTICE_F_EXPORT	0x02	/* it exports the volume; release 0.4 ignores this */
#define RAFTBLK_NOTICE_WAIT_MAX	600000

/**
 * struct raftblk_disk_notice - what an owner tells the other members
 * @token: the OWNER entry of that owner.  The notice ends with the next OWNER entry
 * @wait_ms: if the owner falls silent, a leader lets no other node become the owner before it has
 *	led for this long, but for RAFTBLK_NOTICE_WAIT_MAX at most
 * @flags: RAFTBLK_NOTICE_F_*
 */
struct raftblk_disk_notice {
	__le64 token;
	__le32 wait_ms;
	__le32 flags;
};

#define RAFTBLK_MAX_CLIENTS	24
#define RAFTBLK_WRITER_ROWS	16
#define RAFTBLK_USER_ROWS	(RAFTBLK_WRITER_ROWS + RAFTBLK_MAX_CLIENTS)
#define RAFTBLK_WRITER_WRITES	0x01	/* the machine may write */
#define RAFTBLK_WRITER_BANNED	0x02	/* it was fenced, and may neither read nor write */
#define RAFTBLK_WRITERS_SHARED	0x01	/* several machines may write */

/**
 * struct raftblk_disk_writer - a machine that writes to the volume, has done so, or is fenced
 * @node: its node id; 0: neither this row nor a later one is used
 * @flags: RAFTBLK_WRITER_*
 * @version: index of the last entry that has changed the row, and is not a write
 * @token: index of the entry that has given the machine its last right to write
 * @nonce: from that entry; the machine knows the entry by it
 * @count: number of writes with @token
 * @mark: a checksum of what these writes change
 */
struct raftblk_disk_writer {
	__le32 node;
	__le32 flags;
	__le64 version;
	__le64 token;
	__le64 nonce;
	__le64 count;
	__le32 mark;
	__le32 reserved;
};

/**
 * struct raftblk_disk_writers - the table of writers
 * @flags: RAFTBLK_WRITERS_*
 *
 * The entry that switches the feature on only makes room for the section.  The content follows from
 * the descriptors of all entries.  With RAFTBLK_FEATURE_CLIENTS, there are RAFTBLK_USER_ROWS rows.
 */
struct raftblk_disk_writers {
	__le64 flags;
	struct raftblk_disk_writer row[RAFTBLK_WRITER_ROWS];
};

/**
 * struct raftblk_disk_client - a machine that may use the volume without a disk
 * @id: its node id, above RAFTBLK_CLIENT_IDS; 0: this place is free.  It may still have the @token
 *	of a client that was removed
 * @number: of the newest secret when it was added.  It can attach only until there is a newer one
 * @name: letters, digits and ".-_", with a letter first; NUL padded
 * @token: the secret of its handshakes
 * @key: its public key; all zeros until it has attached
 */
struct raftblk_disk_client {
	__le32 id;
	__le32 number;
	char name[RAFTBLK_NAME_LEN];
	__u8 token[RAFTBLK_KEY_LEN];
	__u8 key[RAFTBLK_KEY_LEN];
};

/**
 * struct raftblk_disk_clients - the clients of a volume
 * @version: grows with each change
 * @added: how many were ever added; ids are not used again
 */
struct raftblk_disk_clients {
	__le64 version;
	__le32 added;
	__le32 reserved;
	struct raftblk_disk_client client[RAFTBLK_MAX_CLIENTS];
};

#define RAFTBLK_VIEW_PLAIN	0x01	/* encrypt=off */
#define RAFTBLK_VIEW_DISCARDS	0x02	/* the sender's disk zeroes by itself */
#define RAFTBLK_VIEW_WRITEBACK	0x04	/* cache=writeback */
#define RAFTBLK_VIEW_WRITTEN	0x08	/* in a pool: a machine has the volume open for writing */
#define RAFTBLK_VIEW_SUSPENDED	0x10	/* cache=writeback, but the volume is shared */

/**
 * struct raftblk_disk_view - what a member tells the machines that use its group without a disk
 * @config_index, @config: the newest committed configuration
 * @sectors: size of the group
 * @shard_sectors: of a root: what the volume uses of each shard
 * @features: those that are switched on
 * @flags: RAFTBLK_VIEW_*
 * @leader: node id of the leader, or 0.  Only a leader sets this, @good and @behind
 * @good: bit i: config.member[i] answers, has all data, and has no trouble with its disk
 * @behind: bit i: it answers, and is catching up
 * @zero_shift: a request may discard, or zero, 8 MiB shifted left by this
 * @lacking: bit i: it answers, and has lost blocks.  Only a leader sets this, since release 0.5
 * @key: the public keys of the members, unless the group is a shard
 */
struct raftblk_disk_view {
	__le64 config_index;
	__le64 sectors;
	__le64 shard_sectors;
	__le64 features;
	__le32 flags;
	__le32 leader;
	__le16 good;
	__le16 behind;
	__u8 zero_shift[2];
	__le16 lacking;
	struct raftblk_disk_config config;
	struct raftblk_disk_key key[RAFTBLK_MAX_MEMBERS];
};

#define RAFTBLK_TICKET_MAGIC	0x314b4354	/* "TCK1" */

/**
 * struct raftblk_disk_ticket - all that a client needs to use a volume.  It keeps this in a file
 * @crc: CRC32C of this struct
 * @uuid, @name, @block_size, @shards, @copies: as in struct raftblk_disk_super
 * @is_pool: 1 if this is the root of a pool
 * @client: as in the volume's list
 * @private_key: the client's own key, for X25519
 * @view: the newest one that the client has got
 *
 * In the file, the field reserved of @view.key[0] is a hash of the machine's /etc/machine-id, and
 * that of @view.key[1] a hash of its firmware's UUID; 0: not known.  Release 0.2 ignores them.
 */
struct raftblk_disk_ticket {
	__le32 magic;
	__le32 crc;
	__u8 uuid[16];
	__u8 name[RAFTBLK_NAME_LEN];
	__le32 block_size;
	__u8 shards;
	__u8 copies;
	__u8 is_pool;
	__u8 reserved[1];
	struct raftblk_disk_client client;
	__u8 private_key[RAFTBLK_KEY_LEN];
	struct raftblk_disk_view view;
};

#define RAFTBLK_LOCK_NAME_LEN	32
#define RAFTBLK_MAX_LOCKS	32

/**
 * struct raftblk_disk_lock - a place in the table of held locks
 * @name: printable ASCII without spaces, padded with zeros
 * @token: index of the entry that granted the lock; 0: this place is free
 * @nonce: a random number by which the holder is known
 * @node: node id of the holder's machine
 * @extra_ms: how much longer than usual the holder may run without a confirmation; 0 unless the
 *	volume has RAFTBLK_FEATURE_GRACE
 * @reserved: zeros
 *
 * A lock keeps its place while it is held.  The table has RAFTBLK_MAX_LOCKS places at most.
 */
struct raftblk_disk_lock {
	char name[RAFTBLK_LOCK_NAME_LEN];
	__le64 token;
	__le64 nonce;
	__le32 node;
	__le32 extra_ms;
	__le32 reserved[2];
};

#define RAFTBLK_LOST_CHUNKS	60
#define RAFTBLK_TODO_RANGES	3
#define RAFTBLK_CHUNK_END	(~0ULL)
#define RAFTBLK_ABOVE_UNKNOWN	(~0ULL)

#define RAFTBLK_CKPT_F_VMAP	0x01	/* the version map covers changes up to applied_index */
#define RAFTBLK_CKPT_F_INCOMPLETE 0x02	/* this member is catching up, see @todo */

/**
 * struct raftblk_disk_ckpt - checkpoint
 * @uuid: UUID of the volume
 * @applied_index: every entry up to here was written to the data area and flushed
 * @applied_term: term of entry @applied_index
 * @replay_pos: ring position of the record that holds entry @applied_index + 1, or the end of the
 *	log if there was no such entry; recovery needs all records from here on
 * @replay_prev_crc: header CRC of the record before @replay_pos, 0 if there is none
 * @retain_pos: ring position of the oldest record that was kept for lagging peers.  Records between
 *	here and @replay_pos may have been overwritten since
 * @retain_prev_crc: header CRC of the record before @retain_pos; recovery does not need it
 * @durable_index: highest index known to be durable when this was written
 * @durable_pos: the ring below this position was durable at that time
 * @durable_term: term of entry @durable_index
 * @proof_index: 0: nothing is lost.  Otherwise this member may have lost entries that it had
 *	acknowledged, and none of them is above this index.  Until it has these entries again, it
 *	does not stand for election, and votes only for candidates that certainly have them
 * @proof_term: the newest term in which this member may have acknowledged the lost entries
 * @owner_node: node id of the member that had the device open for writing (the owner) as of
 *	@applied_index; 0: there was none
 * @owner_token: index of the entry that made @owner_node the owner
 * @flags: RAFTBLK_CKPT_F_*
 * @volume_sectors: size of the volume as of @applied_index
 * @config_index: index of the entry that set @config; 0 for the first one of a volume
 * @promise: what this member remembers about the disks of other members, in any order
 * @lost: lost blocks, in any order; unused places are at the end and all zeros
 * @heard_at: when this member was last known to belong to a majority, in ns since 1970 by the clock
 *	of its machine; 0: unknown.  Only used to help people who have to choose between old disks
 * @sections_bytes, @sections_crc: length and CRC32C of the list of sections that belongs to this
 *	slot, at RAFTBLK_SECTIONS_SECTOR(@generation); 0: there is none
 * @places_version: with RAFTBLK_WRITES_ONCE: how many checkpoints have changed the place map
 * @places_sum: checksum of the place map as of @applied_index, see struct raftblk_disk_places
 *
 * Some versions do not store @durable_term and @proof_term, nor @durable_term in struct
 * raftblk_disk_vote.  Then the term is 0, although the index that belongs to it is not.  Use the
 * term of the newest vote instead.
 *
 * The following fields are used only with RAFTBLK_CKPT_F_INCOMPLETE, and are 0 otherwise:
 * @todo: chunks that must still be copied from other members, in this order; unused ranges are at
 *	the end and all zeros
 * @boundary_index: the log begins after this entry.  In elections, this member compares the logs of
 *	candidates with this entry, not with the last entry of its own log
 * @boundary_term: term of entry @boundary_index
 * @tag_index: a copied chunk includes the changes up to some index.  This is the highest of these
 *	indices.  The member has caught up when it has copied all chunks and has applied this entry
 */
struct raftblk_disk_ckpt {
	__le32 magic;
	__le32 crc;
	__u8 uuid[16];
	__le64 generation;
	__le64 applied_index;
	__le64 applied_term;
	__le64 replay_pos;
	__le64 retain_pos;
	__le32 replay_prev_crc;
	__le32 retain_prev_crc;
	__le64 durable_index;
	__le64 durable_pos;
	__le64 proof_index;
	__le32 owner_node;
	__le32 flags;
	__le64 owner_token;
	__le64 volume_sectors;
	__le64 config_index;
	struct raftblk_disk_config config;
	__le64 boundary_index;
	__le64 boundary_term;
	__le64 tag_index;
	struct raftblk_disk_range todo[RAFTBLK_TODO_RANGES];
	struct raftblk_disk_promise promise[RAFTBLK_MAX_MEMBERS];
	struct raftblk_disk_lost lost[RAFTBLK_LOST_CHUNKS];
	__le64 heard_at;
	__le64 proof_term;
	__le64 durable_term;
	__le32 sections_bytes;
	__le32 sections_crc;
	__le64 places_version;
	__le64 places_sum;
	__u8 reserved[96];
};

#define RAFTBLK_VMAP_VERSIONS	504	/* in a map block */

/**
 * struct raftblk_disk_vmap - a block of the version map
 * @uuid: UUID of the member's disk, not of the volume
 * @generation: how often this block was written.  Each block has two slots of 4096 bytes, which are
 *	written in turn: generation g of block b is in slot 2 * b + (g & 1) of the map.  So a torn
 *	write leaves the previous generation.  A slot that was never written is all zeros
 * @block: number of the block in the map
 * @version: for extent @block * 504 + i, @version[i] is the index of the newest entry that was
 *	applied there; 0: nothing was ever written.  The versions cover all entries up to the
 *	checkpoint's applied_index, and perhaps later ones
 */
struct raftblk_disk_vmap {
	__le32 magic;
	__le32 crc;
	__u8 uuid[16];
	__le64 generation;
	__le32 block;
	__le32 reserved0;
	__u8 reserved[24];
	__le64 version[RAFTBLK_VMAP_VERSIONS];
};

#define RAFTBLK_PLACES_UNITS	1016	/* in a block of the place map */

/**
 * struct raftblk_disk_places - a block of the place map, which says in which slot each unit is
 * @version: places_version of the checkpoint for which this was written.  A copy with a higher
 *	version than the checkpoint in use does not count
 * @block: number of the block.  Copy c (0 or 1) is at places_start + 8 * (c * places_blocks +
 *	@block).  A copy that was never written is all zeros, and has version 0
 * @slot: @slot[i] is the slot of unit u = @block * 1016 + i.  0: it is in its first slot, which has
 *	the number spare_slots + 1 + u
 *
 * Slots 1 to spare_slots begin at spare_start, and the others at data_start.  The checksum of the
 * map is the sum of h(u << 32 | slot) over all slots that are not 0, in 64 bits.  With
 * y = x * 0x9e3779b97f4a7c15, h(x) is (y ^ y >> 32) * 0x9e3779b97f4a7c15.
 */
struct raftblk_disk_places {
	__le32 magic;
	__le32 crc;
	__le64 version;
	__le32 block;
	__u8 reserved[12];
	__le32 slot[RAFTBLK_PLACES_UNITS];
};

#define RAFTBLK_HISTORY_SPANS		60	/* in a sector of the history */
#define RAFTBLK_SPAN_LENGTH_BITS	21
#define RAFTBLK_SPAN_UNKNOWN		(~0ULL)

/**
 * struct raftblk_disk_history - a sector of the history
 * @uuid: UUID of the volume
 * @first_index: index of the first entry, a multiple of RAFTBLK_HISTORY_SPANS
 * @span: the blocks of 4 KiB that the committed entry @first_index + i touches.  The low
 *	RAFTBLK_SPAN_LENGTH_BITS say how many, and the other bits have the number of the first.
 *	0: none.  Or RAFTBLK_SPAN_UNKNOWN
 *
 * Each sector has its own CRC.  So a torn write loses nothing that an earlier write had stored.
 */
struct raftblk_disk_history {
	__le32 magic;
	__le32 crc;
	__u8 uuid[16];
	__le64 first_index;
	__le64 span[RAFTBLK_HISTORY_SPANS];
};

/* Operations of entries, struct raftblk_disk_desc.op */
#define RAFTBLK_OP_NOOP		0	/* first entry of a term */
#define RAFTBLK_OP_WRITE	1	/* payload: nsect * 512 bytes */
#define RAFTBLK_OP_DISCARD	2
#define RAFTBLK_OP_ZERO		3
#define RAFTBLK_OP_OWNER	4	/* sector: node id, 0 releases */
#define RAFTBLK_OP_CONFIG	5	/* payload: struct raftblk_disk_config */
#define RAFTBLK_OP_RESIZE	6	/* sector: new size of the volume */
#define RAFTBLK_OP_SECTIONS	7	/* sector: all features; payload: sections to set */
#define RAFTBLK_OP_ACCESS	8	/* sector: RAFTBLK_ACCESS_* << 32 | node id */
#define RAFTBLK_OP_MAX		8

/* What an ACCESS entry does to the table of writers */
#define RAFTBLK_ACCESS_OPEN	1	/* shared: the node may write, beside the others */
#define RAFTBLK_ACCESS_RENEW	2	/* its row gets a new version */
#define RAFTBLK_ACCESS_CLOSE	3	/* it may no longer write */
#define RAFTBLK_ACCESS_FENCE	4	/* the same, and it is banned */
#define RAFTBLK_ACCESS_UNFENCE	5	/* it is no longer banned */
#define RAFTBLK_ACCESS_FORGET	6	/* its row is removed */
#define RAFTBLK_ACCESS_SHARE	7	/* the volume is shared; no node */
#define RAFTBLK_ACCESS_UNSHARE	8	/* it is not; the node is the writer that stays, or 0 */
#define RAFTBLK_ACCESS_INHERIT	9	/* the node gets the row with the entry's token */
#define RAFTBLK_ACCESS_MAX	9

/**
 * struct raftblk_disk_desc - one entry, in a record and on the wire
 * @op: RAFTBLK_OP_*
 * @stamp: 0, except in a write of a volume with RAFTBLK_FEATURE_HASHES: any number that the writer
 *	has chosen.  It is part of the entry's mark
 * @bytes: length of the payload, a multiple of 512
 * @sector: first sector of the volume that the entry changes; some operations use this field for
 *	something else, see RAFTBLK_OP_*
 * @nsect: number of sectors
 * @crc: CRC32C of the payload, 0 if there is none
 * @term: term of the leader that created the entry
 * @token: of a write: index of the entry that allowed it.  Of that entry: the opener's nonce
 * @slot: zeros, except in a record of a disk with RAFTBLK_WRITES_ONCE.  If @slot[0] is not 0, the
 *	payload of this write is not in the record.  It is in that slot, at the offset that @sector
 *	has in its unit.  What goes beyond the end of the unit is at the start of @slot[1]
 */
struct raftblk_disk_desc {
	__u8 op;
	__u8 flags;
	__le16 stamp;
	__le32 bytes;
	__le64 sector;
	__le32 nsect;
	__le32 crc;
	__le64 term;
	__le64 token;
	__le32 slot[2];
};

/**
 * struct raftblk_disk_record - a batch of entries, written with one I/O
 * @magic: RAFTBLK_RECORD_MAGIC.  Or RAFTBLK_HASHED_MAGIC: struct raftblk_disk_hashes follows the
 *	descriptors
 * @crc: CRC32C of the header: this struct, the descriptors, the hashes and the padding after them,
 *	@header_sectors * 512 bytes in total
 * @uuid: UUID of the member's disk, not of the volume.  If a disk has left and joined the same
 *	volume again, its old records in the ring must not be taken for new ones
 * @pos: ring position of this record, in sectors written since the disk was formatted.  The record
 *	is at sector ring_start + pos % ring_sectors, and may continue at the start of the ring.  If
 *	@pos does not fit the place where a record is found, the record is an old one from an
 *	earlier lap, or a copy that a user has written to the volume as data
 * @first_index: index of the first entry.  If earlier records have an entry with this index, this
 *	record replaces that entry and all after it.  So the log is cut without overwriting anything
 *	in the ring
 * @prev_term: term of the entry before the first one
 * @known_durable: highest index known to be durable on this disk when this was written
 * @commit: highest index that this member knew to be committed when this was written
 * @prev_crc: @crc of the record before this one in the ring.  After a crash, a new record may
 *	replace a torn one, and an old record may still follow it.  The @prev_crc of the old record
 *	shows that it does not continue the new one
 * @nr: number of descriptors
 * @header_sectors: length of the header
 * @payload_sectors: length of the payloads, which follow in order, without those that are in slots.
 *	The record is padded with zeros to the log's alignment
 * @inflight_sectors: length of the records before this one that were not durable yet when it was
 *	written.  So the ring below @pos - @inflight_sectors was durable.  A record there that is
 *	damaged was not torn by a crash.  Indices cannot show this, because a record that replaces
 *	entries has lower indices than records before it
 */
struct raftblk_disk_record {
	__le32 magic;
	__le32 crc;
	__u8 uuid[16];
	__le64 pos;
	__le64 first_index;
	__le64 prev_term;
	__le64 known_durable;
	__le64 commit;
	__le32 prev_crc;
	__le32 payload_sectors;
	__le16 nr;
	__le16 header_sectors;
	__le32 inflight_sectors;
	struct raftblk_disk_desc desc[];
};

#define RAFTBLK_HASH_KEY_BYTES	16
#define RAFTBLK_HASH_BYTES	12

/**
 * struct raftblk_disk_hashes - shows whether the payloads of a record have reached the disk
 * @key: random; a member chooses one at each start, and keeps it to itself
 * @hash: for each descriptor, the first bytes of Poly1305 of its payload; zeros if it has none.
 *	The key of Poly1305 is @key, followed by 16 zeros
 *
 * After a crash, a part of a payload may still be what the disk had there before.  Users choose
 * both contents, and can give them the same CRC.  They cannot aim at a key that they do not know.
 */
struct raftblk_disk_hashes {
	__u8 key[RAFTBLK_HASH_KEY_BYTES];
	__u8 hash[][RAFTBLK_HASH_BYTES];
};

#define RAFTBLK_RECORD_HEADER_MAX	4096	/* bytes */
#define RAFTBLK_RECORD_MAX_ENTRIES	64	/* fits into RAFTBLK_RECORD_HEADER_MAX */

#endif /* _UAPI_RAFTBLK_DISK_H */
