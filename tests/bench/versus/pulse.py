"""pulse.py BOOTSTRAP TOPIC PARTITIONS: librdkafka, at its defaults, sends a record to each
partition every 10 ms.

A byte on stdin starts a new producer, the next byte ends it. Each acknowledgement is a line on
stdout: the partition, when the record was sent, and when it was acknowledged, in nanoseconds of
CLOCK_MONOTONIC.
"""

import functools
import os
import select
import sys
import time

from confluent_kafka import Producer


def report(sent, error, message):
    if error is None:
        print(message.partition(), sent, time.monotonic_ns(), flush=True)


def produce_until_input(bootstrap, topic, partitions):
    producer = Producer({"bootstrap.servers": bootstrap})
    producer.list_topics(topic)
    while not select.select([sys.stdin], [], [], 0)[0]:
        for partition in range(int(partitions)):
            producer.produce(
                topic,
                bytes(100),
                partition=partition,
                on_delivery=functools.partial(report, time.monotonic_ns()),
            )
        until = time.monotonic() + 0.01
        while time.monotonic() < until:
            producer.poll(0.001)


if __name__ == "__main__":
    while os.read(0, 1):
        produce_until_input(*sys.argv[1:])
        os.read(0, 1)
