"""Uses the share consumer, with both modes of acknowledgement."""

from calls import OTHER, Client
from confluent_kafka import AcknowledgeType, KafkaException, Message, ShareConsumer, TopicPartition
from settings import Draw, connection, rejoins_ms
from topics import expect_of_log

# The delivery count of each record whose acceptance or rejection the broker has confirmed.
_finished: dict[tuple[int | None, int | None], int] = {}


def share(draw: Draw) -> None:
    is_explicit = draw.chance(0.6)
    settings = connection(draw) | {
        "group.id": f"sharers-{draw.instance}",
        "share.acknowledgement.mode": "explicit" if is_explicit else "implicit",
    }
    settings |= draw.some(
        {
            "check.crcs": True,
            "fetch.wait.max.ms": draw.within(100, 900),
            "max.poll.records": draw.within(1, 1000),
        }
    )
    client = Client(draw, settings, rejoins_ms(settings))
    consumer = ShareConsumer(client.config)

    def on_commit(_: dict[TopicPartition, set[int]], __: KafkaException | None) -> None:
        """Its presence makes the library keep the results."""

    if draw.chance(0.5):
        consumer.set_acknowledgement_commit_callback(on_commit)
    with client.call("ShareConsumer.subscribe"):
        consumer.subscribe(["in"])
    while client.lives():
        records = poll(client, consumer, draw.within(0, 2000))
        ended = [each for each in records if not is_explicit or end(client, consumer, each, draw)]
        match draw.choice(("sync", "async", "with the next poll", "with the next poll")):
            case "sync":
                commit(client, consumer, ended, draw.timeout_ms())
            case "async":
                with client.call("commit_async", 0, ["_FATAL"]):
                    consumer.commit_async()
        if draw.chance(0.02):
            with client.call("ShareConsumer.unsubscribe", None, ["_FATAL"]):
                consumer.unsubscribe()
            with client.call("ShareConsumer.subscribe", None, ["_FATAL"]):
                consumer.subscribe(["in"])
        draw.sleep(500)
    # rdkafka.h: "The maximum blocking time is roughly limited to socket.timeout.ms".
    with client.call("ShareConsumer.close", 2 * client.config["socket.timeout.ms"], [OTHER]):
        consumer.close()
    client.closed()


def poll(client: Client, consumer: ShareConsumer, timeout_ms: int) -> list[Message]:
    records: list[Message] = []
    with client.call("ShareConsumer.poll", timeout_ms, [OTHER], progress=True) as call:
        records = list(consumer.poll(timeout_ms / 1000))
        call.failure = next((error for one in records if (error := one.error()) is not None), None)
        call.has_progressed = bool(records)
    for record in records:
        # An earlier delivery, whose lock has expired, may have waited in this consumer.
        count = record.delivery_count() or 0
        expect_of_log(
            client,
            count <= _finished.get((record.partition(), record.offset()), count),
            "a record is not delivered again after a confirmed acknowledgement",
            f"in-{record.partition()} offset {record.offset()} came as delivery {count}",
        )
    return records


def end(client: Client, consumer: ShareConsumer, record: Message, draw: Draw) -> bool:
    """Acknowledges the record, and returns whether that is final."""
    kinds = (AcknowledgeType.ACCEPT, AcknowledgeType.REJECT, AcknowledgeType.RELEASE)
    kind = draw.choices(kinds, (4, 1, 1))[0]
    with client.call("acknowledge", 0) as call:
        consumer.acknowledge(record, kind)
    return call.failure is None and kind != AcknowledgeType.RELEASE


def commit(client: Client, consumer: ShareConsumer, ended: list[Message], timeout_ms: int) -> None:
    with client.call("commit_sync", timeout_ms, ["_FATAL"]):
        results = consumer.commit_sync(timeout_ms / 1000)
        confirmed = {place.partition for place, error in results.items() if error is None}
        for record in ended:
            if record.partition() in confirmed:
                _finished[record.partition(), record.offset()] = record.delivery_count() or 0
