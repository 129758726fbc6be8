"""Runs a cluster of real NATS servers on free ports of the loopback interface, for the scripts that
repeat a finding. It needs nats-server in PATH."""

import contextlib
import json
import pathlib
import socket
import subprocess
import tempfile
import time
import uuid
from collections.abc import Callable
from typing import Any

type Json = dict[str, Any]

ATTEMPTS = 5


class Missed(Exception):
    """A server was further on than the steps need."""


def wait_for[T](what: str, get: Callable[[], T | None], seconds: float = 60) -> T:
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if found := get():
            return found
        time.sleep(0.002)
    raise Missed(f"no {what} within {seconds} s")


class Server:
    def __init__(self, folder: pathlib.Path, port: int, route: int, routes: list[int]) -> None:
        self.folder, self.port = folder, port
        folder.mkdir()
        urls = ",".join(f"nats://127.0.0.1:{one}" for one in routes)
        (folder / "conf").write_text(f"""
            server_name: {folder.name}
            listen: 127.0.0.1:{port}
            jetstream {{ store_dir: "{folder}", sync_interval: always }}
            cluster {{ name: test, listen: 127.0.0.1:{route}, routes: [{urls}] }}
        """)
        self.start()

    def start(self) -> None:
        with (self.folder / "log").open("w") as log:
            self.process = subprocess.Popen(["nats-server", "-c", self.folder / "conf"], stderr=log)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def log(self) -> str:
        return (self.folder / "log").read_text()

    def request(self, subject: str, body: object = None, count: int = 1) -> list[tuple[str, str]]:
        """Returns up to `count` responses, each with the subject for a reply to it."""
        text = json.dumps(body) if body else ""
        responses: list[tuple[str, str]] = []
        with contextlib.suppress(OSError), socket.socket() as connection:
            connection.settimeout(2)
            connection.connect(("127.0.0.1", self.port))
            inbox = uuid.uuid4().hex
            publish = f"PUB {subject} {inbox} {len(text)}\r\n{text}\r\n"
            connection.sendall(f"CONNECT {{}}\r\nSUB {inbox} 1\r\n{publish}".encode())
            lines = connection.makefile()
            while len(responses) < count and (line := lines.readline()):
                if line.startswith("MSG"):
                    responses.append((lines.readline().strip(), line.split()[3]))
        return responses

    def ask(self, subject: str, body: object = None) -> Json | None:
        """Returns None after an error, or without a response."""
        for text, _ in self.request(subject, body):
            response: Json = json.loads(text)
            if "error" not in response:
                return response
        return None

    def call(self, subject: str, body: object = None) -> Json:
        return wait_for(f"response to {subject}", lambda: self.ask(subject, body))


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        held = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [one.getsockname()[1] for one in held]


def repeat(count: int, shows_bug: Callable[[dict[str, Server]], bool]) -> int:
    """Returns the exit status: 1 for the bug, 0 without it, and 2 if each attempt has missed."""
    for _ in range(ATTEMPTS):
        with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
            ports = free_ports(2 * count)
            routes, servers = ports[count:], {}
            for number, route in enumerate(routes):
                name = f"n{number}"
                servers[name] = Server(pathlib.Path(folder, name), ports[number], route, routes)
                stack.callback(servers[name].kill)
            try:
                return int(shows_bug(servers))
            except Missed as reason:
                print(f"beginning again: {reason}")
    return 2
