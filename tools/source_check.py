"""Shared code of the source checks: the list of sources, their compile commands, and a cache of
clean results.

Such a check takes seconds for each file, while preprocessing takes a fraction of a second. A file
is only looked at again when its preprocessed text, its flags or the check itself have changed, so
that linting after a small edit is quick. Clones share the cache, as they do with ccache: the path
of a clone does not matter.
"""

import concurrent.futures
import dataclasses
import hashlib
import json
import os
import pathlib
import re
import shlex
import subprocess
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent


@dataclasses.dataclass
class Unit:
    """What the compiler is given at once: a source, or a file that includes several."""

    file: pathlib.Path
    sources: list  # of ours, that are in it
    command: list  # the compiler and its flags, without the file, its output and a launcher
    directory: str


def plain(words):
    """A compiler's command without its output and without precompiled headers, which would hide
    that an include is missing."""
    kept, words = [], list(words)
    while not pathlib.Path(words[0]).name.startswith(("clang", "g++", "c++")):
        words.pop(0)
    while words:
        word = words.pop(0)
        if word in ("-o", "-c", "-MF", "-MT", "-include-pch"):
            words.pop(0)
        elif word != "-MD":
            kept.append(word)
    return kept


def git(*arguments):
    return subprocess.run(
        ["git", *arguments], cwd=ROOT, check=True, capture_output=True, text=True
    ).stdout.split()


def units(build, with_tests=False):
    """Those of a configured build folder that hold tracked sources."""
    ours = {
        ROOT / name
        for name in git("ls-files", "--cached", "--others", "--exclude-standard", "*.cc")
        if not name.startswith(("cmake/", "packaging/"))
        and (with_tests or not name.startswith("tests/"))
    }
    seen = set()
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = pathlib.Path(entry["file"])
        inside = [file]
        if file.parent.name == "Unity":
            inside = [
                pathlib.Path(name)
                for name in re.findall(r'^#include "(.*)"$', file.read_text(), re.MULTILINE)
            ]
        inside = [source for source in inside if source in ours and source not in seen]
        if inside:
            seen.update(inside)
            yield Unit(file, inside, plain(shlex.split(entry["command"])), entry["directory"])


def fingerprint(unit, salt):
    # -C keeps the comments: some of them silence a check.
    command = [*unit.command, "-E", "-C", str(unit.file)]
    text = subprocess.run(command, cwd=unit.directory, capture_output=True, check=False).stdout
    seen = shlex.join(unit.command).encode() + text
    return hashlib.sha256(salt + seen.replace(str(ROOT).encode(), b".")).hexdigest()


def check_all(name, looked_at, salt, check, jobs):
    """Calls check(unit) -> (whether it is clean, what to say of it) for each unit that was not
    found clean before.

    Prints what was found and a line at the end. Returns: whether all are clean.
    """
    memory = (
        pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
        / "faultline"
        / name
    )
    memory.mkdir(parents=True, exist_ok=True)

    def look(unit):
        stamp = memory / fingerprint(unit, salt)
        if stamp.exists():
            return True, ""
        clean, said = check(unit)
        if clean:
            stamp.touch()
        return clean, said

    started = time.monotonic()
    dirty = 0
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        for clean, said in pool.map(look, looked_at):
            if not clean:
                dirty += 1
                print(said, flush=True)
    sources = sum(len(unit.sources) for unit in looked_at)
    print(
        f"{name}: {sources} sources, {f'findings in {dirty} units' if dirty else 'clean'}, "
        f"{time.monotonic() - started:.0f} s"
    )
    return dirty == 0
