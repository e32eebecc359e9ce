# SPDX-License-Identifier: GPL-2.0
"""Pacemaker moves a filesystem after a power cut and a cut link, and fences with fence_raftblk."""

from _common import DEVICE, VOLUME, all_there, expect, finish, form
from _service import LOST_SAYS

LAB = {'nodes': 3, 'disk': '96M', 'systemd': [1, 2, 3], 'slow': 2, 'mem': 512,
       'packages': ['pacemaker', 'corosync', 'pacemaker-cli-utils', 'resource-agents', 'psmisc']}
TIMEOUT = 3600
LONG = True

# What the packages' scripts would have done.
INSTALL = '''set -e
echo 'hacluster:x:910:910::/var/lib/pacemaker:/usr/sbin/nologin' >>/etc/passwd
echo 'haclient:x:910:' >>/etc/group
mkdir -p /var/lib/pacemaker/cib /var/lib/pacemaker/pengine /var/lib/pacemaker/cores /srv/db
chown -R hacluster:haclient /var/lib/pacemaker /var/log/pacemaker
ln -sf gawk /usr/bin/awk
ln -sf which.debianutils /usr/bin/which
ln -s /dev/null /etc/systemd/system/dbus.service
cat >/etc/corosync/corosync.conf
systemctl daemon-reload
sync
'''
START = 'mkdir -p /run/resource-agents; systemctl start pacemaker'

COROSYNC = '''totem {
  version: 2
  cluster_name: lab
  transport: udpu
  token: 8000
}
quorum {
  provider: corosync_votequorum
}
nodelist {
''' + ''.join(f'  node {{\n    name: n{n}\n    nodeid: {n}\n    ring0_addr: 10.0.0.{n}\n  }}\n'
              for n in (1, 2, 3)) + '}\n'

# What the commands in failover.md make, without the database.  The witness runs the agent, too.
RESOURCES = f'''<resources>
  <clone id="vol0-clone">
    <meta_attributes id="clone-meta"><nvpair id="promotable" name="promotable" value="true"/>
    </meta_attributes>
    <primitive id="vol0" class="ocf" provider="raftblk" type="volume">
      <instance_attributes id="vol0-set"><nvpair id="volume" name="volume" value="{VOLUME}"/>
        <nvpair id="patience" name="patience" value="10"/>
      </instance_attributes>
      <operations>
        <op id="vol0-promoted" name="monitor" interval="10s" role="Promoted"/>
        <op id="vol0-other" name="monitor" interval="11s" role="Unpromoted"/>
      </operations>
    </primitive>
  </clone>
  <primitive id="vol0-fs" class="ocf" provider="heartbeat" type="Filesystem">
    <instance_attributes id="fs-set">
      <nvpair id="device" name="device" value="/dev/raftblk/{VOLUME}"/>
      <nvpair id="directory" name="directory" value="/srv/db"/>
      <nvpair id="fstype" name="fstype" value="ext4"/>
    </instance_attributes>
  </primitive>
</resources>'''
CONSTRAINTS = '''<constraints>
  <rsc_colocation id="with" rsc="vol0-fs" with-rsc="vol0-clone" with-rsc-role="Promoted"
                  score="INFINITY"/>
  <rsc_order id="after" first="vol0-clone" first-action="promote" then="vol0-fs"
             then-action="start"/>
</constraints>'''

# What the command in fence_raftblk(8) makes.
STONITH = f'''<primitive id="raftblk" class="stonith" type="fence_raftblk">
  <instance_attributes id="fence-set"><nvpair id="fenced" name="volume" value="{VOLUME}"/>
  </instance_attributes>
  <meta_attributes id="fence-meta"><nvpair id="provides" name="provides" value="unfencing"/>
  </meta_attributes>
  <operations><op id="fence-monitor" name="monitor" interval="60s"/></operations>
</primitive>'''

# Prints each number when it is on the volume.
WRITER = ('cd /srv/db && i=0 && while i=$((i + 1)) && echo $i >>{name} && sync {name} .; do '
          'echo $i; sleep 0.5; done 2>/dev/null')


def is_mounted(node):
    return node.alive() and ' /srv/db ' in node.run('cat /proc/mounts').out


def mounted_on(lab, nodes):
    node = lab.wait(lambda: next(filter(is_mounted, nodes), None), 120, 'a mount', every=2)
    lab.say(node.run('crm_mon -1rfA').out)
    return node


