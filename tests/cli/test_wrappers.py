"""Tests that the pytest plugin and the GitHub Action understand this program's output.
tests/release has the tests of the built artifacts."""

import os
import pathlib
import re
import shutil
import sys

import pytest

from support.program import FAULTLINE, ROOT, InFolder

pytestmark = pytest.mark.ci


NEVER_INJECTED = '[[fault]]\nat = "0s"\nkind = "kill"\nnode = "actor"\nwhen = "after EndTxn"\n'
SYSTEM = """
[test.shop]
with = "redis"
reads = "http://shop:8080/orders"
records = 4
settle = "1m"
faults = "lost-response"
environment.WORDS = "forgets"
service.shop.command = ["python3", "{0}", "shop"]
service.stock = {{ command = ["python3", "{0}", "stock"], hosts = ["stock.internal"] }}
check."no leak" = "redis:SDIFF reserved sold cancelled"
"""


class Wrappers(InFolder):
    def setUp(self):
        super().setUp()
        self.project = shutil.copytree(ROOT / "examples/pytest", self.folder / "project")

        plugin = self.folder / "pytest_faultline"
        shutil.copytree(ROOT / "packaging/python/pytest_faultline", plugin)
        (plugin / "bin").mkdir()
        (plugin / "bin/faultline").symlink_to(FAULTLINE)

    def python(self, status, *words, **variables):
        own = {"PATH": os.environ["PATH"], "PYTHONPATH": self.folder}
        options = {"program": [sys.executable, "-B"], "cwd": self.project, "env": own | variables}
        return self.call(status, *words, **options).stdout

    def pytest(self, status, *tests):
        options = "-p", "pytest_faultline.plugin", f"--basetemp={self.folder}/tmp"
        return self.python(status, "-m", "pytest", *options, *tests)

    def test_pytest_shows_a_failure_and_keeps_it_as_a_test(self):
        output = self.pytest(1, "test_app.py")
        self.assertIn("GuaranteeBroken: at-least-once is broken", output)
        page = pathlib.Path(re.search(r"Report: (\S+)", output)[1])
        self.assertIn("never reached", page.read_text())

        kept = pathlib.Path(re.search(r"E +(/.*\.faultline\.toml)", output)[1])
        self.assertIn("never reached", self.pytest(1, kept))

        app = self.project / "app.py"
        app.write_text(app.read_text().replace("producer.poll(0)", "producer.flush()"))
        self.assertIn("1 passed", self.pytest(0, kept))
        kept.write_text(kept.read_text() + NEVER_INJECTED)
        self.assertIn("cannot be tested any more", self.pytest(1, kept))

    def write_system(self):
        worker = ROOT / "tests/applications/systems_worker.py"
        (self.project / "faultline.toml").write_text(SYSTEM.format(worker))

    def test_pytest_keeps_the_failure_of_a_system(self):
        self.write_system()
        (self.project / "test_shop.py").write_text("def test_shop(faultline): faultline.app()")
        output = self.pytest(1, "test_shop.py")
        self.assertIn("GuaranteeBroken: a check failed", output)

        kept = pathlib.Path(re.search(r"E +(/.*\.faultline\.toml)", output)[1])
        self.assertIn("no leak", self.pytest(1, kept))
        kept.write_text(kept.read_text().replace('"forgets"', '""'))
        self.assertIn("1 passed", self.pytest(0, kept))

    def test_the_cluster_of_pytest_survives_a_kill(self):
        self.assertIn("1 passed", self.pytest(0, "test_cluster.py"))

    def summary_of_action(self, arguments):
        summary = self.folder / "summary"
        self.python(
            1,
            ROOT / "packaging/action/run.py",
            INPUT_ARGUMENTS=arguments,
            INPUT_PROGRAM=FAULTLINE,
            INPUT_WORKING_DIRECTORY=".",
            INPUT_ARTIFACT="pages",
            INPUT_PREPARE="false",
            RUNNER_TEMP=self.folder,
            GITHUB_OUTPUT=self.folder / "outputs",
            GITHUB_STEP_SUMMARY=summary,
        )
        return summary.read_text()

    def test_the_action_puts_the_verdict_and_the_report_into_the_summary(self):
        test = "app --reads orders --writes invoices --faults kill -- python3 app.py"
        summary = self.summary_of_action(test)
        self.assertRegex(summary, r"<pre>\nat-least-once is broken(?s:.*)report\.html`")

    def test_the_action_tests_a_system(self):
        self.write_system()
        self.assertRegex(self.summary_of_action("app"), r"a check failed(?s:.*)report\.html`")
