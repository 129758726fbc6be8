"""A member of a share group, with confluent-kafka. tests/ecosystem/share_groups.py describes the
arguments and the output."""

import sys

from confluent_kafka import AcknowledgeType, ShareConsumer


def decide(value, count):
    if value.startswith("poison") or (value.startswith("retry") and count == 1):
        return AcknowledgeType.RELEASE
    return AcknowledgeType.REJECT if value.startswith("bad") else AcknowledgeType.ACCEPT


addresses, topic = sys.argv[1:]
consumer = ShareConsumer(
    {"bootstrap.servers": addresses, "group.id": topic, "share.acknowledgement.mode": "explicit"}
)
consumer.subscribe([topic])
while True:
    for message in consumer.poll(0.5):
        delivery = message.value().decode(), message.delivery_count()
        print(*delivery, flush=True)
        consumer.acknowledge(message, decide(*delivery))
    consumer.commit_sync()
