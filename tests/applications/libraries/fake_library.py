"""A tiny client library and its workload, which prints the lines of tests/clients/README.md.

usage: fake_library.py WORKLOAD SEED, or fake_library.py list

Its one call asks a broker for a group's coordinator. $FAKE_MISTAKES names the mistakes that it
makes, most of which show only under a fault."""

import itertools
import json
import os
import socket
import struct
import sys
import time

MISTAKES = os.environ.get("FAKE_MISTAKES", "").split()
TIMEOUT = 2.0
BACKOFF = 0.1
FIND_COORDINATOR = 10


def say(kind, **members):
    print(json.dumps({"type": kind, **members}), flush=True)


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


class Client:
    def __init__(self, name):
        self.name = name
        self.brokers = itertools.cycle(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","))
        self.connection = None
        self.has_given_up = False

    def exchange(self, deadline):
        """Returns the error code of the response. Raises OSError."""
        left = max(deadline - time.monotonic(), 0.001)
        if self.connection is None:
            host, port = next(self.brokers).rsplit(":", 1)
            self.connection = socket.create_connection((host, int(port)), left)
        self.connection.settimeout(None if "waits" in MISTAKES else left)
        request = struct.pack(">hhi", FIND_COORDINATOR, 0, 1) + string(self.name) + string("g")
        self.connection.sendall(struct.pack(">i", len(request)) + request)
        response = self.connection.recv(1000)
        if not response:
            raise ConnectionResetError
        return struct.unpack_from(">h", response, 8)[0]

    def find(self):
        """Returns the number of broken connections. Raises TimeoutError."""
        deadline = time.monotonic() + TIMEOUT
        broken = 0
        while time.monotonic() < deadline:
            try:
                if not self.has_given_up and self.exchange(deadline) == 0:
                    return broken
            except OSError as error:
                if self.connection is not None:
                    self.connection.close()
                self.connection = None
                broken += 1
                self.has_given_up = "gives-up" in MISTAKES
                if "leaks" in MISTAKES:
                    raise KeyError("connection") from error
                if "exits" in MISTAKES:
                    sys.exit("panic: no connection")
            if "floods" not in MISTAKES:
                time.sleep(BACKOFF)
        raise TimeoutError


def work(seed, pause):
    client = Client("c1")
    say(
        "open",
        client="c1",
        library="fake 1.0",
        backoff_ms=int(BACKOFF * 1000),
        recovers_ms=3000,
        settings={"seed": seed},
    )
    if "garbles" in MISTAKES:
        say("invoke", id="one", client="c1", f="find")
    # This mistake stands for one of a broker, because the library makes it beside only one kind.
    if "blames-simulator" in MISTAKES and is_simulated():
        say("broken", client="c1", promise="the broker is real")

    for call in itertools.count():
        say(
            "invoke",
            id=call,
            client="c1",
            f="find",
            timeout_ms=int(TIMEOUT * 1000),
            declares=["TimeoutError"],
            progress=True,
        )
        try:
            broken = client.find()
        except (TimeoutError, KeyError) as error:
            say("fail", id=call, error=[type(error).__name__], text=str(error))
        else:
            say("ok", id=call)
            if broken and "repeats" in MISTAKES:
                say("ok", id=call)
            if broken and "miscounts" in MISTAKES:
                say("broken", client="c1", promise="the count is exact", text=f"{broken} too many")
        time.sleep(pause)


def is_simulated():
    """The cluster file of the tests gives its brokers the id "test"."""
    host, port = os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")[0].rsplit(":", 1)
    with socket.create_connection((host, int(port))) as connection:
        metadata = struct.pack(">hhi", 3, 2, 1) + string("probe") + struct.pack(">i", 0)
        connection.sendall(struct.pack(">i", len(metadata)) + metadata)
        return string("test") not in connection.recv(1000)


if __name__ == "__main__":
    if sys.argv[1:] == ["list"]:
        print("administering\nproducing" if "boasts" in MISTAKES else "administering")
    elif sys.argv[1] in ("administering", "busy"):
        work(int(sys.argv[2]), pause=0.002 if sys.argv[1] == "busy" else 0.3)
    else:
        sys.exit(f"there is no workload {sys.argv[1]}")
