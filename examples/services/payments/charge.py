"""Charges each order through a payment API. The faulty version makes a fresh idempotency key when
it gets an order again."""

import json
import sys
import time
import urllib.request
import uuid

from confluent_kafka import Consumer


def charge(order):
    key = str(uuid.uuid4()) if "--faulty" in sys.argv else order
    body = json.dumps({"order": order, "cents": 995, "requested": time.time()}).encode()
    request = urllib.request.Request("http://payments:8080/charges", body, {"Idempotency-Key": key})

    while True:
        try:
            return urllib.request.urlopen(request, timeout=10).read()
        except OSError as error:
            print("retrying", order, "after", error)
            time.sleep(2)


consumer = Consumer(
    {
        "bootstrap.servers": "kafka:9092",
        "group.id": "payments",
        "auto.offset.reset": "earliest",
        "enable.auto.offset.store": False,
        "auto.commit.interval.ms": 1000,
    }
)
consumer.subscribe(["orders"])
while True:
    record = consumer.poll(1.0)
    if record and not record.error():
        charge(record.value().decode())
        consumer.store_offsets(record)
