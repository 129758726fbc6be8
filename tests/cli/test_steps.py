"""Tests the steps of a scenario, and the protocol of `faultline drive`."""

import json
import os
import pathlib
import select
import signal
import subprocess
import sys
import tomllib

import pytest

from support.program import FAULTLINE, faultline

CLUSTER = """
cluster.brokers = 3
topic = [{ name = "orders" }]
producer = [{ name = "writer" }]
"""
START = {"start": {"scenario": CLUSTER}}
SEND = {"do": "send", "client": "writer", "topic": "orders"}
READ = {"do": "read", "topic": "orders"}
# A leader that is cut off acknowledges a record, and loses it. The other steps are harmless.
LOSS = """
cluster.brokers = 3
topic = [{ name = "orders" }]
producer = [{ name = "writer", acks = "1" }]
checks.forbid = ["lost-acks-1"]
step = [
  { do = "send", client = "writer", topic = "orders" },
  { do = "slow_disk", node = "broker-1", as = "harmless" },
  { do = "heal", of = "harmless" },
  { do = "partition", node = "leader of orders-0", peer = "servers" },
  { do = "send", client = "writer", topic = "orders" },
  { do = "wait", for = "20s" },
  { do = "read", topic = "orders" },
]
"""


def drive(*requests, options=()):
    lines = "".join((one if isinstance(one, str) else json.dumps(one)) + "\n" for one in requests)
    responses = faultline("drive", *options, input=lines).stdout.splitlines()
    assert len(responses) == len(requests)
    return [json.loads(line) for line in responses]


def children_of(pid):
    text = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text()
    return [int(child) for child in text.split()]


def ask(process, request):
    print(json.dumps(request), file=process.stdin, flush=True)
    return json.loads(process.stdout.readline())


@pytest.mark.parametrize(
    ("step", "message"),
    [
        ('{ do = "kil" }', "1:16: step[0].do: unknown step 'kil'; did you mean 'kill'?"),
        ("{}", "step[0].do: missing"),
        ('"heal"', "step[0]: expected a table"),
        ('{ do = "wait" }', "step[0].for: missing"),
        ('{ do = "kill", at = "1s" }', "unknown key 'at'"),
        ('{ do = "kill", for = "1s" }', "'kill' does not take this key"),
        ('{ do = "kill", node = "broker-7" }', "step[0].node: unknown node 'broker-7'"),
        ('{ do = "heal", of = "k" }', 'step[0].of: no earlier fault has as = "k"'),
        ('{ do = "heal", as = "h" }', "only an operation, an action or a fault takes a name"),
        ('{ do = "kill", as = "k" }, { do = "kill", as = "k" }', "step[1].as: step[0] has this"),
    ],
)
def test_a_wrong_step_is_refused_with_its_place(step, message, folder):
    (folder / "s.toml").write_text(f"step = [{step}]{CLUSTER}")
    assert message in faultline("run", "s.toml", status=2).stderr


def test_steps_that_do_no_operation_test_nothing(folder):
    (folder / "s.toml").write_text('step = [{ do = "kill" }]' + CLUSTER)
    assert faultline("run", "s.toml", status=1).stdout.startswith("tested nothing")


def test_steps_shrink_and_the_chain_names_them(folder):
    (folder / "loss.toml").write_text(LOSS)
    faultline("shrink", "loss.toml", "--tries=1", "--jobs=1", "--out=small.toml")
    left = [step["do"] for step in tomllib.loads((folder / "small.toml").read_text())["step"]]
    assert {"partition", "send"} <= set(left)
    assert not {"slow_disk", "heal"} & set(left)
    chain = faultline("why", "small.toml", "--no-shrink", "--budget=0s").stdout
    assert f"step[{left.index('send')}]: send client=writer topic=orders" in chain
    assert "was cut off" in chain


