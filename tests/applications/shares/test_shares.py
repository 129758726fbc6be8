"""Tests `app` and `init` with the share consumers of confluent-kafka, franz-go and Java."""

import json
import pathlib
import shutil
import sys
import tomllib

import pytest

from applications import runtimes
from applications.case import IN_AND_OUT, UNHURRIED
from applications.mistakes import app, found_no_failure
from support.program import ANY_STATUS, FAULTLINE, faultline

pytestmark = [pytest.mark.ci, pytest.mark.needs("supervisor")]
HERE = pathlib.Path(__file__).resolve().parent
CALLS = "--reads", "in", "--with", "http://api:80", "--writes", "api:POST /invoices"
SMALL = *UNHURRIED, "--jobs", 1, "--records", 24, "--settle", "10s"


@pytest.fixture
def worker(tmp_path):
    shutil.copy(HERE / "worker.py", tmp_path)
    return sys.executable, "worker.py"


@pytest.mark.parametrize("kills", [pytest.param(4, marks=pytest.mark.nightly), 5])
def test_kills_that_use_up_the_attempts_are_no_loss(kills, worker, tmp_path):
    kill = '[[fault]]\nat = "0s"\nkind = "kill"\nnode = "actor"\nwhen = "after ShareFetch"\n'
    (tmp_path / "kills.toml").write_text(
        f"""
        duration = "20s"
        topic = [{{ name = "in" }}, {{ name = "out" }}]
        [[program]]
        command = {json.dumps(worker)}
        reads = ["in"]
        writes = ["out"]
        records = 8
        settle = "5s"
        """
        + "".join(f"{kill}occurrence = {n + 1}\n" for n in range(kills))
    )
    text = faultline("run", "kills.toml", "--verbose", cwd=tmp_path).text
    assert ("1 exhausted by faults" in " ".join(text.split())) == (kills == 5), text


@pytest.mark.nightly(every=3)
def test_brokers_that_do_not_report_their_locks_are_refused(worker, tmp_path):
    broker = [str(FAULTLINE), "broker", "--data={{data}}", "--listen=0.0.0.0:9092", "--io=epoll"]
    (tmp_path / "foreign.toml").write_text(
        f"""
        like = "kafka-4"
        duration = "10s"
        topic = [{{ name = "in", replication = 1 }}, {{ name = "out", replication = 1 }}]
        cluster.brokers = 1
        cluster.program.command = {json.dumps(broker)[:-1]},
            "--set=advertised.listeners={{{{name}}}}:9092"]
        cluster.program.ready.port = 9092
        [[program]]
        command = {json.dumps(worker)}
        reads = ["in"]
        writes = ["out"]
        """
    )
    text = faultline("run", "foreign.toml", cwd=tmp_path, status=ANY_STATUS).text
    assert "Remove [cluster.program]" in " ".join(text.split()), text


def test_children_that_crash_use_up_the_attempts_themselves(worker, tmp_path):
    """The connection ends and the process goes on, as it does when a fault breaks a connection."""
    (tmp_path / "errors.toml").write_text(f"""
        duration = "40s"
        topic = [{{ name = "in" }}]
        [[program]]
        use = "http://api:80"
        [[program]]
        command = {json.dumps([*worker, "calls", "forks"])}
        reads = ["in"]
        writes = ["api:POST /invoices"]
        records = 8
        settle = "5s"
        [[fault]]
        at = "0s"
        kind = "lasting_error"
        node = "actor"
        when = "before HTTP write"
        for = "30s"
        """)
    text = faultline("run", "errors.toml", cwd=tmp_path, status=1).text
    assert "share.delivery.count.limit" in text, text


# A mistake, the options that show it, and the habits of a faulty and of a fixed worker.
PAIRS = [
    ("share-early-ack", "kill", "implicit early", "implicit"),
    ("share-early-ack", "kill", "implicit no-flush", ""),
    ("share-ack-after-failure", "error-response", "calls rejects", "calls releases"),
    ("share-delivery-limit", "lasting-error", "calls releases", "calls"),
]


@pytest.mark.nightly(every=3)
@pytest.mark.parametrize("mistake, faults, faulty, fixed", PAIRS)
def test_following_the_fix_removes_the_loss(mistake, faults, faulty, fixed, worker, tmp_path):
    options = *SMALL, *(CALLS if "calls" in faulty else IN_AND_OUT), "--faults", faults
    found = app(FAULTLINE, tmp_path, *options, "--", *worker, *faulty.split())
    assert found.get("failure", {}).get("mistake") == mistake, found["text"]
    assert "no-flush" in faulty or "worker.py:" in found["text"], found["text"]
    runs = found["failure"]["first_in_run"] + 1
    held = app(FAULTLINE, tmp_path, *options, "--runs", runs, "--", *worker, *fixed.split())
    assert found_no_failure(held), held["text"]


@pytest.mark.nightly(every=3)
def test_a_redelivery_breaks_exactly_once(worker, tmp_path):
    options = *SMALL, *IN_AND_OUT, "--faults", "kill", "--guarantee", "exactly-once"
    found = app(FAULTLINE, tmp_path, *options, "--", *worker)
    assert found["failure"]["mistake"] == "share-repeated-send", found["text"]


@pytest.mark.nightly(every=3)
def test_a_group_starts_at_the_end_only_if_the_program_sets_that(worker, tmp_path):
    for habits, status in ([], 0), (["latest"], 1):
        (tmp_path / "late.toml").write_text(f"""
            duration = "80s"
            topic = [{{ name = "in" }}, {{ name = "out" }}]
            [[program]]
            command = {json.dumps([*worker, *habits])}
            reads = ["in"]
            writes = ["out"]
            settle = "5s"
            [[fault]]
            at = "0s"
            kind = "kill"
            node = "actor"
            when = "before ShareFetch"
            restart_after = "70s"
            """)
        text = faultline("run", "late.toml", cwd=tmp_path, status=status).text
    assert "share.auto.offset.reset=earliest" in text


@pytest.mark.nightly(every=3)
def test_init_finds_the_topics_of_a_worker(worker, tmp_path):
    faultline("init", "--", *worker, cwd=tmp_path)
    file = tomllib.loads((tmp_path / "faultline.toml").read_text())
    (test,) = file["test"].values() if "test" in file else [file]
    assert (test["reads"], test["writes"]) == (["in"], ["out"])


@pytest.mark.nightly(every=7)
@pytest.mark.needs("go")
def test_a_worker_with_franz_go_holds_unless_it_accepts_early(tmp_path):
    shutil.copytree(HERE / "go", tmp_path, dirs_exist_ok=True)
    runtimes.build(tmp_path, "go", "mod", "tidy")
    runtimes.build(tmp_path, "go", "build")
    found = app(FAULTLINE, tmp_path, *IN_AND_OUT, "--", "./worker", "early")
    assert found["failure"]["mistake"] == "share-early-ack", found["text"]
    assert "client.FlushAcks" in found["text"]
    held = app(FAULTLINE, tmp_path, *IN_AND_OUT, "--", "./worker")
    assert held["status"] == 0, held["text"]


@pytest.mark.nightly(every=7)
def test_the_fixed_java_example_holds(tmp_path):
    """The faulty version runs with the page docs/guides/applications/share-groups.md."""
    command = runtimes.java_command(tmp_path, "applications/java", "Worker")
    options = *runtimes.BILLING, "--faults", "kill", "--settle", "10s"
    held = app(FAULTLINE, tmp_path, *options, "--", *command, "fixed")
    assert held["status"] == 0, held["text"]
