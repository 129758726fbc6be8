"""Applies mutants.patch to a copy of the sources, and writes the patch anew from an edited copy.
See README.md.

  check    the patch applies, and has exactly the mutants of mutants.toml
  copy     bring build/written-mutants/ up to date: the whole tree, with the mutants
  edit     make build/mutants-edit/: the sources of the servers, with as many mutants as still
           apply
  refresh  write mutants.patch from build/mutants-edit/
"""

import argparse
import difflib
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PATCH = HERE / "mutants.patch"
COPY = ROOT / "build/written-mutants"
EDIT = ROOT / "build/mutants-edit"


def files_of_tree(*patterns):
    listed = subprocess.check_output(
        ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *patterns],
        cwd=ROOT,
        text=True,
    )
    return sorted({name for name in listed.split("\0") if (ROOT / name).is_file()})


def mutable_sources():
    return files_of_tree("lib/*.cc", "broker/*.cc", "zookeeper/*.cc")


def write_file(target, content):
    """A file that is unchanged keeps its time, so that it is not compiled again."""
    if target.exists() and target.read_bytes() == content:
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_bytes(content)


def mutate(folder):
    """Fills an empty folder outside any repository with the mutated sources. Returns: whether every
    hunk applied."""
    for name in mutable_sources():
        write_file(folder / name, (ROOT / name).read_bytes())
    applied = subprocess.run(
        ["git", "apply", "--unidiff-zero", "--reject", PATCH],
        cwd=folder,
        capture_output=True,
        text=True,
    )
    for line in applied.stderr.splitlines():
        if re.match(r"fatal|error: (?!while searching)", line):
            print(line, file=sys.stderr)
    return applied.returncode == 0


def mutate_or_exit(folder):
    if not mutate(folder):
        sys.exit(
            "tests/mutation/mutants.patch does not apply any more: tests/mutation/README.md says "
            "how to repair it"
        )


def check_names():
    listed = {
        name
        for names in tomllib.loads((HERE / "mutants.toml").read_text()).values()
        for name in names
    }
    planted = set(re.findall(r'\bmutant\("(\w+)"\)', PATCH.read_text()))
    if listed != planted:
        sys.exit(
            f"only in mutants.toml: {sorted(listed - planted)}; only in mutants.patch: "
            f"{sorted(planted - listed)}"
        )


def check():
    with tempfile.TemporaryDirectory() as scratch:
        mutate_or_exit(pathlib.Path(scratch))
    check_names()


def copy_with(folder, mutated, header):
    """Brings a copy of the tree up to date. `mutated` has the texts of the sources with mutants, by
    their names. They include `header`, a file beside this one."""
    include = f'#include "base/{header}"\n#line 1\n'
    sources = {name: (ROOT / name).read_bytes() for name in files_of_tree()}
    sources |= {name: (include + text).encode() for name, text in mutated.items()}
    sources[f"lib/base/{header}"] = (HERE / header).read_bytes()
    for name, content in sources.items():
        write_file(folder / name, content)
    for script in files_of_tree("dev", "tools/*"):
        shutil.copymode(ROOT / script, folder / script)
    # The build finds its sources by their folders, so a file that has left the tree must leave the
    # copy.
    for part in folder.iterdir():
        for file in part.rglob("*") if part.name != "build" else []:
            if file.is_file() and str(file.relative_to(folder)) not in sources:
                file.unlink()


def copy():
    with tempfile.TemporaryDirectory() as scratch:
        mutate_or_exit(pathlib.Path(scratch))
        texts = {name: (pathlib.Path(scratch) / name).read_text() for name in mutable_sources()}
    copy_with(COPY, {name: text for name, text in texts.items() if "mutant(" in text}, "mutant.h")


def edit():
    with tempfile.TemporaryDirectory() as scratch:
        mutate(pathlib.Path(scratch))
        shutil.rmtree(EDIT, ignore_errors=True)
        shutil.copytree(scratch, EDIT)
    for rejected in sorted(EDIT.rglob("*.rej")):
        print(f"does not apply: {rejected.relative_to(ROOT)}")
    print(f"edit the sources in {EDIT.relative_to(ROOT)}/, then run: ./dev mutants refresh")


def hunks(name, old, new):
    """A hunk has only as much context as it needs to fit in one location, so that edits of the
    lines around it are harmless."""

    def occurrences(lines):
        return sum(old[at : at + len(lines)] == lines for at in range(len(old)))

    changes = [
        one[1:]
        for one in difflib.SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
        if one[0] != "equal"
    ]
    for index, (begin, end, new_begin, new_end) in enumerate(changes):
        added = new[new_begin:new_end]
        if "mutant(" not in "".join(added):
            sys.exit(
                f"{name}:{begin + 1}: this change has no mutant(). Has the tree changed since "
                "`./dev mutants edit`?"
            )
        limit = changes[index + 1][0] if index + 1 < len(changes) else len(old)
        before = after = 0
        while occurrences(old[begin - before : end + after]) != 1:
            if end + after < limit:
                after += 1
            else:
                before += 1
        yield (
            f"@@ -{begin - before + 1},{before + end - begin + after} "
            f"+{new_begin - before + 1},{before + len(added) + after} @@\n"
        )
        for sign, lines in (
            (" ", old[begin - before : begin]),
            ("-", old[begin:end]),
            ("+", added),
            (" ", old[end : end + after]),
        ):
            yield from (sign + line for line in lines)


def refresh():
    if not EDIT.exists():
        sys.exit("there is nothing to refresh from: run `./dev mutants edit` first")
    lines = []
    for name in mutable_sources():
        edited = (EDIT / name).read_text() if (EDIT / name).exists() else ""
        if "mutant(" in edited:
            lines += [f"--- a/{name}\n", f"+++ b/{name}\n"]
            lines += hunks(
                name,
                (ROOT / name).read_text().splitlines(keepends=True),
                edited.splitlines(keepends=True),
            )
    PATCH.write_text("".join(lines))
    check()


if __name__ == "__main__":
    commands = {command.__name__: command for command in (check, copy, edit, refresh)}
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("command", choices=commands)
    commands[parser.parse_args().command]()
