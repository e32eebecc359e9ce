# SPDX-License-Identifier: GPL-2.0
"""Kubernetes on a pool of three machines.  n1 and n2 are its nodes, and n3 only keeps copies."""

import contextlib
import shlex

from rblab import paths
from rblab.lab import Together

import _csi
import _kube_node
import _pool
from _common import expect
from _kube_plane import ControlPlane, write
from _kube_sidecars import Sidecars, define_snapshots
from _page import commands
from client import kubelet_files

PAGE = 'kubernetes.md'
PODS = 'api/v1/namespaces/default/pods'
OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service'

# It goes on behind the last record.  /told is on its machine, and has what fsync has confirmed.
WRITER = '''n=$(tail -n 1 /data/records | cut -d " " -f 1)
while n=$((n + 1)); echo $n $NODE >>/data/records && sync /data/records; do
    echo $n >>/told/writer; sleep 0.5
done
echo failed >>/told/writer; exec sleep 99999'''


def claim(name, size, kind='raftblk', **more):
    return {'metadata': {'name': name}, 'spec': {
        'storageClassName': kind, 'accessModes': ['ReadWriteOnce'],
        'resources': {'requests': {'storage': size}}, **more}}


def pod_spec(script, *claims, **more):
    """Each claim is mounted under its name."""
    return {'terminationGracePeriodSeconds': 1,
            'volumes': [{'name': 'told', 'hostPath': {'path': '/run/told',
                                                      'type': 'DirectoryOrCreate'}},
                        *({'name': name, 'persistentVolumeClaim': {'claimName': name}}
                          for name in claims)],
            'containers': [{
                'name': 'main', 'image': _kube_node.IMAGE, 'command': ['sh', '-c', script],
                'env': [{'name': 'NODE',
                         'valueFrom': {'fieldRef': {'fieldPath': 'spec.nodeName'}}}],
                'volumeMounts': [{'name': name, 'mountPath': f'/{name}'}
                                 for name in ('told', *claims)]}], **more}


