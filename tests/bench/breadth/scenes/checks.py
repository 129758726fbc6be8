"""The commands that read recorded histories, with a row for each family of checkers."""

import itertools

from bench.breadth import histories
from bench.breadth.peers import PORCUPINE
from bench.breadth.rows import Peer, Row, Scene, untimed

OPERATIONS = {"operations": 3000, "clients": 5}
KEYS = OPERATIONS | {"keys": 10}
UNKNOWN = {"unknown_per_mille": 5}


def operations_of(stage, model):
    return itertools.islice(model(stage.random, stage.get("keys")), stage["operations"])


def history_of(model):
    def write(stage):
        share = stage.get("unknown_per_mille", 0) / 1000
        operations = operations_of(stage, model)
        events = histories.events(stage.random, operations, stage["clients"], share)
        histories.write_lines(stage.folder / "h.jsonl", events)

    return write


def porcupine_file(stage):
    operations = operations_of(stage, histories.register)
    lines = histories.porcupine_operations(operations, stage["clients"])
    histories.write_lines(stage.folder / "h.jsonl", lines)


def log_file(stage):
    sizes = stage["operations"], stage["clients"], stage["partitions"]
    histories.write_lines(stage.folder / "h.jsonl", histories.log_events(stage.random, *sizes))


def check(name, words, **more):
    return Row(f"check, {name}", words + " --jobs 1", r": valid\b", linear="operations", **more)


def convert(to):
    words = f"h.jsonl --to {to} --about register"
    return Row(f"convert, to {to}", words, r"\bwrite\b", linear="operations")


def stored_as(to):
    return untimed(f"convert h.jsonl --to {to} --about register --out h.{to}")


BESIDE_PORCUPINE = (Peer(PORCUPINE, "h.jsonl", "linearizable: true"),)
SCENES = [
    Scene(
        KEYS | UNKNOWN,
        history_of(histories.register),
        [check("register", "h.jsonl --model register")],
    ),
    Scene(
        KEYS,
        history_of(histories.register),
        [
            convert("edn"),
            convert("json"),
            stored_as("edn"),
            check("edn", "h.edn --model register"),
            stored_as("jepsen-log"),
            check("jepsen-log", "h.jepsen-log --model register"),
        ],
    ),
    Scene(KEYS, porcupine_file, [check("porcupine", "h.jsonl --model kv", peers=BESIDE_PORCUPINE)]),
    Scene(
        OPERATIONS | UNKNOWN, history_of(histories.queue), [check("queue", "h.jsonl --model queue")]
    ),
    Scene(
        OPERATIONS,
        history_of(histories.drained_queue),
        [check("total-queue", "h.jsonl --model total-queue")],
    ),
    Scene(
        KEYS | UNKNOWN,
        history_of(histories.register_transactions),
        [check("elle-register", "h.jsonl --elle-register")],
    ),
    Scene(
        KEYS | UNKNOWN,
        history_of(histories.list_transactions),
        [check("elle-list-append", "h.jsonl --elle-list-append")],
    ),
    Scene(OPERATIONS | {"partitions": 10}, log_file, [check("log", "h.jsonl --log")]),
]
