"""A member of a consumer group that prints each value and commits by itself. Arguments: CLIENT
BOOTSTRAP TOPIC; CLIENT is also the group's name. SIGTERM makes the member leave the group."""

import contextlib
import os
import signal
import sys

client, bootstrap, topic = sys.argv[1:]
SETTINGS = {
    "bootstrap.servers": bootstrap,
    "auto.offset.reset": "earliest",
    "auto.commit.interval.ms": 100,
    "heartbeat.interval.ms": 100,
    "session.timeout.ms": 4000,
    "reconnect.backoff.max.ms": 200,
}
ended = []
signal.signal(signal.SIGTERM, lambda *_: ended.append(True))


def show(value):
    os.write(1, value + b"\n")


def kcat():
    os.execvp(
        "kcat",
        [
            "kcat",
            "-G",
            client,
            "-E",
            "-q",
            "-u",
            *(f"-X{key}={value}" for key, value in SETTINGS.items()),
            topic,
        ],
    )


def confluent():
    from confluent_kafka import Consumer

    settings = SETTINGS | {
        "group.id": client,
        "partition.assignment.strategy": "cooperative-sticky",
    }
    with contextlib.closing(Consumer(settings)) as consumer:
        consumer.subscribe([topic])
        while not ended:
            if (message := consumer.poll(0.05)) is not None and not message.error():
                show(message.value())


def kafka_python():
    from kafka import KafkaConsumer

    # kafka-python 3.0.13 loses its assignment if a poll times out between JoinGroup and SyncGroup.
    # So its polls are long, and SIGTERM interrupts them.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    settings = {key.replace(".", "_"): value for key, value in SETTINGS.items()}
    with contextlib.closing(
        KafkaConsumer(topic, group_id=client, fetch_max_wait_ms=100, **settings)
    ) as consumer:
        while True:
            for records in consumer.poll(60_000).values():
                for record in records:
                    show(record.value)


{"kcat": kcat, "confluent": confluent, "kafka-python": kafka_python}[client]()
