"""Shows on five real NATS servers that a restart deletes confirmed messages, if a stream is being
scaled down to one replica. README.md explains it.

    python3 repeat.py [scale-up]

It needs nats-server in PATH, and uses free ports of the loopback interface. The exit status is 1 if
messages are lost, 0 if none are, and 2 if the script has missed its moment each time.
"""

import contextlib
import json
import pathlib
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

type Json = dict[str, Any]

STREAM = {"name": "orders", "subjects": ["orders"]}
ELECTED = "new stream leader"
SERVERS, ATTEMPTS = 5, 5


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

    def ask(self, subject: str, body: object = None) -> Json | None:
        """Returns None after an error, or a second without a response."""
        text = json.dumps(body) if body else ""
        with contextlib.suppress(OSError), socket.socket() as connection:
            connection.settimeout(1)
            connection.connect(("127.0.0.1", self.port))
            publish = f"PUB {subject} inbox {len(text)}\r\n{text}\r\n"
            connection.sendall(f"CONNECT {{}}\r\nSUB inbox 1\r\n{publish}".encode())
            for line in connection.makefile():
                if line.startswith("{"):
                    response: Json = json.loads(line)
                    return None if "error" in response else response
        return None

    def call(self, subject: str, body: object = None) -> Json:
        return wait_for(f"response to {subject}", lambda: self.ask(subject, body))

    def publish(self, text: str) -> int:
        numbers: list[int] = [self.call("orders", text)["seq"] for _ in range(10)]
        print(f"  messages {numbers[0]} to {numbers[-1]} ({text}) are confirmed")
        return numbers[-1]


def interrupt_scale_down(servers: dict[str, Server]) -> Server:
    """Kills the leader when it is the last replica, but the change is not complete."""
    created = servers["n0"].call("$JS.API.STREAM.CREATE.orders", STREAM | {"num_replicas": 3})
    leader = servers[created["cluster"]["leader"]]
    leader.publish("three replicas")
    leader.call("$JS.API.STREAM.UPDATE.orders", STREAM | {"num_replicas": 1})

    def is_alone() -> bool:
        cluster = leader.call("$JS.API.STREAM.INFO.orders")["cluster"]
        if "desired" not in cluster:
            raise Missed("the scale-down is complete")
        return not cluster.get("replicas")

    wait_for("last replica", is_alone)
    leader.kill()
    print("  the leader is killed just before the scale-down is complete")
    return leader


def run(servers: dict[str, Server], *, scales_up: bool) -> bool:
    """Returns whether confirmed messages are lost."""
    leader = interrupt_scale_down(servers)
    others = [one for one in servers.values() if one is not leader]
    if scales_up:
        wait_for("metadata leader", lambda: others[0].ask("$JS.API.STREAM.NAMES"))
        others[0].ask("$JS.API.STREAM.UPDATE.orders", STREAM | {"num_replicas": 3})
        print("  three replicas are requested again")
    # Without a quorum of the metadata group, the leader stays in this state for as long as we need.
    stopped = others[1:]
    for server in stopped:
        server.kill()

    print("  it starts while three other servers are down")
    leader.start()
    wait_for("switch to local writes", lambda: leader.log().count(ELECTED) == 2, 15)
    confirmed = leader.publish("one replica")

    if scales_up:
        for server in stopped:
            server.start()
        copies = [one.folder / "jetstream/$G/streams/orders" for one in others]
        wait_for("new replica", lambda: any(one.exists() for one in copies))
        leader.kill()
        print("  the others start, and it is killed before they have copied the stream")
    else:
        leader.kill()
        leader.start()
        wait_for("election", lambda: ELECTED in leader.log())
        leader.kill()
        print("  it is killed, and once more just after its next election")
        for server in stopped:
            server.start()

    leader.start()
    time.sleep(30)  # Long enough for any election, and for a replica to catch up.
    info = leader.call("$JS.API.STREAM.INFO.orders")
    stored, elected = info["state"]["last_seq"], info["cluster"].get("leader")
    print(f"30 s after all have started: {stored} of {confirmed} messages, leader {elected}")
    print("the next publish gets", leader.ask("orders", "afterwards") or "no response")
    return bool(stored < confirmed)


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        held = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [one.getsockname()[1] for one in held]


def main() -> int:
    if sys.argv[1:] not in ([], ["scale-up"]):
        print(__doc__, file=sys.stderr)
        return 2
    for _ in range(ATTEMPTS):
        with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
            ports = free_ports(2 * SERVERS)
            routes, servers = ports[SERVERS:], {}
            for number, route in enumerate(routes):
                name = f"n{number}"
                servers[name] = Server(pathlib.Path(folder, name), ports[number], route, routes)
                stack.callback(servers[name].kill)
            try:
                return int(run(servers, scales_up=len(sys.argv) > 1))
            except Missed as reason:
                print(f"beginning again: {reason}")
    return 2


if __name__ == "__main__":
    sys.exit(main())
