"""Tests the scripts of Kafka's bin/ as operators use them. Many scripts exit with status 0 after an
error, so each step looks at the output."""

import json
import re

from ecosystem.fixture import expect, until
from ecosystem.jvm import start_tool
from ecosystem.system_tests import events
from interop.wire import Client, batch, now_ms

GROUPS, TRANSACTIONS = "consumer.group.ConsumerGroupCommand", "TransactionsCommand"


class Terminal:
    def __init__(self, fixture, *options):
        """Each command gets the `options`."""
        self.fixture, self.options, self.count = fixture, options, 0

    def type(self, tool, arguments, *patterns):
        """Each pattern must occur in the output, in which all white space counts as one blank."""
        self.count += 1
        output = " ".join(
            start_tool(self.fixture, tool, *self.options, *arguments.split()).result().split()
        )
        for pattern in patterns:
            expect(re.search(pattern, output), f"`{tool} {arguments}` has not printed '{pattern}'")

    def decode(self, topic, formatter, pattern):
        """Reads all of an internal topic with one of Kafka's formatters, which fail on a record
        that they cannot parse."""
        count = len(self.fixture.read(topic, "%o", "read_uncommitted"))
        self.type(
            "consumer.ConsoleConsumer",
            f"--topic {topic} --from-beginning --max-messages {count} "
            f"--formatter org.apache.kafka.tools.consumer.{formatter}MessageFormatter",
            pattern,
        )

    def evidence(self):
        return f"{self.count} commands"


def group_tools(fixture):
    terminal = Terminal(fixture)
    fixture.create("orders", partitions=1)
    fixture.write("orders", range(10))
    members = [
        start_tool(
            fixture,
            "VerifiableConsumer",
            "--topic",
            "orders",
            "--group-id",
            group,
            "--group-protocol",
            protocol,
        )
        for group, protocol in (("old", "classic"), ("new", "consumer"))
    ]
    until(
        "a commit of both groups",
        lambda: all(events(member, "offsets_committed") for member in members),
        *members,
    )
    terminal.type("GroupsCommand", "--list", "old Classic consumer", "new Consumer consumer")
    terminal.type(
        GROUPS, "--list --state stable --type consumer", "^GROUP TYPE STATE new Consumer Stable$"
    )
    terminal.type(
        GROUPS,
        "--describe --all-groups",
        "old orders 0 10 10 0 consumer-old",
        r"new orders 0 10 10 0 \S+ /127.0.0.1",
    )
    terminal.type(GROUPS, "--describe --all-groups --state", "range Stable 1", "uniform Stable 1")
    terminal.type(
        GROUPS,
        "--describe --all-groups --members --verbose",
        "old-1 1 - orders:0",
        r"new-1 1 (\d+) orders:0 \1 orders:0",
    )
    terminal.type(GROUPS, "--delete --all-groups", "(GroupNotEmptyException.*){2}")
    for member in members:
        member.stop()
    terminal.type(
        GROUPS,
        "--reset-offsets --all-groups --topic orders --shift-by -3 --execute",
        "old orders 0 7",
        "new orders 0 7",
    )
    fixture.kill_each_broker()
    terminal.type(
        GROUPS, "--describe --all-groups", "old orders 0 7 10 3 -", "new orders 0 7 10 3 -"
    )
    terminal.type(GROUPS, "--delete-offsets --group new --topic orders", "orders 0 Successful")
    terminal.type(GROUPS, "--delete --all-groups", "was successful")
    terminal.type(GROUPS, "--list", "^$")
    terminal.decode(
        "__consumer_offsets",
        "Offsets",
        '"group":"new","topic":"orders","partition":0}},"value":[^}]*"offset":7',
    )
    terminal.decode(
        "__consumer_offsets",
        "GroupMetadata",
        '"protocolType":"consumer","generation":1,"protocol":"range"',
    )
    return terminal.evidence()


