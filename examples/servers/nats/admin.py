"""Creates streams and consumers, and then keeps changing their replicas as an operator would.

    python3 admin.py HOST,HOST,... PLAN.toml

The plan has the `changes` to choose from, and each `stream` and `consumer` as in NATS's API. All
consumers belong to the stream "orders". No change permits NATS to lose a message.
FEWEST_REPLICAS=3 in the environment avoids the bugs of one replica that docs/findings.md lists.
"""

import os
import pathlib
import random
import sys
import time
import tomllib

from connection import HOSTS, Connection, Json, Refused, retry

PLAN = tomllib.loads(pathlib.Path(sys.argv[2]).read_text())
FEWEST_REPLICAS = int(os.environ.get("FEWEST_REPLICAS", "1"))
REPLICA_COUNTS = [count for count in (1, 3, 5) if FEWEST_REPLICAS <= count <= len(HOSTS)]
STREAM_EXISTS, CONSUMER_EXISTS = 10058, 10148


def create(server: Connection) -> None:
    """After a restart of this program, they exist with other numbers of replicas."""
    requests: list[tuple[str, Json]] = [
        (f"STREAM.CREATE.{stream['name']}", stream) for stream in PLAN["stream"]
    ]
    for config in PLAN.get("consumer", ()):
        body = {"stream_name": "orders", "config": config, "action": "create"}
        requests.append((f"CONSUMER.CREATE.orders.{config['durable_name']}", body))
    for name, body in requests:
        try:
            server.api(name, **body)
        except Refused as error:
            if error.code not in (STREAM_EXISTS, CONSUMER_EXISTS):
                raise


def ask(server: Connection, name: str, /, **body: object) -> None:
    print("asking for", name, body, flush=True)
    try:
        server.api(name, **body)
    except Refused as error:
        print("refused:", error, flush=True)


def scale_stream(server: Connection) -> None:
    config = random.choice(PLAN["stream"]) | {"num_replicas": random.choice(REPLICA_COUNTS)}
    ask(server, f"STREAM.UPDATE.{config['name']}", **config)


def scale_consumer(server: Connection) -> None:
    """With 0, the consumer has as many replicas as its stream."""
    config = random.choice(PLAN["consumer"]) | {"num_replicas": random.choice((0, *REPLICA_COUNTS))}
    name = f"CONSUMER.CREATE.orders.{config['durable_name']}"
    ask(server, name, stream_name="orders", config=config, action="update")


def move_replica(server: Connection) -> None:
    stream = random.choice(PLAN["stream"])["name"]
    ask(server, f"STREAM.PEER.EVACUATE.{stream}", peer=random.choice(HOSTS))


def step_down(server: Connection) -> None:
    names = [f"STREAM.LEADER.STEPDOWN.{stream['name']}" for stream in PLAN["stream"]]
    for consumer in PLAN.get("consumer", ()):
        names.append(f"CONSUMER.LEADER.STEPDOWN.orders.{consumer['durable_name']}")
    ask(server, random.choice(names))


def change(server: Connection) -> None:
    known = {one.__name__: one for one in (scale_stream, scale_consumer, move_replica, step_down)}
    changes = [known[name] for name in PLAN["changes"]]
    while changes:
        time.sleep(random.choice((0.05, 0.5, 1, 3)))
        random.choice(changes)(server)


if __name__ == "__main__":
    retry(create)
    retry(change)
