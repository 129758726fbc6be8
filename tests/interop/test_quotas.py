"""Quotas slow real clients down, and `faultline quota` manages them.

Only lower bounds of time are asserted, which hold on any machine. With quota.window.num=2 a client
may save up one second.
"""

import contextlib
import io
import json
import time
import unittest

import wire
from confluent_kafka import Producer

from broker import Broker, kcat
from support import program
from support.program import ANY_STATUS

RATE = 100_000
RECORDS = [b"%09d" % number + b"x" * 990 for number in range(400)]  # four seconds of the quota
LINES = b"".join(record + b"\n" for record in RECORDS)
# One second is saved up, and the last request is not waited for.
LEAST_SECONDS = 2


def faultline(broker, noun, verb, *words, stdin=None):
    options = {"input": stdin, "text": False, "status": ANY_STATUS}
    return program.faultline(noun, *verb.split(), "-b", broker.address, *words, **options)


class Quotas(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(
            Broker("quota.window.num=2", "controller.quota.window.num=1")
        )
        self.succeed("topic", "create", "t")

    def succeed(self, *arguments, stdin=None):
        done = faultline(self.broker, *arguments, stdin=stdin)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def described(self, *arguments):
        return [
            list(row.values())
            for row in json.loads(self.succeed("quota", "describe", "--json", *arguments))
        ]

    @contextlib.contextmanager
    def assert_slowed_down(self, seconds=LEAST_SECONDS):
        begin = time.monotonic()
        yield
        self.assertGreater(time.monotonic() - begin, seconds)

    def test_the_command_sets_describes_and_removes_quotas_which_survive_a_kill(self):
        self.succeed(
            "quota",
            "set",
            "--user",
            "ann",
            "--default-client-id",
            "producer_byte_rate=1024",
            "request_percentage=2.5",
        )
        self.succeed("quota", "set", "--ip", "2001:db8::1", "connection_creation_rate=5")
        self.broker.kill()
        self.broker.start()
        of_ip = [None, None, "2001:db8:0:0:0:0:0:1", "connection_creation_rate", 5]
        of_ann = [
            ["ann", "<default>", None, "producer_byte_rate", 1024],
            ["ann", "<default>", None, "request_percentage", 2.5],
        ]
        self.assertEqual(self.described(), [*of_ann, of_ip])
        self.assertEqual(self.described("--user", "ann"), of_ann)
        self.succeed(
            "quota",
            "remove",
            "--user",
            "ann",
            "--default-client-id",
            "producer_byte_rate",
            "request_percentage",
        )
        self.assertEqual(self.described(), [of_ip])
        for arguments, status, why in (
            (["producer_byte_rate=1"], 2, b"select the quota"),
            (["--user", "ann", "producer_byte_rate=fast"], 2, b"expected a number"),
            (["--user", "ann", "producer_byte_rate=1.5"], 1, b"whole number"),
            (["--user", "ann", "connection_creation_rate=1"], 1, b"quota of an ip"),
        ):
            done = faultline(self.broker, "quota", "set", *arguments)
            self.assertEqual(done.returncode, status, arguments)
            self.assertIn(why, done.stderr)

    def test_confluent_kafka_is_slowed_down_is_told_so_and_loses_nothing(self):
        self.succeed("quota", "set", "--client-id", "loader", f"producer_byte_rate={RATE}")

        def delays_of(client_id):
            delays = []
            producer = Producer(
                {
                    "bootstrap.servers": self.broker.address,
                    "client.id": client_id,
                    "batch.num.messages": 20,
                    "enable.idempotence": True,
                    "throttle_cb": lambda event: delays.append(event.throttle_time),
                }
            )
            for record in RECORDS:
                producer.produce("t", record)
            self.assertEqual(producer.flush(60), 0)
            return delays

        self.assertEqual(delays_of("other"), [])
        with self.assert_slowed_down():
            self.assertTrue(delays_of("loader"))
        self.assertEqual(kcat(self.broker, "-C", "-t", "t", "-e", "-q"), 2 * LINES)

    def test_kcat_reads_everything_at_its_quota(self):
        kcat(self.broker, "-P", "-t", "t", "-X", "batch.num.messages=20", stdin=LINES)
        self.succeed("quota", "set", "--default-user", f"consumer_byte_rate={RATE}")
        with self.assert_slowed_down():
            self.assertEqual(kcat(self.broker, "-C", "-t", "t", "-e", "-q"), LINES)

    def test_a_fetch_over_the_quota_is_empty_and_its_session_goes_on(self):
        client = wire.Client(self.broker.address)
        for _ in range(2):
            client.produce("t", wire.batch(bytes(2000)))
        self.succeed("quota", "set", "--default-user", "consumer_byte_rate=1000")
        with contextlib.closing(wire.Connection(self.broker.address)) as connection:

            def fetch(*request):
                """Whether the client is delayed, the error, the session, whether there are
                records."""
                response = io.BytesIO(connection.ask(wire.fetch_in_session(b"t", *request)))
                delay_ms, error, session, topics = wire.read("ihi[s[ihqqq[qq]y]]", response, False)
                return delay_ms > 0, error, session, bool(topics and topics[0][1][0][-1])

            first = fetch({0: 0})
            session = first[2]
            self.assertEqual(first, (False, 0, session, True))
            delayed, error, _, has_records = fetch({0: 1}, session, 1)
            self.assertEqual((error, has_records), (0, not delayed))
            self.assertEqual(fetch({}, session, 2)[1:], (0, session, delayed))

    def test_our_admin_client_waits_until_it_may_create_the_next_topic(self):
        self.succeed("quota", "set", "--default-client-id", "controller_mutation_rate=2")
        with self.assert_slowed_down(1):
            self.succeed("topic", "create", "first", "--partitions", "4")
            self.succeed("topic", "create", "second")

    def test_a_client_that_keeps_the_thread_busy_is_delayed_by_a_second_at_most(self):
        self.succeed("quota", "set", "--client-id", "test", "request_percentage=0.001")
        metadata = wire.frame(3, 4, "[s]b", [[["t"]] * 1000, 0])
        with contextlib.closing(wire.Connection(self.broker.address)) as connection:
            delays_ms = (int.from_bytes(connection.ask(metadata)[:4]) for _ in range(100))
            delay_ms = next(delay for delay in delays_ms if delay > 500)
            self.assertLessEqual(delay_ms, 1000)

    def test_connections_of_an_address_come_at_its_rate(self):
        self.succeed("quota", "set", "--ip", "127.0.0.1", "connection_creation_rate=10")
        with self.assert_slowed_down(1):
            for _ in range(22):
                wire.Client(self.broker.address).brokers()
