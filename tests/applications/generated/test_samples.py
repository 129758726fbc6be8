"""Tests samples of the generated programs. Each verdict must be right, and no cause false."""

import pytest

from applications.generated import runner
from support.program import FAULTLINE
from support.tiers import day_number

pytestmark = [pytest.mark.ci, pytest.mark.needs("go")]


def score(broker, count, *options):
    words = ["--program", FAULTLINE, "--broker", broker, "--count", str(count), "--misses", "0"]
    assert not runner.main([*words, *options])


@pytest.mark.parametrize("broker, count", [("kafka", 4), ("nats", 2)])
def test_a_fixed_sample(broker, count):
    score(broker, count)


@pytest.mark.nightly(every=3)
@pytest.mark.parametrize(
    "broker, count", [("kafka", 8), ("nats", 4), ("redis", 4), ("rabbitmq", 1)]
)
def test_a_fresh_sample(broker, count):
    score(broker, count, "--seed", str(day_number()))


@pytest.mark.nightly(every=3)
def test_both_of_two_flaws_are_named():
    score("kafka", 2, "--faulty", "--two-flaws", "1")
