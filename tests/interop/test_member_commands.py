"""Tests `faultline consume --group` and `produce --transactional-id` against a real broker, also
beside members of librdkafka."""

import signal
import subprocess
import unittest

from confluent_kafka import Consumer

from broker import Broker, wait_until
from support.program import FAULTLINE

FAILED, USAGE = 1, 2


class MemberCommands(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.broker = Broker(
            "group.initial.rebalance.delay.ms=0",
            "group.consumer.heartbeat.interval.ms=100",
            "num.partitions=2",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
        )
        cls.broker.start()

    @classmethod
    def tearDownClass(cls):
        cls.broker.__exit__()

    def start(self, line):
        process = subprocess.Popen(
            [FAULTLINE, *line.split(), "-b", self.broker.address],
            text=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        )
        self.addCleanup(process.kill)
        return process

    def finish(self, process, stdin="", status=0):
        out, error = process.communicate(stdin, timeout=60)
        self.assertEqual(process.returncode, status, f"{process.args}\n{out}\n{error}")
        return out.split() if status == 0 else error

    def command(self, line, stdin="", status=0):
        return self.finish(self.start(line), stdin, status)

    def test_a_member_goes_on_after_what_the_last_one_has_printed(self):
        self.command("produce turns -p 0", "a\nb\nc\nd\n")
        for options, printed in (
            ("classic -c 1", ["a"]),
            ("consumer -c 2", ["b", "c"]),
            ("cooperative -e", ["d"]),
            ("consumer -e --instance-id one", []),
        ):
            self.assertEqual(
                self.command(
                    f"consume turns --group turns --from earliest --group-protocol {options}"
                ),
                printed,
            )

    def test_an_interrupted_member_commits(self):
        self.command("produce stopped", "a\n")
        member = self.start("consume stopped --group stopped --from earliest")
        self.assertEqual(member.stdout.readline(), "a\n")
        member.send_signal(signal.SIGINT)
        self.finish(member)
        self.assertEqual(self.command("consume stopped --group stopped --from earliest -e"), [])

    def share(self, name, protocol, strategy, ours_leads):
        self.command(f"produce {name}", "first\n")
        line = f"consume {name} --group {name} --from earliest --group-protocol {protocol}"
        theirs = Consumer(
            {
                "bootstrap.servers": self.broker.address,
                "group.id": name,
                "heartbeat.interval.ms": 100,
                "partition.assignment.strategy": strategy,
            }
        )
        self.addCleanup(theirs.close)

        def owns(count):
            theirs.poll(0.01)
            return len(theirs.assignment()) == count

        if ours_leads:
            ours = self.start(line)
            ours.stdout.readline()
            theirs.subscribe([name])
        else:
            theirs.subscribe([name])
            wait_until(lambda: owns(2), "librdkafka owns both partitions")
            ours = self.start(line)
        wait_until(lambda: owns(1), "librdkafka owns one partition")
        self.command(f"produce {name} -p {1 - theirs.assignment()[0].partition}", "second\n")
        self.assertIn("second\n", iter(ours.stdout.readline, ""))
        ours.send_signal(signal.SIGINT)
        self.finish(ours)

    def test_a_member_leads_one_of_librdkafka(self):
        self.share("leads", "cooperative", "cooperative-sticky", ours_leads=True)

    def test_a_member_follows_one_of_librdkafka(self):
        self.share("follows", "classic", "range", ours_leads=False)

    def test_a_member_of_the_consumer_protocol_joins_one_of_librdkafka(self):
        self.share("migrates", "consumer", "range", ours_leads=False)

    def open_transaction(self, topic):
        producer = self.start(f"produce {topic} -p 0 --transactional-id {topic}")
        producer.stdin.write("open\n")
        producer.stdin.flush()
        self.command(f"consume {topic} --from earliest -c 1 --isolation-level read_uncommitted")
        return producer

    def test_only_committed_transactions_are_read(self):
        interrupted = self.open_transaction("paid")
        interrupted.send_signal(signal.SIGINT)
        interrupted.wait(60)
        self.assertIn("the transaction was aborted", self.finish(interrupted, status=FAILED))
        self.command("produce paid -p 0 --transactional-id paid --abort", "no\n")
        self.command("produce paid -p 0 --transactional-id paid", "yes\n")
        self.assertEqual(self.command("consume paid --from earliest -c 1"), ["yes"])
        self.assertEqual(
            self.command("consume paid --from earliest -e --isolation-level read_uncommitted"),
            ["open", "no", "yes"],
        )

    def test_a_second_producer_fences_the_first(self):
        zombie = self.open_transaction("shared")
        self.command("produce shared -p 0 --transactional-id shared", "new\n")
        self.assertIn(
            "cannot commit the transaction: PRODUCER_FENCED", self.finish(zombie, status=FAILED)
        )
        self.assertEqual(self.command("consume shared --from earliest -c 1"), ["new"])

    def test_options_that_contradict_each_other_are_refused(self):
        for line in (
            "produce t --abort",
            "produce t --transactional-id x --acks 1",
            "consume t --group g -p 0",
            "consume t --instance-id i",
            "consume t --group g --group-protocol new",
            "consume t --isolation-level all",
        ):
            self.command(line, status=USAGE)
