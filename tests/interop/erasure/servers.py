"""One server on a temporary directory, for the tests of what it erases. They use real files,
because the simulated disk has no links and no permissions."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from support import program
from support.program import ANY_STATUS, FAULTLINE

# Root ignores permissions unless it gives up these capabilities.
AS_USER = (
    ["setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-all"]
    if os.geteuid() == 0
    else []
)


def faultline(*words, stdin=None, before=()):
    command = *before, FAULTLINE
    return program.faultline(*words, program=command, input=stdin, status=ANY_STATUS, timeout=20)


def files_below(*folders):
    """Each path with its content and the time of its last change."""
    return {
        path: (path.is_file() and path.read_bytes(), path.is_file() and path.stat().st_mtime_ns)
        for folder in folders
        for path in folder.rglob("*")
    }


def contents_below(*folders):
    return {path: content for path, (content, _) in files_below(*folders).items()}


def holders(folder, text):
    """The files below `folder` that contain `text`."""
    found = []
    for parent, _, names in os.walk(folder):
        for path in (pathlib.Path(parent, name) for name in names):
            try:
                found += [path] if text.encode() in path.read_bytes() else []
            except FileNotFoundError:
                pass  # A running broker has just removed it.
    return found


class WithServer(unittest.TestCase):
    kind = "broker"

    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp(prefix="faultline-erasure-"))
        self.addCleanup(shutil.rmtree, self.root, ignore_errors=True)
        self.data = self.root / "data"
        self.directories = [self.data]
        self.process = None
        self.addCleanup(lambda: self.process and (self.process.kill(), self.process.communicate()))

    def command(self, kind=None):
        data = ",".join(map(str, self.directories))
        return [kind or self.kind, "--data", data, "--listen", "127.0.0.1:0"]

    def start(self, *settings, kind=None, before=()):
        options = [option for setting in settings for option in ("--set", setting)]
        with open(self.root / "log", "w") as log:
            self.process = subprocess.Popen(
                [*before, FAULTLINE, *self.command(kind), *options],
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
            )
        ready = re.search(r" ready on (\S+:\d+)", self.process.stdout.readline())
        self.assertIsNotNone(ready, self.log)
        self.address = ready[1]

    def stop(self):
        self.process.terminate()
        self.process.communicate(timeout=30)
        self.process = None

    @property
    def log(self):
        return (self.root / "log").read_text()

    def refusal(self, kind=None, before=()):
        """Returns the message of a start that must fail, and must leave each file as it was."""
        found = contents_below(*self.directories)
        done = faultline(*self.command(kind), before=before)
        self.assertNotEqual(done.returncode, 0)
        self.assertEqual(contents_below(*self.directories), found)
        self.assertNotRegex(done.stderr, "corrupt|empty (it|all|the|/)")
        return done.stderr

    def ask(self, *arguments, stdin=None):
        done = faultline(*arguments, "-b", self.address, stdin=stdin)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def fill(self, topic):
        self.ask("topic", "create", topic)
        self.ask("produce", topic, stdin=f"precious-{topic}\n")

    def read(self, topic):
        return self.ask("consume", topic, "--from", "earliest", "--exit-at-end")

    def make_orders(self):
        self.start()
        self.fill("orders")
        self.stop()

    def strays(self):
        done = faultline("stray", "list", "--json", "--data", self.command()[2])
        return {stray["was"]: stray for stray in json.loads(done.stdout)["strays"]}

    def put_back(self, backup):
        shutil.rmtree(self.data / "quorum")
        shutil.copytree(self.root / backup, self.data / "quorum")
