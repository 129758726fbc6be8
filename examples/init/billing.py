"""Writes an invoice for each order. It takes its orders in batches, and its consumer commits them
on a timer, whether they are written or not."""

import json
import os
import time

import psycopg2
from confluent_kafka import Consumer

database = psycopg2.connect(os.environ["DATABASE"])
settings = {"bootstrap.servers": os.environ["BROKERS"], "group.id": "billing"}
consumer = Consumer({**settings, "auto.offset.reset": "earliest"})
consumer.subscribe(["orders"])

while True:
    for record in consumer.consume(20, timeout=1.0):
        if record.error():
            continue
        order = json.loads(record.value())
        time.sleep(0.05)  # This stands for the work.
        with database, database.cursor() as cursor:
            cursor.execute(
                "insert into invoices values (%s, %s) on conflict do nothing",
                (order["order_id"], order["cents"]),
            )
