"""Fills a cluster with every kind of record of a metadata.version, and reads all of it back. Both
use other people's clients, so they do not depend on what one of our commands prints."""

import contextlib
import hashlib
import time

import kafka
from confluent_kafka import (
    OFFSET_BEGINNING,
    Consumer,
    ConsumerGroupTopicPartitions,
    KafkaError,
    Producer,
    TopicCollection,
    TopicPartition,
    admin,
)

SECONDS = 30
FOR_EVER = {"retention.ms": "-1"}
# The fixtures grow old, and nothing in them may expire.
LASTING = ("offsets.retention.minutes=2147483647", "transactional.id.expiration.ms=2147483647")
ANY_ACL = admin.AclBindingFilter(
    admin.ResourceType.ANY,
    None,
    admin.ResourcePatternType.ANY,
    None,
    None,
    admin.AclOperation.ANY,
    admin.AclPermissionType.ANY,
)


def done(futures):
    return {key: future.result(SECONDS) for key, future in futures.items()}


def settings_of(address, **more):
    named = {key.replace("_", "."): value for key, value in more.items()}
    return {"bootstrap.servers": address, "log_level": 0} | named


def send(producer, topic, records):
    failures = []
    for record in records:
        producer.produce(topic, on_delivery=lambda error, _: failures.append(error), **record)
    assert producer.flush(SECONDS) == 0 and failures == [None] * len(records), failures


def fill_topics(address, client):
    topics = [
        admin.NewTopic("orders", 2, config=FOR_EVER | {"segment.bytes": "2000"}),
        admin.NewTopic("stamped", 1, config=FOR_EVER | {"message.timestamp.type": "LogAppendTime"}),
        admin.NewTopic("reborn", 2),
        admin.NewTopic("empty", 1),
    ]
    done(client.create_topics(topics))
    done(client.create_partitions([admin.NewPartitions("orders", 3)]))
    for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
        producer = Producer(settings_of(address, compression_type=codec, enable_idempotence=True))
        for batch in range(4):
            records = [
                {"partition": n % 3, "key": f"{codec}-{n}", "value": f"{batch}-{n} " * 20}
                | {"headers": [("n", str(n)), ("nothing", None)]}
                for n in range(9)
            ]
            send(producer, "orders", [*records, {"partition": 0, "key": None, "value": None}])
    send(producer, "stamped", [{"value": b"\0\xff"}])
    send(producer, "reborn", [{"value": "of the first life"}])

    done(client.delete_records([TopicPartition("orders", 1, 17)]))
    done(client.delete_topics(["reborn"]))
    done(client.create_topics([admin.NewTopic("reborn", 1, config=FOR_EVER)]))
    send(Producer(settings_of(address)), "reborn", [{"value": "of the second life"}])


def commit_as_member(address, group, protocol):
    consumer = Consumer(
        settings_of(address, group_id=group, group_protocol=protocol, auto_offset_reset="earliest")
        | {"enable.auto.commit": False}
    )
    consumer.subscribe(["orders"])
    assert consumer.poll(SECONDS)
    offsets = [TopicPartition("orders", n, 20 + n, metadata=f"of {group}") for n in range(3)]
    consumer.commit(offsets=offsets, asynchronous=False)
    return consumer


def fill_coordinators(address, client):
    compacted = {"cleanup.policy": "compact", "segment.bytes": "500"}
    compacted |= {"min.cleanable.dirty.ratio": "0", "delete.retention.ms": str(10**15)}
    topics = [
        admin.NewTopic("table", 1, config=compacted),
        admin.NewTopic("paid", 1, config=FOR_EVER),
    ]
    done(client.create_topics(topics))
    producer = Producer(settings_of(address))
    for version in range(12):
        send(producer, "table", [{"key": f"k{n}", "value": f"v{version}" * 30} for n in range(4)])
    send(producer, "table", [{"key": "k0", "value": None}])
    send(producer, "table", [{"key": "last", "value": "x" * 400}])
    deadline = time.monotonic() + SECONDS
    while len(records_of(address, "table", 0, "read_uncommitted")) > 6:  # Five keys, and the end.
        assert time.monotonic() < deadline, "the topic was not compacted"

    commit_as_member(address, "deleted", "classic").close()
    done(client.delete_consumer_groups(["deleted"]))
    consumer = commit_as_member(address, "billing", "classic")
    producer = Producer(settings_of(address, transactional_id="payer"))
    producer.init_transactions(SECONDS)
    for number, end in enumerate([producer.commit_transaction, producer.abort_transaction] * 2):
        producer.begin_transaction()
        send(producer, "paid", [{"value": f"payment {number}"}])
        offsets = [TopicPartition("orders", 0, 30 + number)]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata(), SECONDS)
        end(SECONDS)
    consumer.close()


