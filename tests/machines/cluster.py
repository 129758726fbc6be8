"""What all machines share: a run for each example, faults, time, and steps that overlap.

The faults are those that a cluster must survive. No machine names a bug or a probe.
"""

from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, precondition, rule
from pytest_faultline import Driver

SEEDS = st.integers(1, 2**16)
# None lasts until the healing. The others are shorter and longer than the cluster's timeouts.
LENGTHS = st.sampled_from([None, "200ms", "3s"])
# With more faults at once, little works that could be checked.
FAULTS_MAX = 3


def one_of_own(attribute):
    """A strategy for the elements of a list that each machine has for itself."""
    return st.runner().flatmap(lambda machine: st.sampled_from(getattr(machine, attribute)))


class ClusterMachine(RuleBasedStateMachine):
    SCENARIO = ""
    CLIENTS = ()

    def start(self, seed, roles, **options):
        """`roles` name servers by what they do."""
        self.driver = Driver(self.SCENARIO, seed=seed, **options)
        self.servers = [*roles, *self.driver.servers]
        self.nodes = [*self.servers, *self.CLIENTS]
        self.pending = {}  # For each client: the name of its started step, and the check for it.
        self.fault_count = 0  # Since the last healing.
        # Whether a server may have lost a role without knowing it, and so respond from old state.
        self.may_be_stale = False

    def perform(self, overlap, check, kind, **arguments):
        """Calls `check` with the outcome: at once, or with `overlap` when the step is awaited."""
        client = arguments.get("client", "operator")
        self.settle(client)
        if overlap:
            self.pending[client] = self.driver.start(kind, **arguments), check
        else:
            check(self.driver.do(kind, **arguments))

    def settle(self, client):
        """A client's steps take turns, so the model must see their outcomes in that order."""
        if client in self.pending:
            name, check = self.pending.pop(client)
            check(self.driver.do("await", of=name))

    def inject(self, kind, **arguments):
        if self.fault_count == FAULTS_MAX:
            self.heal()
        self.fault_count += not self.driver.do(kind, **arguments).failed

    @precondition(lambda self: self.pending)
    @rule()
    def await_oldest(self):
        self.settle(next(iter(self.pending)))

    @rule(length=st.sampled_from(["1ms", "5ms", "100ms", "1s", "4s"]))
    def wait(self, length):
        self.driver.do("wait", for_=length)

    @precondition(lambda self: self.fault_count)
    @rule()
    def heal(self):
        self.driver.do("heal")
        self.fault_count = 0

    @rule(
        kind=st.sampled_from(["kill", "power_loss", "stop"]),
        node=one_of_own("servers") | st.just("all servers"),
        length=LENGTHS,
    )
    def crash(self, kind, node, length):
        self.inject(kind, node=node, restart_after=length)

    @rule(
        kind=st.sampled_from(["partition", "one_way_partition", "clog", "slow_network"]),
        node=one_of_own("nodes"),
        peer=st.sampled_from([None, "servers"]),
        length=LENGTHS,
    )
    def cut(self, kind, node, peer, length):
        self.may_be_stale = True
        self.inject(kind, node=node, peer=peer, for_=length)

    @rule(
        kind=st.sampled_from(["slow_disk", "disk_stall", "disk_full", "write_error", "sync_error"]),
        node=one_of_own("servers"),
        length=LENGTHS,
    )
    def break_disk(self, kind, node, length):
        self.may_be_stale = True
        self.inject(kind, node=node, for_=length)

    @rule(node=one_of_own("nodes"), length=LENGTHS)
    def pause(self, node, length):
        self.may_be_stale = True
        self.inject("pause", node=node, for_=length)

    @rule(client=one_of_own("CLIENTS"))
    def restart_client(self, client):
        self.inject("kill", node=client, restart_after="0s")


class KafkaMachine(ClusterMachine):
    PARTITIONS = ()
    REQUESTS = ()  # Those that the clients send.

    @rule(
        kind=st.sampled_from(["hold_request", "hold_response"]),
        client=one_of_own("CLIENTS"),
        request=one_of_own("REQUESTS"),
        length=LENGTHS,
    )
    def hold(self, kind, client, request, length):
        self.inject(kind, node=client, request=request, for_=length)

    @rule(
        partition=one_of_own("PARTITIONS"),
        brokers=st.permutations([0, 1, 2]),
        count=st.integers(2, 3),
        overlap=st.booleans(),
    )
    def move(self, partition, brokers, count, overlap):
        self.may_be_stale = True
        self.perform(overlap, ignore, "reassign", partition=partition, replicas=brokers[:count])


def ignore(outcome):
    """The check of a step that must change nothing in the model, whatever its outcome."""


class Partition:
    """The model of one partition: what acknowledgements and reads have shown of it."""

    def __init__(self):
        self.values = {}  # By offset.
        self.offsets = {}  # By value.
        self.refused = set()

    @property
    def end(self):
        return max(self.values, default=-1) + 1

    def observe(self, records):
        for record in records:
            offset, value = record["offset"], record["value"]
            assert value not in self.refused, f"{value} is at offset {offset}, but its send failed"
            known = self.values.setdefault(offset, value)
            assert known == value, f"offset {offset} has had {known}, and now has {value}"
            known = self.offsets.setdefault(value, offset)
            assert known == offset, f"{value} is at the offsets {known} and {offset}"

    def check_of_send(self):
        """Call it before the send begins. Returns the check for its outcome."""
        end = self.end

        def check(sent):
            values = {record["value"] for record in sent.records}
            if sent.done:
                first = sent.records[0]["offset"]
                assert first >= end, f"a send got offset {first} after offset {end - 1} was given"
                self.observe(sent.records)
            elif sent.failed:
                assert values.isdisjoint(self.offsets), f"{values} were read, but the send failed"
                self.refused |= values

        return check
