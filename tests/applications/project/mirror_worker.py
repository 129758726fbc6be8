"""Copies the topic FROM of the Kafka cluster at SOURCE to the topic TO of the one at TARGET.

usage: mirror_worker.py HABIT

HABIT is correct, transactional, one-key, binary, reads-both, or one of the mistakes ignores-errors,
no-flush and aborts.
"""

import os
import sys
import time

from confluent_kafka import Consumer, Producer

habit = sys.argv[1]
has_transactions = habit in ("transactional", "aborts")
errors = []


def consumer_at(address):
    settings = {"auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = Consumer({"bootstrap.servers": address, "group.id": "mirror"} | settings)
    consumer.subscribe([os.environ.get("FROM", "orders")])
    return consumer


def send(message):
    key = b"all" if habit == "one-key" else message.key()
    value = b"\0\x1e\n" + message.value() + b"\x1e\xff" if habit == "binary" else message.value()
    topic = os.environ.get("TO", "orders")
    producer.produce(topic, value, key, on_delivery=lambda error, _: errors.append(error))
    if habit != "no-flush":
        producer.flush()


consumer = consumer_at(os.environ["SOURCE"])
other = consumer_at(os.environ["TARGET"]) if habit == "reads-both" else None
settings = {"bootstrap.servers": os.environ["TARGET"], "message.timeout.ms": 30_000}
if has_transactions:
    settings["transactional.id"] = "mirror-" + os.environ["INSTANCE"]
producer = Producer(settings)
if has_transactions:
    producer.init_transactions(60)

while True:
    if other:
        other.poll(0)
    message = consumer.poll(1)
    if message is None or message.error():
        continue

    began = time.monotonic()
    if has_transactions:
        producer.begin_transaction()
    send(message)
    if habit == "aborts" and time.monotonic() - began > 5:
        producer.abort_transaction(60)
    elif has_transactions:
        producer.commit_transaction(60)
    if any(errors) and habit not in ("ignores-errors", "aborts"):
        sys.exit(1)
    consumer.commit(message, asynchronous=False)
