"""Tests which project files `app` trusts, who gets which variable, and that secrets stay inside."""

import json
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.parse
from xml.etree import ElementTree

import pytest

from applications.case import install_store
from support.program import FAULTLINE, ROOT

OTHER = 54321  # No account has this id.
# The program shows what its script prints, and the test ends there.
SHOWS = 'writes = ["-"]\ncommand = ["sh", "-c", """{}; exit 3"""]\n'
RUNS = SHOWS.format("echo ran-$((6 * 7))")
as_root = unittest.skipUnless(os.geteuid() == 0, "only root can give a file to another user")


class WithProjectFile(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir="/tmp")))
        self.file = self.folder / "faultline.toml"

    def run_words(self, words, folder=".", user=None, **variables):
        """Returns: stdout and stderr."""
        self.ran = subprocess.run(
            list(map(str, words)),
            cwd=self.folder / folder,
            env={name: os.environ[name] for name in os.environ.keys() - {"SUDO_UID"}} | variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            **({"user": user, "group": user, "extra_groups": []} if user else {}),
        )
        return self.ran.stdout + self.ran.stderr

    def app(self, *words, **more):
        return self.run_words([FAULTLINE, "app", "--jobs", 1, *words], **more)


class FoundFile(WithProjectFile):
    def assert_refused(self, text, reason):
        self.assertEqual(self.ran.returncode, 2, text)
        self.assertIn(reason, text)
        self.assertNotIn("ran-42", text)

    @as_root
    def test_the_file_of_another_user_must_be_named(self):
        (self.folder / "mine").mkdir()
        self.file.write_text(RUNS)
        os.chown(self.file, OTHER, OTHER)
        for words in ((), ("--", "true"), ("--exec", "--", "true"), ("--trust-checkout",)):
            self.assert_refused(self.app(*words, folder="mine"), "add --file ../faultline.toml")

        self.assertIn("ran-42", self.app("--file", "../faultline.toml", folder="mine"))
        self.assertIn("ran-42", self.app(folder="mine", SUDO_UID=str(OTHER)))
        self.assertIn(f"Using {self.file}\n", self.ran.stderr)
        self.assertNotIn("faultline.toml", self.app("--writes", "-", "--", "false", folder="mine"))

    @as_root
    def test_a_link_its_target_and_the_folder_count_too(self):
        target = self.folder / "target.toml"
        target.write_text(RUNS)
        self.file.symlink_to(target)
        dotenv = self.folder / ".env"
        dotenv.write_text("MODE=planted\n")
        parts = (self.file, "it"), (target, "links to"), (self.folder, "its folder")
        for path, part in (*parts, (dotenv, ".env beside it")):
            os.chown(path, OTHER, -1, follow_symlinks=False)
            self.assert_refused(self.app(), f"{part} belongs to another user")
            os.chown(path, 0, -1, follow_symlinks=False)

    @as_root
    def test_the_action_and_pytest_take_the_checkout_of_another_user(self):
        self.file.write_text(RUNS)
        (self.folder / "test_it.py").write_text("def test_it(faultline):\n    faultline.app()\n")
        plugin = self.folder / "pytest_faultline"
        shutil.copytree(ROOT / "packaging/python/pytest_faultline", plugin)
        (plugin / "bin").mkdir()
        (plugin / "bin/faultline").symlink_to(FAULTLINE)
        self.folder.chmod(0o777)
        for path in (self.file, self.folder):
            os.chown(path, OTHER, OTHER)

        pytest = [sys.executable, "-B", "-m", "pytest", "-p", "pytest_faultline.plugin"]
        self.assertIn("ran-42", self.run_words(pytest))
        text = self.run_words(
            [sys.executable, "-B", ROOT / "packaging/action/run.py"],
            INPUT_ARGUMENTS="app",
            INPUT_PROGRAM=FAULTLINE,
            INPUT_WORKING_DIRECTORY=".",
            INPUT_PREPARE="false",
            RUNNER_TEMP=str(self.folder),
            GITHUB_OUTPUT=os.devnull,
            GITHUB_STEP_SUMMARY=os.devnull,
        )
        self.assertIn("ran-42", text)

    def test_real_time_needs_the_option(self):
        self.file.write_text(RUNS + "real_time = true\n")
        self.assert_refused(self.app(), "faultline.toml:3:1: real_time: ")

        self.file.write_text(RUNS + 'with = ["more.toml"]\n')
        more = '[[program]]\nname = "more"\ncommand = ["true"]\nwrites = ["t"]\nreal_time = true\n'
        (self.folder / "more.toml").write_text(more)
        for words in ((), ("--real-time=false",)):
            self.assert_refused(self.app(*words), "add --real-time")

        # The next check is that of the scenario, so nothing runs in real time here.
        self.file.write_text(RUNS + "real_time = true\ncount = 2\n")
        for words in (("--real-time",), ("--file", self.file)):
            self.assert_refused(self.app(*words), "faultline.toml:4:1: count: ")


