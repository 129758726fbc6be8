"""Tests the faults that depend on what happens meanwhile, each with a faulty and a fixed
program."""

import pathlib

import pytest

from applications.case import PYTHON, AppCase
from applications.mistakes import app
from support.program import FAULTLINE

SCRIPT = pathlib.Path(__file__).resolve().with_name("timing_worker.py")
CHARGES = ("--with", "http://pay:80", "--writes", "pay:POST /charges")
PRINTS = ("--reads", "in", "--writes", "-")
CLAIMS = ("--with", "redis", "--reads", "redis:in", *CHARGES, "--instances", 2, "--records", 24)
CLAIMS += ("--guarantee", "exactly-once", "--faults", "pause")
STOPS = ("--reads", "in", *CHARGES, "--faults", "sigterm,kill,lost-response")


class Timing(AppCase):
    def search(self, status, name, version, *options):
        command = ("--settle", "5m", "--", PYTHON, SCRIPT, name, version)
        result = app(FAULTLINE, self.folder, *options, *command)
        self.assertEqual(result["status"], status, result["text"])
        return result | {"text": " ".join(result["text"].split())}

    def tell_apart(self, name, fault, *options):
        """Returns the results of the faulty version and of the fixed one."""
        failed = self.search(1, name, "faulty", *options)
        self.assertIn(fault, failed["text"])
        self.call(1, "run", failed["failure"]["report"], "--allow-commands")
        return failed, self.search(0, name, "fixed", *options)


@pytest.mark.ci
class Quick(Timing):
    def test_a_late_error_reorders_a_producer_without_idempotence(self):
        options = ("--writes", "out", "--ordered", "--faults", "error-response", "--runs", 2)
        _, held = self.tell_apart("pipelines", "with a delay of", *options)
        self.assertNotIn("a late error", held["text"])

    def test_a_pause_lasts_until_another_instance_has_claimed_the_work(self):
        _, held = self.tell_apart("claims", "paused until a takeover", *CLAIMS, "--runs", 5)
        self.assertNotIn("a takeover", held["text"])


@pytest.mark.nightly(every=3)
class Slow(Timing):
    def test_a_late_error_shows_that_only_the_last_call_is_awaited(self):
        options = ("--reads", "in", *CHARGES, "--faults", "error-response")
        self.tell_apart("awaits_last", "with a delay of", *options)

    def test_a_pause_without_a_takeover_is_not_counted(self):
        result = self.search(0, "claims_tomorrow", "faulty", *CLAIMS, "--runs", 5)
        self.assertRegex(result["text"], "a takeover before HTTP write, because .* within 360 s")

    def test_duplicates_after_sigterm_are_a_warning_with_and_without_batches(self):
        for options in ((), ("--no-batching",)):
            kinds = self.search(0, "stops", "faulty", *STOPS, *options)["faults"]
            warned = {name for name, kind in kinds.items() if "stop-duplicates" in kind["warnings"]}
            self.assertEqual(warned - {"storm"}, {"sigterm"})
        self.tell_apart("stops", "after a mere SIGTERM", *STOPS, "--fail-on", "stop-duplicates")

    def test_an_instance_that_has_read_nothing_excuses_no_wrong_value(self):
        options = (
            *PRINTS,
            "--guarantee",
            "last-value",
            "--id",
            r"record-\d+",
            "--faults",
            "change",
        )
        self.tell_apart("commits_on_revoke", "before it had read any input", *options, "--runs", 3)

    def test_an_unclean_election_gives_old_offsets_to_new_records(self):
        options = (*PRINTS, "--faults", "broker-down", "--fatal-faults", "--runs", 6)
        self.tell_apart("skips_old_offsets", "never reached", *options)

    def test_a_record_at_a_reused_offset_is_not_taken_for_an_early_commit(self):
        options = (*PRINTS, "--faults", "broker-down", "--fatal-faults", "--runs", 6)
        failure = self.search(1, "ignores_epochs", "faulty", *options)["failure"]
        self.assertIn("an unclean election gave", failure["cause"])
        self.assertFalse(failure.get("mistake"))