def leave_hanging(fixture, topic):
    """Writes a transactional record, half an hour old, of which no coordinator knows (KIP-664).
    Verification must be off."""
    leader = Client(fixture.cluster.addresses[fixture.cluster.settle(topic)[0]])

    def init_producer_id():
        _, error, producer_id, epoch = leader.call(22, 0, "si", [None, 1000], "ihqh")
        return error == 0 and (producer_id, epoch)

    producer = until("a producer id", init_producer_id)
    records = batch(b"hanging", [now_ms() - 1_800_000], producer=(*producer, 0), transactional=True)
    error = leader.produce(topic, records, transactional_id="forgotten")
    expect(error == 0, f"the record that should hang was refused with error {error}")


def transaction_tools(fixture):
    terminal = Terminal(fixture)
    fixture.create("open", "stuck", partitions=1)
    terminal.type(
        "FeatureCommand", "describe", r"transaction.version (\S+ ){4}FinalizedVersionLevel: 2"
    )
    producer = start_tool(
        fixture,
        "ProducerPerformance",
        "--topic",
        "open",
        "--num-records",
        1000,
        "--record-size",
        1,
        "--throughput",
        1,
        "--transactional-id",
        "slow",
        "--transaction-duration-ms",
        900_000,
        "--command-property",
        "transaction.timeout.ms=900000",
    )
    until(
        "an open transaction", lambda: fixture.read("open", isolation="read_uncommitted"), producer
    )
    producer.kill()
    leave_hanging(fixture, "stuck")
    for topic in ("open", "stuck"):
        fixture.write(topic, ["later"])
    fixture.kill_each_broker()
    expect(
        fixture.read("open") + fixture.read("stuck") == [],
        "read_committed has passed an open transaction",
    )
    terminal.type(TRANSACTIONS, "list", r"slow \d \d+ Ongoing")
    terminal.type(
        TRANSACTIONS,
        "describe --transactional-id slow",
        r"slow \d+ 0 Ongoing 900000 \d+ \d+ open-0",
    )
    terminal.type(
        TRANSACTIONS, "describe-producers --topic stuck --partition 0", r"\d+ 0 -1 0 \d+ 0"
    )
    terminal.type(
        TRANSACTIONS, "find-hanging --topic open --max-transaction-timeout 0", r"\(min\)$"
    )
    terminal.type(TRANSACTIONS, "find-hanging --broker-id 1", r"stuck 0 \d+ 0 -1 0")
    terminal.type(TRANSACTIONS, "abort --topic stuck --partition 0 --start-offset 0")
    terminal.type(TRANSACTIONS, "forceTerminateTransaction --transactionalId slow")
    until(
        "the records after both transactions",
        lambda: fixture.read("open") == fixture.read("stuck") == ["later"],
    )
    terminal.decode(
        "__transaction_state",
        "TransactionLog",
        '"transactionalId":"slow"}},"value":[^}]*"CompleteAbort"',
    )
    return terminal.evidence()


def topic_tools(fixture):
    terminal = Terminal(fixture)
    terminal.type(
        "TopicCommand", "--create --topic moved --replica-assignment 1:2", "Created topic moved"
    )
    fixture.write("moved", range(1000))
    plan = fixture.file(
        "plan.json",
        [json.dumps({"partitions": [{"topic": "moved", "partition": 0, "replicas": [3, 2]}]})],
    )
    move = "reassign.ReassignPartitionsCommand"
    terminal.type(
        move,
        f"--execute --throttle 1000000 --reassignment-json-file {plan.name}",
        "Successfully started",
    )
    until(
        "the move",
        lambda: Client(fixture.cluster.addresses[3]).partition("moved")["replicas"] == [3, 2],
    )
    terminal.type(move, f"--verify --reassignment-json-file {plan.name}", "moved-0 is completed")
    terminal.type(
        "ConfigCommand",
        "--topic moved --alter --add-config cleanup.policy=[compact,delete]",
        "Completed updating",
    )
    terminal.type(
        "TopicCommand",
        "--describe --topic moved",
        "cleanup.policy=compact,delete",
        "Leader: 3 Replicas: 3,2",
    )
    terminal.type("GetOffsetShell", "--topic moved", "moved:0:1000")
    return terminal.evidence()
