# SPDX-License-Identifier: GPL-2.0-or-later
#
# The storage plugin for Proxmox VE.  It keeps no state.  Proxmox fixes the order of each method's
# arguments, and later versions append more.  See Documentation/internals/proxmox.md.
package PVE::Storage::Custom::RaftblkPlugin;

use strict;
use warnings;

use base qw(PVE::Storage::Plugin);

use Fcntl qw(O_EXCL O_RDONLY O_RDWR);
use List::Util qw(any first min sum0);
use PVE::RESTEnvironment ();
use Time::HiRes ();

use Raftblk::Names ();
use Raftblk::Pool ();
use Raftblk::Stream ();

our $DEVICES = '/dev/raftblk';
our $PATIENCE_SECONDS = 60;

my $NEWEST_API = 15;
my $STREAM = 'raw+size';
my @CACHES = qw(writethrough writeback);
my $BLOCK = 4096;
my $SMALLEST = 4 << 20;
my $COPIES = 3;           # the default of a tool that reports none
my $FULL_PERCENT = 80;    # a fuller machine takes no new copy

# Otherwise a migration would copy the disks.
push @PVE::Storage::Plugin::SHARED_STORAGE, 'raftblk';    ## no critic (ProhibitPackageVars)

# ---- what Proxmox asks when it loads the plugin ----

sub api { return min(PVE::Storage::APIVER(), $NEWEST_API) }

sub type { return 'raftblk' }

sub plugindata {
    return {
        content                => [{ images => 1, rootdir => 1 }, { images => 1 }],
        format                 => [{ raw => 1 }, 'raw'],
        'sensitive-properties' => {},
    };
}

