"""Tests the Python driver as its user would: from a test file of their own, in a new process."""

import os
import pathlib
import re
import signal
import subprocess
import sys
import textwrap
import time
import zipfile

import pytest

from support.program import FAULTLINE, ROOT, TIMEOUT, faultline

PLUGIN = ROOT / "packaging/python"
VARIABLES = {
    "PYTHONPATH": str(PLUGIN),
    "FAULTLINE_PROGRAM": FAULTLINE,
    "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
}
PRELUDE = '''
import os, sys
from pytest_faultline import Driver, FaultlineError

SCENARIO = """
topic = [{ name = "orders" }]
producer = [{ name = "writer" }]
"""
# The checkers find this property broken in each run with a second send. The history has two lines
# for each send, and the final check makes one.
FRAGILE = SCENARIO + """
property = [{ name = "one send", command = "grep '\\\\"send\\\\"' | sed 1,4d" }]
"""
SEND = {"client": "writer", "topic": "orders"}
'''
MACHINE = """
from hypothesis import settings, strategies as st
from hypothesis.stateful import RuleBasedStateMachine, rule

class Machine(RuleBasedStateMachine):
    def __init__(self):
        super().__init__()
        self.cluster = Driver({scenario})
        with open("processes", "a") as file:
            print(open(f"/proc/self/task/{{os.getpid()}}/children").read(), file=file)

    @rule()
    def send(self):
        offset = self.cluster.do("send", **SEND).records[0]["offset"]
        assert offset < {limit}, f"the model allows no offset {{offset}}"

    @rule()
    def wait(self):
        self.cluster.do("wait", for_="1s")

TestMachine = Machine.TestCase
TestMachine.settings = settings(
    settings.get_profile("default"), deadline=None, max_examples=20, stateful_step_count=8
)
"""

pytestmark = pytest.mark.ci


def write(text):
    pathlib.Path("test_it.py").write_text(PRELUDE + textwrap.dedent(text))


def python(*words, status=0):
    return faultline(*words, program=(sys.executable, "-B"), variables=VARIABLES, status=status)


def run_pytest(*words, status):
    return python("-m", "pytest", "-p", "pytest_faultline.plugin", *words, status=status).stdout


def steps_shown(output):
    return re.findall(r"^E +state\.(\w+)\(", output, re.MULTILINE)


def path_after(label, output):
    return pathlib.Path(re.search(rf"^E +{label}: (\S+)", output, re.MULTILINE)[1])


def test_a_failed_assertion_is_shrunk_reported_once_and_replayed(folder):
    write(MACHINE.format(scenario="SCENARIO", limit=2))
    output = run_pytest(status=1)

    assert steps_shown(output) == ["send", "send", "send", "teardown"]
    assert len(re.findall(r"^E ", output, re.MULTILINE)) <= 10
    assert list(folder.rglob("report.html")) == [path_after("Report", output)]
    assert len(set((folder / "processes").read_text().split())) == 1
    replayed = faultline("run", path_after("Scenario", output), "--no-shrink", status=1)
    assert "the model allows no offset 2" in replayed.text
    # No experiment leaves out a step of a model.
    assert "needs all" not in faultline("why", path_after("Scenario", output)).text

    # Hypothesis's database has the example, so nothing needs to be generated.
    test = folder / "test_it.py"
    test.write_text(test.read_text().replace("max_examples=20", 'phases=["reuse"]'))
    assert steps_shown(run_pytest(status=1)) == steps_shown(output)


def test_a_finding_fails_a_machine_that_has_no_teardown(folder):
    write(MACHINE.format(scenario="FRAGILE", limit=100))
    output = run_pytest(status=1)

    assert re.search(r"GuaranteeBroken: .*one send", output)
    assert steps_shown(output) == ["send", "send", "teardown"]
    assert list(folder.rglob("report.html")) == [path_after("Report", output)]


def test_a_machine_passes_without_a_report_unless_no_example_checks_anything(folder):
    write(MACHINE.format(scenario="SCENARIO", limit=100))
    assert "1 passed" in run_pytest(status=0)
    assert not list(folder.rglob("report.html"))

    write(re.sub(r" +@rule\(\)\n +def send.*\n.*\n.*\n", "", MACHINE).format(scenario="SCENARIO"))
    output = run_pytest(status=1)
    assert re.search("FailedHealthCheck|Unsatisfiable", output)
    assert re.search("runTest: the machine has tested nothing: .*no record was ack", output)


def test_examples_without_a_verdict_are_counted_and_cannot_pass_alone(folder):
    write("""
        from hypothesis import given, settings, strategies as st

        @settings(deadline=None)
        @given(st.integers(0, 4))
        def test_some(number):
            with Driver(SCENARIO) as cluster:
                if number >= 2:
                    cluster.do("send", **SEND)

        @settings(deadline=None)
        @given(st.booleans())
        def test_none(has_run):
            if has_run:
                Driver(SCENARIO).finish()
    """)
    output = run_pytest(status=1)
    reason = r" \(commonest reason: .*no record was acknowledged"
    assert re.search("test_some: 2 of 5 examples had no verdict" + reason, output)
    assert re.search("test_none: the machine has tested nothing: .*" + reason, output)
    assert "1 failed, 1 passed" in output


