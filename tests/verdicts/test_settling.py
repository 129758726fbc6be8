"""Tests when a group that stays wrong gets its verdict. The bound of the scenario is 10 s."""

import re

import pytest

from support.program import ROOT, faultline

pytestmark = pytest.mark.ci


@pytest.mark.parametrize(
    ("faults", "verdict_at"),
    [("[]", 40), ('[{ at = "36s", kind = "pause", node = "writer-0", for = "1s" }]', 47)],
)
def test_the_bound_counts_from_the_last_disturbance(faults, verdict_at):
    scenario = ROOT / "scenarios/known-bugs/kafka-21409.toml"
    settings = "--set=duration=40s", f"--set=fault={faults}"
    text = faultline("run", scenario, *settings, "--seed=1", "--no-shrink", "--json").stdout
    assert int(re.search(r"at (\d+)\.\d+ s, .*no subscriber owns it", text)[1]) == verdict_at
