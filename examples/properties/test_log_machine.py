"""A state machine for a replicated log: whatever happens to its leader, a reader gets the
acknowledged records in order, without a gap. docs/tutorials/state-machines.md runs it."""

from hypothesis import Phase, settings
from hypothesis.stateful import RuleBasedStateMachine, rule
from pytest_faultline import Driver

CLUSTER = """
cluster.brokers = 3
topic = [{ name = "orders" }]
producer = [{ name = "writer" }]
"""


class Log(RuleBasedStateMachine):
    def __init__(self) -> None:
        super().__init__()
        self.driver = Driver(CLUSTER)
        self.acknowledged: list[int] = []  # The model.

    @rule()
    def send(self) -> None:
        sent = self.driver.do("send", client="writer", topic="orders")
        if sent.done:
            self.acknowledged.append(sent.records[0]["value"])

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
        records = self.driver.do("read", topic="orders").records
        # A send with an unknown outcome may be in the log or not.
        values = [each["value"] for each in records if each["value"] in self.acknowledged]
        # A leader that is cut off may lack the newest records.
        assert values == self.acknowledged[: len(values)], f"a reader got {values}"


TestLog = Log.TestCase
TestLog.settings = settings(
    deadline=None, report_multiple_bugs=False, phases=[Phase.reuse, Phase.generate, Phase.shrink]
)
