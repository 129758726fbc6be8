"""These programs use librdkafka through confluent-kafka. The argument chooses one.
Exit status 1 is the symptom of a bug. After any other error a program exits with 0, and a consumer
is then restarted."""

import os
import signal
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

BROKERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
GROUP = {
    **BROKERS,
    "group.id": "published",
    "auto.offset.reset": "earliest",
    "session.timeout.ms": 10000,
}
COOPERATIVE = {"partition.assignment.strategy": "cooperative-sticky"}
# The consumer recovers from these errors by itself.
TRANSIENT = (
    KafkaError.UNKNOWN_TOPIC_OR_PART,
    KafkaError._UNKNOWN_TOPIC,
    KafkaError._UNKNOWN_PARTITION,
    KafkaError._TRANSPORT,
    KafkaError._RESOLVE,
    KafkaError._MAX_POLL_EXCEEDED,
    KafkaError.FENCED_LEADER_EPOCH,
    KafkaError.UNKNOWN_LEADER_EPOCH,
)


def leave(error, is_symptom=False):
    print(error, file=sys.stderr, flush=True)
    os._exit(int(is_symptom))


def subscribe(settings, **callbacks):
    consumer = Consumer(
        {**GROUP, "enable.auto.offset.store": False, "auto.commit.interval.ms": 1000, **settings}
    )
    consumer.subscribe(["in"], **callbacks)
    return consumer


def handle(consumer, message, is_symptom=lambda error: False):
    if message is None:
        return
    if not message.error():
        print(message.value().decode(), flush=True)
        consumer.store_offsets(message)
    elif message.error().code() not in TRANSIENT:
        leave(message.error(), is_symptom(message.error()))


def consume(consumer, **symptom):
    while True:
        handle(consumer, consumer.poll(1), **symptom)


def plain():
    consume(subscribe({}))


def frequent_metadata():
    consume(subscribe({"topic.metadata.refresh.interval.ms": 2000}))


def no_reset():
    """The client reports each reset of its position as an error. Only OFFSET_OUT_OF_RANGE is a
    valid reason for one."""

    def start_at_zero(consumer, partitions):
        partitions = consumer.committed(partitions, timeout=30)
        for partition in partitions:
            if partition.error:
                leave(partition.error)
            partition.offset = max(partition.offset, 0)
        consumer.assign(partitions)

    consume(
        subscribe({"auto.offset.reset": "error"}, on_assign=start_at_zero),
        is_symptom=lambda error: (
            error.code() == KafkaError._AUTO_OFFSET_RESET and "out of range" not in error.str()
        ),
    )


def static_member(commit_interval_ms):
    """The group has no other member. The symptom is that this member is fenced after it has lost
    its assignment."""
    lost = threading.Event()
    settings = {
        **COOPERATIVE,
        "group.instance.id": os.environ["INSTANCE"],
        "auto.commit.interval.ms": commit_interval_ms,
    }
    consume(
        subscribe(settings, on_lost=lambda *_: lost.set()),
        is_symptom=lambda error: lost.is_set() and "fenced" in error.str(),
    )


def close():
    """The program sleeps when it is idle, so an assignment can arrive between its last poll and
    close()."""
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    consumer = subscribe({**COOPERATIVE, "socket.timeout.ms": 5000})
    while not stopping.is_set():
        message = consumer.poll(0)
        handle(consumer, message)
        if message is None:
            time.sleep(0.5)
    consumer.close()


def transactions():
    """Each record is a Produce of its own. The first record is acknowledged, and then the others
    are in flight together."""
    producer = Producer(
        {**BROKERS, "transactional.id": "published", "linger.ms": 0, "batch.num.messages": 1}
    )
    producer.init_transactions(60)
    for transaction in range(10):
        values = [f"record-{transaction}-{index}" for index in range(5)]
        producer.begin_transaction()
        for value in values:
            producer.produce("out", value, "key")
            if value == values[0]:
                producer.flush(60)
        producer.commit_transaction(60)
        for value in values:
            print("confirmed", value, flush=True)
        time.sleep(0.5)


PROGRAMS = {
    "plain": plain,
    "frequent-metadata": frequent_metadata,
    "no-reset": no_reset,
    "close": close,
    "transactions": transactions,
    "static-member": lambda: static_member(1000),
    "static-member-without-timer": lambda: static_member(86_400_000),
}
try:
    PROGRAMS[sys.argv[1]]()
except (KafkaError, KafkaException, SystemError) as failure:
    leave(failure)
