"""This kafka-python consumer prints its records. The library commits those that it has returned."""

import os

from kafka import KafkaConsumer

consumer = KafkaConsumer(
    "in",
    bootstrap_servers=os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    group_id="published",
    auto_offset_reset="earliest",
)
for record in consumer:
    print((record.value or b"").decode(errors="replace"), flush=True)