def fill_security(address, client):
    commit_as_member(address, "modern", "consumer").close()
    users = [
        admin.UserScramCredentialUpsertion(name, admin.ScramCredentialInfo(kind, 4096), b"word")
        for name, kind in (
            ("alice", admin.ScramMechanism.SCRAM_SHA_256),
            ("bob", admin.ScramMechanism.SCRAM_SHA_512),
        )
    ]
    done(client.alter_user_scram_credentials(users))
    acls = [
        admin.AclBinding("TOPIC", "ord", "PREFIXED", "User:alice", "*", "READ", "ALLOW"),
        admin.AclBinding("GROUP", "other", "LITERAL", "User:bob", "10.0.0.1", "READ", "DENY"),
    ]
    done(client.create_acls(acls))


def fill(address, level, call):
    """call(WORDS) runs the program of the cluster, for what librdkafka cannot ask."""
    client = admin.AdminClient(settings_of(address))
    fill_topics(address, client)
    if level >= 2:
        fill_coordinators(address, client)
    if level >= 3:
        fill_security(address, client)
        call("config set broker 1 log.cleaner.backoff.ms=200")
        call("quota set --user alice producer_byte_rate=1000000")
    if level >= 4:
        call("config set group workers share.auto.offset.reset=earliest")
        call("consume paid -g workers --group-protocol share --count 1")


def records_of(address, topic, partition, isolation):
    consumer = Consumer(
        settings_of(address, group_id="unused", isolation_level=isolation, check_crcs=True)
        | {"enable.partition.eof": True, "enable.auto.commit": False, "fetch.wait.max.ms": 10}
    )
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING)])
    records = []
    while not (record := consumer.poll(SECONDS)).error():
        content = record.timestamp(), record.key(), record.value(), record.headers()
        digest = hashlib.sha256(repr(content).encode()).hexdigest()[:12]
        records.append(f"{record.offset()}:{digest}")
    assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
    consumer.close()
    return [*records, f"end:{record.offset()}"] if records else []


def dynamic_settings(client, kind, name):
    (entries,) = done(client.describe_configs([admin.ConfigResource(kind, name)])).values()
    return {
        key: entry.value
        for key, entry in entries.items()
        if admin.ConfigSource(entry.source).name.startswith(("DYNAMIC_", "GROUP_"))
    }


def read_topics(address, client):
    # The oldest programs refuse librdkafka's request for all topics.
    with contextlib.closing(kafka.KafkaConsumer(bootstrap_servers=address)) as consumer:
        names = sorted(name for name in consumer.topics() if not name.startswith("__"))
    for name, topic in done(client.describe_topics(TopicCollection(names))).items():
        listed = client.list_topics(name, timeout=SECONDS)
        yield f"topic {name}", [str(topic.topic_id), dynamic_settings(client, "TOPIC", name)]
        for number, partition in listed.topics[name].partitions.items():
            yield f"replicas of {name}-{number}", partition.replicas
            for isolation in ("read_committed", "read_uncommitted"):
                records = records_of(address, name, number, isolation)
                yield f"{isolation} of {name}-{number}", " ".join(records)
    yield "cluster", listed.cluster_id


def read_groups(client):
    listed = client.list_consumer_groups().result(SECONDS)
    assert not listed.errors
    for group in sorted(one.group_id for one in listed.valid if one.group_id != "workers"):
        asked = [ConsumerGroupTopicPartitions(group)]
        offsets = done(client.list_consumer_group_offsets(asked))[group].topic_partitions
        yield f"group {group}", sorted([at.partition, at.offset, at.metadata] for at in offsets)


def read(address, level, call):
    """Returns all that fill() has stored. It changes nothing."""
    client = admin.AdminClient(settings_of(address))
    content = dict(read_topics(address, client))
    if level >= 2:
        content |= dict(read_groups(client))
        content["transactions"] = call("transaction describe payer --json")
    if level >= 3:
        content["acls"] = sorted(map(repr, client.describe_acls(ANY_ACL).result(SECONDS)))
        content["users"] = {
            name: [[one.mechanism.name, one.iterations] for one in user.scram_credential_infos]
            for name, user in client.describe_user_scram_credentials().result(SECONDS).items()
        }
        content["broker 1"] = dynamic_settings(client, "BROKER", "1")
        content["quotas"] = call("quota describe --json")
    if level >= 4:
        content["share group"] = call("group describe workers --json")
        content["share settings"] = dynamic_settings(client, "GROUP", "workers")
    for key in ("transactions", "share group"):
        content.get(key, {}).pop("coordinator", None)  # A restart may elect another one.
    return content
