# SPDX-License-Identifier: GPL-2.0
#
# The netlink protocol of raftblk.  kernel/uapi/raftblk.h, the policies and
# tables in kernel/linux/control/netlink_gen.[ch] and the name tables of the tool in
# userspace/module/spec_gen.[ch] are made from this file:
#
#	userspace/gen/specgen		writes them
#	userspace/gen/specgen --check	fails if they differ from what it says
#
# Each attribute, operation and entry has its number in `value`; for flags, that is the number
# of the bit.  A number that was released never changes, and is never used for something else.
---
name: raftblk

protocol: genetlink-c

doc: |
  Control of replicated volumes.  A request names a volume by its name or by the minor number of
  its block device, not by both.  Only the command up names the member's lower device instead.
  Sizes are in bytes.  Times are in milliseconds, unless the description of the attribute names
  another unit.  Every refusal gives its reason in an extended ack.

  Commands with the flag admin-perm need CAP_SYS_ADMIN as well as CAP_NET_ADMIN, because whoever
  has the key of a volume can read its data.

  The commands with the attribute set change work on any member.  The module takes them to the
  leader, and gives up after 15 seconds.  It sends nothing once the requester is gone.  Unless
  the request is malformed, a reply comes before the acknowledgement, also after a failure.  The
  message of the extended ack then begins with the name of the refusal and a colon.

  A command is answered when it is complete: first with the reply, if there is one, then with the
  acknowledgement.  But verify is answered when the comparison has begun, and down after some
  seconds if the lower device hangs.  To kill the requester takes no command back.

uapi-header: linux/raftblk.h

