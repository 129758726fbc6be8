"""The choices of the generated program, and what follows from them. Nothing here calls Faultline.

A combination is faulty if and only if flaws() names a flaw in its construction.
"""

import dataclasses
import itertools
import json
import random

# A value that is listed twice is drawn twice as often. Runs with a database cost three times more.
VALUES = {
    "input": ("topic", "topic", "http"),
    "keys": ("long", "short"),
    "extra": ("none", "none", "attempt", "age", "rank", "rank-in-memory")
    + ("rank-renamed", "rank-rewritten"),
    "read": ("one", "many"),
    "start": ("earliest", "latest"),
    "work": ("inline", "pool", "batch-size", "batch-timer", "filter", "aggregate"),
    "cache": ("none", "none", "after", "before"),
    "write": ("topic", "topic", "topic", "http", "http", "put", "insert", "update", "delete"),
    "idempotent": (False, True),
    "errors": ("exit", "drop", "retry", "retry-topic", "sweeper", "dead-letter")
    + ("give-up", "drop-refused", "drop-invalid", "drop-at-stop", "refuse"),
    "bad": ("exit", "skip", "drop-batch"),
    "commit": ("before", "after", "timer-fetched", "timer-finished", "transaction")
    + ("before-on-timer", "on-revoke"),
    "timer_ms": (100, 1_000, 5_000, 60_000, 240_000, 600_000, 1_800_000),
    "guarantee": ("at-least-once", "exactly-once"),
}
# Each flaw has the mistakes of docs/reference/mistakes.md that describe it rightly.
FLAWS = {
    "starts at the end": ("reset-to-latest",),
    "commits unfinished work": (
        "commit-before-processing",
        "no-flush",
        "auto-commit",
        "commit-past-unfinished-work",
    ),
    "drops failed writes": (
        "delivery-error-ignored",
        "failed-write-skipped",
        "confirmed-before-write",
    ),
    "marks before the work": ("marked-before-processing",),
    "repeats work": (
        "no-transaction",
        "work-after-revoke",
        "retry-as-new-record",
        "write-not-idempotent",
        "no-idempotency-key",
        "state-out-of-step",
    ),
    "drops a batch": ("lost-with-bad-record",),
    "gives up late": ("delivery-error-ignored", "failed-write-skipped"),
    "drops refused writes": ("failed-write-skipped",),
    "gives up at SIGTERM": ("commit-on-close", "delivery-error-ignored", "failed-write-skipped"),
    "commits early on a timer": ("commit-before-processing", "no-flush", "auto-commit"),
    "commits at a rebalance": ("commit-on-revoke", "commit-before-processing", "no-flush"),
    "rewrites its state": ("file-rewritten-in-place", "state-out-of-step"),
    "has state in memory": ("state-out-of-step",),
    "responds early": ("confirmed-before-write",),
}
QUERIES = {"update": "select * from orders", "delete": "select * from tickets"}


