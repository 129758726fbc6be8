"""This consumer prints its records, and polls with a short timeout. After an error it exits with 0,
and is restarted.
It resets a missing position by itself, because the policy `earliest` would also rewind after
OFFSET_OUT_OF_RANGE."""

import os
import sys

from kafka import KafkaConsumer
from kafka.errors import KafkaError, NoOffsetForPartitionError

try:
    consumer = KafkaConsumer(
        "in",
        bootstrap_servers=os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        group_id="published",
        auto_offset_reset="none",
        enable_auto_commit=False,
        isolation_level="read_committed",
    )
    while True:
        try:
            batches = consumer.poll(timeout_ms=500)
        except NoOffsetForPartitionError as missing:
            consumer.seek_to_beginning(*missing.args[0])
            continue
        for batch in batches.values():
            for record in batch:
                print(record.value.decode(), flush=True)
        if batches:
            consumer.commit(timeout_ms=30000)
except KafkaError as error:
    print(repr(error), file=sys.stderr, flush=True)
    os._exit(0)
