"""Clients of NATS JetStream for Faultline.

    python3 client.py HOST,HOST,... publish    publishes to a stream with three replicas
    python3 client.py HOST,HOST,... consume    receives from a durable consumer, and acknowledges
    python3 client.py HOST,HOST,... finish     drains that consumer, and reads each replica

A host after `finish` is one whose files were damaged. NATS may leave its replica to an operator.

The checker "total-queue" demands that the consumer delivers each acknowledged message. It takes
`enqueue`, `dequeue` and `drain`. The checker "log" compares the replicas by the sequence numbers of
their messages. It takes `send`, `assign` and `poll`. So a publisher prints each message for both.
"""

import itertools
import sys
import time
import uuid

from connection import HOSTS, NO_CONSUMER, NO_STREAM, Refused, retry, tell

STREAM = {"name": "orders", "subjects": ["orders"], "num_replicas": 3, "storage": "file"}
CONSUMER = {"durable_name": "billing", "ack_policy": "explicit", "ack_wait": 2 * 10**9}
DAMAGED = sys.argv[3:]
LEFT_OUT = -1


def publish():
    def create(server):
        server.api("STREAM.CREATE.orders", **STREAM)
        server.api("CONSUMER.DURABLE.CREATE.orders.billing", stream_name="orders", config=CONSUMER)

    def send(server):
        for value in values:
            tell("invoke", "enqueue", value)
            tell("invoke", "send", [["send", "orders", value]], process="log")
            outcome, record = "info", value
            try:
                outcome, record = "ok", [server.call("orders", value)["seq"], value]
            finally:
                tell(outcome, "enqueue", value)
                tell(outcome, "send", [["send", "orders", record]], process="log")
            time.sleep(0.25)

    name = uuid.uuid4().hex[:4]
    values = (f"{name}-{number}" for number in itertools.count())
    retry(create)
    retry(send)


def receive(server):
    """Prints the message before it acknowledges it, so that each delivery is in the history."""
    tell("invoke", "dequeue")
    value = None
    try:
        server.pull()
        value, reply = server.receive() or (None, None)
    finally:
        tell("ok" if value else "info", "dequeue", value)  # An expired pull proves nothing.
    if value:
        server.request(reply, "+ACK")
    return value


def consume():
    def receive_all(server):
        while True:
            receive(server)

    retry(receive_all)


def drain(server):
    """The consumer's counts may lag behind the stream, so a pull has to expire first."""
    server.api("CONSUMER.INFO.orders.billing")  # Only this request says that it does not exist.
    while True:
        while receive(server):
            pass
        info = server.api("CONSUMER.INFO.orders.billing")
        has_leader = info.get("cluster", {}).get("leader")
        if has_leader and info["num_pending"] + info["num_ack_pending"] == 0:
            return


def read_replica(server, host):
    """The leader answers a read from its own files, so leaders step down until `host` leads."""

    def last_number():
        info = server.api("STREAM.INFO.orders")
        leader = info.get("cluster", {}).get("leader")
        if leader == host:
            return info["state"]["last_seq"]
        replicas = info.get("cluster", {}).get("replicas", ())
        if host in DAMAGED and any(one["name"] == host and not one["current"] for one in replicas):
            raise Refused({"description": f"{host} is not current", "err_code": LEFT_OUT})
        if leader:
            server.api("STREAM.LEADER.STEPDOWN.orders")
        raise ConnectionError(f"{host} does not lead yet")

    records = []
    for number in range(1, last_number() + 1):
        if message := server.stored("orders", seq=number):
            records.append([number, message["data"]])
    last_number()
    return records


def finish():
    tell("invoke", "drain", process="drain")
    retry(drain, missing=(NO_STREAM, NO_CONSUMER))
    tell("ok", "drain", [], process="drain")

    for host in HOSTS:
        for kind in ("invoke", "ok"):
            tell(kind, "assign", ["orders"], process=host, **{"seek-to-beginning?": True})
        tell("invoke", "poll", [["poll"]], process=host)
        records = retry(lambda server: read_replica(server, host), missing=(NO_STREAM, LEFT_OUT))
        if records is None and host in DAMAGED:
            tell("fail", "poll", [["poll"]], process=host)
        else:
            tell("ok", "poll", [["poll", {"orders": records or []}]], process=host)


{"publish": publish, "consume": consume, "finish": finish}[sys.argv[2]]()
