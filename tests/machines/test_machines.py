"""Runs the general machines on the correct servers. `./dev bench machines` runs them on bugs."""

import pytest
from hypothesis import HealthCheck, Phase, settings
from hypothesis.stateful import run_state_machine_as_test
from pytest_faultline import driver

from machines.group import Group
from machines.lock import Lock
from machines.log import Log
from machines.transaction import Transactions
from support.program import FAULTLINE

pytestmark = pytest.mark.ci

# The phase `explain` is left out: it looks for the cause among the lines of Python.
SETTINGS = settings(
    database=None,
    deadline=None,
    phases=[Phase.generate, Phase.shrink],
    print_blob=True,
    stateful_step_count=30,
    suppress_health_check=[HealthCheck.too_slow],
)

each_machine = pytest.mark.parametrize("machine", [Log, Group, Transactions, Lock])


def run(machine, monkeypatch, folder, **options):
    monkeypatch.setenv("FAULTLINE_PROGRAM", FAULTLINE)
    monkeypatch.setattr(driver, "defaults", driver.Defaults(out=folder / "report"))
    run_state_machine_as_test(machine, settings=settings(SETTINGS, **options))


@each_machine
def test_a_few_examples_pass(machine, monkeypatch, folder):
    run(machine, monkeypatch, folder, max_examples=30, derandomize=True)


@pytest.mark.nightly
@each_machine
def test_many_fresh_examples_pass(machine, monkeypatch, folder):
    run(machine, monkeypatch, folder, max_examples=2000, derandomize=False)


def reverse_records(kind, value):
    if kind == "read":
        value.get("records", []).reverse()


def raise_offsets(kind, value):
    if kind == "fetch_offsets":
        value["offsets"] = {"orders-0": 1000}


def negate_token(kind, value):
    if "token" in value:
        value["token"] *= -1


@pytest.mark.parametrize(
    ("machine", "falsify", "complaint"),
    [
        (Log, reverse_records, "a reader got"),
        (Group, raise_offsets, "the offset of orders-0 is 1000"),
        (Transactions, raise_offsets, "offset 1000 of orders-0 was not committed"),
        (Lock, negate_token, "gets the token -"),
    ],
)
def test_the_model_rejects_a_false_outcome(machine, falsify, complaint, monkeypatch, folder):
    """The checkers see the true outcomes, so only the model can fail."""
    do = driver.Driver.do

    def do_falsely(self, kind, **arguments):
        outcome = do(self, kind, **arguments)
        falsify(kind, outcome.value)
        return outcome

    monkeypatch.setattr(driver.Driver, "do", do_falsely)
    options = {"derandomize": True, "phases": [Phase.generate], "report_multiple_bugs": False}
    with pytest.raises(AssertionError, match=complaint):
        run(machine, monkeypatch, folder, **options)