class Cluster(contextlib.ExitStack):
    """say: what tells the story.  witness: n3 is only that"""

    def __init__(self, lab, say, witness=False):
        super().__init__()
        self.lab, self.say, self.witness = lab, say, witness
        self.nodes = [lab.node(1), lab.node(2)]
        self.plane = self.enter_context(ControlPlane(lab))
        self.call = self.plane.call
        self.drivers, self.sidecars = {}, None
        self.push(self._report)

    def _report(self, kind, error, trace):
        if kind:
            for node in filter(lambda node: node.alive(), self.nodes):
                write(f'{node.folder}/journal', node.run('journalctl', timeout=300).out.encode(
                    'ascii', 'replace').decode())
            print(self.plane.kubectl('get', 'events', '--field-selector=type=Warning'))

    def form_pool(self):
        first, second, third = self.lab
        _pool.form_with_systemd(self.lab, first, second)
        if self.witness:
            _pool.add_witness(third, first)
        else:
            _pool.prepare(self.lab, [third])
            _pool.join(third, first)

    def start(self):
        """A running cluster and a pool, which is where the page begins."""
        self.form_pool()
        self.plane.start()
        define_snapshots(self.plane)
        for node in self.nodes:
            _kube_node.equip(node, self.plane)
        Together([lambda node=node: _kube_node.start(node, self.plane)
                  for node in self.nodes]).join()
        self.wait(lambda: all(map(self.is_ready, self.nodes)), 'the nodes')

    def install(self):
        """What the package does"""
        files = kubelet_files(f'{self.plane.programs}/kubelet')
        for node in self.nodes:
            _csi.install(node)
            node.run('systemctl enable --now raftblk-csi', timeout=120)
            self.drivers[node] = _csi.connect(node, files)
        self.wait(lambda: all(map(self.has_driver, self.nodes)), 'the kubelets to know the driver')

    def kubectl(self, command):
        self.say(f'# {command}')
        words = shlex.split(command.replace('/usr/share/raftblk-csi', f'{paths.TOP}/userspace/csi'))
        # Only two of the machines are nodes here.
        for line in self.plane.kubectl(*(one for one in words[1:] if one != 'n3')).splitlines():
            self.say(f'    {line}')

    def replace_sidecars(self):
        """Kubernetes has made their pods.  These go before a node would pull their images."""
        pods = 'api/v1/namespaces/raftblk/pods'
        self.wait(lambda: len(self.call(pods)['items']) == 2, "the sidecars' pods")
        self.plane.kubectl('scale', '-n', 'raftblk', 'deployment/sidecars', '--replicas=0')
        self.wait(lambda: not self.call(pods)['items'], 'them to go')
        self.sidecars = Sidecars(self.plane, self.drivers[self.nodes[0]])

    def type_in(self, lines):
        for _, command in lines:
            if command.startswith('apt install'):
                self.say(f'# {command}')
                self.install()
            else:
                self.kubectl(command)
            if command.endswith('manifest.yaml'):
                self.replace_sidecars()

    def follow_page(self):
        self.type_in(commands('A first pod', PAGE))
        node = self.wait(lambda: self.runs_on('hello'), 'the first pod')
        self.wait(lambda: self.read(node, 'starts'), 'its file')
        self.kubectl('kubectl get pod/hello pvc/hello')

    def wait(self, condition, what):
        def holds():
            if self.sidecars:
                self.sidecars.step()
            return condition()
        return self.lab.wait(holds, 100, what, every=2)

    def is_ready(self, node):
        said = self.call(f'api/v1/nodes/{node.name}').get('status', {}).get('conditions', [])
        return any(one['type'] == 'Ready' and one['status'] == 'True' for one in said)

    def has_driver(self, node):
        return self.call(f'apis/storage.k8s.io/v1/csinodes/{node.name}')['spec']['drivers']

    def other(self, node):
        return self.nodes[node is self.nodes[0]]

    def runs_on(self, name):
        pod = self.call(f'{PODS}/{name}')
        runs = pod and pod['status']['phase'] == 'Running'
        return self.lab.node(int(pod['spec']['nodeName'][1])) if runs else None

    def read(self, node, file):
        """Of the one claim that has such a file"""
        return node.run(f'cat /var/lib/kubelet/plugins/*/csi/raftblk/*/globalmount/{file}',
                        check=False).out

    def start_writer(self, kind='raftblk'):
        """Return the node of the StatefulSet's pod."""
        spec, labels = pod_spec(WRITER), {'app': 'writer'}
        spec['containers'][0]['volumeMounts'].append({'name': 'data', 'mountPath': '/data'})
        self.call('apis/apps/v1/namespaces/default/statefulsets', {
            'metadata': {'name': 'writer'},
            'spec': {'selector': {'matchLabels': labels},
                     'template': {'metadata': {'labels': labels}, 'spec': spec},
                     'volumeClaimTemplates': [claim('data', '32Mi', kind)]}})
        return self.wait(lambda: self.runs_on('writer-0'), 'the writer')

    def watch_writer(self, node):
        """Return a function for the last record that the host has heard to be confirmed."""
        told = node.spawn('exec tail -n 1 -F /run/told/writer')

        def last():
            word = ['0', *told.out.split('\n')[:-1]][-1]
            expect(f'the writer on {node.name} has had no error', word != 'failed')
            return int(word)
        self.goes_on(last)
        return last

    def goes_on(self, last):
        before = last()
        self.wait(lambda: last() > before + 5, 'more records')

    def move_writer(self, lost, confirmed):
        """As the page says.  Return the function of watch_writer() for its new node."""
        new = self.other(lost)
        self.sidecars.csi = self.drivers[new]
        self.kubectl(commands('When a node dies', PAGE)[0][1].replace('n2', lost.name))
        self.wait(lambda: self.runs_on('writer-0') is new, f'the writer on {new.name}')
        last = self.watch_writer(new)
        records = self.records(new)
        expect('who has written the last confirmed record', records[confirmed() - 1], lost.name)
        self.say(f'the pod on {new.name} has all {confirmed()} records that were confirmed')
        return last

    def records(self, node):
        """Who has written each one.  None is missing."""
        rows = [line.split() for line in self.read(node, 'records').split('\n')[:-1]]
        expect('the numbers', [int(row[0]) for row in rows], list(range(1, len(rows) + 1)))
        return [row[1] for row in rows]

    def welcome_back(self, node):
        """Its kubelet cleans up what the old pod has left."""
        self.wait(lambda: self.is_ready(node) and len(node.status()) == 1,
                  f'{node.name} to have no device')
        self.kubectl(commands('When a node dies', PAGE)[1][1].replace('n2', node.name))
