"""A replicated log. An offset keeps its record, and readers get the records without a gap."""

from hypothesis import strategies as st
from hypothesis.stateful import initialize, rule

from machines.cluster import SEEDS, KafkaMachine, Partition, ignore

WRITERS = ("writer-0", "writer-1")
PLACE = {"topic": "orders", "partition": 0}


class Log(KafkaMachine):
    SCENARIO = """
    cluster = { brokers = 3, dedicated_controllers = [false, true] }
    knobs = { "log.segment.bytes" = { one_of = [1024, 1048576] } }
    topic = [{ name = "orders" }]
    producer = [{ name = "writer", count = 2 }]
    consumer = [{ name = "reader" }]
    """
    CLIENTS = (*WRITERS, "reader-0")
    PARTITIONS = ("orders-0",)
    REQUESTS = ("Produce", "Fetch")

    @initialize(seed=SEEDS, replicas=st.sampled_from([3, 2, 1]))
    def begin(self, seed, replicas):
        in_sync = f'topic[0].config={{"min.insync.replicas" = {min(replicas, 2)}}}'
        roles = ["leader of orders-0", "active controller"]
        roles += ["follower of orders-0", "followers of orders-0"] if replicas > 1 else []
        self.start(seed, roles, set=[f"topic[0].replication={replicas}", in_sync])
        self.log = Partition()
        self.deleted = 0  # The records below this offset are certainly gone.
        self.may_have_deleted = False
        self.delivered = 0  # The reader has not been past this offset. None if that is unknown.
        self.send(WRITERS[0], 1)  # Hypothesis disables random rules, and an empty log tests little.

    @rule(client=st.sampled_from(WRITERS), count=st.integers(1, 4))
    def send(self, client, count):
        self.perform(False, self.log.check_of_send(), "send", client=client, count=count, **PLACE)

    @rule(client=st.sampled_from(WRITERS), count=st.integers(1, 4))
    def start_send(self, client, count):
        self.perform(True, self.log.check_of_send(), "send", client=client, count=count, **PLACE)

    def observe_run(self, records):
        """Returns the offsets of the first record and after the last."""
        self.log.observe(records)
        offsets = [record["offset"] for record in records]
        assert offsets == list(range(offsets[0], offsets[-1] + 1)), f"a reader got {offsets}"
        return offsets[0], offsets[-1] + 1

    @rule()
    def read(self):
        known_end = self.log.end
        read = self.driver.do("read", **PLACE)
        if not read.done:
            return
        first, end = self.observe_run(read.records) if read.records else (None, 0)
        if self.may_have_deleted:
            if first is not None and not self.may_be_stale:
                assert first >= self.deleted, f"offset {first} was deleted, and is read"
            return
        assert first in (None, 0), f"the log begins at offset {first}"
        assert self.may_be_stale or end >= known_end, f"the log ends at {end}, not at {known_end}"

    @rule()
    def poll(self):
        polled = self.driver.do("poll", client="reader", wait="200ms")
        if polled.unknown:
            self.delivered = None
        if not polled.records:
            return
        first, end = self.observe_run(polled.records)
        if self.delivered is not None and not self.may_have_deleted:
            assert first <= self.delivered, f"the reader skips from {self.delivered} to {first}"
            self.delivered = max(self.delivered, end)

    @rule()
    def rewind(self):
        self.driver.do("seek", client="reader", offset=0, **PLACE)

    @rule(overlap=st.booleans())
    def delete_records(self, overlap):
        known_end = self.log.end
        self.may_have_deleted = True

        def check(outcome):
            if outcome.done:
                self.deleted = max(self.deleted, known_end)

        self.perform(overlap, check, "delete_records", partition="orders-0")

    @rule(kind=st.sampled_from(["preferred_leader", "cancel_reassignment"]), overlap=st.booleans())
    def operate(self, kind, overlap):
        self.may_be_stale = True
        self.perform(overlap, ignore, kind, partition="orders-0")
