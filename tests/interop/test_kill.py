"""Tests kill -9 under an idempotent producer with acks=all: after a restart every acknowledged
message is there, in order."""

import os
import random
import tempfile
import time
import unittest

from confluent_kafka import Producer
from history import History

from broker import Broker, kcat

ROUNDS = 5
PARTITION = "survivors-0"


class Kill(unittest.TestCase):
    def test_every_acknowledged_message_survives_kill_9(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        history = History(os.path.join(folder, "history.jsonl"))
        acknowledged = []

        def send(producer, number):
            operation = history.invoke(0, "send", value=[[PARTITION, None, number]])

            def report(error, message):
                if error is None:
                    acknowledged.append(number)
                    history.complete(
                        operation, 0, "ok", "send", value=[[PARTITION, message.offset(), number]]
                    )
                else:
                    history.complete(operation, 0, "info", "send", error=str(error))

            producer.produce("survivors", f"{number}".encode(), on_delivery=report)

        rng = random.Random(3)
        with Broker() as broker:
            producer = Producer(
                {
                    "bootstrap.servers": broker.address,
                    "acks": "all",
                    "linger.ms": 1,
                    "message.timeout.ms": 60_000,
                    "reconnect.backoff.max.ms": 200,
                    "retry.backoff.ms": 50,
                    "enable.idempotence": True,
                }
            )
            sent = 0
            for _ in range(ROUNDS):
                until = time.monotonic() + rng.uniform(0.3, 1.0)
                while time.monotonic() < until:
                    send(producer, sent)
                    sent += 1
                    producer.poll(0)
                    if sent % 100 == 0:
                        time.sleep(0.005)
                broker.kill()
                broker.start()
            self.assertEqual(producer.flush(60), 0)
            self.assertGreater(len(acknowledged), 1000)
            self.check(broker, history)

    def test_kcat_through_a_kill(self):
        with Broker() as broker:
            lines = b"".join(b"%d\n" % i for i in range(200_000))
            # kcat reports an error for what was not acknowledged, and exits with a failure only
            # then.
            kcat(broker, "-P", "-t", "bulk", "-X", "acks=all", stdin=lines)
            broker.kill()
            broker.start()
            self.assertEqual(kcat(broker, "-C", "-t", "bulk", "-o", "beginning", "-e", "-q"), lines)

    def check(self, broker, history):
        operation = history.invoke(1, "poll", final=True)
        text = kcat(
            broker, "-C", "-t", "survivors", "-o", "beginning", "-e", "-q", "-f", "%o %s\\n"
        ).decode()
        records = [[PARTITION, *map(int, line.split())] for line in text.splitlines()]
        self.assertEqual([offset for _, offset, _ in records], list(range(len(records))))
        history.complete(operation, 1, "ok", "poll", value=records, end=[PARTITION, len(records)])
        verdict, output = history.check()
        self.assertEqual(verdict, 0, output)
