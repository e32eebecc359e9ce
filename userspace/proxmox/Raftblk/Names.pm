# SPDX-License-Identifier: GPL-2.0-or-later
#
# The pool's names for those of Proxmox.  Only these rules lead from a guest's configuration to its
# snapshots, so they must never change.
package Raftblk::Names;

use strict;
use warnings;

use Digest::SHA qw(sha256_hex);

my $LONGEST = 31;

sub digest {
    my ($text, $digits) = @_;
    my ($digest) = sha256_hex($text) =~ /\A([0-9a-f]{$digits})/x;
    return $digest;
}

# Proxmox's own names have no dot, so a shortened name cannot be one of them.
sub shortened {
    my ($name) = @_;
    return length $name <= $LONGEST ? $name : substr($name, 0, 22) . q{.} . digest($name, 8);
}

# Return (name, id of the guest, is a template's), or nothing if it is no disk of Proxmox.
sub disk {
    my ($text) = @_;
    my ($name, $kind, $vmid) = $text =~ /\A((vm|base)-([1-9][0-9]{0,8})-[A-Za-z0-9._-]+)\z/x;
    return $name && length $name <= $LONGEST ? ($name, $vmid, $kind eq 'base' ? 1 : undef) : ();
}

# The lowest free name.  A disk keeps its number when it becomes a template's.
sub free_disk {
    my ($vmid, @taken) = @_;
    my %taken = map { /\A(?:vm|base)-\Q$vmid\E-disk-([0-9]+)\z/x ? ($1 => 1) : () } @taken;
    my $number = 0;
    $number++ while $taken{$number};
    return "vm-$vmid-disk-$number";
}

# A view is a clone through which Proxmox reads a snapshot.  All views of a volume begin alike.
sub views_of {
    my ($pool, $volume) = @_;
    return 'view.' . digest("$pool/$volume", 12) . q{.};
}

sub view {
    my ($pool, $volume, $snapshot) = @_;
    return views_of($pool, $volume) . digest($snapshot, 12);
}

# A snapshot that exists only while a volume is cloned.  Several nodes may do that at once.
sub scaffold {
    return 'clone.' . digest(join(q{ }, $$, time, rand), 12);
}

sub is_scaffold {
    my ($name) = @_;
    return $name =~ /\Aclone[.][0-9a-f]{12}\z/x;
}

1;
