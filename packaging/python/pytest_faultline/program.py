"""Finds the program that the wheel has brought, and calls it."""

import os
import pathlib
import platform
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping


class FaultlineError(Exception):
    """There is no verdict: the usage is bad, the test is incomplete, or a command has failed."""


def path() -> pathlib.Path:
    """Returns: the program's path. Raises FaultlineError where the program cannot run."""
    if platform.system() != "Linux":
        raise FaultlineError(
            f"Faultline runs only on Linux, and this system is {platform.system()}. Faultline's "
            "docs/installing.md says how to run it in a container or a virtual machine."
        )
    program = pathlib.Path(__file__).resolve().parent / "bin" / "faultline"
    # The sources of the plugin have no program beside them.
    if not program.exists() and (named := os.environ.get("FAULTLINE_PROGRAM")):
        return pathlib.Path(named).absolute()
    if not program.exists():
        raise FaultlineError(
            "This wheel of pytest-faultline has no program. Install the manylinux wheel, which "
            "needs glibc 2.34 on x86-64 or arm64 (Faultline's docs/installing.md)."
        )
    return program


def flags(options: Mapping[str, object]) -> list[str]:
    """Turns keyword arguments into options. A list or a dictionary repeats its option."""
    words = []
    for name, value in options.items():
        flag = "--" + name.rstrip("_").replace("_", "-")
        if value is True:
            words.append(flag)
        elif isinstance(value, Mapping):
            words += [f"{flag}={key}={item}" for key, item in value.items()]
        elif isinstance(value, (list, tuple)):
            words += [f"{flag}={item}" for item in value]
        elif value is not None and value is not False:
            words.append(f"{flag}={value}")
    return words


def read_text(process):
    """Returns: the program's stderr. Its progress is passed on at once, which `pytest -s` shows."""
    lines = []
    for line in process.stderr:
        if line.startswith("progress: "):
            print(line, end="", file=sys.stderr, flush=True)
        else:
            lines.append(line)
    return "".join(lines)


def call(*arguments, directory=None, environment=None):
    """Returns: the completed process, whatever its status. Ctrl-C shows the results so far."""
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
        process = subprocess.Popen(
            ["faultline", *map(str, arguments)],
            executable=path(),
            cwd=directory,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.PIPE,
            encoding="utf-8",
            errors="replace",
        )
        with process:
            try:
                text = read_text(process)
                process.wait()
            except KeyboardInterrupt:
                process.send_signal(signal.SIGINT)
                raise KeyboardInterrupt(read_text(process)) from None
            finally:
                process.kill()

        output.seek(0)
        return subprocess.CompletedProcess(process.args, process.returncode, output.read(), text)


def output_of(*arguments):
    """Returns: the standard output. Raises FaultlineError unless the status is 0."""
    __tracebackhide__ = True
    ran = call(*arguments)
    if ran.returncode != 0:
        raise FaultlineError(
            f"{' '.join(ran.args[:3])} ended with status {ran.returncode}: {ran.stderr}{ran.stdout}"
        )
    return ran.stdout


def main():
    """The command `faultline`: replaces this process with the program."""
    try:
        program = path()
    except FaultlineError as error:
        print(error, file=sys.stderr)
        return 2

    # Python ignores these signals, and the program would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(program, ["faultline", *sys.argv[1:]])
