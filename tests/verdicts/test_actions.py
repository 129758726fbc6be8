"""Actions have their effects, as steps and as [[action]], and are valid under faults."""

import random

import pytest

from support.program import faultline
from verdicts.driven import drive, step

GROUP = """topic = [{ name = "t" }]
producer = [{ name = "w" }]
group = [{ name = "g" }]
checks.forbid = ["redelivered", "lost-by-group"]
"""
WORLDS = [(), pytest.param(("--real",), marks=pytest.mark.ci)]


def send(expect="done", **keys):
    return step("send", expect, **{"client": "w", "topic": "t"} | keys)


def offsets(response):
    return [record["offset"] for record in response["value"]["records"]]


@pytest.mark.parametrize("world", WORLDS)
def test_a_reset_moves_a_group_in_both_directions(world):
    read = [step("join", client="g"), step("poll", client="g"), step("commit_offsets", client="g")]
    steps = [
        send(count=5),
        step("reset_offsets", group="g", offset=3),
        *read,
        step("reset_offsets", "failed", group="g", to="earliest"),
        step("leave", client="g"),
        step("reset_offsets", group="g", partition="t-0", offset=2),
        *read,
        step("leave", client="g"),
        step("reset_offsets", group="g", offset=99),
    ]
    got, _ = drive(GROUP, steps, *world)
    assert (offsets(got[3]), offsets(got[9])) == ([3, 4], [2, 3, 4])
    assert "stop them first" in got[5]["error"]
    assert got[12]["value"]["offsets"] == {"t-0": 5}


@pytest.mark.parametrize("world", WORLDS)
def test_a_stopped_member_has_left_its_group(world):
    steps = [
        send(),
        step("join", client="g"),
        step("stop_member", client="g"),
        step("stop_member", "failed", client="g"),
        step("reset_offsets", group="g", to="latest"),
        step("heal"),
        step("join", client="g"),
    ]
    drive(GROUP, steps, *world)


MOVABLE = """cluster.brokers = 4
topic = [{ name = "t", replication = 1 }]
producer = [{ name = "w" }]
"""


def leader():
    return [step("pause", node="leader of t-0"), step("heal")]


def test_a_cancelled_move_leaves_the_replicas():
    steps = [
        send(),
        step("reassign", partition="t-0", replicas=[1]),
        step("cancel_reassignment", "failed", partition="t-0"),
        step("kill", node="broker-3"),
        step("reassign", "started", partition="t-0", replicas=[3], **{"as": "move"}),
        step("wait", **{"for": "300ms"}),
        step("cancel_reassignment", partition="t-0"),
        step("await", "unknown", of="move"),
        step("heal"),
        step("wait", **{"for": "2s"}),
        *leader(),
    ]
    got, _ = drive(MOVABLE, steps)
    assert "cancelled" in got[7]["error"] and got[10]["value"]["nodes"] == ["broker-1"]


@pytest.mark.parametrize("world", WORLDS)
def test_a_drained_broker_is_not_needed(world):
    steps = [
        send(),
        step("reassign", partition="t-0", replicas=[3]),
        step("drain_broker", broker=3),
        step("kill", node="broker-3"),
        step("read", topic="t", partition=0),
    ]
    assert offsets(drive(MOVABLE, steps, *world)[0][-1]) == [0]


def test_a_broker_takes_replicas_only_after_it_was_added():
    steps = [
        send(),
        step("reassign", "failed", partition="t-0", replicas=[3]),
        step("heal"),
        step("kill", "failed", node="broker-3"),
        step("add_broker", broker=3),
        step("add_broker", "failed", broker=3),
        step("reassign", partition="t-0", replicas=[3]),
        step("wait", **{"for": "300ms"}),
        *leader(),
    ]
    got, _ = drive("cluster.first_brokers = 3\n" + MOVABLE, steps, status=None)
    assert got[-2]["value"]["nodes"] == ["broker-3"]


@pytest.mark.parametrize("world", WORLDS)
def test_a_topic_grows_by_several_partitions(world):
    steps = [
        send(None, partition=2, timeout="300ms"),
        step("add_partitions", topic="t", partitions=4),
        step("add_partitions", "failed", topic="t", partitions=3),
        send(partition=3),
        send(None, partition=4, timeout="300ms"),
    ]
    text = GROUP.replace('"t" }', '"t", partitions = 5, first_partitions = 1 }')
    got, _ = drive(text, steps, *world)
    assert "done" not in (got[0]["outcome"], got[4]["outcome"])


def test_a_quota_delays_its_client_until_it_is_removed():
    def quota(rate):
        return step("set_quota", client="w", config={"producer_byte_rate": rate})

    quick, slow = [send(count=20)] * 6, [send(None, count=20)] * 6
    steps = [send(), *quick, quota(1000), *slow, quota("none"), *slow, *quick]
    at = [response["at_ns"] for response in drive(GROUP, steps)[0]]
    free, limited, free_again = at[6] - at[0], at[13] - at[7], at[26] - at[20]
    assert limited > 5 * max(free, free_again)


