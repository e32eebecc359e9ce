# SPDX-License-Identifier: GPL-2.0
"""The kernels the machines boot, and the initramfs that goes with each."""

import glob
import json
import os
import subprocess

from . import paths


class Kernel:
    """A folder below build/kernels: image, modules, kernel.json."""

    def __init__(self, folder):
        self.folder = folder
        with open(f'{folder}/kernel.json', encoding='ascii') as source:
            about = json.load(source)
        self.release = about['release']
        self.machine = about['machine']
        self.arch = about.get('arch')       # None: x86-64, like this machine
        self.debug = about['debug']
        self.finds_races = self.release.endswith('-kcsan')
        self.image = f'{folder}/{about["image"]}'

    @classmethod
    def stock(cls, release=None):
        """Debian's: what the module is built for, of this release, or of this suite.

        Those of other suites tests/kernel/newer has fetched, and 'arm64' tests/kernel/cross.
        """
        words = [f'{paths.VM}/fetch-kernel', '--print']
        for folder in glob.glob(f'{paths.TOP}/build/newer/{release}/root/lib/modules/*'):
            release = os.path.basename(folder)
        if release:
            words += ['--kernel', release]
        got = subprocess.run(words, check=True, text=True, stdout=subprocess.PIPE)
        return cls(got.stdout.strip())

    @classmethod
    def debugging(cls):
        """The one that tests/kernel/build-debug makes."""
        subprocess.run([f'{paths.TOP}/tests/kernel/build-debug'], check=True)
        return cls(os.path.join(paths.KERNELS, 'debug'))

    def initramfs(self, *options):
        got = subprocess.run(
            [f'{paths.VM}/guest/mkinitramfs{f"-{self.arch}" if self.arch else ""}', self.folder,
             *options],
            check=True, text=True, stdout=subprocess.PIPE)
        return got.stdout.strip()
