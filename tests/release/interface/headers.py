# SPDX-License-Identifier: GPL-2.0
"""What the compiler makes of the headers: structures, constants and exit codes."""

import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from tree import find, output

# All constants of these headers belong to the formats.
FORMATS = ('raftblk_*.h', 'wire*.h', 'msg.h', 'raftblk.h')
# So do these macros, whose headers have other things as well.
ELSEWHERE = ('RAFTBLK_TUNE_', 'RAFTBLK_CHUNK_')
MAY_GROW = re.compile(r'RAFTBLK_([A-Z]+_VERSION|(ACCESS|OP|WIRE_BODY|WIRE_CONTROL)_MAX|TUNE_ALL)')
# Something follows these directly, so they cannot grow at their end.
NOT_BODIES = ('raftblk_wire_header', 'raftblk_wire_health')

PRINT = r'''
#include <stdio.h>
static void text(const char *name, const char *value) { printf("%s = %s\n", name, value); }
static void number(const char *name, unsigned long long value)
{
    printf(value > 0xffffff ? "%s = %#llx\n" : "%s = %llu\n", name, value);
}
#define PRINT(x) _Generic((x), char *: text, default: number)(#x, x);
'''


def gcc(headers: list[Path], source: str, *words: str | Path) -> str:
    return output('gcc', '-std=gnu11', '-D_GNU_SOURCE', '-xc', '-', *words,
                  input=''.join(f'#include "{header}"\n' for header in headers) + source)


class Die:
    """An entry of the debugging information."""

    def __init__(self, tag: str) -> None:
        self.tag = tag
        self.attrs: dict[str, str] = {}
        self.children: list[Die] = []

    def number(self, name: str, default: int = 0) -> int:
        return int(self.attrs[name], 0) if name in self.attrs else default


class Types:
    """All types that some headers declare."""

    def __init__(self, headers: list[Path]) -> None:
        with tempfile.TemporaryDirectory() as tmp:
            gcc(headers, '', '-g', '-fno-eliminate-unused-debug-types', '-c', '-o', f'{tmp}/o')
            text = output('readelf', '--debug-dump=info', f'{tmp}/o')
        self.dies: dict[int, Die] = {}
        path: list[Die] = []
        for line in text.splitlines():
            if m := re.match(r' <(\d+)><(\w+)>: Abbrev Number: \d+ \(DW_TAG_(\w+)', line):
                self.dies[int(m[2], 16)] = die = Die(m[3])
                path[int(m[1]):] = [die]
                if len(path) > 1:
                    path[-2].children.append(die)
            elif m := re.match(r' +<\w+> +DW_AT_(\w+) *: (?:\(.*\): )?<?([^>]*)', line):
                path[-1].attrs[m[1]] = m[2].strip()

    def named(self, tag: str, prefix: str) -> Iterator[tuple[str, Die]]:
        for die in self.dies.values():
            if die.tag == tag and die.attrs.get('name', '').startswith(prefix) and die.children:
                yield die.attrs['name'], die

    def type_of(self, die: Die) -> Die:
        return self.dies[die.number('type')]

    def size(self, die: Die) -> int:
        if 'byte_size' in die.attrs:
            return die.number('byte_size')
        size = self.size(self.type_of(die))
        for dimension in die.children:
            size *= dimension.number('upper_bound', -1) + 1
        return size

    def fields(self, die: Die, prefix: str, base: int = 0) -> Iterator[str]:
        for field in die.children:
            name, kind = field.attrs.get('name'), self.type_of(field)
            offset = base + field.number('data_member_location')
            if name and not name.startswith('reserved'):
                yield f'{prefix}.{name} offset {offset} size {self.size(kind)}'
            if kind.tag in ('structure_type', 'union_type') and 'name' not in kind.attrs:
                yield from self.fields(kind, f'{prefix}.{name}' if name else prefix, offset)


def format_headers(tree: Path) -> list[Path]:
    return [path for pattern in FORMATS for path in find(tree, pattern)]


def structures(tree: Path) -> Iterator[str]:
    types = Types(format_headers(tree))
    for topic in ('disk', 'wire'):
        for name, die in types.named('structure_type', f'raftblk_{topic}_'):
            grows = topic == 'wire' and name not in NOT_BODIES
            yield f'{topic} {name} size {">=" if grows else "="} {types.size(die)}'
            yield from types.fields(die, f'{topic} {name}')


def constant_names(headers: list[Path], formats: list[Path]) -> Iterator[str]:
    """After the preprocessor, a name in capitals is being defined, or belongs to an enum."""
    in_format = False
    for line in gcc(headers, '', '-E', '-dD').splitlines():
        if m := re.match(r'# \d+ "(.*)"', line):
            in_format = Path(m[1]).resolve() in formats
            continue
        if m := re.match(r'#define (RAFTBLK_\w+_SECTOR)\(\w+\)', line):
            names = [f'{m[1]}(0)', f'{m[1]}(1)']
        elif line.startswith('#'):
            names = re.findall(r'^#define (RAFTBLK_\w+) \S', line)
        else:   # not the highest number of a netlink set, as in X_MAX = (__X_MAX - 1)
            names = re.findall(r'\bRAFTBLK_\w+\b(?! = \(__)', line) if in_format else []
        yield from (name for name in names if in_format or name.startswith(ELSEWHERE))


def constants(tree: Path) -> Iterator[str]:
    formats = format_headers(tree)
    headers = formats + [path for prefix in ELSEWHERE
                         for path in find(tree, '*.h', f'#define {prefix}')]
    prints = ''.join(f'PRINT({name})\n' for name in set(constant_names(headers, formats)))
    with tempfile.TemporaryDirectory() as tmp:
        gcc(headers, f'{PRINT}int main(void) {{ {prints} }}', '-o', f'{tmp}/print')
        for line in output(f'{tmp}/print').splitlines():
            name, _, value = line.split(' ', 2)
            yield f'constant {name} {">=" if MAY_GROW.fullmatch(name) else "="} {value}'


def exit_codes(tree: Path) -> Iterator[str]:
    for _, die in Types(find(tree, '*.h', 'enum exit_code {')).named('enumeration_type', 'exit_'):
        for code in die.children:
            yield f'command exit code {code.attrs["name"]} = {code.number("const_value")}'