class Variables(WithProjectFile):
    def test_a_server_gets_no_variable_of_the_application(self):
        (self.folder / "server.toml").write_text(
            '[[program]]\nname = "server"\nready.port = 1\n'
            'command = ["sh", "-c", "echo got:$A:$B:$C; exit 1"]\n'
        )
        options = "--with", "server.toml", "--writes", "-", "--env", "A=1", "--env", "B"
        self.assertIn("got:::3", self.app(*options, "--", "true", B="2", C="3"))

    def test_a_second_application_gets_only_what_it_asks_for(self):
        (self.folder / "second.toml").write_text(
            '[[program]]\nname = "second"\ncommand = ["true"]\nwrites = ["t"]\n'
            'pass_environment = ["B"]\nsetup = ["echo got:$A:$B; exit 1"]\n'
        )
        options = "--with", "second.toml", "--writes", "u", "--env", "A=1", "--env", "B=2"
        self.assertIn("got::2", self.app(*options, "--", "true"))

    def test_the_path_and_the_home_of_the_application_are_its_own(self):
        tool = self.folder / "bin/tool"
        tool.parent.mkdir()
        tool.write_text('#!/bin/sh\necho ran-42 >"$HOME/file" && /bin/cat "$HOME/file"; exit 3\n')
        tool.chmod(0o755)
        (self.folder / "app.env").write_text(f"PATH={tool.parent}\nHOME=/opt\n")
        (self.folder / "server.toml").write_text(
            '[[program]]\nname = "server"\npackage.executable = "sleep"\nready.line = "up"\n'
            'command = ["sh", "-c", "echo up; exec sleep 1d"]\n'
        )
        self.file.write_text(
            'command = ["tool"]\nwrites = ["-"]\nwith = ["server.toml"]\nenv_file = "app.env"\n'
        )
        self.assertIn("ran-42", self.app())

        shown = self.app("--exec", "--", "printenv", "PATH", "FAULTLINE_APP_PATH", "HOME")
        self.assertEqual(shown.splitlines()[:3], [os.environ["PATH"], str(tool.parent), "/opt"])

    @as_root
    def test_a_home_below_a_folder_of_root_in_tmp_is_writable(self):
        self.folder.chmod(0o755)
        program = shutil.copy(FAULTLINE, self.folder)
        for name in ("home", "project"):
            (self.folder / name).mkdir()
            os.chown(self.folder / name, OTHER, OTHER)
        script = 'echo >"$HOME/file" && echo ran-$((6 * 7)); exit 3'
        words = [program, "app", "--writes", "-", "--", "sh", "-c", script]
        text = self.run_words(words, "project", OTHER, HOME=str(self.folder / "home"))
        self.assertIn("ran-42", text)


