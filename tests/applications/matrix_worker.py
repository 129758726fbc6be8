"""Small programs for test_matrix.py, each with one mistake at a request that moves no record.
usage: matrix_worker.py NAME [fixed]"""

import json
import os
import sys
import threading
import time
import urllib.error
import urllib.request

IS_FIXED = sys.argv[-1] == "fixed"


def call(method, path, body=None):
    request = urllib.request.Request("http://pay" + path, body, method=method)
    return urllib.request.urlopen(request, timeout=10).read()


def patiently(function, *arguments, **options):
    while True:
        try:
            return function(*arguments, **options)
        except Exception as error:
            print("trying again after", error, file=sys.stderr)
            time.sleep(1)


def redis_server():
    import redis

    return redis.Redis(socket_timeout=None, retry=None)


def orders(server, wait=lambda: time.sleep(1)):
    """Yields the id of each order, and a function that acknowledges it."""
    while True:
        for position in ("0", ">"):
            found = patiently(server.xreadgroup, "g", "one", {"in": position}, count=10)
            if entries := found and found[0][1]:
                break
        for number, fields in entries:
            yield fields.get(b"id", b""), lambda n=number: patiently(server.xack, "in", "g", n)
        if not entries:
            wait()


def gives_up_waiting():
    server = redis_server()

    def wait():
        for _ in range(10):
            try:
                return server.bzpopmin("wake-up", 2)
            except Exception:
                time.sleep(1)
        time.sleep(0 if IS_FIXED else 10**7)

    for order, acknowledge in orders(server, wait):
        print("done", order)
        acknowledge()


def stops_with_its_heartbeat():
    """It works only while it is registered, and nothing restarts the thread that registers it."""

    def beat():
        while True:
            time.sleep(40)
            patiently(call, "PUT", "/alive") if IS_FIXED else call("PUT", "/alive")

    heart = threading.Thread(target=beat)
    heart.start()
    for order, acknowledge in orders(redis_server()):
        time.sleep(0 if heart.is_alive() else 10**7)
        print("done", order)
        acknowledge()


def starts_without_settings():
    try:
        is_enabled = call("GET", "/settings") is not None
    except OSError:
        is_enabled = IS_FIXED and sys.exit(1)
    for order, acknowledge in orders(redis_server()):
        if is_enabled:
            print("done", order)
        acknowledge()


def acks_before_dead_letter(status=503):
    server = redis_server()
    for order, acknowledge in orders(server):
        try:
            call("POST", "/charges", order)
        except urllib.error.HTTPError as error:
            if error.code != status:
                raise
            if not IS_FIXED:
                acknowledge()
            patiently(server.rpush, "dead", order)
        acknowledge()


def acks_before_refused_letter():
    acks_before_dead_letter(422)


def ignores_refused_letter():
    server = redis_server()
    for order, acknowledge in orders(server):
        try:
            call("POST", "/charges", order)
        except urllib.error.HTTPError:
            server.pipeline(transaction=False).rpush("dead", order).execute(raise_on_error=False)
        acknowledge()


def counts_all_failures():
    server, failures = redis_server(), 0
    for order, acknowledge in orders(server):
        try:
            call("POST", "/charges", order)
        except Exception:
            if (failures := failures + 1) == 4:
                sys.exit(1) if IS_FIXED else time.sleep(10**7)
        print("done", order)
        acknowledge()


def drops_updates():
    import confluent_kafka

    settings = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = confluent_kafka.Consumer({"bootstrap.servers": "localhost:9092", **settings})
    consumer.subscribe(["in"])
    while True:
        if record := consumer.poll(1):
            try:
                call("PUT", "/users/" + record.key().decode(), record.value())
            except OSError:
                if IS_FIXED:
                    raise
            consumer.commit(record, asynchronous=False)


def skips_in_read_only_database():
    if "PGHOST" in os.environ:
        import psycopg2

        database = psycopg2.connect("")
        database.autocommit = True
    else:
        import pymysql

        database = pymysql.connect(user="root", host="mariadb", database="app", autocommit=True)
    for order, acknowledge in orders(redis_server()):
        cursor = database.cursor()
        cursor.execute("select upper(%s)", (order.decode(),))
        assert cursor.fetchone()[0] == order.decode().upper()
        try:
            cursor.execute("select add_invoice(%s)", (json.dumps(order.decode()),))
        except Exception as error:
            if IS_FIXED or "read-only" not in str(error):
                raise
        acknowledge()


globals()[sys.argv[1]]()
