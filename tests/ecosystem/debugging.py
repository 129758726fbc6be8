"""Follows docs/guides/applications/debugging.md in real terminals, with debugpy and with jdb.

A line of the page that begins with a prompt is typed. Every other line must appear, with any
numbers in it, and with any text in place of "...".
"""

import contextlib
import json
import os
import pty
import re
import select
import shutil
import socket
import subprocess
import termios
import time

from ecosystem.fixture import expect
from ecosystem.tutorials.steps import PARTS
from ecosystem.tutorials.terminal import ROOT

PAGE = ROOT / "docs/guides/applications/debugging.md"
PROMPT = re.compile(r"(\$|\(faultline\)|app-0\$|postgres=#|>|\.\.\.\[1\]) (.*)")
OF_JDB = re.compile(r"\$ jdb|Breakpoint hit")
ESCAPES = re.compile(r"\x1b(\[[0-9;?]*[A-Za-z]|[=>])|\r")
SECONDS_MAX = 300
THINKING_SECONDS = 3


def pattern_of(text):
    parts = (re.escape(part).replace(r"\ ", r"\s+") for part in " ".join(text.split()).split("..."))
    return re.sub(r"\d+", r"\\d+", ".*".join(parts))


class Terminal:
    def __init__(self, folder, environment, transcript):
        self._master, slave = pty.openpty()
        termios.tcsetwinsize(slave, (50, 200))  # Without a size, psql pages each result.
        self._shell = subprocess.Popen(
            ["setsid", "--ctty", "bash", "--norc"],
            cwd=folder,
            env=environment | {"PS1": "$ ", "TERM": "dumb"},
            stdin=slave,
            stdout=slave,
            stderr=slave,
        )
        os.close(slave)
        self._transcript = transcript
        self._unread = ""

    def close(self):
        os.close(self._master)  # The hangup ends what the terminal runs.
        self._shell.wait()

    def wait_for(self, pattern):
        deadline = time.monotonic() + SECONDS_MAX
        while not (found := re.search(pattern, self._unread)):
            is_ready = select.select([self._master], [], [], max(deadline - time.monotonic(), 0))[0]
            expect(is_ready, f"'{pattern}' has not appeared; see {self._transcript.name}")
            text = ESCAPES.sub("", os.read(self._master, 65536).decode(errors="replace"))
            print(text, end="", file=self._transcript, flush=True)
            self._unread += text
        self._unread = self._unread[found.end() :]

    def follow(self, line):
        if typed := PROMPT.fullmatch(line):
            self.wait_for(pattern_of(typed[1]) + " ")
            private = typed[2].replace("/tmp/venv", '"$VENV"')
            os.write(self._master, private.encode() + b"\n")
        elif line.strip() not in ("", "..."):
            self.wait_for(pattern_of(line))


class Editor:
    """Sends what VS Code sends, in the Debug Adapter Protocol."""

    def __init__(self, entry, source, line):
        address = entry["connect"]["host"], entry["connect"]["port"]
        self._file = socket.create_connection(address, SECONDS_MAX).makefile("rwb")
        self._count = 0
        self._received = []

        self.ask("initialize", adapterID="debugpy", linesStartAt1=True, pathFormat="path")
        attach = self._send("attach", entry)
        self._await(event="initialized")
        self.ask("setBreakpoints", source={"path": str(source)}, breakpoints=[{"line": line}])
        self.ask("configurationDone")
        self._await(request_seq=attach)

    def _send(self, command, arguments):
        self._count += 1
        request = {"seq": self._count, "type": "request", "command": command}
        body = json.dumps(request | {"arguments": arguments}).encode()
        self._file.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self._file.flush()
        return self._count

    def _await(self, **members):
        while not (found := [one for one in self._received if members.items() <= one.items()]):
            length = int(self._file.readline().split()[1])
            self._file.readline()
            self._received.append(json.loads(self._file.read(length)))
        self._received.remove(found[0])
        expect(found[0].get("success", True), found[0])
        return found[0].get("body")

    def ask(self, command, **arguments):
        return self._await(request_seq=self._send(command, arguments))

    def look_and_continue(self):
        thread = self._await(event="stopped")["threadId"]
        frame = self.ask("stackTrace", threadId=thread)["stackFrames"][0]["id"]

        def value(expression):
            return self.ask("evaluate", expression=expression, frameId=frame)["result"]

        expect(re.fullmatch(r"'id\d+'", value("order")), "the breakpoint has no order")
        clock = "__import__('time').monotonic()"
        before = float(value(clock))
        time.sleep(THINKING_SECONDS)
        passed = float(value(clock)) - before
        expect(passed < 0.1, f"{passed} s have passed in the program while it was suspended")

        self.ask("next", threadId=thread)
        expect(self._await(event="stopped")["reason"] == "step", "a step has not ended")
        self._send("continue", {"threadId": thread})


def follow_section(text, terminal, second_terminal, service):
    editor = None
    for part in PARTS.finditer(text):
        block = re.sub(r"\\\n\s*", "", part["block"])
        if part["language"] == "json":
            code, name = re.search(r"the line `(.*?)` of `(.*?)`", text).groups()
            lines = [line.strip() for line in (service / name).read_text().splitlines()]
            editor = Editor(json.loads(block), service / name, lines.index(code) + 1)
            continue

        for line in block.splitlines():
            (second_terminal if OF_JDB.match(block) else terminal).follow(line)
        if editor and "has suspended" in block:
            editor.look_and_continue()


def follow_tutorial(program, folder):
    environment = os.environ | {
        "PATH": f"{program.parent}:{os.environ['PATH']}",
        "VENV": str(folder / "venv"),
    }
    environment.pop("PYTHONPATH", None)
    python, java = PAGE.read_text().split("## 3.")

    with open(folder / "transcript.txt", "w") as transcript:
        for text, name in ((python, "outbox"), (java, "spring-postgres")):
            service = folder / name
            shutil.rmtree(service, ignore_errors=True)
            shutil.copytree(ROOT / "examples/services" / name, service)
            with contextlib.ExitStack() as stack:
                terminals = [Terminal(service, environment, transcript) for _ in range(2)]
                for terminal in terminals:
                    stack.callback(terminal.close)
                follow_section(text, *terminals, service)
    return "psql, and a breakpoint in Python and in Java"
