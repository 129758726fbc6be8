"""Tests samples of the generated programs. Each verdict must be right, and no cause false."""

import concurrent.futures
import dataclasses
import subprocess
import threading

import pytest

from applications.generated import choices as of_kafka
from applications.generated import runner
from applications.generated.queues import recovery
from applications.generated.systems.choices import Choices
from support.program import FAULTLINE, faultline
from support.tiers import day_number

pytestmark = [pytest.mark.ci, pytest.mark.needs("go")]


def score(broker, count, *options):
    words = ["--program", FAULTLINE, "--broker", broker, "--count", str(count), "--misses", "0"]
    assert not runner.main([*words, *options])


def test_builds_in_one_folder_take_turns_and_rewrite_no_input(monkeypatch):
    schema = runner.build("nats").with_name("schema.sql")
    written, run, busy = schema.stat().st_mtime_ns, subprocess.run, threading.Lock()

    def run_alone(*arguments, **options):
        assert busy.acquire(blocking=False), "two builds use the folder at once"
        run(*arguments, **options)
        busy.release()

    monkeypatch.setattr(subprocess, "run", run_alone)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(runner.build, ["nats", "redis"]))
    assert schema.stat().st_mtime_ns == written


@pytest.mark.parametrize("broker, count", [("kafka", 4), ("nats", 2)])
def test_a_fixed_sample(broker, count):
    score(broker, count)


@pytest.mark.nightly(every=3)
@pytest.mark.parametrize(
    "broker, count", [("kafka", 8), ("nats", 4), ("redis", 4), ("rabbitmq", 1)]
)
def test_a_fresh_sample(broker, count):
    score(broker, count, "--seed", str(day_number()))


@pytest.mark.nightly(every=3)
def test_both_of_two_flaws_are_named():
    score("kafka", 2, "--faulty", "--two-flaws", "1")


@pytest.mark.nightly(every=3)
def test_flaws_that_need_two_faults_are_found():
    score("redis", 10, "--faulty", "--two-faults", "--misses", "1")


@pytest.mark.nightly(every=3)
def test_a_known_bug_of_librdkafka_breaks_no_check(folder):
    project = runner.build("systems").with_name("stopped-by-library.toml")
    project.write_text(Choices(("kafka",), "", 0, 3, 2, 10, True).project_file())
    options = "--faults", "storm", "--runs", 6, "--out", folder / "report", "--json"
    assert "5586" in str(faultline("app", "--file", project, *options).json["unchecked"])


@pytest.mark.nightly(every=3)
def test_a_storm_may_use_up_a_limit_of_deliveries(folder):
    choices = dataclasses.replace(
        recovery.sample(1, 1, "nats")[0], habit="limits deliveries", timer_ms=5_000
    )
    options = "--faults", "storm", "--runs", "1", "--settle", "3m"
    words = "app", "--json", "--out", folder / "report", *options, *choices.arguments()
    result = faultline(*words, cwd=runner.build("nats").parent, status=6).json
    assert result["verdict"] == "inconclusive" and "used up" in str(result["unchecked"])


@pytest.mark.nightly(every=3)
def test_an_early_commit_in_an_outage_is_no_ignored_error(folder):
    """It commits only the batches early that its timer ends."""
    choices = of_kafka.Choices(
        *("topic", "short", "age", "one", "earliest", "batch-size", "none", "topic", False),
        *("dead-letter", "skip", "before-on-timer", 1000, "at-least-once"),
    )
    words = "app", "--json", "--keep-going", "--out", folder / "report", *choices.arguments()
    result = faultline(*words, cwd=runner.build("kafka").parent, status=1).json
    assert runner.cause_of(choices, result, "kafka") == "right cause"
