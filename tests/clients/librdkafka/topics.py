"""Knows whether `in` and `out` are still the topics that the process began with. A run may delete
a topic and create it again, and then no promise about its offsets holds."""

import functools
import os
import threading
import time

from calls import Client, broken
from confluent_kafka import KafkaException, TopicCollection
from confluent_kafka.admin import AdminClient

_doubted: set[str] = set()


def present_ids() -> str:
    config: dict[str, str | int | float | bool] = {
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        "client.id": "topic-ids",
        "log_level": 0,
    }
    while True:
        try:
            with AdminClient(config) as admin:
                topics = admin.describe_topics(TopicCollection(["in", "out"]), request_timeout=2)
                return ".".join(str(topics[name].result().topic_id)[:6] for name in ("in", "out"))
        except KafkaException:
            time.sleep(0.5)


first_ids = functools.cache(present_ids)


def expect_of_log(client: Client, holds: bool, promise: str, text: str) -> None:
    def report() -> None:
        if present_ids() == first_ids():
            broken(client.name, promise, text)

    if not holds and promise not in _doubted:
        _doubted.add(promise)
        threading.Thread(target=report).start()
