"""The generated workers of recovery.go. Each has a flaw that needs at least two faults, or its
fix."""

import dataclasses
import random

from . import choices as of_queues

RECOVERIES = {
    "slots": "leaks a slot each time",
    "probation": "fails twice in a row",
    "requeue": "trusts an earlier requeue",
    "lookup": "stops at a failed lookup",
    "duplicate": "misreads a second error",
}
FLAWS = dict.fromkeys(RECOVERIES.values(), ()) | {
    RECOVERIES[name]: of_queues.FLAWS["drops failed writes"] for name in ("requeue", "duplicate")
}


@dataclasses.dataclass(frozen=True)
class Choices(of_queues.Choices):
    recovery: str = ""

    def flaws(self):
        return [RECOVERIES[self.recovery]] * self.careless

    def name(self):
        return f"{super().name()} recovery={self.recovery}" + "(careless)" * self.careless

    def arguments(self):
        registry = ["--with", "http://registry:8081"] * (self.recovery == "lookup")
        return registry + super().arguments()


def draw(source, server, recovery, careless):
    # With a pool, one fault would fail several writes. A restart would reset the recovery.
    wanted = {"duty": "none", "work": "inline", "write": "http", "reconnect": "retry"}
    while not wanted.items() <= (drawn := vars(of_queues.draw(source, server, []))).items():
        pass
    return Choices(**drawn | {"errors": "recover", "recovery": recovery, "careless": careless})


def sample(seed, count, server):
    """Every second program is correct. The others take the flaws in turn."""
    source = random.Random(f"recovery {server} {seed}")
    names = source.sample(list(RECOVERIES), len(RECOVERIES))
    return [draw(source, server, names[n // 2 % len(names)], n % 2 == 1) for n in range(count)]
