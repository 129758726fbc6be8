"""Copies the stream or the list `orders` of Redis to its standard output. The arguments choose how.

list      it uses BLMOVE and LREM in place of a stream
early     it acknowledges before it prints
forgets   it does not look for unacknowledged messages at its start
renames   it has another consumer name at each start
retries   it sends each message back once, and a heartbeat to another list every second
kafka     it copies to the topic `out`
nats      it copies the subject `orders` instead, with a core subscription
"""

import os
import socket
import sys
import threading
import time

import redis

store = redis.Redis.from_url(
    os.environ.get("REDIS_URL", "redis://"), socket_timeout=None, decode_responses=True
)


def from_stream():
    if not store.exists("orders"):
        store.xgroup_create("orders", "copiers", "0", mkstream=True)
    position = ">" if "forgets" in sys.argv else "0"
    name = f"one-{time.time_ns()}" if "renames" in sys.argv else "one"
    while True:
        streams = store.xreadgroup("copiers", name, {"orders": position}, count=4, block=10_000)
        entries = streams[0][1] if streams else []
        position = position if entries else ">"
        for entry, fields in entries:
            yield str(fields), lambda entry=entry: store.xack("orders", "copiers", entry)


def from_list():
    while "forgets" not in sys.argv and store.lmove("processing", "orders", "RIGHT", "LEFT"):
        pass
    while True:
        if body := store.blmove("orders", "processing", 10):
            yield body, lambda body=body: store.lrem("processing", 1, body)


def from_subject():
    connection = socket.create_connection(("nats", 4222)).makefile("rw", newline="")
    print('CONNECT {"verbose": false}\r\nSUB orders 1\r', file=connection, flush=True)
    for line in connection:
        if line.startswith("PING"):
            print("PONG\r", file=connection, flush=True)
        if line.startswith("MSG"):
            yield connection.readline().strip(), lambda: None


def write(body):
    if "kafka" in sys.argv:
        producer.produce("out", body)
        producer.flush()
    print(body)


def beat():
    while True:
        store.rpush("heartbeats", "alive")
        time.sleep(1)


if "retries" in sys.argv:
    threading.Thread(target=beat, daemon=True).start()
if "kafka" in sys.argv:
    import confluent_kafka

    producer = confluent_kafka.Producer({"bootstrap.servers": "localhost:9092"})
source = from_list if "list" in sys.argv else from_subject if "nats" in sys.argv else from_stream
for body, acknowledge in source():
    if "early" in sys.argv:
        acknowledge()
    time.sleep(0.01)
    if "retries" in sys.argv and store.sadd("retried", body):
        store.rpush("orders", body)
    else:
        write(body)
    if "early" not in sys.argv:
        acknowledge()
