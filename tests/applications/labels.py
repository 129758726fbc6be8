"""A correct consumer for `./dev bench app cost`. It writes a label for each order to a topic, or
with the argument `table` to PostgreSQL, and commits afterwards."""

import sys

from confluent_kafka import Consumer, Producer

KAFKA = {"bootstrap.servers": "localhost:9092"}
GROUP = {"group.id": "labels", "auto.offset.reset": "earliest", "enable.auto.commit": False}


def topic_writer():
    producer = Producer(KAFKA)

    def write(order):
        errors = []
        label = b"label " + (order.value() or b"")
        producer.produce("labels", label, order.key(), on_delivery=lambda e, _: errors.append(e))
        producer.flush()
        if errors != [None]:
            sys.exit(f"the label was not written: {errors}")

    return write


def table_writer():
    import psycopg2

    database = psycopg2.connect("")

    def write(order):
        name = (order.value() or b"").decode(errors="replace")
        with database, database.cursor() as cursor:
            cursor.execute("insert into labels values (%s) on conflict do nothing", [name])

    return write


write_label = table_writer() if "table" in sys.argv else topic_writer()
consumer = Consumer(KAFKA | GROUP)
consumer.subscribe(["orders"])
while True:
    record = consumer.poll(1.0)
    if record is not None and not record.error():
        write_label(record)
        consumer.commit(record, asynchronous=False)
