"""Tests the kills at a program's local files from the outside."""

import pathlib
import shutil

import pytest

from applications.case import PYTHON, AppCase
from applications.mistakes import app
from support.program import FAULTLINE

SCRIPT = pathlib.Path(__file__).resolve().with_name("file_worker.py")
QUERY = "for (body,) in sqlite3.connect('sink.db').execute('select * from events'): print(body)"
ROWS = ("--writes", f'sh:{PYTHON} -Sc "import sqlite3\n{QUERY}"', "--guarantee", "exactly-once")
LINES = ("--writes", "sh:cat out.txt")
TOPIC = ("--reads", "in")


class WithFiles(AppCase):
    def kills(self, status, options, *words):
        """Makes the required kills, and ten more runs."""
        shutil.copy(SCRIPT, self.folder)
        options += ("--faults", "kill", "--records", 24, "--settle", "1m")
        result = app(FAULTLINE, self.folder, *options, "--", PYTHON, SCRIPT.name, *words)
        self.assertEqual(result["status"], status, result["text"])
        return result


class Sample(WithFiles):
    @pytest.mark.ci
    def test_an_offset_file_must_follow_the_output(self):
        result = self.kills(1, TOPIC + LINES, "offset_file", "faulty")
        self.assertEqual(result["failure"]["mistake"], "position-stored-early")
        self.assertIn("killed after its rename to 'offset-", result["failure"]["cause"])
        self.assertIn('os.rename("next", name)', result["text"])
        self.assertTrue(result["deterministic"])
        self.call(1, "run", result["failure"]["report"], "--allow-commands")
        self.kills(0, TOPIC + LINES, "offset_file")


@pytest.mark.nightly(every=3)
class Others(WithFiles):
    def test_two_transactions_of_sqlite_lose_a_record(self):
        for journal in ("rollback", "wal"):
            with self.subTest(journal):
                result = self.kills(1, TOPIC + ROWS, "sink", journal, "faulty")
                self.assertEqual(result["failure"]["mistake"], "position-stored-early")
                first_commit = SCRIPT.read_text().splitlines().index("        database.commit()")
                self.assertIn(f"{SCRIPT.name}:{first_commit + 1} in store", result["text"])
                self.kills(0, TOPIC + ROWS, "sink", journal)

    def test_a_file_must_be_replaced_by_a_rename(self):
        failure = self.kills(1, TOPIC + LINES, "snapshot", "faulty")["failure"]
        self.assertEqual(failure["mistake"], "file-rewritten-in-place")
        self.kills(0, TOPIC + LINES, "snapshot")

    def test_a_queue_worker_must_mark_a_message_together_with_its_work(self):
        options = ("--with", "redis", "--reads", "redis:in", *ROWS)
        failure = self.kills(1, options, "queue_worker", "faulty")["failure"]
        self.assertIn("killed after its removal of 'sink.db-journal'", failure["cause"])
        self.kills(0, options, "queue_worker")

    def test_a_log_and_a_cache_cost_no_runs(self):
        tidy, untidy = (
            self.kills(0, (*TOPIC, "--writes", "-"), "stateless", word)["faults"]["kill"]
            for word in ("tidy", "untidy")
        )
        self.assertEqual(tidy["required"], untidy["required"])
