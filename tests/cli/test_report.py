"""Tests the files of `--out`, `faultline report`,
`run report.html`, and what CI systems get."""

import json
import pathlib
import shlex
import shutil
from xml.etree import ElementTree

import pytest

from support.program import CORPUS, SCENARIOS, faultline

UNCLEAN = SCENARIOS / "replication/unclean-election.toml"
FOLDER = pathlib.Path("my out/unclean-election-seed-1")


@pytest.fixture(scope="module")
def found(tmp_path_factory):
    origin = tmp_path_factory.mktemp("found")
    call("run", UNCLEAN, "--no-shrink", "--out", "my out", cwd=origin)
    return origin


@pytest.fixture(autouse=True)
def with_a_report(found, folder):
    shutil.copytree(found, folder, dirs_exist_ok=True)


def call(*words, github="false", **options):
    return faultline(*words, variables={"GITHUB_ACTIONS": github}, **options)


def summary_of(*failure):
    return json.loads(call("report", *failure, "--format", "json").stdout)


def test_every_text_file_has_a_head():
    summary = json.loads((FOLDER / "report.json").read_text())
    assert "lost-write" in [finding["anomaly"] for finding in summary["findings"]]
    for name in (
        "report.txt",
        "timeline.txt",
        "events.txt",
        "trace.txt",
        "scenario.toml",
        "finding.dot",
    ):
        head = (FOLDER / name).read_text().split("\n\n")[0]
        for part in (
            "unclean-election",
            "unclean.leader.election.enable=true",
            summary["build"],
            "seed      1",
            "safety violated: lost-write",
            summary["command"],
        ):
            assert part in head, f"no {part!r} in {name}:\n{head}"
    assert "! power_loss of " in (FOLDER / "timeline.txt").read_text()
    assert (
        summary["hash"]
        in call(*shlex.split(summary["command"])[1:], "--json", "--no-shrink", cwd=FOLDER).stdout
    )


def test_a_mailed_report_replays_its_run():
    call("report", UNCLEAN, "--seed", "3", "--out", "mailed.html")
    page, summary = pathlib.Path("mailed.html").read_text(), summary_of("mailed.html")
    (seed,) = json.loads(call("run", "mailed.html", "--json").stdout)["seeds"]
    assert (seed["seed"], seed["hash"]) == (3, summary["hash"])
    assert "this run matches the report" in call("run", "mailed.html").stdout
    pathlib.Path("other.html").write_text(page.replace(summary["hash"], "0x0"))
    assert "does NOT match the report" in call("run", "other.html").stdout
    pathlib.Path("cut.html").write_text(page[:2000])
    for subcommand in ("run", "report"):
        assert (
            "cut.html: expected a whole report.html"
            in call(subcommand, "cut.html", status=2).stderr
        )


def test_all_formats_tell_the_same():
    for form, name in (("html", "report.html"), ("text", "report.txt"), ("json", "report.json")):
        assert call("report", FOLDER, "--format", form).stdout == (FOLDER / name).read_text(), form
    headline = summary_of(FOLDER)["headline"]
    junit = ElementTree.fromstring(call("report", FOLDER, "--format", "junit").stdout)
    assert junit.find(".//failure").get("message") == headline
    assert headline[:30] in "".join(
        ElementTree.fromstring(call("report", FOLDER, "--format", "svg").stdout).itertext()
    )
    call("report", FOLDER, "--format", "pdf", status=2)
    call("report", "nowhere", status=2)


def test_an_index_links_every_report():
    shutil.copytree(FOLDER, "my out/deeper/no #2")
    index = pathlib.Path(call("report", "my out").stdout.strip()).read_text()
    assert (
        'href="unclean-election-seed-1/report.html"' in index
        and 'href="deeper/no%20%232/report.html"' in index
    )
    assert len(summary_of("my out")) == 2


@pytest.mark.ci
def test_a_report_of_a_history_marks_its_witness():
    call("check", CORPUS, "--out", "corpus", "--junit", "corpus.xml")
    assert ElementTree.parse("corpus.xml").getroot().get("failures") == "0"
    invalid = [summary for summary in summary_of("corpus") if summary["anomaly"]]
    assert len(invalid) > 50
    for summary in invalid:
        told = " ".join(cause["text"] for cause in summary["explanation"]["chain"])
        for operation in summary["findings"][0]["operations"]:
            assert f"op {operation['op']}:" in told, summary
    assert "no scenario" in call("run", "corpus/list-G1c.edn", status=2).stderr


def test_ci_gets_what_the_exit_status_says():
    def verdicts(*words, status):
        done = call(*words, "--junit", "ci/junit.xml", status=status, github="true")
        cases = [
            [child.tag for child in case]
            for case in ElementTree.parse("ci/junit.xml").iter("testcase")
        ]
        assert sum(line.startswith("::error file=") for line in done.stderr.splitlines()) == sum(
            map(len, cases)
        ), done.stderr
        return cases

    assert verdicts("run", UNCLEAN, "--no-shrink", status=0) == [[], []]
    assert verdicts("run", UNCLEAN, "--no-shrink", "--set", "expect={}", status=1) == [["failure"]]
    assert verdicts("run", UNCLEAN, "--set", "fault=[]", status=1) == [[], ["failure"]]
    histories = [CORPUS / "list-G1c.edn", CORPUS / "list-G1c-valid.edn", "nowhere"]
    assert verdicts("check", *histories, status=2) == [["failure"], [], ["error"]]
    assert (
        "::error" not in call("check", histories[0], "--no-github", status=1, github="true").stderr
    )
    call("run", UNCLEAN, "--junit", "ci", status=2)


def test_the_report_of_a_share_group_has_the_life_of_the_wrong_record():
    history = CORPUS / "share-renewed.jsonl"
    text = faultline("check", history, "--out", "queue", status=1).stdout
    page = pathlib.Path("queue/report.html").read_text()
    summary = page.split('id="summary-data">')[1].split("</script>")[0]
    steps = json.loads(summary)["life"]["steps"]
    holds = [(it["who"], it["ending"], it["is_offending"]) for it in steps if it["ending"]]
    assert holds == [
        ("process 1", "its lock ran out at 0.181000 s", False),
        ("process 2", "ACCEPT succeeded at 0.155000 s", True),
    ]
    assert "<td>RENEW succeeded</td>" in page
    assert "process 1: RENEW succeeded" in text
    # No other format has these lines, and the rest of the history would be valid.
    faultline("convert", history, "--to", "jsonl", status=2)


def test_a_share_group_without_its_delivery_limit_gets_no_verdict():
    text = (CORPUS / "share-renewed.jsonl").read_text()
    pathlib.Path("queue.jsonl").write_text(text.replace('"delivery_limit":3,', ""))
    assert "delivery_limit" in faultline("check", "queue.jsonl", status=2).stderr
