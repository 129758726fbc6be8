"""The script of the GitHub Action: prepares the runner, runs one test, and writes the summary.

action.yml passes the inputs as INPUT_* variables. The exit status is the program's.
"""

import html
import json
import os
import pathlib
import platform
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile

RESTRICTION = "kernel.apparmor_restrict_unprivileged_userns"
BAD_USAGE = 2
NO_VERDICT = 6
# GitHub drops a summary of more than 1 MiB, and an escaped character takes up to five bytes.
SUMMARY_CHARACTERS_MAX = 100_000


def append(variable, text):
    with open(os.environ[variable], "a", encoding="utf-8") as file:
        print(text, file=file)


def find_program(name):
    if platform.system() != "Linux":
        raise ValueError(
            f"Faultline runs only on Linux, and this runner has {platform.system()}. "
            "Use an Ubuntu runner (Faultline's docs/installing.md)."
        )
    program = shutil.which(name)
    if not program:
        raise ValueError(
            f"The input `program` is {name!r}, which is no executable file. "
            "Unpack Faultline's tarball or install its wheel in an earlier step."
        )
    return os.path.abspath(program)


def prepare_runner():
    """Allows user namespaces on Ubuntu 24.04. If that fails, the test itself names the fix."""
    if not shutil.which("sysctl") or not shutil.which("sudo"):
        return
    if subprocess.run(["sysctl", "-n", RESTRICTION], capture_output=True).stdout.strip() == b"1":
        subprocess.run(["sudo", "-n", "sysctl", "-w", f"{RESTRICTION}=0"])


def is_json(text):
    try:
        json.loads(text)
    except ValueError:
        return False
    return True


def summarize(status, text, reports=()):
    verdict = "passed" if status == 0 else f"failed with exit status {status}"
    # Lines that begin with two colons are annotations, which are meant for the runner.
    lines = text.splitlines()
    table = "\n".join(line for line in lines if not line.startswith(("::", "progress: ")))
    escaped = html.escape(table[:SUMMARY_CHARACTERS_MAX], quote=False)
    summary = f"### Faultline: {verdict}\n\n<pre>\n{escaped}\n</pre>\n"
    for path in reports:
        summary += f"\nThe artifact `{os.environ['INPUT_ARTIFACT']}` has the report `{path}`.\n"
    append("GITHUB_STEP_SUMMARY", summary)
    append("GITHUB_OUTPUT", f"exit-status={status}")


def run_program(command, output):
    """Writes stdout to the file `output`, and copies stderr to the job's log as it arrives.

    Returns: the exit status and stderr.
    """
    process = subprocess.Popen(
        command,
        cwd=os.environ["INPUT_WORKING_DIRECTORY"],
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=subprocess.PIPE,
        encoding="utf-8",
        errors="replace",
    )
    # After a timeout or a cancellation, the runner signals only this script. The program needs the
    # signal too, so that it ends and reports what it has found.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda received, _: process.send_signal(received))

    lines = []
    for line in process.stderr:
        print(line, end="", flush=True)
        lines.append(line)

    status = process.wait()
    return status if status >= 0 else 128 - status, "".join(lines)


def run_test():
    program = find_program(os.environ["INPUT_PROGRAM"])
    words = shlex.split(os.environ["INPUT_ARGUMENTS"].replace("\\\n", ""))
    if not words or words[0] not in ("app", "run"):
        raise ValueError("The input `arguments` must begin with `app` or `run`.")
    if os.environ["INPUT_PREPARE"] == "true":
        prepare_runner()

    report = pathlib.Path(tempfile.mkdtemp(prefix="faultline-", dir=os.environ["RUNNER_TEMP"]))
    append("GITHUB_OUTPUT", f"report={report}")
    # In a container job, the checkout belongs to the runner's user and not to the container's.
    trust = ["--trust-checkout"] if words[0] == "app" else []
    command = [program, words[0], "--json", "--out", report / "reports", *trust, *words[1:]]
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
        status, text = run_program(command, output)
        output.seek(0)
        result = output.read()

    if is_json(result):
        (report / "result.json").write_text(result, encoding="utf-8")
    elif status == 0:
        status, text = NO_VERDICT, f"These arguments have run no test.\n{text}{result}"
        print(text)
    summarize(status, text, sorted(path.relative_to(report) for path in report.rglob("*.html")))
    return status


def main():
    try:
        return run_test()
    except (ValueError, OSError) as error:
        message = f"The test could not be started: {error}"
        print(f"::error::{message}")
        summarize(BAD_USAGE, message)
        return BAD_USAGE


if __name__ == "__main__":
    sys.exit(main())
