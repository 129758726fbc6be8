"""The sweep allows a finding only in a run that has its cause."""

import json

import pytest

from support.program import FAULTLINE
from verdicts import sweep
from verdicts.sweep_cases import fault, step

LOST = {"anomaly": "share-lost", "text": ""}
STUCK = {"anomaly": "share-stuck", "text": ""}
STALL = {"anomaly": "no-progress", "text": "the timestamp is beyond message.timestamp.after.max.ms"}
LATEST = ('share_group[0].reset="latest"',)
STEPPED = {"kill": 1, "clock_step": 1}


def is_allowed(base, values, injected, finding):
    seed = {"verdict": "liveness violated", "findings": [finding], "ordered": injected}
    output = json.dumps({"scenarios": [{"seeds": [seed]}]})
    result, _ = sweep.class_of(sweep.run_of(base, values, 1), 3, output)
    return {"allowed finding": True, "WRONG": False}[result]


@pytest.mark.parametrize("finding", [LOST, STUCK], ids=["lost", "stuck"])
@pytest.mark.parametrize(
    ("values", "injected", "allowed"),
    [
        pytest.param([], {"kill": 1}, True, id="the kill of the base file"),
        pytest.param([('fault[0].kind="pause"',)], {"pause": 1}, True, id="a pause"),
        pytest.param([], {}, False, id="a kill that never came"),
        pytest.param([("fault=[]",)], {}, False, id="no fault"),
        pytest.param([('fault[0].kind="short_reads"',)], {"short_reads": 1}, False, id="harmless"),
        pytest.param([fault('kind = "kill", node = "workers-0"')], {"kill": 1}, False, id="client"),
    ],
)
def test_a_share_group_may_forget_its_start_only_in_a_failover(values, injected, allowed, finding):
    assert is_allowed("kafka-4", [LATEST, *values], injected, finding) == allowed
    assert not is_allowed("kafka-4", values, injected, finding)
    assert not is_allowed("faultline", [LATEST, *values], injected, finding)


@pytest.mark.parametrize(
    ("values", "injected", "allowed"),
    [
        pytest.param([step("broker-0", "-48h")], STEPPED, True, id="back"),
        pytest.param([('fault[1].node="broker-0"',)], STEPPED, True, id="back by the base file"),
        pytest.param([step("broker-0", "-48h")], {"kill": 1}, False, id="a step that never came"),
        pytest.param([step("broker-0", "48h")], STEPPED, False, id="ahead"),
        pytest.param([], STEPPED, False, id="the clock of a client"),
        pytest.param([("fault=[]",)], {}, False, id="no fault"),
    ],
)
def test_timestamps_may_stall_a_run_only_if_a_broker_is_set_back(values, injected, allowed):
    assert is_allowed("idle-kafka-4", values, injected, STALL) == allowed
    assert not is_allowed("idle", values, injected, STALL)
    assert not is_allowed("idle-kafka-4", values, injected, STALL | {"text": "another stall"})


@pytest.mark.ci
def test_the_stall_behind_a_broker_that_is_set_back_is_allowed():
    values = [step("broker-0", "-48h"), ('disk.write_back_after="1s"',)]
    run = sweep.run_of("idle-kafka-4", values, 1595326113)
    assert sweep.result_of(FAULTLINE, run)[:2] == ("allowed finding", "")
