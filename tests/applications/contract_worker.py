"""Copies its input, with one of the servers on either side. It exits at any error, and the faulty
version acknowledges before it writes. usage: contract_worker.py SERVER [faulty]"""

import functools
import json
import os
import socket
import sys
import time
import urllib.request


def from_topic():
    import confluent_kafka

    settings = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = confluent_kafka.Consumer({"bootstrap.servers": "localhost:9092"} | settings)
    consumer.subscribe(["in"])
    while True:
        if (record := consumer.poll(1)) and not record.error():
            yield (
                json.loads(record.value())["id"],
                functools.partial(consumer.commit, record, asynchronous=False),
            )


def call(method, url, value):
    headers = {"content-type": "application/json"}
    request = urllib.request.Request(url, json.dumps(value).encode(), headers, method=method)
    urllib.request.urlopen(request, timeout=30).close()


def inserter(connection):
    def insert(order):
        connection.cursor().execute("insert into orders values (%s)", (order,))
        connection.commit()

    return insert


def kafka():
    import confluent_kafka

    producer = confluent_kafka.Producer({"bootstrap.servers": "localhost:9092"})

    def send(order):
        producer.produce("out", order, on_delivery=lambda error, _: error and os._exit(1))
        producer.flush()

    return from_topic(), send


def postgres():
    import psycopg2

    return from_topic(), inserter(psycopg2.connect(os.environ["DATABASE_URL"]))


def mariadb():
    import pymysql

    database = os.environ["DATABASE_URL"].rsplit("/", 1)[1]
    return from_topic(), inserter(pymysql.connect(host="mariadb", user="root", database=database))


def http():
    return from_topic(), lambda order: call("POST", "http://pay:80/orders", {"id": order})


def opensearch():
    url = os.environ["OPENSEARCH_URL"] + "/orders/_doc/"
    return from_topic(), lambda order: call("PUT", url + order, {"id": order})


def s3():
    import boto3

    put = boto3.client("s3").put_object
    return from_topic(), lambda order: put(Bucket="archive", Key=order, Body=order.encode())


def mongodb():
    import pymongo

    orders = pymongo.MongoClient(os.environ["MONGODB_URI"]).shop.orders
    return from_topic(), lambda order: orders.insert_one({"order": order})


# The next three servers are no outputs. The program needs them for each record that it prints.
def schema_registry():
    url = os.environ["SCHEMA_REGISTRY_URL"] + "/subjects/orders/versions"
    return from_topic(), lambda order: print(call("POST", url, {"schema": '"string"'}) or order)


def zookeeper():
    import kazoo.client

    client = kazoo.client.KazooClient(os.environ["ZOOKEEPER_CONNECT"])
    client.start()
    return from_topic(), lambda order: client.ensure_path("/" + order) and print(order)


def tcp():
    connection = socket.create_connection(("echo", 7000), 30)

    def echo(order):
        connection.sendall(order.encode())
        print(connection.recv(100).decode() or sys.exit("the connection has closed"))

    return from_topic(), echo


def redis():
    from redis import Redis

    store = Redis.from_url(os.environ["REDIS_URL"], socket_timeout=30)

    def messages():
        while store.lmove("taken", "in", "RIGHT", "LEFT"):
            pass
        while True:
            if body := store.blmove("in", "taken", 10):
                yield json.loads(body)["id"], functools.partial(store.lrem, "taken", 1, body)

    return messages(), lambda order: store.rpush("out", order)


def rabbitmq():
    import pika

    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.confirm_delivery()
    for name in ("in", "out"):
        channel.queue_declare(name, durable=True)
    messages = (
        (json.loads(body)["id"], functools.partial(channel.basic_ack, method.delivery_tag))
        for method, _, body in channel.consume("in")
    )
    persistent = pika.BasicProperties(delivery_mode=2)
    return messages, lambda order: channel.basic_publish("", "out", order, persistent)


def nats():
    connection = socket.create_connection(("nats", 4222)).makefile("rw", newline="")
    print('CONNECT {"verbose": false}\r\nSUB reply 1\r', file=connection, flush=True)

    def request(subject, body):
        """Returns the subject for a reply to the response, and its body."""
        print(f"PUB {subject} reply {len(body)}\r\n{body}\r", file=connection, flush=True)
        while not (line := connection.readline() or sys.exit("closed")).startswith("MSG"):
            if line.startswith("PING"):
                print("PONG\r", file=connection, flush=True)
        return line.split()[3], connection.readline().strip()

    for name in ("in", "out"):
        request(f"$JS.API.STREAM.CREATE.{name}", json.dumps({"name": name, "subjects": [name]}))
    consumer = {"stream_name": "in", "config": {"durable_name": "c", "ack_policy": "explicit"}}
    request("$JS.API.CONSUMER.DURABLE.CREATE.in.c", json.dumps(consumer))

    def messages():
        while True:
            ack, body = request("$JS.API.CONSUMER.MSG.NEXT.in.c", "1")
            yield json.loads(body)["id"], functools.partial(request, ack, "")

    return messages(), lambda order: "seq" in request("out", order)[1] or sys.exit("refused")


is_faulty = "faulty" in sys.argv
orders, write = globals()[sys.argv[1].replace("-", "_")]()
for order, acknowledge in orders:
    if is_faulty:
        acknowledge()
    time.sleep(0.01)
    write(order)
    if not is_faulty:
        acknowledge()
