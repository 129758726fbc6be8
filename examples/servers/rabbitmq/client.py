"""Keeps the words in a quorum queue of RabbitMQ, with publisher confirms. It needs
pika."""

import pika

from examples.servers import words


def connect(host):
    channel = pika.BlockingConnection(pika.ConnectionParameters(host, heartbeat=5)).channel()
    channel.queue_declare("words", durable=True, arguments={"x-queue-type": "quorum"})
    channel.confirm_delivery()
    return channel


def read(channel):
    """It acknowledges nothing, so a second attempt gets all messages again."""
    return sorted({body.decode() for body in iter(lambda: channel.basic_get("words")[2], None)})


words.main(
    connect,
    add=lambda channel, word: channel.basic_publish("", "words", word, mandatory=True),
    read=read,
    errors=(
        OSError,
        pika.exceptions.AMQPError,
        pika.adapters.utils.connection_workflow.AMQPConnectorException,
    ),
)
