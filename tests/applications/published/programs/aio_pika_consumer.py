"""Prints each message of a queue, over a connection of aio-pika that restores itself."""

import asyncio
import os

import aio_pika


async def show(message):
    async with message.process(requeue=True):
        print(message.body.decode(), flush=True)


async def main():
    connection = await aio_pika.connect_robust(os.environ["AMQP_URL"] + "?heartbeat=5")
    channel = await connection.channel()
    await channel.set_qos(prefetch_count=100)
    queue = await channel.declare_queue("orders", durable=True)
    await queue.consume(show)
    await asyncio.Future()


asyncio.run(main())
