"""Tests that a report runs no command without consent, keeps no secret, and replaces no file of the
user."""

import contextlib
import json
import os
import pathlib
import pty
import re
import shlex
import shutil
import subprocess
import tempfile

import pytest

from support.program import ANY_STATUS, FAULTLINE, InFolder, faultline

SECRET = "not-a-real-password"
# Without idempotence it writes its records twice after a lost response.
PRODUCER = (
    'echo "login with $PASSWORD" >&2; seq -f "%g $PASSWORD" 3 | kcat -P -b '
    '"$KAFKA_BOOTSTRAP_SERVERS" -t out -p 0'
)
LOSING = ("unclean-election", "--set", "duration=5s")


@pytest.mark.needs("app", "supervisor", "kcat")
class ReportOfProgram(InFolder):
    @classmethod
    def setUpClass(cls):
        cls.origin = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.found = faultline(
            "app",
            "--writes",
            "out",
            "--guarantee",
            "exactly-once",
            "--faults",
            "lost-response",
            "--runs",
            "3",
            "--out",
            "report",
            "--env",
            f"PASSWORD={SECRET}",
            "--",
            "sh",
            "-c",
            PRODUCER,
            cwd=cls.origin,
            status=ANY_STATUS,
        )

    def setUp(self):
        super().setUp()
        shutil.copytree(self.origin / "report", self.folder / "report")

    def test_no_file_has_the_value_of_a_variable(self):
        files = [path for path in (self.folder / "report").rglob("*") if path.is_file()]
        texts = "".join(path.read_text(errors="replace") for path in files)
        self.assertIn("login with ***", texts)
        self.assertNotIn(SECRET, texts + self.found.stdout + self.found.stderr)
        self.assertNotIn("--allow-commands", texts)

    def test_the_printed_command_repeats_the_run_and_its_status(self):
        words = shlex.split(self.found.stdout.splitlines()[-1])[1:]
        self.assertEqual(self.found.returncode, 1)
        self.assertIn("needs the variable PASSWORD", self.call(2, *words).stderr)
        again = self.call(1, *words, variables={"PASSWORD": SECRET})
        self.assertIn("event for event", again.stdout)
        self.assertIn("kcat -P", again.stderr)

    def test_each_command_shows_the_program_and_needs_consent(self):
        shutil.copy(self.folder / "report/scenario.toml", self.folder / "disguised.htm")
        shutil.copytree(
            self.folder / "report", self.folder / "bare", ignore=shutil.ignore_patterns("report.*")
        )
        for words in (
            ("run", "bare"),
            ("run", "report"),
            ("run", "report/report.html"),
            ("run", "report/scenario.toml"),
            ("run", "."),
            ("run", "disguised.htm"),
            ("why", "report"),
            ("shrink", "report"),
            ("report", "report", "--seed", "2"),
            ("hunt", "--focus", "report/scenario.toml"),
        ):
            with self.subTest(words):
                self.assertRegex(
                    self.call(2, *words, variables={"PASSWORD": SECRET}).stderr,
                    r"(?s)kcat -P.*Nothing was run.*--allow-commands",
                )
        self.call(0, "report", "report")

    def test_a_terminal_is_asked(self):
        for reply, status in (b"\n", 2), (b"y\n", 1):
            master, terminal = pty.openpty()
            os.write(master, reply)
            ran = subprocess.run(
                [FAULTLINE, "run", "report"],
                cwd=self.folder,
                stdin=terminal,
                stderr=terminal,
                stdout=subprocess.DEVNULL,
                env=os.environ | {"PASSWORD": SECRET},
            )
            # A terminal passes its output on asynchronously, so one read may return only a part.
            # Once the other end is closed, EIO follows the last byte.
            os.close(terminal)
            shown = b""
            with contextlib.suppress(OSError):
                while part := os.read(master, 65536):
                    shown += part
            os.close(master)
            self.assertIn(b"Run it?", shown)
            self.assertEqual(ran.returncode, status)

    def test_a_report_never_switches_isolation_off_and_cannot_hide_its_command(self):
        page = (self.folder / "report/report.html").read_text()
        data = re.search(r'id="summary-data">(.*?)</script>', page, re.S)
        program = 'command = ["touch", "marker", "\\u001b[2K"], writes = ["t"], real_time = true'
        summary = json.loads(data[1]) | {
            "scenario": f'topic = [{{ name = "t" }}]\nprogram = [{{ {program} }}]'
        }
        (self.folder / "mailed.html").write_text(
            page[: data.start(1)] + json.dumps(summary) + page[data.end(1) :]
        )
        self.assertRegex(
            self.call(2, "run", "mailed.html", "--allow-commands").stderr,
            r"(?s)touch marker '\\x1b.*real_time",
        )
        self.assertFalse((self.folder / "marker").exists())


