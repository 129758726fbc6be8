"""Damage that no replica can repair stays in `faultline health` until it is gone."""

import json
import pathlib
import subprocess

import pytest
from broker import Broker, wait_until

from support.program import FAULTLINE

pytestmark = pytest.mark.ci


class DamagedBroker(Broker):
    """The second record of `orders` is damaged, in a segment that no recovery reads."""

    def run(self, *arguments, check=False, **options):
        command = [FAULTLINE, *arguments, "-b", self.address]
        return subprocess.run(
            command, capture_output=True, text=True, timeout=60, check=check, **options
        )

    def damage(self):
        self.run("topic", "create", "orders", "--set", "segment.bytes=300", check=True)
        for number in range(1, 9):
            self.run("produce", "orders", input=f"record-{number}\n", check=True)
        self.stop()
        self.folder = pathlib.Path(self.data, "orders-0")
        self.segment = min(self.folder.glob("*.log"))
        self.intact = self.segment.read_bytes()
        self.segment.write_bytes(self.intact.replace(b"record-2", b"Record-2"))
        self.start()
        self.run("consume", "orders", "--from", "earliest", "--exit-at-end", "--timeout", "1s")
        wait_until(self.reports_damage, "failed_repair")

    def reports_damage(self):
        problems = json.loads(self.run("health", "--json").stdout)["problems"]
        return any(problem["id"] == "failed_repair" for problem in problems)


@pytest.fixture
def broker():
    with DamagedBroker("log.retention.check.interval.ms=100") as running:
        running.damage()
        yield running


def test_damage_outlives_a_stop_a_kill_and_damage_to_its_own_file(broker):
    for end in (broker.stop, broker.kill):
        end()
        broker.start()
        assert broker.reports_damage()

    broker.stop()
    (broker.folder / "unrepaired").write_text("rotten")
    broker.start()
    assert broker.reports_damage()


def test_damage_that_was_repaired_during_a_stop_is_forgotten(broker):
    broker.stop()
    assert (broker.folder / "unrepaired").exists()
    broker.segment.write_bytes(broker.intact)
    broker.start()
    assert not broker.reports_damage()
    assert not (broker.folder / "unrepaired").exists()


def test_damage_goes_with_retention(broker):
    broker.kill()
    broker.start()
    assert broker.reports_damage()
    broker.run("config", "set", "topic", "orders", "retention.bytes=1", check=True)
    wait_until(lambda: not broker.reports_damage(), "the end of failed_repair")
    assert not (broker.folder / "unrepaired").exists()


def test_damage_goes_with_its_topic_and_leaves_no_stray(broker):
    assert (broker.folder / "unrepaired").exists()
    broker.run("topic", "delete", "orders", check=True)
    data = pathlib.Path(broker.data)
    wait_until(lambda: not [*data.glob("orders-0"), *data.glob("*~*")], "the folder's removal")
    broker.run("topic", "create", "orders", check=True)
    assert not broker.reports_damage()
