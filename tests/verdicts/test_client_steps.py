"""The steps of Kafka's clients through `faultline drive`, also on real brokers."""

import pytest

from verdicts.driven import drive, step

CLIENTS = """topic = [{ name = "t" }]
producer = [{ name = "w", transactional = true, transaction_timeout = "30s" }]
group = [{ name = "g" }]
"""


@pytest.mark.ci
def test_a_transaction_outlasts_its_real_coordinator():
    steps = [
        step("join", client="g"),
        step("begin", client="w"),
        step("send", client="w", topic="t"),
        step("wait", **{"for": "1s"}),
        step("kill", node="transaction coordinator of w-0", restart_after="100ms"),
        step("commit", client="w"),
        step("poll", client="g", wait="10s"),
    ]
    responses = drive(CLIENTS, steps, "--real")[0]
    [sent], [polled] = (responses[i]["value"]["records"] for i in (2, 6))
    assert polled == {"topic": "t", **sent}


def test_a_member_still_holds_the_records_of_a_refused_acknowledgement():
    text = """topic = [{ name = "t" }]
producer = [{ name = "w" }]
share_group = [{ name = "g" }]
"""
    steps = [
        step("send", client="w", topic="t"),
        step("poll", client="g", wait="3s"),
        step("wait", **{"for": "1m"}),
        step("acknowledge", "failed", client="g"),
        step("acknowledge", "failed", client="g"),
    ]
    *_, first, again = drive(text, steps)[0]
    assert "INVALID_RECORD_STATE" in first["error"] and again["error"] == first["error"]
