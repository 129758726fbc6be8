"""The workloads of ../README.md that test the broker."""

import faulthandler
import itertools
import os
import sys
import time
from collections.abc import Iterator

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

CLUSTER = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "log_level": 3}
# Small batches keep several in flight, and a short timeout makes the library send batches again
# that a broker has stored.
PRODUCER = CLUSTER | {
    "enable.idempotence": True,
    "batch.num.messages": 1,
    "request.timeout.ms": 10_000,
}
# A JoinGroup whose coordinator has lost power waits for max.poll.interval.ms, and its default is
# longer than a run.
CONSUMER = CLUSTER | {
    "group.id": "copiers",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "max.poll.interval.ms": 50_000,
}
# send_offsets_to_transaction() can hang for ever, whatever its timeout, after the group's
# coordinator has restarted (librdkafka's issues 5511 and 5456). So a round that takes longer than
# this ends the process.
ROUND_SECONDS = 45


def end_on_failure(error: KafkaError | None, _: Message) -> None:
    if error:
        sys.exit(f"not delivered: {error}")


def idempotent() -> None:
    producer = Producer(PRODUCER | {"message.timeout.ms": 0, "on_delivery": end_on_failure})
    for number in range(900):
        producer.produce("out", f"record-{number}", f"key-{number % 8}")
        if number % 6 == 5:
            producer.poll(0)
            time.sleep(0.3)
    producer.flush()


def rounds(consumer: Consumer) -> Iterator[tuple[list[Message], list[TopicPartition]]]:
    """Yields a few records of partitions that the consumer still has, and the offsets after
    them."""
    records: list[Message] = []

    def forget(_: Consumer, partitions: list[TopicPartition]) -> None:
        gone = {each.partition for each in partitions}
        records[:] = [record for record in records if record.partition() not in gone]

    consumer.subscribe(["in"], on_revoke=forget, on_lost=forget)
    while True:
        record = consumer.poll(0 if records else 1)
        if record and (error := record.error()) and error.fatal():
            sys.exit(f"the consumer has failed: {error}")
        if record and not record.error():
            records.append(record)
        if records and (not record or len(records) == 5):
            ends = {each.partition() or 0: (each.offset() or 0) + 1 for each in records}
            faulthandler.dump_traceback_later(ROUND_SECONDS, exit=True)
            yield records, [TopicPartition("in", partition, end) for partition, end in ends.items()]
            faulthandler.cancel_dump_traceback_later()
            records.clear()
            time.sleep(0.3)


def transactional() -> None:
    producer = Producer(PRODUCER | {"transactional.id": os.environ["INSTANCE"]})
    producer.init_transactions()
    consumer = Consumer(CONSUMER)
    numbers = itertools.count(1)
    for records, offsets in rounds(consumer):
        member = consumer.consumer_group_metadata()
        for number in numbers:
            producer.begin_transaction()
            for record in records:
                producer.produce("out", record.value(), record.key())
            producer.send_offsets_to_transaction(offsets, member)
            if number % 5 != 0:
                break
            producer.flush()
            producer.abort_transaction()
        producer.commit_transaction()


def group() -> None:
    producer = Producer(PRODUCER | {"message.timeout.ms": 0, "on_delivery": end_on_failure})
    consumer = Consumer(CONSUMER | {"group.protocol": "consumer"})
    for records, offsets in rounds(consumer):
        for record in records:
            producer.produce("out", record.value(), record.key())
        producer.flush()
        consumer.commit(offsets=offsets, asynchronous=False)


def run(workload: str) -> None:
    try:
        {"idempotent": idempotent, "transactional": transactional, "group": group}[workload]()
    except (KafkaException, SystemExit) as failure:
        print(failure, flush=True)
        os._exit(1)  # the destructors of the clients would wait for the brokers
