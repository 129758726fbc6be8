"""Each of these programs causes one verdict or warning that no mistake of copier.py causes. usage:
symptoms.py NAME"""

import itertools
import os
import pathlib
import signal
import socket
import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer

NAME = sys.argv[1]
CLUSTER = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
MARK = pathlib.Path("has-run")
IS_RESTART = MARK.exists()
MARK.touch()


def deliver(producer, value, key=None):
    """Returns the error of the delivery, or None."""
    errors = []
    producer.produce("out", value, key, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0]


def records(consumer):
    """Yields None while no record comes."""

    def from_beginning(_, partitions):
        for partition in partitions:
            partition.offset = OFFSET_BEGINNING
        consumer.assign(partitions)

    consumer.subscribe(["in"], **({"on_assign": from_beginning} if NAME == "rewind" else {}))
    while True:
        record = consumer.poll(1)
        yield None if record is None or record.error() else record


def copy(consumer, producer):
    commits, last_offsets = True, {}
    for record in filter(None, records(consumer)):
        number = int(record.value()[-3:])
        if NAME == "poison-record":
            print(1 // (number - 50))
        if NAME == "filter" and number % 4:
            continue
        follows_gap = record.offset() > last_offsets.get(record.partition(), -1) + 1
        last_offsets[record.partition()] = record.offset()
        if NAME == "skip-after-gap" and follows_gap:
            continue

        while error := deliver(producer, record.value(), record.key()):
            if NAME == "stopped-commits":
                commits = False
            elif NAME == "stall":
                time.sleep(10**6)
            else:
                sys.exit(str(error) if NAME == "crash" else 0)
        if commits:
            consumer.commit(record, asynchronous=False)


def copy_in_batches(consumer, producer, size, seconds):
    held, since = [], None
    for record in records(consumer):
        if record is not None:
            held.append(record)
            since = since or time.monotonic()
        if len(held) == size or (held and time.monotonic() - since >= seconds):
            if any(deliver(producer, one.value(), one.key()) for one in held):
                sys.exit(1)
            consumer.commit(asynchronous=False)
            held, since = [], None


def copy_some(consumer, producer):
    """Exits after 50 records, and expects to be started again."""
    for record in itertools.islice(filter(None, records(consumer)), 50):
        if deliver(producer, record.value(), record.key()):
            sys.exit(1)
        consumer.commit(record, asynchronous=False)
    consumer.close()


def copy_carelessly(consumer, producer):
    """Commits although an output may still be on its way."""
    for record in filter(None, records(consumer)):
        results = []
        if NAME == "unchecked-topic":
            producer.produce("audit", record.value(), record.key())
        producer.produce(
            "out", record.value(), record.key(), on_delivery=lambda error, _: results.append(error)
        )
        if NAME == "flush-timeout":
            producer.flush(30)
        while NAME == "unchecked-topic" and not results:
            producer.poll(1)
        if any(results):
            sys.exit(1)
        consumer.commit(record, asynchronous=False)


def retry_late(producer):
    """A record whose send has failed goes to the end of the queue."""
    queue = [f"record-{number}" for number in range(20)]
    for value in queue:
        if deliver(producer, value, "key"):
            queue.append(value)
        else:
            print("confirmed", value)


def observe(producer):
    """Prints what it can tell of the cluster."""
    print("my file is there" if IS_RESTART else "my file is gone")
    for number in range(10**6):
        try:
            socket.gethostbyname("broker-0")
            leaders = sorted(
                one.leader
                for one in producer.list_topics("out", 2).topics["out"].partitions.values()
            )
            print(f"leaders {leaders} of {len(leaders)} partitions")
            print(deliver(producer, str(number)) or f"confirmed {number}")
        except socket.gaierror:
            print("no address")
        except KafkaException as error:
            print(error)
        time.sleep(0.2)


def main():
    if NAME == "hang":
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
    if NAME == "standstill" and IS_RESTART:
        time.sleep(200)

    gives_up = NAME in ("crash", "stall", "stopped-commits", "late-retry", "exit-zero")
    is_careless = NAME in ("flush-timeout", "unchecked-topic")
    producer = Producer(
        CLUSTER
        | {
            "message.timeout.ms": 0 if is_careless else 5000,
            "retries": 0 if gives_up else 1000,
            "throttle_cb": lambda event: print("throttled for", event.throttle_time),
        }
        # By default librdkafka refuses a topic for 30 s once it was missing. The observer would
        # send nothing during the next fault.
        | ({"topic.metadata.propagation.max.ms": 1000} if NAME == "observer" else {})
    )
    if NAME == "late-retry":
        return retry_late(producer)
    if NAME == "observer":
        return observe(producer)

    consumer = Consumer(
        CLUSTER
        | {
            "group.id": "symptoms",
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            "session.timeout.ms": 6000,
        }
    )
    batches = {"slow-flush": (25, 120), "never-flush": (25, 10**6), "one-batch": (120, 10**6)}
    if NAME in batches:
        return copy_in_batches(consumer, producer, *batches[NAME])
    if is_careless:
        return copy_carelessly(consumer, producer)
    return copy_some(consumer, producer) if NAME == "exit-after-some" else copy(consumer, producer)


main()
