"""Tests responses that Apache Kafka 4 gives, and that its tools and their users count on. A line is
printed for each case."""

import contextlib
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
import time
import unittest

from cluster import Cluster
from wire import (
    APPEND,
    BROKER,
    DELETE,
    LOGGERS,
    NO_ID,
    SET,
    SUBTRACT,
    TOPIC,
    Client,
    batch,
    connect,
    now_ms,
)

from broker import Broker, kcat, wait_until
from support.program import FAULTLINE

OK = 0
NOT_LEADER_OR_FOLLOWER = 6
REPLICA_NOT_AVAILABLE = 9
MESSAGE_TOO_LARGE = 10
INVALID_TOPIC = 17
RECORD_LIST_TOO_LARGE = 18
NOT_ENOUGH_REPLICAS = 19
INVALID_TIMESTAMP = 32
UNSUPPORTED_VERSION = 35
INVALID_REPLICATION_FACTOR = 38
INVALID_CONFIG = 40
INVALID_REQUEST = 42
LOG_DIR_NOT_FOUND = 57
INVALID_RECORD = 87

GZIP = 1
HOUR = 3_600_000

# All of Kafka 4.4, with its defaults.
TOPIC_SETTINGS = dict(
    setting.split("=")
    for setting in """
    cleanup.policy=delete compression.gzip.level=-1 compression.lz4.level=9 compression.type=producer compression.zstd.level=3
    delete.retention.ms=86400000 errors.deadletterqueue.group.enable=false file.delete.delay.ms=60000
    flush.messages=9223372036854775807 flush.ms=9223372036854775807 follower.replication.throttled.replicas=
    index.interval.bytes=4096 leader.replication.throttled.replicas= local.retention.bytes=-2 local.retention.ms=-2
    max.compaction.lag.ms=9223372036854775807 max.decompressed.message.bytes=2147483639 max.message.bytes=1048588
    message.timestamp.after.max.ms=3600000 message.timestamp.before.max.ms=9223372036854775807 message.timestamp.type=CreateTime
    min.cleanable.dirty.ratio=0.5 min.compaction.lag.ms=0 min.insync.replicas=1 preallocate=false remote.copy.lag.bytes=-1
    remote.copy.lag.ms=0 remote.log.copy.disable=false remote.log.delete.on.disable=false remote.storage.enable=false
    retention.bytes=-1 retention.ms=604800000 segment.bytes=1073741824 segment.index.bytes=10485760 segment.jitter.ms=0
    segment.ms=604800000 unclean.leader.election.enable=false
    """.split()
)

# The settings of the file that comes with Kafka 4, but for its ports and its directory.
STOCK_PROPERTIES = """
process.roles=broker,controller node.id=1 controller.quorum.bootstrap.servers=localhost:9093
listeners=PLAINTEXT://:0,CONTROLLER://:9093 inter.broker.listener.name=PLAINTEXT
advertised.listeners=PLAINTEXT://localhost:0,CONTROLLER://localhost:9093 controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
num.network.threads=3 num.io.threads=8 socket.send.buffer.bytes=102400 socket.receive.buffer.bytes=102400
socket.request.max.bytes=104857600 log.dirs=logs num.partitions=1 num.recovery.threads.per.data.dir=1
offsets.topic.replication.factor=1 share.coordinator.state.topic.replication.factor=1 share.coordinator.state.topic.min.isr=1
transaction.state.log.replication.factor=1 transaction.state.log.min.isr=1 log.retention.hours=168
log.segment.bytes=1073741824 log.retention.check.interval.ms=300000""".split()


