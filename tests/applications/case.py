"""What the tests of `faultline app` and `faultline init` share."""

import os
import sys
import textwrap
import time
import tomllib
from unittest import mock

from applications.mistakes import app, found_no_failure
from support import unprivileged
from support.program import FAULTLINE, InFolder

PYTHON = sys.executable
IN_AND_OUT = ("--reads", "in", "--writes", "out")
UNHURRIED = ("--budget", "10m")  # a busy machine must not end a search before its runs are made
NO_FAILURE = "no failure"  # in place of a status: see found_no_failure()


def await_true(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def install_store(case, name):
    """Installs a server that Debian lacks from conda-forge, so that `app` finds it during the test.
    Returns a Python that has its client."""
    from ecosystem import real_services  # Only nightly tests pay for this import.

    folder = real_services.HOME / f"clients-{name}"
    case.enterContext(real_services.install_store(name, folder))
    return folder / "venv/bin/python"


class AppCase(InFolder):
    def setUp(self):
        self.enterContext(unprivileged.ordinary_user(FAULTLINE))
        # A command that says `python3` must get the Python that has the clients.
        path = f"{os.path.dirname(PYTHON)}:{os.environ['PATH']}"
        self.enterContext(mock.patch.dict(os.environ, PATH=path))
        super().setUp()
        unprivileged.share_with_team(self.folder)

    def app(self, status, *arguments):
        result = app(FAULTLINE, self.folder, *UNHURRIED, *arguments)
        if status == NO_FAILURE:
            self.assertTrue(found_no_failure(result), result["text"])
        else:
            self.assertEqual(result["status"], status, result["text"])
        return result


class InProject(AppCase):
    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(textwrap.dedent(text).lstrip("\n"))

    def command(self, status, *words, folder="."):
        return self.call(status, *words, cwd=self.folder / folder)

    def draft(self, *options):
        """Returns: the text of the file with its comments unwrapped, and its one test."""
        text = self.command(0, "init", "--no-watch", "--print", *options, "--", "./run").stdout
        file = tomllib.loads(text)
        (test,) = file["test"].values() if "test" in file else [file]
        return text.replace("\n# ", " "), test
