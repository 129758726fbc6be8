"""Builds the program of an earlier commit from this clone's history, into build/earlier.

usage: python3 -m compatibility.earlier COMMIT      (in tests/; it prints the program's path)"""

import fcntl
import os
import subprocess
import sys

from support.program import ROOT

RELEASE = (ROOT / "tools/release-commit").read_text()[:8]
# The last commit of each metadata.version. Users may have the data of any of them.
LEVELS = {"fc90a2ae": 1, "da97ed83": 2, "0474f38b": 3, "263a3091": 4}


def checkout(commit):
    """Returns a folder with the files of the commit."""
    folder = ROOT / "build/earlier" / commit
    folder.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "unpacked").exists():
            archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
            subprocess.run(["tar", "-x"], input=archive, cwd=folder, check=True)
            # Scripts ask Git for the list of the files.
            subprocess.run("git init -q && git add .", shell=True, cwd=folder, check=True)
            (folder / "unpacked").touch()
    return folder


def program_of(commit):
    """The first call takes minutes."""
    folder = checkout(commit)
    program = folder / "build/cli/faultline"
    settings = {
        "CMAKE_C_COMPILER": "clang-22",
        "CMAKE_CXX_COMPILER": "clang++-22",
        "CMAKE_CXX_SCAN_FOR_MODULES": "OFF",
        "CMAKE_BUILD_TYPE": "Release",
        # The older commits lack includes that the library of their time provided by the way.
        "CMAKE_CXX_FLAGS": f"-w --gcc-install-dir=/usr/lib/gcc/{os.uname().machine}-linux-gnu/12",
        "CMAKE_CXX_FLAGS_RELEASE": "-O0",
        "FAULTLINE_LIGHT": "ON",
        "FAULTLINE_APP": "OFF",
        "FAULTLINE_TESTS": "OFF",
    }
    if commit == RELEASE:
        del settings["CMAKE_CXX_FLAGS"]
    with open(f"{folder}.build.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not program.exists():
            options = [f"-D{name}={value}" for name, value in settings.items()]
            for command in (
                ["cmake", "-B", "build", "-G", "Ninja", "--no-warn-unused-cli", *options],
                ["ninja", "-C", "build", f"-j{os.process_cpu_count()}", "cli/faultline"],
            ):
                subprocess.run(command, cwd=folder, check=True, stdout=sys.stderr)
    return program


if __name__ == "__main__":
    print(program_of(sys.argv[1]))
