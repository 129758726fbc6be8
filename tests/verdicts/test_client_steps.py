"""The steps of Kafka's clients on real brokers, whose roles only the protocol tells."""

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
