# SPDX-License-Identifier: GPL-2.0
"""The control plane of Kubernetes.  It runs on the host, and listens only on loopback."""

import base64
import contextlib
import http.client
import json
import os
import secrets
import socket
import ssl
import subprocess

from rblab import paths

SERVER = '10.0.2.100'       # where the machines find the API server


def free_port():
    with socket.create_server(('127.0.0.1', 0)) as sock:
        return sock.getsockname()[1]


def write(path, content):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, 'w', encoding='ascii') as out:
        out.write(content if isinstance(content, str) else json.dumps(content))


def programs():
    return subprocess.run(f'{paths.VM}/fetch-kubernetes', check=True, text=True,
                          stdout=subprocess.PIPE).stdout.strip()


class ControlPlane(contextlib.ExitStack):
    """etcd, API server, controller manager and scheduler.  They end with the context."""

    def __init__(self, lab):
        super().__init__()
        self.lab = lab
        self.programs = programs()
        self.folder = f'{lab.state}/kube'
        self.port = free_port()
        self.token = secrets.token_hex(16)

    def _spawn(self, name, *words):
        """It also ends if this process is killed."""
        log = self.enter_context(open(f'{self.folder}/{name}.log', 'wb'))
        process = self.enter_context(subprocess.Popen(
            ['/usr/bin/setpriv', '--pdeathsig', 'KILL', f'{self.programs}/{name}', *words],
            cwd=self.folder, env={}, stdout=log, stderr=log))
        self.callback(process.kill)

    def kubeconfig(self, address):
        with open(f'{self.folder}/cert.pem', 'rb') as source:
            authority = base64.b64encode(source.read()).decode()
        return {'apiVersion': 'v1', 'kind': 'Config', 'current-context': 'lab',
                'clusters': [{'name': 'lab', 'cluster': {
                    'server': f'https://{address}', 'certificate-authority-data': authority}}],
                'users': [{'name': 'lab', 'user': {'token': self.token}}],
                'contexts': [{'name': 'lab', 'context': {'cluster': 'lab', 'user': 'lab'}}]}

    def start(self):
        os.mkdir(self.folder, 0o700)
        write(f'{self.folder}/tokens', f'{self.token},lab,lab,system:masters\n')
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj',
                        '/CN=lab', '-addext', f'subjectAltName=IP:127.0.0.1,IP:{SERVER}',
                        '-keyout', 'key.pem', '-out', 'cert.pem'],
                       cwd=self.folder, check=True, capture_output=True)
        write(f'{self.folder}/kubeconfig', self.kubeconfig(f'127.0.0.1:{self.port}'))
        # Each user of the host could use a port of etcd, so it gets sockets in the folder.
        client, peer = 'unix://localhost:1', 'unix://localhost:2'
        self._spawn('etcd', f'--listen-client-urls={client}', f'--advertise-client-urls={client}',
                    f'--listen-peer-urls={peer}', f'--initial-advertise-peer-urls={peer}',
                    f'--initial-cluster=default={peer}')
        self._spawn('kube-apiserver', f'--etcd-servers={client}', '--bind-address=127.0.0.1',
                    '--advertise-address=127.0.0.1', f'--secure-port={self.port}',
                    '--endpoint-reconciler-type=none', '--service-cluster-ip-range=10.96.0.0/24',
                    '--tls-cert-file=cert.pem', '--tls-private-key-file=key.pem',
                    '--token-auth-file=tokens', '--authorization-mode=RBAC',
                    '--service-account-issuer=lab', '--service-account-key-file=key.pem',
                    '--service-account-signing-key-file=key.pem',
                    '--disable-admission-plugins=ServiceAccount')
        self.lab.wait(self._is_ready, 60, 'the API server', every=1)
        common = ['--kubeconfig=kubeconfig', '--secure-port=0', '--leader-elect=false']
        self._spawn('kube-controller-manager', *common, f'--flex-volume-plugin-dir={self.folder}')
        self._spawn('kube-scheduler', *common)

    def _is_ready(self):
        with contextlib.suppress(OSError):
            return self.call('api/v1/namespaces/default')
        return None

    def call(self, path, body=None, method=None, token=None):
        """The answer of the API server, or {} if there is no such thing."""
        kind = 'application/merge-patch+json' if method == 'PATCH' else 'application/json'
        trust = ssl.create_default_context(cafile=f'{self.folder}/cert.pem')
        with contextlib.closing(http.client.HTTPSConnection(
                '127.0.0.1', self.port, timeout=300, context=trust)) as connection:
            connection.request(method or ('POST' if body else 'GET'), f'/{path}',
                               body and json.dumps(body),
                               {'Authorization': f'Bearer {token or self.token}',
                                'Content-Type': kind})
            answer = connection.getresponse()
            text = answer.read().decode()
        if answer.status >= 400 and (answer.status != 404 or body):
            raise OSError(f'{path}: {answer.status}: {text}')
        return json.loads(text) if answer.status < 400 else {}

    def kubectl(self, *words):
        """Return what it prints."""
        done = subprocess.run([f'{self.programs}/kubectl', '--kubeconfig=kubeconfig', *words],
                              cwd=self.folder, env={'HOME': self.folder}, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode:
            raise OSError(f'kubectl {" ".join(words)}: {done.stdout}')
        return done.stdout
