# SPDX-License-Identifier: GPL-2.0
#
# A stand-in for the part of Proxmox that marks a task as ended with warnings.
package PVE::RESTEnvironment;

use strict;
use warnings;

my @task_warnings;

sub log_warn {
    my ($text) = @_;
    push @task_warnings, $text;
    return;
}

# Only the stand-in has this.
sub take_warnings { return splice @task_warnings }

1;