def test_the_checks_learn_what_a_step_makes_legal():
    text = 'cluster.brokers = 3\ntopic = [{ name = "t" }]\nproducer = [{ name = "w" }]\n'
    for action in (
        step("recreate_topic", topic="t"),
        step("delete_records", partition="t-0"),
        step("alter_config", topic="t", config={"retention.ms": 1, "segment.ms": 1}),
    ):
        drive(text, [send(count=3), action, step("wait", **{"for": "1s"}), send()])


def random_steps(seed):
    draw = random.Random(seed)
    steps = [send(), step("join", client="g-0")]
    for _ in range(40):
        member, partition = f"g-{draw.randrange(2)}", f"t-{draw.randrange(3)}"
        broker, rate = draw.randrange(4), draw.choice([100, 5000, "none"])
        choices = [
            *[send(None, partition=draw.randrange(3), count=3, timeout="1s")] * 3,
            *(step(do, None, client=member) for do in ("join", "poll", "poll", "commit_offsets")),
            step("stop_member", None, client=draw.choice([member, "g"]), restart_after="100ms"),
            step("reset_offsets", None, group="g", offset=draw.randrange(8)),
            step("reassign", None, partition=partition, replicas=draw.sample(range(4), 2)),
            step("cancel_reassignment", None, partition=partition),
            step("add_broker", None, broker=3),
            step("drain_broker", None, broker=broker, timeout="2s"),
            step("add_partitions", None, topic="t", partitions=draw.choice([2, 3])),
            step("set_quota", None, client="w", config={"producer_byte_rate": rate}),
            step(draw.choice(["kill", "partition"]), None, node=f"broker-{broker}"),
            *[step("heal")] * 2,
        ]
        steps.append(draw.choice(choices))
    return steps


RANDOM = """cluster = { brokers = 4, first_brokers = 3 }
topic = [{ name = "t", partitions = 3, first_partitions = 1, replication = 2 }]
producer = [{ name = "w" }]
group = [{ name = "g", count = 2 }]
checks.forbid = ["lost-by-group"]
checks.tolerate = ["not-performed"]
"""


@pytest.mark.parametrize("seed", range(1, 4))
def test_random_actions_are_valid_under_faults(seed):
    drive(RANDOM, random_steps(seed), seed=seed)


WRONG = {
    "does not take this key": 'do = "add_broker", broker = 0, topic = "t"',
    "unknown group 'h'": 'do = "reset_offsets", group = "h", offset = 0',
    "or an 'offset'": 'do = "reset_offsets", group = "g"',
    "cluster.first_brokers": 'do = "add_broker", broker = 0',
    "there is no broker 7": 'do = "drain_broker", broker = 7',
    "a replica on every broker": 'do = "drain_broker", broker = 0',
    "'first_partitions'": 'do = "add_partitions", topic = "t"',
    "unknown quota": 'do = "set_quota", client = "w", config.producer_rate = 1',
    "to remove it": 'do = "set_quota", client = "w", config.producer_byte_rate = 0',
    "unknown member 'w'": 'do = "stop_member", client = "w"',
    "unknown partition 't-1'": 'do = "cancel_reassignment", partition = "t-1"',
}


@pytest.fixture
def run(tmp_path):
    def run_text(text, *options, status=0):
        (tmp_path / "s.toml").write_text(text)
        words = "run", "s.toml", "--jobs=1", *(options or ["--no-shrink"])
        return faultline(*words, status=status, cwd=tmp_path)

    return run_text


@pytest.mark.parametrize("table", ["action", "step"])
@pytest.mark.parametrize("text", WRONG)
def test_a_wrong_action_is_refused_with_its_fix(run, table, text):
    said = run(f"{GROUP}{table} = [{{ {WRONG[text]} }}]", status=2).text
    is_foreign_key = table == "step" and text == "does not take this key"
    assert f"{table}[0]" in said and ("unknown key" if is_foreign_key else text) in said


def test_a_step_is_refused_for_a_conflict_with_another_table(run):
    said = run(GROUP + 'step = [{ do = "recreate_topic", topic = "t" }]', status=2).text
    assert "step[0]" in said and "does not work with groups" in said


def test_a_late_broker_is_refused_on_real_servers(run):
    text = "cluster.first_brokers = 3\n" + MOVABLE
    assert "starts later than the others" in run(text, "--real", status=2).text