definitions:
  -
    type: const
    name: mcgrp-events
    value: events
    doc: The multicast group that has one message per event.
  -
    type: const
    name: default-port
    value: 7450
    doc: Default TCP port of a member.
  -
    type: enum
    name: role
    doc: What a member is in the current term.
    entries:
      -
        name: follower
        value: 0
        doc: Takes entries from the leader, or waits until a leader is elected.
      -
        name: precandidate
        value: 1
        doc: Asks the other voters whether they would vote for it.  This does not change the term.
      -
        name: candidate
        value: 2
        doc: Has begun an election and asks for votes.
      -
        name: leader
        value: 3
        doc: Decides the order of the entries in the log.
  -
    type: enum
    name: progress
    doc: How the leader sends log entries to a member.
    entries:
      -
        name: probe
        value: 0
        doc: Looks for the last entry up to which both logs are the same.
      -
        name: stream
        value: 1
        doc: Sends entries without waiting for answers.
      -
        name: behind
        value: 2
        doc: Sends none, because its log no longer has the next entry that the member needs.
  -
    type: flags
    name: member-flag
    doc: >-
      The rights of a member.  A voter has OLD and NEW, a learner neither.  If any member has only
      one of them, the voters are being changed (joint consensus).
    entries:
      -
        name: old
        value: 0
        doc: Votes in the old configuration.
      -
        name: new
        value: 1
        doc: Votes in the new configuration.
      -
        name: promote
        value: 2
        doc: A learner that becomes a voter when it has caught up.
      -
        name: witness
        value: 3
        doc: Has a log, but no data area.
      -
        name: stays
        value: 4
        doc: Loses its vote in this change, but stays as a learner.
      -
        name: alone
        value: 5
        doc: Commits alone, and no other member may lead.  Since release 0.5.
  -
    type: flags
    name: trouble
    name-prefix: raftblk-trouble-
    doc: What is wrong with a member that answers.
    entries:
      -
        name: stalled
        value: 0
        doc: It lacks entries, and has stored none for five seconds.
      -
        name: deaf
        value: 1
        doc: Its messages reach the leader, but it does not answer those of the leader.
      -
        name: behind
        value: 2
        doc: The leader's log no longer has the entries that it needs.
      -
        name: late
        value: 3
        doc: It lacks an entry that is older than ten seconds.
      -
        name: past-witness
        value: 4
        doc: It lacks entries that the log of a witness no longer has.
      -
        name: disk-hangs
        value: 5
        doc: Its disk does not answer.
      -
        name: lost-log
        value: 6
        doc: It has lost log entries, and has not got them back yet.
      -
        name: lost-full
        value: 7
        doc: Its list of lost blocks is full.
      -
        name: catchup-stalled
        value: 8
        doc: It is catching up, but has got no further for thirty seconds.
      -
        name: io-waits
        value: 9
        doc: It has the device open for writing, and I/O has waited there for five seconds.
      -
        name: lost-blocks
        value: 10
        doc: It has lost blocks.  Since release 0.5.
      -
        name: disk-slow
        value: 11
        doc: Its disk is far slower than the others, so it has handed leadership over.  Since release 0.5.
  -
    type: flags
    name: feature
    name-prefix: raftblk-feature-flag-
    doc: What releases have added to the formats on disk and on the wire.
    entries:
      -
        name: sections
        value: 8
        doc: The state of the volume has room for more.  Since release 0.2.
      -
        name: history
        value: 9
        doc: A member that was away fetches only the blocks that it has missed.  Since release 0.2.
      -
        name: paxos
        value: 10
        doc: Leaders can be elected by Paxos.  Since release 0.2.
      -
        name: writers
        value: 11
        doc: Any member can write, and the volume can be shared.  Since release 0.2.
      -
        name: locks
        value: 12
        doc: Processes on the members can hold locks.  Since release 0.2.
      -
        name: keys
        value: 13
        doc: Each member has a key of its own, and secrets and tokens can end.  Since release 0.2.
      -
        name: clients
        value: 14
        doc: Machines without a disk can use the volume.  Since release 0.2.
      -
        name: hashes
        value: 15
        doc: The log has keyed hashes, so a torn write never passes for whole.  Since release 0.3.
      -
        name: grace
        value: 16
        doc: The holder of a lock chooses how long it may be cut off.  Since release 0.3.
      -
        name: cache
        value: 17
        doc: The volume can have a write cache.  Since release 0.3.
      -
        name: catalog
        value: 19
        doc: The catalog of a pool finds stale records, and has room for more.  Since release 0.4.
      -
        name: devices
        value: 20
        doc: A device and its service do not depend on their machine's copy.  Since release 0.4.
      -
        name: witnesses
        value: 21
        doc: A pool can have machines that are only witnesses.  Since release 0.5.
  -
    type: enum
    name: cache-mode
    name-prefix: raftblk-cache-
    doc: When a write completes.
    entries:
      -
        name: writethrough
        value: 0
        doc: When it is committed.
      -
        name: writeback
        value: 1
        doc: At once.  A flush waits until it is committed.
  -
    type: enum
    name: election
    name-prefix: raftblk-election-
    doc: How a leader is elected.
    entries:
      -
        name: raft
        value: 0
        doc: Only a member with the newest log can win.
      -
        name: paxos
        value: 1
        doc: A candidate fetches the entries that it lacks from its voters.
  -
    type: enum
    name: event-kind
    name-prefix: raftblk-event-
    doc: What happened.  The attributes that an event has are named in parentheses.
    entries:
      -
        name: up
        value: 0
        doc: The volume was brought up here.
      -
        name: down
        value: 1
        doc: The volume was taken down here.
      -
        name: role
        value: 2
        doc: This member's role changed (role, term).
      -
        name: leader
        value: 3
        doc: The leader has changed, or is not known (node-id, term).
      -
        name: owner
        value: 4
        doc: The owner has changed, or there is none (node-id, token).
      -
        name: fenced
        value: 5
        doc: >-
          The programs that have the device open here have lost the right to write (node-id of the
          new owner).
      -
        name: config
        value: 6
        doc: The membership changed (index).
      -
        name: behind
        value: 7
        doc: This member needs entries that the leader's log no longer has.
      -
        name: fault
        value: 8
        doc: This member has stopped because of an error (error).
      -
        name: proven
        value: 9
        doc: >-
          This member had lost entries of its log, and has them again.  It can lead and vote without
          restrictions.
      -
        name: catchup-begin
        value: 10
        doc: >-
          The leader's log no longer has all entries that this member needs.  So this member begins
          to copy the changed data from other members.  Its own log was emptied, and now begins
          after an entry that the leader has named (index of that entry).
      -
        name: catchup-source
        value: 11
        doc: This member is catching up, and now copies data from another member (node-id).
      -
        name: catchup-end
        value: 12
        doc: This member has caught up (index of the last entry that is in its data area).
      -
        name: removed
        value: 13
        doc: >-
          This member was removed from the volume (index of the last configuration that it knows).
      -
        name: waits-for-data
        value: 14
        doc: >-
          The leader (node-id) is a witness, and its log no longer has all entries that the running
          members need.  I/O waits until another member with data is up.
      -
        name: read-repaired
        value: 15
        doc: >-
          Blocks that could not be read were rewritten with another member's data (offset, bytes).
      -
        name: repair-failed
        value: 16
        doc: Blocks that the disk cannot read could not be repaired (offset, bytes).
      -
        name: verify-differs
        value: 17
        doc: >-
          On the leader: the data of a member (node-id) differs from that of the majority (offset,
          bytes).  node-id 0: no majority has the same data.
      -
        name: verify-end
        value: 18
        doc: >-
          On the leader: all members were compared (error, differ, mended).
      -
        name: mended
        value: 19
        doc: Blocks here differed from the majority and were rewritten (offset, bytes).
      -
        name: resized
        value: 20
        doc: The volume and its block device here have a new size (size).
      -
        name: older-disk
        value: 21
        doc: >-
          This member runs on an older copy of its disk.  Another member (node-id) remembers more
          than the disk has: the term that this member had reached (term), and the last entry that
          it had acknowledged (index; 0: not known).
      -
        name: disk-stuck
        value: 22
        doc: >-
          This member's lower device has not answered for some time (milliseconds).  Meanwhile
          another member leads, if one can.
      -
        name: disk-answers
        value: 23
        doc: The lower device answers again (milliseconds that it took).
      -
        name: refused
        value: 24
        doc: >-
          Another member (node-id) sent a message that cannot be true, and it was ignored
          (reason).
      -
        name: blocks-lost
        value: 25
        doc: >-
          Blocks are lost (offset, bytes).  Without node-id: the disk cannot read them, and no other
          member has them.  With node-id: they are lost on that member, from which this one copies
          data to catch up.
      -
        name: lost-full
        value: 26
        doc: >-
          More blocks are lost than this member can list.  Members that need those blocks cannot
          finish catching up.
      -
        name: copy
        value: 27
        doc: >-
          Another member (node-id) runs on two machines.  Only the machine where it was started later
          is accepted.  The command get shows the addresses of both.
      -
        name: superseded
        value: 28
        doc: >-
          This member was started on another machine, later than here.  So it no longer takes part
          on this machine.
      -
        name: member-away
        value: 29
        doc: Another member (node-id) does not answer (for how many milliseconds).
      -
        name: member-back
        value: 30
        doc: >-
          Another member (node-id) that did not answer has answered again for some seconds
          (milliseconds that it was away).
      -
        name: majority-lost
        value: 31
        doc: No majority answers, so I/O waits (for how many milliseconds).
      -
        name: majority-back
        value: 32
        doc: A majority answers again (milliseconds without one).
      -
        name: upgraded
        value: 33
        doc: More features are switched on (features, all that are on).
  -
    type: enum
    name: refusal
    doc: Why a request has failed.  Treat an unknown value as failed.
    entries:
      -
        name: failed
        value: 1
        doc: None of the other causes fits.
      -
        name: invalid
        value: 2
        doc: The request is malformed.
      -
        name: not-permitted
        value: 3
        doc: The caller lacks a privilege.
      -
        name: no-module
        value: 4
        doc: The kernel module is not loaded.
      -
        name: not-up
        value: 5
        doc: The volume or pool is not up on this machine.
      -
        name: not-found
        value: 6
        doc: What the request names does not exist.
      -
        name: exists
        value: 7
        doc: The name or the address is taken.
      -
        name: in-use
        value: 8
        doc: A program, a machine or another volume uses it.
      -
        name: in-progress
        value: 9
        doc: Another change is under way.
      -
        name: no-room
        value: 10
        doc: A disk, a pool or a table is too full, or too few machines can take a copy.
      -
        name: out-of-range
        value: 11
        doc: The size is too large or too small.
      -
        name: unsupported
        value: 12
        doc: This kind of volume, member or machine cannot do that.
      -
        name: not-upgraded
        value: 13
        doc: A machine or the volume lacks a feature.
      -
        name: no-leader
        value: 14
        doc: No leader is known.  A majority may be missing.
      -
        name: unreachable
        value: 15
        doc: A machine that is needed does not answer.
      -
        name: timed-out
        value: 16
        doc: The request was not confirmed in time.
      -
        name: majority-at-risk
        value: 17
        doc: The remaining voters that answer would be no majority.
      -
        name: last-copy
        value: 18
        doc: The volume needs this copy.
      -
        name: not-member
        value: 19
        doc: A machine that takes part in the request was removed.
      -
        name: wrong-key
        value: 20
        doc: A key or a token is not accepted.
      -
        name: fenced
        value: 21
        doc: A fence prevents it.
      -
        name: damaged
        value: 22
        doc: A disk, a copy or a record is damaged.
      -
        name: not-confirmed
        value: 23
        doc: The tool needs a confirmation, or --yes.
  -
    type: enum
    name: member-role
    doc: What member-set makes of a member.
    entries:
      -
        name: voter
        value: 1
        doc: It gets a vote when it has caught up.
      -
        name: learner
        value: 2
        doc: It keeps its data, and has no vote.

