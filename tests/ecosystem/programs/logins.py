"""logins.py confluent-kafka|kafka-python FILE logs in with that client. tests/ecosystem/security.py
describes the rest."""

import contextlib
import json
import logging
import sys
import time
from pathlib import Path


def confluent_kafka(attempt, stack):
    from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

    def on_error(error, *_):
        # librdkafka tries a refused login again for ever, and only tells this callback.
        if error and (
            error.code() not in (KafkaError._TRANSPORT, KafkaError._ALL_BROKERS_DOWN)
            or "alert" in error.str()
        ):
            errors.append(error)

    names = {
        "bootstrap.servers": "bootstrap",
        "security.protocol": "protocol",
        "ssl.ca.location": "authority",
        "ssl.key.location": "keystore",
        "ssl.certificate.location": "keystore",
        "sasl.mechanism": "mechanism",
        "sasl.username": "user",
        "sasl.password": "password",
    }
    errors, topic = [], attempt["topic"]
    settings = {key: attempt[name] for key, name in names.items() if name in attempt}
    if "token_file" in attempt:
        settings["oauth_cb"] = lambda _: (
            Path(attempt["token_file"]).read_text(),
            time.time() + 600,
        )
    producer = Producer(settings | {"enable.idempotence": True, "error_cb": on_error})
    consumer = Consumer(
        settings | {"group.id": topic, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    )
    stack.callback(consumer.close)
    consumer.subscribe([topic])

    def write(value):
        producer.produce(topic, value, value, on_delivery=on_error)
        while producer.flush(0.1) and not errors:
            pass
        if errors:
            producer.purge()
            raise KafkaException(errors[0])

    def read():
        return [message.error() or message.value() for message in consumer.consume(100, 0.01)]

    return write, read, lambda: consumer.commit(asynchronous=False)


def kafka_python(attempt, stack):
    from kafka import KafkaConsumer, KafkaProducer
    from kafka.net.sasl.oauth import AbstractTokenProvider

    class Tokens(AbstractTokenProvider):
        def token(self):
            return Path(attempt["token_file"]).read_text()

    names = {
        "bootstrap_servers": "bootstrap",
        "security_protocol": "protocol",
        "ssl_cafile": "authority",
        "ssl_certfile": "keystore",
        "sasl_mechanism": "mechanism",
        "sasl_plain_username": "user",
        "sasl_plain_password": "password",
    }
    settings = {key: attempt[name] for key, name in names.items() if name in attempt}
    settings |= {"sasl_oauth_token_provider": Tokens(), "bootstrap_timeout_ms": 5000}
    topic = attempt["topic"]
    producer = stack.enter_context(contextlib.closing(KafkaProducer(**settings)))
    producer.partitions_for(topic)
    consumer = KafkaConsumer(
        topic, group_id=topic, auto_offset_reset="earliest", enable_auto_commit=False, **settings
    )
    stack.callback(consumer.close)

    def read():
        return [record.value for records in consumer.poll(10).values() for record in records]

    return lambda value: producer.send(topic, value, value).get(), read, consumer.commit


def write_and_read(client, attempt):
    with contextlib.ExitStack() as stack:
        write, read, commit = client(attempt, stack)
        values, unwritten = [], list(range(attempt["count"]))
        while len(values) < attempt["count"]:
            if unwritten:
                write(b"%d" % unwritten.pop(0))
            time.sleep(0.1)
            values += read()
        commit()
        return [value.decode() for value in values]


def main(name, file):
    logging.basicConfig(format="%(asctime)s %(name)s %(message)s")
    client = {"confluent-kafka": confluent_kafka, "kafka-python": kafka_python}[name]
    for attempt in json.loads(Path(file).read_text()):
        try:
            outcome = {"values": write_and_read(client, attempt)}
        except Exception as error:
            outcome = {"error": repr(error)}
        print(json.dumps(outcome), flush=True)


main(*sys.argv[1:])
