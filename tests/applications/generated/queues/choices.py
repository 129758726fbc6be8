"""The choices of the generated worker for queues, and what follows from them. Nothing here calls
Faultline. A combination is faulty if and only if flaws() names a flaw in its construction."""

import dataclasses
import itertools
import json
import random

SYSTEMS = {"rabbitmq": ("classic", "quorum"), "redis": ("stream", "list"), "nats": ("jetstream",)}
# The requests of duties.go, and the flaw of a worker that is careless with them.
DUTIES = {
    "settings": "starts without settings",
    "heartbeat": "ends with its heartbeat",
    "wake-up": "gives up while idle",
    "function": "drops a failed query",
    "handler": "acks in its handler",
}
VALUES = {
    "duty": ("none", *DUTIES),
    "careless": (False, True),
    "work": ("inline", "pool"),
    "ack": ("none", "before", "after"),
    "write": ("queue", "queue", "http", "http", "insert"),
    "idempotent": (False, True),
    "numbers_attempts": (False, True),
    "confirms": (False, True),
    "durable": (False, True),
    "errors": ("exit", "retry", "requeue", "dead-letter", "drop"),
    "reconnect": ("exit", "retry", "never"),
    "failover": ("survives", "stops", "ignores"),
    "recovers": (False, True),
    "timer_ms": (5_000, 30_000, 600_000, 1_800_000),
    "guarantee": ("at-least-once", "exactly-once"),
}
# Each flaw has the mistakes of its broker's page that describe it rightly.
FLAWS = {
    DUTIES["settings"]: (),
    DUTIES["heartbeat"]: (),
    DUTIES["wake-up"]: ("redis-no-reconnect",),
    DUTIES["function"]: tuple(f"{server}-ack-after-failure" for server in SYSTEMS),
    DUTIES["handler"]: tuple(f"{server}-ack-after-failure" for server in SYSTEMS),
    "has no ack": ("rabbitmq-auto-ack", "redis-no-ack", "nats-no-ack"),
    "acks early": ("rabbitmq-early-ack", "redis-early-ack", "nats-early-ack"),
    "drops failed writes": tuple(f"{server}-ack-after-failure" for server in SYSTEMS),
    "has no confirm": ("rabbitmq-no-confirm", "nats-no-confirm"),
    "has a transient queue": ("rabbitmq-transient", "nats-memory-stream"),
    "never reconnects": tuple(f"{server}-no-reconnect" for server in SYSTEMS),
    "stops at a failover": tuple(f"{server}-no-reconnect" for server in SYSTEMS),
    "ignores a refusal": tuple(f"{server}-ack-after-failure" for server in SYSTEMS),
    "never recovers": ("redis-pending-not-claimed",),
    "repeats work": ("redelivery-not-idempotent", "no-idempotency-key")
    + tuple(f"{server}-repeated-publish" for server in SYSTEMS)
    + ("redis-repeated-write",),
}
IMPOSSIBLE = {
    "rabbitmq": (DUTIES["wake-up"], "never recovers"),
    "redis": ("has no confirm", "has a transient queue"),
    "nats": (DUTIES["wake-up"], "never recovers"),
}


@dataclasses.dataclass(frozen=True)
class Choices:
    server: str
    system: str
    duty: str
    careless: bool
    work: str
    ack: str  # before or after the write, or not at all
    write: str
    idempotent: bool  # a unique column, or an Idempotency-Key
    numbers_attempts: bool  # its output has the number of the attempt
    confirms: bool
    durable: bool  # the queue of the input
    errors: str  # what it does when a write fails
    reconnect: str
    failover: str  # it stops reading at an error of its queue, or takes one for a confirm
    recovers: bool  # it claims pending entries of Redis, or empties its processing list
    timer_ms: int  # of that recovery, and AckWait
    guarantee: str  # the one that is tested
    habit: str = ""  # a further mistake. Only fixes.py chooses one

    def flaws(self):
        applies = (
            *(self.careless and self.duty == duty for duty in DUTIES),
            self.ack == "none",
            self.ack == "before",
            self.errors == "drop",
            not self.confirms,
            not self.durable,
            self.reconnect == "never",
            self.failover == "stops",
            self.failover == "ignores",
            not self.recovers,
            self.guarantee == "exactly-once" and not self.idempotent,
        )
        return list(itertools.compress(FLAWS, applies))

    def is_possible(self):
        conflicts = (
            self.careless and self.duty == "none",
            self.duty == "wake-up" and (self.system != "list" or not self.recovers),
            self.duty == "function" and (self.write != "insert" or not self.idempotent),
            self.duty == "handler" and self.errors != "dead-letter",
            self.idempotent and self.write == "queue",
            not self.confirms and self.write != "queue",
            self.failover == "ignores" and self.write != "queue",
            not self.durable and self.system == "quorum",
            self.errors == "requeue" and self.ack != "after",
            self.numbers_attempts and (self.guarantee != "at-least-once" or self.write == "insert"),
        )
        return not any(conflicts)

    def name(self):
        words = [self.guarantee, self.system, self.work, f"ack={self.ack}"]
        words += [self.write + "(idempotent)" * self.idempotent, self.errors]
        words += [f"reconnect={self.reconnect}", f"{self.timer_ms / 1000:g}s"]
        words += [
            f"no-{name}" for name in ("confirms", "durable", "recovers") if not vars(self)[name]
        ]
        words += [f"failover={self.failover}"] * (self.failover != "survives")
        words += [f"duty={self.duty}" + "(careless)" * self.careless] * (self.duty != "none")
        return " ".join(words) + " +attempt" * self.numbers_attempts

    def output(self):
        if self.write == "queue":
            return ["--writes", f"{self.server}:invoices"]
        if self.write == "http":
            return ["--with", "http://payments:8080", "--writes", "payments:POST /charges"]
        table = "unique_invoices" if self.idempotent else "invoices"
        query = f"postgres:select * from {table}"
        return ["--with", "postgres", "--setup", "schema.sql", "--writes", query]

    def arguments(self):
        """Returns the arguments of `faultline app`. They choose no fault, moment or wait."""
        has_dead_letters = self.errors == "dead-letter"
        exchange = "amq.topic/" if self.habit.startswith("binds") else ""
        return [
            *("--with", self.server, "--reads", f"{self.server}:{exchange}orders"),
            *("--guarantee", self.guarantee, *self.output()),
            *(["--dead-letter", f"{self.server}:dead"] if has_dead_letters else []),
            *("--with", "http://registry:8081") * (self.duty in ("settings", "heartbeat")),
            *("--", "./queues", json.dumps(dataclasses.asdict(self))),
        ]


def draw(source, server, flaws):
    while True:
        drawn = {name: source.choice(values) for name, values in VALUES.items()}
        choices = Choices(server, source.choice(SYSTEMS[server]), **drawn)
        if choices.is_possible() and choices.flaws() == flaws:
            return choices


def sample(seed, count, server):
    """Every second program is correct. The others take the flaws in turn, one each."""
    source = random.Random(f"{server} {seed}")
    flaws = [flaw for flaw in FLAWS if flaw not in IMPOSSIBLE[server]]
    source.shuffle(flaws)
    in_turn = itertools.cycle(flaws)
    return [draw(source, server, [next(in_turn)] if number % 2 else []) for number in range(count)]
