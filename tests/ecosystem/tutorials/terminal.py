"""The reader's terminal: one bash in a copy of the tree, whose `./dev` builds nothing.

The shell has a namespace of processes, so the servers that a page leaves running end with it.
"""

import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from ecosystem.fixture import expect, prepare

ROOT = Path(__file__).resolve().parents[3]
PROGRAM = "build/release/cli/faultline"
COMMAND_SECONDS = 1200
DEV = """#!/bin/sh
case $1 in
  faultline) shift ;;
  demo) exec examples/demo.sh build/release/cli/faultline build/demo ;;
  app | run | shrink | hunt) ;;
  *) echo "./dev $1 would build: skip it in tests/ecosystem/tutorials/pages.py"; exit 2 ;;
esac
exec faultline "$@"
"""


def copy_tree(root, clone, program):
    tracked = subprocess.check_output(["git", "ls-files", "-z"], cwd=root, text=True)
    for name in tracked.split("\0"):
        if (root / name).is_file():
            (clone / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(root / name, clone / name)

    (clone / "dev").write_text(DEV)
    (clone / "tmp").mkdir()
    (clone / PROGRAM).parent.mkdir(parents=True)
    (clone / PROGRAM).symlink_to(program)


class Terminal:
    def __init__(self, program, folder, downloads, root=ROOT):
        """Unless the page `downloads`, it gets a network of its own, where all ports are free."""
        self.clone, self.transcript = folder / "clone", folder / "transcript.txt"
        self._status = folder / "status"
        self._output_start = 0
        copy_tree(root, self.clone, program)

        unshare = ["unshare", "--pid", "--kill-child", "--mount-proc"]
        unshare += ["--map-root-user"] if os.geteuid() else []
        unshare += [] if downloads else ["--net"]
        prepare(*unshare, "true")

        # This Python has the clients, so it comes first, as in `./dev app`.
        first = f"{(self.clone / PROGRAM).parent}:{Path(sys.executable).parent}"
        environment = os.environ | {
            "PATH": f"{first}:{os.environ['PATH']}",
            "CLONE": str(self.clone),
            "STATUS_FILE": str(self._status),
            # A page's git command must not reach the repository around the copy.
            "GIT_CEILING_DIRECTORIES": str(folder),
        }
        environment.pop("PYTHONPATH", None)
        with open(self.transcript, "a") as transcript:
            self._shell = subprocess.Popen(
                [*unshare, "bash", "-o", "pipefail"],
                stdin=subprocess.PIPE,
                stdout=transcript,
                stderr=transcript,
                cwd=self.clone,
                env=environment,
                text=True,
            )
        if not downloads:
            self._type("ip link set lo up || exit")

    def close(self):
        self._shell.kill()
        self._shell.communicate()

    def _type(self, text):
        print(text, file=self._shell.stdin, flush=True)

    def note(self, line):
        with open(self.transcript, "a") as transcript:
            print(line, file=transcript)

    def run(self, command):
        """Returns the exit status. A path below /tmp becomes a path in the copy."""
        self.note(f"\n$ {command}")
        self._output_start = self.transcript.stat().st_size
        self._status.write_text("")
        private = command.replace(" /tmp/", ' "$CLONE"/tmp/')
        self._type(f'{{ {private}\n}} </dev/null; echo $? >"$STATUS_FILE"')

        deadline = time.monotonic() + COMMAND_SECONDS
        while not (status := self._status.read_text()):
            expect(self._shell.poll() is None, f"the shell has ended: see {self.transcript}")
            expect(time.monotonic() < deadline, f"`{command}` takes over {COMMAND_SECONDS} s")
            time.sleep(0.05)
        return int(status)

    def output(self):
        """What was printed since the last command began, also by jobs in the background."""
        return self.transcript.read_bytes()[self._output_start :].decode(errors="replace")
