"""Runs the GitHub Action's step as a runner would, and checks all workflows with actionlint.

The inputs come from examples/github-action, and the program from the built tarball. Only sudo and
sysctl are replaced, so that the test does not change this machine's kernel.
"""

import json
import pathlib
import re
import shutil
import sys
import tempfile
import unittest

import yaml

import pytest
from debian_root import run

from support.program import DIST, ROOT

pytestmark = [
    pytest.mark.nightly(every=7, day=0),
    pytest.mark.serial,
    pytest.mark.usefixtures("release"),
]


EXAMPLE = ROOT / "examples/github-action/workflow.yml"
ACTIONLINT_VERSION = "1.7.12"


def actionlint():
    """Debian 12 has no actionlint, so it comes from build/, the PATH or conda-forge."""
    home = ROOT / f"build/actionlint-{ACTIONLINT_VERSION}"
    if found := shutil.which(home / "bin/actionlint") or shutil.which("actionlint"):
        return found
    assert shutil.which("micromamba"), (
        f"actionlint is missing. Put it into {home}/bin, or install micromamba, which fetches it."
    )
    source = ["--override-channels", "-c", "conda-forge", f"actionlint={ACTIONLINT_VERSION}"]
    run("micromamba", "create", "--yes", "--no-deps", "--prefix", home, *source)
    return home / "bin/actionlint"


class Action(unittest.TestCase):
    def setUp(self):
        self.workspace = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.runner = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        *_, unpack, self.use = yaml.safe_load(EXAMPLE.read_text())["jobs"]["faultline"]["steps"]
        self.action = shutil.copytree(ROOT / "packaging/action", self.workspace / self.use["uses"])
        shutil.copy(ROOT / "examples/applications/python/app.py", self.workspace)

        (self.workspace / "tools").mkdir()
        for tarball in DIST.glob("*.tar.gz"):
            shutil.copy(tarball, self.workspace / "tools")
        run("bash", "-ec", unpack["run"], cwd=self.workspace)
        self.replace_command("sysctl", "echo 0")
        self.replace_command("sudo", 'echo "sudo $*"')

    def replace_command(self, name, script):
        (self.runner / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.runner / name).chmod(0o755)

    def step(self, status, **changes):
        """Returns: the step's log. Sets self.summary and self.outputs."""
        action = yaml.safe_load((self.action / "action.yml").read_text())
        defaults = {name: spec.get("default", "") for name, spec in action["inputs"].items()}
        inputs = defaults | self.use["with"] | changes
        step = action["runs"]["steps"][0]
        summary, outputs = self.runner / "summary", self.runner / "outputs"
        summary.write_text("")
        outputs.write_text("")

        variables = {
            "PATH": f"{self.runner}:{pathlib.Path(sys.executable).parent}:/usr/bin:/bin",
            "PYTHONPATH": self.runner,
            "GITHUB_ACTIONS": "true",
            "GITHUB_ACTION_PATH": self.action,
            "GITHUB_STEP_SUMMARY": summary,
            "GITHUB_OUTPUT": outputs,
            "RUNNER_TEMP": self.runner,
        }
        for name, expression in step["env"].items():
            variables[name] = inputs[re.fullmatch(r"\${{ inputs\.(\S+) }}", expression)[1]]
        log = run("bash", "-ec", step["run"], cwd=self.workspace, env=variables, status=status)

        self.summary = summary.read_text()
        self.outputs = dict(line.split("=", 1) for line in outputs.read_text().splitlines())
        self.assertEqual(self.outputs["exit-status"], str(status))
        return log

    def test_a_failure_has_its_table_in_the_summary_and_its_report_in_the_artifact(self):
        self.assertIn("\n::error", self.step(1))
        self.assertRegex(self.summary, r"kill +the program is killed +\d+ +\d+ of \d+ +\d+ lost")
        self.assertIn("-&gt; app-0 was killed", self.summary)
        self.assertNotIn("::error", self.summary)

        report = pathlib.Path(self.outputs["report"])
        page = report / re.search(r"has the report `(.*)`", self.summary)[1]
        self.assertIn("never reached", page.read_text())
        self.assertEqual(json.loads((report / "result.json").read_text())["exit_code"], 1)

    def test_the_default_arguments_run_the_project_file(self):
        (self.workspace / "faultline.toml").write_text(
            'command = ["python3", "app.py"]\nreads = ["orders"]\nwrites = ["invoices"]\n'
        )
        del self.use["with"]["arguments"]
        self.step(1)
        self.assertIn("never reached", self.summary)

    def test_a_scenario_that_holds_passes_in_its_working_directory(self):
        directory = {"working-directory": ROOT / "scenarios/disk"}
        self.step(0, arguments="run power-loss.toml \\\n --seeds 2", **directory)
        self.assertIn("Faultline: passed", self.summary)

    def test_a_step_without_a_verdict_fails(self):
        for status, inputs, reason in [
            (2, {"program": "missing"}, "no executable file"),
            (2, {"arguments": ""}, "must begin with"),
            (2, {"arguments": "app 'open"}, "No closing quotation"),
            (2, {"arguments": "app --no-such-option -- true"}, "--no-such-option"),
            (1, {"arguments": "app --reads a --writes b -- true"}, "tested nothing"),
            (6, {"arguments": "app --help"}, "have run no test"),
        ]:
            with self.subTest(inputs):
                self.step(status, **inputs)
                self.assertIn(reason, self.summary)

    def test_a_cancelled_step_reports_what_the_program_has_found(self):
        for name in ("INT", "TERM"):
            # The output exceeds a pipe's capacity, so the script is reading before the signal.
            self.replace_command(
                "search",
                f"trap 'echo 3 runs held >&2; exit 130' {name}\n"
                f"yes 'progress: 1 run' | head -n 20000 >&2; kill -{name} $PPID\n"
                "for _ in $(seq 300); do sleep 0.1; done",
            )
            self.assertIn("progress: 1 run", self.step(130, program="search"))
            self.assertNotIn("progress", self.summary)
            self.assertIn("3 runs held", self.summary)

    def test_only_a_restricted_runner_is_changed(self):
        self.assertNotIn("sudo", self.step(2, arguments="app"))
        self.replace_command("sysctl", "echo 1")
        self.assertNotIn("sudo", self.step(2, arguments="app", prepare="false"))
        change = "sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"
        self.assertIn(change, self.step(2, arguments="app"))

    def test_another_system_is_told_where_to_read_on(self):
        (self.runner / "platform.py").write_text("def system(): return 'Darwin'")
        self.assertRegex(self.step(2), "has Darwin.*docs/installing.md")

    def test_the_release_workflow_installs_the_actionlint_of_these_tests(self):
        workflow = yaml.safe_load((ROOT / ".github/workflows/release.yml").read_text())
        self.assertEqual(workflow["env"]["ACTIONLINT_VERSION"], ACTIONLINT_VERSION)

    def test_actionlint_accepts_our_workflows_and_the_example(self):
        # In a repository, actionlint also compares the example's inputs with action.yml.
        (self.workspace / ".git").mkdir()
        folder = shutil.copytree(ROOT / ".github/workflows", self.workspace / ".github/workflows")
        shutil.copy(EXAMPLE, folder)
        said = run(actionlint(), "-verbose", cwd=self.workspace)
        self.assertIn(f"0 errors in {len(list(folder.iterdir()))} files", said)
