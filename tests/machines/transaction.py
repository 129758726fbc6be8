"""Transactions. A reader of committed records gets all of a transaction, or nothing, and the
offsets of a group change only with a commit."""

import dataclasses

from hypothesis import strategies as st
from hypothesis.stateful import initialize, precondition, rule

from machines.cluster import SEEDS, KafkaMachine, Partition, ignore, one_of_own

WRITERS = ("writer-0", "writer-1")


@dataclasses.dataclass
class Transaction:
    commits_begun: int = 0  # Those that have not failed.
    is_committed: bool = False


class Transactions(KafkaMachine):
    SCENARIO = """
    cluster = { brokers = 3, dedicated_controllers = [false, true] }
    topic = [{ name = "orders", partitions = 2, config = { "min.insync.replicas" = 2 } }]
    producer = [{ name = "writer", count = 2, transactional = true }]
    group = [{ name = "billing" }]
    """
    ROLES = ("transaction coordinator of writer-0", "leader of orders-0", "leader of orders-1")
    CLIENTS = (*WRITERS, "billing-0")
    PARTITIONS = ("orders-0", "orders-1")
    REQUESTS = ("Produce", "EndTxn", "AddPartitionsToTxn", "TxnOffsetCommit")

    @initialize(seed=SEEDS)
    def begin(self, seed):
        self.start(seed, self.ROLES)
        self.logs = [Partition(), Partition()]
        self.last = {writer: Transaction() for writer in WRITERS}
        self.open = []  # The writers whose last transaction seems to be open.
        self.transaction_of = {}  # By value.
        self.acknowledged = [{}, {}]  # For each partition: the values by their offsets.
        self.sent_offsets = []  # Each with its transaction. None stands for unknown offsets.
        # Hypothesis disables random rules, and a run without a transaction tests little.
        self.send(WRITERS[0], partition=0, count=1, overlap=False)

    def transaction_for(self, writer):
        """Begins one, unless one seems to be open."""
        self.settle(writer)
        if writer not in self.open:
            if self.driver.do("begin", client=writer).done:
                self.last[writer] = Transaction()
            self.open = sorted([*self.open, writer])
        return self.last[writer]

    @rule(
        writer=st.sampled_from(WRITERS),
        partition=st.integers(0, 1),
        count=st.integers(1, 3),
        overlap=st.booleans(),
    )
    def send(self, writer, partition, count, overlap):
        transaction = self.transaction_for(writer)
        check_send = self.logs[partition].check_of_send()

        def check(sent):
            check_send(sent)
            for record in sent.records:
                self.transaction_of[record["value"]] = transaction
                if sent.done:
                    self.acknowledged[partition][record["offset"]] = record["value"]

        keys = {"topic": "orders", "partition": partition, "count": count}
        self.perform(overlap, check, "send", client=writer, **keys)

    @rule(writer=st.sampled_from(WRITERS))
    def consume(self, writer):
        if not self.driver.do("poll", client="billing").done:
            self.driver.do("join", client="billing")
        transaction = self.transaction_for(writer)
        sent = self.driver.do("send_offsets", client=writer, member="billing")
        if not sent.failed:
            self.sent_offsets.append((transaction, sent.value.get("offsets")))

    @precondition(lambda self: self.sent_offsets)
    @rule()
    def fetch_offsets(self):
        fetched = self.driver.do("fetch_offsets", group="billing").value.get("offsets", {})
        possible = [sent for transaction, sent in self.sent_offsets if transaction.commits_begun]
        for name, offset in fetched.items():
            is_possible = any(sent is None or sent.get(name) == offset for sent in possible)
            assert offset <= 0 or is_possible, f"offset {offset} of {name} was not committed"

    @precondition(lambda self: self.open)
    @rule(writer=one_of_own("open"), overlap=st.booleans())
    def commit(self, writer, overlap):
        self.open = [other for other in self.open if other != writer]
        transaction = self.last[writer]
        transaction.commits_begun += 1

        def check(outcome):
            transaction.is_committed |= outcome.done
            transaction.commits_begun -= outcome.failed
            assert transaction.commits_begun or not transaction.is_committed, (
                f"a transaction of {writer} was read, but its commit has failed"
            )

        self.perform(overlap, check, "commit", client=writer)

    @rule(
        writer=st.sampled_from(WRITERS),
        partitions=st.lists(st.integers(0, 1), min_size=1, max_size=2),
        commits=st.booleans(),
        overlap=st.booleans(),
    )
    def transact(self, writer, partitions, commits, overlap):
        for partition in partitions:
            self.send(writer, partition, 1, overlap=False)
        (self.commit if commits else self.abort)(writer, overlap)

    @precondition(lambda self: self.open)
    @rule(writer=one_of_own("open"), overlap=st.booleans())
    def abort(self, writer, overlap):
        self.open = [other for other in self.open if other != writer]
        self.perform(overlap, ignore, "abort", client=writer)

    @rule(partition=st.integers(0, 1))
    def read_committed(self, partition):
        read = self.driver.do(
            "read", topic="orders", partition=partition, isolation="read_committed"
        )
        self.logs[partition].observe(read.records)
        for record in read.records:
            # The value of a send that is still pending is not known, and cannot be committed.
            transaction = self.transaction_of.get(record["value"], Transaction())
            assert transaction.commits_begun, f"{record['value']} is read, but was not committed"
            transaction.is_committed = True

        offsets = {record["offset"] for record in read.records}
        for offset, value in self.acknowledged[partition].items():
            if offset < max(offsets, default=0) and self.transaction_of[value].is_committed:
                assert offset in offsets, f"{value} at offset {offset} is committed, and skipped"

    @rule(partition=st.integers(0, 1))
    def read_uncommitted(self, partition):
        read = self.driver.do(
            "read", topic="orders", partition=partition, isolation="read_uncommitted"
        )
        self.logs[partition].observe(read.records)
