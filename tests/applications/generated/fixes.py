"""For each fix, a generated program that gets it, and the change that follows it."""

import dataclasses

from . import choices as of_kafka
from .queues import choices as of_queues

# These are correct under at-least-once.
PLAIN = {"work": "inline", "write": "http", "idempotent": False, "errors": "exit"}
PLAIN |= {"timer_ms": 5_000, "guarantee": "at-least-once"}
KAFKA = PLAIN | {"input": "topic", "keys": "long", "extra": "none", "read": "one"}
KAFKA |= {"start": "earliest", "cache": "none", "bad": "skip", "commit": "after"}
QUEUE = PLAIN | {"duty": "none", "careless": False, "ack": "after", "numbers_attempts": False}
QUEUE |= {"confirms": True, "durable": True, "reconnect": "exit", "failover": "survives"}
QUEUE |= {"recovers": True}


@dataclasses.dataclass
class Pair:
    fix: str
    options: str  # the kind of fault that shows the mistake, and further options
    faulty: dict
    change: dict
    broker: str = "kafka"

    def program(self, follows_fix):
        own = self.faulty | self.change if follows_fix else self.faulty
        if self.broker == "kafka":
            return of_kafka.Choices(**KAFKA | own)
        server = {"server": self.broker, "system": of_queues.SYSTEMS[self.broker][0]}
        return of_queues.Choices(**QUEUE | server | own)


def habit(name=""):
    return {"habit": name}


AFTER, EXIT, IDEMPOTENT = {"commit": "after"}, {"errors": "exit"}, {"idempotent": True}
BEFORE, DROP, ATOMIC = {"commit": "before"}, {"errors": "drop"}, {"commit": "transaction"}
TOPIC, TABLE, ONCE = {"write": "topic"}, {"write": "insert"}, {"guarantee": "exactly-once"}
SERVICE = TOPIC | {"input": "http"}
TOTALS = TOPIC | {"work": "aggregate", "guarantee": "last-value"}
WITH_TABLES = "kill --with postgres --setup schema.sql"
BLOCKED = "bad-record --fail-on blocked"

OF_KAFKA = [
    ("commit-before-processing", "kill", BEFORE, AFTER),
    ("no-flush", "kill", TOPIC | BEFORE, AFTER),
    ("no-flush", "kill", TOTALS | IDEMPOTENT | BEFORE, AFTER),
    ("reset-to-latest", "kill", {"start": "latest"}, {"start": "earliest"}),
    ("delivery-error-ignored", "lasting-error", TOPIC | DROP, EXIT),
    ("failed-write-skipped", "error-response", DROP, EXIT),
    ("lost-with-bad-record", "bad-record", {"read": "many", "bad": "drop-batch"}, {"bad": "skip"}),
    ("poison-record", BLOCKED, {"bad": "exit"}, {"bad": "skip"}),
    ("commit-on-revoke", "change", {"work": "batch-timer", "commit": "on-revoke"}, AFTER),
    ("no-transaction", "kill", TOPIC | ONCE, ATOMIC),
    ("write-not-idempotent", "kill", TABLE | ONCE, IDEMPOTENT),
    ("no-idempotency-key", "kill", ONCE, IDEMPOTENT),
    ("duplicate-input", "repeat", ONCE, IDEMPOTENT),
    ("state-out-of-step", "kill", TOTALS, IDEMPOTENT),
    ("confirmed-before-write", "kill", SERVICE | BEFORE, AFTER),
    ("group-id-changed", "kill", TOPIC | ONCE | ATOMIC | habit("new group"), habit()),
    ("marked-before-processing", "kill", TABLE | habit("marks first"), habit() | ATOMIC),
    ("position-stored-early", "kill --partitions 1", habit("position first"), habit("position")),
    ("commit-of-held-input", "kill", TOPIC | habit("joins"), IDEMPOTENT),
    ("retry-as-new-record", "lost-response", TOPIC | ONCE | habit("sends again"), habit()),
    ("no-recovery", "pause", TOPIC | ATOMIC | habit("outlives its client"), habit()),
    (
        "transaction-without-generation",
        "pause",
        TOPIC | ONCE | habit("own transactions without generation"),
        habit("own transactions"),
    ),
    ("new-partition-unread", "change --fail-on blocked --partitions 1", habit("position"), habit()),
    ("dual-write", WITH_TABLES, SERVICE | habit("event after row"), habit("event outbox")),
    (
        "outbox-marked-early",
        WITH_TABLES,
        SERVICE | habit("event outbox cleared first"),
        habit("event outbox"),
    ),
]

