"""Writes and reads a topic with aiokafka. tests/ecosystem/clients.py describes the arguments."""

import asyncio
import sys
from pathlib import Path

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer


async def write(addresses, topic, file, transactional_id=None):
    async with AIOKafkaProducer(
        bootstrap_servers=addresses, enable_idempotence=True, transactional_id=transactional_id
    ) as producer:
        endings = {b"commit": producer.commit_transaction, b"abort": producer.abort_transaction}
        in_transaction = False
        for line in Path(file).read_bytes().splitlines():
            if line in endings:
                await endings[line]()
                in_transaction = False
                continue
            if transactional_id and not in_transaction:
                await producer.begin_transaction()
                in_transaction = True
            key, _, value = line.partition(b" ")
            await producer.send_and_wait(topic, value or None, key)


async def read(addresses, topic):
    async with AIOKafkaConsumer(
        topic,
        bootstrap_servers=addresses,
        group_id=topic,
        auto_offset_reset="earliest",
        isolation_level="read_committed",
        auto_commit_interval_ms=200,
        max_partition_fetch_bytes=300,
    ) as consumer:
        async for record in consumer:
            print(record.key.decode(), (record.value or b"").decode(), flush=True)


asyncio.run({"write": write, "read": read}[sys.argv[1]](*sys.argv[2:]))
