"""Tests the jar of the JUnit extension, by itself and in the example project.

Maven gets a repository in the build folder, so the jar is never installed into the user's own.
A simulated JVM is expensive, so only the test in the clean root searches for a failure.
"""

import pathlib
import platform
import re
import shutil
import signal
import socket
import tempfile
import time
import unittest
import zipfile
from xml.etree import ElementTree

import pytest
from debian_root import copy_of, minimal_root, run, wait_for

from support.program import DIST, ROOT

pytestmark = [
    pytest.mark.nightly(every=7, day=0),
    pytest.mark.serial,
    pytest.mark.usefixtures("release"),
]


ARCH = platform.machine()
SOURCES = ROOT / "tests/release/junit"
REPOSITORY = ROOT / "build/junit-repository"
INSTALL = "org.apache.maven.plugins:maven-install-plugin:3.2.0:install-file"
SAVED_FAILURE = "BillingTest#survivesTheSavedFailure"


def built_jar():
    (jar,) = DIST.glob(f"*-{ARCH}.jar")
    return jar


def new_folder(enter):
    return pathlib.Path(enter(tempfile.TemporaryDirectory(prefix="with space ")))


def copy_example(to):
    return shutil.copytree(ROOT / "examples/junit", to, ignore=shutil.ignore_patterns("target"))


def maven(project, *arguments, status=0):
    repository = f"-Dmaven.repo.local={REPOSITORY}"
    return run("mvn", "-B", "-q", repository, *arguments, cwd=project, status=status)


def outcomes(project):
    """Returns: for each test's name, "passed", or Surefire's kind of problem with its message."""
    found = {}
    for report in project.glob("target/surefire-reports/TEST-*.xml"):
        for case in ElementTree.parse(report).iter("testcase"):
            problems = [each for each in case if each.tag in ("failure", "error", "skipped")]
            text = "".join(f"{each.tag}: {each.get('message')}" for each in problems)
            found[case.get("name").split("(")[0]] = text or "passed"
    return found


