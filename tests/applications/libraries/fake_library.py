"""A tiny client library and its workload, which prints the lines of tests/clients/README.md.

usage: fake_library.py WORKLOAD SEED, or fake_library.py list

Its one call asks a broker for a group's coordinator, or sends the request of its workload.
$FAKE_MISTAKES names the mistakes that it makes, most of which show only under a fault."""

import itertools
import json
import math
import os
import socket
import struct
import sys
import time

MISTAKES = os.environ.get("FAKE_MISTAKES", "").split()
TIMEOUT = 2.0
BACKOFF = 0.1
INVALID_GROUP_ID = 24
REBALANCE_IN_PROGRESS = 27


def say(kind, **members):
    print(json.dumps({"type": kind, **members}), flush=True)


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


FIND_COORDINATOR = 10, string("g")
# Each broker refuses this group at once, which the library takes as a success.
SYNC_GROUP = 14, string("") + struct.pack(">i", 1) + string("m") + struct.pack(">i", 0)
LIST_GROUPS = 16, b""
METADATA = 3, struct.pack(">i", 1) + string("in")  # It creates a missing topic.
REQUESTS = {
    "administering": FIND_COORDINATOR,
    "busy": FIND_COORDINATOR,
    "syncing": SYNC_GROUP,
    "listing": LIST_GROUPS,
    "naming": METADATA,
}
if "produces" in MISTAKES:
    REQUESTS["producing"] = FIND_COORDINATOR


class Client:
    def __init__(self, name, request):
        self.name = name
        self.request = request
        self.brokers = itertools.cycle(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","))
        self.connection = None
        self.gives_up_until = 0

    def exchange(self, deadline):
        """Returns the error code of the response. Raises OSError."""
        left = max(deadline - time.monotonic(), 0.001)
        if self.connection is None:
            host, port = next(self.brokers).rsplit(":", 1)
            self.connection = socket.create_connection((host, int(port)), left)
        self.connection.settimeout(None if "waits" in MISTAKES else left)
        api, body = self.request
        request = struct.pack(">hhi", api, 0, 1) + string(self.name) + body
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
                error = self.exchange(deadline) if time.monotonic() >= self.gives_up_until else None
                if error in (0, INVALID_GROUP_ID):
                    return broken
                if error == REBALANCE_IN_PROGRESS:
                    continue
            except OSError as error:
                if self.connection is not None:
                    self.connection.close()
                self.connection = None
                broken += 1
                if "gives-up" in MISTAKES:
                    self.gives_up_until = math.inf
                if "dozes" in MISTAKES:
                    self.gives_up_until = time.monotonic() + 21
                if "leaks" in MISTAKES:
                    raise KeyError("connection") from error
                if "exits" in MISTAKES:
                    sys.exit("panic: no connection")
            if "floods" not in MISTAKES:
                time.sleep(BACKOFF)
        raise TimeoutError


def work(workload, seed):
    if "syncs-with-simulator" in MISTAKES and is_simulated():
        workload = "syncing"
    client = Client("c1", REQUESTS[workload])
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
    if "boasts-early" in MISTAKES:
        say("broken", client="c1", promise='it is "modest"')
    if "lingers" in MISTAKES:
        say("invoke", id=-1, client="c1", f="linger", timeout_ms=100_000)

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
            broken = sum(client.find() for _ in range(200 if workload == "listing" else 1))
        except (TimeoutError, KeyError) as error:
            say("fail", id=call, error=[type(error).__name__], text=str(error))
        else:
            say("ok", id=call)
            if broken and "repeats" in MISTAKES:
                say("ok", id=call)
            if broken and "miscounts" in MISTAKES:
                say("broken", client="c1", promise="the count is exact", text=f"{broken} too many")
        time.sleep(0.002 if workload in ("busy", "naming") else 0.3)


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
    elif sys.argv[1] in REQUESTS:
        work(sys.argv[1], int(sys.argv[2]))
    else:
        sys.exit(f"there is no workload {sys.argv[1]}")
