"""This Quix Streams application prints each record of one key together with the first value of that
key.
It writes its state only once, so the changelog has one record."""

import os

from quixstreams import Application


def handle(value, key, _timestamp, _headers, state):
    if key != "key-0":
        print(value, flush=True)
        return
    if not state.exists("first"):
        state.set("first", value)
    print(value, "follows", state.get("first"), flush=True)


app = Application(
    os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    consumer_group="published",
    auto_offset_reset="earliest",
    commit_interval=1,
    loglevel="ERROR",
    consumer_extra_config={"session.timeout.ms": 10000},
)
app.dataframe(app.topic("in", key_deserializer="str", value_deserializer="str")).update(
    handle, stateful=True, metadata=True
)
app.run()