def moves(lab, owner, name, happens):
    """It happens to the owner while a program writes there.  Return the next owner."""
    other = lab.node(3 - owner.number)
    lab.wait(lambda: other.run(f'crm_attribute -Gq -l reboot -n master-{VOLUME}',
                               check=False).out.strip() == '100',
             120, f'{other.name} to be able to take over', every=2)
    writer = owner.spawn(WRITER.format(name=name))
    lab.wait(lambda: len(writer.out.split()) > 3, 60, 'some writes')
    lab.say(f'{name} on {owner.name}')
    begun = lab.clock()
    happens(owner)
    mounted_on(lab, [other])
    lab.say(f'{other.name} has mounted it after {lab.clock() - begun:.0f} s')
    written = writer.out.split()
    there = other.run(f'cat /srv/db/{name}').out.split()
    expect('what was written', there[:len(written)], written)
    return other


def cut_tcp(lab, node):
    """corosync uses UDP, and notices nothing."""
    for other in lab:
        if other is not node:
            lab.net.drop(node.number, other.number, 'tcp')
            lab.net.drop(other.number, node.number, 'tcp')


def is_fenced(node, other):
    return node.raftblk('fence', '--status', VOLUME, other.name).out.strip() == 'fenced'


def fences(lab):
    """The owner is cut off from all.  It is fenced, and unfenced when it takes part again."""
    n1, n2, n3 = lab
    n3.run('cibadmin --create --scope resources --xml-pipe', input=STONITH)
    n3.run('crm_attribute --name stonith-enabled --update true')
    n3.run('crm_resource --wait', timeout=180)
    owner = mounted_on(lab, [n1, n2])
    expect('fenced at first', is_fenced(n3, owner), False)
    other = moves(lab, owner, 'fenced', lambda node: lab.partition(
        [each.number for each in lab if each is not node], [node.number]))
    expect('fenced before the next mount', is_fenced(other, owner))
    expect('Pacemaker knows it', 'successful' in other.run(f'stonith_admin -H {owner.name}').out)
    owner.kill()
    lab.heal()
    owner.start()
    lab.wait(owner.status, 60, 'its member')
    expect('fenced after its start', is_fenced(other, owner))
    owner.run(START, timeout=120)
    lab.wait(lambda: not is_fenced(other, owner), 180, 'Pacemaker to unfence it', every=2)
    all_there(lab, owner)


def fail_over(lab):
    lab.allow(*LOST_SAYS, r'this member may no longer write to the volume')
    n1, n2, n3 = lab
    form(lab, '16M', members=[1, 2])
    n3.raftblk('join', n1.name, n3.device, '--addr', n3.address, '--role', 'witness', '--token',
               n1.raftblk('token', VOLUME).out.strip(), timeout=300)
    n1.run(f'mkfs.ext4 -q {DEVICE}', timeout=120)
    lab.say('Pacemaker starts')
    for node in lab:
        node.run(INSTALL, input=COROSYNC)
    for start in [node.spawn(START) for node in lab]:
        start.wait(120 * lab.patience())
    lab.wait(lambda: n1.run('crm_mon -1', check=False).out.count('Online: [ n1 n2 n3 ]'), 180,
             'Pacemaker to have all machines', every=2)
    n1.run('cibadmin --replace --scope resources --xml-pipe', input=RESOURCES)
    n1.run('cibadmin --replace --scope constraints --xml-pipe', input=CONSTRAINTS)
    n1.run('crm_attribute --type op_defaults --name timeout --update 60s')
    n1.run('crm_attribute --name stonith-enabled --update false')
    first = mounted_on(lab, [n1, n2])

    second = moves(lab, first, 'power-cut', lambda node: node.kill())
    first.start()
    first.run(START, timeout=120)
    all_there(lab, first)

    moves(lab, second, 'link-cut', lambda node: cut_tcp(lab, node))
    expect('still mounted where the link is cut', is_mounted(second), False)
    failures = first.run('crm_mon -1f').out
    expect('Pacemaker knows why', 'no majority answers' in failures)
    expect('a stop has failed', 'stop on' in failures or '_stop_' in failures, False)
    expect('the witness has failed', ' on n3 ' in failures.partition('Failed Resource')[2], False)
    lab.heal()
    all_there(lab, second)
    fences(lab)

    for stop in [node.spawn('systemctl stop pacemaker') for node in lab]:
        stop.wait(180 * lab.patience())


def run(lab):
    try:
        fail_over(lab)
    except Exception:
        for node in lab:
            if node.alive():
                lab.say(node.run('crm_mon -1rfA; journalctl -n 40 -u corosync -u pacemaker',
                                 check=False).out)
        raise
    finish(lab, members=[1, 2])
