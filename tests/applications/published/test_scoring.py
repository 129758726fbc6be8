"""Tests which scenarios the benchmark of published bugs accepts as witnesses."""

import pytest

from applications.published.scoring import check_witness

ROW = {"alarm": ["program-stalled"]}


def result(status, *rules):
    findings = [{"anomaly": rule, "failure": True, "text": ""} for rule in rules]
    return {"status": status, "error": "", "seeds": [{"findings": findings}]}


PASSED, STALLED, LOST = result(0), result(3, "program-stalled"), result(1, "output-lost")


def test_a_witness_raises_the_alarm_only_with_the_affected_version():
    assert check_witness(ROW, STALLED, PASSED) == "valid"


@pytest.mark.parametrize(
    "affected, fixed",
    [
        (PASSED, PASSED),
        (LOST, PASSED),
        (STALLED, STALLED),
        (STALLED, LOST),
        (STALLED, result(6)),
        (STALLED, result(0, "program-stalled")),
        (STALLED, {"error": "unavailable"}),
    ],
)
def test_any_other_scenario_is_no_witness(affected, fixed):
    assert check_witness(ROW, affected, fixed) != "valid"
