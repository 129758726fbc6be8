"""The helper that runs Podman for the tests of the image."""

import os
import subprocess

import pytest

from containers.engine import Engine, namespaces_of

pytestmark = pytest.mark.ci


def test_commands_stay_in_the_namespace_that_the_service_has_left():
    script = "echo; read _; exec unshare --mount sh -c 'echo; read _'"
    command = "unshare", "--net", "--mount", "sh", "-c", script
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "bufsize": 0}
    with subprocess.Popen(command, **pipes) as service:
        service.stdout.readline()
        first = os.readlink(f"/proc/{service.pid}/ns/mnt")
        with namespaces_of(service.pid) as enter:
            service.stdin.write(b"\n")
            service.stdout.readline()
            assert Engine(enter).run("readlink", "/proc/self/ns/mnt").strip() == first
