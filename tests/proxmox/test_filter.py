# SPDX-License-Identifier: GPL-2.0
"""The package's entry in LVM's global_filter, as the real LVM reads it."""

import pathlib
import re
import subprocess
import tempfile
import unittest

from storage import TOP

OURS = '"r|/dev/raftblk.*|"'
DEBIAN = 'devices {\n\t# global_filter = [ "a|.*|" ]\n}\n'
PROXMOX = DEBIAN + 'devices {\n\t global_filter=["r|/dev/zd.*|","r|/dev/rbd.*|"]\n}\n'


class Filter(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.main, self.local = self.folder / 'lvm.conf', self.folder / 'lvmlocal.conf'

    def type(self, *words, code=0):
        said = subprocess.run(words, text=True, capture_output=True, check=False, env={
            'PATH': '/usr/sbin:/usr/bin:/sbin:/bin', 'LVM_SYSTEM_DIR': str(self.folder)})
        self.assertEqual(bool(said.returncode), bool(code), said.stderr)
        return said

    def edit(self, verb, **how):
        return self.type(f'{TOP}/userspace/proxmox/lvm-filter', verb, **how)

    def in_force(self):
        said = self.type('lvm', 'lvmconfig', '--typeconfig', 'full', 'devices/global_filter')
        return said.stdout.strip().partition('=')[2].strip('[]')

    def test_other_entries_stay_and_the_file_comes_back(self):
        for text, others in (
                (DEBIAN, ''), (PROXMOX, ',"r|/dev/zd.*|","r|/dev/rbd.*|"'),
                (PROXMOX.replace('\n', '\r\n'), ',"r|/dev/zd.*|","r|/dev/rbd.*|"'),
                ('devices { global_filter = [\n"a|sda|", # mine\n"r|.*|" ] }', ',"a|sda|","r|.*|"'),
                ('devices { global_filter = [ ] }', '')):
            self.main.write_bytes(text.encode())
            self.main.chmod(0o640)
            for _ in range(2):
                self.edit('add')
            self.assertEqual(self.in_force(), OURS + others)
            for _ in range(2):
                self.edit('remove')
            self.assertEqual((self.main.read_bytes(), self.main.stat().st_mode & 0o777),
                             (text.encode(), 0o640))

    def test_each_form_of_a_filter_still_counts(self):
        for text in ("devices { global_filter = 'r|zd|' }",
                     "devices { global_filter = [ 'r|zd|' ] }",
                     'devices { global_filter = r|zd| }',
                     'devices { global_filter = "r|z\\"d|" }',
                     'devices { "global_filter" = "r|zd|" }',
                     'devices { global_filter # mine\n = # ZFS\n [ "r|zd|" ] }',
                     'devices/global_filter = "r|zd|"',
                     'devices { global_filter = ["r|old|"] }\ndevices { global_filter = "r|zd|" }',
                     'other { global_filter = ["r|no|"] }\ndevices { global_filter = ["r|zd|"] }'):
            with self.subTest(text):
                self.main.write_text(text)
                before = self.in_force()
                self.edit('add')
                self.assertEqual(self.in_force(), f'{OURS},{before}')
                self.edit('remove')
                self.assertEqual(self.in_force(), before)

    def test_a_filter_that_cannot_be_edited_stays(self):
        text = 'devices { dir = "/dev#" global_filter = "r|zd|" }'
        self.main.write_text(text)
        self.assertIn('by hand', self.edit('add', code=1).stderr)
        self.assertEqual(self.main.read_text(), text)

    def test_a_filter_that_our_section_hides_is_named(self):
        self.main.write_text(DEBIAN)
        self.edit('add')
        self.assertEqual(self.edit('add').stderr, '')
        self.main.write_text("devices { global_filter = 'r|zd|' }\n" + self.main.read_text())
        for command in re.findall(r"'(\S+) (remove|add)'", self.edit('add').stderr):
            self.type(*command)
        self.assertEqual(self.in_force(), f'{OURS},"r|zd|"')

    def test_the_local_file_overrides(self):
        self.main.write_text(PROXMOX)
        self.local.write_text('devices {\nglobal_filter = "r|loop|"\n}\n')
        self.edit('add')
        self.assertEqual((self.in_force(), self.main.read_text()), (f'{OURS},"r|loop|"', PROXMOX))
        self.edit('remove')
        self.assertEqual(self.in_force(), '"r|loop|"')

    def test_an_entry_that_accepts_all_is_named(self):
        self.main.write_text('devices { global_filter = ["a|.*|"] }')
        self.assertIn('accepts all devices', self.edit('add').stderr)

    def test_a_broken_file_stays(self):
        self.main.write_text('devices { global_filter = [')
        self.assertIn('stays as it is', self.edit('add', code=1).stderr)
        self.assertEqual(self.main.read_text(), 'devices { global_filter = [')
