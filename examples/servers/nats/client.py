"""Clients of NATS JetStream for Faultline. They speak the text protocol, so they need no library.

    python3 client.py HOST,HOST,... publish    publishes to a stream with three replicas
    python3 client.py HOST,HOST,... consume    receives from a durable consumer, and acknowledges
    python3 client.py HOST,HOST,... finish     drains that consumer, and reads each replica

A host after `finish` is one whose files were damaged. NATS may leave its replica to an operator.

The checker "total-queue" demands that the consumer delivers each acknowledged message. It takes
`enqueue`, `dequeue` and `drain`. The checker "log" compares the replicas by the sequence numbers of
their messages. It takes `send`, `assign` and `poll`. So a publisher prints each message for both.
"""

import base64
import itertools
import json
import random
import socket
import sys
import time
import uuid

HOSTS = sys.argv[1].split(",")
STREAM = {"name": "orders", "subjects": ["orders"], "num_replicas": 3, "storage": "file"}
CONSUMER = {"durable_name": "billing", "ack_policy": "explicit", "ack_wait": 2 * 10**9}
DAMAGED = sys.argv[3:]
NO_CONSUMER, NO_MESSAGE, NO_STREAM = 10014, 10037, 10059
LEFT_OUT = -1
ERRORS = (OSError, ValueError)


class Refused(ConnectionError):
    def __init__(self, error):
        super().__init__(error["description"])
        self.code = error.get("err_code")


class Connection:
    """Each request has a subscription of its own, as in NATS's libraries. A new leader may
    acknowledge an old message again, and that must not count for another request."""

    def __init__(self):
        self.socket = socket.create_connection((random.choice(HOSTS), 4222), timeout=2)
        self.lines = self.socket.makefile("rb")
        self.inbox = uuid.uuid4().hex
        self.requests = 0
        self.socket.sendall(b'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n')

    def request(self, subject, body=""):
        """Returns: the body of the response, and the subject for a reply to it. The body is None
        if a pull has expired."""
        number = self.requests = self.requests + 1
        inbox = f"{self.inbox}.{number}"
        commands = f"SUB {inbox} {number}\r\nUNSUB {number} 1\r\n"
        self.socket.sendall(f"{commands}PUB {subject} {inbox} {len(body)}\r\n{body}\r\n".encode())
        while line := self.lines.readline().decode():
            if line.startswith("PING"):
                self.socket.sendall(b"PONG\r\n")
            if line.startswith(("MSG", "HMSG")):
                words = line.split()
                text = self.lines.read(int(words[-1]) + 2).decode(errors="replace")[:-2]
                if int(words[2]) != number:
                    continue
                if words[0] == "MSG":
                    return text, words[3]
                if text.startswith("NATS/1.0 408"):
                    return None, None
                raise ConnectionError(text.splitlines()[0])
        raise ConnectionError("the server has closed the connection")

    def call(self, subject, body=""):
        response = json.loads(self.request(subject, body)[0])
        if "error" in response:
            raise Refused(response["error"])
        return response

    def api(self, name, /, **body):
        return self.call(f"$JS.API.{name}", json.dumps(body) if body else "")

    def pull(self):
        return self.request("$JS.API.CONSUMER.MSG.NEXT.orders.billing", '{"expires":1000000000}')


def tell(kind, operation, value=None, **more):
    print(json.dumps({"type": kind, "f": operation, "value": value} | more), flush=True)


def retry(work, missing=()):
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
        value, reply = server.pull()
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
        try:
            data = server.api("STREAM.MSG.GET.orders", seq=number)["message"].get("data", "")
            records.append([number, base64.b64decode(data).decode(errors="replace")])
        except Refused as error:
            if error.code != NO_MESSAGE:
                raise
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
