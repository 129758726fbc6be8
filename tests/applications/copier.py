"""Copies topic `in` to topic `out`, or to its standard output. usage: copier.py MISTAKE [fixed]

Each function has one of the known mistakes of Kafka applications (docs/reference/mistakes.md).
With `fixed` it is its fixed version. Any error that is not handled ends the process, which is then
started again.
"""

import os
import signal
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

FIXED = sys.argv[2:] == ["fixed"]
CLUSTER = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
TRANSACTIONAL = {"transactional.id": os.environ["INSTANCE"], "message.timeout.ms": 3000}


def subscribed(settings=None):
    usual = {
        "group.id": "copier",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        "session.timeout.ms": 6000,
    }
    consumer = Consumer(CLUSTER | usual | (settings or {}))
    consumer.subscribe(["in"])
    return consumer


def batches(consumer, size=5):
    while True:
        if batch := [record for record in consumer.consume(size, 0.25) if not record.error()]:
            yield batch


def ends_of(batch):
    return [
        TopicPartition("in", *end)
        for end in {record.partition(): record.offset() + 1 for record in batch}.items()
    ]


def commit(consumer, batch):
    consumer.commit(offsets=ends_of(batch), asynchronous=False)


def die_of(error, _):
    if error:
        os._exit(1)


def send(producer, batch, on_delivery=die_of):
    for record in batch:
        producer.produce("out", record.value(), record.key(), on_delivery=on_delivery)


def process(record, seconds=0.05):
    time.sleep(seconds)
    os.write(1, b"processed %s\n" % record.value())  # print() would mix the lines of threads


def copy(consumer, settings, flushes=True, on_delivery=die_of):
    producer = Producer(CLUSTER | settings)
    for batch in batches(consumer):
        send(producer, batch, on_delivery)
        producer.flush() if flushes else producer.poll(0)
        try:
            commit(consumer, batch)
        except KafkaException:
            pass  # the next commit covers it, or the next owner reads the batch again


def copy_in_transactions(holds_offsets=True, rewinds=True, isolation="read_committed"):
    consumer, producer = (
        subscribed({"isolation.level": isolation}),
        Producer(CLUSTER | TRANSACTIONAL),
    )
    producer.init_transactions()
    for batch in batches(consumer):
        try:
            producer.begin_transaction()
            send(producer, batch, lambda *_: None)
            if holds_offsets:
                producer.send_offsets_to_transaction(
                    ends_of(batch), consumer.consumer_group_metadata()
                )
            producer.commit_transaction()
        except KafkaException as failure:
            if rewinds or not failure.args[0].txn_requires_abort():
                os._exit(1)
            producer.abort_transaction()
        if not holds_offsets:
            commit(consumer, batch)


def commit_before_processing():
    consumer = subscribed({"enable.auto.commit": not FIXED, "auto.commit.interval.ms": 100})
    for batch in batches(consumer):
        for record in batch:
            process(record)
        if FIXED:
            commit(consumer, batch)


def no_flush():
    copy(subscribed(), {"linger.ms": 50}, flushes=FIXED)


def auto_commit():
    """The library commits every 5 s, as it does by default."""
    consumer, producer = subscribed({"enable.auto.commit": not FIXED}), Producer(CLUSTER)
    for batch in batches(consumer, 1):
        time.sleep(0.02)
        send(producer, batch)
        producer.flush()
        if FIXED:
            commit(consumer, batch)


def read_uncommitted():
    copy_in_transactions(isolation="read_committed" if FIXED else "read_uncommitted")


def delivery_error_ignored():
    copy(
        subscribed(), {"message.timeout.ms": 3000}, on_delivery=die_of if FIXED else lambda *_: None
    )


def acks_not_all():
    copy(subscribed(), {"acks": "all" if FIXED else 1})


def retry_without_idempotence():
    copy(subscribed(), {"enable.idempotence": FIXED})


def offsets_outside_transaction():
    copy_in_transactions(holds_offsets=FIXED)


def commit_past_unfinished_work():
    consumer = subscribed()
    for batch in batches(consumer):
        # One record is slow. A later one of its partition overtakes it, or this would look like a
        # commit before all work.
        slow = next(
            (one for one, later in zip(batch, batch[1:]) if one.partition() == later.partition()),
            None,
        )
        workers = [
            threading.Thread(target=process, args=(record, 0.2 if record is slow else 0.01))
            for record in batch
        ]
        for worker in workers:
            worker.start()
        for worker, record in zip(workers, batch):
            if FIXED or record is not slow:
                worker.join()
        commit(consumer, batch)


def work_after_revoke():
    copy_in_transactions() if FIXED else copy(subscribed(), {"enable.idempotence": True})


def reset_to_latest():
    copy(subscribed({"auto.offset.reset": "earliest" if FIXED else "latest"}), {})


def commit_on_close():
    consumer = subscribed({"enable.auto.commit": not FIXED, "auto.commit.interval.ms": 600000})
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    try:
        for batch in batches(consumer):
            for record in batch:
                process(record)
            commit(consumer, batch)
    finally:
        consumer.close()


def abort_without_rewind():
    copy_in_transactions(rewinds=FIXED)


def poll_interval_exceeded():
    consumer = subscribed({"max.poll.interval.ms": 6000})
    # With a backlog, one batch is more work than fits between two polls.
    for batch in batches(consumer, 5 if FIXED else 100):
        for record in batch:
            process(record, 0.4)
        commit(consumer, batch)


globals()[sys.argv[1].replace("-", "_")]()
