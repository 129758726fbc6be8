"""usage: run_group.py TESTS_FOLDER NODE_ID...

Runs a group of tests in one pytest, for CTest, and adds them to the journal if all have passed.

pytest cannot write the journal itself, because it may still crash or hang after its last test. And
a group is resumed as a whole, because a test may fail only after another one of its group.
"""

import os
import signal
import subprocess
import sys
import tempfile

import journal


def main(folder, *tests):
    # A pytest or a CTest that a test starts has nothing to do with this run.
    journal_file = os.environ.pop("FAULTLINE_JOURNAL", "")
    os.environ.pop("FAULTLINE_SELECTION", None)
    # Ctrl-C also reaches pytest, which needs the time to stop its servers.
    signal.signal(signal.SIGINT, lambda *_: None)

    with tempfile.NamedTemporaryFile() as file:
        words = [sys.executable, "-B", "-m", "pytest", "--quiet", f"--write-times={file.name}"]
        status = subprocess.call([*words, *(f"{folder}/{test}" for test in tests)])
        finished = journal.read(file.name)
    if status != 0:
        return status if status > 0 else f"pytest was ended by signal {-status}"
    if missing := [test for test in tests if "::" in test and test not in finished]:
        return f"pytest has ended without running {missing[0]}"
    if journal_file:
        journal.append(journal_file, finished)
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
