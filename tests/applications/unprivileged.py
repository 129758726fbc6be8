"""Users do not run `faultline app` as root, so its tests must not either."""

import os
import subprocess
import sys
import tempfile

USER, SECOND_GROUP = 54321, 54322  # No account has these ids.


def leave_root(program):
    """Goes on as an ordinary user with two groups, if that user can run the tests at all."""
    if os.geteuid() != 0:
        return
    check = ["sh", "-c", 'test -r "$0" && "$1" doctor', os.path.abspath(__file__), program]
    ids = {"user": USER, "group": USER, "extra_groups": [SECOND_GROUP]}
    try:
        subprocess.run(check, capture_output=True, check=True, **ids)
    except (OSError, subprocess.CalledProcessError):
        print("The tests run as root, because no other user can run them here.", file=sys.stderr)
        return

    os.setgroups([SECOND_GROUP])
    os.setgid(USER)
    os.setuid(USER)
    os.environ["HOME"] = tempfile.gettempdir()


def share_with_team(folder):
    """Gives the folder and its future files the user's second group, if there is one."""
    if SECOND_GROUP in os.getgroups():
        os.chown(folder, -1, SECOND_GROUP)
        os.chmod(folder, 0o2770)
