"""Each of these programs has a mistake that needs a bad record, a lasting error or a change. usage:
production.py MISTAKE [fixed]"""

import json
import signal
import sys
import threading
import time
import urllib.request

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

MISTAKE = "" if "fixed" in sys.argv else sys.argv[1]
BATCH_SIZE = 1 if "gives-up-late" in sys.argv else 50
CLUSTER = {"bootstrap.servers": "localhost:9092"}
GROUP = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
consumer = Consumer(CLUSTER | GROUP | {"session.timeout.ms": 6000, "max.poll.interval.ms": 400_000})
producer = Producer(CLUSTER | {"on_delivery": lambda error, _: error and sys.exit(str(error))})
stops, seen, calls = [], set(), []
signal.signal(signal.SIGTERM, lambda *_: stops.append(True))


def takes_other_calls():
    try:
        return urllib.request.urlopen("http://payments:8080/ping", b"", timeout=5)
    except OSError:
        return False


def call(record):
    began = time.monotonic()
    while True:
        try:
            return urllib.request.urlopen("http://payments:8080/charges", record.value(), timeout=5)
        except OSError as error:
            status = getattr(error, "code", 0)
            gives_up = {
                "gives-up-late": time.monotonic() - began > 360,
                "drops-unauthorized": status == 401,
                "commits-at-sigterm": stops,
            }
            if MISTAKE == "blames-the-record" and takes_other_calls():
                return None
            if status == 422 and MISTAKE == "drops-after-refusal":
                raise ValueError from error
            if status == 422 or gives_up.get(MISTAKE):
                return None
            if stops:
                sys.exit(0)
            time.sleep(10)


def handle(record):
    order = json.loads(record.value())
    if MISTAKE != "not-idempotent" and order["id"] in seen:
        return
    seen.add(order["id"])
    if "commits-past-retry" in sys.argv:
        calls.append(threading.Thread(target=call, args=[record]))
        calls[-1].start()
        calls[-1].join(1)
    elif "http" in sys.argv:
        call(record)
    else:
        producer.produce("out", json.dumps({"id": order["id"], "cents": order["euros"] * 100}))


def restore():
    """Counts its starts in a topic, and reads that topic back."""
    producer.produce("starts", "one more", partition=0)
    producer.flush()
    reader = Consumer(CLUSTER | GROUP | {"group.id": "unused"})
    reader.assign([TopicPartition("starts", 0, 0)])
    while not reader.poll(1):
        pass
    reader.close()


def handle_batch(records):
    for record in records:
        try:
            handle(record)
        except ValueError, TypeError, KeyError, KafkaException:
            if MISTAKE == "poison-record":
                raise
            if MISTAKE in ("drops-batch", "drops-after-refusal"):
                return


if "restores" in sys.argv:
    restore()
if MISTAKE == "fixed-partitions":
    consumer.assign([TopicPartition("in", index) for index in range(3)])
else:
    consumer.subscribe(["in"])
while not stops:
    if batch := [record for record in consumer.consume(BATCH_SIZE, 0.3) if not record.error()]:
        handle_batch(batch)
        producer.flush()
        # The mistake is to take the end of the last call for the end of the earlier ones.
        if not any(one.is_alive() for one in (calls[-1:] if MISTAKE else calls)):
            consumer.commit(asynchronous=False)
