"""Tests from the outside what is excused, what a baseline can show, and what is no stall."""

import pathlib

import pytest

from applications.case import NO_FAILURE, PYTHON, AppCase

SCRIPT = pathlib.Path(__file__).resolve().with_name("verdict_worker.py")
WORKER = ("--records", 24, "--settle", "1m", "--", PYTHON, SCRIPT)
PRINTS = ("--reads", "in", "--writes", "-", "--runs", 5)
PAYS = ("--with", "http://pay:80")
CHARGES = (*PAYS, "--writes", "pay:POST /charges")


@pytest.mark.ci
class Verdicts(AppCase):
    def test_an_attempt_number_and_a_duration_are_excused_and_counted(self):
        for name, kind, member in (
            ("attempts", "kill", "/attempt"),
            ("deadlines", "kill", "delay:/deadline"),
            ("retries", "error-response", "/attempt"),
            ("durations", "late-response", "/took"),
        ):
            result = self.app(NO_FAILURE, *PRINTS, "--faults", kind, *PAYS, *WORKER, name)
            self.assertTrue(any(one.endswith(member) for one in result["excuses"]), result["text"])

    def test_the_age_of_a_request_may_grow_while_the_program_retries(self):
        options = "--reads", "http://localhost:81/", *CHARGES, "--faults", "lasting-error"
        result = self.app(NO_FAILURE, *options, "--runs", 1, *WORKER, "ages")
        self.assertEqual((result["runs"], result["inconclusive_runs"]), (1, 0))

    def test_a_guess_after_an_error_is_a_wrong_value(self):
        options = ("--reads", "in", "--writes", "out", *PAYS, "--faults", "error-response")
        failure = self.app(1, *options, *WORKER, "guesses")["failure"]
        self.assertIn("a wrong value in /total", failure["impact"])
        self.assertNotIn("even in the baseline", failure["cause"])
        self.assertIn("WARN no tax", failure["first_error_line"])

    def test_lost_state_is_a_wrong_value_and_no_loss(self):
        result = self.app(1, *PRINTS, "--faults", "kill", *WORKER, "forgets")
        self.assertIn("a wrong value in /number", result["failure"]["text"])
        self.assertEqual(result["faults"]["kill"]["records_lost"], 0)
        self.assertIn("--ignore /number", result["failure"]["cause"])
        self.assertIn(result["failure"]["mistake"], ("", "state-out-of-step"))

    def test_a_baseline_shows_that_confirmed_records_are_missing(self):
        options = ("--writes", "out", "--confirms", "confirmed (.*)", "--", PYTHON, SCRIPT)
        result = self.app(1, *options, "confirms_too_much")
        self.assertIn("4 of 30 confirmed records", result["text"])

    def test_a_value_that_depends_on_two_instances_is_a_possible_race(self):
        options = ("--with", "redis", "--reads", "redis:in", "--writes", "redis:get total")
        options += ("--instances", 2, "--guarantee", "last-value", "--", PYTHON, SCRIPT)
        result = self.app(6, *options, "races")
        self.assertEqual(result["verdict"], "possible race")
        self.assertNotIn("--ignore", result["text"])

    def test_a_refused_request_is_neither_pending_nor_retried(self):
        options = ("--reads", "http://localhost:8000/", *CHARGES, "--faults", "server-down")
        result = self.app(0, *options, "--runs", 3, *WORKER, "tries_once")
        self.assertNotIn("still retried", result["text"])

    def test_a_skipped_failure_gets_its_fix_and_the_first_error_line(self):
        options = ("--with", "redis", "--reads", "redis:in", *CHARGES, "--faults", "error-response")
        failure = self.app(1, *options, *WORKER, "skips_failures")["failure"]
        self.assertEqual(failure["mistake"], "redis-position-past-failure")
        self.assertIn("could not charge", failure["first_error_line"])
