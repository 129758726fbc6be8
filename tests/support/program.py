"""The program under test, and the one way in which tests call it."""

import functools
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCENARIOS = ROOT / "scenarios"
CORPUS = ROOT / "checkers/corpus"
FAULTLINE = os.path.abspath(os.environ.get("FAULTLINE") or ROOT / "build/release/cli/faultline")
BUILD = pathlib.Path(FAULTLINE).parents[1]
DIST = pathlib.Path(os.environ.get("FAULTLINE_DIST") or ROOT / "build/dist").resolve()
ANY_STATUS = None
# In seconds. Only a test that fails waits this long.
TIMEOUT = 900


class Result(subprocess.CompletedProcess):
    @property
    def text(self):
        return self.stdout + self.stderr

    @property
    def json(self):
        return json.loads(self.stdout)


def faultline(*words, status=0, program=(FAULTLINE,), variables=None, **options):
    """Runs the program, and fails unless it ends with `status`. `variables` are added to the
    environment, and `options` are those of subprocess.run()."""
    defaults = {"text": True, "timeout": TIMEOUT, "env": os.environ | (variables or {})}
    if options.get("input") is None:
        defaults["stdin"] = subprocess.DEVNULL
    ran = subprocess.run(
        list(map(str, (*program, *words))), capture_output=True, **(defaults | options)
    )
    result = Result(ran.args, ran.returncode, ran.stdout, ran.stderr)
    if status not in (ANY_STATUS, ran.returncode):
        raise AssertionError(f"{ran.args}: status {ran.returncode}, not {status}\n{result.text}")
    return result


def dev(*words, root=ROOT, variables=None, **options):
    """Runs ./dev as a user would, without the choices of the test run around it."""
    own = {name: text for name, text in os.environ.items() if not name.startswith("FAULTLINE")}
    environment = own | (variables or {})
    return subprocess.run([root / "dev", *words], env=environment, check=True, **options)


def copy_sources(target):
    """Copies the files of this clone as they are now, without those that Git ignores."""
    words = "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"
    for name in subprocess.check_output(words, cwd=ROOT, text=True).split("\0"):
        if (ROOT / name).is_file():
            (target / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, target / name)


@functools.cache
def build_description():
    """Returns what cmake/Tests.cmake has written about the build, or None for a program that is
    not in its build folder."""
    file = BUILD / "build.json"
    return json.loads(file.read_text()) if file.exists() else None


class InFolder(unittest.TestCase):
    """Each test has an empty folder, in which call() runs the program."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, status, *words, **options):
        return faultline(*words, status=status, **({"cwd": self.folder} | options))
