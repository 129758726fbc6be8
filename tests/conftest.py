"""The fixtures of all Python tests, and the hooks that select their tier."""

import os
import subprocess
import sys

import pytest

from support import program

pytest_plugins = ("support.tiers", "support.ctest_list")
# CTest sets this for our own pytest. One that a test starts needs its plugins, as for a user.
os.environ.pop("PYTEST_DISABLE_PLUGIN_AUTOLOAD", None)
# A program that a test starts as `python3` needs the same libraries, also without ./dev.
os.environ["PATH"] = os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """An empty folder, which is the working directory of the test."""
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture(scope="session")
def release():
    """Makes the artifacts in build/dist, unless FAULTLINE_DIST names ready ones."""
    if "FAULTLINE_DIST" not in os.environ:
        program.dev("release", "--arch", "aarch64")
        program.dev("release", "--for-tests")


@pytest.fixture(scope="session")
def debian_package():
    """Makes the package in build/package, unless FAULTLINE_PACKAGE names a ready one."""
    if "FAULTLINE_PACKAGE" not in os.environ:
        made = program.dev("package", "--for-tests", stdout=subprocess.PIPE, text=True)
        os.environ["FAULTLINE_PACKAGE"] = made.stdout.splitlines()[-1]
