"""Programs that keep their state in local files. usage: file_worker.py FUNCTION [WORD...]

With the word `faulty`, each has a mistake that only a kill between two calls on files can show.
"""

import logging
import os
import pathlib
import sqlite3
import sys

IS_FAULTY = "faulty" in sys.argv


def records(position_of=None):
    """Without `position_of`, it commits each record after its work."""
    import confluent_kafka

    def assigned(_, partitions):
        for one in partitions if position_of else ():
            one.offset = position_of(one.partition)
        consumer.assign(partitions)

    settings = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    settings |= {"bootstrap.servers": "localhost:9092", "session.timeout.ms": 6000}
    consumer = confluent_kafka.Consumer(settings)
    consumer.subscribe(["in"], on_assign=assigned)
    while True:
        if (record := consumer.poll(1)) and not record.error():
            yield record.partition(), record.offset() + 1, record.value().decode()
            if not position_of:
                consumer.commit(record, asynchronous=False)


def read(name):
    return pathlib.Path(name).read_text() if os.path.exists(name) else ""


def append(name, line):
    with open(name, "a") as file:
        print(line, file=file)


def replace(name, text):
    pathlib.Path("next").write_text(text)
    os.rename("next", name)


def open_database():
    database = sqlite3.connect("sink.db")
    if "wal" in sys.argv:
        database.executescript("pragma journal_mode = wal; pragma synchronous = normal")
    database.execute("create table if not exists events (body)")
    database.execute("create table if not exists marks (name primary key, value)")
    return database


def store(database, mark, body):
    database.execute("replace into marks values (?, ?)", mark)
    if IS_FAULTY:
        database.commit()
    database.execute("insert into events values (?)", (body,))
    database.commit()


def sink():
    database = open_database()
    for *mark, body in records(lambda n: dict(database.execute("select * from marks")).get(n, 0)):
        store(database, mark, body)


def offset_file():
    for partition, position, body in records(lambda n: int(read(f"offset-{n}") or 0)):
        if IS_FAULTY:
            replace(f"offset-{partition}", str(position))
        append("out.txt", body)
        if not IS_FAULTY:
            replace(f"offset-{partition}", str(position))


def snapshot():
    for *_, body in records():
        text = read("out.txt") + body + "\n"
        if IS_FAULTY:
            pathlib.Path("out.txt").write_text(text)
        else:
            replace("out.txt", text)


def queue_worker():
    import redis

    database = open_database()
    queue = redis.Redis("redis", decode_responses=True, socket_timeout=None, retry=None)
    while queue.lmove("processing", "in", "RIGHT", "LEFT"):
        pass
    while True:
        if body := queue.blmove("in", "processing", 10):
            if not database.execute("select 1 from marks where name = ?", (body,)).fetchall():
                store(database, (body, 1), body)
            queue.lrem("processing", 1, body)


def stateless():
    """With the word `untidy` it has a log, and fills __pycache__ at its first record."""
    if "untidy" in sys.argv:
        logging.basicConfig(filename="state.db", level=logging.INFO)
        sys.pycache_prefix, sys.dont_write_bytecode = "cache", False
    for *_, body in records():
        import colorsys

        logging.info("%s %s", body, colorsys.ONE_THIRD)
        print(body)


globals()[sys.argv[1]]()
