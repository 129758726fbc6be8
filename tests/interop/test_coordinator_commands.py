"""Tests `faultline group` and `faultline transaction` against a real broker: output and exit
status."""

import unittest

import coordinators as requests
from coordinators import QUICK, faultline, partition_error, start_coordinators
from wire import Client, batch, now_ms, write

from broker import Broker, kcat, wait_until

FAILED, USAGE = 1, 2
NOON = 1_700_049_600_000  # 2023-11-15T12:00:00Z


def cells(table):
    return [line.split() for line in table.splitlines()]


class WithBroker(unittest.TestCase):
    def setUp(self):
        broker = Broker(
            *QUICK, "transaction.partition.verification.enable=false", "log.retention.ms=-1"
        )
        self.address = self.enterContext(broker).address
        self.client = Client(self.address)
        self.assertEqual(
            self.run_command("group list --json") + self.run_command("transaction list --json"), []
        )
        start_coordinators(self.address)
        self.run_command("topic create orders --partitions 2")

    def run_command(self, line, status=0):
        return faultline(self.address, *line.split(), status=status)


class GroupCommands(WithBroker):
    def setUp(self):
        super().setUp()
        times = [NOON + 500 * step for step in range(9)] + [now_ms()]
        self.assertEqual(self.client.produce("orders", batch(timestamps=times)), 0)
        self.run_command("group reset-offsets g --topic orders:0 --to-offset 4 --execute")

    def join(self, group="g", kind="consumer"):
        request = requests.join(group, kind=kind, metadata=requests.subscription(["orders"]))
        _, generation, _, _, member, _ = request.response(self.address)
        assignment = write("h[s<i>]y", [0, [["orders", [0, 1]]], None], False)
        self.assertEqual(
            requests.sync(group, generation, member, assignment).response(self.address)[0], 0
        )
        return member

    def test_describe_shows_members_assignments_and_lag_of_a_classic_group(self):
        member = self.join()
        self.assertEqual(
            cells(self.run_command("group describe g")),
            cells(f"""\
            GROUP TYPE PROTOCOL STATE COORDINATOR ASSIGNOR EPOCH LAG
            g classic consumer Stable 1 range - 6

            MEMBER INSTANCE CLIENT HOST EPOCH ASSIGNMENT TARGET
            {member} - test /127.0.0.1 - orders:0,1 -

            TOPIC PARTITION COMMITTED END LAG MEMBER
            orders 0 4 10 6 {member}
            orders 1 - 0 - {member}"""),
        )
        self.assertIn("GROUP_ID_NOT_FOUND", self.run_command("group describe other", FAILED))

    def test_describe_shows_epochs_and_targets_of_a_kip_848_group(self):
        epoch = requests.consumer_heartbeat("g", "m", topics=["orders"]).response(self.address)[4]
        group = self.run_command("group describe g --json")
        self.assertEqual(
            [group[key] for key in ("type", "assignor", "epoch", "lag")],
            ["consumer", "uniform", epoch, 6],
        )
        self.assertEqual(
            [
                (each["member"], each["epoch"], each["assignment"], each["target"])
                for each in group["members"]
            ],
            [("m", epoch, {"orders": [0, 1]}, {"orders": [0, 1]})],
        )

    def test_the_bytes_of_another_protocol_are_not_taken_for_an_assignment(self):
        self.join("workers", kind="connect")
        self.assertEqual(
            self.run_command("group describe workers --json")["members"][0]["assignment"], {}
        )

    def test_list_filters_by_state_and_keeps_strange_names_off_the_terminal(self):
        self.join("\x1b[2J")
        self.run_command("group reset-offsets \udcff --topic orders --to-latest --execute")
        self.assertEqual(
            [group["group"] for group in self.run_command("group list --state empty --json")],
            ["g", "\ufffdff"],
        )
        self.assertEqual(
            cells(self.run_command("group list --state Stable"))[1:],
            [[r"\x1b[2J", "classic", "consumer", "Stable", "1"]],
        )
        self.run_command("group list --state asleep", USAGE)

    def test_a_reset_stays_within_the_log_and_changes_nothing_without_execute(self):
        targets = {
            "--to-earliest": 0,
            "--to-latest": 10,
            "--to-offset 7": 7,
            "--to-offset 99": 10,
            "--shift-by 2": 6,
            "--shift-by -9": 0,
            f"--shift-by {2**63 - 1}": 10,
            "--by-duration 1h": 9,
            "--to-datetime 2023-11-15T12:00:01": 2,
            "--to-datetime 2023-11-15T13:00:01.5+01:00": 3,
            "--to-datetime 2200-01-01T00:00:00Z": 10,
        }
        for target, offset in targets.items():
            self.assertEqual(
                self.run_command(f"group reset-offsets g {target} --json"),
                [{"topic": "orders", "partition": 0, "old": 4, "new": offset}],
                target,
            )

    def test_a_reset_that_makes_no_sense_is_refused(self):
        for rest in (
            "g",
            "g --to-earliest --to-latest",
            "g --to-datetime 2023-02-30T00:00:00",
            "g --by-duration soon",
            "g --topic orders --shift-by 1",
            "g --to-latest --execute --dry-run",
            "other --to-latest",
        ):
            self.run_command(f"group reset-offsets {rest}", USAGE)
        for topic in ("none", "orders:2"):
            self.assertIn(
                "UNKNOWN_TOPIC_OR_PARTITION",
                self.run_command(f"group reset-offsets g --to-latest -t {topic}", FAILED),
            )

    def test_the_offsets_of_a_live_group_are_safe(self):
        self.join()
        self.assertIn(
            "stop the members",
            self.run_command("group reset-offsets g --to-latest --execute", FAILED),
        )
        self.assertIn("NON_EMPTY_GROUP", self.run_command("group delete g", FAILED))
        self.assertIn(
            "GROUP_SUBSCRIBED_TO_TOPIC", self.run_command("group delete g --topic orders", FAILED)
        )

    def test_delete_takes_some_offsets_or_the_whole_group(self):
        self.run_command("group reset-offsets g --topic orders --to-latest --execute")
        self.run_command("group delete g --topic orders:0")
        self.assertEqual(
            [row["partition"] for row in self.run_command("group describe g --json")["offsets"]],
            [1],
        )
        self.assertEqual(
            self.run_command("group delete g --json"), {"group": "g", "outcome": "deleted"}
        )
        self.assertIn("GROUP_ID_NOT_FOUND", self.run_command("group delete g", FAILED))


