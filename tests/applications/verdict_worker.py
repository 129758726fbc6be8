"""Programs on which a verdict or a cause can go wrong. The first argument chooses one."""

import contextlib
import http.server
import itertools
import json
import os
import socket
import sys
import time
import urllib.request

import confluent_kafka
import redis

KAFKA = {"bootstrap.servers": "localhost:9092"}


def consume(handle):
    """Prints what `handle` returns, and commits afterwards."""
    settings = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = confluent_kafka.Consumer(KAFKA | settings)
    consumer.subscribe(["in"])
    while True:
        if record := consumer.poll(1):
            if output := handle(record, record.value().decode()):
                print(json.dumps(output), flush=True)
            consumer.commit(record, asynchronous=False)


def post(body, timeout=None):
    urllib.request.urlopen("http://pay:80/charges", body, timeout).close()


def attempts():
    def handle(_, order):
        with open(order, "a") as tries:
            tries.write(".")
        post(order.encode())
        return {"order": order, "attempt": os.path.getsize(order)}

    consume(handle)


def durations():
    def handle(_, order):
        began = time.monotonic()
        post(order.encode())
        return {"order": order, "took": (time.monotonic() - began) // 2}

    consume(handle)


def deadlines():
    def handle(record, order):
        is_late = time.time() - record.timestamp()[1] / 1000 > 20
        return {"order": order, "deadline": "missed" if is_late else "met"}

    consume(handle)


def retries():
    def handle(_, order):
        for attempt in itertools.count(1):
            with contextlib.suppress(OSError):
                return post(order.encode()) or {"order": order, "attempt": attempt}

    consume(handle)


def guesses():
    producer = confluent_kafka.Producer(KAFKA)

    def handle(_, order):
        total = 119
        try:
            post(order.encode(), timeout=2)
        except OSError as error:
            print("INFO no error can stop this", f"\nWARN no tax: {error}", file=sys.stderr)
            total = 500
        invoice = json.dumps({"order": order, "total": total})
        producer.produce("out", invoice, on_delivery=lambda error, _: error and os._exit(1))
        producer.flush()

    consume(handle)


def forgets():
    seen = {}

    def handle(record, order):
        seen.setdefault(record.partition(), set()).add(order)
        return {"order": order, "number": len(seen[record.partition()])}

    consume(handle)


def confirms_too_much():
    producer = confluent_kafka.Producer(KAFKA)
    for number in range(30):
        if number % 7 != 3:
            producer.produce("out", f"payment-{number}")
            producer.flush()
        print(f"confirmed payment-{number}")


def races():
    store = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=None)
    while True:
        if taken := store.blpop("in", 10):
            total = int(store.get("total") or 0)
            store.set("total", total + len(socket.gethostname()) + taken[1][-1])


def tries_once():
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            try:
                post(self.rfile.read(int(self.headers["content-length"])))
                self.send_response(204)
            except OSError:
                self.send_response(502)
            self.end_headers()

    http.server.HTTPServer(("", 8000), Handler).serve_forever()


def ages():
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            order = json.loads(self.rfile.read(int(self.headers["content-length"])))
            began = time.monotonic()
            while True:
                with contextlib.suppress(OSError):
                    post(json.dumps(order | {"age": int(time.monotonic() - began) // 10}).encode())
                    break
                time.sleep(2)
            self.send_response(204)
            self.end_headers()

    http.server.HTTPServer(("", 81), Handler).serve_forever()


def skips_failures():
    store = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=None)
    position = "0"
    while True:
        for _, entries in store.xread({"in": position}, block=10_000):
            for position, fields in entries:
                try:
                    post(b" ".join(fields.values()))
                except OSError as error:
                    print("could not charge", position, error, file=sys.stderr)


globals()[sys.argv[1]]()
