"""Reads orders in JSON from a topic, and posts each one to $PAYMENTS. With `early` it commits
first."""

import json
import os
import sys
import urllib.request

from confluent_kafka import Consumer

consumer = Consumer(
    {
        "bootstrap.servers": os.environ["BROKERS"],
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe(["shop.orders"])
while True:
    record = consumer.poll(1.0)
    if not record or record.error():
        continue
    if "early" in sys.argv:
        consumer.commit(record, asynchronous=False)
    body = json.dumps(json.loads(record.value())["order"]).encode()
    urllib.request.urlopen(os.environ["PAYMENTS"] + "/v1/charges", body, timeout=10).read()
    consumer.commit(record, asynchronous=False)
