"""This Taskiq task prints its argument. As a script, the file enqueues a task for each line of its
standard input. These releases have no broker with acknowledgements."""

import asyncio
import os
import sys

from taskiq_redis import ListQueueBroker

broker = ListQueueBroker(os.environ["REDIS_URL"])


@broker.task(task_name="show")
async def show(order):
    # One write keeps the lines of the worker processes apart.
    print(order + "\n", end="", flush=True)


async def enqueue():
    await broker.startup()
    for line in sys.stdin:
        await show.kiq(line.strip())
    await broker.shutdown()


if __name__ == "__main__":
    asyncio.run(enqueue())
