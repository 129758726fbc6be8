"""Tests responses of Apache Kafka 4.4 at the edges of the protocol, and what the broker's log says
of them.

The differential test in tests/ecosystem has found these cases, and has many more. That test needs
Maven, so the main cases are repeated here.
"""

import contextlib
import struct
import unittest

from kafka.record.default_records import DefaultRecordBatchBuilder

import wire
from broker import Broker, wait_until
from wire import BROKER, DELETE, NO_ID, SET, TOPIC, Client, batch, now_ms, write

OK, OFFSET_METADATA_TOO_LARGE, INVALID_GROUP_ID, INVALID_TIMESTAMP = 0, 12, 24, 32
INVALID_REQUEST, GROUP_SUBSCRIBED_TO_TOPIC, INVALID_RECORD, UNKNOWN_TOPIC_ID = 42, 86, 87, 100
GROUP = 32


def gets_response(address, frame):
    with (
        contextlib.closing(wire.Connection(address)) as client,
        contextlib.suppress(ConnectionError),
    ):
        return bool(client.ask(frame))
    return False


class Responses(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.broker = cls.enterClassContext(
            Broker(
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "group.initial.rebalance.delay.ms=0",
            )
        )
        cls.client = Client(cls.broker.address)
        cls.client.create("t")
        cls.topic_id = cls.client.topic("t")["id"]
        for kind in (0, 1):
            cls.client.call(10, 1, "sb", ["g", kind], "ih")
        wait_until(lambda: cls.client.call(16, 0, "", [], "h") == [OK], "the coordinator of groups")
        wait_until(
            lambda: cls.client.call(22, 0, "si", ["first", 1000], "ih")[1] == OK,
            "the coordinator of transactions",
        )

    def commit(self, group, topic_id, text=""):
        request = [group, -1, "", None, [[topic_id, [[0, 5, -1, text]]]]]
        return self.client.call(8, 10, "siss[u[iqis]]", request, "i[u[ih]]", True)[1]

    def settle(self, group, subscription):
        """Returns the request with which a second member joins."""
        join = [group, 30_000, "", "consumer", [["range", subscription]]]
        _, generation, _, _, member = self.client.call(11, 0, "siss[sy]", join, "hisss")
        self.client.call(14, 0, "sis[sy]", [group, generation, member, [[member, b"mine"]]], "hy")
        return wire.request(11, 0, write("siss[sy]", join, False))

    def test_the_decoder_lets_pass_what_kafkas_does(self):
        no_topics = struct.pack(">iiibii", 0, 0, 0, 0, 0, -1) + b"\1\1\1"
        for what, key, version, body in (
            ("all topics, as librdkafka asks for them", 3, 13, bytes(5) + b"\1\0\0"),
            ("spare bytes", 16, 0, bytes(4)),
            ("spare bytes after ApiVersions", 18, 0, b"x"),
            ("an array of length -2", 3, 1, struct.pack(">i", -2)),
            ("a negative compact length", 3, 9, b"\0\xff\xff\xff\xff\x0f" + bytes(4)),
            ("bits beyond the 32nd", 3, 9, b"\0\x81\x80\x80\x80\x70" + bytes(4)),
            (
                "a known tag of a wrong size",
                1,
                13,
                b"\0\xff\xff\xff\xff" + no_topics + b"\1\0\3\0ab",
            ),
        ):
            self.assertTrue(
                gets_response(self.broker.address, wire.request(key, version, body)), what
            )
        self.assertEqual(self.client.produce("t", batch() + batch()[:30]), OK)
        self.assertEqual(self.client.produce("t", batch() + batch()), INVALID_RECORD)

    def test_a_subscription_may_lack_the_fields_of_its_version(self):
        self.settle("short", write("h<s>y", [3, ["other"], None], False))
        self.settle("reads", write("h<s>y", [3, ["t"], None], False))
        for group, code in ("short", OK), ("reads", GROUP_SUBSCRIBED_TO_TOPIC):
            self.assertEqual(
                self.client.call(47, 0, "s[s[i]]", [group, [["t", [[0]]]]], "hi[s[ih]]")[2],
                [["t", [[0, code]]]],
            )

    def test_the_bad_records_of_a_batch_are_named(self):
        def refusal(*keys_and_delays):
            builder = DefaultRecordBatchBuilder(2, 1, False, -1, -1, -1, 1 << 30)
            for index, (key, delay) in enumerate(keys_and_delays):
                builder.append(index, now_ms() + delay, key, b"v", [])
            request = [None, 1, 10_000, [["keyed", [[0, bytes(builder.build())]]]]]
            _, code, _, _, _, named, _ = self.client.call(
                0, 8, "shi[s[iy]]", request, "[s[ihqqq[is]s]]i"
            )[0][0][1][0]
            return code, [index for index, _ in named]

        self.client.create("keyed", [("cleanup.policy", "compact")])
        good, keyless, late = (b"k", 0), (None, 0), (b"k", 86_400_000)
        self.assertEqual(refusal(good, keyless, good, keyless), (INVALID_RECORD, [1, 3]))
        self.assertEqual(refusal(keyless, good, late), (INVALID_TIMESTAMP, [0, 2]))
        self.assertEqual(refusal(*[keyless] * 10_001), (INVALID_RECORD, list(range(10_000))))

    def test_offsets_go_by_the_ids_of_topics(self):
        unknown = bytes([7] * 16)
        self.assertEqual(self.commit("ids", self.topic_id), [[self.topic_id, [[0, OK]]]])
        for topic_id in unknown, NO_ID:
            self.assertEqual(self.commit("ids", topic_id), [[topic_id, [[0, UNKNOWN_TOPIC_ID]]]])
        stored, missing = (
            [self.topic_id, [[0, 5, -1, "", OK]]],
            [unknown, [[0, -1, -1, "", UNKNOWN_TOPIC_ID]]],
        )
        for wanted, right in (
            (None, [stored]),
            ([[self.topic_id, [0]], [unknown, [0]]], [stored, missing]),
        ):
            fetched = self.client.call(
                9, 10, "[ssi[u<i>]]b", [[["ids", None, -1, wanted]], 0], "i[s[u[iqish]]h]", True
            )
            self.assertEqual(fetched[1][0][1], right)
        _, _, producer, epoch = self.client.call(22, 0, "si", ["ids", 10_000], "ihqh")
        request = [
            "ids",
            "ids",
            producer,
            epoch,
            -1,
            "",
            None,
            [[each, [[0, 6, -1, ""]]] for each in (self.topic_id, unknown)],
        ]
        self.assertEqual(
            self.client.call(28, 6, "ssqhiss[u[iqis]]", request, "i[u[ih]]", True)[1],
            [[self.topic_id, [[0, OK]]], [unknown, [[0, UNKNOWN_TOPIC_ID]]]],
        )

    def test_the_text_of_an_offset_is_measured_as_java_measures_it(self):
        for text, code in (
            ("\u20ac" * 4096, OK),
            ("\xe9" * 4097, OFFSET_METADATA_TOO_LARGE),
            ("\U0001f600" * 2049, OFFSET_METADATA_TOO_LARGE),
        ):
            self.assertEqual(self.commit("texts", self.topic_id, text)[0][1], [[0, code]])

    def test_a_group_that_rebalances_shows_its_last_assignments(self):
        def assignments():
            return sorted(
                member[4]
                for member in self.client.call(15, 0, "<s>", [["shown"]], "[hssss[sssyy]]")[0][0][5]
            )

        with wire.connect(self.broker.address) as second:
            second.sendall(self.settle("shown", b""))
            wait_until(lambda: len(assignments()) == 2, "the second member")
            self.assertEqual(assignments(), [b"", b"mine"])

    def test_an_empty_id_names_no_consumer_group(self):
        self.assertEqual(
            self.client.call(69, 0, "<s>b", [[""], 0], "i[hsssiis[s]i]", True)[1][0][0],
            INVALID_GROUP_ID,
        )

    def test_values_are_stored_plainly(self):
        self.client.create("values", [("min.insync.replicas", " +1 ")])
        self.assertEqual(
            self.client.alter(
                TOPIC, "values", ("retention.bytes", SET, "-5"), ("preallocate", SET, "TRUE")
            ),
            OK,
        )
        described = self.client.describe(TOPIC, "values")
        self.assertEqual(
            [
                described[key]["value"]
                for key in ("min.insync.replicas", "retention.bytes", "preallocate")
            ],
            ["1", "-5", "true"],
        )
        self.assertEqual(self.client.produce("values", batch()), OK)

    def test_a_broker_keeps_harmless_keys_and_hides_what_may_be_secret(self):
        for key, shown in (
            ("sasl.kerberos.min.time.before.relogin", "45000"),
            ("listener.name.x.sasl.kerberos.kinit.cmd", None),
        ):
            self.assertEqual(self.client.alter(BROKER, "1", (key, SET, "45000")), OK)
            self.assertEqual(self.client.describe(BROKER, "1")[key]["value"], shown)
            self.assertEqual(self.client.alter(BROKER, "1", (key, DELETE, None)), OK)
            self.assertNotIn(key, self.client.describe(BROKER, "1"))
        for key in "node.id", "authorizer.class.name", "socket.send.buffer.bytes", "x" * 257:
            self.assertEqual(self.client.alter(BROKER, "1", (key, SET, "1")), INVALID_REQUEST, key)
        many = [(f"listener.name.x{index}.num.network.threads", SET, "1") for index in range(101)]
        self.assertEqual(self.client.alter(BROKER, "1", *many), INVALID_REQUEST)


def stop_and_read_warnings(broker):
    return [line for line in broker.stop()[1].splitlines() if line.split()[1] != "notice"]


class Log(unittest.TestCase):
    def test_each_setting_without_effect_gets_a_line(self):
        with Broker() as broker:
            client = Client(broker.address)
            codes = [
                client.create("t", [("preallocate", "true"), ("retention.ms", "5")]),
                client.alter(GROUP, "g", ("consumer.assignment.interval.ms", SET, "0")),
                client.alter(
                    BROKER, "1", ("metric.reporters", SET, "secret"), ("log.retention.ms", SET, "5")
                ),
                client.call(
                    33, 0, "[bs[ss]]b", [[[TOPIC, "t", [["segment.jitter.ms", "1"]]]], 0], "i[hsbs]"
                )[1][0][0],
                # MirrorMaker 2 sends this in each round. Its deletions carry the default value.
                client.alter(
                    TOPIC, "t", ("segment.jitter.ms", SET, "1"), ("preallocate", DELETE, "false")
                ),
            ]
            self.assertEqual(codes, [OK] * 5)
            lines = stop_and_read_warnings(broker)
        self.assertEqual(
            [line.split()[2:5] for line in lines],
            [
                ["node.setting_without_effect", where, f"key={key}"]
                for where, key in (
                    ("topic=t", "preallocate"),
                    ("group=g", "consumer.assignment.interval.ms"),
                    ("broker=1", "metric.reporters"),
                    ("topic=t", "segment.jitter.ms"),
                )
            ],
        )
        self.assertNotIn("secret", str(lines))

    def test_only_another_replica_selector_than_the_rack_aware_one_has_no_effect(self):
        for name, count in (("RackAwareReplicaSelector", 0), ("Other", 1)):
            with Broker(f"replica.selector.class=org.apache.kafka.common.replica.{name}") as broker:
                self.assertEqual(broker.stop()[1].count("replica.selector.class"), count)

    def test_each_connection_that_the_broker_closes_gets_a_line_with_the_reason(self):
        reasons = {
            wire.request(3, 1, struct.pack(">i", 9)): "Metadata version 1 of client '': topics",
            wire.request(999, 0): "api key 999",
            wire.request(3, 99): "Metadata version 99",
            struct.pack(">i", -1): "a request of -1 bytes",
            b"": "connections.max.idle.ms",
            wire.produce(
                b"absent", [b""], acks=0
            ): "acks=0 has failed with UNKNOWN_TOPIC_OR_PARTITION",
        }
        with Broker("connections.max.idle.ms=500") as broker:
            self.assertEqual(
                [gets_response(broker.address, frame) for frame in reasons], [False] * len(reasons)
            )
            gets_response(broker.address, wire.fetch(b"absent", [0], replica=2))
            lines = stop_and_read_warnings(broker)
        for line, reason in zip(lines, [*reasons.values(), "only members"], strict=True):
            self.assertIn(reason, line)

    def test_a_flood_of_closed_connections_gets_few_lines(self):
        with Broker("max.log.lines.per.second=2") as broker:
            began = now_ms()
            for _ in range(100):
                gets_response(broker.address, wire.request(999, 0))
            seconds = (now_ms() - began) // 1000 + 1
            self.assertIn(len(stop_and_read_warnings(broker)), range(2, 2 * (seconds + 1) + 1))
