"""Tests how a hunt divides one run with a loss and a self-contained finding into causes."""

import pytest

from support.program import ROOT, faultline

pytestmark = pytest.mark.ci


@pytest.mark.parametrize("limit", [("--runs", 1), ("--first",)])
def test_the_loss_of_a_run_belongs_only_to_its_general_cause(tmp_path, monkeypatch, limit):
    monkeypatch.chdir(tmp_path)
    options = [
        *("--focus", ROOT / "scenarios/known-bugs/damage-taken-for-torn.toml"),
        *("--bug", "kafka-21786"),
        *("--set", 'admin=[{ name = "odd", count = 3, every = "1ms", actions = ["odd_requests"] }]'),
        *("--set", "expect={}", "--set", 'checks.tolerate=["member-lacks-committed"]'),
    ]
    hunted = faultline("hunt", *options, *limit, "--jobs", 1, "--no-reports", "--json", status=1)
    apart, general = hunted.json["causes"]
    assert apart["rule"] == "unhandled-request"
    assert apart["impact"] != general["impact"] == hunted.json["impact"]