def test_a_driven_run_replays_from_its_scenario_and_its_report(folder):
    steps = SEND, {"do": "kill", "node": "leader of orders-0"}, SEND | {"as": "s"}
    steps += {"do": "heal"}, {"do": "await", "of": "s"}, READ
    finish = {"finish": {"assertion": "the model disagrees", "out": "out"}}
    start = {"start": {"scenario": CLUSTER, "seed": 7}}
    _, *outcomes, last = drive(start, *({"step": step} for step in steps), finish)
    assert [one["outcome"] for one in outcomes] == ["done"] * 2 + ["started"] + ["done"] * 3
    assert len(outcomes[-1]["value"]["records"]) == 2

    finished = last["finished"]
    assert finished["status"] == 1
    assert "the model disagrees" in finished["text"]
    (folder / "saved.toml").write_text(finished["scenario"])
    again = faultline("run", "saved.toml", "--json", "--no-shrink", status=1).json
    assert again["seeds"][0]["hash"] == finished["result"]["seeds"][0]["hash"]
    assert "matches the report" in faultline("run", finished["report"], status=1).stdout
    assert "the model disagrees" in faultline("why", finished["report"]).stdout


def test_an_example_does_not_depend_on_those_before_it(folder):
    example = START, {"step": SEND}, {"finish": {}}
    between = START, {"step": {"do": "kill"}}, {"step": SEND | {"as": "s"}}, {"discard": {}}
    responses = drive(*example, *between, *example)
    first, last = (responses[at]["finished"] for at in (2, -1))
    assert first["status"] == 0
    assert first["result"]["seeds"] == last["result"]["seeds"]
    assert not list(folder.iterdir())


def test_a_wrong_request_is_refused_and_the_example_goes_on():
    before = {
        "no example is running": {"step": SEND},
        "start.scenario: missing": {"start": {}},
        "start.seed: expected an integer": {"start": {"scenario": CLUSTER, "seed": -1}},
        "did you mean 'bugs'": {"start": {"scenario": CLUSTER, "bug": []}},
        "no known bug 'x'": {"start": {"scenario": CLUSTER, "bugs": ["x"]}},
        "scenario.toml:1:": {"start": {"scenario": "topic = 3"}},
    }
    during = {
        "expected a JSON object": "{",
        "nested too deeply": "[" * 100_000,
        "did you mean 'step'": {"stepp": SEND},
        "an example is running": START,
        "step.do: missing": {"step": {}},
        "too large": {"step": SEND | {"count": 2**63}},
        "step[0] (send): topic: ": {"step": SEND | {"topic": "order"}},
        "finish.assertion: expected a text": {"finish": {"assertion": 3}},
    }
    *responses, sent, last = drive(
        *before.values(), START, *during.values(), {"step": SEND}, {"finish": {}}
    )
    assert "started" in responses.pop(len(before))
    for message, response in zip([*before, *during], responses, strict=True):
        assert message in response["refused"]
    assert sent["outcome"] == "done"
    assert tomllib.loads(last["finished"]["scenario"])["step"] == [SEND]


def test_a_crash_is_reported_with_its_steps_and_the_next_example_runs():
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen([FAULTLINE, "drive"], **pipes) as process:
        ask(process, START)
        (worker,) = children_of(process.pid)
        os.kill(worker, signal.SIGKILL)
        crashed = ask(process, {"step": SEND})
        assert (crashed["outcome"], crashed["crashed"]) == ("unknown", True)
        finished = ask(process, {"finish": {}})["finished"]
        assert finished["status"] == 5
        assert "killed by signal 9" in finished["text"]
        assert tomllib.loads(finished["scenario"])["step"] == [SEND]
        ask(process, START)
        assert ask(process, {"step": SEND})["outcome"] == "done"


def test_no_process_outlives_the_caller_although_stdin_stays_open():
    caller = f"import subprocess; subprocess.run([{FAULTLINE!r}, 'drive'])"
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(
        [sys.executable, "-c", caller], stderr=subprocess.PIPE, **pipes
    ) as process:
        ask(process, START)
        process.kill()
        # The command and its worker both hold this pipe.
        assert select.select([process.stderr], [], [], 60)[0]
        assert process.stderr.read() == ""


@pytest.mark.ci
def test_real_servers_take_the_steps_that_they_can(folder):
    steps = SEND, {"do": "power_loss"}, {"do": "kill", "node": "broker-1"}, {"do": "heal"}
    requests = START, *({"step": step} for step in steps), {"finish": {}}
    _, sent, power_loss, kill, _, last = drive(*requests, options=["--real"])
    assert (sent["outcome"], kill["outcome"]) == ("done", "done")
    assert "only the simulator has this fault" in power_loss["refused"]
    assert last["finished"]["status"] == 0

    (folder / "loss.toml").write_text(LOSS)
    assert (
        "only the simulator has slow_disk" in faultline("run", "loss.toml", "--real", status=2).text
    )
