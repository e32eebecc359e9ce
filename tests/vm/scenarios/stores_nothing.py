# SPDX-License-Identifier: GPL-2.0
"""Members answer, but the network drops what matters: no machine says OK, and each says why."""

from _common import DEVICE, VOLUME, caught_up, expect, finish, form

LAB = {'nodes': 3, 'disk': '96M', 'slow': 2}
TIMEOUT = 900
LONG = True

# The switch drops packets with these bytes, so that smaller packets do not help.
WRITE = (r"head -c 65536 /dev/zero | tr '\0' '\356' | "
         f'dd of={DEVICE} bs=64k iflag=fullblock oflag=direct conv=notrunc 2>&1')


def all_say(lab, code, cause, *words):
    for node in lab:
        def look(node=node):
            volume = node.status(VOLUME)
            said = node.raftblk('status', VOLUME, check=False)
            return (volume['cause'] == cause and said.rc == code
                    and all(word in said.out for word in words) and said.out)
        lab.say(f'{node.name}: ' + lab.wait(look, 90, f'{node.name} to say {cause}',
                                            every=0.5).splitlines()[0])


def run(lab):
    n1, _, n3 = lab
    for node in lab:
        node.run('echo 9000 >/sys/class/net/eth0/mtu')
    form(lab, '16M').raftblk('set', VOLUME, 'encrypt=off')      # the switch must see the bytes
    owner = n1.spawn(f'exec 9<>{DEVICE}; exec sleep 1000')
    lab.wait(lambda: n1.status(VOLUME)['owner'] == 1, 60, 'n1 to have the volume')
    all_say(lab, 0, 'none', 'any one of n1, n2 and n3 may fail')

    lab.say('the followers do not reach each other')
    lab.cut(2, 3)
    all_say(lab, 11, 'cut', 'does not hear', 'firewall')
    lab.heal()
    all_say(lab, 0, 'none')

    lab.say('the port of a follower has a smaller MTU: TCP finds that out, or status says so')
    lab.net.mtu(1, 3, 1500)
    n1.run(WRITE)
    index = n1.status(VOLUME)['commit']
    lab.wait(lambda: n3.status(VOLUME)['durable'] >= index or 'MTU' in n3.status(VOLUME)['next'],
             60, 'n3 to have the write, or to say why not', every=0.5)
    lab.heal()
    caught_up(lab)

    lab.say('the data does not reach a follower')
    lab.net.drop(1, 3, 'run')
    n1.run(WRITE)
    all_say(lab, 11, 'stalled', 'n3 answers but stores nothing', 'MTU')
    expect('the metric', 'raftblk_spare_members{volume="vol0"} 0' in n1.raftblk('metrics').out)

    lab.say('it does not leave the writer')
    lab.net.drop(1, 2, 'run')
    write = n1.spawn(WRITE)
    lab.wait(lambda: n1.status(VOLUME)['waiting'] > 20000, 90, 'the write to wait', every=1)
    for _ in range(5):
        for node in lab:
            expect(f'{node.name} says that I/O waits',
                   node.status(VOLUME)['state'] in ('stopped', 'electing'))
        lab.sleep(2)
    lab.wait(lambda: 'MTU' in n1.status(VOLUME)['next'], 60, 'the likely cause', every=0.5)
    lab.heal()
    write.wait(120 * lab.patience())
    all_say(lab, 0, 'none')
    owner.kill()
    owner.wait(60 * lab.patience())
    finish(lab)
