# SPDX-License-Identifier: GPL-2.0
"""Real Kubernetes: the page, restarts, growth, a snapshot, and nodes that die or are cut off."""

import re

import _csi
import _kube_node
import _pool
from _common import expect
from _kube_sidecars import CLAIMS, SNAPSHOTS, VOLUMES
from _kubernetes import PAGE, PODS, Cluster, claim, pod_spec
from _page import commands

LAB = {'nodes': 3, 'disk': '1G', 'mem': 1024, 'systemd': [1, 2], 'slow': 2,
       'extra_disks': {'kube': '128M'},
       'packages': ['containerd', 'runc', 'python3-grpcio', 'python3-protobuf', 'xfsprogs', 'socat',
                    'tar', 'lvm2', 'thin-provisioning-tools'],
       'modules': ['dm_mod', 'dm_thin_pool', 'dm_snapshot', 'xfs', 'loop']}
TIMEOUT = 2400
LONG = True
VARIANTS = {
    'kubernetes_witness': {
        'TITLE': 'On two servers and a witness, a claim of raftblk-pool outlasts its node.',
        'ARGS': {'witness': True}},
}

DATA = 'data-writer-0'


def restarts(cluster, node, last):
    cluster.say('the driver is killed and restarted, and the kubelet is restarted')
    for command in ('systemctl kill -s KILL raftblk-csi', 'systemctl restart raftblk-csi',
                    'systemctl restart kubelet'):
        count = "journalctl -u raftblk-csi -g 'has registered' -q | wc -l"
        before = node.run(count).out
        node.run(command, timeout=120)
        cluster.goes_on(last)
        cluster.wait(lambda: node.run(count).out != before, 'the registration')
    expect('who reaches the sockets', node.run(['stat', '-c', '%U %a', *_csi.SOCKETS]).out,
           'root 600\n' * 2)


def growth(cluster, node, last):
    cluster.kubectl(f'kubectl patch pvc {DATA} -p '
                    '\'{"spec": {"resources": {"requests": {"storage": "128Mi"}}}}\'')
    cluster.wait(lambda: cluster.call(f'{CLAIMS}/{DATA}')['status']['capacity']['storage'] in (
        '128Mi', str(128 << 20)), 'the claim to grow')

    def reported():
        found = re.search(rf'kubelet_volume_stats_capacity_bytes.*"{DATA}"\}} (\S+)',
                          _kube_node.metrics(node))
        return found and float(found[1]) > 100 << 20
    cluster.wait(reported, "the kubelet's figure for its filesystem")
    cluster.goes_on(last)
    status = cluster.call(f'{PODS}/writer-0')['status']['containerStatuses'][0]
    expect('restarts of the writer', status['restartCount'], 0)


def run_pod(cluster, name, node, spec):
    cluster.call(PODS, {'metadata': {'name': name},
                        'spec': {**spec, 'nodeName': node.name, 'restartPolicy': 'Never'}})


def await_success(cluster, name):
    def phase():
        return cluster.call(f'{PODS}/{name}')['status']['phase']
    cluster.wait(lambda: phase() in ('Succeeded', 'Failed'), f'the pod {name}')
    expect(f'the pod {name}', phase(), 'Succeeded')


def copies(cluster, node, last):
    cluster.say('claims from a snapshot and from the claim have the data; XFS is mounted')
    had = f'{last()} {node.name}'
    cluster.call(SNAPSHOTS, {
        'apiVersion': 'snapshot.storage.k8s.io/v1', 'kind': 'VolumeSnapshot',
        'metadata': {'name': 'monday'},
        'spec': {'volumeSnapshotClassName': 'raftblk',
                 'source': {'persistentVolumeClaimName': DATA}}})
    cluster.wait(lambda: cluster.sidecars.snapshots, 'the snapshot')
    monday = {'apiGroup': 'snapshot.storage.k8s.io', 'kind': 'VolumeSnapshot', 'name': 'monday'}
    cluster.call(CLAIMS, claim('small', '134M', dataSource=monday))
    cluster.wait(lambda: 'small' in cluster.sidecars.refused, 'the refusal of a smaller claim')
    cluster.call(f'{CLAIMS}/small', None, 'DELETE')
    for one in (claim('restored', '128Mi', dataSource=monday),
                claim('cloned', '128Mi',
                      dataSource={'kind': 'PersistentVolumeClaim', 'name': DATA}),
                claim('xfs', '300Mi', 'raftblk-xfs')):
        cluster.call(CLAIMS, one)
    run_pod(cluster, 'reader', cluster.other(node), pod_spec(
        f'grep -x "{had}" /restored/records && grep -x "{had}" /cloned/records && '
        'grep " /xfs xfs rw" /proc/mounts && echo >/xfs/file', 'restored', 'cloned', 'xfs'))
    await_success(cluster, 'reader')


