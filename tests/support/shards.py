"""Divides the tests of the tier `ci` into shards of about 15 minutes, by their recorded times.

The division depends only on the tests and on .ci/times.tsv, and not on the machine. So the jobs of
a workflow compute the same shards, each by itself.
"""

import dataclasses
import math

SHARD_SECONDS = 15 * 60
# For a test without a recorded time. It is several times the mean, so that many new tests make a
# new shard too early and not too late.
UNRECORDED_SECONDS = 30
# The part of two cores that a test of each kind keeps from others. ctest_list.py assigns the kinds.
SHARE = {"waits": 0.2, "computes": 0.5, "compiles": 1.0, "serial": 1.0}


@dataclasses.dataclass(frozen=True)
class Group:
    """Tests that run in one process, because they share a set-up. A shard has all or none."""

    kind: str
    seconds: dict  # of each test, by its node id

    @property
    def cost(self):
        """The seconds that the group adds to a shard."""
        return SHARE[self.kind] * sum(self.seconds.values())


@dataclasses.dataclass
class Shard:
    groups: list = dataclasses.field(default_factory=list)

    @property
    def cost(self):
        return sum(group.cost for group in self.groups)

    @property
    def tests(self):
        """The seconds of each test, by its node id."""
        return {test: spent for group in self.groups for test, spent in group.seconds.items()}


def group_with_times(kind, tests, recorded):
    return Group(kind, {test: recorded.get(test, UNRECORDED_SECONDS) for test in tests})


def divide(groups):
    """Returns the fewest shards that stay within SHARD_SECONDS, and at least one. A group that is
    longer than that has a shard to itself.

    Each group goes to the shortest shard, the longest group first: Graham's LPT rule (1969).
    """
    groups = sorted(groups, key=lambda group: (-group.cost, min(group.seconds)))
    count = max(1, math.ceil(sum(min(one.cost, SHARD_SECONDS) for one in groups) / SHARD_SECONDS))
    while True:
        shards = [Shard() for _ in range(count)]
        for group in groups:
            min(shards, key=lambda shard: shard.cost).groups.append(group)
        if all(shard.cost <= SHARD_SECONDS or len(shard.groups) == 1 for shard in shards):
            return shards
        count += 1


def choose(shards, tree_hash, failed_tests):
    """Returns the number of the shard for a bare run, from 1, and the reason.

    A fix changes the hash, and can move tests to other shards. So the tests that have failed are
    remembered, and not the number of their shard.
    """
    for number, shard in enumerate(shards, 1):
        if failed := sorted(shard.tests.keys() & failed_tests):
            return number, f"because {failed[0]} did not pass in an earlier run"
    return int(tree_hash, 16) % len(shards) + 1, f"by the hash of the tree ({tree_hash[:10]})"
