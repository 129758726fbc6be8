"""Makes an invoice for each order in Kafka, and books the payments that come over HTTP."""

import json
import threading
import time

import psycopg2
from common import KAFKA, MISTAKE, log, serve, transaction
from confluent_kafka import Consumer, KafkaException


def book(payment):
    with transaction() as db:
        db.execute("insert into payments values (%(id)s) on conflict do nothing", payment)
        if db.rowcount == 0:
            return 200  # The client has repeated its request.
        if MISTAKE == "half-done":
            db.connection.commit()
        if MISTAKE != "early-event":
            # The payment may have overtaken its order.
            db.execute("insert into invoices values (%(id)s) on conflict do nothing", payment)
        db.execute("update invoices set paid = paid + %(amount)s where id = %(id)s", payment)
    return 200


def bill(order):
    while True:
        try:
            with transaction() as db:
                return db.execute(
                    "insert into invoices values (%(id)s, %(price)s) "
                    "on conflict (id) do update set price = excluded.price",
                    order,
                )
        except psycopg2.Error as error:
            log(error)
            time.sleep(5)


threading.Thread(target=serve, args=(book,), daemon=True).start()
consumer = Consumer(
    KAFKA | {"group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(10)
    if message is None or message.error():
        continue
    bill(json.loads(message.value()))
    try:
        consumer.commit(message, asynchronous=False)
    except KafkaException as error:
        log(error)
