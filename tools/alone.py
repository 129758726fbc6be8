"""Compiles each of our own sources separately, without generating code, to check that it includes
what it uses. A build with large units would not notice a missing include, because another
source may provide it. This also gives the warnings that such a build leaves out.

Most of the time goes into headers, so similar sources share a precompiled header. It has only what
each of them includes anyway, and so hides no missing include."""

import argparse
import dataclasses
import functools
import itertools
import pathlib
import re
import subprocess
import sys
import tempfile
import threading

import changes
import source_check

SHARERS_MIN = 3
AS_HEADER = ("-x", "c++-header", "-Wno-unused-const-variable", "-Wno-unused-function")


def alone(unit):
    """A unit for each source in `unit`."""
    command = [
        word
        for word in unit.command
        if not word.startswith(("-Wno-shadow", "-fsanitize", "-fno-sanitize"))
    ]
    return [
        dataclasses.replace(unit, file=source, sources=[source], command=command)
        for source in unit.sources
    ]


def headers_without_source(units):
    """Any other header is the first include of its source."""
    by_folder = {unit.file.parent: unit for unit in units}
    return [
        dataclasses.replace(
            unit, file=header, sources=[header], command=[*unit.command, *AS_HEADER]
        )
        for folder, unit in by_folder.items()
        for header in sorted(folder.glob("*.h"))
        if not header.with_suffix(".cc").exists()
    ]


def includes_of(file):
    """Returns those above the first condition, each with its quotes or brackets."""
    return re.findall(r"^#include (\S+)", file.read_text().split("\n#if")[0], re.M)


def with_inner(includes):
    return frozenset(includes).union(*map(inner_includes, includes))


@functools.cache
def inner_includes(include):
    """Returns all that a header of ours includes, also through others."""
    files = [source_check.ROOT / root / include.strip('"') for root in (".", "lib")]
    return with_inner([one for file in files if file.exists() for one in includes_of(file)])


def shareable(source):
    """A source also tests its own header, which must not see what only the source includes."""
    includes = includes_of(source)
    if includes and source.with_suffix(".h").exists():
        return inner_includes(includes[0])
    return with_inner(includes)


def groups_of(sources):
    """Yields sources with the headers that they share, first those for which it saves most."""
    left = {source: shareable(source) for source in sources}
    while True:
        groups = []
        for header in sorted(frozenset().union(*left.values())):
            users = [source for source, headers in left.items() if header in headers]
            if len(users) >= SHARERS_MIN:
                groups.append((users, frozenset.intersection(*map(left.get, users))))
        if not groups:
            return
        users, shared = max(groups, key=lambda one: (len(one[0]) - 1) * len(one[1]) ** 2)
        yield users, shared
        left = {source: headers for source, headers in left.items() if source not in users}


class SharedHeader:
    """It is compiled for its first user, and removed with the last reference to it."""

    def __init__(self, includes):
        self.includes = sorted(includes)
        self.lock = threading.Lock()
        self.folder = None
        self.options = []

    def options_for(self, command):
        with self.lock:
            if not self.folder:
                self.folder = tempfile.TemporaryDirectory()
                header = pathlib.Path(self.folder.name) / "shared.hpp"
                header.write_text("".join(f"#include {one}\n" for one in self.includes))
                words = [*command, "-fpch-instantiate-templates", header, "-o", f"{header}.pch"]
                # After an error each source goes without it, and shows the error itself.
                if subprocess.run(words, capture_output=True, check=False).returncode == 0:
                    self.options = ["-include-pch", f"{header}.pch"]
        return self.options


def shared_headers(units, wanted):
    headers = {}
    for unit in units:
        for _, neighbours in itertools.groupby(unit.sources, lambda source: source.parent):
            for sources, includes in groups_of([one for one in neighbours if one in wanted]):
                headers |= dict.fromkeys(sources, SharedHeader(includes))
    return headers


def check(headers, unit):
    header = headers.pop(unit.file, None)
    options = header.options_for(unit.command) if header else []
    run = subprocess.run(
        [*unit.command, *options, "-Werror", "-fsyntax-only", str(unit.file)],
        cwd=unit.directory,
        capture_output=True,
        text=True,
        check=False,
    )
    return run.returncode == 0, run.stderr


def only_changed(units):
    """Returns those of the units that test a changed file. A source tests its own header."""
    base, reason = changes.base()
    changed = changes.files_since(base)
    changed |= {file.with_suffix(".cc") for file in changed if file.suffix == ".h"}
    print(f"alone: the files that have changed since {base[:10]}, {reason}", flush=True)
    return [unit for unit in units if unit.file in changed]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--build", type=pathlib.Path, required=True, help="a configured build folder"
    )
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--changed", action="store_true", help="only the files of changes.py")
    options = parser.parse_args()
    together = list(source_check.units(options.build.resolve()))
    units = [single for unit in together for single in alone(unit)]
    units += headers_without_source(units)
    if options.changed:
        units = only_changed(units)
    version = (
        subprocess.run([units[0].command[0], "--version"], check=True, capture_output=True).stdout
        if units
        else b""
    )
    check_one = functools.partial(check, shared_headers(together, {unit.file for unit in units}))
    return 0 if source_check.check_all("alone", units, version, check_one, options.jobs) else 1


if __name__ == "__main__":
    sys.exit(main())
