"""Publishes to the stream "orders".

    python3 publisher.py HOST,HOST,... add|enqueue [deduplicate]

`add` prints each message for the checkers "set-full" and "log", and `enqueue` for "total-queue".
With `deduplicate`, each message has a Nats-Msg-Id and is sent until it is confirmed, and some are
sent again later. Within its `duplicate_window`, the stream must store each once.
"""

import itertools
import random
import sys
import time
import uuid

from connection import SUBJECTS, Connection, retry, tell

OPERATION = sys.argv[2]
DEDUPLICATES = "deduplicate" in sys.argv[3:]


class Publisher:
    def __init__(self) -> None:
        name = uuid.uuid4().hex[:4]
        self.messages = ((random.choice(SUBJECTS), f"{name}-{n}") for n in itertools.count())
        self.unconfirmed: tuple[str, str] | None = None
        self.confirmed: list[tuple[str, str]] = []

    def report(self, kind: str, subject: str, value: str, number: int | None = None) -> None:
        tell(kind, OPERATION, value)
        if OPERATION == "add":
            record = value if number is None else [number, value]
            tell(kind, "send", [["send", subject, record]], process="log")

    def publish_once(self, server: Connection) -> None:
        subject, value = next(self.messages)
        self.report("invoke", subject, value)
        number = None
        try:
            number = server.call(subject, value)["seq"]
        finally:
            self.report("info" if number is None else "ok", subject, value, number)

    def publish_until_confirmed(self, server: Connection) -> None:
        if not self.unconfirmed:
            self.unconfirmed = next(self.messages)
            self.report("invoke", *self.unconfirmed)
        subject, value = self.unconfirmed
        if random.random() < 0.1:  # The retry then arrives while the first copy is replicated.
            server.send(subject, value, f"Nats-Msg-Id: {value}")
        number = server.call(subject, value, f"Nats-Msg-Id: {value}")["seq"]
        self.report("ok", subject, value, number)
        self.confirmed.append(self.unconfirmed)
        self.unconfirmed = None

        subject, value = random.choice(self.confirmed[-random.choice((3, 30, 3000)) :])
        server.call(subject, value, f"Nats-Msg-Id: {value}")

    def run(self, server: Connection) -> None:
        publish = self.publish_until_confirmed if DEDUPLICATES else self.publish_once
        while True:
            publish(server)
            time.sleep(random.choice((0, 0.05, 0.5)))


if __name__ == "__main__":
    # A stream with interest retention discards what arrives before it has a consumer.
    awaited = "CONSUMER.INFO.orders.billing" if OPERATION == "enqueue" else "STREAM.INFO.orders"
    retry(lambda server: server.api(awaited))
    retry(Publisher().run)