# Another plugin defines 'pool'.  A second definition would keep all storages from loading.
sub properties {
    return {
        'raftblk-copies' => {
            type        => 'integer',
            description => q{Number of copies of each new disk; the pool's setting by default.},
            minimum     => 1,
            maximum     => 15,
        },
        'raftblk-cache' => {
            type        => 'string',
            description => 'Write cache that each disk gets when its guest starts. '
                . 'By default, a disk keeps its setting, and a new one has no cache.',
            enum => [@CACHES],
        },
    };
}

sub options {
    return {
        pool => { fixed => 1 },
        map { $_ => { optional => 1 } }
            qw(raftblk-copies raftblk-cache nodes disable content bwlimit shared),
    };
}

# ---- helpers ----

sub _pool {
    my ($scfg) = @_;
    return Raftblk::Pool->new($scfg->{pool});
}

sub _copies {
    my ($scfg) = @_;
    my $named = $scfg->{'raftblk-copies'};
    return defined $named ? Raftblk::Pool::checked_number($named) : undef;
}

# Without a number, the pool decides.
sub _copies_option {
    my ($copies) = @_;
    return defined $copies ? ('--copies', $copies) : ();
}

sub _cache_setting {
    my ($scfg) = @_;
    my $named = $scfg->{'raftblk-cache'} // return;
    return 'cache=' . ((first { $_ eq $named } @CACHES) // die "raftblk: '$named' is no cache\n");
}

sub _disk {
    my ($volname) = @_;
    return (__PACKAGE__->parse_volname($volname))[1];
}

# A name that Proxmox has chosen for a new disk of this guest
sub _new_disk {
    my ($volname, $vmid) = @_;
    die "raftblk: illegal name '$volname'; it has to be 'vm-$vmid-*'\n"
        if $volname !~ /\Avm-\Q$vmid\E-[A-Za-z0-9._-]+\z/x;
    return _disk(Raftblk::Names::shortened($volname));
}

sub _snapshot {
    my ($snap) = @_;
    return Raftblk::Pool::checked_name(Raftblk::Names::shortened($snap));
}

sub _volume_bytes {
    my ($bytes) = @_;
    $bytes = Raftblk::Pool::checked_number($bytes);
    return $bytes < $SMALLEST ? $SMALLEST : $bytes + -$bytes % $BLOCK;
}

# Return whether the condition has come true in time.
sub _await {
    my ($condition) = @_;
    my $clock = sub { Time::HiRes::clock_gettime(Time::HiRes::CLOCK_MONOTONIC()) };
    my $until = $clock->() + $PATIENCE_SECONDS;
    while (!$condition->()) {
        return 0 if $clock->() > $until;
        Time::HiRes::sleep(0.5);
    }
    return 1;
}

# Call the cleanup after the work, also if that dies.  The work's error goes first.
sub _finally {
    my ($work, $cleanup) = @_;
    my $error = eval { $work->(); 1 } ? undef : $@;
    if (!eval { $cleanup->(); 1 }) {
        chomp(my $trouble = $@);
        warn "$trouble\n";
    }
    return if !defined $error;
    chomp $error;
    die "$error\n";
}

# ---- the storage ----

sub activate_storage   { return 1 }
sub deactivate_storage { return 1 }

sub _warn_inactive {
    my ($name, $why) = @_;
    warn "raftblk: the pool '$name' is inactive: $why\n";
    return;
}

sub on_add_hook {
    my ($class, $storeid, $scfg) = @_;
    my $name = _pool($scfg)->name();
    my $storages = PVE::Storage::config()->{ids};
    for my $other (sort grep { $_ ne $storeid } keys %$storages) {
        my $cfg = $storages->{$other};
        die "raftblk: the storage '$other' has the pool '$name' already, and each disk would "
            . "appear in both\n" if $cfg->{type} eq type() && $cfg->{pool} eq $name;
    }
    # Other nodes may have the pool, so this is no reason to refuse.
    my $why = eval { _pool($scfg)->try_catalog()->{why} // q{} } // $@ =~ s/\n\z//rx;
    _warn_inactive($name, $why) if $why;
    return;
}

# The catalog refuses a second volume of a name.  Proxmox's lock would only abort slow calls.
sub cluster_lock_storage {
    my ($class, $storeid, $shared, $timeout, $code, @arguments) = @_;
    return $code->(@arguments);
}

# How much data fits into these rooms?  A machine has one copy of a block at most.
sub _capacity {
    my ($copies, @rooms) = @_;
    @rooms = sort { $b <=> $a } @rooms;
    return int min(map { sum0(@rooms[$_ .. $#rooms]) / ($copies - $_) } 0 .. $copies - 1);
}

# The tool of 0.4 reports no room.  A later one reports none for more copies than machines.
sub _room {
    my ($copies, $machines) = @_;
    my @open = grep { !$_->{drained} && $_->{used_percent} < $FULL_PERCENT } @$machines;
    my @free = map { $_->{size} * ($FULL_PERCENT - $_->{used_percent}) / 100 } @open;
    return {
        size => _capacity($copies, map { $_->{size} } @$machines),
        free => _capacity($copies, @free),
        used => int(sum0(map { $_->{size} * $_->{used_percent} / 100 } @$machines) / $copies),
    };
}

sub status {
    my ($class, $storeid, $scfg) = @_;
    my $catalog = _pool($scfg)->try_catalog();
    if (!$catalog->{machines}) {
        _warn_inactive($scfg->{pool}, $catalog->{why});
        return (0, 0, 0, 0);
    }
    my $copies = _copies($scfg) // $catalog->{default_copies} // $COPIES;
    my $room = (first { $_->{copies} == $copies } @{ $catalog->{room} })
        // _room($copies, $catalog->{machines});
    return (@$room{qw(size free used)}, 1);
}

# ---- names and lists ----

sub parse_volname {
    my ($class, $volname) = @_;
    my ($name, $vmid, $is_base) = Raftblk::Names::disk($volname)
        or die "raftblk: unable to parse the volume name '$volname'\n";
    return ('images', $name, $vmid, undef, undef, $is_base, 'raw');
}

sub filesystem_path {
    my ($class, $scfg, $volname, $snap) = @_;
    my (undef, $name, $vmid) = $class->parse_volname($volname);
    $name = Raftblk::Names::view(_pool($scfg)->name(), $name, _snapshot($snap)) if $snap;
    return wantarray ? ("$DEVICES/$name", $vmid, 'images') : "$DEVICES/$name";
}

sub list_images {
    my ($class, $storeid, $scfg, $vmid, $volids) = @_;
    my @images;
    for my $volume (@{ _pool($scfg)->catalog()->{volumes} }) {
        my ($name, $owner) = Raftblk::Names::disk($volume->{name}) or next;
        my $volid = "$storeid:$name";
        next if $volids ? !any { $_ eq $volid } @$volids : defined $vmid && $owner ne $vmid;
        push @images, { volid => $volid, vmid => $owner, size => $volume->{size}, format => 'raw' };
    }
    return \@images;
}

sub volume_size_info {
    my ($class, $scfg, $storeid, $volname) = @_;
    my $volume = _pool($scfg)->volume(_disk($volname));
    return wantarray ? ($volume->{size}, 'raw', $volume->{used}, undef) : $volume->{size};
}

sub volume_has_feature {
    my ($class, $scfg, $feature, $storeid, $volname, $snap) = @_;
    my %features = (
        current  => [qw(snapshot template rename copy sparseinit)],
        base     => [qw(clone copy sparseinit)],
        snapshot => [qw(clone copy)],
    );
    my $is_base = ($class->parse_volname($volname))[5];
    my $kind = $snap ? 'snapshot' : $is_base ? 'base' : 'current';
    return (any { $_ eq $feature } @{ $features{$kind} }) ? 1 : undef;
}

# ---- making and freeing disks ----

# Without a name, take the guest's next one.  Another node may take that in the same moment.
sub _create {
    my ($pool, $vmid, $name, @options) = @_;
    my @taken = $name ? () : Raftblk::Pool::names_here();
    while (1) {
        my $next = $name || Raftblk::Names::free_disk($vmid, @taken);
        my $result = Raftblk::Pool::attempt('create', $pool->id($next), @options);
        Raftblk::Pool::pass_on_warning($result);
        return $next if !$result->{cause};
        Raftblk::Pool::output_of($result, $name ? () : 'exists');
        push @taken, $next;
    }
    return;
}

sub _create_blank {
    my ($scfg, $vmid, $name, $bytes) = @_;
    return _create(_pool($scfg), $vmid, $name, '--size', _volume_bytes($bytes),
        '--block-size', 512, _copies_option(_copies($scfg)));
}

sub alloc_image {
    my ($class, $storeid, $scfg, $vmid, $format, $volname, $kib) = @_;
    die "raftblk: unsupported format '$format'; a disk has to be raw\n" if $format ne 'raw';
    $vmid = Raftblk::Pool::checked_number($vmid);
    # Proxmox may have divided bytes by 1024.
    my ($whole, $fraction) = $kib =~ /\A([0-9]{1,15})([.][0-9]+)?\z/x
        or die "raftblk: '$kib' is no size in KiB\n";
    return _create_blank($scfg, $vmid, $volname && _new_disk($volname, $vmid),
        ($whole + ($fraction && $fraction > 0 ? 1 : 0)) * 1024);
}

sub _delete_views {
    my ($pool, $name) = @_;
    my $prefix = Raftblk::Names::views_of($pool->name(), $name);
    my @views = grep { index($_, $prefix) == 0 } map { $_->{name} } @{ $pool->catalog()->{volumes} };
    $pool->delete_view($_) for @views;
    return;
}

sub free_image {
    my ($class, $storeid, $scfg, $volname) = @_;
    my ($pool, $name) = (_pool($scfg), _disk($volname));
    my @snapshots = sort keys %{ $pool->snapshots($name) };
    _check_unused($pool, $name) if @snapshots;
    _delete_views($pool, $name);
    $pool->delete_snapshot($name, $_) for @snapshots;
    $pool->delete_volume($name);
    return undef;    ## no critic (ProhibitExplicitReturnUndef): Proxmox runs any other value
}

# The pool finishes each growth that its catalog has, but Proxmox takes an error for no change.  A
# user would repeat '+100G', and no disk can shrink.  So this waits as long as it takes.
sub _await_growth {
    my ($pool, $name, $size, $has_ended) = @_;
    return if _await($has_ended);
    PVE::RESTEnvironment::log_warn("raftblk: waiting until $name has grown to $size bytes; see "
        . "'raftblk status @{[ $pool->name() ]}'. If you stop this task, the disk may still grow. "
        . "Then do not repeat the task, but run 'qm rescan' or 'pct rescan'");
    1 while !_await($has_ended);
    return;
}

sub _grow {
    my ($pool, $name, $size) = @_;
    my $result = Raftblk::Pool::attempt('resize', $pool->id($name), $size);
    Raftblk::Pool::pass_on_warning($result);
    return if !$result->{cause};
    my $volume;
    _await_growth($pool, $name, $size, sub {
        my $catalog = $pool->try_catalog();
        return 0 if !$catalog->{volumes};
        $volume = $pool->volume($name, $catalog);
        return $volume->{size} == $size || $volume->{wanted_size} != $size;
    });
    Raftblk::Pool::output_of($result) if $volume->{size} != $size;
    return;
}

sub volume_resize {
    my ($class, $scfg, $storeid, $volname, $bytes, $running, $snap) = @_;
    die "raftblk: a snapshot cannot be resized\n" if $snap;
    my ($pool, $name, $size) = (_pool($scfg), _disk($volname), _volume_bytes($bytes));
    my $volume = $pool->volume($name);
    if ($size != $volume->{size}) {
        die "raftblk: $name keeps its size, because only $volume->{good_copies} of its "
            . "$volume->{copies} copies work; see 'raftblk status @{[ $pool->name() ]}'\n"
            if $volume->{good_copies} < $volume->{copies} && $size != $volume->{wanted_size};
        _grow($pool, $name, $size);
    }
    # QEMU looks at the device next.
    _await_growth($pool, $name, $size,
        sub { (($pool->device($name) // return 1)->{size}) >= $size });
    return 1;
}

# ---- devices, and live migration ----

sub _attach {
    my ($pool, $name) = @_;
    # Proxmox tries only once to start a guest at boot, and the pool may come up later.
    _await(sub { $pool->device($name) || !$pool->try_catalog()->{why} });
    $pool->attach($name);
    _await(sub { -e "$DEVICES/$name" }) or die "raftblk: udev has not made $DEVICES/$name\n";
    return;
}

sub _attach_view {
    my ($pool, $name, $snapshot) = @_;
    my $view = Raftblk::Names::view($pool->name(), $name, $snapshot);
    $pool->delete_view($view) if $pool->is_dead($view);    # other machines may have the snapshot
    my $result = Raftblk::Pool::attempt('create', $pool->id($view), '--from',
        $pool->id($name, $snapshot), '--copies', 1);
    Raftblk::Pool::output_of($result, 'exists');
    my $attached;
    _finally(sub { _attach($pool, $view); $attached = 1 },
        sub { $pool->delete_view($view) if !$attached && !$result->{cause} });
    return;
}

# The volume's leader refuses this while two nodes have the disk open for writing.
sub _unshare {
    my ($pool, $name, @settings) = @_;
    return Raftblk::Pool::attempt('set', $pool->id($name), 'shared=no', @settings);
}

# A device is there from the boot on, but after a power cut its majority may come later.  After a
# rollback that this node has missed, the pool replaces the device.
sub _await_unshare {
    my ($pool, $name, @settings) = @_;
    my $result;
    _await(sub {
        $result = _unshare($pool, $name, @settings);
        my $cause = $result->{cause} // q{};
        _attach($pool, $name) if $cause eq 'not-up';
        return $cause !~ /\A(?:no-leader|timed-out|unreachable|not-up)\z/x;
    });
    return Raftblk::Pool::output_of($result);
}

# A disk that a migration has just allocated here has no writer on the source.
sub _may_have_writer_elsewhere {
    my ($pool, $name) = @_;
    my $catalog = $pool->try_catalog();
    my $volume = $catalog->{volumes} && $pool->find_volume($name, $catalog);
    return !$volume || $volume->{is_elsewhere};
}

sub activate_volume {
    my ($class, $storeid, $scfg, $volname, $snap) = @_;
    my ($pool, $name) = (_pool($scfg), _disk($volname));
    if ($snap) {
        _attach_view($pool, $name, _snapshot($snap));
        return 1;
    }
    _attach($pool, $name);
    if (!$ENV{PVE_MIGRATED_FROM} || !_may_have_writer_elsewhere($pool, $name)) {
        # This node's status may be old, so always ask the leader.  A cache begins at an open.
        _await_unshare($pool, $name, _cache_setting($scfg));
        return 1;
    }
    # The QEMU of a migration's target opens the disk for writing while the source still runs.
    my $result = Raftblk::Pool::attempt('set', $pool->id($name), 'shared=yes');
    _unshare($pool, $name) if $result->{cause};    # after a time-out, it may be shared
    Raftblk::Pool::output_of($result);
    return 1;
}

sub deactivate_volume {
    my ($class, $storeid, $scfg, $volname, $snap) = @_;
    my ($pool, $name) = (_pool($scfg), _disk($volname));
    return 1 if $snap;    # other tasks may still need the view
    my $device = $pool->device($name) // return 1;
    if ($device->{shared}) {
        my $result;
        # Proxmox may have killed QEMU just now.
        _await(sub { (($result = _unshare($pool, $name))->{cause} // q{}) ne 'in-use' });
        Raftblk::Pool::output_of($result);
    }
    # A copy would restart with its device.  A device that stays does no harm.
    my $catalog = $pool->try_catalog();
    my $volume = $catalog->{volumes} && $pool->find_volume($name, $catalog);
    Raftblk::Pool::attempt('detach', $pool->id($name)) if $volume && !$volume->{has_copy};
    return 1;
}

# Return a handle.  While it is open, no guest on any node can write to the disk.
sub _claim {
    my ($pool, $name) = @_;
    _attach($pool, $name);
    Raftblk::Pool::output_of(_unshare($pool, $name));
    sysopen my $handle, "$DEVICES/$name", O_RDWR | O_EXCL
        or die "raftblk: $name is in use, or does not work: $!\n";
    return $handle;
}

# A disk that cannot be freed must keep its snapshots.  Without a majority, they may be all it has.
sub _check_unused {
    my ($pool, $name) = @_;
    my $volume = $pool->find_volume($name) // return;
    if ($volume->{has_majority}) {
        close _claim($pool, $name);
    } elsif ($volume->{attached}) {
        die "raftblk: $name has no majority of its copies, and may be in use; "
            . "see 'raftblk status @{[ $pool->id($name) ]}'\n";
    }
    return;
}

# ---- snapshots ----

# A container's backup mounts the snapshot without its journal.
sub volume_snapshot_needs_fsfreeze { return 1 }

# Return why a rollback to the snapshot would fail now, or nothing.
sub _rollback_obstacle {
    my ($pool, $name, $snap) = @_;
    my $catalog = $pool->catalog();
    my $copies = $pool->volume($name, $catalog)->{copies};
    my $snapshot = $pool->snapshots($name)->{ _snapshot($snap) }
        // die "raftblk: $name has no snapshot '$snap'\n";
    my %answers = map { $_->{id} => !$_->{away} } @{ $catalog->{machines} };
    my $holders = $snapshot->{state} eq 'ok' ? grep { $answers{$_} } @{ $snapshot->{machines} } : 0;
    return if $snapshot->{has_majority} // (2 * $holders > $copies);    # for a tool of 0.4
    return "only $holders running machines have the snapshot '$snap' of $name, which has "
        . "$copies copies";
}

sub volume_snapshot {
    my ($class, $scfg, $storeid, $volname, $snap) = @_;
    my ($pool, $name, $snapshot) = (_pool($scfg), _disk($volname), _snapshot($snap));
    Raftblk::Pool::run_and_warn('snapshot', 'create', $pool->id($name, $snapshot));
    my $is_clean;
    _finally(
        sub {
            # A backup only reads its snapshot, and one machine is enough for that.
            my $obstacle = $snap ne 'vzdump' && _rollback_obstacle($pool, $name, $snap);
            die "raftblk: $obstacle. It could not be rolled back, so it is deleted; "
                . "see 'raftblk status @{[ $pool->name() ]}'\n" if $obstacle;
            # Somebody may have deleted an older snapshot of this name by hand, but not its view.
            $pool->delete_view(Raftblk::Names::view($pool->name(), $name, $snapshot));
            $is_clean = 1;
        },
        sub { $pool->delete_snapshot($name, $snapshot) if !$is_clean },
    );
    return;
}

sub volume_snapshot_delete {
    my ($class, $scfg, $storeid, $volname, $snap) = @_;
    my ($pool, $name, $snapshot) = (_pool($scfg), _disk($volname), _snapshot($snap));
    $pool->delete_view(Raftblk::Names::view($pool->name(), $name, $snapshot));
    $pool->delete_snapshot($name, $snapshot);
    return;
}

sub volume_rollback_is_possible {
    my ($class, $scfg, $storeid, $volname, $snap) = @_;
    my $obstacle = _rollback_obstacle(_pool($scfg), _disk($volname), $snap) // return 1;
    die "raftblk: $obstacle. Start the machines that are off, or clone the guest from the "
        . "snapshot\n";
}

# The tool keeps the state from before as a snapshot, which Proxmox could neither show nor delete.
sub volume_snapshot_rollback {
    my ($class, $scfg, $storeid, $volname, $snap) = @_;
    my ($pool, $name, $snapshot) = (_pool($scfg), _disk($volname), _snapshot($snap));
    my $before = $pool->snapshots($name);
    _finally(
        sub { Raftblk::Pool::run('snapshot', 'rollback', $pool->id($name, $snapshot), '--force') },
        sub {
            return if !$pool->volume($name)->{good_copies};    # then nothing else has that state
            my @new = grep { !$before->{$_} } keys %{ $pool->snapshots($name) };
            $pool->delete_snapshot($name, $_) for grep { /\Abefore-rollback-/x } @new;
        },
    );
    return;
}

# ---- clones, templates and new names ----

# A snapshot that was kept would get lost as the copies move, so each clone takes its own.
sub _clone_volume {
    my ($pool, $from, $vmid, $name, $copies) = @_;
    my $scaffold = Raftblk::Names::scaffold();
    my $source = $pool->id($from, $scaffold);
    _finally(
        sub {
            Raftblk::Pool::run('snapshot', 'create', $source);
            $name = _create($pool, $vmid, $name, '--from', $source, _copies_option($copies));
        },
        sub { $pool->delete_snapshot($from, $scaffold) },
    );
    return $name;
}

sub clone_image {
    my ($class, $scfg, $storeid, $volname, $vmid, $snap) = @_;
    my (undef, $name, undef, undef, undef, $is_base) = $class->parse_volname($volname);
    my $pool = _pool($scfg);
    $vmid = Raftblk::Pool::checked_number($vmid);
    return _create($pool, $vmid, undef, '--from', $pool->id($name, _snapshot($snap)),
        _copies_option(_copies($scfg))) if $snap;
    die "raftblk: only a template's disk or a snapshot can be cloned, not $name\n" if !$is_base;
    return _clone_volume($pool, $name, $vmid, undef, _copies($scfg));
}

# The old volume goes last, and only if the new one has as many good copies.
sub _rename {
    my ($pool, $storeid, $old, $vmid, $new) = @_;
    die "raftblk: $new exists already. If a stopped task has left it, $old still has the data, "
        . "and 'pvesm free $storeid:$new' removes $new\n" if $new && $pool->find_volume($new);
    # Those of the pool's timer go with the old volume.
    my $all = $pool->snapshots($old);
    my @snapshots = grep { !$all->{$_}{scheduled} } keys %{$all};
    die "raftblk: $old has snapshots, so it cannot get another name\n"
        if any { !Raftblk::Names::is_scaffold($_) } @snapshots;
    my $claim = _claim($pool, $old);
    my $was = $pool->volume($old);
    $pool->delete_snapshot($old, $_) for @snapshots;
    $new = _clone_volume($pool, $old, $vmid, $new, $was->{copies});
    if (!_await(sub { $pool->volume($new)->{good_copies} >= $was->{good_copies} })) {
        $pool->delete_volume($new);
        die "raftblk: $old keeps its name, because $new has got fewer copies; "
            . "see 'raftblk status @{[ $pool->name() ]}'\n";
    }
    close $claim;
    my $result = Raftblk::Pool::attempt('delete', $pool->id($old), '--detach', '--yes');
    my $cause = $result->{cause} // return $new;
    # After any other cause, the old volume may still go.
    die "$result->{message}\nraftblk: $new has the data of $old, and stays\n" if $cause ne 'in-use';
    $pool->delete_volume($new);
    die "$result->{message}\n";
}

sub create_base {
    my ($class, $storeid, $scfg, $volname) = @_;
    my (undef, $name, $vmid, undef, undef, $is_base) = $class->parse_volname($volname);
    die "raftblk: $name is a template's disk already\n" if $is_base;
    return _rename(_pool($scfg), $storeid, $name, $vmid,
        _disk(Raftblk::Names::shortened($name =~ s/\Avm-/base-/rx)));
}

sub rename_volume {
    my ($class, $scfg, $storeid, $volname, $vmid, $target) = @_;
    $vmid = Raftblk::Pool::checked_number($vmid);
    return "$storeid:"
        . _rename(_pool($scfg), $storeid, _disk($volname), $vmid,
        $target && _new_disk($target, $vmid));
}

# ---- export and import, as for the migration of a stopped guest ----

sub volume_export_formats {
    my ($class, $scfg, $storeid, $volname, $snap, @history) = @_;
    return (any { $_ } @history[0, 1]) ? () : ($STREAM);
}

sub volume_import_formats {
    my ($class, @arguments) = @_;
    return $class->volume_export_formats(@arguments);
}

sub _check_stream {
    my ($format, $base_snap, $with_snaps) = @_;
    die "raftblk: unsupported format '$format'; a stream has to be $STREAM\n" if $format ne $STREAM;
    die "raftblk: a stream cannot carry snapshots\n" if $base_snap || $with_snaps;
    return;
}

sub volume_export {
    my ($class, $scfg, $storeid, $stream, $volname, @how) = @_;
    my ($format, $snap, $base_snap, $with_snaps) = @how;
    _check_stream($format, $base_snap, $with_snaps);
    $class->activate_volume($storeid, $scfg, $volname, $snap);
    sysopen my $disk, scalar $class->filesystem_path($scfg, $volname, $snap), O_RDONLY
        or die "raftblk: cannot open $volname: $!\n";
    Raftblk::Stream::send_disk($disk, $volname, $stream);
    close $disk;
    return;
}

# Return the name and the guest's id for a disk that is imported.
sub _import_name {
    my ($storeid, $volname, $may_rename) = @_;
    my (undef, $name, $vmid, undef, undef, $is_base) =
        __PACKAGE__->parse_volname(Raftblk::Names::shortened($volname));
    my @taken = Raftblk::Pool::names_here();
    return ($name, $vmid) if !any { $_ eq $name } @taken;
    die "raftblk: $name exists already. If an import that was killed has left it, "
        . "'pvesm free $storeid:$name' removes it\n" if !$may_rename;
    $name = Raftblk::Names::free_disk($vmid, @taken);
    return ($is_base ? $name =~ s/\Avm-/base-/rx : $name, $vmid);
}

sub volume_import {
    my ($class, $scfg, $storeid, $stream, $volname, @how) = @_;
    my ($format, undef, $base_snap, $with_snaps, $may_rename) = @how;
    _check_stream($format, $base_snap, $with_snaps);
    my ($name, $vmid) = _import_name($storeid, $volname, $may_rename);
    my $size = Raftblk::Pool::checked_number(Raftblk::Stream::receive_size($stream));
    my ($pool, $is_whole) = (_pool($scfg));
    _create_blank($scfg, $vmid, $name, $size);
    local @SIG{qw(HUP INT TERM)} = (sub { die "raftblk: the import of $name was stopped\n" }) x 3;
    _finally(
        sub {
            Raftblk::Stream::receive_disk($stream, $size, _claim($pool, $name), $name);
            $class->deactivate_volume($storeid, $scfg, $name);
            $is_whole = 1;
        },
        sub { $pool->delete_volume($name) if !$is_whole },
    );
    return "$storeid:$name";
}

1;
