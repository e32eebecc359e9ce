# SPDX-License-Identifier: GPL-2.0-or-later
#
# Proxmox's stream 'raw+size': the size in bytes, as 8 bytes little-endian, and then the data.
# A stream may be a pipe or a socket, so each read and write may be short.
package Raftblk::Stream;

use strict;
use warnings;

use Fcntl qw(SEEK_CUR SEEK_END SEEK_SET);
use IO::Handle ();
use List::Util qw(min);

my $CHUNK = 1 << 20;

sub read_all {
    my ($handle, $bytes, $name) = @_;
    my $data = q{};
    while (length $data < $bytes) {
        my $got = sysread $handle, $data, $bytes - length $data, length $data;
        next if !defined $got && $!{EINTR};
        die "raftblk: cannot read $name: @{[ defined $got ? 'it ends too early' : $! ]}\n" if !$got;
    }
    return $data;
}

sub write_all {
    my ($handle, $data, $name) = @_;
    my $done = 0;
    while ($done < length $data) {
        my $put = syswrite $handle, $data, length($data) - $done, $done;
        die "raftblk: cannot write to $name: $!\n" if !defined $put && !$!{EINTR};
        $done += $put // 0;
    }
    return;
}

# Call the code with the size of each chunk, and report each tenth in the task's log.
sub for_chunks {
    my ($size, $name, $code) = @_;
    my ($done, $told) = (0, 0);
    while ($done < $size) {
        my $bytes = min($CHUNK, $size - $done);
        $code->($bytes);
        $done += $bytes;
        my $percent = 10 * int(10 * $done / $size);
        print {*STDERR} "$name: $percent %\n" if $percent > $told && $size > 1 << 30;
        $told = $percent;
    }
    return;
}

sub send_disk {
    my ($disk, $name, $stream) = @_;
    my $size = sysseek $disk, 0, SEEK_END or die "raftblk: cannot get the size of $name: $!\n";
    sysseek $disk, 0, SEEK_SET;
    write_all($stream, pack('Q<', $size), 'the stream');
    for_chunks($size, $name,
        sub { write_all($stream, read_all($disk, shift, $name), 'the stream') });
    return;
}

sub receive_size {
    my ($stream) = @_;
    return unpack 'Q<', read_all($stream, 8, 'the stream');
}

# The disk is new, so it reads as zeros.  Zeros that are not written take no room.
sub receive_disk {
    my ($stream, $size, $disk, $name) = @_;
    for_chunks($size, $name, sub {
        my $data = read_all($stream, shift, 'the stream');
        return write_all($disk, $data, $name) if $data =~ /[^\0]/x;
        sysseek $disk, length $data, SEEK_CUR or die "raftblk: cannot seek in $name: $!\n";
    });
    $disk->sync() or die "raftblk: cannot write to $name: $!\n";
    return;
}

1;
