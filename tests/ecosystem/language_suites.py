"""The tests of CPython and of Go about sockets, signals, processes and time: on Linux, and under
the supervisor.

Each test that passes on Linux has to pass supervised too, or have its reason in
language_suites.toml. Some tests set the clock or the host name, so root runs them as nobody. For
the run on Linux, root also gives them a network namespace that has only the loopback.
"""

import fnmatch
import os
import re
import shutil
import subprocess
import tempfile
import tomllib
from pathlib import Path

from ecosystem.fixture import Unavailable, expect

PYTHON_MODULES = "socket", "selectors", "epoll", "signal", "os", "posix", "subprocess", "threading"
GO_PACKAGES = "net", "os/signal", "time"
REASONS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())
SHARE_MIN = 0.98
# This prints the results as Go does. A test that hangs is ended, so that the others still run.
PYTHON_RUNNER = """
import os, select, signal, sys, unittest
from test import support
support.use_resources, support.verbose = [], 0
def leaves(suite):
    return [suite] if isinstance(suite, unittest.TestCase) else [leaf for part in suite for leaf in leaves(part)]
for case in leaves(unittest.defaultTestLoader.loadTestsFromName(sys.argv[1]))[int(os.environ["BEGUN"]):]:
    print("\\n=== BEGIN", flush=True)
    child = os.fork()
    if child == 0:
        result = unittest.TestSuite([case]).run(unittest.TestResult())
        word = "SKIP" if result.skipped else "PASS" if result.wasSuccessful() else "FAIL"
        print(f"\\n--- {word}: {case.id()}", *(text for _, text in result.errors + result.failures), flush=True)
        os._exit(0)
    with open(os.pidfd_open(child)) as ended:
        select.select([ended], [], [], 120)
    os.kill(child, signal.SIGKILL)
    os.waitpid(child, 0)
"""


def passed_tests(prefix, command, directory, log):
    if os.geteuid() == 0:
        command = [
            "setpriv",
            "--reuid=nobody",
            "--regid=nogroup",
            "--clear-groups",
            *prefix,
            *command,
        ]
        if not prefix:
            command = [
                "unshare",
                "--net",
                "sh",
                "-c",
                'ip link set lo up && exec "$@"',
                "sh",
                *command,
            ]
    else:
        command = [*prefix, *command]

    # A test that computes without end ends the whole run. The next run begins after it.
    variables = {"PATH": "/usr/bin:/bin", "HOME": str(directory), "LANG": "C.UTF-8", "BEGUN": "0"}
    with open(log, "w") as output:
        while True:
            ended = subprocess.run(
                command,
                cwd=directory,
                env=variables,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                timeout=1800,
            )
            begun = str(log.read_bytes().count(b"\n=== BEGIN\n"))
            if ended.returncode == 0 or begun == variables["BEGUN"]:
                break
            variables["BEGUN"] = begun
    return set(re.findall(r"^--- PASS: (\S+)", log.read_text(errors="replace"), re.M))


def compare(program, folder, names, prepare):
    """`prepare` takes a name and an empty directory, and returns the command that runs there."""
    counts, unexplained, total, same = [], [], 0, 0
    for name in names:
        with tempfile.TemporaryDirectory() as directory:
            os.chmod(directory, 0o777)
            supervise = shutil.copy(
                Path(program).parents[1] / "tests/supervisor/supervise", directory
            )
            command, log = prepare(name, Path(directory)), Path(folder) / name.replace("/", "-")
            on_linux = passed_tests([], command, directory, log.with_suffix(".linux.log"))
            missing = on_linux - passed_tests(
                [supervise], command, directory, log.with_suffix(".supervised.log")
            )

        expect(on_linux, f"no test of {name} has passed on Linux")
        unexplained += [
            test
            for test in sorted(missing)
            if not any(fnmatch.fnmatch(test, known) for known in REASONS)
        ]
        counts.append(f"{name} {len(on_linux - missing)}/{len(on_linux)}")
        total, same = total + len(on_linux), same + len(on_linux - missing)

    summary = f"{same} of {total} ({', '.join(counts)})"
    expect(not unexplained, f"{summary}; these have no reason: {' '.join(unexplained)}")
    expect(same >= SHARE_MIN * total, summary)
    return summary


def cpython(program, folder, modules=PYTHON_MODULES):
    return compare(
        program,
        folder,
        modules,
        lambda name, _: ["/usr/bin/python3", "-B", "-c", PYTHON_RUNNER, f"test.test_{name}"],
    )


def go(program, folder, packages=GO_PACKAGES):
    if not shutil.which("go"):
        raise Unavailable("go is not installed")
    root = Path(subprocess.check_output(["go", "env", "GOROOT"], text=True).strip())

    def compile_tests(name, directory):
        for part in f"src/{name}", "src/testdata", "lib/time":
            shutil.copytree(root / part, directory / part)
        subprocess.run(
            ["go", "test", "-c", "-vet=off", "-o", directory / "tests", name],
            check=True,
            env=os.environ | {"CGO_ENABLED": "0"},
        )
        # Each test has a process of its own, so that one which hangs does not end the others.
        run = f"{directory}/tests -test.short -test.v -test.timeout=2m"
        return [
            "sh",
            "-c",
            f"cd src/{name} && for each in $({run} -test.list ^Test); do {run} -test.run ^$each$; "
            "done",
        ]

    return compare(program, folder, packages, compile_tests)
