"""Copies the topic `orders` from the Kafka cluster at SOURCE to the one at TARGET.

usage: mirror_worker.py correct | ignores-errors | no-flush | transactional
"""

import os
import sys

from confluent_kafka import Consumer, Producer

habit = sys.argv[1]
consumer = Consumer(
    {
        "bootstrap.servers": os.environ["SOURCE"],
        "group.id": "mirror",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
settings = {"bootstrap.servers": os.environ["TARGET"], "message.timeout.ms": 30_000}
if habit == "transactional":
    settings["transactional.id"] = "mirror-" + os.environ["INSTANCE"]
producer = Producer(settings)
if habit == "transactional":
    producer.init_transactions(60)
consumer.subscribe(["orders"])
errors = []

while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    if habit == "transactional":
        producer.begin_transaction()
    producer.produce(
        "orders", message.value(), message.key(), on_delivery=lambda error, _: errors.append(error)
    )
    if habit != "no-flush":
        producer.flush()
    if habit == "transactional":
        producer.commit_transaction(60)
    if any(errors) and habit != "ignores-errors":
        sys.exit(1)
    consumer.commit(message, asynchronous=False)
