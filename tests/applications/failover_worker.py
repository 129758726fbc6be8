"""Copies `orders` to `invoices`, and begins again after each error.
usage: failover_worker.py HOW [ERROR]

HOW is a function of this file. With ERROR, the loop ends at an error that has this text, and the
process lives on."""

import itertools
import json
import os
import socket
import sys
import time


def from_stream(write):
    import redis

    # By default redis-py times out after 5 s, and retries. These programs do neither.
    server = redis.Redis(socket_timeout=None, retry=None)
    for position in itertools.cycle("0>"):
        for _, entries in server.xreadgroup("all", "one", {"orders": position}, 4, block=10_000):
            for entry, fields in entries:
                write(server, entry, str(fields))


def transaction():
    def write(server, entry, body):
        server.pipeline().rpush("invoices", body).xack("orders", "all", entry).execute()

    from_stream(write)


def pipeline():
    """This one is faulty: a full Redis refuses the write, and takes the ack."""

    def write(server, entry, body):
        commands = server.pipeline(transaction=False)
        commands.rpush("invoices", body).xack("orders", "all", entry).execute()

    from_stream(write)


def script():
    text = "redis.call('rpush', 'invoices', ARGV[2]) redis.call('xack', 'orders', 'all', ARGV[1])"
    from_stream(lambda server, entry, body: server.eval(text, 0, entry, body))


def cache():
    """Redis is no queue here, and the orders come from Kafka."""
    import redis

    from_topic(lambda body: redis.Redis(retry=None).sadd("invoices", body))


def mongodb():
    import pymongo

    def write(body):
        if not invoices.find_one({"_id": body}):
            with client.start_session() as session, session.start_transaction():
                invoices.insert_one({"_id": body}, session=session)

    with pymongo.MongoClient(os.environ["MONGODB_URI"]) as client:
        invoices = client.shop.invoices
        from_topic(write)


def from_topic(write):
    import confluent_kafka

    settings = {"group.id": "all", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = confluent_kafka.Consumer({"bootstrap.servers": "localhost:9092", **settings})
    consumer.subscribe(["orders"])
    try:
        while True:
            write(consumer.poll().value().decode())
            consumer.commit(asynchronous=False)
    finally:
        consumer.close()


def rabbitmq():
    import pika

    parameters = pika.ConnectionParameters(blocked_connection_timeout=15)
    with pika.BlockingConnection(parameters) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for method, _, body in channel.consume("orders"):
            channel.basic_publish("", "invoices", body, pika.BasicProperties(delivery_mode=2))
            channel.basic_ack(method.delivery_tag)
    raise RuntimeError("cancelled")


def nats():
    """Its consumer is ephemeral."""
    numbers = itertools.count()

    def ask(subject, body):
        send(f"PUB {subject} {inbox}.{next(numbers)} {len(body)}\r\n{body}")
        while not (words := connection.readline().split())[0].endswith("MSG"):
            if words == ["PING"]:
                send("PONG")
        content = connection.read(int(words[-1]) + 2).strip()
        if content.startswith(("NATS/1.0 409", "NATS/1.0 503")):
            raise RuntimeError(content)
        return words[3], content

    def send(text):
        print(text, end="\r\n", file=sender, flush=True)

    inbox = f"_INBOX.{time.time_ns()}"
    server = socket.create_connection(("nats", 4222), timeout=20)
    with server, server.makefile(newline="") as connection, server.makefile("w") as sender:
        send('CONNECT {"verbose": false, "headers": true, "no_responders": true}')
        send(f"SUB {inbox}.* 1")
        consumer = {"stream_name": "ORDERS", "config": {"ack_policy": "explicit"}}
        name = json.loads(ask("$JS.API.CONSUMER.CREATE.ORDERS", json.dumps(consumer))[1])["name"]
        while True:
            pull = json.dumps({"batch": 1, "expires": 10**10})
            reply, body = ask(f"$JS.API.CONSUMER.MSG.NEXT.ORDERS.{name}", pull)
            if reply.startswith("$JS.ACK"):
                ask("invoices", body)
                send(f"PUB {reply} 0\r\n")


while True:
    try:
        globals()[sys.argv[1]]()
    except Exception as error:
        said = f"{type(error).__name__}: {error}"
        print(said, file=sys.stderr)
        time.sleep(10**7 if any(text in said for text in sys.argv[2:]) else 3)
