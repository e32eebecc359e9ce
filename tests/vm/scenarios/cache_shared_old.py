# SPDX-License-Identifier: GPL-2.0
"""A member and a client of release 0.4 never cache a write on a shared volume."""

from rblab.release import Release, releases

from _cache import switch_on
from _clients import add, attach
from _common import VOLUME, each, expect, expect_refusal
from _release import all_ok, form, switch, up_all
from cache_shared import Volume

LAB = {'nodes': 3, 'disk': '32M', 'slow': 2}
TIMEOUT = 900
LONG = True


def run(lab):
    new, old, client = lab
    # Release 0.4 cannot join a volume that has today's features.
    each(lab, Release(lab, releases.BY_VERSION['0.4'].commit).install)
    form([new, old], '--size', '8M')
    switch(new, Release(lab))
    up_all([new])
    all_ok([new, old])
    new.raftblk('transfer', VOLUME, new.name, timeout=120)
    client.load()
    attach(client, *add(new, client.name))
    switch_on(lab)
    volume = Volume(lab)

    lab.say('the client is the owner')
    close = volume.opens(client)
    expect_refusal(volume.sets('shared=yes', check=False), 'before 0.5')
    volume.sets('cache=writethrough', 'shared=yes')
    expect_refusal(volume.sets('cache=writeback', check=False), 'before 0.5')
    close()
    volume.sets('shared=no', 'cache=writeback')

    lab.say('the new release is the owner, and shares the volume')
    close = volume.opens(new)
    volume.awaits_cache(new)
    old.raftblk('set', VOLUME, 'shared=yes', timeout=120)
    new.raftblk('transfer', VOLUME, old.name, timeout=120)
    close_client, close_old = volume.opens(client), volume.opens(old)
    expect('machines that cache', [node.name for node in lab if volume.caches(node)], [])
    close()
    close_client()

    lab.say('the old release stays')
    lab.wait(lambda: not volume.sets('shared=no', check=False).rc, 60, 'shared=no')
    volume.awaits_cache(old)
    expect_refusal(volume.sets('shared=yes', check=False), 'before 0.5')
    close_old()
