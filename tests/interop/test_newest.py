"""Tests what librdkafka has added since 2.0: admin calls, patterns, both group protocols."""

import unittest

import pytest
from confluent_kafka import (
    Consumer,
    ConsumerGroupState,
    ConsumerGroupTopicPartitions,
    ConsumerGroupType,
    ElectionType,
    KafkaError,
    Producer,
    TopicCollection,
    TopicPartition,
)
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewTopic,
    OffsetSpec,
)
from coordinators import QUICK, start_coordinators

from broker import Broker, wait_until

pytestmark = pytest.mark.ci
PROTOCOLS = {"classic": ConsumerGroupType.CLASSIC, "consumer": ConsumerGroupType.CONSUMER}
SECONDS = 30


def only(futures):
    (future,) = futures.values()
    return future.result(SECONDS)


class Newest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.broker = cls.enterClassContext(
            Broker(
                *QUICK,
                "group.consumer.min.heartbeat.interval.ms=100",
                "group.consumer.heartbeat.interval.ms=100",
                "log.cleaner.backoff.ms=20",
            )
        )
        start_coordinators(cls.broker.address)
        cls.settings = {"bootstrap.servers": cls.broker.address}
        cls.admin = AdminClient(cls.settings)

    def create(self, topic, partitions=1, config=None):
        only(self.admin.create_topics([NewTopic(topic, partitions, 1, config=config or {})]))
        return topic

    def write(self, topic, records, producer=None, partition=0):
        producer = Producer(self.settings) if producer is None else producer
        errors = []
        for key, value in records:
            producer.produce(
                topic, value, key, partition, on_delivery=lambda error, _: errors.append(error)
            )
        producer.flush(SECONDS)
        self.assertEqual(errors, [None] * len(records))

    def member(self, group, protocol, *topics):
        quick = {"heartbeat.interval.ms": 100} if protocol == "classic" else {}
        consumer = Consumer(
            {
                **self.settings,
                **quick,
                "group.id": group,
                "group.protocol": protocol,
                "fetch.wait.max.ms": 20,
                "auto.offset.reset": "earliest",
                "enable.auto.commit": False,
                "topic.metadata.refresh.interval.ms": 200,
            }
        )
        self.addCleanup(consumer.close)
        consumer.subscribe(list(topics))
        return consumer

    def poll_until(self, consumers, condition, what):
        """Returns the values that were read until `condition(values)` held."""
        values = []

        def holds():
            for message in (
                message for consumer in consumers for message in consumer.consume(100, 0.01)
            ):
                self.assertIsNone(message.error())
                values.append(message.value())
            return condition(values)

        wait_until(holds, what)
        return values

    def read(self, consumer, count):
        return self.poll_until([consumer], lambda values: len(values) >= count, f"{count} records")

    def committed(self, group):
        offsets = only(
            self.admin.list_consumer_group_offsets(
                [ConsumerGroupTopicPartitions(group)], require_stable=True
            )
        )
        return {each.partition: each.offset for each in offsets.topic_partitions}

    def test_topics_and_the_cluster_are_listed_and_described(self):
        self.create("listed", 3)
        self.assertEqual(
            len(self.admin.list_topics(timeout=SECONDS).topics["listed"].partitions), 3
        )
        self.assertIn("listed", Producer(self.settings).list_topics(timeout=SECONDS).topics)
        described = only(
            self.admin.describe_topics(
                TopicCollection(["listed"]), include_authorized_operations=True
            )
        )
        self.assertEqual(
            [partition.leader.port for partition in described.partitions], [self.broker.port] * 3
        )
        cluster = self.admin.describe_cluster().result(SECONDS)
        self.assertEqual(
            [node.port for node in (cluster.controller, *cluster.nodes)], [self.broker.port] * 2
        )
        elected = self.admin.elect_leaders(
            ElectionType.PREFERRED, [TopicPartition("listed", 0)]
        ).result(SECONDS)
        self.assertEqual(
            [error.code() for error in elected.values()], [KafkaError.ELECTION_NOT_NEEDED]
        )
        only(self.admin.delete_topics(["listed"]))
        self.assertNotIn("listed", self.admin.list_topics(timeout=SECONDS).topics)

    def test_settings_are_changed_offsets_are_listed_and_records_are_deleted(self):
        topic = self.create("trimmed")
        change = ConfigEntry("retention.ms", "7200000", incremental_operation=AlterConfigOpType.SET)
        only(
            self.admin.incremental_alter_configs(
                [ConfigResource("topic", topic, incremental_configs=[change])]
            )
        )
        self.assertEqual(
            only(self.admin.describe_configs([ConfigResource("topic", topic)]))[
                "retention.ms"
            ].value,
            "7200000",
        )
        self.write(topic, [(None, b"v")] * 5)
        self.assertEqual(
            only(self.admin.delete_records([TopicPartition(topic, 0, 2)])).low_watermark, 2
        )
        for spec, offset in (
            (OffsetSpec.earliest(), 2),
            (OffsetSpec.latest(), 5),
            (OffsetSpec.for_timestamp(1), 2),
        ):
            self.assertEqual(
                only(self.admin.list_offsets({TopicPartition(topic, 0): spec})).offset, offset
            )

    def test_two_members_share_a_topic_and_an_admin_sees_changes_and_deletes_their_group(self):
        for protocol, kind in PROTOCOLS.items():
            with self.subTest(protocol):
                group = topic = self.create(f"shared-{protocol}", 4)
                members = [self.member(group, protocol, topic) for _ in range(2)]
                self.poll_until(
                    members,
                    lambda _: [len(each.assignment()) for each in members] == [2, 2],
                    "equal shares",
                )
                for partition in range(4):
                    self.write(topic, [(None, b"%d" % partition)], partition=partition)
                values = self.poll_until(
                    members, lambda values: len(values) >= 4, "a record of each partition"
                )
                self.assertEqual(sorted(values), [b"0", b"1", b"2", b"3"])
                for member in members:
                    member.commit(asynchronous=False)
                self.assertEqual(self.committed(group), {0: 1, 1: 1, 2: 1, 3: 1})

                described = only(self.admin.describe_consumer_groups([group]))
                self.assertEqual(
                    (described.type, described.state), (kind, ConsumerGroupState.STABLE)
                )
                self.assertEqual(
                    [len(each.assignment.topic_partitions) for each in described.members], [2, 2]
                )
                listed = self.admin.list_consumer_groups(types={kind}).result(SECONDS).valid
                self.assertEqual(
                    [each.group_id for each in listed if each.group_id.startswith("shared")],
                    [group],
                )

                members[1].close()
                self.poll_until(
                    members[:1],
                    lambda _: len(members[0].assignment()) == 4,
                    "the share of the member that has left",
                )
                members[0].close()
                rewind = ConsumerGroupTopicPartitions(group, [TopicPartition(topic, 3, 0)])
                only(self.admin.alter_consumer_group_offsets([rewind]))
                self.assertEqual(self.committed(group), {0: 1, 1: 1, 2: 1, 3: 0})
                only(self.admin.delete_consumer_groups([group]))
                self.assertEqual(self.committed(group), {})

    def test_a_pattern_finds_the_topics_that_exist_and_one_that_is_created_later(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.write(self.create(f"not-{protocol}-1"), [(None, b"other")])
                self.write(self.create(f"{protocol}-1"), [(None, b"first")])
                member = self.member(f"pattern-{protocol}", protocol, f"^{protocol}-[0-9]+")
                self.assertEqual(self.read(member, 1), [b"first"])
                member.commit(asynchronous=False)
                self.write(self.create(f"{protocol}-2"), [(None, b"later")])
                self.assertEqual(self.read(member, 1), [b"later"])

    def test_records_and_offsets_share_the_fate_of_their_transaction(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                source, copy = self.create(f"source-{protocol}"), self.create(f"copy-{protocol}")
                self.write(source, [(None, b"v")] * 2)
                member = self.member(source, protocol, source)
                self.read(member, 2)
                producer = Producer({**self.settings, "transactional.id": copy})
                producer.init_transactions(SECONDS)
                for offset, end in enumerate(
                    (producer.abort_transaction, producer.commit_transaction) * 2
                ):
                    producer.begin_transaction()
                    self.write(copy, [(None, b"%d" % offset)], producer)
                    producer.send_offsets_to_transaction(
                        [TopicPartition(source, 0, offset)], member.consumer_group_metadata()
                    )
                    end(SECONDS)
                    wait_until(
                        lambda: self.committed(source) == [{}, {0: 1}, {0: 1}, {0: 3}][offset],
                        "the committed offset",
                    )
                self.assertEqual(self.read(self.member(copy, protocol, copy), 2), [b"1", b"3"])

    def test_position_and_commit_reach_the_end_of_a_compacted_topic_that_ends_with_a_tombstone(
        self,
    ):
        topic = self.create(
            "table",
            config={
                "cleanup.policy": "compact",
                "max.compaction.lag.ms": 50,
                "delete.retention.ms": 0,
            },
        )
        self.write(topic, [(b"a", b"1"), (b"b", b"1"), (b"b", None)])
        reader = Consumer({**self.settings, "group.id": "none", "fetch.wait.max.ms": 20})
        self.addCleanup(reader.close)

        def is_purged():
            reader.assign([TopicPartition(topic, 0, 0)])
            return self.poll_until(
                [reader], lambda values: values[-2:] == [b"2", None], "the end"
            ) == [b"1", b"2", None]

        self.write(topic, [(b"c", b"2"), (b"d", None)])
        wait_until(is_purged, "the first tombstone to go")
        member = self.member(topic, "consumer", topic)
        self.assertEqual(self.read(member, 3), [b"1", b"2", None])
        member.commit(asynchronous=False)
        self.assertEqual(
            (member.position([TopicPartition(topic, 0)])[0].offset, self.committed(topic)),
            (5, {0: 5}),
        )
