"""Performs the steps of a test one at a time, so that a model can choose and check them.

The program knows the kinds of steps, checks their arguments and decides the verdict.
docs/tutorials/state-machines.md has an example.
"""

import atexit
import itertools
import os
import pathlib
import sys
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any, Literal, NotRequired, Self, TypedDict

from . import connection, hypothesis_example
from . import program as programs
from .program import FaultlineError
from .simulator import GuaranteeBroken

PROTOCOL = 1
type Path = str | os.PathLike[str]


class Record(TypedDict):
    value: int  # Faultline chooses it, and no other record has it.
    partition: int
    offset: NotRequired[int]  # A send that is not done has none.
    topic: NotRequired[str]
    key: NotRequired[Any]
    deliveries: NotRequired[int]


@dataclass(frozen=True)
class Outcome:
    """How a step has ended. A failed step has had no effect, and an unknown one may have one."""

    kind: Literal["done", "failed", "unknown"]
    value: dict[str, Any]
    error: str
    at_ns: int

    @property
    def done(self) -> bool:
        return self.kind == "done"

    @property
    def failed(self) -> bool:
        return self.kind == "failed"

    @property
    def unknown(self) -> bool:
        return self.kind == "unknown"

    @property
    def records(self) -> list[Record]:
        records: list[Record] = self.value.get("records", [])
        return records


@dataclass
class Examples:
    """Counts the runs of one test that were examples of Hypothesis."""

    with_verdict: int = 0
    without_verdict: Counter[str] = field(default_factory=Counter)  # For each reason.


@dataclass
class Defaults:
    """What applies to each Driver. The plugin sets it for each test, from pytest's options."""

    bugs: list[str] = field(default_factory=list)
    real: bool = False
    out: pathlib.Path = pathlib.Path("faultline-reports/steps")
    # A test can fail in several ways, and each gets a folder.
    reports: Iterator[int] = field(default_factory=lambda: itertools.count(1))
    examples: Examples = field(default_factory=Examples)


defaults = Defaults()
unfinished: list[Driver] = []


