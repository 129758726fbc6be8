"""A member of a share group. Each argument is a habit, and without any the program is correct.

It reads the topic `in`. It writes to the topic `out`, or with `calls` to a mock server.
"""

import os
import sys
import time
import urllib.request

from confluent_kafka import AcknowledgeType, Producer, ShareConsumer, admin

HABITS = set(sys.argv[1:])
BROKERS = {"bootstrap.servers": "localhost:9092"}
MODE = "implicit" if "implicit" in HABITS else "explicit"


def write(value):
    if "calls" in HABITS:
        return urllib.request.urlopen("http://api:80/invoices", value, timeout=10).close()
    errors = []
    producer.produce("out", value, on_delivery=lambda error, _: errors.append(error))
    if "no-flush" not in HABITS:
        producer.flush()
    if any(errors):
        raise OSError(errors[0])


def handle(value):
    if "crashes" in HABITS and not (value or b"").startswith(b"record-"):
        sys.exit("a bad record")
    while value and len(value) < 1000:
        try:
            write(value)
            return AcknowledgeType.ACCEPT
        except OSError:
            if "forks" in HABITS:
                os._exit(1)
            if HABITS & {"releases", "rejects"}:
                return AcknowledgeType.RELEASE if "releases" in HABITS else AcknowledgeType.REJECT
            time.sleep(1)
    return AcknowledgeType.REJECT


if "latest" in HABITS:
    client = admin.AdminClient(BROKERS)
    operation = admin.AlterConfigOpType.SET
    entry = admin.ConfigEntry("share.auto.offset.reset", "latest", incremental_operation=operation)
    group = admin.ConfigResource("group", "workers", incremental_configs=[entry])
    client.incremental_alter_configs([group])[group].result()

# A parent outlives the child that does the work, and starts another one.
while "forks" in HABITS and os.fork():
    os.wait()
    time.sleep(2)

linger = 200 if "no-flush" in HABITS else 0
producer = Producer(BROKERS | {"enable.idempotence": True, "linger.ms": linger})
consumer = ShareConsumer(BROKERS | {"group.id": "workers", "share.acknowledgement.mode": MODE})
consumer.subscribe(["in"])
while True:
    messages = consumer.poll(1)
    if "early" in HABITS:
        consumer.commit_sync()
    for message in messages:
        outcome = handle(message.value())
        if MODE == "explicit":
            consumer.acknowledge(message, outcome)
    if MODE == "explicit" and messages:
        consumer.commit_sync()
