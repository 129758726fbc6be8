"""This Faust agent handles two records at a time. One record in twenty is slow, so later records
finish before it."""

import asyncio
import os

import faust

app = faust.App(
    "published",
    broker=[f"kafka://{address}" for address in os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")],
    broker_commit_interval=0.5,
    value_serializer="raw",
    web_enabled=False,
    topic_disable_leader=True,
    topic_allow_declare=False,
)


@app.agent(app.topic("in"), concurrency=2)
async def handle(values):
    async for value in values:
        await asyncio.sleep(8 if value.endswith((b"00", b"20", b"40", b"60", b"80")) else 0.02)
        print(value.decode(), flush=True)


app.finalize()
worker = faust.Worker(app, loglevel="error", quiet=True, redirect_stdouts=False)
worker.spinner = None
worker.execute_from_commandline()
