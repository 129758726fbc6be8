"""Generates valid histories. A model yields operations in the order in which they take effect, and
each overlaps its two predecessors, however many clients there are."""

import collections
import itertools
import json
from typing import NamedTuple

OVERLAP = 3


class Operation(NamedTuple):
    f: str
    asked: object
    result: object
    key: object = None


def register(random, keys):
    values = {}
    for number in itertools.count(1):
        key = random.randrange(keys)
        if random.random() < 0.5:
            yield Operation("read", None, values.get(key), key)
        else:
            values[key] = number
            yield Operation("write", number, number, key)


def queue(random, _keys):
    waiting = collections.deque()
    for number in itertools.count(1):
        if random.random() < 0.5:
            yield Operation("dequeue", None, waiting.popleft() if waiting else None)
        else:
            waiting.append(number)
            yield Operation("enqueue", number, number)


def drained_queue(_random, _keys):
    for number in itertools.count(1):
        yield Operation("enqueue", number, number)
        yield Operation("dequeue", None, number)


def register_transactions(random, keys):
    values = {}
    for number in itertools.count(1):
        read, written = random.randrange(keys), random.randrange(keys)
        write = ["w", written, number]
        yield Operation("txn", [["r", read, None], write], [["r", read, values.get(read)], write])
        values[written] = number


def list_transactions(random, keys):
    """As in Elle's workload, a full list is replaced by one under a new key."""
    live, lists = list(range(keys)), collections.defaultdict(list)
    for number in itertools.count(1):
        read, slot = random.choice(live), random.randrange(keys)
        append = ["append", live[slot], number]
        yield Operation("txn", [["r", read, None], append], [["r", read, lists[read][:]], append])
        lists[live[slot]].append(number)
        if len(lists[live[slot]]) == 16:
            live[slot] += keys


def events(random, operations, clients, unknown_share=0):
    """Yields Jepsen's events. After an unknown outcome, a client has a new process number."""
    processes, running = list(range(clients)), collections.deque()

    def event(kind, client, operation, value):
        key = {} if operation.key is None else {"key": operation.key}
        return {"type": kind, "process": processes[client], "f": operation.f, "value": value} | key

    def complete(client, operation):
        if random.random() >= unknown_share:
            return event("ok", client, operation, operation.result)
        unknown = event("info", client, operation, operation.asked)
        processes[client] += clients
        return unknown

    for index, operation in enumerate(operations):
        if len(running) == min(OVERLAP, clients):
            yield complete(*running.popleft())
        running.append((index % clients, operation))
        yield event("invoke", *running[-1], operation.asked)
    yield from itertools.starmap(complete, running)


def log_events(random, count, clients, partitions):
    """Yields the lines of a log with sends, and with a final read of each partition."""
    logs = {f"t-{index}": [] for index in range(partitions)}
    names, clock = list(logs), itertools.count(1000, 1000)
    yield {"format": "faultline-history", "version": 1, "partitions": names}

    def operation(process, f, invoked, completed):
        for kind, fields in ("invoke", invoked), ("ok", completed):
            yield {"time": next(clock), "process": process, "type": kind, "f": f} | fields

    for number in range(count):
        name = random.choice(names)
        logs[name].append(record := [name, len(logs[name]), number])
        sent = {"value": [[name, None, number]]}
        yield from operation(number % clients, "send", sent, {"value": [record]})
    for name, records in logs.items():
        read = {"value": records, "end": [name, len(records)]}
        yield from operation(clients, "poll", {"final": True}, read)


def porcupine_operations(operations, clients):
    """Yields the operations of register() as gets and puts."""
    for index, (f, _, value, key) in enumerate(operations):
        text = "" if value is None else str(value)
        put, got = (text, "") if f == "write" else ("", text)
        yield {
            "ClientId": index % clients,
            "Input": {"op": "put" if f == "write" else "get", "key": str(key), "value": put},
            "Call": 2 * index,
            "Output": {"value": got},
            "Return": 2 * (index + min(OVERLAP, clients)) - 1,
        }


def write_lines(path, objects):
    with open(path, "w") as file:
        file.writelines(json.dumps(one) + "\n" for one in objects)
