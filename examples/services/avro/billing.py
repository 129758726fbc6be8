"""Turns orders in Avro into invoices in Avro. An order that it cannot process goes to a dead-letter
topic.

The faulty version does not wait until the brokers have a dead letter. Both need
`pip install 'confluent-kafka[avro]'`.
"""

import json
import os
import sys
import uuid

from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

FIELDS = [
    {"name": "id", "type": "string"},
    {"name": "order", "type": "string"},
    {"name": "cents", "type": "long"},
]
registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]})
decode = AvroDeserializer(registry)
encode = AvroSerializer(
    registry, json.dumps({"type": "record", "name": "Invoice", "fields": FIELDS})
)

producer = Producer(
    {"bootstrap.servers": "localhost:29092", "enable.idempotence": True, "message.timeout.ms": 0}
)
consumer = Consumer(
    {
        "bootstrap.servers": "localhost:29092",
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)


def invoice_for(value):
    order = decode(value, SerializationContext("orders", MessageField.VALUE))
    if order["cents"] < 0:
        raise ValueError("the amount is negative")

    invoice = {"id": str(uuid.uuid4()), "order": order["id"], "cents": order["cents"]}
    return encode(invoice, SerializationContext("invoices", MessageField.VALUE))


consumer.subscribe(["orders"])
while True:
    record = consumer.poll(1.0)
    if not record or record.error():
        continue

    try:
        topic, value = "invoices", invoice_for(record.value())
    except Exception as error:
        print("dead letter:", error)
        topic, value = "rejected", record.value()

    producer.produce(topic, value, on_delivery=lambda error, _: error and sys.exit(str(error)))
    if topic == "invoices" or "--faulty" not in sys.argv:
        producer.flush()
    consumer.commit(record, asynchronous=False)
