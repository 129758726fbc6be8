"""Kills real brokers and moves their leaders for ten minutes, under a load with TLS and zstd.
FAULTLINE_SOAK_SECONDS sets another time."""

import os
import random
import time

import pytest
from secure_drill import NODES, secure_drill

pytestmark = [pytest.mark.nightly(every=7), pytest.mark.serial]


def test_kills_and_leader_changes_lose_and_reorder_nothing(folder):
    with secure_drill(folder) as drill:
        end = time.monotonic() + float(os.environ.get("FAULTLINE_SOAK_SECONDS", "600"))
        while time.monotonic() < end:
            node = str(random.choice(NODES))
            drill.wait_for_bursts(1)
            time.sleep(random.random())  # So some kills meet a large batch on its way.
            drill.cluster.run("kill", node)
            drill.wait_for_bursts(random.choice((0, len(NODES))))
            drill.cluster.run("restart", node)
            drill.admin("leaders", "elect")
