"""librdkafka_member.py BOOTSTRAP TOPIC: a member with librdkafka's defaults, which prints its
events as Client.java does. Its group has the name of the topic."""

import sys
import time

from confluent_kafka import Consumer

bootstrap, topic = sys.argv[1:]
consumer = Consumer(
    {"bootstrap.servers": bootstrap, "group.id": topic, "auto.offset.reset": "earliest"}
)
consumer.subscribe([topic])
while True:
    record = consumer.poll(0.5)
    if record is not None and not record.error():
        print("read", time.monotonic_ns(), record.partition(), record.value().decode(), flush=True)