BUSY = """duration = "6s"
cluster = { brokers = 5, first_brokers = 4 }
topic = [{ name = "t", partitions = 4, first_partitions = 2 }, { name = "out" }]
producer = [{ name = "w", topics = ["t"] }]
consumer = [{ name = "r" }]
group = [{ name = "g", count = 2, topics = ["t"] }]
pipeline = [{ name = "p", topics = ["t"], to = "out" }]
share_group = [{ name = "q", topics = ["t"] }]
action = [
  { at = "500ms", do = "set_quota", client = "r", config.consumer_byte_rate = 100 },
  { at = "500ms", do = "add_broker", broker = 4 },
  { at = "1s", do = "add_partitions", topic = "t" },
  { at = "1s", do = "stop_member", client = "g", restart_after = "3s" },
  { at = "1s", do = "stop_member", client = "p", restart_after = "3s" },
  { at = "1s", do = "stop_member", client = "q", restart_after = "1s" },
  { at = "2s", do = "drain_broker", broker = 0 },
  { at = "3s", do = "reset_offsets", group = "g", to = "latest" },
  { at = "3s", do = "reset_offsets", group = "p", partition = "t-0", to = "earliest" },
  { at = "3s", do = "reset_offsets", group = "p", partition = "t-1", to = "latest" },
]
"""


def test_timed_actions_are_done_and_lose_nothing(run):
    (seed,) = run(BUSY, "--json").json["seeds"]
    done = {key.removeprefix("action_"): seed[key] for key in seed if key.startswith("action_")}
    once = dict.fromkeys(["set_quota", "add_broker", "add_partitions", "drain_broker"], 1)
    assert done == once | {"stop_member": 3, "reset_offsets": 3}


def test_timed_actions_are_valid_under_faults(run):
    faults = """checks.tolerate = ["not-performed"]
    [chaos]
    kill = { every = "3s" }
    partition = { every = "3s" }
    stop = { node = "members", every = "2s" }
    """
    run(BUSY + faults, "--seeds=1..4", "--no-shrink")


@pytest.mark.parametrize("kind, status", [("stop", 0), ("kill", 1)])
def test_a_member_that_stops_commits_its_work(run, kind, status):
    text = GROUP.replace('"g" }', '"g", commit_every = "1h" }')
    fault = f'{{ at = "2s", kind = "{kind}", node = "g-0", restart_after = "500ms" }}'
    said = run(f'duration = "4s"\n{text}fault = [{fault}]', status=status).stdout
    assert ("redelivered" in said) == (kind == "kill")


def test_stop_is_refused_for_a_client_without_a_group(run):
    said = run(GROUP + 'fault = [{ at = "1s", kind = "stop", node = "w-0" }]', status=2).text
    assert "only to the members of groups" in said


def test_a_failure_keeps_only_the_actions_that_it_needs(run, tmp_path):
    text = """duration = "3s"
    topic = [{ name = "t", partitions = 3, first_partitions = 1 }]
    producer = [{ name = "w" }]
    group = [{ name = "g" }]
    checks.forbid = ["lost-by-group"]
    action = [
      { at = "100ms", do = "stop_member", client = "g" },
      { at = "200ms", do = "add_partitions", topic = "t" },
      { at = "2s", do = "delete_records", partition = "t-0" },
    ]"""
    said = run(text, "--shrink", status=1).stdout
    shrunk = (tmp_path / "s-seed-1.toml").read_text()
    assert "an operator deleted the records of t-0" in said
    assert shrunk.count("[[action]]") == 1 and "first_partitions" not in shrunk


def test_a_step_may_rest_on_an_earlier_action_in_the_saved_scenario_too(tmp_path):
    text = GROUP.replace('"t" }', '"t", replication = 1 }') + "cluster.brokers = 3\n"
    move = step("reassign", partition="t-0", replicas=[0, 1])
    _, end = drive(text, [send(), move, step("kill", node="follower of t-0")])
    (tmp_path / "saved.toml").write_text(end["scenario"])
    faultline("run", tmp_path / "saved.toml")


def test_a_refused_action_excuses_nothing():
    text = """cluster.brokers = 3
topic = [{ name = "t" }]
producer = [{ name = "w" }]
"""
    _, end = drive(text, [send(), step("unclean_leader", "failed", partition="t-0"), send()])
    assert "not_demanded" not in end["result"]["seeds"][0]


def test_a_reset_alone_tests_nothing():
    _, end = drive(GROUP, [step("reset_offsets", group="g", to="earliest")], status=1)
    assert end["headline"].startswith("tested nothing")


@pytest.mark.parametrize(
    ("table", "status"),
    [
        ("", 0),
        ('fault = [{ at = "20s", kind = "kill" }]', 1),
        ('action = [{ at = "20s", do = "preferred_leader", partition = "t-0" }]', 1),
    ],
)
def test_only_the_steps_of_a_driver_may_hit_nothing(table, status, tmp_path):
    steps = [
        send(),
        step("unclean_leader", "failed", partition="t-0"),
        step("hold_request", request="DeleteTopics"),
        step("kill", node="broker-0"),
        step("kill", "failed", node="broker-0"),
    ]
    _, end = drive(GROUP + table, steps, status=status)
    assert len(end["result"]["seeds"][0].get("not_performed", [])) == status
    (tmp_path / "saved.toml").write_text(end["scenario"])
    faultline("run", tmp_path / "saved.toml", status=status)
