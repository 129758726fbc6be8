"""The programs of test_init.py. The first argument chooses one."""

import http.server
import json
import pathlib
import socket
import sys
import time
import urllib.request

from confluent_kafka import Consumer, Producer, TopicPartition

BROKERS = {"bootstrap.servers": "localhost:9092"}
MODE = sys.argv[1]
DOCUMENT = {
    "openapi": "3.1.0",
    "paths": {"/v2/orders": {"post": {"requestBody": {"$ref": "#/body"}}}},
    "body": {
        "content": {"application/json": {"schema": {"properties": {"sku": {"type": "string"}}}}}
    },
}
producer = Producer(BROKERS)
configuration = json.loads(pathlib.Path("orders.json").read_text()) if MODE == "webhook" else {}


def send(topic, value, key=None):
    producer.produce(topic, str(value), key)
    producer.flush()


def tell_redis(*words):
    command = f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
    with socket.create_connection(("localhost", 6379)) as server:
        server.sendall(command.encode())
        server.recv(100)


class Api(http.server.BaseHTTPRequestHandler):
    def respond(self, status, body=""):
        self.send_response(status)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        is_served = self.path == "/openapi.json" and MODE == "documented-api"
        self.respond(*((200, json.dumps(DOCUMENT)) if is_served else (404,)))

    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path == "/v2/calls":
            return send("calls", json.dumps(order))
        if self.path != "/v2/orders":
            return self.respond(404)
        if "sku" not in order:
            return self.respond(400, "sku is required")
        send("orders", json.dumps(order))
        return self.respond(201)


def consume():
    consumer = Consumer(BROKERS | {"group.id": "g", "auto.offset.reset": "earliest"})
    if MODE == "one-partition":
        consumer.assign([TopicPartition("orders", 0)])
    else:
        consumer.subscribe(["orders", "orders-dlt"] if MODE == "once" else ["orders"])
    seen = set()
    total = 0
    while True:
        record = consumer.poll(1)
        if not record or record.error():
            continue
        if MODE in ("relay", "one-partition"):
            send("invoices", record.value())
            continue
        order = json.loads(record.value())
        if MODE == "strict":
            send("invoices", (order["customer"], float(order["amount"])))
        if MODE == "picky" and order.get("kind") == "paid":
            send("invoices", order)
        if MODE == "sum":
            send("totals", total := total + int(order["amount"]), "all")
        if MODE == "once" and order.get("ticket") not in seen:
            seen.add(order.get("ticket"))
            urllib.request.urlopen("http://localhost:7000/tickets", record.value())
        if MODE in ("caches", "marks"):
            tell_redis("INCR", f"seen:{order.get('id')}")
        if MODE == "marks":
            tell_redis("HINCRBY", "totals", "all", "1")
        if MODE == "status":
            tell_redis("HSET", "status", "last", str(order.get("id")))
        if MODE == "counts-skipped":
            tell_redis("HINCRBY", "statistics", "skipped", "1")
        if MODE == "unrouted" and "state" in order:
            tell_redis("HSET", "latest", "order", json.dumps(order))
        if MODE == "unrouted" and list(order) == ["id"]:
            send("unrouted", order)
        if MODE == "by-id-cached":
            tell_redis("SET", f"order:{order.get('id')}", "paid")
        if MODE == "by-id" and "invoice_id" in order:
            send("invoices", order)
        if MODE in ("by-id", "by-id-cached"):
            tell_redis("HSET", "orders", str(order.get("id")), json.dumps(order))
        if MODE == "looks-up":
            tell_redis("GET", f"order:{order.get('id')}")
        if MODE in ("stores", "expires", "looks-up"):
            expiry = ("EX", "9000") if MODE == "expires" else ()
            tell_redis("SET", f"order:{order.get('id')}", "paid " * 200, *expiry)
        if MODE in ("caches", "status", "stores", "expires", "looks-up"):
            send("invoices", order)
        if MODE == "webhook":
            urllib.request.urlopen(configuration["url"], record.value())
        if MODE == "traces":
            urllib.request.urlopen("http://localhost:9411/api/v2/spans", record.value())
            print(order)
        while MODE == "spins":
            pass


if MODE == "producer":
    for number in range(5):
        send("ticks", f"tick-{number}")
        time.sleep(1)
elif MODE.endswith("api"):
    send("starts", "here")
    http.server.HTTPServer(("", 8080), Api).serve_forever()
else:
    consume()