class OneBroker(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.broker = cls.enterClassContext(Broker())
        cls.client = Client(cls.broker.address)

    def create(self, name, *configs):
        self.assertEqual(self.client.create(name, configs), OK)

    def test_every_topic_setting_is_accepted_and_kept(self):
        self.create("all", *TOPIC_SETTINGS.items())
        described = self.client.describe(TOPIC, "all")
        self.assertEqual(
            {key: entry["value"] for key, entry in described.items() if entry["source"] == 1},
            TOPIC_SETTINGS,
        )

    def test_defaults_are_those_of_kafka_but_for_the_sync(self):
        self.create("plain")
        described = self.client.describe(TOPIC, "plain")
        self.assertEqual(
            {key: entry["value"] for key, entry in described.items()},
            TOPIC_SETTINGS | {"flush.messages": "1"},
        )

    def test_topic_settings_without_effect_are_documented_as_such(self):
        self.create("idle")
        page = (
            pathlib.Path(__file__).parents[2] / "docs/reference/generated/settings.md"
        ).read_text()
        section = page.split("## Topic settings without effect")[1].split("\n#")[0]
        for key, entry in self.client.describe(TOPIC, "idle").items():
            self.assertEqual(
                f"`{key}`" in section, entry["documentation"].startswith("No effect"), key
            )

    def test_wrong_values_are_refused_also_where_they_would_have_no_effect(self):
        for wrong in (
            "min.cleanable.dirty.ratio=1.5",
            "min.cleanable.dirty.ratio=nan",
            "compression.gzip.level=0",
            "remote.storage.enable=true",
            "leader.replication.throttled.replicas=0",
            "compression.type=none",
            "min.compaction.lag.ms=2 max.compaction.lag.ms=1",
        ):
            self.assertEqual(
                self.client.create("wrong", [one.split("=") for one in wrong.split()]),
                INVALID_CONFIG,
                wrong,
            )

    def test_lists_are_appended_to_and_subtracted_from(self):
        key = "leader.replication.throttled.replicas"
        self.create("lists")
        for operation, value, after in (
            (APPEND, "0:1", "0:1"),
            (APPEND, "1:2,0:1", "0:1,1:2"),
            (SUBTRACT, "0:1,7:7", "1:2"),
        ):
            self.assertEqual(self.client.alter(TOPIC, "lists", (key, operation, value)), OK)
            self.assertEqual(self.client.describe(TOPIC, "lists")[key]["value"], after)
        self.assertEqual(
            self.client.alter(TOPIC, "lists", ("retention.ms", APPEND, "1")), INVALID_CONFIG
        )

    def test_the_throttle_list_of_a_thousand_partitions_fits(self):
        replicas = ",".join(
            f"{partition}:{node}" for partition in range(1000) for node in (1, 2, 3)
        )
        self.create("long", ("leader.replication.throttled.replicas", replicas))

    def test_the_same_key_twice_is_an_invalid_request(self):
        twice = [("retention.ms", "5"), ("retention.ms", "6")]
        self.assertEqual(self.client.create("twice", twice), INVALID_REQUEST)
        self.create("twice")
        self.assertEqual(
            self.client.alter(TOPIC, "twice", *[(key, SET, value) for key, value in twice]),
            INVALID_REQUEST,
        )
        replaced = self.client.call(33, 1, "[bs[ss]]b", [[[TOPIC, "twice", twice]], 0], "i[hsbs]")
        self.assertEqual(replaced[1][0][0], INVALID_REQUEST)
        self.assertEqual(
            self.client.alter(LOGGERS, "1", ("log", SET, "INFO"), ("log", DELETE, None)),
            INVALID_REQUEST,
        )
        self.assertEqual(self.client.describe(TOPIC, "twice")["retention.ms"]["value"], "604800000")

    def test_a_name_together_with_an_id_deletes_nothing(self):
        self.create("one")
        self.create("other")
        other = self.client.topic("other")["id"]
        for topics in [("one", other)], [(None, NO_ID)], [("other", NO_ID), (None, other)]:
            self.assertEqual(self.client.delete(*topics), [INVALID_REQUEST])
        self.assertEqual(self.client.delete(("one", NO_ID), (None, other)), [OK, OK])

    def test_metadata_goes_by_the_id_where_there_is_one(self):
        self.create("numbered")
        self.assertEqual(
            self.client.topic("", self.client.topic("numbered")["id"])["name"], "numbered"
        )

    def test_resources_that_have_settings_are_listed_by_type(self):
        def listed(*types):
            return self.client.call(74, 1, "<b>", [types], "ih[sb]", True)[1:]

        group, unsupported_version = 32, 35
        self.create("resource")
        self.assertEqual(
            self.client.alter(group, "patient", ["consumer.session.timeout.ms", SET, "50000"]), 0
        )
        self.assertEqual(listed(group, BROKER, BROKER), [0, [["1", BROKER], ["patient", group]]])
        self.assertIn(["resource", TOPIC], listed()[1])
        self.assertEqual(listed(TOPIC, 3), [unsupported_version, []])

    def test_names_of_internal_topics_are_reserved(self):
        self.assertEqual(self.client.create("__cluster_metadata"), INVALID_REQUEST)
        for name in "__consumer_offsets", "__transaction_state", "__share_group_state":
            self.assertEqual(self.client.topic(name, create=True)["error"], INVALID_TOPIC)
            self.create(name)
            self.assertTrue(self.client.topic(name)["internal"])
            self.assertEqual(self.client.produce(name, batch()), INVALID_TOPIC)
            deleted = self.client.call(21, 1, "[s[iq]]i", [[[name, [[0, 0]]]], 1000], "i[s[iqh]]")
            self.assertEqual(deleted[1][0][1][0][2], INVALID_TOPIC)

    def test_a_batch_larger_than_a_segment_is_refused(self):
        self.create("small", ("segment.bytes", str(len(batch(bytes(1000))))))
        self.assertEqual(self.client.produce("small", batch(bytes(1001))), RECORD_LIST_TOO_LARGE)
        self.assertEqual(self.client.produce("small", batch(bytes(1000))), OK)

    def test_the_timestamp_of_every_record_is_held_to_the_bounds(self):
        self.create("timed", ("message.timestamp.before.max.ms", str(HOUR)))
        now = now_ms()
        for wrong in now + 2 * HOUR, now * 1000, now - 2 * HOUR:
            self.assertEqual(
                self.client.produce("timed", batch(timestamps=[now, wrong, now])), INVALID_TIMESTAMP
            )
        self.assertEqual(
            self.client.produce("timed", batch(timestamps=[now + HOUR // 2, -1, now - HOUR // 2])),
            OK,
        )
        self.assertEqual(self.client.offset("timed"), (OK, 3))
        self.create("stamped", ("message.timestamp.type", "LogAppendTime"))
        self.assertEqual(self.client.produce("stamped", batch(timestamps=[now * 1000])), OK)

    def test_a_retry_gets_the_response_of_its_original_although_the_bounds_have_changed(self):
        self.create("retried", ("compression.type", "lz4"))
        _, _, producer, epoch = self.client.call(22, 1, "si", [None, 1000], "ihqh")
        records = batch(timestamps=[now_ms() - HOUR], producer=(producer, epoch, 0))
        self.assertEqual(self.client.produce("retried", records), OK)
        self.assertEqual(
            self.client.alter(TOPIC, "retried", ("message.timestamp.before.max.ms", SET, "1")), OK
        )
        self.assertEqual(self.client.produce("retried", records), OK)
        self.assertEqual(self.client.offset("retried"), (OK, 1))

    def test_batches_are_stored_with_the_codec_of_the_topic(self):
        value = os.urandom(75_000).hex().encode()
        for stored, name in enumerate(("uncompressed", "gzip", "snappy", "lz4", "zstd")):
            for sent in 0, GZIP:
                topic, records = f"{name}-{sent}", batch(value, codec=sent)
                self.create(topic, ("compression.type", name))
                self.assertEqual(self.client.produce(topic, records), OK)
                fetched = self.client.fetch(topic)
                self.assertEqual(
                    (fetched[22] & 7, fetched[16:] == records[16:]), (stored, sent == stored)
                )
                self.assertEqual(
                    kcat(self.broker, "-Cq", "-t", topic, "-c1", "-o0", "-X", "check.crcs=true"),
                    value + b"\n",
                )
        old = self.client.call(
            1,
            4,
            "iiiib[s[iqi]]",
            [-1, 0, 0, 1000, 0, [["zstd-0", [[0, 0, 1000]]]]],
            "i[s[ihqq[qq]y]]",
        )
        _, error, *_, records = old[1][0][1][0]
        self.assertEqual((error, records), (OK, self.client.fetch("zstd-0")))

    def test_size_limits_hold_for_what_a_batch_becomes(self):
        self.create("grows", ("compression.type", "uncompressed"), ("max.message.bytes", "5000"))
        self.assertEqual(
            self.client.produce("grows", batch(bytes(5000), codec=GZIP)), MESSAGE_TOO_LARGE
        )
        self.create("dense", ("max.decompressed.message.bytes", "5000"))
        self.assertEqual(
            self.client.produce("dense", batch(bytes(5001), codec=GZIP)), INVALID_RECORD
        )
        self.assertEqual(self.client.produce("dense", batch(bytes(4000), [now_ms()] * 2, GZIP)), OK)

    def test_the_log_directory_has_a_path_and_sizes(self):
        told, volume = self.client.log_directory(), shutil.disk_usage(self.broker.data)
        self.assertEqual((told["path"], told["total"]), (self.broker.data, volume.total))
        self.assertTrue(0 < told["free"] <= volume.total)

    def test_a_plan_may_name_the_directory_of_a_replica(self):
        self.create("placed")
        wishes = [[self.broker.data, [["placed", [0, 1]]]], ["/elsewhere", [["placed", [0]]]]]
        responses = self.client.call(34, 1, "[s[s<i>]]", [wishes], "i[s[ih]]")[1]
        self.assertEqual(
            [code for _, codes in responses for _, code in codes],
            [OK, REPLICA_NOT_AVAILABLE, LOG_DIR_NOT_FOUND],
        )

    def test_list_offsets_9_to_11_find_nothing_in_tiered_storage(self):
        self.create("listed")
        self.client.produce("listed", batch())
        for version in 9, 10, 11:
            self.assertEqual(
                [self.client.offset("listed", time, version) for time in (-1, -4, -5)],
                [(OK, 1), (OK, 0), (OK, -1)],
            )
        self.assertEqual(self.client.offset("listed", -6), (OK, -1))
        for timestamp, version in (-5, 8), (-6, 10), (-7, 11), (-(2**63), 11):
            self.assertEqual(
                self.client.offset("listed", timestamp, version)[0], UNSUPPORTED_VERSION
            )

    def test_settings_of_brokers_are_set_described_and_deleted(self):
        for key in (
            "leader.replication.throttled.rate",
            "follower.replication.throttled.rate",
            "log.cleaner.threads",
            "replica.alter.log.dirs.io.max.bytes.per.second",
        ):
            for name, source in ("1", 2), ("", 3):
                self.assertEqual(self.client.alter(BROKER, name, (key, SET, "2")), OK)
                entry = self.client.describe(BROKER, name)[key]
                self.assertEqual(
                    (entry["value"], entry["source"], entry["read_only"]), ("2", source, False)
                )
                self.assertEqual(
                    [self.client.alter(BROKER, name, (key, DELETE, None)) for _ in range(2)],
                    [OK, OK],
                )

    def test_wrong_changes_of_loggers_change_none(self):
        right = "server", SET, "DEBUG"
        for change, code in (
            (("lag", SET, "INFO"), INVALID_CONFIG),
            (("log", SET, "LOUD"), INVALID_CONFIG),
            (("root", DELETE, None), INVALID_REQUEST),
            (("log", APPEND, "INFO"), INVALID_REQUEST),
        ):
            self.assertEqual(self.client.alter(LOGGERS, "1", right, change), code)
        self.assertEqual(self.client.alter(LOGGERS, "2", right), INVALID_REQUEST)
        self.assertEqual(self.client.alter(LOGGERS, "1", right, validate_only=True), OK)
        self.assertEqual(
            {entry["value"] for entry in self.client.describe(LOGGERS, "1").values()}, {"WARN"}
        )


class FromProperties(unittest.TestCase):
    def launch(self, properties):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "server.properties").write_text("\n".join(properties))
        command = [os.path.abspath(FAULTLINE), "broker", "--config", "server.properties"]
        with open(self.folder / "output", "w") as output:
            process = subprocess.Popen(
                command, cwd=self.folder, stdout=subprocess.PIPE, stderr=output, text=True
            )
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def start(self, properties=STOCK_PROPERTIES):
        line = self.launch(properties).stdout.readline()
        self.assertIn(" ready on ", line, self.output())
        return Client(line.split(" ready on ")[1].split()[0])

    def output(self):
        return (self.folder / "output").read_text()

    def test_the_stock_file_starts_a_broker_and_one_line_names_its_idle_keys(self):
        client = self.start()
        self.assertEqual((client.create("t"), client.produce("t", batch())), (OK, OK))
        self.assertEqual(client.log_directory()["path"], str(self.folder / "logs"))
        [line] = [line for line in self.output().splitlines() if "no effect" in line]
        self.assertRegex(line, "num.io.threads, .*socket.send.buffer.bytes")
        self.assertNotIn("log.retention.hours", line)

    def test_misspelt_keys_and_missing_protections_are_refused(self):
        for line, fix in (
            ("socket.send.bufer.bytes=1", "did you mean 'socket.send.buffer.bytes'"),
            ("authorizer.class.name=Acls", "StandardAuthorizer"),
            ("create.topic.policy.class.name=Strict", "no such protection"),
            ("metadata.log.dir=a,b", "one directory"),
        ):
            self.assertEqual(self.launch([*STOCK_PROPERTIES, line]).wait(30), 2)
            self.assertIn(fix, self.output())

    def test_clients_learn_the_addresses_of_the_listener_that_they_came_through(self):
        with socket.create_server(("127.0.0.1", 0)) as probe:
            address = f"127.0.0.1:{probe.getsockname()[1]}"
        inside = self.start(
            [
                "log.dir=logs",
                f"listeners=OUTSIDE://{address},PLAINTEXT://:0",
                "advertised.listeners=OUTSIDE://far:1",
            ]
        )
        self.assertEqual(
            inside.brokers(), {1: f"{socket.gethostname()}:{inside.address.rpartition(':')[2]}"}
        )
        self.assertEqual(Client(address).brokers(), {1: "far:1"})
        self.assertEqual(
            Client(address).call(60, 0, "b", [0], "ihssi[isis]i", True)[5], [[1, "far", 1, None]]
        )

    def test_levels_of_loggers_decide_what_is_printed(self):
        client = self.start()
        client.create("t")

        def prints_syncs_after(*change):
            self.assertEqual(client.alter(LOGGERS, "1", change), OK)
            before = len(self.output())
            client.produce("t", batch())
            return " debug log." in self.output()[before:]

        self.assertFalse(prints_syncs_after("server", SET, "DEBUG"))
        self.assertTrue(prints_syncs_after("log", SET, "TRACE"))
        self.assertEqual(client.describe(LOGGERS, "1")["log"]["value"], "TRACE")
        self.assertFalse(prints_syncs_after("log", DELETE, None))
        self.assertTrue(prints_syncs_after("root", SET, "DEBUG"))
        self.assertFalse(prints_syncs_after("log", SET, "ERROR"))

    def test_flush_ms_syncs_what_was_acknowledged_from_the_page_cache(self):
        client = self.start()
        client.alter(LOGGERS, "1", ("log", SET, "DEBUG"))
        for topic, delay in ("never", 2**63 - 1), ("soon", 50):
            client.create(topic, [("flush.messages", "1000"), ("flush.ms", str(delay))])
            client.produce(topic, batch())
        wait_until(lambda: "log=soon-0 durable_end=1" in self.output(), "the sync")
        self.assertNotIn("log=never-0 durable_end=1", self.output())

    def test_max_connections_changes_while_the_broker_runs(self):
        client = self.start()
        self.enterContext(connect(client.address))
        self.assertEqual(client.alter(BROKER, "1", ("max.connections", SET, "1")), OK)
        self.assertRaises(OSError, client.brokers)


class ThreeBrokers(unittest.TestCase):
    BATCH_BYTES = 50_000

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(
            Cluster(
                3,
                "broker.session.timeout.ms=2000",
                "broker.heartbeat.interval.ms=200",
                f"replica.fetch.response.max.bytes={cls.BATCH_BYTES}",
            )
        )
        first = Client(cls.cluster.address.split(",")[0])
        wait_until(lambda: len(first.brokers()) == 3, "all brokers")
        cls.clients = {node: Client(address) for node, address in first.brokers().items()}
        cls.client = cls.clients[1]

    def begin_move(self, topic, *configs):
        """Of ten batches, from broker 1 to broker 2."""
        self.assertEqual(self.client.create(topic, configs, replicas=[1]), OK)
        for _ in range(10):
            self.assertEqual(self.client.produce(topic, batch(bytes(self.BATCH_BYTES))), OK)
        self.assertEqual(self.client.reassign(topic, [2]), OK)

    def wait_moved(self, topic):
        wait_until(lambda: self.client.partition(topic)["replicas"] == [2], f"the move of {topic}")

    @contextlib.contextmanager
    def throttle(self, side, node, rate):
        key = f"{side}.replication.throttled.rate"
        self.assertEqual(self.clients[node].alter(BROKER, str(node), (key, SET, str(rate))), OK)
        yield
        self.assertEqual(self.clients[node].alter(BROKER, str(node), (key, DELETE, None)), OK)

    def check_throttle(self, side, node):
        listed = f"{side}.replication.throttled.replicas"
        with self.throttle(side, node, 1):
            self.begin_move(f"{side}-held", (listed, f"0:{node}"))
            self.begin_move(f"{side}-free", (listed, f"0:3,1:{node}"))
            self.wait_moved(f"{side}-free")
            self.assertLess(
                self.clients[2].log_directory()["sizes"][f"{side}-held"], 3 * self.BATCH_BYTES
            )
        self.wait_moved(f"{side}-held")
        with self.throttle(side, node, 3 * self.BATCH_BYTES):
            begun = time.monotonic()
            self.begin_move(f"{side}-slow", (listed, "*"))
            self.wait_moved(f"{side}-slow")
            # three batches are in the bucket, and the last is not waited for
            self.assertGreater(time.monotonic() - begun, 1.9)

    def test_the_leader_throttles_the_listed_replicas_until_that_is_lifted(self):
        self.check_throttle("leader", 1)

    def test_the_follower_throttles_the_listed_replicas_until_that_is_lifted(self):
        self.check_throttle("follower", 2)

    def test_a_move_keeps_the_replication_factor_if_it_is_told_to(self):
        self.client.create("sized", replicas=[1])
        self.assertEqual(
            self.client.reassign("sized", [1, 2], may_resize=False), INVALID_REPLICATION_FACTOR
        )
        self.assertEqual(self.client.reassign("sized", [2], may_resize=False), OK)

    def test_replicas_can_be_compared(self):
        self.client.create("compared", replicas=[1, 2])
        self.assertEqual(self.client.produce("compared", batch()), OK)
        wait_until(
            lambda: self.clients[2].offset("compared", replica=-2) == (OK, 1),
            "the follower's watermark",
        )
        self.assertEqual(self.clients[2].offset("compared")[0], NOT_LEADER_OR_FOLLOWER)
        self.assertEqual(self.clients[2].fetch("compared"), self.client.fetch("compared"))

    def test_topics_are_created_and_grown_while_a_broker_is_down(self):
        self.cluster.run("kill", "3")
        wait_until(lambda: 3 not in self.client.brokers(), "the end of its session")
        self.assertEqual(self.client.create("four", replication=4), INVALID_REPLICATION_FACTOR)
        self.assertEqual(
            self.client.create("three", [("min.insync.replicas", "3")], replication=3), OK
        )
        self.assertEqual(self.client.grow("three", 2), OK)
        for index in 0, 1:
            partition = self.client.partition("three", index)
            self.assertEqual(
                (sorted(partition["replicas"]), sorted(partition["isr"])), ([1, 2, 3], [1, 2])
            )
        leader = self.clients[self.client.partition("three")["leader"]]
        wait_until(lambda: leader.offset("three") == (OK, 0), "the leader")
        self.assertEqual(leader.produce("three", batch()), NOT_ENOUGH_REPLICAS)
        self.cluster.run("restart", "3")
        wait_until(lambda: leader.produce("three", batch()) == OK, "the third replica")
