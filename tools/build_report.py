"""Says what the builds have cost, component by component, and how much of the compiler's profile
still fits the program.

It reads the notes that tools/timed leaves beside each object file. An object that came from ccache
has cost almost nothing, so only a build with an empty cache gives measurements that can be
compared.
"""

import argparse
import collections
import json
import pathlib
import re
import subprocess

# The hot functions are the fewest that together have this share of the profile's counts.
HOT_SHARE = 0.99
# The profile is stale if it fits a smaller share of them than this.
FITTING_SHARE_MIN = 0.9


def notes(build, suffix):
    """(source, target, text) for each object of the build that has a note with this suffix."""
    for entry in json.loads((build / "compile_commands.json").read_text()):
        output = re.search(r" -o (\S+)", entry["command"])[1]
        note = build / (output + suffix)
        if note.exists():
            yield (
                pathlib.Path(entry["file"]),
                re.search(r"CMakeFiles/([^/]+)\.dir/", output)[1],
                note.read_text(),
            )


def print_seconds(build):
    parts = {
        "libraries and programs": collections.Counter(),
        "tests": collections.Counter(),
        "fuzzers": collections.Counter(),
    }
    for _, target, text in notes(build, ".seconds"):
        name = target.removeprefix("faultline_")
        is_test = name.startswith("test_") or name in ("catch_main", "precompiled_test")
        part = (
            "tests"
            if is_test
            else "fuzzers"
            if name.startswith("fuzz_")
            else "libraries and programs"
        )
        parts[part][name] += sum(float(word.replace(",", ".")) for word in text.split()[-2:])
    for part, seconds in parts.items():
        if not seconds:
            continue
        print(f"\n{build.name}, {part}: {sum(seconds.values()):.0f} processor seconds")
        cells = [f"{spent:6.1f} {name:<25}" for name, spent in seconds.most_common()]
        for start in range(0, len(cells), 4):
            print("".join(cells[start : start + 4]).rstrip())


def hot_functions(profile):
    """(name, hash) of each. The name of a local function begins with that of its source and a
    semicolon."""
    listing = subprocess.run(
        ["llvm-profdata-22", "show", "--all-functions", "--counts", profile],
        check=True,
        capture_output=True,
        text=True,
    ).stdout
    records = re.findall(
        r"^  (\S*_Z\S+):\n +Hash: (\w+)\n.*\n +Block counts: \[(.*)\]", listing, re.MULTILINE
    )
    counts = collections.Counter(
        {
            (name, int(digest, 16)): sum(map(int, blocks.split(",")))
            for name, digest, blocks in records
        }
    )
    left = HOT_SHARE * sum(counts.values())
    for function, count in counts.most_common():
        if left <= 0:
            break
        left -= count
        yield function


def print_profile(build):
    used = re.search(r"-fprofile-use=(\S+)", (build / "compile_commands.json").read_text())
    if not used:
        return
    compiled = set()
    for source, _, text in notes(build, ".functions"):
        for name, digest in re.findall(r"^Funcname=(\S+), Hash=(\d+)", text, re.MULTILINE):
            compiled |= {(name, int(digest)), (f"{source.name};{name}", int(digest))}
    hot = list(hot_functions(build / used[1]))
    fitting = sum(function in compiled for function in hot)
    share = fitting / len(hot)
    print(
        f"\n{build.name}: the compiler's profile fits {fitting} of its {len(hot)} hot functions "
        f"({share:.0%})"
    )
    if share < FITTING_SHARE_MIN:
        print(
            "THE PROFILE IS STALE: the program is slower than it could be. `./dev profile` "
            "records a new one."
        )


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "builds",
        type=pathlib.Path,
        nargs="+",
        help="build folders; those that are not configured are skipped",
    )
    for build in parser.parse_args().builds:
        if (build / "compile_commands.json").exists():
            print_seconds(build)
            print_profile(build)


if __name__ == "__main__":
    main()
