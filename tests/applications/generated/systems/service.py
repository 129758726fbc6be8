"""One service of a generated chain. The first takes money from an account, each passes the transfer
on, and the last credits it. usage: service.py INDEX CHOICES, with the JSON of choices.py"""

import contextlib
import http.client
import json
import queue
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

INDEX, CHOICES = int(sys.argv[1]), json.loads(sys.argv[2])
SOURCE, TARGET = ["http", *CHOICES["links"], None][INDEX : INDEX + 2]
FLAW = CHOICES["flaw"] if CHOICES["place"] == INDEX else ""
KAFKA = {"bootstrap.servers": "kafka:9092"}
idle, has_news = queue.LifoQueue(), threading.Event()

if "kafka" in (SOURCE, TARGET):
    import confluent_kafka

    producer = confluent_kafka.Producer(KAFKA) if TARGET == "kafka" else None
if "redis" in (SOURCE, TARGET):
    import redis

    lists = redis.Redis("redis", socket_timeout=30, retry=None)


@contextlib.contextmanager
def transaction():
    try:
        connection = idle.get_nowait()
    except queue.Empty:
        connection = psycopg2.connect("")
    try:
        yield connection.cursor()
        connection.commit()
    except BaseException:
        connection.close()
        raise
    idle.put(connection)


def until_done(work, *arguments):
    while True:
        try:
            return work(*arguments)
        except Exception as error:
            print(repr(error), file=sys.stderr)
            time.sleep(CHOICES["pause"])


def send(text):
    name = f"service{INDEX + 1}"
    if TARGET == "redis":
        lists.lpush(name, text)
    elif TARGET == "kafka":
        errors = []
        producer.produce(name, text, on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        assert errors == [None], errors
    else:
        host = "localhost" if CHOICES["localhost"] else name
        with contextlib.closing(http.client.HTTPConnection(host, 8001 + INDEX, timeout=5)) as call:
            call.request("POST", "/transfers", text)
            assert call.getresponse().status == 200 or FLAW == "ignores a status"


def add_to(db, account, amount):
    where = f"where service = {INDEX} and account = {account}"
    balance = "balance"
    if FLAW == "loses an update":
        db.execute(f"select balance from accounts {where}")
        balance = db.fetchone()[0]
    db.execute(f"update accounts set balance = {balance} + {amount} {where}")


def handle(text):
    transfer = json.loads(text)
    with transaction() as db:
        db.execute(f"insert into inbox values ({INDEX}, %(id)s) on conflict do nothing", transfer)
        if db.rowcount == 0 and FLAW != "repeats work":
            return
        if FLAW == "commits its guard first":
            db.connection.commit()
        if INDEX == 0 or not TARGET:
            add_to(db, transfer["account"], -7 if INDEX == 0 else 7)
        if TARGET and FLAW == "sends before its commit":
            send(text)
        elif TARGET and FLAW != "writes twice":
            db.execute(f"insert into outbox values (default, {INDEX}, %s)", (text,))
    if FLAW == "writes twice":
        until_done(send, text)
    has_news.set()


def relay(position):
    with transaction() as db:
        db.execute(f"select * from outbox where service = {INDEX} and number > {position}")
        rows = sorted(db.fetchall())
    for number, _, text in rows:
        if FLAW != "deletes before it sends":
            send(text)
        if FLAW == "skips a gap":
            position = number
            continue
        with transaction() as db:
            db.execute(f"delete from outbox where number = {number}")
        if FLAW == "deletes before it sends":
            until_done(send, text)
    return position


def keep_relaying():
    position = 0
    while True:
        has_news.wait(CHOICES["sweep"])
        has_news.clear()
        position = until_done(relay, position)


def consume_topic():
    settings = {"group.id": INDEX, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = confluent_kafka.Consumer(KAFKA | settings)
    consumer.subscribe([f"service{INDEX}"])
    while True:
        message = consumer.poll(10)
        if message is None or message.error():
            continue
        if FLAW != "acks first":
            until_done(handle, message.value().decode())
        with contextlib.suppress(confluent_kafka.KafkaException):
            consumer.commit(message, asynchronous=False)
        if FLAW == "acks first":
            until_done(handle, message.value().decode())


def consume_list():
    name, taken = f"service{INDEX}", f"taken{INDEX}"
    while True:
        if text := lists.lindex(taken, -1) or lists.brpoplpush(name, taken, 20):
            if FLAW != "acks first":
                handle(text.decode())
            lists.lrem(taken, 1, text)
            if FLAW == "acks first":
                until_done(handle, text.decode())


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        text = self.rfile.read(int(self.headers["content-length"])).decode()
        if FLAW != "acks first":
            handle(text)
        self.wfile.write(b"HTTP/1.0 200 OK\r\ncontent-length: 0\r\n\r\n")
        if FLAW == "acks first":
            until_done(handle, text)


if TARGET:
    threading.Thread(target=keep_relaying, daemon=True).start()
if SOURCE == "http":
    ThreadingHTTPServer(("", 8000 + INDEX), Handler).serve_forever(poll_interval=None)
until_done(consume_topic if SOURCE == "kafka" else consume_list)
