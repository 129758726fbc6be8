"""Installs the built wheel with pip, and runs examples/pytest and small test files with it."""

import base64
import csv
import hashlib
import json
import os
import pathlib
import platform
import re
import shutil
import signal
import sys
import tempfile
import time
import unittest
import zipfile

import pytest
from debian_root import copy_of, minimal_root, run, wait_for

from support.program import DIST, ROOT

pytestmark = [
    pytest.mark.nightly(every=7, day=0),
    pytest.mark.serial,
    pytest.mark.usefixtures("release"),
]


EXAMPLE = ROOT / "examples/pytest"
NATIVE = f"manylinux_2_34_{platform.machine()}"
CAUSE = r"never reached 'invoices': it committed offset \d+ of orders-\d, and was killed"


def wheel_for(tag):
    (wheel,) = DIST.glob(f"pytest_faultline-*-py3-none-{tag}.whl")
    return wheel


class Wheel(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.bin, cls.wheels = home / "venv/bin", home / "wheels"
        run(sys.executable, "-m", "venv", home / "venv")
        run(cls.bin / "pip", "download", "--dest", cls.wheels, "-r", EXAMPLE / "requirements.txt")
        shutil.copy(wheel_for(NATIVE), cls.wheels)
        run(cls.bin / "pip", "install", "--no-index", *cls.wheels.iterdir())

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.project = shutil.copytree(EXAMPLE, self.folder / "my project")

    def pytest(self, *arguments, status):
        temporary = f"--basetemp={self.folder}/tmp"
        return run(self.bin / "pytest", temporary, *arguments, cwd=self.project, status=status)

    def run_test(self, fixture, *statements, status):
        lines = [f"import os, platform, sys\ndef test({fixture}):", *statements]
        (self.project / "test_it.py").write_text("\n    ".join(lines))
        return self.pytest("test_it.py", status=status)

    def fix_application(self):
        app = self.project / "app.py"
        app.write_text(app.read_text().replace("producer.poll(0)", "producer.flush()"))

    def brokers_have_stopped(self):
        directory = self.folder / "tmp/faultline-cluster0"
        status = run(self.bin / "faultline", "cluster", "status", "--json", "--dir", directory)
        return [node["state"] for node in json.loads(status)["nodes"]] == ["stopped"] * 3

    def test_the_record_has_the_hash_of_every_file(self):
        with zipfile.ZipFile(wheel_for(NATIVE)) as wheel:
            *names, record = wheel.namelist()
            hashes = dict(row[:2] for row in csv.reader(wheel.read(record).decode().splitlines()))
            for name in names:
                digest = base64.urlsafe_b64encode(hashlib.sha256(wheel.read(name)).digest())
                self.assertEqual(hashes[name], "sha256=" + digest.decode().rstrip("="))

    def test_the_command_has_the_version_of_the_wheel(self):
        version = wheel_for(NATIVE).name.split("-")[1]
        self.assertEqual(run(self.bin / "faultline", "--version").split()[1], version)

    def test_a_cluster_survives_a_kill_and_ends_with_its_test(self):
        self.assertIn("1 passed", self.pytest("test_cluster.py", status=0))
        self.assertTrue(self.brokers_have_stopped())

    def test_a_cluster_ends_when_pytest_is_killed(self):
        self.run_test("faultline_cluster", "os.kill(os.getpid(), 9)", status=-signal.SIGKILL)
        wait_for("the end of the brokers", self.brokers_have_stopped)

    def test_a_cluster_ends_when_pytest_is_killed_during_a_command(self):
        # flock holds the cluster's lock for a while, as `up` and `restart` do.
        self.run_test(
            "faultline_cluster",
            "os.chdir(faultline_cluster.directory)",
            "os.system(f'flock lock -c \"kill -9 {os.getpid()}; sleep 2\"')",
            status=-signal.SIGKILL,
        )
        wait_for("the end of the brokers", self.brokers_have_stopped)

    def test_the_path_keeps_its_order_if_it_has_the_python_of_the_tests(self):
        script = "from pytest_faultline import context; print(context.search_path(), end='')"
        ordered = f"/opt/java:{self.bin}:/usr/bin"
        for path, expected in {ordered: ordered, "/usr/bin": f"{self.bin}:/usr/bin"}.items():
            self.assertEqual(run(self.bin / "python3", "-c", script, env={"PATH": path}), expected)

    def test_two_clusters_run_side_by_side_and_report_errors(self):
        self.run_test(
            "faultline_cluster, tmp_path",
            "import pytest, pytest_faultline as plugin",
            "with plugin.Cluster(tmp_path, brokers=1, set={'num.partitions': 6}) as cluster:",
            "    pytest.raises(plugin.FaultlineError, plugin.Cluster(tmp_path).__enter__)",
            "    line = ('config', 'get', 'broker', 1, 'group.initial.rebalance.delay.ms')",
            "    delay = plugin.program.output_of(*line, '-b', cluster.bootstrap_servers)",
            "    assert 'delay.ms=0' in delay",
            "    cluster.pause(1)",
            "    cluster.resume(1)",
            "    cluster.create_topic('orders')",
            "    assert cluster.leader('orders', 5) == 1",
            "    pytest.raises(plugin.FaultlineError, cluster.kill, 2)",
            status=0,
        )

    def test_a_saved_failure_tests_the_code_of_another_clone(self):
        output = self.run_test(
            "faultline",
            "command = [sys.executable, os.path.abspath('app.py'), f'--data={os.getcwd()}/data']",
            "faultline.app(command, reads='orders', writes=['invoices'], faults='kill', runs=2)",
            status=1,
        )
        saved = pathlib.Path(re.search(r"E +(/.*\.faultline\.toml)", output)[1])
        self.assertIn('["python3", "./app.py", "--data=./data"]', saved.read_text())
        self.assertNotIn('"/', saved.read_text())
        self.assertNotIn(saved.name, self.pytest("--collect-only", status=0))

        self.project = shutil.copytree(EXAMPLE, self.folder / "clone")
        shutil.copy(saved, self.project / "failures")
        output = self.pytest("failures", "--faultline-out=pages", status=1)
        self.assertIn("2 failed", output)
        self.assertRegex(output, CAUSE)
        self.assertNotIn("no verdict", output)
        self.assertTrue(os.path.isfile(re.search(r"/\S+/pages/\S+/report\.html", output)[0]))

        self.fix_application()
        self.assertIn("3 passed", self.pytest("failures", "test_app.py", status=0))

    def test_the_tests_of_the_project_file_run(self):
        (self.project / "faultline.toml").write_text(
            'reads = ["orders"]\nwrites = ["invoices"]\nfaults = ["kill"]\n'
            '[test.billing]\ncommand = ["python3", "app.py"]\n'
            '[test.other]\ncommand = ["no-such-program"]\n'
        )
        self.assertRegex(self.run_test("faultline", "faultline.app()", status=1), CAUSE)

        self.fix_application()
        self.run_test("faultline", "faultline.app(test='billing', records=12)", status=0)
        output = self.run_test("faultline", "faultline.app(test='other')", status=1)
        self.assertIn("gave no verdict (exit status 2)", output)

    def test_a_call_without_a_verdict_fails(self):
        self.fix_application()
        topics = "reads='orders', writes='invoices', records=12"
        for call, status in {
            "app('true', no_such_option=1)": 2,
            "app('true', help=True)": 0,
            f"app('no-such-program', {topics})": 2,
            f"app('true', {topics})": 1,
            f"app('python3 app.py', {topics}, faults='kill', runs=1)": 6,
            "run('power-loss', check_only=True)": 0,
        }.items():
            with self.subTest(call):
                output = self.run_test("faultline", f"faultline.{call}", status=1)
                self.assertIn(f"gave no verdict (exit status {status})", output)

    def test_a_saved_failure_whose_fault_is_never_injected_fails(self):
        saved = next(self.project.glob("failures/*.faultline.toml"))
        saved.write_text(saved.read_text().replace("after Produce", "after EndTxn"))
        self.assertIn("cannot be tested any more", self.pytest("failures", status=1))

    def test_the_application_imports_from_the_pythonpath_of_pytest(self):
        (self.project / "src").mkdir()
        (self.project / "app.py").rename(self.project / "src/app.py")
        (self.project / "pytest.ini").write_text("[pytest]\npythonpath = src\n")
        call = "faultline.app('python3 -m app', reads='orders', writes='invoices', faults='kill')"
        output = self.run_test("faultline", call, status=1)
        self.assertIn("GuaranteeBroken: at-least-once is broken", output)

    def test_the_application_runs_the_code_that_the_test_has_chosen(self):
        (self.project / "new").mkdir()
        shutil.copy(self.project / "app.py", self.project / "new")
        self.fix_application()
        (self.project / "old").mkdir()
        (self.project / "app.py").rename(self.project / "old/app.py")
        (self.project / "pytest.ini").write_text("[pytest]\npythonpath = old\n")

        for choice, is_collectable in {
            "syspath_prepend('new')": False,
            "setenv('PYTHONPATH', 'new')": False,
            "chdir('new')": True,
        }.items():
            with self.subTest(choice):
                output = self.run_test(
                    "faultline, monkeypatch",
                    f"monkeypatch.{choice}",
                    "faultline.app('python3 -m app', reads='orders', writes='invoices', "
                    "faults='kill')",
                    status=1,
                )
                self.assertIn("GuaranteeBroken: at-least-once is broken", output)
                self.assertEqual(".faultline.toml" in output, is_collectable, output)

    def test_a_saved_failure_names_code_above_the_rootdir_by_a_relative_path(self):
        (self.folder / ".git").mkdir()
        (self.project / "app.py").rename(self.folder / "app.py")
        output = self.run_test(
            "faultline",
            "command = ['python3', os.path.abspath('../app.py')]",
            "faultline.app(command, reads='orders', writes='invoices', faults='kill')",
            status=1,
        )
        saved = pathlib.Path(re.search(r"E +(/.*\.faultline\.toml)", output)[1])
        self.assertIn('["python3", "../app.py"]', saved.read_text())

    def test_an_interrupt_shows_the_results_so_far(self):
        output = self.run_test(
            "faultline",
            "os.system(f'(sleep 5; kill -INT {os.getpid()}) &')",
            "faultline.run('power-loss', seeds=100000)",
            status=2,
        )
        self.assertIn("interrupted, so far valid", output)

    def test_a_damaged_saved_failure_fails(self):
        for content in ("", "duration = ["):
            (self.project / "bad.faultline.toml").write_text(content)
            self.assertIn("gave no verdict", self.pytest("bad.faultline.toml", status=1))

    def test_another_system_is_told_where_to_read_on(self):
        pretend = "platform.system = lambda: 'Darwin'"
        output = self.run_test("faultline", pretend, "faultline.app('true')", status=1)
        self.assertRegex(output, "this system is Darwin.*docs/installing.md")

    def test_a_mac_gets_the_wheel_without_the_program(self):
        target = self.folder / "mac"
        source = ["--no-index", "--no-deps", "--find-links", DIST, "pytest-faultline"]
        run(self.bin / "pip", "install", "--platform=macosx_14_0_arm64", "-t", target, *source)
        output = run(target / "bin/faultline", env={"PYTHONPATH": target}, status=2)
        self.assertRegex(output, "has no program.*docs/installing.md")

    def test_a_clean_root_gets_from_the_wheel_to_a_failing_test_with_its_report(self):
        with copy_of(minimal_root()) as root:
            shutil.copytree(sys.base_prefix, root.path / "opt/python", symlinks=True)
            shutil.copytree(self.wheels, root.path / "opt/wheels")
            shutil.copytree(EXAMPLE, root.path / "home/user/project")
            with root.started("sleep", "900") as container:
                container.first_process("sleep")
                container.shell("useradd user; chown -R user: /home/user")
                # Linux lets a user mount /proc only if one is fully visible, and nspawn's is not.
                container.shell("mount -t proc proc /proc")

                started = time.monotonic()
                output = container.shell(
                    "su - user -c 'cd project && /opt/python/bin/python3 -m venv .venv && "
                    ".venv/bin/pip install --no-index /opt/wheels/* && "
                    ".venv/bin/pytest test_app.py'",
                    status=1,
                )
                print(f"{time.monotonic() - started:.0f} s ... ", end="", file=sys.stderr)

            self.assertRegex(output, CAUSE)
            page = root.path / re.search(r"Report: /(\S+)", output)[1]
            self.assertIn("never reached", page.read_text())
