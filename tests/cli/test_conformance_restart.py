"""`conformance` starts the brokers anew after a test without a verdict. If they do not start again,
the tests that are left have no verdict either."""

import fcntl
import json
import os
import shlex
import subprocess
from xml.etree import ElementTree

import pytest

from cli.agreement.conformance import BROKER
from cli.test_agreement import check_junit
from support.program import FAULTLINE, TIMEOUT

pytestmark = pytest.mark.ci

STARTING = "starting the brokers of b.toml\n"


def test_the_tests_after_a_failed_restart_have_no_verdict(folder):
    # The broker needs its licence to start, and soon stops responding.
    licence = folder / "licence"
    licence.touch()
    script = f"test -e {licence} || exit 1; {shlex.join(BROKER)} & sleep 3; kill -STOP $!; wait"
    (folder / "b.toml").write_text(f"""like = "kafka-4"
        topic = [{{ name = "orders" }}]
        producer = [{{ name = "writer" }}]
        cluster.brokers = 1
        cluster.program = {{ command = {json.dumps(["sh", "-c", script])}, ready.port = 9092 }}""")

    # stderr has room for one line, so the second start waits until this test reads it.
    reading, writing = os.pipe()
    room = fcntl.fcntl(writing, fcntl.F_SETPIPE_SZ, 1)
    os.write(writing, b"\n" * (room - len(STARTING)))
    words = FAULTLINE, "conformance", "b.toml", "--junit=j.xml", "--no-github"
    with (
        subprocess.Popen(words, stdout=subprocess.PIPE, stderr=writing, text=True) as process,
        open(reading) as errors,
    ):
        os.close(writing)
        try:
            assert any(line.startswith("no verdict") for line in process.stdout)
            licence.unlink()
            assert errors.read().count("anew") == 1
            rest = process.stdout.read()
            process.wait(TIMEOUT)
        finally:
            process.kill()

    # The first broker has stalled, which is a failure. No later test may count as passed.
    assert process.returncode == 1, rest
    assert "the remaining tests" in rest and "the brokers did not start again" in rest
    assert not any(line.startswith("passed") for line in rest.splitlines())
    assert "2 no verdict" in rest.splitlines()[-1]
    check_junit(folder / "j.xml", "failed")
    assert (
        ElementTree.parse("j.xml").find(".//testcase[@name='the remaining tests']/error")
        is not None
    )