attribute-sets:
  -
    name: volume
    doc: A volume as this member sees it.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: path
        value: 2
        type: string
        doc: Path of the lower device.
        checks:
          max-len: 4095
      -
        name: name
        value: 3
        type: string
        doc: Name of the volume.
        checks:
          max-len: 31
      -
        name: minor
        value: 4
        type: u32
        doc: Minor number N of the block device /dev/raftblkN.
      -
        name: force
        value: 5
        type: flag
        doc: Take the volume down even if the device is open.  Waiting requests end with an error.
      -
        name: uuid
        value: 6
        type: binary
        doc: The volume's UUID.
        display-hint: hex
        checks:
          exact-len: 16
      -
        name: key
        value: 7
        type: binary
        doc: The secret part of the token, with which a machine can join.
        display-hint: hex
        checks:
          exact-len: 32
      -
        name: io-timeout
        value: 8
        type: u32
        doc: >-
          Requests fail after waiting this long for a majority.  0: they wait forever.
      -
        name: quorum-reads
        value: 9
        type: u8
        doc: >-
          1: confirm every read with a majority.  0: use the leader's lease.
        checks:
          max: 1
      -
        name: size
        value: 10
        type: u64
        doc: Size of the volume.
      -
        name: block-size
        value: 11
        type: u32
        doc: Logical block size.
      -
        name: node-id
        value: 12
        type: u32
        doc: Node id of this member.
      -
        name: role
        value: 13
        type: u32
        enum: role
        doc: This member's role in Raft.
      -
        name: term
        value: 14
        type: u64
        doc: The current term.
      -
        name: leader
        value: 15
        type: u32
        doc: Node id of the leader, 0 if not known.
      -
        name: owner
        value: 16
        type: u32
        doc: Node id of the owner, 0 for none.  A shared volume has none.
      -
        name: owner-token
        value: 17
        type: u64
        doc: Index of the entry that says who the owner is.
      -
        name: openers
        value: 18
        type: u32
        doc: How often the device is open for writing here.
      -
        name: fenced
        value: 19
        type: u8
        doc: >-
          1 if the programs that have the device open here have lost the right to write.  They
          must close it.
        checks:
          max: 1
      -
        name: quorum
        value: 20
        type: u8
        doc: >-
          On the leader: 1 if a majority answers.  On others: 1 if they know a leader.
        checks:
          max: 1
      -
        name: commit
        value: 21
        type: u64
        doc: Highest index that is known to be durable on a majority.
      -
        name: applied
        value: 22
        type: u64
        doc: Every entry up to here is in the data area.
      -
        name: first
        value: 23
        type: u64
        doc: Lowest index in the log.
      -
        name: last
        value: 24
        type: u64
        doc: Highest index in the log.
      -
        name: durable
        value: 25
        type: u64
        doc: Highest index on this member's stable storage.
      -
        name: checkpoint
        value: 26
        type: u64
        doc: Index of the durable checkpoint.
      -
        name: log-size
        value: 27
        type: u64
        doc: Size of the ring.
      -
        name: log-usage
        value: 28
        type: u32
        doc: Percentage of the log that cannot be reused before the next checkpoint.
      -
        name: proof
        value: 29
        type: u64
        doc: >-
          0, or this member has lost entries up to here that it may have acknowledged.  Until it
          has them again, it cannot lead, and votes only for members that cannot lack them: those
          whose log reaches as far, or without which there is no majority.  2^62: the disk is an
          older copy, and nobody knows how much is missing.
      -
        name: fault
        value: 30
        type: s32
        doc: Why this member has stopped, as a negative errno.
      -
        name: behind
        value: 31
        type: u8
        doc: 1 if this member needs entries that the leader's log no longer has.
        checks:
          max: 1
      -
        name: config-index
        value: 32
        type: u64
        doc: Index of the entry that set the membership.
      -
        name: stats
        value: 33
        type: nest
        nested-attributes: stats
        doc: Counters since the volume came up here.
      -
        name: member
        value: 34
        type: nest
        nested-attributes: member
        multi-attr: true
        doc: One for each member.
      -
        name: extent-size
        value: 35
        type: u32
        doc: Size of the extents of the version map.
      -
        name: catchup
        value: 36
        type: nest
        nested-attributes: catchup
        doc: Present only while this member catches up by extents.
      -
        name: rate-min
        value: 37
        type: u64
        doc: >-
          Bytes per second that are read for members that catch up, even if users' I/O has to
          wait.
        checks:
          min: 1
      -
        name: rate-max
        value: 38
        type: u64
        doc: >-
          Most bytes per second that are read for members that catch up.  0: no limit.
      -
        name: removed
        value: 39
        type: u8
        doc: 1 if this member was removed from the volume and no longer takes part.
        checks:
          max: 1
      -
        name: waits-for-data
        value: 40
        type: u8
        doc: >-
          1 if I/O waits for another member with data, because a witness leads that no longer has
          the entries that the others lack.
        checks:
          max: 1
      -
        name: repair
        value: 41
        type: flag
        doc: >-
          Repair blocks that differ from the majority, if there are only a few and none on the
          leader.
      -
        name: stop
        value: 42
        type: flag
        doc: Stop comparing.
      -
        name: verify
        value: 43
        type: nest
        nested-attributes: verify
        doc: Present only if this member has compared all members since it came up.
      -
        name: device-number
        value: 44
        type: u32
        doc: >-
          Device number of the lower device: the lower 32 bits of st_rdev.  (The path is only
          shown to people.)
      -
        name: as-of
        value: 45
        type: u64
        doc: >-
          Time of this state in ns of CLOCK_BOOTTIME.  A request never waits for a newer state.
          If the state is older than the request, a newer one follows soon, unless the member
          hangs.
      -
        name: disk-silent
        value: 46
        type: u32
        doc: For how many milliseconds the lower device has not answered although it has work.
      -
        name: rewrite
        value: 47
        type: u32
        doc: >-
          Compare only the member with this node id with the leader, and rewrite what differs
          there with the leader's data.
        checks:
          min: 1
      -
        name: thin
        value: 48
        type: flag
        doc: >-
          The lower device is thin: blocks that were discarded or never written read as zeros.
      -
        name: lost-blocks
        value: 49
        type: u64
        doc: >-
          Number of 4 KiB blocks that this member has lost.  If no other member has such a block,
          reading it fails until all of it is written again.
      -
        name: elsewhere
        value: 50
        type: nest
        nested-attributes: address
        doc: >-
          Only if this member was also started on another machine, later than here: the address of
          that machine.  The member no longer takes part on this one.
      -
        name: write-latency
        value: 51
        type: nest
        nested-attributes: latency
        doc: How long writes took, from their arrival on this machine until a majority had them.
      -
        name: log-latency
        value: 52
        type: nest
        nested-attributes: latency
        doc: How long this machine's disk took to store each record of the log.
      -
        name: log-path
        value: 53
        type: string
        doc: Path of the log device.  Only if the log is on a device of its own.
        checks:
          max-len: 255
      -
        name: log-device-number
        value: 54
        type: u32
        doc: Device number of the log device, like device-number.
      -
        name: log-silent
        value: 55
        type: u32
        doc: Like disk-silent, for the log device.
      -
        name: log-failed
        value: 56
        type: u8
        doc: 1 if the error in fault came from the log device.
        checks:
          max: 1
      -
        name: leads-until
        value: 57
        type: u64
        doc: >-
          0 if this member does not lead.  Otherwise a time in ns of CLOCK_BOOTTIME.  Another leader
          may have been elected half a second before this time, but not earlier.  Each answer of a
          majority moves the time on.
      -
        name: features
        value: 58
        type: u64
        enum: feature
        doc: The features that are switched on.
      -
        name: offered-features
        value: 59
        type: u64
        enum: feature
        doc: The features that this machine's module has.
      -
        name: owner-wait
        value: 60
        type: u32
        doc: >-
          Only if the owner has given a notice.  If the owner falls silent, no other node becomes
          the owner before a new leader has led for this many ms.  It never shrinks while the owner
          stays.  More than 600000 counts as 600000.
      -
        name: owner-ready
        value: 61
        type: u8
        doc: Only if the owner has given a notice.  1 if its service has been started.
        checks:
          max: 1
      -
        name: electing
        value: 62
        type: u64
        doc: >-
          For how many ms there has been no leader with a majority, but at most since a member came
          back.
      -
        name: leaders-lost
        value: 63
        type: u32
        doc: >-
          How many leaders were replaced in the last minute without having handed over, up to 4.
          0 if the present one has led for 20 seconds.
      -
        name: waiting
        value: 64
        type: u64
        doc: >-
          While the device is open for writing here: for how many ms the oldest request has been
          the oldest, or this member has not led.
      -
        name: election
        value: 65
        type: u32
        enum: election
        doc: How this member stands for election.  It follows the volume's setting.
      -
        name: lock
        value: 66
        type: nest
        nested-attributes: lock
        multi-attr: true
        doc: One for each lock that is held, as far as this member knows.
      -
        name: shared
        value: 74
        type: u8
        doc: 1 if several machines may have the device open for writing.  Then there is no owner.
        checks:
          max: 1
      -
        name: diskless
        value: 75
        type: u8
        doc: >-
          1 if this member has stopped, but reads and writes on this machine go on through the
          leader.
        checks:
          max: 1
      -
        name: encrypt
        value: 76
        type: u8
        doc: The setting.  With 0, members connect in the clear.
        checks:
          max: 1
      -
        name: secret-number
        value: 77
        type: u32
        doc: Number of the newest secret.  Each change of the key adds one.
      -
        name: keys-version
        value: 78
        type: u64
        doc: Grows with each change of secrets, tokens, members' keys or encrypt.
      -
        name: keys-changing
        value: 79
        type: u8
        doc: 1 if a new secret is about to end the present tokens.
        checks:
          max: 1
      -
        name: secrets
        value: 80
        type: binary
        doc: >-
          What a program needs to ask the leader in this member's name: the fields key and
          private_key of struct raftblk_disk_super, and then a struct raftblk_disk_keys.
        display-hint: hex
      -
        name: ticket
        value: 81
        type: binary
        doc: What a client needs to use the volume, as a struct raftblk_disk_ticket.
        display-hint: hex
        checks:
          exact-len: 1928
      -
        name: client-name
        value: 82
        type: string
        doc: Only on a machine without a disk, which is no member.  Its name.
        checks:
          max-len: 31
      -
        name: client
        value: 83
        type: nest
        nested-attributes: client
        multi-attr: true
        doc: A machine that may use the volume without a disk.  Only members know them.
      -
        name: shards
        value: 84
        type: u32
        doc: How many shards the volume has.  Absent if it has none.
      -
        name: copies
        value: 85
        type: u32
        doc: How many copies each shard should have.
      -
        name: shard
        value: 86
        type: u32
        doc: >-
          Number of a shard, from 1 on.  A request with this is about this machine's copy of that
          shard, which is a member of a group of its own.
        checks:
          min: 1
          max: 64
      -
        name: overview
        value: 87
        type: flag
        doc: >-
          With shard: the request is about the shard as this machine uses it.  That needs no copy
          here.  The answer has the attribute holder.
      -
        name: holder
        value: 88
        type: nest
        nested-attributes: holder
        multi-attr: true
        doc: >-
          On a client, and in the overview of a shard: a member, as the group has last described
          it.  There is none while no member has answered.
      -
        name: writes-once
        value: 89
        type: u8
        doc: 1 if this member writes large sequential writes to its disk only once.
        checks:
          max: 1
      -
        name: far-leader
        value: 90
        type: u32
        doc: Node id of the leader, only if this member does not hear it, and another voter does.
      -
        name: cache
        value: 91
        type: u32
        enum: cache-mode
        doc: The volume's setting.  A write cache begins with the next open for writing.
      -
        name: lost-writes
        value: 92
        type: u32
        doc: >-
          Cached writes that may be lost, since the device was last opened for writing here.  No
          flush has confirmed them.
      -
        name: is-pool
        value: 93
        type: u8
        doc: 1 for the root of a pool, whose data is the list of its volumes.  Absent otherwise.
        checks:
          max: 1
      -
        name: pool
        value: 94
        type: string
        doc: The name of the pool that the volume is in.  Absent if it is in none.
        checks:
          max-len: 31
      -
        name: bare
        value: 95
        type: u8
        doc: In a pool, 1 for a copy that has no block device on this machine.
        checks:
          max: 1
      -
        name: suspect
        value: 96
        type: flag
        doc: >-
          The lower device may have lost data.  The member stops as if its disk had failed, and
          never starts again.
      -
        name: recalling
        value: 97
        type: u8
        doc: >-
          1 while this member has just started, and still asks the others whether its disk is an
          older copy.
        checks:
          max: 1
      -
        name: set-back
        value: 98
        type: u32
        doc: >-
          How often other members have shown, since this one came up, that its disk or its memory
          was set back.
      -
        name: data-generation
        value: 99
        type: u64
        doc: >-
          While this number stays the same, only entries of the log change this member's data.  Each
          start, repair and catch-up changes the number.  0 while a repair is being written.
      -
        name: lease-until
        value: 100
        type: u64
        doc: >-
          Only with the feature devices, while a keeper on this machine has the right to write.  The
          end of its lease in ns of CLOCK_BOOTTIME, or 0.  For a service, it takes the place of
          leads-until.  An owner that does not lead gets a lease after a notice with a time.
      -
        name: owner-holds
        value: 101
        type: u8
        doc: >-
          Only with the feature devices, on the leader and on nodes that have lately asked it.  1 if
          the owner answers, and keeps the volume from others.
        checks:
          max: 1
      -
        name: standby-id
        value: 102
        type: u32
        multi-attr: true
        doc: With owner-holds, the id of each node that would take the service.
      -
        name: standby
        value: 103
        type: u8
        doc: >-
          1 tells the leader for the next 20 s that this node would take the service; 0 ends that.
          The state has it while it is 1.
        checks:
          max: 1
      -
        name: first-lost
        value: 104
        type: u64
        doc: Where the first of the lost-blocks begins, in bytes.  Absent if there is none.
      -
        name: failed-write
        value: 105
        type: u64
        doc: >-
          Where the last write that has failed begins on this member's device, in bytes.  Absent
          if there is none.  Since release 0.5.
      -
        name: owner-exports
        value: 106
        type: flag
        doc: >-
          With a notice: the owner's service exports the volume.  The leader then refuses a write
          cache and an io-timeout.  Since release 0.5.
  -
    name: client
    doc: A machine that may use the volume without a disk.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: id
        value: 2
        type: u32
        doc: Its node id, which is above 1000000.
      -
        name: name
        value: 3
        type: string
        doc: Its name.
        checks:
          max-len: 31
      -
        name: public-key
        value: 4
        type: binary
        doc: Its key.  Absent until it has attached.
        display-hint: hex
        checks:
          exact-len: 32
      -
        name: connected
        value: 5
        type: u8
        doc: 1 if it is connected to this member.
        checks:
          max: 1
      -
        name: writes
        value: 6
        type: u8
        doc: 1 if it has the right to write.
        checks:
          max: 1
      -
        name: fenced
        value: 7
        type: u8
        doc: 1 if it was cut off with 'raftblk fence'.
        checks:
          max: 1
  -
    name: holder
    doc: A member of a group, as seen by a machine that uses the group.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: id
        value: 2
        type: u32
        doc: Its node id in that group.
      -
        name: machine
        value: 3
        type: u32
        doc: The node id of its machine in the volume.  Without shards, that is the same.
      -
        name: flags
        value: 4
        type: u32
        enum: member-flag
        doc: Its rights.
      -
        name: replaces
        value: 5
        type: u32
        doc: The node id, in that group, of the member that this learner replaces.
      -
        name: connected
        value: 6
        type: u8
        doc: 1 if this machine is connected to it.
        checks:
          max: 1
      -
        name: leads
        value: 7
        type: u8
        doc: 1 if it has said that it leads, and is still connected.
        checks:
          max: 1
      -
        name: good
        value: 8
        type: u8
        doc: 1 if the last leader has said that it answers, and has all data.
        checks:
          max: 1
      -
        name: catching-up
        value: 9
        type: u8
        doc: 1 if the last leader has said that it answers, and is catching up.
        checks:
          max: 1
      -
        name: lacks-blocks
        value: 10
        type: u8
        doc: 1 if the last leader has said that it has lost blocks.  Absent otherwise.
        checks:
          max: 1
  -
    name: lock
    doc: A lock that a process holds.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: name
        value: 2
        type: string
        doc: Name of the lock.
        checks:
          max-len: 32
      -
        name: node-id
        value: 3
        type: u32
        doc: Node id of the member on whose machine the holder runs.
      -
        name: token
        value: 4
        type: u64
        doc: Index of the entry that granted the lock.
  -
    name: verify
    doc: >-
      Progress or result of the command verify, which compares the data of all members.  Only the
      member that was the leader at that time has this.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: running
        value: 2
        type: u8
        doc: 1 while members are being compared.
        checks:
          max: 1
      -
        name: status
        value: 3
        type: s32
        doc: >-
          Result: 0 if everything was compared, -ECANCELED if it was stopped, -EREMOTE if another
          member leads now.
      -
        name: done
        value: 4
        type: u64
        doc: Bytes of the volume that were compared.
      -
        name: total
        value: 5
        type: u64
        doc: Bytes of the volume.
      -
        name: differ
        value: 6
        type: u64
        doc: Number of 4 KiB blocks in which a member differs from the others.
      -
        name: mended
        value: 7
        type: u64
        doc: How many of them were repaired.
      -
        name: skipped
        value: 8
        type: u64
        doc: >-
          Bytes that could not be compared, because they were written all the time or could not be
          read.
      -
        name: in-part
        value: 9
        type: u64
        doc: Bytes that were compared without a member, because it could not be reached.
      -
        name: finding
        value: 10
        type: nest
        multi-attr: true
        nested-attributes: finding
        doc: The first 64 ranges that differ.
      -
        name: ended
        value: 11
        type: u64
        doc: How long ago it ended, in milliseconds; only if it is not running.
      -
        name: metadata-damaged
        value: 12
        type: u64
        doc: Number of bad 4 KiB blocks in the metadata of this member, not of the others.
      -
        name: metadata-mended
        value: 13
        type: u64
        doc: How many of these blocks of metadata were written again.
  -
    name: finding
    doc: A range in which a member's data differs from that of the others.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: node-id
        value: 2
        type: u32
        doc: Node id of that member; 0 if no majority agrees.
      -
        name: offset
        value: 3
        type: u64
        doc: Start of the range in the volume.
      -
        name: bytes
        value: 4
        type: u64
        doc: Length of the range.
      -
        name: mended
        value: 5
        type: u8
        doc: 1 if it was repaired.
        checks:
          max: 1
  -
    name: catchup
    doc: Progress of a member that copies changed data from other members to catch up.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: source
        value: 2
        type: u32
        doc: Node id of the member that it fetches from, 0 if there is none yet.
      -
        name: done
        value: 3
        type: u64
        doc: >-
          Bytes of the volume that were compared and, if they differed, copied since the catch-up
          began or the member came up.
      -
        name: total
        value: 4
        type: u64
        doc: >-
          Value that done will have in the end, 0 if that is not known yet.  After that, entries
          of the log follow.
      -
        name: received
        value: 5
        type: u64
        doc: Bytes of data received.  Blocks that do not differ are not sent.
      -
        name: rate
        value: 6
        type: u64
        doc: >-
          Bytes per second by which done has grown in the last seconds; absent in the first
          second.
      -
        name: left-ms
        value: 7
        type: u64
        doc: Remaining time at that rate, in ms; absent if it is not known.
  -
    name: address
    doc: Address on which a member listens.
    attributes:
      -
        name: ip
        value: 1
        type: binary
        doc: 4 bytes of IPv4 or 16 of IPv6, network byte order.
        display-hint: ipv6
        checks:
          min-len: 4
          max-len: 16
      -
        name: port
        value: 2
        type: u16
        doc: TCP port, host byte order.
        checks:
          min: 1
  -
    name: member
    doc: A member of a volume.  The fields from progress on are present only if they are known.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: id
        value: 2
        type: u32
        doc: Its node id.
      -
        name: flags
        value: 3
        type: u32
        enum: member-flag
        doc: Its rights.
      -
        name: address
        value: 4
        type: nest
        nested-attributes: address
      -
        name: incarnation
        value: 5
        type: binary
        doc: UUID of the member's disk.
        display-hint: uuid
        checks:
          exact-len: 16
      -
        name: self
        value: 6
        type: u8
        doc: 1 for the member that answers.
        checks:
          max: 1
      -
        name: progress
        value: 7
        type: u32
        enum: progress
        doc: Leader only.
      -
        name: match
        value: 8
        type: u64
        doc: >-
          Leader only: highest index that is known to be durable there and equal to the leader's
          log.
      -
        name: lag
        value: 9
        type: u64
        doc: >-
          Number of entries that it has not acknowledged yet, as the leader has told.  Absent, like
          lag-bytes and lag-time, for a member that catches up by extents.
      -
        name: lag-bytes
        value: 10
        type: u64
        doc: |
          Payload of those entries, or their room in the log if they are more than 4096.  Only the
          leader knows it, while its log has them.
      -
        name: heard
        value: 11
        type: u64
        doc: Milliseconds since the last message of this term from it.
      -
        name: connected-control
        value: 12
        type: u8
        checks:
          max: 1
        doc: 1 if the control connection to it is up.
      -
        name: connected-data
        value: 13
        type: u8
        checks:
          max: 1
        doc: 1 if the data connection to it is up.
      -
        name: tx-bytes
        value: 14
        type: u64
        doc: Bytes sent to it.
      -
        name: rx-bytes
        value: 15
        type: u64
        doc: Bytes received from it.
      -
        name: tx-messages
        value: 16
        type: u64
        doc: Messages sent to it.
      -
        name: rx-messages
        value: 17
        type: u64
        doc: Messages received from it.
      -
        name: reconnects
        value: 18
        type: u64
        doc: How often a connection to it was made again.
      -
        name: last-error
        value: 19
        type: s32
        doc: >-
          Why the last attempt to connect failed, as a negative errno.  ENOPKG: it lacks a feature
          of the volume.  EPROTOTYPE: it runs the first release (format 0).
      -
        name: incomplete
        value: 20
        type: u8
        doc: >-
          1 if it is catching up by extents, so its acknowledgements do not count.
        checks:
          max: 1
      -
        name: replaces
        value: 21
        type: u32
        doc: Node id of the member that it will replace when it has caught up.
      -
        name: lag-time
        value: 22
        type: u64
        doc: |
          Age in ms of the oldest entry that it has not acknowledged yet, but at most since the
          leader's election.  It may be too high by 50 ms, and a long one by a seventh.
      -
        name: runs-at
        value: 23
        type: nest
        nested-attributes: address
        doc: >-
          Where this member was last reached, or where it listens if it is on this machine.  Only if
          that is not its address.
      -
        name: copy-at
        value: 24
        type: nest
        nested-attributes: address
        doc: >-
          The address of another machine that still ran the same member when this one was started.
          It is not accepted.
      -
        name: away
        value: 25
        type: u64
        doc: Only if it does not answer; for how long, in ms.
      -
        name: catchup
        value: 26
        type: nest
        nested-attributes: catchup
        doc: Only while it is catching up, as far as it has told the leader.
      -
        name: offered-features
        value: 27
        type: u64
        enum: feature
        doc: >-
          Which features of this machine's module it had when it last connected.  Only if it has
          connected.
      -
        name: needs-release
        value: 28
        type: string
        doc: Only if it refuses this member, because the volume needs this newer release.
      -
        name: troubles
        value: 29
        type: u32
        enum: trouble
        doc: What is wrong with it, although it answers.
      -
        name: unheard-id
        value: 30
        type: u32
        multi-attr: true
        doc: Node id of each member from which it hears nothing, although the leader does.
      -
        name: writes
        value: 39
        type: u8
        doc: |
          1 if it has the right to write.  A machine that has died may keep it until it is back.
          A member that has stopped knows this only of itself.
        checks:
          max: 1
      -
        name: fenced
        value: 40
        type: u8
        doc: >-
          1 if it may neither read nor write until it is unfenced.  A member that has stopped knows
          this only of itself.
        checks:
          max: 1
      -
        name: public-key
        value: 41
        type: binary
        doc: The member's key, if it is known.
        display-hint: hex
        checks:
          exact-len: 32
      -
        name: encrypted
        value: 42
        type: u8
        doc: 1 if the connections to it are encrypted.  Only while it is connected.
        checks:
          max: 1
      -
        name: machine
        value: 43
        type: u32
        doc: In a pool, the node id that the member's machine has in the pool.
      -
        name: rests
        value: 44
        type: u8
        doc: Only for a pool's witness that gets no writes now.  Since release 0.5.
        checks:
          max: 1
      -
        name: alone-since
        value: 45
        type: u64
        doc: |
          Only for a copy that alone has the newest writes: since when, in seconds since 1970.
          Since release 0.5.
  -
    name: stats
    doc: Counters of a volume.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: reads
        value: 2
        type: u64
      -
        name: read-bytes
        value: 3
        type: u64
      -
        name: writes
        value: 4
        type: u64
      -
        name: write-bytes
        value: 5
        type: u64
      -
        name: discards
        value: 6
        type: u64
      -
        name: discard-bytes
        value: 7
        type: u64
      -
        name: errors
        value: 8
        type: u64
        doc: Requests that ended with an error.
      -
        name: log-writes
        value: 9
        type: u64
        doc: Records written to the ring.
      -
        name: log-write-bytes
        value: 10
        type: u64
      -
        name: log-reads
        value: 11
        type: u64
        doc: Payloads read back from the ring.
      -
        name: log-read-bytes
        value: 12
        type: u64
      -
        name: applies
        value: 13
        type: u64
        doc: Entries applied to the data area.
      -
        name: apply-bytes
        value: 14
        type: u64
      -
        name: flushes
        value: 15
        type: u64
        doc: Flushes of the data area.
      -
        name: votes
        value: 16
        type: u64
        doc: Writes to a vote slot.
      -
        name: checkpoints
        value: 17
        type: u64
        doc: Writes to a checkpoint slot.
      -
        name: rounds
        value: 18
        type: u64
        doc: Rounds of the volume's worker.
      -
        name: fetches
        value: 19
        type: u64
        doc: Chunks received from other members and written, to catch up.
      -
        name: fetch-bytes
        value: 20
        type: u64
        doc: Bytes of data received for that.
      -
        name: serves
        value: 21
        type: u64
        doc: Chunks read and compared for other members that catch up.
      -
        name: serve-bytes
        value: 22
        type: u64
        doc: Bytes of data sent to them.
      -
        name: repaired
        value: 23
        type: u64
        doc: >-
          Number of 4 KiB blocks that could not be read and were rewritten with another member's
          data.
      -
        name: repair-failed
        value: 24
        type: u64
        doc: Number of 4 KiB blocks that could not be read or repaired.
      -
        name: metadata-damaged
        value: 25
        type: u64
        doc: Number of bad 4 KiB blocks that verify has found in this member's metadata.
      -
        name: metadata-mended
        value: 26
        type: u64
        doc: How many of these blocks of metadata were written again.
  -
    name: latency
    doc: >-
      Numbers of operations by the time that they took.  The name of a counter is the longest time
      that it counts, in µs; shorter times belong to the counters before it.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: sum-us
        value: 2
        type: u64
        doc: Time of all of them together, in µs.
      -
        name: le-64
        value: 3
        type: u64
      -
        name: le-128
        value: 4
        type: u64
      -
        name: le-256
        value: 5
        type: u64
      -
        name: le-512
        value: 6
        type: u64
      -
        name: le-1024
        value: 7
        type: u64
      -
        name: le-2048
        value: 8
        type: u64
      -
        name: le-4096
        value: 9
        type: u64
      -
        name: le-8192
        value: 10
        type: u64
      -
        name: le-16384
        value: 11
        type: u64
      -
        name: le-32768
        value: 12
        type: u64
      -
        name: le-65536
        value: 13
        type: u64
      -
        name: le-131072
        value: 14
        type: u64
      -
        name: le-262144
        value: 15
        type: u64
      -
        name: le-524288
        value: 16
        type: u64
      -
        name: le-1048576
        value: 17
        type: u64
      -
        name: le-2097152
        value: 18
        type: u64
      -
        name: le-4194304
        value: 19
        type: u64
      -
        name: le-8388608
        value: 20
        type: u64
      -
        name: more
        value: 21
        type: u64
  -
    name: event
    doc: An event.  Its type decides which fields are present.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: type
        value: 2
        type: u32
        enum: event-kind
      -
        name: name
        value: 3
        type: string
        doc: Name of the volume.
      -
        name: minor
        value: 4
        type: u32
        doc: Minor number of its block device.
      -
        name: node-id
        value: 5
        type: u32
      -
        name: role
        value: 6
        type: u32
        enum: role
      -
        name: term
        value: 7
        type: u64
      -
        name: token
        value: 8
        type: u64
      -
        name: index
        value: 9
        type: u64
      -
        name: error
        value: 10
        type: s32
      -
        name: offset
        value: 11
        type: u64
        doc: Position in the volume, in bytes.
      -
        name: bytes
        value: 12
        type: u64
      -
        name: differ
        value: 13
        type: u64
        doc: Number of 4 KiB blocks that differed.
      -
        name: mended
        value: 14
        type: u64
        doc: How many of them were repaired.
      -
        name: size
        value: 15
        type: u64
        doc: Size of the volume.
      -
        name: milliseconds
        value: 16
        type: u64
      -
        name: reason
        value: 17
        type: string
      -
        name: features
        value: 18
        type: u64
        enum: feature
  -
    name: change
    doc: A request to the leader, and its result.
    attributes:
      -
        name: pad
        value: 1
        type: pad
      -
        name: uuid
        value: 2
        type: binary
        doc: >-
          With the name of a pool: the volume in it that is meant.  This machine needs neither a
          copy of that volume nor its device.
        display-hint: hex
        checks:
          exact-len: 16
      -
        name: name
        value: 3
        type: string
        doc: Name of a volume or pool that is up on this machine.
        checks:
          max-len: 31
      -
        name: minor
        value: 4
        type: u32
        doc: The same by its minor number.
      -
        name: shard
        value: 5
        type: u32
        doc: The shard that is meant.  This machine needs no copy of it.
        checks:
          min: 1
          max: 64
      -
        name: one-group
        value: 6
        type: flag
        doc: >-
          The caller knows that the command changes one Raft group, and sees to the rest.  Pools,
          their volumes, and volumes with shards refuse the command without this.
      -
        name: node-id
        value: 7
        type: u32
        doc: The member or client to change, by its id in that group.
        checks:
          min: 1
      -
        name: role
        value: 8
        type: u32
        enum: member-role
        checks:
          min: 1
          max: 2
      -
        name: address
        value: 9
        type: nest
        doc: Where the other members look for the member from now on.
        nested-attributes: address
      -
        name: force
        value: 10
        type: flag
        doc: >-
          For fence: fence although this machine is fenced itself.  Requests with shard or uuid
          always do.  For member-remove, after the error ENODATA: give up the blocks that only this
          member may have.
      -
        name: if-idle
        value: 11
        type: flag
        doc: >-
          Refuse to fence a machine that has the volume open for writing.  Only for a volume of a
          pool.
      -
        name: fenced-at
        value: 12
        type: u64
        doc: >-
          Index of the log entry that has set the fence.  If a request has this, it lifts only that
          fence.  Any other fence is named in the reply.  So 0 only asks.
      -
        name: request
        value: 13
        type: binary
        doc: A structure of kernel/uapi/raftblk_change.h, such as raftblk_wire_change.
        checks:
          min-len: 32
          max-len: 96
      -
        name: refusal
        value: 14
        type: u32
        doc: Present if the request has failed.
        enum: refusal
      -
        name: may-take-effect
        value: 15
        type: flag
        doc: The request has failed, but a leader may have carried it out, or may still do so.
      -
        name: peer
        value: 16
        type: nest
        doc: The machine that was tried last.  Absent if this machine has refused by itself.
        nested-attributes: address
      -
        name: asked
        value: 17
        type: flag
        doc: The request was sent to peer.
      -
        name: answered
        value: 18
        type: flag
        doc: The error number of the acknowledgement is the answer of peer.
      -
        name: answer-lost
        value: 19
        type: flag
        doc: Some machine has got the request, and has not answered.
      -
        name: blocker
        value: 20
        type: u32
        doc: Node id of the member that prevents the change.
      -
        name: room
        value: 21
        type: u64
        doc: >-
          After a resize: the size for which the blocker has room.
      -
        name: keys-version
        value: 22
        type: u64
        doc: The leader's version of the keyring.  Present if this machine does not have it yet.
      -
        name: member
        value: 23
        type: nest
        doc: With id, flags, address, machine and replaces.
        nested-attributes: member
        multi-attr: true
      -
        name: next-id
        value: 24
        type: u32
        doc: The node id of the next member that joins.  A lower id that is not listed has left.
      -
        name: copies
        value: 25
        type: u32
        doc: >-
          Refuse to remove a voter unless so many stay.  By default, it is the number of copies that
          the volume had when its leader's copy was made.  Only with uuid, and only if the pool has
          the feature catalog, because a leader of release 0.3 hangs up.
        checks:
          min: 1
          max: 15