def test_an_example_that_is_not_checked_is_counted_but_a_broken_check_is_an_error(folder):
    write("""
        from hypothesis import given, settings, strategies as st

        @settings(deadline=None)
        @given(st.booleans())
        def test_unchecked(is_checked):
            Driver(SCENARIO, set=[] if is_checked else "checks.log=false").do("send", **SEND)

        @settings(deadline=None)
        @given(st.booleans())
        def test_broken(is_broken):
            check = 'property = [{ name = "broken", command = "exit 7" }]' if is_broken else ""
            Driver(SCENARIO + check).do("send", **SEND)
    """)
    output = run_pytest(status=1)
    assert "test_unchecked: 1 of 2 examples had no verdict" in output
    assert "FAILED test_it.py::test_broken" in output and "1 failed, 1 passed" in output


def test_pytest_checks_a_run_that_the_test_has_not_finished(folder):
    write("""
        def test_forgets():
            cluster = Driver(FRAGILE)
            cluster.do("send", **SEND)
            cluster.do("send", **SEND)

        def test_tests_nothing():
            Driver(SCENARIO).do("wait", for_="1s")
    """)
    output = run_pytest(status=1)
    assert re.search(r"GuaranteeBroken: .*one send", output)
    assert "Faultline gave no verdict" in output and "2 failed" in output


def test_pytest_checks_a_run_that_a_fixture_has_not_finished(folder):
    write("""
        import pytest

        @pytest.fixture
        def returned():
            return Driver(FRAGILE)

        @pytest.fixture(scope="module")
        def shared():
            cluster = Driver(SCENARIO)
            yield cluster
            assert cluster.do("send", **SEND).records[0]["offset"] == 2

        @pytest.fixture
        def borrowed(request):
            return request.getfixturevalue("shared")

        def test_forgets(returned):
            returned.do("send", **SEND)
            returned.do("send", **SEND)

        @pytest.mark.parametrize("offset", [0, 1])
        def test_shares(borrowed, offset):
            assert borrowed.do("send", **SEND).records[0]["offset"] == offset
    """)
    output = run_pytest(status=1)
    assert re.search(r"GuaranteeBroken: .*one send", output)
    assert "teardown of test_forgets" in output and "3 passed, 1 error" in output


def test_a_wrong_step_is_named_and_the_run_goes_on_without_pytest_or_hypothesis(folder):
    write("""
        with Driver(SCENARIO) as cluster:
            name = cluster.start("send", **SEND)
            try:
                cluster.do("send", client="writer", topic="order")
            except FaultlineError as error:
                print(error)
            assert cluster.do("await", of=name).records[0]["offset"] == 0
        try:
            cluster.do("send", **SEND)
        except FaultlineError as error:
            print(error)
    """)
    # Without site-packages, neither can be imported.
    wrong, late = python("-S", "test_it.py").stdout.splitlines()
    assert wrong.startswith("step[1] (send): ") and "'orders'" in wrong
    assert late.startswith("This run has ended.")


def test_two_runs_at_once_do_not_share_a_cluster(folder):
    write("""
        with Driver(SCENARIO) as one, Driver(SCENARIO) as other:
            for cluster in (one, other, one):
                print(cluster.do("send", **SEND).records[0]["offset"])
    """)
    assert python("test_it.py").stdout.split() == ["0", "0", "1"]


def test_a_program_that_ends_is_an_error_with_its_words(folder):
    (folder / "mine").write_text("#!/bin/sh\necho out of order >&2\nexit 7\n")
    (folder / "mine").chmod(0o755)
    write('Driver(SCENARIO, program="mine")')
    assert "ended with status 7.\nout of order" in python("test_it.py", status=1).stderr


def descendants_of(pid):
    lists = pathlib.Path(f"/proc/{pid}/task").glob("*/children")
    children = [int(word) for each in lists for word in each.read_text().split()]
    return [*children, *(below for child in children for below in descendants_of(child))]


def is_running(pid):
    try:
        return "zombie" not in pathlib.Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return False


@pytest.mark.parametrize("is_real", [False, True], ids=["simulated", "real"])
def test_a_killed_test_leaves_no_process(folder, is_real):
    write(f"""
        cluster = Driver(SCENARIO, real={is_real})
        print(cluster.do("send", **SEND).kind, flush=True)
        cluster.do("wait", for_="1h") if {is_real} else sys.stdin.read()
    """)
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    words = sys.executable, "-B", "test_it.py"
    with subprocess.Popen(words, env=os.environ | VARIABLES, **pipes) as test:
        try:
            assert test.stdout.readline() == b"done\n"
            processes = descendants_of(test.pid)
        finally:
            test.send_signal(signal.SIGKILL)

    assert len(processes) >= (3 if is_real else 2)
    deadline = time.monotonic() + TIMEOUT
    while left := list(filter(is_running, processes)):
        assert time.monotonic() < deadline, left
        time.sleep(0.05)


def test_the_wheel_has_the_driver_and_its_types(folder):
    (folder / "bin").mkdir()
    (folder / "licenses").mkdir()
    for name in ("bin/faultline", "LICENSE"):
        (folder / name).touch()
    wheel = python(PLUGIN / "build.py", folder, "x86_64", "1.0", folder).stdout.splitlines()[0]
    with zipfile.ZipFile(wheel) as files:
        files.extractall("site")
    assert "hypothesis" not in re.findall(
        r"Requires-Dist: (\w+)", next(folder.glob("site/*/METADATA")).read_text()
    )

    write('offset: str = Driver(SCENARIO).do("send", **SEND).records[0]["offset"]')
    checked = faultline(
        *("-m", "mypy", "--strict", "test_it.py"),
        program=[sys.executable],
        variables={"PYTHONPATH": str(folder / "site")},
        status=1,
    )
    assert 'expression has type "int"' in checked.stdout and "Found 1 error" in checked.stdout
