"""Reads the final state from each replica, by making it the leader.

    python3 reader.py HOST,HOST,... drain            drains each replica of the consumer "billing"
    python3 reader.py HOST,HOST,... read STREAM...   prints each replica for "log" and "set-full"

A STREAM is "orders", or copies it as a mirror or through sources. A copy is printed with the
sequence numbers of "orders", so the checkers demand the same messages in the same order.
"""

import re
import sys
from collections.abc import Callable
from functools import partial

from connection import NO_CONSUMER, NO_STREAM, SUBJECTS, Connection, Json, retry, tell
from worker import Worker

MISSING = NO_STREAM, NO_CONSUMER


class Group:
    """The replicas of a STREAM or CONSUMER. Each method raises an error if it is to be retried."""

    def __init__(self, kind: str, name: str) -> None:
        self.kind, self.name = kind, name

    def info(self, server: Connection) -> Json:
        info = server.api(f"{self.kind}.INFO.{self.name}")
        cluster = info.get("cluster", {})
        if not cluster.get("leader") or "desired" in cluster:
            raise ConnectionError(f"{self.name} has no leader, or is still moving: {cluster}")
        return info

    def hosts(self, server: Connection) -> list[str]:
        cluster = self.info(server)["cluster"]
        return [cluster["leader"], *(one["name"] for one in cluster.get("replicas", ()))]

    def run_on[T](self, host: str, work: Callable[[Connection], T], server: Connection) -> T:
        if self.hosts(server)[0] != host:
            server.api(f"{self.kind}.LEADER.STEPDOWN.{self.name}", placement={"preferred": host})
            raise ConnectionError(f"{host} does not lead {self.name} yet")
        result = work(server)
        if self.hosts(server)[0] != host:
            raise ConnectionError(f"{host} no longer leads {self.name}")
        return result


def drain() -> None:
    consumer, worker = Group("CONSUMER", "orders.billing"), Worker(is_reliable=True)

    def work_until_empty(server: Connection) -> None:
        """The consumer's counts may lag behind the stream, so a pull has to expire first."""
        while True:
            if not worker.work(server):
                info = consumer.info(server)
                if info["num_pending"] + info["num_ack_pending"] == 0:
                    return

    tell("invoke", "drain", process="drain")
    retry(Group("STREAM", "orders").info, MISSING)  # A stream that moves takes its consumers along.
    for host in retry(consumer.hosts, MISSING) or ():
        retry(partial(consumer.run_on, host, work_until_empty), MISSING)
    tell("ok", "drain", [], process="drain")


def number_in_orders(message: Json) -> int:
    source = re.search(r"Nats-Stream-Source: \S+ (\d+)", message["hdrs"])
    return int(source[1] if source else message["seq"])


def await_copy(stream: str, server: Connection) -> None:
    for subject in SUBJECTS:
        if last := server.stored("orders", last_by_subj=subject):
            copied = server.stored(stream, last_by_subj=subject)
            if not copied or number_in_orders(copied) < last["seq"]:
                raise ConnectionError(f"{stream} lacks message {last['seq']} of orders")


def records_of(stream: str, server: Connection) -> dict[str, list[tuple[int, str]]]:
    """Sources keep the order only within each source, so each subject is a log of its own."""
    await_copy(stream, server)
    records: dict[str, list[tuple[int, str]]] = {subject: [] for subject in SUBJECTS}
    number = 0
    while message := server.stored(stream, seq=number + 1, next_by_subj="orders.*"):
        number = message["seq"]
        records[message["subject"]].append((number_in_orders(message), message["data"]))
    return records


def read(stream: str) -> None:
    group = Group("STREAM", stream)
    for host in retry(group.hosts, MISSING) or ["no server"]:
        name = f"{stream} on {host}"
        from_start = {"seek-to-beginning?": True}
        for kind in "invoke", "ok":
            tell(kind, "assign", SUBJECTS, process=name, **from_start)
        tell("invoke", "poll", [["poll"]], process=name)
        tell("invoke", "read", process=f"set of {name}", replica=name)
        records = retry(partial(group.run_on, host, partial(records_of, stream)), MISSING) or {}
        tell("ok", "poll", [["poll", records]], process=name)
        values = [value for log in records.values() for _, value in log]
        tell("ok", "read", values, process=f"set of {name}", replica=name)


if __name__ == "__main__":
    if sys.argv[2] == "drain":
        drain()
    for stream_name in sys.argv[3:]:
        read(stream_name)
