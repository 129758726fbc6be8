"""ZooKeeper's operations as steps: their outcomes, and the checks that apply to them."""

import random

import pytest

from verdicts.driven import drive, step

CLIENTS = """system = "zookeeper"
client = [{ name = "a", workload = "steps" }, { name = "b", workload = "steps" }]
"""


def values(responses):
    return [response.get("value") or response.get("error") for response in responses]


@pytest.mark.parametrize("world", [(), pytest.param(("--real",), marks=pytest.mark.ci)])
def test_znodes_have_data_versions_and_children(world):
    steps = [
        step("create", client="a", path="/x", data="one"),
        step("create", "failed", client="b", path="/x"),
        step("set", client="b", path="/x", data="two", version=0),
        step("set", "failed", client="a", path="/x", data="three", version=0),
        step("get", client="a", path="/x", sync=True),
        step("create", client="a", path="/x/n-", sequential=True),
        step("sync", client="b", path="/"),
        step("children", client="b", path="/x"),
        step("delete", "failed", client="b", path="/x"),
        step("delete", client="b", path="/x/n-0000000000"),
        step("exists", client="b", path="/x/n-0000000000"),
    ]
    got = values(drive(CLIENTS, steps, *world)[0])
    assert (got[1], got[3], got[8]) == ("NodeExists", "BadVersion", "NotEmpty")
    assert (got[4]["data"], got[4]["version"]) == ("two", 1)
    assert (got[5]["path"], got[7]["children"]) == ("/x/n-0000000000", ["n-0000000000"])
    assert got[10]["exists"] is False


def test_an_ephemeral_znode_ends_with_its_session():
    steps = [
        step("create", client="a", path="/e", ephemeral=True),
        step("close_session", client="a"),
        step("exists", client="a", path="/e", sync=True),
    ]
    created, _, after = values(drive(CLIENTS, steps)[0])
    assert (created["session"], after["session"], after["exists"]) == (1, 2, False)


def test_a_lock_has_one_holder_and_passes_on_when_a_session_expires():
    steps = [
        step("lock", client="a", path="/l"),
        step("lock", "failed", client="b", path="/l", wait="100ms"),
        step("children", client="b", path="/l"),
        step("unlock", "failed", client="b", path="/l"),
        step("pause", node="lock holder"),
        step("lock", client="b", path="/l", timeout="20s"),
        step("heal"),
        step("wait", **{"for": "1s"}),
        step("unlock", "failed", client="a", path="/l"),
        step("unlock", client="b", path="/l"),
    ]
    got = values(drive(CLIENTS, steps)[0])
    assert len(got[2]["children"]) == 1 and got[5]["token"] > got[0]["token"]


def test_a_write_fails_only_if_it_was_not_sent():
    steps = [
        step("create", client="a", path="/x"),
        step("pause", node="all servers"),
        step("set", "unknown", client="a", path="/x", data="1", timeout="100ms"),
        step("get", "failed", client="a", path="/x", timeout="100ms"),
        step("kill", node="b"),
        step("set", "failed", client="b", path="/x", data="2", timeout="100ms"),
        step("heal"),
        step("get", client="b", path="/x", sync=True),
    ]
    assert values(drive(CLIENTS, steps)[0])[-1]["data"] != "2"


def test_a_wrong_step_is_refused_with_its_fix():
    mixed = CLIENTS.replace("}]", '}, { workload = "register" }]')
    wrong = {
        "unknown client 'aa'": step("get", "refused", client="aa", path="/x"),
        'workload = "steps"': step("get", "refused", client="register", path="/x"),
        "expected a path": step("get", "refused", client="a", path="x/"),
        "begin with /steps": step("create", "refused", client="a", path="/register-0"),
        "less than 'timeout'": step("lock", "refused", client="a", path="/steps", wait="1h"),
    }
    responses, _ = drive(mixed, [*wrong.values(), step("wait", **{"for": "1s"})])
    for text, response in zip(wrong, responses, strict=False):
        assert text in response["refused"]


def random_steps(seed):
    draw = random.Random(seed)
    steps = [step("create", None, client="a", path="/x")]
    for number in range(60):
        keys = {"client": draw.choice("ab"), "path": draw.choice(["/x", "/x", "/x/y", "/z"])}
        if draw.random() < 0.3:
            keys["as"] = f"s{number}"
        lock = keys | {"path": "/l"}
        fault = draw.choice(["kill", "power_loss", "pause", "partition"])
        choices = [
            step("create", None, **keys, sequential=draw.random() < 0.2),
            step("create", None, **keys | {"path": "/z"}, ephemeral=True),
            step("set", None, **keys, data=f"v{number}", version=draw.choice([-1, -1, 0, 1])),
            step("delete", None, **keys),
            step(draw.choice(["get", "exists", "children"]), None, **keys, sync=True),
            step("get", None, **keys),
            step("lock", None, **lock),
            step("unlock", None, **lock),
            step("close_session", None, client=keys["client"]),
            step(fault, None, node=draw.choice(["leader", "follower", "a"])),
            step("heal"),
        ]
        steps.append(draw.choice(choices))
    return steps


@pytest.mark.parametrize("seed", range(1, 6))
def test_random_steps_are_valid_under_faults(seed):
    drive(CLIENTS, random_steps(seed), seed=seed)


def test_the_checks_find_a_known_bug_in_steps():
    steps = [
        step("create", client="a", path="/x"),
        step("create", client="a", path="/x/plain"),
        step("create", client="a", path="/x/n-", sequential=True),
    ]
    _, end = drive(CLIENTS, steps, bugs=["zetcd-b9d30b0"], status=1)
    assert "wrong-sequence" in end["text"]


def test_a_failed_lock_keeps_the_place_that_an_unknown_one_has_left():
    steps = [
        step("lock", client="a", path="/l"),
        step("lock", "started", client="b", path="/l", timeout="200ms", **{"as": "cut"}),
        step("wait", **{"for": "90ms"}),
        step("pause", node="b"),
        step("await", "unknown", of="cut"),
        step("heal"),
        step("children", client="a", path="/l", sync=True),
        step("lock", "failed", client="b", path="/l", wait="100ms"),
        step("children", client="a", path="/l", sync=True),
    ]
    *_, before, _, after = values(drive(CLIENTS, steps)[0])
    assert len(before["children"]) == 2 and after["children"] == before["children"]


def create(path, expect="done", **keys):
    return step("create", expect, client="a", path=path, **keys)


def read(kind, path, expect="done"):
    return step(kind, expect, client="b", path=path, sync=True)


@pytest.mark.parametrize(
    ("modelled", "left_out"),
    [
        (
            [create("/a"), create("/app")],
            [create("/a", sequential=True), create("/a0000000003", None)],
        ),
        ([create("/x"), create("/x", "failed", ephemeral=True), read("children", "/x")], []),
        (
            [create("/x"), create("/x/y"), step("delete", client="a", path="/x/y")],
            [
                create("/x/e", ephemeral=True),
                create("/x/n-", sequential=True),
                read("get", "/x/n-0000000002"),
                read("children", "/x"),
                step("delete", "failed", client="a", path="/x"),
            ],
        ),
    ],
)
def test_the_model_of_a_tree_leaves_out_only_what_it_cannot_know(modelled, left_out):
    _, end = drive(CLIENTS, modelled + left_out)
    assert end["result"]["seeds"][0].get("operations") == len(modelled)
