"""Publishes payments to the queue `out`, and prints those that it takes for stored. usage:
queue_producer.py SERVER [WORD...]

faulty    it does not wait for the server
endless   it never stops
once      a script keeps Redis from getting a payment twice
"""

import itertools
import os
import socket
import sys
import time

IS_FAULTY = "faulty" in sys.argv
PUSH_ONCE = """
if redis.call('sadd', KEYS[1], ARGV[1]) == 1 then redis.call('rpush', KEYS[2], ARGV[1]) end"""


def to_redis(bodies):
    import redis

    pipeline = redis.Redis("redis").pipeline(transaction=False)
    for body in bodies:
        if "once" in sys.argv:
            pipeline.eval(PUSH_ONCE, 2, "seen", "out", body)
        else:
            pipeline.rpush("out", body)
        if IS_FAULTY:
            yield body
        pipeline.execute()
        yield body


def to_nats(bodies):
    connection = socket.create_connection(("nats", 4222), 30).makefile("rw", newline="")
    print('CONNECT {"verbose": false}\r\nSUB _INBOX.> 1\r', file=connection, flush=True)
    for body in bodies:
        inbox = "" if IS_FAULTY else f"_INBOX.{body} "
        print(f"PUB out {inbox}{len(body)}\r\n{body}\r", file=connection, flush=True)
        while inbox and '"seq"' not in (line := next(connection)):
            if line.startswith("PING"):
                print("PONG\r", file=connection, flush=True)
        assert not inbox or '"error"' not in line
        yield body


def to_rabbitmq(bodies):
    import pika

    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.queue_declare("out", durable=True)
    if not IS_FAULTY:
        channel.confirm_delivery()
    for body in bodies:
        channel.basic_publish("", "out", body, pika.BasicProperties(delivery_mode=2))
        yield body


numbers = itertools.count() if "endless" in sys.argv else range(20)
for stored in globals()["to_" + sys.argv[1]](f"payment-{number}" for number in numbers):
    print("confirmed", stored)
    time.sleep(0.05)