class Out(InFolder):
    def test_files_of_the_user_stay(self):
        history = '{"process": 0, "type": "invoke", "f": "read", "value": null}\n'
        (self.folder / "history.json").write_text(history)
        for name, words in (
            ("stderr.txt", ("why", *LOSING, "--budget", "0s", "--out", ".")),
            ("index.html", ("run", *LOSING, "--seeds", "2", "--out", ".")),
            ("index.html", ("hunt", "--runs", "1", "--out", ".")),
            ("kill-leader.toml", ("assess", "--faults", "kill-leader", "--out", ".")),
            ("report.html", ("check", "--model", "register", "history.json", "--out", ".")),
            (
                "mine",
                ("convert", "--about", "register", "--to", "edn", "history.json", "--out", "mine"),
            ),
            ("mine", ("report", *LOSING, "--out", "mine")),
            ("mine", ("shrink", *LOSING, "--out", "mine")),
        ):
            with self.subTest(words):
                (self.folder / name).write_text("my own")
                self.assertIn(f"{name} was not written by Faultline", self.call(2, *words).stderr)
                self.assertEqual((self.folder / name).read_text(), "my own")
                (self.folder / name).unlink()

    def test_its_own_files_are_replaced_until_the_user_changes_or_links_them(self):
        words = "why", *LOSING, "--budget", "0s", "--out", "out"
        self.call(0, *words)
        (self.folder / "out/notes.txt").write_text("my own")
        self.call(0, *words)

        scenario = self.folder / "out/scenario.toml"
        scenario.write_text(scenario.read_text() + "# my remark\n")
        self.call(2, *words)
        scenario.unlink()
        scenario.symlink_to("notes.txt")
        self.call(2, *words)
        self.assertEqual((self.folder / "out/notes.txt").read_text(), "my own")


class CommandLine(InFolder):
    def test_help_has_headings_and_a_command_of_its_own(self):
        self.assertNotIn("Subcommands:", self.call(0, "help").stdout)
        self.assertEqual(
            self.call(0, "help", "topic", "create").stdout.splitlines()[2:],
            self.call(0, "topic", "create", "--help").stdout.splitlines()[2:],
        )
        self.assertIn("did you mean 'assess'?", self.call(2, "help", "asses").stderr)

    @pytest.mark.needs("app")
    def test_a_misspelt_option_is_named_with_the_right_one(self):
        told = self.call(
            2, "app", "--fualts", "kill", "--writes", "out", "--", "true", "--verbose"
        ).stderr
        self.assertIn("no option '--fualts'; did you mean '--faults'?", told)

    def test_seeds_is_a_count_and_seed_is_one(self):
        for option, seeds in ("--seeds", [1, 2, 3]), ("--seed", [3]):
            ran = self.call(0, "run", "power-loss", option, "3", "--json")
            self.assertEqual([each["seed"] for each in json.loads(ran.stdout)["seeds"]], seeds)

    def test_no_broker_has_one_status(self):
        for words in (
            ("health",),
            ("topic", "list"),
            ("assess",),
            ("verify", "--wait", "200ms"),
            ("consume", "t"),
        ):
            for timeout in "200", "200ms":
                self.call(6, *words, "-b", "127.0.0.1:1", "--timeout", timeout)
