"""Bills orders, and puts those that fail aside. No name says what its channel is for. The
arguments switch its habits on."""

import json
import sys
import urllib.error
import urllib.request

from confluent_kafka import Consumer, Producer

BROKERS = {"bootstrap.servers": "localhost:9092"}
HABITS = sys.argv[1:]
producer = Producer(BROKERS)
consumer = Consumer(BROKERS | {"group.id": "g", "auto.offset.reset": "earliest"})
consumer.subscribe(["orders", "next", "cellar"] if "retries" in HABITS else ["orders"])
billed = set()


def bill(value):
    order = json.loads(value)
    if order["bill"] in billed:
        return
    if "calls" in HABITS:
        urllib.request.urlopen("http://localhost:7000/bills", value)
    producer.produce("failed-payments", value)
    billed.add(order["bill"])


while True:
    record = consumer.poll(1)
    if not record or record.error() or record.topic() == "cellar":
        continue
    try:
        bill(record.value())
    except urllib.error.HTTPError:
        producer.produce("attic", record.value())
    except OSError:
        producer.produce("shed", record.value())
        producer.produce("pager", "the server is down")
    except (KeyError, ValueError) as error:
        if "logs" in HABITS:
            print("ERROR: cannot bill this")
        reason = repr(error).encode() if "explains" in HABITS else b""
        has_attempt_left = "retries" in HABITS and record.topic() == "orders"
        producer.produce("next" if has_attempt_left else "cellar", record.value() + reason)
    producer.flush()
