"""The terms in which the rows of the benchmark are written.

A *scene* is an input with some sizes, and the rows that use it. It is built once with its usual
sizes, and once more for each size at ten times its value. Texts are templates: `{topics}` is a size
of the scene, or a value that its set-up has stored.
"""

from collections.abc import Callable
from dataclasses import KW_ONLY, dataclass, field

FACTOR = 10
PROGRAM = "faultline"


@dataclass(frozen=True)
class Peer:
    """Another program that does a row's job. peers.py knows the tools."""

    tool: str
    words: str
    shows: str


@dataclass(frozen=True)
class Row:
    name: str  # The command, and after a comma what tells its rows apart.
    words: str  # What follows the command, or all arguments of another `program`.
    shows: str  # A regular expression, which the output must match as evidence of the work.
    _: KW_ONLY
    times: str = ""  # The size that says how often it must match; by default at least once.
    linear: str = ""  # The sizes with which the job grows. It is constant in the others.
    writes: str = ""  # A pattern of files, of which one must exist afterwards.
    status: int = 0
    stdin: str = ""  # The name of a file.
    changes: bool = False  # It cannot be repeated, and later rows of the scene need it.
    supervises: bool = False  # It runs programs in a container of its own.
    # A regular expression, and what to do with the stage and the process when it is printed.
    when: tuple[str, Callable] | None = None
    peers: tuple[Peer, ...] = ()
    program: str = PROGRAM

    @property
    def command(self):
        return tuple(self.name.partition(",")[0].split()) if self.program == PROGRAM else ()


@dataclass(frozen=True)
class Scene:
    sizes: dict[str, int]
    # Takes the stage, and builds the input. What it adds to `stage.cleanup` runs after the rows.
    set_up: Callable
    # Rows, and between them functions of the stage that prepare later rows and are not timed.
    steps: list[Row | Callable]
    least: dict[str, int] = field(default_factory=dict)  # No scale makes a size smaller.

    @property
    def rows(self):
        return [step for step in self.steps if isinstance(step, Row)]

    def cases(self, scale):
        """Returns the usual sizes under the key None, and those with one grown under its name."""
        usual = {
            name: max(self.least.get(name, 1), round(size * scale))
            for name, size in self.sizes.items()
        }
        return {None: usual} | {name: usual | {name: usual[name] * FACTOR} for name in usual}

    def steps_for(self, chosen):
        """Returns the chosen rows, and what they need before them."""
        last = max((at for at, step in enumerate(self.steps) if step in chosen), default=-1)
        return [
            step
            for step in self.steps[: last + 1]
            if not isinstance(step, Row) or step.changes or step in chosen
        ]


def nothing(_stage):
    """The set-up of a scene without an input."""


def untimed(words, status=0):
    """Returns a step that runs a command of the program."""
    return lambda stage: stage.run(words, status)
