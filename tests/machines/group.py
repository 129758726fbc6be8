"""A consumer group. No record is skipped, and the group's offsets are those last committed."""

import math

from hypothesis import strategies as st
from hypothesis.stateful import initialize, precondition, rule

from machines.cluster import SEEDS, KafkaMachine, Partition, ignore, one_of_own

MEMBERS = ("billing-0", "billing-1", "billing-2")


class Progress:
    """The model of the group in one partition. An offset that was never committed counts as 0."""

    def __init__(self):
        self.log = Partition()
        self.delivered = 0  # No member has been past this offset.
        self.committed = {0}  # The offsets that the group may have now.
        self.earlier = {0}  # Those that it may have had.
        self.late = -1  # A write with an unknown outcome may still store any offset up to this.

    def store(self, offset, is_last):
        self.committed = {offset} if is_last else self.committed | {offset}
        self.earlier.add(offset)


class Group(KafkaMachine):
    SCENARIO = """
    cluster = { brokers = 3, dedicated_controllers = [false, true] }
    topic = [{ name = "orders", partitions = 2, config = { "min.insync.replicas" = 2 } }]
    producer = [{ name = "writer" }]
    group = [{ name = "billing", count = 3, protocols = ["classic", "cooperative", "consumer"] }]
    """
    ROLES = ("coordinator of billing", "leader of orders-0")
    CLIENTS = MEMBERS
    PARTITIONS = ("orders-0", "orders-1")
    REQUESTS = ("OffsetCommit", "JoinGroup", "SyncGroup", "Heartbeat", "ConsumerGroupHeartbeat")

    @initialize(seed=SEEDS)
    def begin(self, seed):
        self.start(seed, self.ROLES)
        self.progress = {name: Progress() for name in self.PARTITIONS}
        self.members = []  # Those that were told to join. The group may have expelled them.
        # Hypothesis disables random rules, and a group without records or members tests little.
        self.send(0, 3)
        self.join(MEMBERS[0], overlap=False)

    def lose_track(self):
        for progress in self.progress.values():
            progress.late = progress.delivered

    @rule(partition=st.integers(0, 1), count=st.integers(1, 3))
    def send(self, partition, count):
        check = self.progress[f"orders-{partition}"].log.check_of_send()
        keys = {"topic": "orders", "partition": partition, "count": count}
        self.perform(False, check, "send", client="writer", **keys)

    @rule(member=st.sampled_from(MEMBERS), overlap=st.booleans())
    def join(self, member, overlap):
        self.members = sorted({*self.members, member})
        self.perform(overlap, ignore, "join", client=member)

    @precondition(lambda self: self.members)
    @rule(member=one_of_own("members"), overlap=st.booleans())
    def leave(self, member, overlap):
        self.members = [other for other in self.members if other != member]
        self.perform(overlap, ignore, "leave", client=member)

    @precondition(lambda self: self.members)
    @rule(member=one_of_own("members"))
    def stop_member(self, member):
        self.members = [other for other in self.members if other != member]
        self.perform(False, ignore, "stop_member", client=member, restart_after="100ms")

    @precondition(lambda self: self.members)
    @rule(member=one_of_own("members"), commits=st.booleans())
    def poll(self, member, commits):
        self.perform(False, self.check_poll, "poll", client=member, wait="500ms")
        if commits:
            self.commit(member, overlap=False)

    def check_poll(self, polled):
        if polled.unknown:
            for progress in self.progress.values():
                progress.delivered = math.inf
        for record in polled.records:
            progress, offset = self.progress[f"orders-{record['partition']}"], record["offset"]
            progress.log.observe([record])
            assert offset <= progress.delivered, f"the group skips {progress.delivered}: {record}"
            progress.delivered = max(progress.delivered, offset + 1)

    @precondition(lambda self: self.members)
    @rule(member=one_of_own("members"), overlap=st.booleans())
    def commit(self, member, overlap):
        def check(outcome):
            if outcome.unknown:
                self.lose_track()
            for name, offset in outcome.value.get("offsets", {}).items():
                progress = self.progress[name]
                assert offset <= progress.delivered, f"{member} commits unread records of {name}"
                progress.store(offset, is_last=not overlap)

        self.perform(overlap, check, "commit_offsets", client=member)

    @rule()
    def reset_offsets(self):
        """The coordinator refuses it while the group has members."""
        for member in self.members:
            self.leave(member, overlap=False)

        def check(outcome):
            if outcome.failed:
                return
            for progress in self.progress.values():
                progress.store(0, is_last=outcome.done)
                progress.late = max(progress.late, 0 if outcome.unknown else -1)

        self.perform(False, check, "reset_offsets", group="billing", to="earliest")

    @rule()
    def fetch_offsets(self):
        fetched = self.driver.do("fetch_offsets", group="billing")
        if not fetched.done:
            return
        for name, progress in self.progress.items():
            offset = max(fetched.value["offsets"].get(name, 0), 0)
            expected = progress.earlier if self.may_be_stale else progress.committed
            # A started step may be a commit, and its offsets are not known yet.
            highest_unknown = progress.delivered if self.pending else progress.late
            assert offset in expected or offset <= highest_unknown, (
                f"the offset of {name} is {offset}, and not one of {sorted(expected)}"
            )
