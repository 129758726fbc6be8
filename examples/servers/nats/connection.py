"""Shared code of the NATS clients: a connection that speaks the text protocol, so that they need no
library, and the printing of operations. The first argument of each client is HOST,HOST,..."""

import base64
import json
import random
import socket
import sys
import time
import uuid
from collections.abc import Callable, Container
from typing import Any, NamedTuple

type Json = dict[str, Any]

HOSTS = sys.argv[1].split(",")
SUBJECTS = "orders.a", "orders.b"
NO_CONSUMER, NO_MESSAGE, NO_STREAM = 10014, 10037, 10059
ERRORS = (OSError, ValueError)


class Refused(ConnectionError):
    def __init__(self, error: Json) -> None:
        super().__init__(error["description"])
        self.code = error.get("err_code")


class Message(NamedTuple):
    body: str
    reply_subject: str


class Connection:
    """Each request has a subscription of its own, as in NATS's libraries. A new leader may
    acknowledge an old message again, and that must not count for another request."""

    def __init__(self) -> None:
        self.socket = socket.create_connection((random.choice(HOSTS), 4222), timeout=2)
        self.lines = self.socket.makefile("rb")
        self.inbox = uuid.uuid4().hex
        self.requests = 0
        self.socket.sendall(b'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n')

    def send(self, subject: str, body: str = "", header: str = "", responses: int = 1) -> None:
        """Begins a request. Responses to earlier ones are ignored from now on."""
        number = self.requests = self.requests + 1
        inbox = f"{self.inbox}.{number}"
        commands = f"SUB {inbox} {number}\r\nUNSUB {number} {responses}\r\n"
        if header:
            header = f"NATS/1.0\r\n{header}\r\n\r\n"
            commands += f"HPUB {subject} {inbox} {len(header)} {len(header + body)}"
        else:
            commands += f"PUB {subject} {inbox} {len(body)}"
        self.socket.sendall(f"{commands}\r\n{header}{body}\r\n".encode())

    def receive(self) -> Message | None:
        """Returns the next response to the last request, or None if a pull has expired."""
        while line := self.lines.readline().decode():
            if line.startswith("PING"):
                self.socket.sendall(b"PONG\r\n")
            if line.startswith(("MSG", "HMSG")):
                words = line.split()
                size = int(words[-1]) + 2
                if len(content := self.lines.read(size)) < size:
                    break
                if int(words[2]) != self.requests:
                    continue
                header_size = int(words[-2]) if words[0] == "HMSG" else 0
                if content.startswith(b"NATS/1.0 408"):
                    return None
                if content.startswith(b"NATS/1.0 "):
                    raise ConnectionError(content.splitlines()[0].decode())
                return Message(content[header_size:-2].decode(errors="replace"), words[3])
        raise ConnectionError("the server has closed the connection")

    def request(self, subject: str, body: str = "", header: str = "") -> str:
        self.send(subject, body, header)
        if response := self.receive():
            return response.body
        raise ConnectionError(f"the request to {subject} has expired")

    def call(self, subject: str, body: str = "", header: str = "") -> Json:
        response: Json = json.loads(self.request(subject, body, header))
        if "error" in response:
            raise Refused(response["error"])
        return response

    def api(self, name: str, /, **body: object) -> Json:
        return self.call(f"$JS.API.{name}", json.dumps(body) if body else "")

    def pull(self, batch: int = 1) -> None:
        """Asks the consumer "billing" for messages, which `receive` then returns."""
        body = json.dumps({"batch": batch, "expires": 10**9})
        self.send("$JS.API.CONSUMER.MSG.NEXT.orders.billing", body, responses=batch)

    def stored(self, stream: str, **query: object) -> Json | None:
        """Returns a message from the files of the stream's leader, with decoded data and hdrs."""
        try:
            message: Json = self.api(f"STREAM.MSG.GET.{stream}", **query)["message"]
        except Refused as error:
            if error.code == NO_MESSAGE:
                return None
            raise
        for part in "data", "hdrs":
            message[part] = base64.b64decode(message.get(part, "")).decode(errors="replace")
        return message


def tell(kind: str, operation: str, value: object = None, **more: object) -> None:
    print(json.dumps({"type": kind, "f": operation, "value": value} | more), flush=True)


def retry[T](work: Callable[[Connection], T], missing: Container[int] = ()) -> T | None:
    """Calls `work` with new connections until it returns. Returns None if the servers respond ten
    times with an error code in `missing`, because one that is catching up may be wrong."""
    refusals = 0
    while refusals < 10:
        try:
            return work(Connection())
        except ERRORS as error:
            print(error, flush=True)
            refusals += isinstance(error, Refused) and error.code in missing
            time.sleep(0.5)
    return None
