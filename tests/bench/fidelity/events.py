"""Measures the events of one run on Apache Kafka, by the definitions that checkers/service.h has
for a simulated run.

Only the time from the first fault to the end of the workload counts, because a virtual machine is
slow when it has just started.
"""

import json
from collections import defaultdict
from dataclasses import dataclass
from math import inf

from bench.fidelity.experiments import Outcome


@dataclass
class Record:
    """Times are in seconds, and infinite for what never happened."""

    sent: float
    completed: float = inf
    acknowledged: bool = False
    first_read: float = inf
    kept: bool = False  # the topic has it at the end


def write_outage(records, end):
    """The longest time in which the partition acknowledged no write although the producer was
    waiting for one."""
    events = [(record.sent, 1, False) for record in records] + [
        (record.completed, -1, record.acknowledged) for record in records
    ]
    longest, under_way, since = 0, 0, inf
    for at, change, success in sorted(event for event in events if event[0] <= end):
        under_way += change
        since = min(since, at)
        if success:
            longest = max(longest, at - since)
            since = at if under_way else inf
    return max(longest, end - since)


def end_of_wait(record, following):
    """A record that is in no log waits until its send ends, or until the next send if the partition
    stored nothing in between."""
    if record.kept or record.first_read < inf:
        return record.first_read
    lasts = following and not (record.acknowledged and following.kept)
    return max(record.completed, following.sent) if lasts else record.completed


def read_outage(records, deliveries, end):
    """The longest time in which the group got no record of the partition although records were
    waiting."""
    waits = []  # those that overlap are joined
    for record, following in zip(records, [*records[1:], None]):
        until = min(end_of_wait(record, following), end)
        if waits and record.sent <= waits[-1][1]:
            waits[-1][1] = max(waits[-1][1], until)
        else:
            waits.append([record.sent, until])
    cuts = (
        [since, *sorted(at for at in deliveries if since < at < until), until]
        for since, until in waits
    )
    return max(
        (later - earlier for times in cuts for earlier, later in zip(times, times[1:])), default=0
    )


class Events:
    def __init__(self, folder):
        run = json.loads((folder / "run.json").read_text())
        self.begin, self.end = (nanoseconds / 1e9 for nanoseconds in run["window"])
        self.records, self.by_partition, self.deliveries = {}, defaultdict(list), defaultdict(list)
        for path in [folder / "producer.events", *folder.glob("member-*.events")]:
            for event, nanoseconds, partition, number in map(
                str.split, path.read_text().splitlines()
            ):
                self._add(event, int(nanoseconds) / 1e9, partition, int(number))
        for number in run["kept"]:
            self.records[number].kept = True

    def _add(self, event, at, partition, number):
        record = self.records.setdefault(number, Record(at))
        if event == "read":
            record.first_read = min(record.first_read, at)
            self.deliveries[partition].append(at)
        elif event != "sent":
            record.completed, record.acknowledged = at, event == "acknowledged"
        elif self.begin <= at < self.end:
            self.by_partition[partition].append(record)

    def outcome(self):
        writes = max(write_outage(records, self.end) for records in self.by_partition.values())
        reads = max(
            read_outage(records, self.deliveries[index], self.end)
            for index, records in self.by_partition.items()
        )
        lost = sum(record.acknowledged and not record.kept for record in self.records.values())
        return Outcome(round(writes, 2), round(reads, 2), lost)

    def longest_stall(self):
        """The longest time between two sends. The producer waits for no response, so a long one
        means a starved machine."""
        times = [
            record.sent for record in self.records.values() if self.begin <= record.sent < self.end
        ]
        return max(later - earlier for earlier, later in zip(times, times[1:]))
