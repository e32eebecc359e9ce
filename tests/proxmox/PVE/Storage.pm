# SPDX-License-Identifier: GPL-2.0
#
# A stand-in for the part of Proxmox that loads a plugin, and refuses a bad one.
package PVE::Storage;

use strict;
use warnings;

use List::Util qw(any);
use PVE::Storage::Plugin ();

our $API = 15;
our %STORAGES;

my %PROPERTIES = map { $_ => 1 } qw(pool nodes disable content bwlimit shared);

sub APIVER { return $API }

sub config { return { ids => \%STORAGES } }

sub load_plugin {
    require PVE::Storage::Custom::RaftblkPlugin;
    my $class = 'PVE::Storage::Custom::RaftblkPlugin';
    die "not derived from PVE::Storage::Plugin\n" if !$class->isa('PVE::Storage::Plugin');
    die "implements an API version newer than current\n" if $class->api() > APIVER();
    for my $name (keys %{ $class->properties() }) {
        die "duplicate property '$name'\n" if $PROPERTIES{$name}++;
    }
    for my $name (keys %{ $class->options() }) {
        die "undefined property '$name'\n" if !$PROPERTIES{$name};
    }
    ## no critic (ProhibitPackageVars)
    die "a migration would copy the disks\n"
        if !any { $_ eq $class->type() } @PVE::Storage::Plugin::SHARED_STORAGE;
    return $class;
}

1;
