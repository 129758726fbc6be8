"""Tests client libraries that have no test suite for an external cluster. Each has a small program
in programs/:

    PROGRAM write ADDRESSES TOPIC FILE [TRANSACTIONAL_ID]
        A line of FILE is `KEY VALUE`, or `KEY` for a tombstone, and becomes a batch. `commit` and
        `abort` end a transaction.
    PROGRAM read ADDRESSES TOPIC
        Reads committed records in the group TOPIC, prints them in the same form, and commits, until
        it is killed. It fetches a few batches at a time, so that responses begin and end at many
        offsets of the log.
"""

import json
import random
import shutil
import sys
import time
from pathlib import Path

from bench.versus.clusters import Failed
from ecosystem.fixture import HOME, expect, expect_exactly_once, prepare, until

SARAMA, KAFKA_GO, KAFKAJS, AIOKAFKA = "1.62.0", "0.4.51", "2.2.4", "0.15.0"
PROGRAMS = Path(__file__).with_name("programs")
SETTINGS = ("log.cleaner.backoff.ms=200", "group.initial.rebalance.delay.ms=0")
COMPACTED = (
    "cleanup.policy=compact",
    "segment.ms=1000",
    "max.compaction.lag.ms=1000",
    "min.cleanable.dirty.ratio=0.001",
    "delete.retention.ms=100",
)
ENDINGS = ("commit", "abort")


def go_program(name, module, version):
    folder = HOME / f"{name}-{version}"
    shutil.copytree(PROGRAMS / name, folder, dirs_exist_ok=True)
    (folder / "go.mod").write_text(f"module client\nrequire {module} v{version}\n")
    prepare("go", "-C", folder, "mod", "tidy")
    prepare("go", "-C", folder, "build")
    return [folder / "client"]


def sarama():
    return go_program("sarama", "github.com/IBM/sarama", SARAMA)


def kafka_go():
    return go_program("kafka-go", "github.com/segmentio/kafka-go", KAFKA_GO)


def kafkajs(program="with_kafkajs.js"):
    folder = HOME / f"kafkajs-{KAFKAJS}"
    if not (folder / "node_modules" / "kafkajs").exists():
        folder.mkdir(exist_ok=True)
        prepare("npm", "install", "--prefix", folder, "--ignore-scripts", f"kafkajs@{KAFKAJS}")
    return ["node", shutil.copy(PROGRAMS / program, folder)]


def python_with(requirement):
    """An interpreter that has NAME==VERSION."""
    folder = HOME / requirement.replace("==", "-")
    if not folder.exists():
        prepare(sys.executable, "-m", "venv", folder)
    prepare(folder / "bin" / "python", "-m", "pip", "install", requirement)
    return folder / "bin" / "python"


def aiokafka():
    return [python_with(f"aiokafka=={AIOKAFKA}"), PROGRAMS / "with_aiokafka.py"]


def script(part, transactional):
    """Lines for `write`. Most keys come again, so compaction leaves long runs of emptied batches
    between the few others."""
    rng, lines = random.Random(part), []
    for number in range(60):
        key = f"once-{part}-{number}" if rng.random() < 0.15 else f"k{rng.randrange(6)}"
        lines.append(key if rng.random() < 0.2 else f"{key} v{part}-{number}")
        if transactional and number % 4 == 3:
            lines.append(rng.choice(ENDINGS))
    return lines


def committed_lines(lines):
    kept, pending = [], []
    for line in lines:
        if line in ENDINGS:
            kept, pending = kept + (pending if line == "commit" else []), []
        else:
            pending.append(line)
    return kept + pending


def values(lines):
    """Without tombstones: the two systems purge them at different times."""
    return [line.strip() for line in lines if len(line.split()) == 2]


def last_of_each_key(lines):
    last = {line.split()[0]: index for index, line in enumerate(lines)}
    return [lines[index] for index in sorted(last.values())]


def write(fixture, program, topic, lines, *transactional_id):
    fixture.start(
        f"write-{topic}",
        *program,
        "write",
        fixture.bootstrap,
        topic,
        fixture.file(topic, lines),
        *transactional_id,
    ).result()
    return lines


def group_lag(fixture, group):
    try:
        lags = [
            row["lag"]
            for row in json.loads(fixture.cluster.admin("group", "describe", group, "--json"))[
                "offsets"
            ]
        ]
    except Failed:  # the group does not exist yet
        return None
    return sum(lags) if lags and None not in lags else None


def read(fixture, program, topic, expected, lag_max):
    """Returns the values that a group has read when it has got as many as `expected`, and has
    committed the end."""
    reader = fixture.start(f"read-{topic}", *program, "read", fixture.bootstrap, topic)

    def got():
        return values(reader.output().splitlines())

    until(f"{len(expected)} records of {topic}", lambda: len(got()) >= len(expected), reader)
    until(
        f"the commit of the end of {topic}",
        lambda: group_lag(fixture, topic) in range(lag_max + 1),
        reader,
    )
    reader.kill()
    return got()


def plain_topic(fixture, program):
    fixture.create("plain")
    expected = values(write(fixture, program, "plain", script(0, False)))
    expect_exactly_once(expected, values(fixture.read("plain", "%k %s")))
    expect_exactly_once(expected, read(fixture, program, "plain", expected, 0))
    return f"plain {len(expected)}"


def one_partition(fixture, reader, writer, topic, compacted, transactional, hides_aborted):
    """Three producers write in turn. The last one closes the segment, and ends the log with a
    tombstone."""
    fixture.create(topic, partitions=1, settings=COMPACTED if compacted else ())
    transactional_id = [topic] if transactional else []
    lines = [
        line
        for part in (1, 2)
        for line in write(fixture, writer, topic, script(part, transactional), *transactional_id)
    ]
    time.sleep(1.5 if compacted else 0)
    lines += write(
        fixture, writer, topic, ["end v", "gone"] + ["commit"] * transactional, *transactional_id
    )
    # a broker that would compact the end away has done so by then
    time.sleep(3 if compacted else 0)

    def in_the_log(isolation):
        return values(fixture.read(topic, "%k %s", isolation))

    expected = values(
        last_of_each_key(committed_lines(lines)) if compacted else committed_lines(lines)
    )
    until(
        f"kcat to find the right records in {topic}",
        lambda: in_the_log("read_uncommitted" if compacted else "read_committed") == expected,
    )
    if not hides_aborted:
        expected = in_the_log("read_uncommitted")
    # These clients commit the offset after the last record, which is that of the marker.
    got = read(fixture, reader, topic, expected, lag_max=int(transactional))
    expect(got == expected, f"of {topic} the client read {got} instead of {expected}")
    return f"{topic} {len(expected)}"


def write_and_read(client, producer_with_id, fixture, hides_aborted=True):
    """`client` and `producer_with_id` return the commands of programs."""
    reader, writer = client(), producer_with_id()
    evidence = [plain_topic(fixture, reader)]
    for topic, compacted, transactional in (
        ("compacted", True, False),
        ("transactional", False, True),
        ("both", True, True),
    ):
        evidence.append(
            one_partition(fixture, reader, writer, topic, compacted, transactional, hides_aborted)
        )
    return "records: " + ", ".join(evidence)