@dataclasses.dataclass(frozen=True)
class Choices:
    input: str
    keys: str  # "account-3" or "3"
    extra: str  # a further member of its output, which extras.go computes
    read: str  # how many records a poll returns
    start: str  # where it starts without a committed offset
    work: str
    cache: str  # when it adds an id to its file of seen ids: before or after the write
    write: str
    idempotent: bool  # a unique column, an Idempotency-Key, or totals that are kept in a file
    errors: str
    bad: str  # what it does with a record that it cannot parse
    commit: str
    timer_ms: int  # of batches, retries, the sweeper and commits
    guarantee: str  # the one that is tested
    habit: str = ""  # see habits.go. Only fixes.py chooses one

    def flaws(self):
        is_atomic = self.idempotent or self.commit == "transaction"
        needs_atomic = self.guarantee == "exactly-once" or self.work == "aggregate"
        applies = (
            self.start == "latest",
            self.commit in ("before", "timer-fetched") and self.input == "topic",
            self.errors == "drop",
            self.cache == "before",
            needs_atomic and not is_atomic,
            self.bad == "drop-batch",
            self.errors == "give-up",
            self.errors == "drop-refused",
            self.errors == "drop-at-stop",
            self.commit == "before-on-timer",
            self.commit == "on-revoke",
            self.extra == "rank-rewritten",
            self.extra == "rank-in-memory",
            self.commit == "before" and self.input == "http",
        )
        return list(itertools.compress(FLAWS, applies))

    def is_possible(self):
        """Returns whether the program can do this, and the truth does not depend on the input."""
        is_total, to_topic = self.work == "aggregate", self.write == "topic"
        in_kafka_transaction = to_topic and self.commit == "transaction"
        conflicts = (
            # The last order of an account must also be its last PUT.
            self.write == "put"
            and (
                (self.work, self.cache, self.commit, self.idempotent)
                != ("inline", "none", "after", False)
                or self.errors not in ("exit", "drop", "retry")
                or self.start == "latest"
                or self.bad == "drop-batch"
            ),
            is_total and self.write not in ("topic", "update"),
            # A later total repairs a missing one, and a late one is stale.
            is_total
            and to_topic
            and (self.errors not in ("exit", "retry") or self.cache != "none"),
            self.idempotent and self.write in ("update", "delete"),
            self.idempotent and to_topic and not is_total,
            # An insert that is tried again later could follow its own delete.
            self.write == "delete" and self.errors not in ("exit", "drop", "retry"),
            self.write == "delete" and self.work == "filter",
            self.errors == "dead-letter" and self.guarantee == "last-value",
            self.errors == "sweeper" and self.cache != "none",
            self.commit == "transaction" and self.write == "http",
            # An abort does not undo what the program holds or has stored.
            in_kafka_transaction and self.work not in ("inline", "pool", "filter"),
            in_kafka_transaction and (self.errors != "exit" or self.cache != "none"),
            # The input takes seconds, so a slower timer would not fire while the program works.
            self.commit in ("timer-fetched", "before-on-timer") and self.timer_ms > 5_000,
            # These flaws need records that are held together, or an error of a server.
            self.bad == "drop-batch" and self.read == "one" and not self.work.startswith("batch"),
            self.commit == "before-on-timer" and self.work != "batch-size",
            self.commit == "on-revoke" and (self.work != "batch-timer" or self.timer_ms < 5_000),
            self.errors in ("drop-refused", "drop-invalid") and to_topic,
            self.errors == "drop-invalid" and self.work.startswith("batch"),
            self.errors == "drop-at-stop" and self.commit not in ("after", "transaction"),
            # Only at-least-once lets a redelivery show, and a parked order has lost its age.
            self.extra != "none" and self.guarantee == "last-value",
            self.extra == "attempt" and self.guarantee != "at-least-once",
            # A request ages only between the attempts of its write, so that is an attempt number.
            self.extra == "age" and self.input == "http" and self.guarantee != "at-least-once",
            self.extra == "age" and self.errors in ("retry-topic", "sweeper"),
            # Before its first commit, a program computes all lost ranks again.
            self.extra == "rank-rewritten"
            and (self.commit.startswith("timer") or self.work == "batch-timer"),
            self.errors == "refuse" and (self.input != "http" or self.commit != "after"),
        )
        return not any(conflicts) and (self.input == "topic" or self.can_serve())

    def can_serve(self):
        """A service takes one order at a time, and nothing sends a failed request again."""
        repeats = self.errors == "retry" and self.write != "topic"
        return (
            (self.read, self.start, self.work) == ("one", "earliest", "inline")
            and (self.cache, self.bad) == ("none", "skip")
            and self.commit in ("before", "after")
            and self.errors in ("exit", "drop", "retry", "refuse")
            and self.guarantee != "last-value"
            and (self.guarantee == "at-least-once" or self.idempotent or repeats)
            and not self.extra.startswith("rank")
        )

    def name(self):
        words = [self.guarantee, self.read, self.start, self.work, f"cache={self.cache}"]
        words += [self.write + "(idempotent)" * self.idempotent, self.errors, self.commit]
        words += [f"bad={self.bad}", f"from={self.input}", f"{self.keys}-keys", f"+{self.extra}"]
        return " ".join([*words, f"{self.timer_ms / 1000:g}s"])

    def output(self):
        if self.write == "topic":
            return ["--writes", "invoices"]
        if self.write == "put":
            return ["--with", "http://payments:8080", "--writes", "payments:PUT /accounts"]
        if self.write == "http":
            return ["--with", "http://payments:8080", "--writes", "payments:POST /charges"]

        table = "unique_invoices" if self.idempotent else "invoices"
        query = QUERIES.get(self.write, f"select * from {table}")
        if self.work == "aggregate":
            query = "select * from totals"
        return ["--with", "postgres", "--setup", "schema.sql", "--writes", f"postgres:{query}"]

    def arguments(self):
        """Returns the arguments of `faultline app`. They choose no fault, moment or wait."""
        parked = {"retry-topic": "--topic", "dead-letter": "--dead-letter"}
        reads = "orders" if self.input == "topic" else "http://localhost:8000/orders"
        return [
            *("--reads", reads, "--input", f"{self.keys}-keys.jsonl"),
            *("--guarantee", self.guarantee),
            *self.output(),
            *([parked[self.errors], self.errors] if self.errors in parked else []),
            *("--", "./generated", json.dumps(dataclasses.asdict(self))),
        ]


def attempts(source):
    """Yields random combinations, most of which are not possible."""
    # These are drawn first, so that values with few possible combinations are not rare.
    first = {name: source.choice(VALUES[name]) for name in ("input", "write", "guarantee")}
    if first["input"] == "http":
        first |= {"read": "one", "start": "earliest", "work": "inline", "bad": "skip"}
    for _ in range(20_000):
        drawn = {name: source.choice(values) for name, values in VALUES.items()} | first
        if drawn["work"] == "aggregate" or drawn["write"] in ("put", "update", "delete"):
            drawn["guarantee"] = "last-value"
        yield Choices(**drawn)


def draw(source, flaws):
    while True:
        for choices in attempts(source):
            if choices.is_possible() and choices.flaws() == flaws:
                return choices


def sample(seed, count):
    """Every second program is correct. The others have one flaw, so that none hides another."""
    source = random.Random(seed)
    flaws = list(FLAWS)
    return [draw(source, [source.choice(flaws)] if number % 2 else []) for number in range(count)]


def input_lines(keys):
    """Each account opens tickets, and closes three of four with its next order."""
    for number in range(120):
        account, turn = "account-" * (keys == "long") + str(number % 8), number // 8
        closes = turn % 2 == 1 and (number + turn // 2) % 4 != 0
        value = {
            "id": f"order-{1000 + number}",
            "account": account,
            "amount": 100 + number,
            "ticket": "ticket-" + "".join(chr(97 + n) for n in (number % 8, turn - closes)),
            "closes": closes,
        }
        yield json.dumps({"key": account, "value": value}) + "\n"
