"""Finds the files that were added after the release 0.1.0. They get stricter checks than the older
files, which get no pass of typing or lint.

A file that was moved, or split off an older one, is not new. Git's own detection of renames misses
a split, because it compares with the whole of the older file. So this compares lines."""

import collections
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
# The full hash of the release stands in this file.
RELEASE_FILE = ROOT / "tools/release-commit"
# These hold data, such as the examples of the release.
DATA_FOLDERS = ("checkers/corpus/", "tests/testdata/")
# Shorter lines, such as a closing bracket, stand in every file.
LINE_LENGTH_MIN = 8


def git(*words: str) -> str:
    return subprocess.check_output(["git", *words], cwd=ROOT, text=True, errors="replace")


def release() -> str:
    commit = RELEASE_FILE.read_text().strip()
    if subprocess.run(["git", "cat-file", "-e", commit], cwd=ROOT, check=False).returncode != 0:
        sys.exit(f"this clone lacks the release, commit {commit}: run `git fetch --unshallow`")
    return commit


def telling_lines(lines: list[str]) -> collections.Counter[str]:
    return collections.Counter(
        line for line in map(str.strip, lines) if len(line) >= LINE_LENGTH_MIN
    )


def lines_removed_since(commit: str, suffix: str) -> collections.Counter[str]:
    pattern = ["*.cc", "*.h"] if suffix in (".cc", ".h") else [f"*{suffix}"]
    patch = git("diff", "--no-renames", "--diff-filter=DM", "--unified=0", commit, "--", *pattern)
    return telling_lines([line[1:] for line in patch.splitlines() if line.startswith("-")])


def new_files(*suffixes: str) -> list[Path]:
    """Returns the new files with one of the suffixes, committed or not."""
    commit = release()
    released = set(git("ls-tree", "-rz", "--name-only", commit).split("\0"))
    names = git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    added = [
        ROOT / name
        for name in sorted(set(names) - released)
        if name.endswith(suffixes) and not name.startswith(DATA_FOLDERS) and (ROOT / name).exists()
    ]
    removed = {one: lines_removed_since(commit, one) for one in {file.suffix for file in added}}

    def is_moved(file: Path) -> bool:
        lines = telling_lines(file.read_text(errors="replace").splitlines())
        return 2 * (lines & removed[file.suffix]).total() > lines.total()

    return [file for file in added if not is_moved(file)]


def is_test(file: Path) -> bool:
    return bool({"test", "tests"} & set(file.relative_to(ROOT).parts))