def is_listening(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


class Jar(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.classes = new_folder(cls.enterClassContext)
        run("javac", "-cp", built_jar(), "-d", cls.classes, SOURCES / "Probe.java")

    def setUp(self):
        self.folder = new_folder(self.enterContext)

    def probe(self, argument, *jvm_options, status=1):
        java = ["java", "-cp", f"{self.folder}:{self.classes}:{built_jar()}", *jvm_options]
        # Probe can kill its process group. The locale is that of a bare container.
        command = ["setsid", "env", "LC_ALL=C", *java, "faultline.junit.Probe", argument]
        return run(*command, cwd=self.folder, status=status)

    def replace_program(self, script):
        """The class path has this script before the jar's program."""
        program = self.folder / f"faultline/junit/linux-{ARCH}/faultline"
        program.parent.mkdir(parents=True, exist_ok=True)
        program.write_text(f"#!/bin/sh\n{script}\n")

    def test_it_has_its_licences_and_no_class_of_another_package(self):
        with zipfile.ZipFile(built_jar()) as jar:
            names = set(jar.namelist())
        self.assertEqual({name.split("/")[0] for name in names}, {"META-INF", "faultline"})
        self.assertLess({"META-INF/LICENSE", "META-INF/NOTICE", "META-INF/licenses/"}, names)

    def test_another_platform_gets_the_page_on_installing(self):
        self.assertRegex(self.probe("-j1", "-Dos.name=Mac OS X"), "Linux.*Mac.*installing.md")
        self.assertRegex(self.probe("-j1", "-Dos.arch=riscv64"), "riscv64.*installing.md")

    def test_bad_usage_is_an_error(self):
        self.assertRegex(self.probe("--no-such"), "(?s)FaultlineException.*--no-such.*status 2")
        self.assertIn("FaultlineException", self.probe("--help"))

    def test_only_status_0_with_a_result_passes(self):
        for status, result, expected in [
            (0, "{}", ""),
            (0, "", "FaultlineException"),
            (1, "{}", "FaultlineException"),
            (1, '{"violated": false}', "FaultlineException"),
            (3, '{"violated": true}', "AssertionError"),
            (5, '{"violated": false, "failure": {"rule": "crash"}}', "FaultlineException"),
            (6, "{}", "FaultlineException"),
            (130, "{}", "FaultlineException"),
        ]:
            with self.subTest(status=status, result=result):
                self.replace_program(f"echo '{result}'; exit {status}")
                self.assertIn(expected, self.probe("-j1", status=1 if expected else 0))

    def test_the_program_gets_the_settings_and_no_secret_as_an_argument(self):
        self.replace_program('printf "%s," "$PASSWORD" "$@" >&2; echo {}')
        self.assertRegex(
            self.probe("settings", status=0),
            "^a secret,app,--json,--no-github,--trust-checkout,--out,[^,]+,"
            "--guarantee,exactly-once,--env,PASSWORD,"
            "--,[^,]+/java,-Dmode=a b,-cp,[^,]+,faultline.junit.Probe,an argument,$",
        )

    def test_a_changed_program_is_replaced(self):
        program = self.folder / "build/faultline/bin/faultline"
        program.parent.mkdir(parents=True)
        shutil.copy("/bin/true", program)
        self.assertIn("status 2", self.probe("--no-such"))

    def test_a_manifest_only_jar_is_replaced_by_its_entries(self):
        entries = f"{self.classes.as_uri()}/\n  {built_jar().as_uri()}"
        with zipfile.ZipFile(self.folder / "boot.jar", "w") as jar:
            jar.writestr("META-INF/MANIFEST.MF", f"Class-Path: {entries}\n")
        found = self.probe("class-path", "-cp", "boot.jar", status=0)
        self.assertEqual(found, f"{self.classes}/:{built_jar()}")

    def test_the_brokers_stop_if_the_group_of_the_jvm_is_killed_during_a_command(self):
        port = int(self.probe("abandon-cluster", status=-signal.SIGKILL).split(":")[-1])
        wait_for("the port to close", lambda: not is_listening(port))
        wait_for("the broker to end", lambda: not run("pgrep", "-f", self.folder, status=None))


class Example(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        """Runs the cheap tests once, which also downloads all that the clean root needs."""
        cls.project = copy_example(new_folder(cls.enterClassContext) / "project")
        for source in SOURCES.glob("*Test.java"):
            shutil.copy(source, cls.project / "src/test/java")
        shutil.rmtree(REPOSITORY / "faultline", ignore_errors=True)
        maven(cls.project, INSTALL, f"-Dfile={built_jar()}")

        chosen = f"-Dtest=ClusterTest,MisuseTest,SettingsTest,SharedClusterTest,{SAVED_FAILURE}"
        output = maven(cls.project, "test", chosen, status=1)
        cls.outcomes = outcomes(cls.project)
        assert cls.outcomes, output

    def assert_shows_loss(self, outcome, root):
        self.assertRegex(outcome, r"(?s)^failure: .*was killed.*never reached 'invoices'.*flush")
        page = root / re.search(r" /(.*report\.html)", outcome)[1]
        self.assertIn("never reached", page.read_text())
        self.assertNotIn("surefirebooter", page.with_name("scenario.toml").read_text())

    def test_a_cluster_survives_a_kill_and_stops_after_its_test(self):
        self.assertEqual(self.outcomes["producerFindsTheNewLeader"], "passed")
        run("pgrep", "-f", self.project, status=1)

    def test_a_cluster_of_a_class_serves_all_its_tests(self):
        self.assertEqual(self.outcomes["pausesAndResumes"], "passed")
        self.assertEqual(self.outcomes["takesCommandsFromTwoThreads"], "passed")

    def test_the_settings_reach_the_application(self):
        for name in ("inASearch", "inACommand", "inAProjectFile", "inASavedFailure"):
            with self.subTest(name):
                self.assertIn('received a=1 "b" <c>', self.outcomes[name])

    def test_misuse_is_an_error(self):
        for name, message in {
            "noAssertion": "Billing was not tested",
            "noMainMethod": "main",
            "unknownBroker": "7",
            "staleFailure": "cannot be tested any more",
        }.items():
            with self.subTest(name):
                self.assertRegex(self.outcomes[name], f"(?s)^error: .*{message}")

    def test_a_saved_failure_fails_until_the_fix(self):
        self.assert_shows_loss(self.outcomes["survivesTheSavedFailure"], pathlib.Path("/"))

        source = self.project / "src/main/java/Billing.java"
        commit = "consumer.commitSync();"
        source.write_text(source.read_text().replace(commit, f"producer.flush(); {commit}"))
        maven(self.project, "test", f"-Dtest={SAVED_FAILURE}")
        self.assertEqual(outcomes(self.project)["survivesTheSavedFailure"], "passed")

    def test_a_clean_root_gets_from_the_jar_to_a_failing_test_with_its_report(self):
        with copy_of(minimal_root()) as root:
            said = run("mvn", "--version")
            for name, label in {"maven": "Maven home", "java": "runtime"}.items():
                home = re.search(f"{label}: (.*)", said)[1]
                shutil.copytree(home, root.path / "opt" / name, ignore_dangling_symlinks=True)
            project = copy_example(root.path / "root/project")
            shutil.copy(built_jar(), project)
            without_jar = shutil.ignore_patterns("faultline")
            shutil.copytree(REPOSITORY, root.path / "root/.m2/repository", ignore=without_jar)

            with root.started("sleep", "900") as container:
                container.first_process("sleep")
                # A user namespace can mount /proc only if one is fully visible.
                container.shell("mount -t proc proc /proc")

                started = time.monotonic()
                offline = "cd /root/project; JAVA_HOME=/opt/java /opt/maven/bin/mvn -B -q --offline"
                container.shell(f"{offline} {INSTALL} -Dfile={built_jar().name}")
                output = container.shell(f"{offline} test -Dtest=*#losesNoOrder", status=1)
                print(f"from the jar to the page: {time.monotonic() - started:.0f} s", flush=True)
            self.assert_shows_loss(outcomes(project).get("losesNoOrder", output), root.path)
