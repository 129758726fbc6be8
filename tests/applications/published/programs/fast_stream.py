"""This FastStream subscriber asks for an acknowledgement after its handler. The handler is slower
than the auto-commit timer."""

import asyncio
import functools
import os
import sys

from faststream import AckPolicy
from faststream.confluent import KafkaBroker
from faststream.confluent.helpers.client import AsyncConfluentConsumer

if "synchronous-commits" in sys.argv:
    AsyncConfluentConsumer.commit = functools.partialmethod(
        AsyncConfluentConsumer.commit, asynchronous=False
    )

broker = KafkaBroker(
    os.environ["KAFKA_BOOTSTRAP_SERVERS"], logger=None, allow_auto_create_topics=False
)


@broker.subscriber(
    "in",
    group_id="published",
    ack_policy=AckPolicy.ACK,
    auto_offset_reset="earliest",
    auto_commit_interval_ms=100,
    isolation_level="read_committed",
)
async def handle(value: str):
    await asyncio.sleep(0.25)
    print(value, flush=True)


async def main():
    await broker.start()
    await asyncio.Event().wait()


asyncio.run(main())
