"""These programs copy a topic with aiokafka. The argument chooses one.
Exit status 1 is the symptom of a bug. After any other error a program exits with 0, and is
restarted."""

import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, errors

BROKERS = os.environ["KAFKA_BOOTSTRAP_SERVERS"]


def leave(error, is_symptom=False):
    print(repr(error), file=sys.stderr, flush=True)
    os._exit(int(is_symptom))


async def start(**settings):
    producer = AIOKafkaProducer(bootstrap_servers=BROKERS, enable_idempotence=True, **settings)
    await producer.start()
    consumer = AIOKafkaConsumer(
        "in",
        bootstrap_servers=BROKERS,
        group_id="published",
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        isolation_level="read_committed",
    )
    await consumer.start()
    return consumer, producer


async def batches(consumer):
    """Yields some records, with the offsets to commit after them."""
    while True:
        for partition, records in (await consumer.getmany(timeout_ms=1000)).items():
            yield records, {partition: records[-1].offset + 1}


async def send_once():
    """An idempotent producer repeats a batch after a retriable error without a time limit."""
    consumer, producer = await start()
    async for records, offsets in batches(consumer):
        for record in records:
            try:
                await producer.send_and_wait("out", record.value, record.key)
            except errors.KafkaStorageError as error:
                leave(error, is_symptom=True)
        await consumer.commit(offsets)


async def repeat_sends():
    """The symptom is a sequence error for a send that the program repeats because the partition had
    no leader."""
    consumer, producer = await start(request_timeout_ms=3000)
    async for records, offsets in batches(consumer):
        for record in records:
            has_expired = False
            while True:
                try:
                    await producer.send_and_wait("out", record.value, record.key)
                    break
                except (errors.LeaderNotAvailableError, errors.NotLeaderForPartitionError):
                    has_expired = True
                except errors.OutOfOrderSequenceNumber as error:
                    leave(error, is_symptom=has_expired)
        await consumer.commit(offsets)


async def transactions():
    consumer, producer = await start(transactional_id="published")
    async for records, offsets in batches(consumer):
        await producer.begin_transaction()
        for record in records:
            await producer.send_and_wait("out", record.value, record.key)
        await producer.send_offsets_to_transaction(offsets, "published")
        await producer.commit_transaction()


async def main(program):
    try:
        await program()
    except Exception as error:  # The library also raises timeouts and assertions.
        leave(error)


asyncio.run(
    main(
        {"send-once": send_once, "repeat-sends": repeat_sends, "transactions": transactions}[
            sys.argv[1]
        ]
    )
)
