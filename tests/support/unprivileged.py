"""Users do not run `faultline app` as root, so its tests must not either."""

import contextlib
import functools
import os
import subprocess
import sys
import tempfile
from unittest import mock

USER, SECOND_GROUP = 54321, 54322  # No account has these ids.


@functools.cache
def can_leave_root(program):
    """Returns whether an ordinary user can run the tests at all."""
    check = ["sh", "-c", 'test -r "$0" && "$1" doctor && "$2" -V']
    check += [os.path.abspath(__file__), program, sys.executable]
    ids = {"user": USER, "group": USER, "extra_groups": [SECOND_GROUP]}
    try:
        return subprocess.run(check, capture_output=True, **ids).returncode == 0
    except OSError:
        return False


@contextlib.contextmanager
def ordinary_user(program):
    """Runs the body as an ordinary user with two groups. Only this process keeps root as its saved
    id: a program that it starts cannot return to it."""
    if os.geteuid() != 0 or not can_leave_root(program):
        yield
        return

    groups, group = os.getgroups(), os.getgid()
    os.setgroups([SECOND_GROUP])
    os.setresgid(USER, USER, USER)
    os.setresuid(USER, USER, 0)
    try:
        with mock.patch.dict(os.environ, HOME=tempfile.gettempdir()):
            yield
    finally:
        os.setresuid(0, 0, 0)
        os.setresgid(group, group, group)
        os.setgroups(groups)


def share_with_team(folder):
    """Gives the folder and its future files the user's second group, if there is one."""
    if SECOND_GROUP in os.getgroups():
        os.chown(folder, -1, SECOND_GROUP)
        os.chmod(folder, 0o2770)
