"""Programs whose timers no baseline shows, or whose baselines differ. usage: timers.py NAME"""

import json
import os
import pathlib
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

NAME = sys.argv[1]
CLUSTER = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
SWEEP_AFTER = 3600
STARTED = time.monotonic()


paused_until = None


def fail_if_strict(reason):
    global paused_until
    if NAME == "cautious" and paused_until is None:
        paused_until = time.monotonic() + 410  # `broker-down` lasts about 400 s.
    if NAME == "strict" and time.monotonic() - STARTED > 100:  # The test's fault is over by then.
        sys.exit(str(reason))


consumer = Consumer(
    CLUSTER
    | {
        "group.id": "timers",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        "session.timeout.ms": 6_000,
        "max.poll.interval.ms": 30_000,
        "error_cb": fail_if_strict,
    }
)
producer = Producer(CLUSTER | {"enable.idempotence": True, "error_cb": fail_if_strict})


def send(value, key=None):
    key = key if NAME == "signed" else value
    producer.produce("out", value, key, on_delivery=lambda error, _: error and sys.exit(1))
    producer.flush()


def polled(count=1):
    if paused_until and time.monotonic() < paused_until:
        consumer.pause(consumer.assignment())
    elif paused_until:
        consumer.resume(consumer.assignment())
    return [record for record in consumer.consume(count, 0.5) if not record.error()]


def sweep():
    """Each record has a file, which is emptied after the send. Old files are sent again."""
    folder = pathlib.Path("outbox")
    folder.mkdir(exist_ok=True)
    next_sweep = 0

    def send_file(file):
        send(file.name.encode())
        file.write_text("")

    while True:
        for record in polled():
            file = folder / record.value().decode()
            if not file.exists():
                pathlib.Path("next").write_text(str(time.time()))
                pathlib.Path("next").rename(file)
                send_file(file)
            consumer.commit(record, asynchronous=False)

        if time.monotonic() > next_sweep:
            next_sweep = time.monotonic() + SWEEP_AFTER / 4
            for file in sorted(folder.iterdir()):
                if float(file.read_text() or "inf") < time.time() - SWEEP_AFTER:
                    send_file(file)


def copy():
    mark = pathlib.Path("has-run")
    if NAME == "greeting" and mark.exists():
        send(b"hello: again")
    mark.touch()
    while True:
        batch = polled(10)
        for record in batch:
            if NAME == "drop-rest" and record.value().endswith(b"3"):
                break
            signed = json.dumps({"id": record.value().decode(), "pid": os.getpid()})
            send(signed if NAME == "signed" else record.value(), record.key())
        try:
            if batch:
                consumer.commit(asynchronous=False)
        except KafkaException:
            # The outage may have ended its session. A restart would forget the pause.
            if NAME != "cautious":
                raise


if NAME == "one-partition":
    consumer.assign([TopicPartition("in", 0)])
else:
    consumer.subscribe(["in"], on_lost=lambda *_: fail_if_strict("the partitions are gone"))
sweep() if NAME in ("sweeper", "strict") else copy()
