"""record.py DIRECTORY [TEST...]: runs each differential test in a process of its own, and prints a
line of what it saw."""

import importlib
import os
import select
import signal
import sys
import tempfile

import linux

TIMEOUT_SECONDS = 120


def record(test, directory):
    reading, writing = os.pipe()
    child = os.fork()
    if child == 0:
        os.setpgid(0, 0)
        os.chdir(directory)
        try:
            test()
        except Exception as error:
            linux.see("BROKEN", error)
        os.write(writing, " ".join(linux.SEEN).encode() + b".")
        os._exit(0)

    os.close(writing)
    seen = (
        os.read(reading, 65536).decode()
        if select.select([reading], [], [], TIMEOUT_SECONDS)[0]
        else ""
    )
    os.close(reading)
    os.killpg(child, signal.SIGKILL)
    os.waitpid(child, 0)
    return seen or "BROKEN: it hangs or has died"


for subject in "time", "processes", "files", "sockets":
    importlib.import_module(f"calls_of_{subject}")
for name in sys.argv[2:] or linux.TESTS:
    with tempfile.TemporaryDirectory(dir=sys.argv[1]) as empty:
        print(name, record(linux.TESTS[name], empty), flush=True)
