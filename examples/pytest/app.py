"""Turns each order into an invoice. It has one mistake."""

import os
import sys

from confluent_kafka import Consumer, Producer

kafka = {"bootstrap.servers": os.environ.get("KAFKA_BOOTSTRAP_SERVERS", "localhost:9092")}
consumer = Consumer(
    kafka | {"group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
producer = Producer(
    kafka | {"on_delivery": lambda error, _: error and sys.exit(f"not delivered: {error}")}
)
consumer.subscribe(["orders"])

while True:
    order = consumer.poll(1.0)
    if order is None or order.error():
        continue
    producer.produce("invoices", b"invoice for " + order.value(), order.key())
    producer.poll(0)
    consumer.commit(order, asynchronous=False)
    print("billed", order.value().decode())
