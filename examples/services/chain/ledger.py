"""Books each priced order once. The faulty version identifies a record by its offset, so it treats
a duplicate as a new order."""

import json
import sys

import psycopg2
from confluent_kafka import Consumer

database = psycopg2.connect("")
consumer = Consumer(
    {
        "bootstrap.servers": "kafka:9092",
        "group.id": "ledger",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe(["priced"])

while True:
    record = consumer.poll(1.0)
    if not record or record.error():
        continue

    priced = json.loads(record.value())
    key = f"{record.partition()}/{record.offset()}" if "--faulty" in sys.argv else priced["order"]
    with database, database.cursor() as cursor:
        cursor.execute(
            "insert into ledger values (%s, %s, %s) on conflict do nothing",
            [key, priced["order"], priced["cents"]],
        )
    consumer.commit(record, asynchronous=False)
