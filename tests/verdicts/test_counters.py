"""Runs in which buggify begins a counter near its limit get the right verdict."""

import json

import pytest

from support.program import faultline


# The seed alone chooses the counters.
@pytest.mark.parametrize(
    ("counter", "profile", "seed"),
    [
        ("offset", "hunt/compaction", 2),
        ("offset", "hunt/share-logs", 2),
        ("offset", "hunt/share-logs", 514030285699),
        ("generation or epoch of a group", "hunt/groups", 11),
        ("generation or epoch of a group", "hunt/groups", 19),
        ("epoch of a transactional id", "hunt/zombies", 39),
        ("sequence number", "hunt/disk", 9),
        ("producer epoch", "hunt/leaders", 7),
        ("epoch of a fetch or share session", "hunt/shares", 18),
        ("correlation id", "hunt/leaders", 12),
        ("partition epoch", "hunt/leaders", 11),
    ],
)
def test_the_broker_and_its_checkers_pass_the_limit(folder, counter, profile, seed):
    command = "run", profile, "--seed", seed, "--no-shrink"
    faultline(*command)
    # Only a run that fails writes its events.
    faultline(*command, '--set=checks.produce_p99="1ns"', "--out", folder, status=3)
    assert f"each {counter} begins at" in next(folder.glob("*/events.txt")).read_text()


def test_zookeeper_and_its_checkers_pass_the_limits():
    faultline("run", "zookeeper/hunt/disks", "--seeds=30..46", "--no-shrink")


def test_sequence_numbers_may_wrap_between_two_polled_records(folder):
    def poll(process, offset, sequence):
        record = ["t-0", offset, offset, {"producer": 9, "epoch": 0, "sequence": sequence}]
        yield {"process": process, "type": "invoke", "f": "poll"}
        yield {"process": process, "type": "ok", "f": "poll", "value": [record]}

    events = [*poll(0, 0, 2**31 - 2), *poll(1, 5, 3)]
    lines = [{"format": "faultline-history", "version": 1, "partitions": ["t-0"]}]
    lines += [one | {"index": i, "time": i, "op": i // 2} for i, one in enumerate(events)]
    (folder / "h.jsonl").write_text("\n".join(map(json.dumps, lines)) + "\n")
    said = faultline("check", "h.jsonl", status=None).stdout
    assert "garbage-read" in said and "sequence-out-of-order" not in said
