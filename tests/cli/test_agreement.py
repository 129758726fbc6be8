"""The headline, the JSON, the JUnit file, the page and the exit status of a command say the same.

Each command with a verdict has a table of cases in agreement/. A new command fails a test here
until it has one, or is listed as having no verdict."""

import importlib
import json
import os
import pathlib
import re
import signal
import subprocess
import time
from xml.etree import ElementTree

import pytest

from cli.test_reference import commands
from support.program import FAULTLINE, TIMEOUT, faultline

TABLES = pathlib.Path(__file__).parent / "agreement"
WITHOUT_VERDICT = {
    "init",
    "drive",  # Its verdicts are in its responses: test_steps.py.
    "debug",
    "doctor",
    "report",
    "convert",
    "cluster",
    "broker",
    "zookeeper",
    "format",
    "key",
    "salvage",
    "stray",
    "recover",
    "config",
    "leaders",
    "reassign",
    "unregister",
    "quorum",
    "topic",
    "group",
    "transaction",
    "produce",
    "consume",
    "znode",
    "user",
    "acl",
    "quota",
    "reference",
    "help",
}
# The tests in applications/ cover `app`.
WITHOUT_TABLE = {"app"}

# For each outcome: its status, the element of JUnit that must show it, and the first words of a
# headline that belong to it alone.
OUTCOMES = {
    "passed": (0, None, "valid|healthy|passed"),
    "failed": (1, "failure", "failed|NOT as expected|safety violated:"),
    "tested-nothing": (1, "failure", "tested nothing"),
    "bad-input": (2, "error", "bad input"),
    "liveness-violated": (3, "failure", "liveness violated:"),
    "not-deterministic": (4, "error", "not deterministic"),
    "error": (5, "error", "error|crashed"),
    "no-verdict": (6, "error", "no verdict|unknown"),
    "interrupted": (130, "skipped", "interrupted"),
}


def table_of(name):
    return getattr(importlib.import_module(f"cli.agreement.{name}"), "CASES", {})


CASES = {
    file.stem: table for file in sorted(TABLES.glob("[a-z]*.py")) if (table := table_of(file.stem))
}


def parameter(name, case, *more):
    return pytest.param(
        case, *more, id=name, marks=pytest.mark.nightly if case.nightly else pytest.mark.ci
    )


def test_each_command_with_a_verdict_has_a_table():
    deciding = {
        " ".join(path)
        for path, text in commands()
        if path and path[0] not in WITHOUT_TABLE
        if "--junit" in text or (len(path) == 1 and path[0] not in WITHOUT_VERDICT)
    }
    assert {re.sub("[ -]", "_", command) for command in deciding} == set(CASES)
    for table in CASES.values():
        assert {"passed", "failed", "bad-input"} <= {case.outcome for case in table.values()}


def test_each_kind_of_outcome_has_a_case():
    cases = [case for table in CASES.values() for case in table.values() if not case.nightly]
    assert {case.outcome for case in cases} == set(OUTCOMES)
    # These two are about an input or an output, and not about what a page shows.
    assert {case.outcome for case in cases if case.has_page} == set(OUTCOMES) - {
        "bad-input",
        "error",
    }


def is_ready_for_signal(process, case, folder):
    if callable(case.interrupt_when):
        return case.interrupt_when(folder)
    if case.interrupt_when:
        return any(case.interrupt_when in (folder / name).read_text() for name in ("out", "err"))
    task = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}")
    caught = int(re.search(r"SigCgt:\s+(\w+)", (task / "status").read_text())[1], 16)
    return caught & 1 << signal.SIGTERM - 1 and (task / "children").read_text()


def end_of(case, request, folder, *options, stdout=None):
    """Runs the case in a new folder. Returns its status, its stdout and its stderr."""
    folder.mkdir()
    words = [FAULTLINE, *map(str, case.arguments(request, folder)), *options, "--no-github"]
    with open(folder / "out", "w") as out, open(folder / "err", "w") as err:
        streams = {"stdin": subprocess.DEVNULL, "stdout": stdout or out, "stderr": err}
        with subprocess.Popen(words, cwd=folder, **streams) as process:
            try:
                if case.outcome == "interrupted" or case.interrupt_when:
                    while process.poll() is None and not is_ready_for_signal(process, case, folder):
                        time.sleep(0.005)
                    process.terminate()
                process.wait(TIMEOUT)
            finally:
                process.kill()
    return process.returncode, (folder / "out").read_text(), (folder / "err").read_text()


def conclusion_in(text):
    # `check` prints an object for each file, and each has the conclusion of the command.
    result, _ = json.JSONDecoder().raw_decode(text)
    first = result[0] if isinstance(result, list) else result
    conclusion = first["conclusion"]
    assert first.get("exit_code", conclusion["exit_code"]) == conclusion["exit_code"]
    return conclusion


def check_junit(file, outcome):
    suite = ElementTree.parse(file).find("testsuite")
    counts = {tag: len(suite.findall(f"testcase/{tag}")) for tag in ("failure", "error", "skipped")}
    assert counts == {
        "failure": int(suite.get("failures")),
        "error": int(suite.get("errors")),
        "skipped": int(suite.get("skipped")),
    }
    element = OUTCOMES[outcome][1]
    assert counts[element] > 0 if element else int(suite.get("tests")) > counts["skipped"]
    if outcome in ("passed", "interrupted"):
        assert counts["failure"] == counts["error"] == 0


