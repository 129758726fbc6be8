"""A consumer of the topic "in" for test_services.py. usage: service.py WORK [KEY=VALUE of
librdkafka...] [early]

WORK names a function below, which gets each record. With "early" the offset is committed before the
work.
"""

import functools
import json
import os
import socket
import sys
import time
import urllib.request
import uuid

from confluent_kafka import Consumer, Producer

SETTINGS = {"bootstrap.servers": "kafka:9092"} | dict(
    word.split("=") for word in sys.argv[2:] if "=" in word
)


@functools.cache
def connection(module, function, **options):
    return getattr(__import__(module), function)(**options)


@functools.cache
def producer():
    return Producer(SETTINGS | {"enable.idempotence": True})


def send(value, topic="out"):
    producer().produce(topic, value, on_delivery=lambda error, _: error and sys.exit(1))
    producer().flush()


def copy(record):
    send(record.value())


def postgres(record, statement="insert into seen (word) values (%s)"):
    with connection(
        "psycopg2", "connect", dsn="postgres://shop:secret@store:5433/orders"
    ) as database:
        database.cursor().execute(statement, [record.value().decode()])


def unsynced(record):
    postgres(record, "set synchronous_commit = off; insert into seen (word) values (%s)")


def own_table(record):
    """It creates its table at its first record, under a name that no pattern would guess."""
    postgres(
        record,
        "create table if not exists late (ticket serial, word text unique); "
        "insert into late (word) values (%s) on conflict do nothing",
    )


def delete(record):
    postgres(record, "delete from seen where word = %s")


def mariadb(record):
    database = connection(
        "pymysql", "connect", host="localhost", user="shop", password="secret", database="app"
    )
    database.cursor().execute("insert into seen (word) values (%s)", [record.value().decode()])
    database.commit()


def redis(record):
    connection("redis", "from_url", url=os.environ["REDIS_URL"]).rpush("seen", record.value())


@functools.cache
def ensemble():
    from kazoo.client import KazooClient

    client = KazooClient(os.environ["ZOOKEEPER_CONNECT"])
    client.start()
    return client


def zookeeper(record):
    ensemble().ensure_path("/" + record.value().decode())
    redis(record)


def ask(record):
    with socket.create_connection(("identity", 7000)) as server:
        server.sendall(b"?")
        assert server.recv(1)
    copy(record)


def file(record):
    with open("seen.txt", "a") as output:
        print(time.time(), record.value().decode(), file=output)


def stamped(record):
    send(
        json.dumps(
            {"word": record.value().decode(), "meta": {"at": time.time(), "id": str(uuid.uuid4())}}
        )
    )


def anonymous(_):
    send(json.dumps({"id": str(uuid.uuid4()), "kind": "seen"}))


def hexadecimal(record):
    print(record.key().hex(), record.value().hex(), *(value.hex() for _, value in record.headers()))


def call(record):
    """A record whose call fails goes to the topic "parked"."""
    try:
        urllib.request.urlopen("https://api.example.com/words", record.value(), timeout=5)
    except OSError:
        send(record.value(), "parked")


def asserting(record):
    """It writes what the Antithesis SDK would write."""
    is_new = not os.path.exists(record.value())
    open(record.value(), "w").close()
    with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a") as output:
        for message, kind, condition in (
            ("each word is new", "always", is_new),
            ("a word is empty", "sometimes", False),
        ):
            stated = {
                "message": message,
                "assert_type": kind,
                "condition": condition,
                "hit": True,
                "must_hit": True,
            }
            print(json.dumps({"antithesis_assert": stated}), file=output)


def main():
    consumer = Consumer(
        SETTINGS
        | {
            "group.id": "g",
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            "session.timeout.ms": 6000,
        }
    )
    consumer.subscribe(["in"])
    steps = [globals()[sys.argv[1]], lambda record: consumer.commit(record, asynchronous=False)]

    while True:
        record = consumer.poll(1.0)
        if record is None or record.error():
            continue
        for step in reversed(steps) if "early" in sys.argv else steps:
            step(record)


main()
