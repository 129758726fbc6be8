"""An older log may have batches that the broker refuses from a producer."""

from pathlib import Path

import pytest
import wire
from broker import kcat, wait_until
from cluster import Cluster
from java_formats import frames
from java_formats.generated_batches import Case, record

pytestmark = [pytest.mark.ci, pytest.mark.needs("kcat")]

INVALID_RECORD = 87


def batches_of(key, is_odd):
    """The odd batches have the sizes of the usual ones. Compaction removes each first record."""
    data = record(0, key, b"old") + record(1, key, b"new")
    lz4 = frames.lz4_frame(data, 0 if is_odd else frames.INDEPENDENT)
    zstd = frames.zstd_with_window(frames.zstd_blocks(data), 28 if is_odd else 27, len(data))
    first = record(0, key, b"old", padded=("key", 6)) if is_odd else record(0, key, b"old12345")
    plain = first + record(1, key, b"new")
    bodies = {"lz4": lz4, "zstd": zstd, "none": plain}
    return {codec: Case("", codec, 2, body).batch for codec, body in bodies.items()}


def test_they_are_opened_served_replicated_and_compacted():
    codecs = "lz4", "zstd", "none"
    usual, odd = ([batches_of(c.encode(), is_odd)[c] for c in codecs] for is_odd in (False, True))
    with Cluster(2, "log.cleaner.backoff.ms=100") as cluster:
        client = wire.Client(cluster.address.split(",")[0])
        assert client.create("t", [("retention.ms", "-1")], replicas=[1]) == 0
        assert [client.produce("t", batch) for batch in odd] == [INVALID_RECORD] * 3
        assert [client.produce("t", batch) for batch in usual] == [0] * 3

        cluster.run("kill", "1")
        (segment,) = Path(cluster.directory).glob("node-1/**/t-0/*.log")
        content = segment.read_bytes()
        for before, after in zip(usual, odd, strict=True):
            assert len(before) == len(after) and before[16:] in content
            content = content.replace(before[16:], after[16:])
        segment.write_bytes(content)
        cluster.run("restart", "1")

        assert client.reassign("t", [2]) == 0
        wait_until(lambda: client.partition("t")["replicas"] == [2], "the move")
        leader = wire.Client(client.brokers()[2])
        wait_until(lambda: all(batch[16:] in (leader.fetch("t") or b"") for batch in odd), "a copy")

        changes = ("cleanup.policy", wire.SET, "compact"), ("max.compaction.lag.ms", wire.SET, "1")
        assert leader.alter(wire.TOPIC, "t", *changes) == 0
        read = "-Ceq", "-t", "t", "-o0", "-f", "%k=%s "
        compacted = b"lz4=new zstd=new none=new "
        wait_until(lambda: kcat(cluster, *read) == compacted, "the compaction")
