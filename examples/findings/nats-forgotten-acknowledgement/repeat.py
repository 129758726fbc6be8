"""Shows on one real NATS server that a consumer with one replica forgets acknowledgements that it
has confirmed. README.md explains it.

    python3 repeat.py

It needs nats-server in PATH, and uses a free port of the loopback interface. The exit status is 1
if a message comes again.
"""

import contextlib
import json
import pathlib
import socket
import subprocess
import sys
import tempfile
import uuid
from collections.abc import Iterator

MESSAGES = 20
CONSUMER = {"durable_name": "billing", "ack_policy": "explicit", "ack_wait": 10**9}
PULL = "$JS.API.CONSUMER.MSG.NEXT.orders.billing", json.dumps({"expires": 3 * 10**9})


class Client:
    def __init__(self, connection: socket.socket) -> None:
        self.connection, self.lines = connection, connection.makefile("rb")
        connection.sendall(b'CONNECT {"verbose":false,"headers":true}\r\n')

    def request(self, subject: str, body: str) -> tuple[str, str] | None:
        """Returns the response and the subject for a reply to it, or None if a pull has expired."""
        inbox = uuid.uuid4().hex
        publish = f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n"
        self.connection.sendall(f"SUB {inbox} {inbox}\r\n{publish}".encode())
        for line in self.lines:
            words = line.decode().split()
            if words[0] == "PING":
                self.connection.sendall(b"PONG\r\n")
            if words[0] in ("MSG", "HMSG"):
                text = self.lines.read(int(words[-1]) + 2).decode().strip()
                return (text, words[3]) if words[0] == "MSG" else None
        raise ConnectionError("the server has closed the connection")

    def consume(self) -> Iterator[str]:
        """Yields each message after the server has confirmed its acknowledgement."""
        while message := self.request(*PULL):
            text, reply_subject = message
            if not self.request(reply_subject, "+ACK"):
                raise ConnectionError("an acknowledgement was refused")
            yield text


@contextlib.contextmanager
def server(folder: str) -> Iterator[Client]:
    """Starts the server, and ends it with SIGKILL."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    settings = pathlib.Path(folder, "conf")
    settings.write_text(f"""
        listen: 127.0.0.1:{port}
        jetstream {{ store_dir: "{folder}", sync_interval: always }}
    """)
    with subprocess.Popen(["nats-server", "-c", settings], stderr=subprocess.PIPE) as process:
        try:
            if not any(b"Server is ready" in line for line in process.stderr or ()):
                raise ConnectionError("nats-server has not started")
            with socket.create_connection(("127.0.0.1", port), timeout=30) as connection:
                yield Client(connection)
        finally:
            process.kill()


def main(folder: str) -> int:
    with server(folder) as client:
        client.request("$JS.API.STREAM.CREATE.orders", json.dumps({"name": "orders"}))
        consumer = json.dumps({"stream_name": "orders", "config": CONSUMER})
        client.request("$JS.API.CONSUMER.CREATE.orders.billing", consumer)
        for number in range(1, MESSAGES + 1):
            client.request("orders", str(number))
        messages = client.consume()
        confirmed = [next(messages) for _ in range(MESSAGES)]
    print(f"{len(confirmed)} acknowledgements are confirmed, and the server is killed")

    with server(folder) as client:
        again = list(client.consume())
    print(f"{len(again)} messages come again:", *again)
    return 1 if again else 0


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        sys.exit(main(temporary))