@pytest.mark.ci
class Secrets(WithProjectFile):
    PASSWORD = 'Zq81"x<Wv7@Lm9Tk4Rb'

    def test_a_comma_in_a_password_does_not_split_its_url(self):
        self.file.write_text(RUNS + 'with = ["redis://:${PASSWORD}@cache"]\n')
        text = self.app("--exec", "--", "echo", "started", PASSWORD="42,Zq81xWv7Lm")
        self.assertIn("started", text)
        self.assertNotIn("Zq81", text)

    def test_a_login_in_the_url_of_an_input_is_refused(self):
        url = "http://bob:Zq81xWv7Lm@localhost:8000/orders"
        text = self.app("--reads", url, "--writes", "out", "--", "true")
        self.assertIn("take it out of the URL", text)
        self.assertNotIn("Zq81", text)

    def test_no_output_has_a_part_of_a_secret_and_the_report_replays(self):
        # The lines and the records are shortened at various places of the password.
        (self.folder / "app.sh").write_text(
            'password=$(printf %s "$URL" | sed "s/.*user://; s/@partner.*//")\n'
            """plain=$(printf %s "$password" | sed 's/%22/"/; s/%3C/</; s/%40/@/')\n"""
            'echo "user $USER_NAME, $password" >&2\n'
            """for width in 190 290; do printf "%0${width}d%s\\n" 0 "$plain" >&2; done\n"""
            """printf '%050d%s\\n' 1 "$plain" 2 "$plain" |\n"""
            '  kcat -P -b "$KAFKA_BOOTSTRAP_SERVERS" -t invoices -p 0\n'
        )
        escaped = urllib.parse.quote(self.PASSWORD)
        (self.folder / "app.env").write_text(
            f"URL=https://user:{escaped}@partner/\nUSER_NAME=invoices\nA=function\nB=scenario\n"
        )
        self.file.write_text(
            'command = ["sh", "app.sh"]\nwrites = ["invoices"]\nenv_file = "app.env"\n'
            'guarantee = "exactly-once"\nfaults = ["lost-response"]\nruns = 3\njunit = "out.xml"\n'
        )
        texts = {"terminal": self.app("--json", "--github")}
        self.assertTrue(json.loads(self.ran.stdout)["violated"], texts)
        ElementTree.parse(self.folder / "out.xml")

        replay = next(line for line in self.ran.stderr.splitlines() if " --exec -- " in line)
        texts["replay"] = self.run_words([*shlex.split(replay), "--trace", "out.trace"])
        self.assertIn("event for event", texts["replay"])

        for path in [*self.folder.glob("app-report/**/*.*"), *self.folder.glob("out.*")]:
            texts[path.name] = path.read_text()
        self.assertIn("user invoices, ***\n", texts["app-0.log"])
        self.assertIn("function", texts["report.html"])
        for name, text in texts.items():
            for part in ("Zq81", "Lm9Tk4Rb"):
                lines = [line[:400] for line in text.splitlines() if part in line]
                self.assertEqual(lines, [], name)


@pytest.mark.nightly(every=3)
class ServerScripts(WithProjectFile):
    """Each server gets a login that is code in a shell, in SQL and in Erlang."""

    VALUE = urllib.parse.quote("""a'b"c`d\\$(e) %41@f""", safe="")

    def check(self, url, *steps):
        self.file.write_text(RUNS)
        setup = [word for step in steps for word in ("--setup", step)]
        self.assertIn("ran-42", self.app("--with", url.format(self.VALUE), *setup))

    def test_postgres(self):
        by_url = 'psql "$DATABASE_URL" -c "select 1"'
        # initdb itself refuses a user with a quote, a backslash or a dollar sign.
        self.check("postgres://a%60b%40c@db/{}", "postgres:select 1", by_url)

    def test_mariadb(self):
        self.check("mysql://db/{}", "mariadb:create table t (a int)")

    def test_redis(self):
        by_url = "import os, redis; redis.from_url(os.environ['REDIS_URL']).ping()"
        step = shlex.join([sys.executable, "-c", by_url])
        self.check("redis://:{}@cache", "redis:set a 1", step)

    def test_rabbitmq(self):
        self.check("amqp://{0}:{0}@rabbit/{0}", "rabbitmq:queue orders")

    def test_mongodb(self):
        install_store(self, "mongodb")
        self.check("mongodb://{0}:{0}@mongo/a'b", 'mongodb:{"ping": 1}')

    def test_s3(self):
        install_store(self, "s3")
        self.check("s3://a'b%60c:{}@minio/bucket", "s3:mb more")