operations:
  enum-model: unified
  list:
    -
      name: up
      value: 1
      doc: >-
        Bring up the member that is on the given device.  If its log is on another device, that one
        has to be named as well.  The copy of a shard needs the attribute shard, and its volume has
        to be up.  A copy in a pool needs the pool, and comes up bare.  With a ticket instead of a
        device, this machine attaches as a client.
      attribute-set: volume
      flags: [admin-perm]
      do:
        request:
          attributes: [path, device-number, thin, log-path, log-device-number, shard, ticket]
        reply:
          attributes: [name, minor]
    -
      name: down
      value: 2
      doc: >-
        Take a volume down on this machine, and release its lower device.  If the device does not
        answer, the acknowledgement says so, and the device is released when it answers again.
        The copies of shards go down with their volume.  A pool goes down only after its volumes.
      attribute-set: volume
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, force, shard]
    -
      name: get
      value: 3
      doc: Show the state of one volume, or of all, without the key.
      attribute-set: volume
      do:
        request:
          attributes: [name, minor, shard, overview]
        reply: &volume-state
          attributes:
            - name
            - minor
            - uuid
            - path
            - size
            - block-size
            - node-id
            - role
            - term
            - leader
            - owner
            - owner-token
            - openers
            - fenced
            - quorum
            - commit
            - applied
            - first
            - last
            - durable
            - checkpoint
            - log-size
            - log-usage
            - proof
            - fault
            - behind
            - io-timeout
            - rate-min
            - rate-max
            - quorum-reads
            - config-index
            - stats
            - write-latency
            - log-latency
            - member
            - extent-size
            - catchup
            - removed
            - waits-for-data
            - verify
            - as-of
            - disk-silent
            - lost-blocks
            - first-lost
            - failed-write
            - elsewhere
            - log-path
            - log-silent
            - log-failed
            - writes-once
            - leads-until
            - owner-wait
            - owner-ready
            - lease-until
            - owner-holds
            - standby-id
            - standby
            - election
            - features
            - offered-features
            - electing
            - leaders-lost
            - far-leader
            - cache
            - lost-writes
            - is-pool
            - pool
            - bare
            - recalling
            - set-back
            - data-generation
            - waiting
            - lock
            - shared
            - diskless
            - encrypt
            - secret-number
            - keys-version
            - keys-changing
            - client-name
            - client
            - shards
            - copies
            - shard
            - holder
      dump:
        pre: raftblk-nl-get-start
        reply: *volume-state
    -
      name: token
      value: 4
      doc: >-
        Show the volume's token, which another machine needs to join, and this member's secrets.  A
        client has no such token, but its own secrets, and its ticket with the newest members.
      attribute-set: volume
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor]
        reply:
          attributes: [name, uuid, key, secrets, ticket]
    -
      name: set
      value: 5
      doc: >-
        Change settings of a volume, only on this member and until the volume is taken down.  With
        owner-wait or owner-ready, the owner gives a notice to all members.  That counts when the
        command get shows it, and ends with the ownership.  With suspect, all other settings are
        ignored.
      attribute-set: volume
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, io-timeout, quorum-reads, rate-min, rate-max, owner-wait, owner-ready, shard, suspect, standby, owner-exports]
    -
      name: verify
      value: 6
      doc: >-
        On the leader: begin or stop comparing the data of all members.  The command returns at
        once; the command get shows the progress.
      attribute-set: volume
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, repair, rewrite, stop, shard]
    -
      name: event
      value: 7
      doc: Something happened to a volume.
      attribute-set: event
      mcgrp: events
      event:
        attributes: [type, name, minor, node-id, role, term, token, index, error, offset, bytes, differ, mended, size, features]
    -
      name: attach
      value: 8
      doc: >-
        Give a volume of a pool a block device on this machine.  With minor, that is the device of a
        copy which is up and bare.  With pool, name, uuid, size and block-size, this machine uses the
        volume without a copy; size may be less than the volume has.  The command down ends both.
      attribute-set: volume
      flags: [admin-perm]
      do:
        request:
          attributes: [minor, pool, name, uuid, size, block-size]
        reply:
          attributes: [name, minor]
    -
      name: member-remove
      value: 9
      doc: >-
        Remove a member.  For a machine of a pool or of a volume with shards, run 'raftblk member
        remove' instead.  The module changes only one group.  It does not know whether that machine
        has the last copy of a shard, a volume or a snapshot, or still writes there.
      attribute-set: change
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, shard, uuid, one-group, node-id, copies, force]
        reply:
          attributes: [refusal, may-take-effect, peer, asked, answered, answer-lost, keys-version]
    -
      name: member-set
      value: 10
      doc: >-
        Change the role of a member, its address, or both.  Only a plain volume has learners.  With
        shards, give a new address to each shard that has a copy on the machine, and then to the
        root.
      attribute-set: change
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, shard, uuid, one-group, node-id, role, address]
        reply:
          attributes: [refusal, may-take-effect, peer, asked, answered, answer-lost, keys-version]
    -
      name: transfer
      value: 11
      doc: >-
        Hand leadership to another voter.  If that one leads already, the refusal may be exists.
        Leadership returns by itself to a voter that has the volume open for writing.
      attribute-set: change
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, shard, uuid, node-id]
        reply:
          attributes: [refusal, may-take-effect, peer, asked, answered, answer-lost, keys-version]
    -
      name: fence
      value: 12
      doc: >-
        Let a member or client neither read nor write, until unfence.  A client may fence only
        itself.  With shards, fence in the root, and then in each shard.  A client has the same id
        in all groups.  A member of the root has the id 2000000 + its own in a shard and in a pool's
        volume.  In a pool's volume, also fence each member that member-list shows on that machine.
      attribute-set: change
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, shard, uuid, one-group, node-id, force, if-idle]
        reply:
          attributes: [refusal, may-take-effect, peer, asked, answered, answer-lost, keys-version]
    -
      name: unfence
      value: 13
      doc: >-
        Lift a fence, if there is one.  A fence that is set meanwhile stays.  With shards, the root
        comes last.
      attribute-set: change
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, shard, uuid, one-group, node-id, fenced-at]
        reply:
          attributes: [refusal, may-take-effect, peer, asked, answered, answer-lost, keys-version, fenced-at]
    -
      name: member-list
      value: 14
      doc: >-
        Ask the leader of a shard, or of a volume in a pool, for the committed members.  If they show
        that this machine's copy has left, that copy stops as a removed member.  The answer stops no
        copy from before the rescue of its shard, because such a copy may have newer data.
      attribute-set: change
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, shard, uuid]
        reply:
          attributes: [refusal, may-take-effect, peer, asked, answered, answer-lost, keys-version, member, next-id]
    -
      name: change
      value: 15
      doc: Take any other change to the leader, such as a new size, a setting or a new key.
      attribute-set: change
      flags: [admin-perm]
      do:
        request:
          attributes: [name, minor, shard, uuid, request]
        reply:
          attributes: [refusal, may-take-effect, peer, asked, answered, answer-lost, keys-version, blocker, room]

mcast-groups:
  list:
    -
      name: events
