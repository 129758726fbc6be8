"""A client of NATS JetStream for Faultline. It speaks the text protocol itself, so it needs no
library.

    python3 client.py HOST,HOST,... publish    publishes messages to a stream with three replicas
                                               until it is stopped
    python3 client.py HOST,HOST,... fetch      reads the whole stream once
"""

import base64
import itertools
import json
import random
import socket
import sys
import time
import uuid

STREAM = {"name": "orders", "subjects": ["orders"], "num_replicas": 3, "storage": "file"}
NO_SUCH_MESSAGE, NO_SUCH_STREAM = 10037, 10059


class Connection:
    def __init__(self):
        self.socket = socket.create_connection(
            (random.choice(sys.argv[1].split(",")), 4222), timeout=2
        )
        self.lines = self.socket.makefile("rb")
        self.inbox = uuid.uuid4().hex
        self.socket.sendall(f'CONNECT {{"verbose":false}}\r\nSUB {self.inbox} 1\r\n'.encode())

    def request(self, subject, body=""):
        """After an error the connection is not used again, so a late response is never taken for
        that of another request."""
        self.socket.sendall(f"PUB {subject} {self.inbox} {len(body)}\r\n{body}\r\n".encode())
        while line := self.lines.readline():
            if line.startswith(b"PING"):
                self.socket.sendall(b"PONG\r\n")
            if line.startswith(b"MSG"):
                return json.loads(self.lines.read(int(line.split()[-1]) + 2))
        raise ConnectionError("the server has closed the connection")

    def succeed(self, subject, body=""):
        response = self.request(subject, body)
        if "error" in response:
            raise ConnectionError(response["error"]["description"])
        return response


def tell(kind, operation, value=None, **more):
    print(json.dumps({"type": kind, "f": operation, "value": value} | more), flush=True)


def publish():
    values = (f"{name}-{number}" for name in [uuid.uuid4().hex[:4]] for number in itertools.count())
    has_stream = False
    while True:
        value = None
        try:
            server = Connection()
            has_stream = has_stream or server.succeed(
                "$JS.API.STREAM.CREATE.orders", json.dumps(STREAM)
            )
            for value in values:
                tell("invoke", "publish", value)
                server.succeed("orders", value)
                tell("ok", "publish", value)
                time.sleep(0.1)
        except (OSError, ValueError) as error:
            if value:
                tell("info", "publish", value, error=str(error))
            time.sleep(0.2)


def messages(server):
    info = server.request("$JS.API.STREAM.INFO.orders")
    if info.get("error", {}).get("err_code") == NO_SUCH_STREAM:
        print("the stream does not exist")
        return
    if not info["cluster"].get("leader"):
        raise ConnectionError("the stream has no leader")
    for number in range(1, info["state"]["last_seq"] + 1):
        response = server.request("$JS.API.STREAM.MSG.GET.orders", json.dumps({"seq": number}))
        if response.get("error", {}).get("err_code") != NO_SUCH_MESSAGE:
            yield base64.b64decode(response["message"]["data"]).decode(errors="replace")


def fetch():
    time.sleep(10)  # the replicas elect a leader and catch up
    while True:
        tell("invoke", "fetch")
        try:
            return tell("ok", "fetch", list(messages(Connection())))
        except (OSError, KeyError, ValueError) as error:
            tell("fail", "fetch", error=repr(error))
            time.sleep(1)


{"publish": publish, "fetch": fetch}[sys.argv[2]]()
