"""Turns the results of `faultline app` and `faultline run` into results of a test.

A call raises unless the guarantee has held, so a test cannot pass through a forgotten assertion.
"""

import json
import pathlib
import shlex

from . import program, saved

# The exit statuses for violated safety and liveness. Status 1 can also mean "tested nothing".
VIOLATED = (1, 3)


class GuaranteeBroken(AssertionError):
    """A run has failed. `result` is the program's JSON; `page` is the report's path, or None."""

    def __init__(self, message, result=None, page=None):
        super().__init__(message)
        self.result = result
        self.page = page


class Simulator:
    """Runs commands in the directory `root`, and writes reports to the folder `out`.

    Both methods return the program's JSON if the guarantee has held. They raise GuaranteeBroken if
    it has not, and FaultlineError if there is no verdict.
    """

    def __init__(self, root, out):
        self._root = pathlib.Path(root).absolute()
        self._out = self._root / out
        self._call_count = 0

    def app(self, command, **options):
        """Tests an application. The keyword arguments are options of `faultline app`."""
        __tracebackhide__ = True
        words = shlex.split(command) if isinstance(command, str) else command
        out = self._next_folder()
        ran, result = self._call("app", out, *program.flags(options), "--", *words)
        failure = result.get("failure")
        if ran.returncode not in VIOLATED or not failure or failure["rule"] == "vacuous":
            return require_held(ran, result)

        message, page = ran.stderr.rstrip(), None
        if failure.get("page"):
            page = self._root / failure["page"]
            kept = saved.save(page.parent, self._root)
            message += f"\nTo keep it as a test, copy this file among your tests:\n{kept}"
        raise GuaranteeBroken(message, result, page)

    def run(self, scenario, **options):
        """Runs a scenario. The keyword arguments are options of `faultline run`."""
        __tracebackhide__ = True
        out = self._next_folder()
        ran, result = self._call("run", out, *program.flags(options), "--", scenario)
        is_broken = any(
            finding["failure"] and finding["severity"] in ("safety", "liveness")
            for campaign in result.get("scenarios", [result])
            for seed in campaign.get("seeds", [])
            for finding in seed.get("findings", [])
        )
        if ran.returncode not in VIOLATED or not is_broken:
            return require_held(ran, result)

        page = max(out.rglob("report.html"), key=lambda path: path.stat().st_mtime, default=None)
        raise GuaranteeBroken(ran.stderr.rstrip(), result, page)

    def _next_folder(self):
        """Each call has its own folder, so that a later call does not replace a page."""
        self._call_count += 1
        suffix = f"-{self._call_count}" if self._call_count > 1 else ""
        return self._out.with_name(self._out.name + suffix)

    def _call(self, subcommand, out, *arguments):
        ran = program.call(
            subcommand, "--json", "--no-github", "--out", out, *arguments, directory=self._root
        )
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
    return result
