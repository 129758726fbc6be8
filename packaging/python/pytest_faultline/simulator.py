"""Turns the results of `faultline app` and `faultline run` into results of a test.

A call raises unless the guarantee has held, so a test cannot pass through a forgotten assertion.
"""

import json
import os
import pathlib
import re
import shlex
import warnings
from typing import Any

from . import context, program, saved


class GuaranteeBroken(AssertionError):
    """A run has failed. `result` is the program's JSON; `report` is the report's path, or None."""

    def __init__(
        self, message: str, result: dict[str, Any] | None = None, report: pathlib.Path | None = None
    ) -> None:
        super().__init__(message)
        self.result = result
        self.report = report


class Simulator:
    """Runs commands in the directory `root`, and writes reports to the folder `out`.

    `start` is the working directory before the test. If the test has left it, `app` runs its
    command in the new one. `plain_environment` has the variables before the test.

    Both methods return the program's JSON if the guarantee has held. They raise GuaranteeBroken if
    it has not, and FaultlineError if there is no verdict.
    """

    def __init__(self, root, out, start, plain_environment):
        self._root = pathlib.Path(root).absolute()
        self._out = self._root / out
        self._start = start
        self._plain_environment = plain_environment
        self._call_count = 0

    def app(self, command=(), **options):
        """Tests an application. The keyword arguments are options of `faultline app`.

        Without a command it runs the tests of faultline.toml, or the one that `test` names.
        """
        __tracebackhide__ = True
        words = shlex.split(command) if isinstance(command, str) else command
        words = ["--", *words] if words else []
        directory = self._root if os.path.samefile(os.curdir, self._start) else os.getcwd()
        # pytest already runs the code of this checkout, whoever owns it.
        flags = "--trust-checkout", *program.flags(options)
        ran, result = self._call(directory, "app", *flags, *words)
        if not result.get("violated"):
            return require_held(ran, result)

        # pytest's summary has only the first line, so that has to be the verdict.
        message = re.sub(r"\AUsing .*\n", "", ran.stderr.rstrip())
        report = self._report_in(result)
        if report:
            message += "\n" + saved.keep(report.parent, self._root, self._plain_environment)
        raise GuaranteeBroken(message, result, report)

    def run(self, scenario, **options):
        """Runs a scenario. The keyword arguments are options of `faultline run`."""
        __tracebackhide__ = True
        ran, result = self._call(self._root, "run", *program.flags(options), "--", scenario)
        if not result.get("violated"):
            return require_held(ran, result)
        raise GuaranteeBroken(ran.stderr.rstrip(), result, self._report_in(result))

    def _report_in(self, result):
        report = result.get("failure", {}).get("report")
        return self._root / report if report else None

    def _next_folder(self):
        """Each call has its own folder, so that a later call does not replace a report."""
        self._call_count += 1
        suffix = f"-{self._call_count}" if self._call_count > 1 else ""
        return self._out.with_name(self._out.name + suffix)

    def _call(self, directory, subcommand, *arguments):
        out = self._next_folder()
        words = subcommand, "--json", "--no-github", "--out", out, *arguments
        ran = program.call(*words, directory=directory, environment=context.environment())
        try:
            result = json.loads(ran.stdout)
        except ValueError:
            result = None
        return ran, result if isinstance(result, dict) else {}


def require_held(ran, result):
    __tracebackhide__ = True
    # The status alone is not enough: --help and --check-only end with 0, and test nothing.
    if ran.returncode != 0 or result.get("exit_code") != 0:
        raise program.FaultlineError(
            f"{(ran.stderr or ran.stdout).rstrip()}\n"
            f"Faultline gave no verdict (exit status {ran.returncode})."
        )
    print(ran.stderr, end="")
    # pytest hides the output of a test that passes, but shows its warnings.
    for warning in result["warnings"]:
        warnings.warn(f"Faultline: {warning}", stacklevel=3)
    return result
