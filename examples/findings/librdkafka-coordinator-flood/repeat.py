"""Shows that a long coordinator.query.interval.ms makes an idle consumer flood its broker."""

import json
import sys
import time
from pathlib import Path

from confluent_kafka import Consumer, libversion

sys.path.append(str(Path(__file__).parents[1]))
import real_kafka  # type: ignore[import-not-found]

SECONDS = 10


def count_look_ups(servers: str, interval_ms: int) -> int:
    reports: list[str] = []
    consumer = Consumer(
        {
            "bootstrap.servers": servers,
            "group.id": "g",
            "coordinator.query.interval.ms": interval_ms,
            "statistics.interval.ms": 1000,
            "stats_cb": reports.append,
        }
    )
    end = time.monotonic() + SECONDS
    while time.monotonic() < end:
        consumer.poll(0.5)
    consumer.close()
    brokers = json.loads(reports[-1])["brokers"].values()
    return sum(broker["req"].get("FindCoordinator", 0) for broker in brokers)


with real_kafka.cluster(brokers=1) as kafka:
    count_look_ups(kafka.servers, 600_000)  # Kafka creates the topic of the offsets.
    for interval in (2_147_483, 2_147_484, 3_600_000):
        count = count_look_ups(kafka.servers, interval)
        print(f"librdkafka {libversion()[0]}, {interval} ms: {count} requests in {SECONDS} s")
