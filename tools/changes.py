"""Finds the files of the change that is being tested, committed or not."""

import os
import subprocess
import sys

from source_check import ROOT, git

# A file takes about four processor seconds, so this many take two minutes on two cores.
RECENT_FILES = 60


def commit_named(name):
    """Returns its hash, or None."""
    try:
        return git("rev-parse", "--verify", "--quiet", f"{name}^{{commit}}")[0]
    except subprocess.CalledProcessError:
        return None


def base():
    """Returns the commit before the change, and how it was found."""
    if name := os.environ.get("FAULTLINE_BASE"):
        commit = commit_named(name) or sys.exit(f"FAULTLINE_BASE: this clone has no commit {name}")
        return commit, "which FAULTLINE_BASE names"

    if commit_named("origin/HEAD") and git("rev-list", "-1", "origin/HEAD..HEAD"):
        return git("merge-base", "origin/HEAD", "HEAD")[0], "where this branch has left origin's"

    # A new clone does not say which of its commits are new, and a change usually has several. So
    # this takes the last commit that has C++, and as many before it as fit.
    commits = git("rev-list", "--first-parent", "--max-count=200", "HEAD")
    if len(commits) == 1:
        return commits[0], "the only commit of this clone, so only uncommitted changes are known"
    chosen = commits[0]
    for commit in commits[1:]:
        if files_since(chosen, "HEAD") and len(files_since(commit, "HEAD")) > RECENT_FILES:
            return chosen, (
                f"which is as far back as {RECENT_FILES} files go. If the change begins earlier, "
                "name its parent in FAULTLINE_BASE"
            )
        chosen = commit
    return chosen, "because FAULTLINE_BASE names no other commit"


def files_since(*commits):
    """Returns the headers and sources that differ between two commits, or one and the files."""
    paths = "--", "*.cc", "*.h", ":!tests"
    names = git("diff", "--name-only", "--diff-filter=d", *commits, *paths)
    if len(commits) == 1:
        names += git("ls-files", "--others", "--exclude-standard", *paths)
    return {ROOT / name for name in names}
