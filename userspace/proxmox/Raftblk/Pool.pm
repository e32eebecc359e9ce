# SPDX-License-Identifier: GPL-2.0-or-later
#
# A pool, through the commands of raftblk and their JSON.  No shell takes part.  Each name and
# number that comes from the tool passes a pattern, because Proxmox runs with perl -T.
package Raftblk::Pool;

use strict;
use warnings;

use IPC::Open3 qw(open3);
use JSON::PP ();
use List::Util qw(all any first);
use PVE::RESTEnvironment ();

our $PATH = '/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin';

my $FAILED = qr/\A(?:away|stopped|refused|lost|bad)\z/x;    # states of a copy

sub checked_name {
    my ($text) = @_;
    my ($name) = ($text // q{}) =~ /\A([A-Za-z0-9][A-Za-z0-9._-]{0,30})\z/x;
    return $name // die "raftblk: '@{[ $text // q{} ]}' is no name: a name has up to 31 letters, "
        . "digits, '.', '_' and '-', and begins with a letter or a digit\n";
}

sub checked_number {
    my ($text) = @_;
    my ($number) = ($text // q{}) =~ /\A([0-9]{1,18})\z/x;
    die "raftblk: '@{[ $text // q{} ]}' is no whole number\n" if !defined $number;
    return 0 + $number;
}

sub new {
    my ($class, $name) = @_;
    return bless { name => checked_name($name) }, $class;
}

sub name {
    my ($self) = @_;
    return $self->{name};
}

# "tank/db", or "tank/db@monday"
sub id {
    my ($self, $volume, $snapshot) = @_;
    my $id = "$self->{name}/" . checked_name($volume);
    return defined $snapshot ? "$id\@" . checked_name($snapshot) : $id;
}

# ---- the tool ----

# Return {output, warning}, or after a failure {cause, message}.  Documentation/errors.md has the
# causes.
sub attempt {
    my (@words) = @_;
    local @ENV{qw(PATH LC_ALL)} = ($PATH, 'C');
    delete local @ENV{qw(IFS CDPATH ENV BASH_ENV)};
    local $/ = undef;
    local $? = 0;

    open my $errors, '+>', undef or die "raftblk: cannot make a temporary file: $!\n";
    my $pid = open3(my $in, my $out, '>&' . fileno $errors, 'raftblk', @words, '--json');
    close $in;
    my $output = <$out>;
    waitpid $pid, 0;
    seek $errors, 0, 0;
    my $said = <$errors>;
    close $errors;
    return $? ? failure($said // q{}, "@words") : { output => $output, warning => $said };
}

sub failure {
    my ($said, $command) = @_;
    my @lines = split /\n/x, $said;
    my $cause = eval { JSON::PP->new->decode($lines[-1] // q{})->{cause} };
    pop @lines if $cause;
    my ($text) = join("\n", @lines) =~ /\A(.*)\z/sx;
    return { cause => $cause // 'failed', message => $text || "'raftblk $command' was cut off" };
}

# Return the output, or die unless the cause is among those given.
sub output_of {
    my ($result, @harmless) = @_;
    return $result->{output} if !$result->{cause} || any { $_ eq $result->{cause} } @harmless;
    die "$result->{message}\n";
}

sub run {
    my (@words) = @_;
    return output_of(attempt(@words));
}

# The task's log gets what the tool has warned of, and the task ends with warnings.
sub pass_on_warning {
    my ($result) = @_;
    my ($text) = ($result->{warning} // q{}) =~ /\A\s*(.*\S)/sx;
    PVE::RESTEnvironment::log_warn("raftblk: $text") if defined $text;
    return $result;
}

sub run_and_warn {
    my (@words) = @_;
    return output_of(pass_on_warning(attempt(@words)));
}

sub query {
    my (@words) = @_;
    return JSON::PP->new->decode(run(@words));
}

# Return the status of one volume or pool, or undef if it is not up here.
sub status_of {
    my ($name) = @_;
    my $output = output_of(attempt('status', $name), 'not-up', 'not-found');
    return $output && JSON::PP->new->decode($output)->{volumes}[0];
}

# The names that this machine's pools and volumes have taken.  /dev/raftblk has those of all pools.
sub names_here {
    my @groups = @{ query('status')->{volumes} };
    return map { $_->{name} } @groups, map { @{ ($_->{catalog} // {})->{volumes} // [] } } @groups;
}

# ---- the catalog ----

# The tool of 0.4 does not report has_majority.
sub volume_from {
    my ($json, $self_id) = @_;
    return {
        name         => checked_name($json->{name}),
        uuid         => $json->{uuid},
        attached     => scalar @{ $json->{attached} },
        is_elsewhere => (any { $_ != $self_id } @{ $json->{attached} }),
        has_copy     => (any { $_->{machine} == $self_id && $_->{wanted} } @{ $json->{places} }),
        has_majority => !!($json->{has_majority} // (2 * $json->{good_copies} > $json->{copies})),
        is_dead      => (all { $_->{state} =~ $FAILED } @{ $json->{places} }),
        map { $_ => checked_number($json->{$_}) } qw(size wanted_size used copies good_copies),
    };
}

sub machine_from {
    my ($json) = @_;
    return {
        away    => !!$json->{away},
        drained => !!$json->{drained},
        map { $_ => checked_number($json->{$_}) } qw(id size used_percent),
    };
}

sub room_from {
    my ($json) = @_;
    return { map { $_ => checked_number($json->{$_}) } qw(copies size free used) };
}

# Return {volumes, machines, damaged, room, default_copies}, or {why} if this machine cannot read
# the catalog.  With the tool of 0.4, room is empty and default_copies is undef.
sub try_catalog {
    my ($self) = @_;
    my $root = status_of($self->{name}) // return { why => 'it is not up on this node' };
    my $catalog = $root->{catalog}
        // return { why => $root->{is_pool} ? $root->{why} : 'it is no pool' };
    my @volumes = grep { $_->{state} ne 'deleted' } @{ $catalog->{volumes} };
    my $copies = $catalog->{default_copies};
    return {
        volumes        => [map { volume_from($_, $root->{node_id}) } @volumes],
        machines       => [map { machine_from($_) } @{ $catalog->{machines} }],
        damaged        => $catalog->{damaged},
        room           => [map { room_from($_) } @{ $catalog->{room} // [] }],
        default_copies => $copies && checked_number($copies),
    };
}

# With damaged records, a volume that exists could be missing from the list.
sub catalog {
    my ($self) = @_;
    my $catalog = $self->try_catalog();
    my $why = $catalog->{damaged} ? 'records are damaged' : $catalog->{why};
    die "raftblk: cannot list the volumes of '$self->{name}': $why; "
        . "see 'raftblk status $self->{name}'\n" if $why;
    return $catalog;
}

sub find_volume {
    my ($self, $name, $catalog) = @_;
    return first { $_->{name} eq $name } @{ ($catalog // $self->catalog())->{volumes} };
}

sub volume {
    my ($self, $name, $catalog) = @_;
    return $self->find_volume($name, $catalog)
        // die "raftblk: the pool '$self->{name}' has no volume '$name'\n";
}

# Does the volume exist without any copy that works, or is about to?
sub is_dead {
    my ($self, $name) = @_;
    my $catalog = $self->try_catalog();
    my $volume = $catalog->{volumes} && $self->find_volume($name, $catalog);
    return $volume && $volume->{is_dead};
}

# Return {name => {state, machines}}.
sub snapshots {
    my ($self, $volume) = @_;
    my @own = grep { $_->{volume} eq $volume } @{ query('snapshot', 'list', $self->{name}) };
    return { map { checked_name($_->{name}) => $_ } @own };
}

# ---- volumes ----

# Return the status of the volume's device on this machine, or undef.
sub device {
    my ($self, $volume) = @_;
    my $status = status_of($self->id($volume));
    return $status && $status->{device} ? $status : undef;
}

# A device that is there needs no majority of the pool.  But it may be that of a deleted volume.
sub attach {
    my ($self, $volume) = @_;
    if (my $device = $self->device($volume)) {
        my $catalog = $self->try_catalog();
        return if $catalog->{why} || $catalog->{damaged};
        return if $self->volume($volume, $catalog)->{uuid} eq $device->{uuid};
        run('detach', $self->id($volume));
    }
    run('attach', $self->id($volume));
    return;
}

# What is gone already is no failure.
sub delete_volume {
    my ($self, $volume, @options) = @_;
    output_of(attempt('delete', $self->id($volume), '--detach', '--yes', @options), 'not-found');
    return;
}

# Without its copy, a view cannot fence the nodes that have attached it.  It has no data of its own.
sub delete_view {
    my ($self, $view) = @_;
    return $self->delete_volume($view, $self->is_dead($view) ? '--force' : ());
}

sub delete_snapshot {
    my ($self, $volume, $snapshot) = @_;
    output_of(attempt('snapshot', 'delete', $self->id($volume, $snapshot)), 'not-found');
    return;
}

1;
