"""Starts $IMAGE with the Kafka module of Testcontainers, passes a record, and prints it.

The argument is zookeeper, kraft or partition. The last runs three brokers, and writes the record
while the leader of its partition is cut off."""

import os
import sys

from confluent_kafka import Consumer, Producer
from testcontainers.community.kafka import KafkaContainer


def write(producer, value):
    errors = []
    producer.produce("orders", value, on_delivery=lambda error, _: errors.append(error))
    producer.flush(120)
    assert errors == [None], errors


def leader(producer):
    return producer.list_topics("orders", timeout=60).topics["orders"].partitions[0].leader


def cluster(container, command):
    result = container.exec(f"faultline cluster {command}")
    assert result.exit_code == 0, result.output


def main(mode):
    container = KafkaContainer(os.environ["IMAGE"])
    if mode == "kraft":
        container.with_kraft()
    if mode == "partition":
        container.with_env("FAULTLINE_BROKERS", "3")
    settings = {"bootstrap.servers": container.start().get_bootstrap_server()}

    timeouts = {"socket.timeout.ms": 3000, "request.timeout.ms": 3000}
    producer = Producer(settings | timeouts | {"enable.idempotence": True})
    write(producer, "before")
    if mode == "partition":
        old_leader = leader(producer)
        cluster(container, f"partition {old_leader}")
    write(producer, "hello")
    if mode == "partition":
        assert leader(producer) != old_leader
        cluster(container, "heal")

    consumer = Consumer(settings | {"group.id": "readers", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    first, second = (record.value().decode() for record in consumer.consume(2, timeout=60))
    assert first == "before"
    print(second)


main(sys.argv[1])
