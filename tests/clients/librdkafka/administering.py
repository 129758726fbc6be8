"""Uses the admin client, with several requests under way."""

import threading
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any

from calls import OTHER, Client
from confluent_kafka import (
    ConsumerGroupTopicPartitions,
    ElectionType,
    TopicCollection,
    TopicPartition,
)
from confluent_kafka.admin import (  # type: ignore[attr-defined]
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewPartitions,
    NewTopic,
    OffsetSpec,
    ResourceType,
)
from settings import PARTITIONS, Draw, connection

# These succeed on a healthy cluster, whatever the others have done.
SURE = ("describe_cluster", "list_offsets")


def arguments(draw: Draw) -> dict[str, Callable[[], list[Any]]]:
    """The arguments of each function. The topic and the group may exist or not."""
    topic, group = f"scratch-{draw.randrange(3)}", f"scratch-{draw.randrange(3)}"
    places = [TopicPartition("in", each, 0) for each in range(draw.randint(1, PARTITIONS))]
    ends = OffsetSpec.earliest(), OffsetSpec.latest()  # type: ignore[no-untyped-call]
    spec = draw.choice((*ends, OffsetSpec.for_timestamp(1)))
    entry = ConfigEntry("retention.ms", "3600000", incremental_operation=AlterConfigOpType.SET)
    described = draw.choice(((ResourceType.TOPIC, topic), (ResourceType.BROKER, "1")))
    return {
        "create_topics": lambda: [[NewTopic(topic, draw.randint(1, 2), draw.randint(1, 3))]],
        "delete_topics": lambda: [[topic]],
        "create_partitions": lambda: [[NewPartitions(topic, draw.randint(2, 4))]],
        "describe_topics": lambda: [TopicCollection([topic, "in"])],
        "describe_cluster": list,
        "describe_configs": lambda: [[ConfigResource(*described)]],
        "incremental_alter_configs": lambda: [
            [ConfigResource(ResourceType.TOPIC, topic, incremental_configs=[entry])]
        ],
        "list_offsets": lambda: [dict.fromkeys(places, spec)],
        "delete_records": lambda: [[TopicPartition(topic, 0, 0), *places]],
        "elect_leaders": lambda: [ElectionType.PREFERRED, places],
        "list_consumer_groups": list,
        "describe_consumer_groups": lambda: [[group, "absent"]],
        "delete_consumer_groups": lambda: [[group, "absent"]],
        "list_consumer_group_offsets": lambda: [[ConsumerGroupTopicPartitions(group)]],
        "alter_consumer_group_offsets": lambda: [[ConsumerGroupTopicPartitions(group, places)]],
    }


def request(client: Client, admin: AdminClient, draw: Draw, room: threading.Semaphore) -> None:
    # A process uses only some functions, so that a crash in one does not hide the others.
    usable = arguments(draw)
    function = draw.choice([*SURE, *draw.lasting("functions").sample(list(usable), 5)])
    timeout_ms = draw.timeout_ms()
    options = {"request_timeout": timeout_ms / 1000}
    # elect_leaders() takes no timeout: examples/findings/confluent-kafka-elect-leaders.
    if draw.chance(0.2) or function == "elect_leaders":
        timeout_ms, options = client.config["socket.timeout.ms"], {}
    futures: list[Future[object]] = []
    with client.call(function, 0):
        result = getattr(admin, function)(*usable[function](), **options)
        futures = list(result.values()) if isinstance(result, dict) else [result]
    if not futures:
        room.release()
        return
    progress = function in SURE and timeout_ms >= 1000
    call = client.call(f"{function} future", timeout_ms, [OTHER], progress)

    def on_done(future: Future[object]) -> None:
        call.end(future.exception())
        room.release()

    # All futures of a request end together.
    futures[-1].add_done_callback(on_done)


def administer(draw: Draw) -> None:
    client = Client(draw, connection(draw, may_be_hasty=True))
    admin = AdminClient(client.config)
    slots = draw.randint(1, 4)
    room = threading.Semaphore(slots)
    while client.lives():
        if room.acquire(timeout=0.5):
            request(client, admin, draw, room)
        with client.call("AdminClient.poll", 0):
            admin.poll(0)
        draw.sleep(500)
    # The documents promise nothing for a request that is under way when the client is closed.
    for _ in range(slots):
        room.acquire()
    with client.call("AdminClient.__exit__", progress=True) as call:
        call.has_progressed = False
        admin.__exit__(None, None, None)
    client.closed()
