"""Tests the release for arm64 in an emulator: the supervisor, two applications, and that a seed has
the same hash as on x86-64."""

import json
import platform
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import arm_machine
import pytest
from arm_machine import ROOT

from support.program import DIST

pytestmark = [
    pytest.mark.nightly(every=7, day=0),
    pytest.mark.serial,
    pytest.mark.usefixtures("release"),
]


APPLICATION = ROOT / "examples/applications/python/app.py"
SCENARIOS = ("scenarios/random.toml", "scenarios/zookeeper/random.toml")


def files_of_tree(*patterns):
    return {str(path.relative_to(ROOT)): path for each in patterns for path in ROOT.glob(each)}


def hashes(report):
    return {seed["seed"]: seed["hash"] for seed in report["seeds"]}


@unittest.skipUnless(platform.machine() == "x86_64", "it tests a cross build")
class Aarch64(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        arm_machine.prepare()

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def program(self, arch):
        tarball = next(DIST.glob(f"*-linux-{arch}.tar.gz"), None)
        self.assertTrue(tarball, f"run `./dev release --arch {arch}` first")
        subprocess.run(["tar", "-xf", tarball, "-C", self.folder], check=True)
        return next(self.folder.glob(f"*-{arch}/bin/faultline"))

    def faultline(self, arguments, files, status=0):
        """Runs the program in the emulator. Returns: its report."""
        ended, text = arm_machine.run(
            f"./faultline {arguments} 2> errors; status=$?; cat errors; exit $status",
            files | {"faultline": self.program("aarch64")},
        )
        self.assertEqual(ended, status, text)
        return json.JSONDecoder().raw_decode(text)[0]

    def app(self, application, status):
        return self.faultline(
            "app --json --reads orders --writes invoices --records 30 --faults kill --runs 4 "
            "--budget 15m -- python3 app.py",
            {"app.py": application},
            status,
        )

    def test_the_supervisor_agrees_with_linux(self):
        supervise = ROOT / "build/aarch64/tests/supervisor/supervise"
        self.assertTrue(supervise.exists(), "run `./dev build aarch64 supervise` first")
        libraries = ROOT.glob("build/sysroot-aarch64/usr/lib/aarch64-linux-gnu/*.so.*")
        status, text = arm_machine.run(
            "cd tests && LD_LIBRARY_PATH=/work/lib FAULTLINE_SUPERVISE=/work/supervise "
            "python3 -m unittest -v supervisor.test_differential",
            files_of_tree(
                "tests/supervisor/*.py",
                "tests/support/program.py",
                "docs/reference/generated/system-calls.md",
            )
            | {f"lib/{path.name}": path for path in libraries}
            | {"supervise": supervise},
        )
        self.assertEqual(status, 0, text)
        # The test of std::random_device applies only to x86-64.
        self.assertEqual(re.findall(r"skipped '(.*)'", text), ["libstdc++ asks the kernel here"])

    def test_a_faulty_application_loses_records(self):
        self.assertIn("never reached 'invoices'", str(self.app(APPLICATION, status=1)))

    def test_a_correct_application_has_no_failure(self):
        fixed = self.folder / "fixed.py"
        fixed.write_text(APPLICATION.read_text().replace("producer.poll(0)", "producer.flush()"))
        # The emulator is too slow for all required runs.
        result = self.app(fixed, status=6)
        self.assertEqual((result["verdict"], result["faults"]["kill"]["runs"]), ("incomplete", 4))

    def test_a_seed_has_the_same_hash_as_on_x86_64(self):
        native = self.program("x86_64")
        for scenario in SCENARIOS:
            with self.subTest(scenario):
                options = "--json --seeds 1..5 --no-shrink"
                here = subprocess.check_output(
                    [native, "run", ROOT / scenario, *options.split()],
                    cwd=self.folder,
                    stderr=subprocess.DEVNULL,
                )
                there = self.faultline(f"run {scenario} {options}", files_of_tree(scenario))
                self.assertEqual(len(hashes(there)), 5)
                self.assertEqual(hashes(there), hashes(json.loads(here)))