ACK, PUBLISH, FORGET = {"ack": "after"}, {"write": "queue"}, {"errors": "forget"}
OF_ALL_QUEUES = [
    ("{}-early-ack", "kill", {"ack": "before"}, ACK),
    ("{}-ack-after-failure", "error-response", DROP, {"errors": "requeue"}),
    ("{}-no-reconnect", "server-down", {"reconnect": "never"}, {"reconnect": "exit"}),
    ("{}-poison-message", BLOCKED, habit("crashes at a bad message"), habit()),
    ("unread-input-deleted", "kill", habit("empties its queue"), habit()),
]
OF_QUEUE = {
    "redis": [
        ("redis-no-ack", "kill", {"ack": "none"}, ACK),
        ("redis-starts-at-end", "kill", habit("starts at the end"), habit()),
        ("redis-pending-not-claimed", "kill", {"recovers": False}, {"recovers": True}),
        ("redis-position-past-failure", "error-response", FORGET | habit("has no group"), habit()),
        ("redis-no-confirm", "lasting-error", PUBLISH | habit("pushes in the background"), habit()),
        ("redis-repeated-write", "kill", PUBLISH | ONCE, IDEMPOTENT),
        ("redelivery-not-idempotent", "kill", TABLE | ONCE, IDEMPOTENT),
    ],
    "nats": [
        ("nats-no-ack", "kill", {"ack": "none"}, ACK),
        ("nats-starts-at-end", "kill", habit("starts at the end"), habit()),
        ("nats-max-deliver", "kill", habit("limits deliveries"), habit()),
        ("nats-no-confirm", "lost-request", PUBLISH | {"confirms": False}, {"confirms": True}),
        ("nats-never-acked", "error-response", FORGET | {"timer_ms": 10**9}, {"errors": "requeue"}),
        (
            "nats-position-past-failure",
            "error-response",
            FORGET | {"ack": "none"} | habit("is ephemeral"),
            ACK | habit(),
        ),
        ("nats-memory-stream", "server-down", {"durable": False}, {"durable": True}),
        ("nats-repeated-publish", "kill", PUBLISH | ONCE, IDEMPOTENT),
    ],
    "rabbitmq": [
        ("rabbitmq-auto-ack", "kill", {"ack": "none"}, ACK),
        ("rabbitmq-no-confirm", "lost-request", PUBLISH | {"confirms": False}, {"confirms": True}),
        ("rabbitmq-new-queue", "kill", habit("binds a new queue"), habit("binds its queue")),
        ("rabbitmq-transient", "server-down", {"durable": False}, {"durable": True}),
        ("rabbitmq-never-acked", "error-response", FORGET, {"errors": "requeue"}),
    ],
}

PAIRS = [Pair(*row) for row in OF_KAFKA] + [
    Pair(fix.format(broker), *rest, broker)
    for broker, rows in OF_QUEUE.items()
    for fix, *rest in OF_ALL_QUEUES + rows
]

# ../mistakes.py has the pairs that need the settings of librdkafka. These fixes have none here.
WITHOUT_PAIR = {
    "the fix is for another program": "rabbitmq-repeated-publish",
    "../shares/ has the programs": "share-early-ack share-ack-after-failure share-delivery-limit "
    "share-starts-at-end share-repeated-send",
    "an example is the pair": "bulk-item-ignored store-not-idempotent job-not-retried",
    "../test_files.py has the pair": "file-rewritten-in-place",
    "it takes a library that raises its epoch, and a fault that no search has": "epoch-raised",
}
