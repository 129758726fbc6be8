"""The cases of test_agreement.py. Each command with a verdict has a module with a table `CASES`."""

import dataclasses
import pathlib
from collections.abc import Callable


@dataclasses.dataclass(frozen=True)
class Case:
    """One way in which a command can end. Its command runs in an empty working directory."""

    # The member `outcome` of the JSON's `conclusion`.
    outcome: str
    # Takes pytest's request and that directory. Returns the words after `faultline`.
    arguments: Callable
    # A regular expression that must match the start of the headline.
    headline: str = ""
    # An interrupted case gets SIGTERM once this text is printed, or this function of the directory
    # is true. The default is that the command has started a worker.
    interrupt_when: str | Callable | None = None
    # The command prints a line for each part as it ends, so the headline is not its first line.
    streams: bool = False
    nightly: bool = False
    # The command refuses its input before any work. It has no result, and `headline` is searched
    # for on stderr.
    is_refused: bool = False
    # The case has one report.html, which must show the same outcome.
    has_page: bool = False


def with_files(words, **files):
    """Returns `Case.arguments` for a command. Each keyword NAME is the text of NAME.toml."""

    def arguments(_request, folder):
        for name, text in files.items():
            path = pathlib.Path(folder, name.replace("__", "/") + ".toml")
            path.parent.mkdir(exist_ok=True)
            path.write_text(text)
        return words.split()

    return arguments


def refused(words, message, **files):
    return Case("bad-input", with_files(words, **files), message, is_refused=True)