class TransactionCommands(WithBroker):
    def begin(self, name, added="orders", timeout_ms=600_000):
        """Writes a record to orders-0, and tells the coordinator of the topic `added`. Returns
        producer id and epoch."""
        producer = requests.init_producer(name, timeout_ms).response(self.address)[2:]
        if added:
            self.assertEqual(
                partition_error(
                    requests.add_partition(name, *producer, added).response(self.address)
                ),
                0,
            )
        records = batch(name.encode(), producer=(*producer, 0), transactional=True)
        self.assertEqual(self.client.produce("orders", records, transactional_id=name), 0)
        return producer

    def read(self):
        return (
            kcat(self, "-C", "-t", "orders", "-p", "0", "-e", "-q", "-Xfetch.wait.max.ms=10")
            .decode()
            .split()
        )

    def test_an_open_transaction_is_listed_described_and_aborted(self):
        producer = self.begin("slow")
        requests.init_producer("idle").response(self.address)
        self.client.produce("orders", batch(b"later"))
        self.assertEqual(
            cells(self.run_command("transaction list --state ongoing"))[1:],
            [["slow", "Ongoing", str(producer[0]), "1"]],
        )
        described = self.run_command("transaction describe slow --json")
        self.assertEqual(
            (described["timeout_ms"], described["partitions"]),
            (600_000, [{"topic": "orders", "partition": 0}]),
        )
        self.assertIn(described["open_ms"], range(60_000))
        self.assertEqual(self.read(), [])
        self.run_command("transaction abort slow")
        self.assertEqual(self.read(), ["later"])
        self.assertNotEqual(
            requests.end_transaction("slow", *producer).response(self.address)[1], 0
        )

    def test_a_transaction_that_is_never_ended_is_aborted_after_its_timeout(self):
        self.begin("forgotten", timeout_ms=1000)
        self.client.produce("orders", batch(b"later"))
        wait_until(
            lambda: (
                self.run_command("transaction describe forgotten --json")["state"]
                == "CompleteAbort"
            ),
            "the abort",
        )
        self.assertEqual(self.read(), ["later"])

    def test_abort_neither_creates_an_id_nor_fences_an_idle_producer(self):
        requests.init_producer("idle").response(self.address)
        self.assertIn("nothing to abort", self.run_command("transaction abort idle", FAILED))
        self.assertIn(
            "TRANSACTIONAL_ID_NOT_FOUND", self.run_command("transaction abort other", FAILED)
        )
        for rest in ("", "--hanging", "idle --topic orders", "idle --hanging --topic orders"):
            self.run_command(f"transaction abort {rest}", USAGE)

    def test_only_what_no_coordinator_will_end_is_aborted_as_hanging(self):
        self.client.create("other")
        self.begin("untold", added=None)
        live = self.begin("live")
        self.begin("elsewhere", added="other")
        self.assertEqual(
            [row["start_offset"] for row in self.run_command("transaction list --hanging --json")],
            [0, 2],
        )
        self.assertEqual(
            self.run_command("transaction abort --hanging --topic orders:1 --json"), []
        )
        self.assertEqual(
            self.run_command("transaction abort --hanging --topic orders").count("aborted"), 2
        )
        self.assertEqual(self.run_command("transaction list --hanging --json"), [])
        requests.end_transaction("live", *live).response(self.address)
        wait_until(lambda: self.read() == ["live"], "the commit")