def raw_for_many(cluster):
    cluster.say("a pod on each node writes to one raw claim, and reads the other one's block")
    cluster.call(CLAIMS, claim('raw', '8Mi', volumeMode='Block', accessModes=['ReadWriteMany']))
    for node in cluster.nodes:
        other = cluster.other(node)
        spec = pod_spec(f'echo $NODE | dd of=/dev/raw bs=4k seek={node.number} conv=sync,fsync; '
                        f'until dd if=/dev/raw bs=4k skip={other.number} count=1 iflag=direct | '
                        f'grep -q {other.name}; do sleep 2; done', 'raw')
        main = spec['containers'][0]
        main['volumeDevices'] = [{'name': main['volumeMounts'].pop()['name'],
                                  'devicePath': '/dev/raw'}]
        run_pod(cluster, f'raw-{node.name}', node, spec)
    for node in cluster.nodes:
        await_success(cluster, f'raw-{node.name}')


def delete(cluster, command, left):
    cluster.kubectl(f'kubectl delete --wait=false {command}')
    cluster.wait(lambda: len(cluster.call(VOLUMES)['items']) == left, 'the volumes to go')


def reboot(cluster, node, last):
    cluster.say(f'{node.name} reboots without a drain, and comes back with its pod')
    confirmed = last()
    node.reboot(timeout=300)
    _kube_node.start(node, cluster.plane)
    cluster.wait(lambda: not node.run('test -s /run/told/writer', check=False).rc, 'the pod')
    last = cluster.watch_writer(node)
    expect('the confirmed records are there', len(cluster.records(node)) > confirmed)
    _pool.await_whole(cluster.lab, node, 1)
    return last


def power_cut(cluster, node, last):
    cluster.say(f'{node.name} loses its power')
    node.kill()
    last = cluster.move_writer(node, last)
    node.start()
    _kube_node.start(node, cluster.plane)
    cluster.welcome_back(node)
    _pool.await_whole(cluster.lab, node, 1)
    return last


def cut(cluster, node, last):
    cluster.say(f'{node.name} is cut off, and its pod runs on')
    lab, new = cluster.lab, cluster.other(node)
    lab.allow(*_csi.LOST_SAYS)
    lab.partition([new.number, 3])
    _kube_node.plug(node, False)
    goes_on = cluster.move_writer(node, last)
    theirs = cluster.records(new).count(node.name)
    lab.heal()
    cluster.wait(lambda: 'failed' in node.run('cat /run/told/writer').out, 'its write to fail')
    cluster.goes_on(goes_on)
    _kube_node.plug(node, True)
    cluster.welcome_back(node)
    new.run('sync; echo 1 >/proc/sys/vm/drop_caches')
    expect(f'records of {node.name}', cluster.records(new).count(node.name), theirs)


def with_three_copies(cluster):
    cluster.follow_page()
    delete(cluster, '-f /usr/share/raftblk-csi/example.yaml', 0)
    node = cluster.start_writer()
    cluster.sidecars.csi = cluster.drivers[cluster.other(node)]
    last = cluster.watch_writer(node)
    restarts(cluster, node, last)
    growth(cluster, node, last)
    copies(cluster, node, last)
    raw_for_many(cluster)
    delete(cluster, 'pod/reader pod/raw-n1 pod/raw-n2 pvc/restored pvc/cloned pvc/xfs pvc/raw', 1)
    last = reboot(cluster, node, last)
    last = power_cut(cluster, node, last)
    cut(cluster, cluster.other(node), last)
    delete(cluster, f'statefulset/writer pvc/{DATA} volumesnapshot/monday', 0)
    _csi.expect_nothing_left(cluster.lab, list(cluster.lab))


def with_witness(cluster):
    """The page's example is left out, because its class names three copies."""
    cluster.type_in(commands('A first pod', PAGE)[:-1])
    node = cluster.start_writer('raftblk-pool')
    last = cluster.watch_writer(node)
    volume, = _pool.catalog(node)['volumes']
    expect('copies and witnesses', (volume['copies'], len(volume['witnesses'])), (2, 1))
    _pool.await_ok(cluster.lab, node)
    power_cut(cluster, node, last)
    delete(cluster, f'statefulset/writer pvc/{DATA}', 0)
    _csi.expect_nothing_left(cluster.lab, cluster.nodes)
    expect('logs on the witness', _pool.copies(cluster.lab.node(3)), [])


def run(lab, witness=False):
    with Cluster(lab, lab.say, witness) as cluster:
        cluster.start()
        (with_witness if witness else with_three_copies)(cluster)
    lab.kill()      # LVM would wait for a daemon that these machines lack