class Driver:
    """One run of a cluster. `scenario` is TOML, as text or as a pathlib.Path.

    At its end the faults are healed and all checks run. A finding raises GuaranteeBroken, and a
    run without a verdict raises FaultlineError. The run ends with finish(), with its `with` block,
    with the example of Hypothesis, or with the test or fixture of pytest, whichever comes first.

    `seed`, `bugs`, `set`, `real` and `cluster` are as in `faultline run`. `program` is the program
    of your own system. `out` is the folder for the report of a failure.
    """

    def __init__(
        self,
        scenario: Path,
        *,
        seed: int = 1,
        bugs: Iterable[str] = (),
        set: Iterable[str] = (),
        real: bool | None = None,
        cluster: Path | None = None,
        program: Path | None = None,
        out: Path | None = None,
    ) -> None:
        __tracebackhide__ = True
        directory = pathlib.Path.cwd()
        if not isinstance(scenario, str):
            file = pathlib.Path(scenario).absolute()
            scenario, directory = file.read_text(encoding="utf-8"), file.parent
        request = {
            "scenario": scenario,
            "seed": seed,
            "bugs": [*defaults.bugs, *as_list(bugs)],
            "set": as_list(set),
            "directory": str(directory),
        }
        options = {
            "real": defaults.real if real is None else real,
            "cluster": cluster and os.path.abspath(cluster),
        }
        command = os.path.abspath(program or programs.path()), "drive", *programs.flags(options)

        self._out = out
        self._names = (f"s{number}" for number in itertools.count(1))
        self._example = hypothesis_example.current()
        self._connection = connection.acquire(command)
        try:
            started = self._connection.ask("start", request)["started"]
        except BaseException:
            self._connection.is_busy = False
            raise
        if started["protocol"] != PROTOCOL:
            self._connection.close()
            raise FaultlineError(
                f"{command[0]} has protocol {started['protocol']}, and this plugin has {PROTOCOL}. "
                "Take both from one release."
            )

        self.servers: list[str] = started["servers"]
        self.clients: list[str] = started["clients"]
        unfinished.append(self)
        if self._example:
            self._example.at_end(self._end_of_example)

    def do(self, kind: str, /, **arguments: object) -> Outcome:
        """Performs a step to its end. The arguments are its keys, with `for_` for `for`.

        A wrong step raises FaultlineError, which names it. The run can go on.
        """
        __tracebackhide__ = True
        response = self._step(kind, arguments)
        if response["outcome"] == "started":
            raise FaultlineError(f"The step '{kind}' has `as`, so give it to start(), not to do().")
        return outcome_of(response)

    def start(self, kind: str, /, **arguments: object) -> str:
        """Begins a step, so that the next ones overlap with it. Returns its name, which the steps
        `await` and `heal` take as `of`."""
        __tracebackhide__ = True
        name = str(arguments.pop("as_", None) or next(self._names))
        self._step(kind, {**arguments, "as": name})
        return name

    def finish(self) -> dict[str, Any]:
        """Ends the run with all checks. Returns the JSON of `faultline run` if they hold."""
        __tracebackhide__ = True
        finished = self._finish(self._report_request())
        result: dict[str, Any] = finished["result"]
        if finished["status"] == 0:
            return result
        if result["violated"]:
            report = finished.get("report")
            text = result["conclusion"].get("reason") or finished["headline"]
            broken = GuaranteeBroken(text, result, report and pathlib.Path(report))
            add_paths(broken, finished)
            raise broken
        if self._example and finished["too_short"]:
            raise self._example.rejection
        problem = FaultlineError(
            f"{finished['text'].rstrip()}\nFaultline gave no verdict (status {finished['status']})."
        )
        add_paths(problem, finished)
        raise problem

    def discard(self) -> None:
        """Ends the run without its checks."""
        self._end("discard", {})

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        """An exception of the model stays the test's failure, and gets the paths of its report."""
        __tracebackhide__ = True
        if self not in unfinished:
            return
        if error is None:
            self.finish()
            return

        request = self._report_request() if is_failure_of_model(error) else {}
        try:
            if request:
                request["assertion"] = first_line_of(error)
                add_paths(error, self._finish(request))
            else:
                self.discard()
        except FaultlineError as problem:
            if request:
                error.add_note(f"There is no report: {problem}")

    def _finish(self, request: dict[str, Any]) -> dict[str, Any]:
        __tracebackhide__ = True
        finished: dict[str, Any] = self._end("finish", request)["finished"]
        if self._example and (finished["status"] == 0 or finished["result"]["violated"]):
            defaults.examples.with_verdict += 1
        elif self._example:
            reason = finished["result"]["conclusion"].get("reason") or finished["headline"]
            defaults.examples.without_verdict[reason] += 1
        return finished

    def _end_of_example(self) -> None:
        __tracebackhide__ = True
        self.__exit__(*sys.exc_info())

    def _report_request(self) -> dict[str, Any]:
        if self._example and not self._example.is_smallest:
            return {}
        return {"out": os.path.abspath(self._out or next_default_folder())}

    def _step(self, kind: str, arguments: Mapping[str, object]) -> dict[str, Any]:
        __tracebackhide__ = True
        keys = {key.rstrip("_"): value for key, value in arguments.items() if value is not None}
        response = self._ask("step", {"do": kind, **keys})
        if response.get("crashed"):
            self.finish()  # It raises with the cause, before the model can blame something else.
        return response

    def _ask(self, kind: str, request: dict[str, Any]) -> dict[str, Any]:
        __tracebackhide__ = True
        if self not in unfinished or not self._connection.is_open:
            raise FaultlineError("This run has ended. Each example needs a Driver of its own.")
        return self._connection.ask(kind, request)

    def _end(self, kind: str, request: dict[str, Any]) -> dict[str, Any]:
        __tracebackhide__ = True
        is_running = self in unfinished
        try:
            return self._ask(kind, request)
        except BaseException:
            if is_running:
                self._connection.close()  # It may still be in this example.
            raise
        finally:
            if is_running:
                unfinished.remove(self)
                self._connection.is_busy = False


def outcome_of(response: dict[str, Any]) -> Outcome:
    value, error = response.get("value") or {}, response.get("error", "")
    return Outcome(response["outcome"], value, error, response["at_ns"])


def as_list(words: Iterable[str]) -> list[str]:
    return [words] if isinstance(words, str) else list(words)


def next_default_folder() -> pathlib.Path:
    number = next(defaults.reports)
    return defaults.out.with_name(defaults.out.name + (f"-{number}" if number > 1 else ""))


def is_failure_of_model(error: BaseException) -> bool:
    """Not so a wrong step, Ctrl-C, or the signal with which Hypothesis stops an example."""
    pytest = sys.modules.get("pytest")
    if pytest and isinstance(error, pytest.fail.Exception):
        return True
    return isinstance(error, Exception) and not isinstance(error, FaultlineError)


def first_line_of(error: BaseException) -> str:
    text = str(error).strip().partition("\n")[0]
    if text and isinstance(error, AssertionError):
        return text
    return f"{type(error).__name__}: {text}".removesuffix(": ")


def add_paths(error: BaseException, finished: dict[str, Any]) -> None:
    if report := finished.get("report"):
        error.add_note(f"Report: {report}")
        error.add_note(f"Scenario: {pathlib.Path(report).with_name('scenario.toml')}")


@atexit.register
def warn_of_unfinished_runs() -> None:
    if unfinished:
        print(
            f"Faultline: {len(unfinished)} runs were not checked. Use `with Driver(...)`.",
            file=sys.stderr,
        )


os.register_at_fork(after_in_child=unfinished.clear)
