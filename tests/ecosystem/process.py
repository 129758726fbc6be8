"""A program of a test. Its output goes to files. The test reads them while the program runs, and a
person can read them after a failure."""

import contextlib
import json
import os
import signal
import subprocess

from bench.versus.clusters import Failed

TIMEOUT_SECONDS = 300


class Process:
    def __init__(self, stem, command, environment=(), directory=None):
        """Writes to STEM.out and STEM.err."""
        self.out, self.err = stem.with_suffix(".out"), stem.with_suffix(".err")
        with open(self.out, "w") as out, open(self.err, "w") as err:
            print("$", *command, file=err, flush=True)
            self.child = subprocess.Popen(
                [str(word) for word in command],
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=err,
                env=os.environ | dict(environment),
                cwd=directory or stem.parent,
                start_new_session=True,
            )

    def running(self):
        return self.child.poll() is None

    def output(self):
        return self.out.read_text(errors="replace")

    def events(self):
        """The complete lines of the output that are JSON objects."""
        return [json.loads(line) for line in self.output().split("\n")[:-1] if line.startswith("{")]

    def wait(self, seconds=TIMEOUT_SECONDS):
        """Returns the exit status."""
        try:
            return self.child.wait(seconds)
        except subprocess.TimeoutExpired:
            raise Failed(f"{self.out.stem} has not ended after {seconds} s") from None

    def result(self):
        """Waits for a good end. Returns the output."""
        if status := self.wait():
            raise Failed(f"{self.out.stem} ended with {status}")
        return self.output()

    def stop(self):
        self.child.terminate()
        self.wait()

    def kill(self):
        if self.running():
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.child.pid, signal.SIGKILL)
        self.child.wait()
