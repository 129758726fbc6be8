"""What sweep.py runs: its base scenarios, and the values that `--list-values` does not have.

A value is a tuple of settings, each KEY=VALUE. A size comes with the settings that it needs, and
with those that keep its run short."""

import pathlib
import re
from dataclasses import dataclass

HERE = pathlib.Path(__file__).resolve().parent
KAFKA, ZOOKEEPER = HERE / "kafka.toml", HERE / "zookeeper.toml"
KAFKA_IDLE, ZOOKEEPER_IDLE = HERE / "kafka-idle.toml", HERE / "zookeeper-idle.toml"


@dataclass(frozen=True)
class Base:
    file: pathlib.Path
    changes: tuple = ()

    @property
    def is_idle(self):
        return self.file in (KAFKA_IDLE, ZOOKEEPER_IDLE)

    @property
    def is_kafka(self):
        return self.file in (KAFKA, KAFKA_IDLE)


ONE_BROKER = "cluster.brokers=1", 'fault[0].node="broker-0"', "action=[]"
KAFKA_4 = ('like="kafka-4"',)
KAFKA_3 = 'like="kafka-3"', "share_group=[]", 'group[1].protocols=["cooperative"]'
BASES = {
    "faultline": Base(KAFKA),
    "one-broker": Base(KAFKA, ONE_BROKER),
    "kafka-4": Base(KAFKA, (*KAFKA_4, 'duration="6s"')),
    "kafka-3": Base(KAFKA, (*KAFKA_3, 'duration="6s"')),
    "zookeeper": Base(ZOOKEEPER),
    "idle": Base(KAFKA_IDLE),
    "idle-one-broker": Base(KAFKA_IDLE, ONE_BROKER),
    "idle-kafka-4": Base(KAFKA_IDLE, KAFKA_4),
    "idle-kafka-3": Base(KAFKA_IDLE, KAFKA_3),
    "idle-zookeeper": Base(ZOOKEEPER_IDLE),
}

# --- time ---

# These would make an idle run a busy one, or a short one. The other bases have them.
NOT_IDLE = re.compile(r'="(0s|1ns|1ms)"$|\.ms=(0|1|10)$|\.rate=100000$|^duration=')


def step(node, by):
    return f'fault[1].node="{node}"', f'fault[1].by="{by}"'


def fault(text):
    return (f"fault[0]={{ {text} }}",)


COMPACTED = 'topic[0].config.cleanup.policy="compact"', 'producer[0].tombstones="1/4"'
WRITER = 'at = "15s", node = "writer-0", for = "30s"'
KAFKA_TIMERS = [
    ('duration="6m"',),  # Our own broker spares a segment for five minutes.
    ('duration="6m"', *step("broker-0", "2h"), "topic[0].config.retention.ms=3600000"),
    *(step(node, by) for node in ("broker-0", "payer-0", "copier-0") for by in ("-48h", "48h")),
    step("writer-0", "-200000h"),
    step("writer-0", "-20s"),
    COMPACTED,
    (*COMPACTED, "topic[0].config.min.compaction.lag.ms=30000"),
    (*COMPACTED, "topic[0].config.min.compaction.lag.ms=3600000"),
    ('topic[0].config.cleanup.policy="compact,delete"', "topic[0].config.retention.ms=30000"),
    ('action=[{ at = "50s", do = "alter_config", topic = "in", config."retention.ms" = 5000 }]',),
    ('action=[{ at = "50s", do = "alter_config", config."log.retention.ms" = 5000 }]',),
    ('action=[{ at = "50s", do = "delete_records", partition = "in-0" }]',),
    (
        "cluster.config.offsets.retention.minutes=9",
        "cluster.first_config.offsets.retention.minutes=1",
    ),
    ('group[0].reset="latest"', 'group[1].reset="latest"', 'pipeline[0].reset="latest"'),
    ('group[0].reset="earliest"', 'group[1].reset="earliest"', 'pipeline[0].reset="earliest"'),
    ("group[0].subsets=true", 'group[0].stay=["5s", "90s"]'),
    ('group[0].changes=["topics", "assignor"]', 'group[0].change_every=["5s", "90s"]'),
    fault(f'kind = "hold_request", request = "Produce", {WRITER}'),
    (
        *fault(f'kind = "hold_response", request = "Produce", {WRITER}'),
        'producer[0].request_timeout="9s"',
        'producer[0].delivery_timeout="1m"',
    ),
    *(
        fault(f'at = "5s", kind = "{kind}", node = "{node}-0", {length} = "85s"')
        for kind, length in (("pause", "for"), ("kill", "restart_after"))
        for node in ("broker", "payer", "modern", "copier")
    ),
]
ZOOKEEPER_TIMERS = [
    ('duration="6m"',),
    *(step(node, by) for node in ("follower", "lock-1") for by in ("-48h", "48h")),
    *(
        fault(f'at = "5s", kind = "{kind}", node = "{node}", {length} = "85s"')
        for kind, length in (("pause", "for"), ("kill", "restart_after"))
        for node in ("leader", "follower", "lock-1", "watch")
    ),
]


