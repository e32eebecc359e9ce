# SPDX-License-Identifier: GPL-2.0
#
# A stand-in for the base class of Proxmox's storage plugins, which Debian lacks.  It has only what
# Documentation/internals/proxmox.md says of the real one, so the plugin cannot rely on more.
package PVE::Storage::Plugin;

use strict;
use warnings;

our @SHARED_STORAGE = qw(iscsi nfs cifs rbd cephfs);

sub activate_storage { die "no path in the storage's configuration\n" }

sub path {
    my ($class, $scfg, $volname, $storeid, $snap) = @_;
    return $class->filesystem_path($scfg, $volname, $snap);
}

1;
