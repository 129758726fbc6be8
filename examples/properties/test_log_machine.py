"""A state machine for a replicated log: whatever happens to its leader, an offset keeps the record
that was acknowledged or read there. docs/tutorials/state-machines.md runs it."""

from hypothesis import Phase, settings
from hypothesis.stateful import RuleBasedStateMachine, rule
from pytest_faultline import Driver, Outcome

CLUSTER = """
cluster.brokers = 3
topic = [{ name = "orders", replication = 2 }]
producer = [{ name = "writer" }]
"""


class Log(RuleBasedStateMachine):
    def __init__(self) -> None:
        super().__init__()
        self.driver = Driver(CLUSTER)
        self.log: dict[int, int] = {}  # The model: the value at each offset.

    def check(self, outcome: Outcome) -> None:
        for record in outcome.records if outcome.done else []:
            known = self.log.setdefault(record["offset"], record["value"])
            assert known == record["value"], f"offset {record['offset']} has another record"

    @rule()
    def send(self) -> None:
        self.check(self.driver.do("send", client="writer", topic="orders"))

    @rule()
    def kill_leader(self) -> None:
        self.driver.do("kill", node="leader of orders-0")

    @rule()
    def isolate_leader(self) -> None:
        self.driver.do("partition", node="leader of orders-0", peer="servers")

    @rule()
    def heal(self) -> None:
        self.driver.do("heal")

    @rule()
    def read(self) -> None:
        self.check(self.driver.do("read", topic="orders"))


TestLog = Log.TestCase
TestLog.settings = settings(
    deadline=None, report_multiple_bugs=False, phases=[Phase.reuse, Phase.generate, Phase.shrink]
)
