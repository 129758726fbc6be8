"""The consumer that the examples in this folder share."""

from confluent_kafka import Consumer

consumer = Consumer(
    {
        "bootstrap.servers": "kafka:9092",
        "group.id": "store",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        # librdkafka 2.16 can stop for good when it drops all brokers to bootstrap again.
        "metadata.recovery.strategy": "none",
    }
)
consumer.subscribe(["orders"])


def batches():
    while True:
        records = [one for one in consumer.consume(20, timeout=2.0) if not one.error()]
        if orders := [one.value().decode(errors="replace") for one in records if one.value()]:
            yield orders


def commit():
    consumer.commit(asynchronous=False)