def timers_of(base, listed):
    """Gives each timer among the `listed` settings times that pass within an idle run."""
    timers = list(KAFKA_TIMERS if base.is_kafka else ZOOKEEPER_TIMERS)
    for key in dict.fromkeys(setting.split("=")[0] for setting in listed):
        if ".config." in key and key.endswith(".ms"):
            timers += [(f"{key}=1500",), (f"{key}=20000",)]
        elif f'{key}="1s"' in listed and "latency" not in key and not key.startswith("liveness"):
            timers += [(f'{key}="20s"',)]
    return timers


# --- size ---

CLIENTS = "producer[0]", "producer[1]", "consumer[0]", "admin[0]", "group[0]", "group[1]"
MEMBERS = "pipeline[0]", "share_group[0]"
NAME_BYTES = 249
ROOMY = ("cluster.config.message.max.bytes=40000000",)
SPARING = {
    "producer[0]": ("producer[0].sends=2",),
    "producer[1]": ("producer[1].sends=1",),
    "admin[0]": ('admin[0].actions=["list_offsets"]',),
    "share_group[0]": ('share_group[0].every="1s"',),
}


def topics(count, name_bytes):
    more = (f'{{ name = "{i:x<{name_bytes}}" }}' for i in range(count))
    return (f'topic=[{{ name = "in", partitions = 2 }}, {{ name = "out" }}, {", ".join(more)}]',)


def records(producer, batch, value_bytes, sends):
    keys = {"batch": batch, "value_bytes": value_bytes, "sends": sends}
    return tuple(f"producer[{producer}].{key}={value}" for key, value in keys.items())


def kafka_sizes(partitions, topic_count, brokers, clients, value_bytes, batch):
    return [
        *((f"topic[{i}].partitions={partitions}",) for i in (0, 1)),
        topics(topic_count, 8),
        (f"cluster.brokers={brokers}",),
        (f"cluster.brokers={brokers}", f"topic[0].replication={brokers}"),
        *(
            (f"{table}.count={clients}", *(SPARING.get(table, ()) if clients > 100 else ()))
            for table in (*CLIENTS, *MEMBERS)
        ),
        *((*records(i, 1, value_bytes, 2), *ROOMY) for i in (0, 1)),
        (*records(0, 5, value_bytes, 1), *ROOMY),
        (*records(0, 1, value_bytes, 2), 'producer[0].codecs=["zstd"]'),
        *(records(i, batch, 200, 2) for i in (0, 1)),
    ]


NAMES = [
    topics(20, NAME_BYTES),
    *((f'{table}.name="{table[:2]:x<{NAME_BYTES}}"',) for table in (*CLIENTS, *MEMBERS)),
]


def sizes_of(base, at_limit):
    """Returns each size at its limit, or at a part of it that costs about a second."""
    if not base.is_kafka:
        count = 50 if at_limit else 15
        return [
            ("ensemble.servers=9", "ensemble.observers=9"),
            (f'client[0].name="{"x" * NAME_BYTES}"',),
            tuple(f"client[{i}].count={count}" for i in range(4)),
        ]
    if at_limit:
        return kafka_sizes(1000, 1000, 100, 1000, 16 << 20, 10000)
    return [*kafka_sizes(70, 70, 12, 40, 1 << 20, 1000), *NAMES]
