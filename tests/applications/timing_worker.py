"""The programs of test_timing.py. usage: timing_worker.py FUNCTION faulty|fixed"""

import concurrent.futures
import contextlib
import os
import signal
import sys
import time
import urllib.request

import confluent_kafka

IS_FIXED = sys.argv[2] == "fixed"
KAFKA = {"bootstrap.servers": "localhost:9092"}
GROUP = {"group.id": "g", "auto.offset.reset": "earliest", "session.timeout.ms": 10_000}


def subscribe(strategy="range", **callbacks):
    settings = {"enable.auto.commit": False, "partition.assignment.strategy": strategy}
    consumer = confluent_kafka.Consumer(KAFKA | GROUP | settings)
    consumer.subscribe(["in"], **callbacks)
    return consumer


def poll(consumer):
    return [one for one in consumer.consume(20, 0.2) if not one.error()]


def batches(is_stopped=lambda: False):
    """Commits each batch when the next one is asked for."""
    consumer = subscribe()
    while not is_stopped():
        if records := poll(consumer):
            yield records
            with contextlib.suppress(confluent_kafka.KafkaException):
                consumer.commit(asynchronous=False)


def charge(body, headers=()):
    urllib.request.urlopen(urllib.request.Request("http://pay:80/charges", body, dict(headers)))


def pipelines():
    """A prompt error is retried before the next record is sent."""
    settings = {"enable.idempotence": IS_FIXED, "linger.ms": 0, "retry.backoff.ms": 1}
    producer = confluent_kafka.Producer(KAFKA | settings)
    for number in range(12):
        producer.produce("out", f"payment-{number}", "account")
        time.sleep(1.2)
    producer.flush()


def awaits_last():
    pool = concurrent.futures.ThreadPoolExecutor(4)
    for records in batches():
        calls = []
        for record in records:
            calls.append(pool.submit(charge, record.value()))
            time.sleep(0.02)
        for call in calls:
            if IS_FIXED or call.done() or call is calls[-1]:
                call.result()


def claims(idle_ms=100_000):
    import redis

    store, name = (
        redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=None),
        os.environ["INSTANCE"],
    )
    try:
        store.xgroup_create("in", "g", "0", mkstream=True)
    except redis.ResponseError:
        pass
    while True:
        entries = store.xautoclaim("in", "g", name, idle_ms)[1]
        for _, new in store.xreadgroup("g", name, {"in": ">"}, count=1, block=10_000):
            entries += new
        for entry, fields in entries:
            charge(b" ".join(fields.values()), {"Idempotency-Key": entry} if IS_FIXED else {})
            store.xack("in", "g", entry)


def claims_tomorrow():
    claims(86_400_000)


def stops():
    signals = []
    if IS_FIXED:
        signal.signal(signal.SIGTERM, lambda *_: signals.append(1))
    for records in batches(lambda: signals):
        for record in records:
            charge(record.value())


def commits_on_revoke():
    """Each order is pending at first, and is paid when a slow timer fires."""
    held = []

    def finish(pays):
        for record in held * pays:
            print(record.value().decode(), "paid")
        if held:
            consumer.commit(asynchronous=False)
        held.clear()

    consumer, due = subscribe("cooperative-sticky", on_revoke=lambda *_: finish(IS_FIXED)), 0
    while True:
        if (record := consumer.poll(1)) and not record.error():
            print(record.value().decode(), "pending")
            due = due if held else time.monotonic() + 70
            held.append(record)
        if time.monotonic() > due:
            finish(True)


def skips_old_offsets():
    highest = {}
    for records in batches():
        for record in records:
            if IS_FIXED or record.offset() > highest.get(record.partition(), -1):
                highest[record.partition()] = record.offset()
                print(record.value().decode())


def ignores_epochs():
    """It speaks the protocol of Kafka 2.0, which is from before KIP-320."""
    import kafka

    settings = {"auto_offset_reset": "none", "enable_auto_commit": False, "group_id": "g"}
    consumer = kafka.KafkaConsumer("in", api_version=(2, 0), **settings)
    while True:
        try:
            for records in (found := consumer.poll(500)).values():
                print(*(record.value.decode() for record in records), sep="\n", flush=True)
            if found:
                consumer.commit()
        except kafka.errors.NoOffsetForPartitionError:
            for partition in consumer.assignment():
                consumer.seek(partition, consumer.committed(partition) or 0)
        except kafka.errors.OffsetOutOfRangeError:
            time.sleep(1)  # Until the log has grown to its position.


globals()[sys.argv[1]]()
