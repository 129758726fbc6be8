"""Gives each order a price. After a fault it may write an order twice, as at-least-once allows."""

import json
import sys

from confluent_kafka import Consumer, Producer

producer = Producer(
    {"bootstrap.servers": "kafka:9092", "enable.idempotence": True, "message.timeout.ms": 0}
)
consumer = Consumer(
    {
        "bootstrap.servers": "kafka:9092",
        "group.id": "pricing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe(["orders"])

while True:
    record = consumer.poll(1.0)
    if not record or record.error():
        continue

    priced = json.dumps({"order": record.value().decode(), "cents": 995})
    producer.produce(
        "priced", priced, record.key(), on_delivery=lambda error, _: error and sys.exit(str(error))
    )
    producer.flush()
    consumer.commit(record, asynchronous=False)
