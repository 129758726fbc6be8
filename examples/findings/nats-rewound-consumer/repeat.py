"""Shows on three real NATS servers that a restart rewinds a consumer with one replica, if its
stream has three. README.md explains it.

    python3 repeat.py

It needs nats-server in PATH, and uses free ports of the loopback interface. The exit status is 1 if
messages come again, 0 if none do, and 2 if the script has missed its moment each time.
"""

import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from real_nats import Missed, Server, repeat, wait_for  # type: ignore[import-not-found]

MESSAGES = 500
CONSUMER = {"durable_name": "billing", "ack_policy": "all", "num_replicas": 1}
INFO = "$JS.API.CONSUMER.INFO.orders.billing"


def pull(server: Server) -> list[tuple[str, str]]:
    subject = "$JS.API.CONSUMER.MSG.NEXT.orders.billing"
    return list(server.request(subject, {"batch": MESSAGES}, MESSAGES))


def run(servers: dict[str, Server]) -> bool:
    servers["n0"].call("$JS.API.STREAM.CREATE.orders", {"name": "orders", "num_replicas": 3})
    request = {"stream_name": "orders", "config": CONSUMER}
    created = servers["n0"].call("$JS.API.CONSUMER.CREATE.orders.billing", request)
    host = servers[created["cluster"]["leader"]]
    for number in range(1, MESSAGES + 1):
        host.call("orders", number)

    messages = pull(host)
    if len(messages) < MESSAGES or not host.request(messages[-1][1]):  # An empty reply is an ack.
        raise Missed("the messages were not acknowledged in time")
    time.sleep(3)  # The consumer writes its state within 100 ms.
    print("the acknowledgement is confirmed: ack floor", host.call(INFO)["ack_floor"]["stream_seq"])

    block = host.folder / "jetstream/$G/streams/orders/msgs/1.blk"

    def stored_bytes() -> int:
        try:
            return int(block.stat().st_size)
        except FileNotFoundError:
            return 0

    whole = stored_bytes()
    host.kill()
    host.start()
    wait_for("truncation", lambda: stored_bytes() < whole, 10)
    host.kill()
    if stored_bytes() == whole:
        raise Missed("the replay is complete")
    print("the consumer's server is killed, and once more while it replays the stream's WAL")

    host.start()
    time.sleep(15)  # Long enough for any election, and for the replay.
    print(
        "the stream has", host.call("$JS.API.STREAM.INFO.orders")["state"]["messages"], "messages"
    )
    print("ack floor", host.call(INFO)["ack_floor"]["stream_seq"])
    print(*(line for line in host.log().splitlines() if "past last stream sequence" in line))
    again = pull(host)
    print(len(again), "messages come again")
    return bool(again)


if __name__ == "__main__":
    sys.exit(repeat(3, run))
