"""Pulls from the durable consumer "billing", and acknowledges, refuses, delays or drops messages.

    python3 worker.py HOST,HOST,...

A `dequeue` is `ok` only if the worker will acknowledge the message, so "total-queue" demands that
each other message comes again. Two more members are for acknowledgements.py: a completion names the
`delivered` message, and an invocation lists the acknowledgements that were `confirmed` before it.
"""

import random
import time

from connection import Connection, Message, retry, tell

ACKNOWLEDGE, TERMINATE, REFUSE, EXTEND, DROP = "+ACK", "+TERM", "-NAK", "+WPI", ""
POSTPONE = '-NAK {"delay":700000000}'
WEIGHTS = {ACKNOWLEDGE: 10, TERMINATE: 1, REFUSE: 2, POSTPONE: 1, EXTEND: 1, DROP: 2}
FINAL_REPLIES = ACKNOWLEDGE, TERMINATE
DELAYS_SECONDS = 0, 0, 0, 0, 0, 0, 0.5, 3  # The last one exceeds `ack_wait`.


class Worker:
    def __init__(self, *, is_reliable: bool = False) -> None:
        """A reliable worker acknowledges each message at once."""
        self.is_reliable = is_reliable
        self.replies: list[tuple[float, str, Message]] = []  # Each with the time when it is due.
        self.confirmed: list[str] = []

    def decide(self, message: Message) -> str:
        reply, delay = ACKNOWLEDGE, 0.0
        if not self.is_reliable:
            (reply,) = random.choices(list(WEIGHTS), list(WEIGHTS.values()))
            delay = random.choice(DELAYS_SECONDS)
        if reply != DROP:
            self.replies.append((time.monotonic() + delay, reply, message))
        return reply

    def pull(self, server: Connection) -> int:
        """Prints each message before it replies to it. Returns the number of messages."""
        batch = random.choice((1, 1, 3))
        for slot in range(batch):
            tell("invoke", "dequeue", process=slot, confirmed=self.confirmed)
            self.confirmed = []

        received = 0
        try:
            server.pull(batch)
            while received < batch and (message := server.receive()):
                if self.decide(message) in FINAL_REPLIES:
                    tell("ok", "dequeue", message.body, process=received, delivered=message.body)
                else:
                    tell("info", "dequeue", process=received, delivered=message.body)
                received += 1
        finally:
            for slot in range(received, batch):
                tell("info", "dequeue", process=slot)  # An expired pull proves nothing.
        return received

    def reply(self, server: Connection) -> None:
        self.replies.sort()
        while self.replies and self.replies[0][0] <= time.monotonic():
            _, reply, message = self.replies.pop(0)
            server.request(message.reply_subject, reply)
            if reply in FINAL_REPLIES:
                self.confirmed.append(message.body)

    def work(self, server: Connection) -> int:
        received = self.pull(server)
        self.reply(server)
        return received

    def run(self, server: Connection) -> None:
        while True:
            self.work(server)


if __name__ == "__main__":
    retry(Worker().run)