def check_headline(headline, outcome):
    assert headline
    for other, (_, _, words) in OUTCOMES.items():
        assert other == outcome or not re.match(rf"({words})(?!\w)", headline), headline


def without_numbers(text):
    return re.sub(r"(\d+(\.\d+)?)|(?<=seed)s|(?<=run)s|, so far valid", "", text)


def check_page(folder, outcome):
    # `run` writes no page if it has found nothing. `report` writes one for any run.
    if not any(folder.rglob("report.html")):
        faultline("report", "s.toml", "--out=made/report.html", cwd=folder)
    (page,) = folder.rglob("report.html")
    tone, verdict = re.search(r'<b class="verdict (\w+)">(.*?)</b>', page.read_text()).groups()
    assert (tone == "good") == (outcome == "passed")
    words = OUTCOMES[outcome][2].replace(":", "").split("|")
    assert verdict in words or (verdict, outcome) == ("invalid", "failed")
    faultline("report", page, "--format=junit", "--out", folder / "page.xml")
    check_junit(folder / "page.xml", outcome)


def cases_that(are_refused):
    return [
        parameter(f"{command}: {name}", case)
        for command, table in CASES.items()
        for name, case in table.items()
        if case.is_refused == are_refused
    ]


@pytest.mark.parametrize("case", cases_that(are_refused=True))
def test_a_refused_input_has_a_message_and_no_result(case, request, tmp_path):
    for name, options in ("json", ["--json", "--junit=j.xml"]), ("text", []):
        status, out, err = end_of(case, request, tmp_path / name, *options)
        assert (status, out) == (OUTCOMES[case.outcome][0], ""), err
        assert re.search(case.headline, err), err
    junit = tmp_path / "json/j.xml"
    assert not junit.exists() or junit.read_text() == ""


@pytest.mark.parametrize("case", cases_that(are_refused=False))
def test_all_outputs_agree(case, request, tmp_path):
    expected = OUTCOMES[case.outcome][0]
    page = ["--out=page"] if case.has_page else []
    status, out, err = end_of(case, request, tmp_path / "json", "--json", "--junit=j.xml", *page)
    assert status == expected, out + err
    conclusion = conclusion_in(out)
    assert (conclusion["outcome"], conclusion["exit_code"]) == (case.outcome, expected)
    assert bool(conclusion["reason"]) == (case.outcome != "passed")
    check_junit(tmp_path / "json/j.xml", case.outcome)
    check_headline(conclusion["headline"], case.outcome)
    assert re.match(case.headline, conclusion["headline"]), conclusion
    if case.has_page:
        check_page(tmp_path / "json", case.outcome)

    status, out, err = end_of(case, request, tmp_path / "text")
    assert status == expected, out + err
    # A command that has no result to print has its headline on stderr.
    lines = out.splitlines() or err.strip().splitlines()[-1:]
    headlines = [without_numbers(line) for line in (lines if case.streams else lines[:1])]
    if case.outcome == "interrupted":
        # How far the command has come differs between the two runs.
        assert any("interrupted" in line for line in headlines), out + err
    else:
        assert without_numbers(conclusion["headline"]) in headlines, out + err


def closed_pipe():
    reading, writing = os.pipe()
    os.close(reading)
    return open(writing, "w")


PASSING = [
    parameter(command, next(case for case in table.values() if case.outcome == "passed"))
    for command, table in CASES.items()
]


@pytest.mark.parametrize("case", PASSING)
def test_an_unwritten_junit_file_is_an_error(case, request, tmp_path):
    status, out, err = end_of(case, request, tmp_path / "full", "--json", "--junit=/dev/full")
    conclusion = conclusion_in(out)
    assert (status, conclusion["outcome"]) == (5, "error"), out + err
    assert conclusion["headline"].startswith("error: --junit")


@pytest.mark.parametrize("case", PASSING)
def test_an_unwritten_stdout_is_an_error(case, request, tmp_path):
    with open("/dev/full", "w") as full, closed_pipe() as closed:
        for name, stdout, options in ("full", full, ["--json"]), ("closed", closed, []):
            folder = tmp_path / name
            status, _, err = end_of(case, request, folder, *options, "--junit=j.xml", stdout=stdout)
            assert status == 5 and "stdout" in err, err
            check_junit(folder / "j.xml", "error")


def test_report_ends_with_5_if_its_output_is_not_written(folder):
    (folder / "reports").mkdir()
    assert "<skipped" in faultline("report", "reports", "--format=junit").stdout
    faultline("report", "reports", "--format=text", "--out=/dev/full", status=5)
    faultline("report", "reports", "--format=text", "--out=/dev/null/x", status=2)


@pytest.mark.parametrize(
    "words",
    [
        "run unclean-election --seeds=0",
        "run unclean-election --seeds=2..1",
        "hunt --runs=0",
        "hunt --budget=0s",
        "hunt merge",
        "known-bugs --seeds=0",
        "known-bugs --folder=.",
        "known-bugs --list --only=none",
        "shrink unclean-election --tries=0",
        "why unclean-election --branches=0",
    ],
)
def test_a_request_for_nothing_is_refused(words, folder):
    faultline(*words.split(), status=2)
