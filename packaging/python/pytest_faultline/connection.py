"""A process of `faultline drive`, and its protocol of JSON lines.

A process serves one example at a time, and then waits for the next one. It ends with all that it
has started when its input closes, so nothing is left if Python is killed.
"""

import atexit
import contextlib
import json
import os
import subprocess
import tempfile
import threading
from typing import Any

from .program import FaultlineError

type Command = tuple[str, ...]

# After its input has closed, the process has this long to stop its servers.
STOP_SECONDS = 30


class Connection:
    def __init__(self, command: Command) -> None:
        self.command = command
        self.is_open = True
        self.is_busy = False
        self._owner = os.getpid()
        self._resources = contextlib.ExitStack()
        self._errors = self._resources.enter_context(tempfile.TemporaryFile())  # noqa: SIM115
        try:
            self._process = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self._errors
            )
        except OSError as error:
            self._resources.close()
            raise FaultlineError(f"{command[0]} cannot be started: {error.strerror}") from None
        assert self._process.stdin and self._process.stdout
        self._requests, self._responses = self._process.stdin, self._process.stdout
        self._resources.enter_context(self._responses)

    def ask(self, kind: str, request: dict[str, Any]) -> dict[str, Any]:
        """Returns the response. Raises FaultlineError if the process refuses, or has ended."""
        __tracebackhide__ = True
        line = json.dumps({kind: request}, allow_nan=False).encode() + b"\n"
        try:
            with contextlib.suppress(BrokenPipeError):
                self._requests.write(line)
                self._requests.flush()
            received = self._responses.readline()
        except BaseException:
            # After Ctrl-C or a timeout, the next request would get the response to this one.
            self.close()
            raise

        try:
            response: dict[str, Any] = json.loads(received)
        except ValueError:
            text = self.close() + received.decode(errors="replace")
            raise FaultlineError(
                f"`{' '.join(self.command)}` gave no response to {line.decode().strip():.200}, "
                f"and ended with status {self._process.returncode}.\n{text}".rstrip()
            ) from None
        if "refused" in response:
            raise FaultlineError(response["refused"])
        return response

    def is_idle(self) -> bool:
        return self.is_open and not self.is_busy and self._process.poll() is None

    def close(self) -> str:
        """Ends the process, and returns its stderr. In a forked child it only closes the pipes."""
        if not self.is_open:
            return ""
        self.is_open = False
        with self._resources:
            with contextlib.suppress(BrokenPipeError):
                self._requests.close()
            if self._owner != os.getpid():
                return ""
            try:
                self._process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                self._process.kill()
                self._process.wait()
            self._errors.seek(0)
            return self._errors.read().decode(errors="replace")


_connections: list[Connection] = []


def acquire(command: Command) -> Connection:
    """Returns an idle process of this command, or a new one. Clear `is_busy` to give it back."""
    with _lock:
        _connections[:] = [each for each in _connections if each.is_open]
        found = next(
            (one for one in _connections if one.command == command and one.is_idle()), None
        )
        if found is None:
            found = Connection(command)
            _connections.append(found)
        found.is_busy = True
        return found


def close_all() -> None:
    while _connections:
        _connections.pop().close()


_lock = threading.Lock()
atexit.register(close_all)
# A child of multiprocessing would keep the input open, and mix its requests with ours.
os.register_at_fork(after_in_child=close_all)
