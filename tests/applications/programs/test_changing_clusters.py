"""Tests what a hunt in a changing Kafka cluster needs: profiles that use the file of --cluster,
rolling faults, the comparison of the brokers' metadata, and the early end of a broken run."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tomllib

import pytest

from applications.programs.test_broker_programs import (
    CLIENTS,
    cluster,
    run,
    saved,
    text_of,
    without_share_groups,
)
from support.program import ROOT, faultline

pytestmark = [pytest.mark.ci, pytest.mark.usefixtures("folder")]

SAFETY, LIVENESS = 1, 3

# --- a profile that needs the file of --cluster ---

OFFERS = """
like = "kafka-4"
program = [{ name = "store", command = ["sleep", "1000"], ready.port = 1 }]
[cluster.program]
command = ["sleep", "1000"]
ready.port = 9092
files.settings = "{{config}}"
probes.write.request = "^Produce$"
actions.upgrade = "true"
"""
UPGRADE = 'fault = [{ at = "1s", kind = "offline_command", action = "upgrade" }]'


def checked(status, table):
    profile = saved(f'like = "kafka-4"{CLIENTS}{table}')
    words = "--cluster", saved(OFFERS, "other.toml"), "--check-only"
    return faultline("run", profile, *words, status=status).text


@pytest.mark.parametrize(
    "table",
    [
        UPGRADE,
        'chaos.command.action = "upgrade"',
        'chaos.late_thread.for = "1s"',
        'fault = [{ at = "1s", kind = "kill", when = "write" }]',
        'fault = [{ at = "1s", kind = "kill", node = "store-0" }]',
        'cluster.config."a.key.of.that.broker" = 1',
    ],
)
def test_a_profile_may_use_what_only_its_cluster_has(table):
    assert "without" not in checked(0, table)


def test_a_step_may_use_an_action_of_the_cluster():
    steps = 'topic = [{ name = "orders" }]\nproducer = [{ name = "writer" }]\n'
    steps += 'step = [{ do = "offline_command", action = "upgrade" }]'
    faultline("run", saved(steps), "--cluster", saved(OFFERS, "other.toml"), "--check-only")


def test_a_profile_may_have_faults_for_our_broker_beside_those_for_its_cluster():
    ours = 'chaos.kill.when = "log_truncated"'
    assert "without faults at log_truncated" in checked(0, f"{UPGRADE}\n{ours}")


def test_a_mistyped_action_of_the_cluster_is_named_with_its_place():
    text = checked(2, UPGRADE.replace("upgrade", "upgrad"))
    assert re.search(r"s.toml:5:\d+: fault\[0\].action: .*did you mean 'upgrade'", text)


@pytest.mark.parametrize("focus", ["s.toml", "leaders"])
def test_a_hunt_may_use_an_action_of_the_cluster(focus):
    saved(CLIENTS)
    other = saved(cluster() + 'program.actions.upgrade = "true"', "other.toml")
    fault = "--set=" + UPGRADE.replace(" = ", "=")
    words = "--cluster", other, fault, "--set=duration=2s", "--strategy=random"
    hunt = faultline("hunt", "--focus", focus, *words, "--runs=1", "--jobs=1", "--json")
    assert hunt.json["runs"] == 1 and "offline_command" not in hunt.stderr


# --- rolling faults ---

EPISODES = CLIENTS.replace('"2s"', '"6s"') + 'episodes.length = "1s"\n'
ROLL = 'kind = "offline_command", action = "upgrade", node = "each server", restart_after = "10ms"'
UPGRADES = 'program.actions.upgrade = "true"'


def events_in(folder):
    (events,) = pathlib.Path(folder).glob("*/events.txt")
    return events.read_text()


def test_a_roll_begins_in_the_first_episode_and_hits_each_server_once():
    faults = f'chaos.upgrade = {{ {ROLL}, every = "3s" }}\nchaos.pause.for = "100ms"\n'
    orders = set()
    for seed in (1, 2):
        file = saved(EPISODES + faults + cluster(3) + UPGRADES)
        run(0, file, "--seed", seed, "--set=episodes.restarts=0", f"--out={seed}")
        events = events_in(str(seed))
        episodes = [
            re.findall(r"(broker-\d): had the action 'upgrade'", episode)
            for episode in events.split("begins episode")[1:]
        ]
        assert sorted(node for nodes in episodes for node in nodes) == [
            f"broker-{number}" for number in range(3)
        ]
        first, second, third = (number for number, nodes in enumerate(episodes) if nodes)
        assert first == 0 and second >= 2 and third >= second + 2
        orders.add(str(episodes))
    assert len(orders) == 2


KILLS = (
    EPISODES
    + """
chaos.roll = { kind = "kill", node = "each server", restart_after = "10ms", every = "1s" }
"""
)
LONG_PAUSE = 'fault = [{ turn = 1, at = "0s", kind = "pause", for = "1s" }]'


def test_a_swarm_keeps_the_roll():
    file = saved('swarm = ["chaos"]' + KILLS + 'chaos.pause.for = "10ms"' + cluster(3))
    for seed in (1, 2, 3):
        run(0, file, "--seed", seed, f"--out={seed}")
        assert events_in(str(seed)).count(": was killed") == 3


def hunt_roll(text, *options, status=0):
    file = saved(text + cluster(3))
    return faultline("hunt", "--focus", file, "--jobs=1", "--seed=1", *options, status=status)


def test_an_unfinished_roll_is_reported():
    text = KILLS.replace('every = "1s"', 'every = "1h"')
    assert "chaos.roll was not finished: it hit 1 of 3 servers" in text_of(1, text + cluster(3))
    assert "before their roll had hit each server" in hunt_roll(text, "--runs=1").text


def test_a_roll_that_hit_no_server_has_tested_nothing():
    text = KILLS.replace('"6s"', '"1s"') + LONG_PAUSE
    assert "chaos.roll hit no server" in text_of(1, text + cluster(3))
    assert "no run proved anything" in hunt_roll(text, "--runs=1", status=1).text


@pytest.mark.parametrize(
    "head",
    [
        CLIENTS + f"chaos.upgrade = {{ {ROLL} }}",
        EPISODES + f'fault = [{{ {ROLL}, at = "0s", turn = 1 }}]',
        EPISODES + 'chaos.reset.peer = "each server"',
    ],
    ids=["no episodes", "no family", "peer"],
)
def test_each_server_is_refused_where_nothing_can_roll(head):
    assert "can only be the node of a family" in text_of(2, head + cluster(3) + UPGRADES)


def test_an_admin_raises_a_feature_and_changes_settings():
    actions = '["raise_feature", "create_topic", "change_settings"]'
    admin = f'admin = [{{ name = "operator", every = "20ms", actions = {actions} }}]'
    result = run(0, saved(CLIENTS + admin + without_share_groups()), "--out=out", "--json")
    (seed,) = result.json["seeds"]
    assert seed["action_raise_feature"] > 0 and seed["action_change_settings"] > 0
    assert "raised share.version to level 2" in events_in("out")


def test_odd_clients_deny_rights_one_at_a_time_and_delete_their_acls():
    admin = 'admin = [{ name = "odd", count = 4, every = "1ms", actions = ["odd_requests"] }]'
    settings = """
config.group.initial.rebalance.delay.ms = 10
config.authorizer.class.name = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
config.allow.everyone.if.no.acl.found = true
"""
    run(0, saved(CLIENTS.replace('"2s"', '"8s"') + admin + cluster() + settings), "--out=out")
    in_force, rounds = set(), 0
    (log,) = pathlib.Path("out").glob("*/logs/broker-0*")
    for verb, changes in re.findall(r'acls_(created|deleted) .* changes="(.*)"', log.read_text()):
        acls = {acl for acl in changes.split("; ") if "User:*" in acl}
        rounds += verb == "created" and len(acls) > 1
        in_force = in_force | acls if verb == "created" else in_force - acls
        assert len(set(re.findall(r"odd-\d+", str(in_force)))) <= 1
    assert rounds > 1 and not in_force


# --- the metadata ---

# Stands in front of a broker. If /tmp/wrong exists, it replaces bytes of the responses.
MUTANT = """
import os, socket, sys, threading
right, wrong = (word.encode().decode("unicode_escape").encode() for word in sys.argv[1:])
def copy(source, sink):
    try:
        while data := source.recv(1 << 20):
            sink.sendall(data.replace(right, wrong) if os.path.exists("/tmp/wrong") else data)
        sink.shutdown(socket.SHUT_RDWR)
    except OSError: pass
listener = socket.create_server(("", 9092))
while True:
    client = listener.accept()[0]
    try: broker = socket.create_connection((socket.gethostname(), 9192))
    except OSError: client.close(); continue
    for ends in (client, broker), (broker, client): threading.Thread(target=copy, args=ends).start()
"""
SETTING = CLIENTS.replace('"orders"', '"orders", config = { "retention.ms" = 77777771 }')


def with_mutant(right, wrong, switch):
    """Returns three brokers, the last of which tells `wrong` while the shell `switch` says so."""
    proxy = f"python3 -S {{{{files}}}}/mutant {right} {wrong} &"
    before = f"port=9092; if [ {{{{number}}}} = 2 ]; then port=9192; {proxy} ({switch}) & fi"
    options = "--set listeners=PLAINTEXT://{{name}}:$port,CONTROLLER://{{name}}:9093"
    options += " --set advertised.listeners=PLAINTEXT://{{name}}:9092"
    program = cluster(3, before, options) + f"program.files.mutant = {json.dumps(MUTANT)}"
    return 'liveness.bound = "8s"\n' + program


@pytest.mark.parametrize(
    "right, wrong, difference",
    [
        ("77777771", "77777772", "'77777771' on broker-0 and broker-1, but '77777772' on broker-2"),
        ("group.version", "other.version", "group.version is at level 0 on broker-2, but at level"),
    ],
    ids=["setting", "feature"],
)
def test_a_broker_that_tells_other_metadata_at_the_end_is_named(right, wrong, difference):
    text = text_of(SAFETY, SETTING + with_mutant(right, wrong, ": > /tmp/wrong"))
    assert "metadata-differ" in text and difference in text


def test_a_broker_that_refuses_to_tell_settings_does_not_agree():
    # In DescribeConfigs: one result, its error code, no message, the type and the name.
    right, wrong = (rf"'\2\0{code}\0\2\7orders'" for code in (r"\0", r"\35"))
    text = text_of(LIVENESS, SETTING + with_mutant(right, wrong, ": > /tmp/wrong"))
    assert "broker-2 did not tell its metadata: TOPIC_AUTHORIZATION_FAILED" in text


def episodes_with_mutant(status, switch):
    head = SETTING.replace('"2s"', '"5s"') + 'episodes.length = "1s"\nchaos.pause.for = "500ms"\n'
    file = saved(head + with_mutant("77777771", "77777772", switch))
    return run(status, file, "--json").json["seeds"][0]


def test_the_metadata_are_compared_after_each_episode():
    seed = episodes_with_mutant(SAFETY, "sleep 3; : > /tmp/wrong; sleep 15; rm /tmp/wrong")
    assert seed["episodes"] > 0 and "'77777772' on broker-2" in seed["findings"][0]["text"]


def test_a_broker_may_learn_the_metadata_late():
    episodes_with_mutant(0, "sleep 3; : > /tmp/wrong; sleep 5; rm /tmp/wrong")


# --- the end of a broken run ---

BOUND = 20
STOP = f'liveness.bound = "{BOUND}s"\nfault = [{{ turn = 1, at = "0s", kind = "stop" }}]\n'


def after_restart(script):
    return cluster(before=f"[ ! -e /tmp/started ] || {{ {script}; }}; : > /tmp/started")


def ends_before(bounds, text):
    (seed,) = run(LIVENESS, saved(text), "--json").json["seeds"]
    assert seed["simulated_ns"] < bounds * BOUND * 1e9
    (finding,) = seed["findings"]
    return finding["text"]


def test_a_stall_costs_the_bound_once():
    broker = after_restart('echo " ready on "; sleep 1000')
    assert f"{BOUND}s after everything had healed" in ends_before(2, EPISODES + STOP + broker)


def test_a_run_whose_server_has_exited_does_not_wait_for_the_bound():
    exits = "[ -e /tmp/exited ] || { : > /tmp/exited; sleep 1; echo FATAL once; exit 1; }"
    broker = after_restart(f'echo " ready on "; {exits}; sleep 1000')
    assert "FATAL once" in ends_before(1, EPISODES + STOP + broker)


def refused_group(keys="", options=""):
    """After the restart, the coordinator refuses the member's session timeout."""
    group = f'group = [{{ name = "g", session_timeout = "2s"{keys} }}]\n'
    refuses = f"more='--set group.min.session.timeout.ms=5000 {options}'"
    broker = after_restart(refuses).replace("/settings ", "/settings $more")
    rejoins = '{ turn = 1, at = "0s", kind = "kill", node = "g-0", restart_after = "500ms" }'
    head = EPISODES + STOP.replace("[", f"[{rejoins}, ") + 'checks.tolerate = ["server-error"]\n'
    return head + group + broker


def test_a_group_that_cannot_commit_after_an_episode_costs_the_bound_once():
    assert "group g had committed nothing" in ends_before(2, refused_group())


def with_quiet_topic(text):
    text = text.replace('{ name = "orders" }', '{ name = "orders" }, { name = "quiet" }')
    return text.replace('name = "writer"', 'name = "writer", topics = ["orders"]')


@pytest.mark.parametrize("change, is_stalled", [("assignor", True), ("topics", False)])
def test_only_records_of_topics_that_a_group_kept_can_show_its_stall(change, is_stalled):
    # The member makes a change in about half of its attempts to join.
    text = with_quiet_topic(refused_group(f', count = 1, changes = ["{change}"]'))
    assert ("although orders-0 had new records" in ends_before(4, text)) == is_stalled


def test_a_member_that_is_still_busy_hides_no_loss():
    # Nobody reads the topic that loses its records, so only the final reads can tell.
    loses = "--set log.retention.ms=1 --set log.retention.check.interval.ms=500"
    text = with_quiet_topic(refused_group(', topics = ["orders"]', loses))
    text = text.replace('name = "orders"', 'name = "orders", config = { "retention.ms" = -1 }')
    once = '{ name = "once", topics = ["quiet"], every = "1ms", sends = 3 }, '
    text = text_of(SAFETY, text.replace("producer = [", "producer = [" + once))
    assert "lost-write" in text and "quiet-0" in text


def test_a_cluster_that_recovers_late_but_within_the_bound_is_valid():
    broker = after_restart(f'echo " ready on "; sleep {BOUND * 0.7}')
    run(0, saved(EPISODES + STOP + 'group = [{ name = "g" }]' + broker))


def test_the_report_that_a_valid_run_writes_at_once_has_its_data_and_replays():
    run(0, saved(CLIENTS + cluster() + "program.save_data = true"), "--out=out")
    (report,) = pathlib.Path("out").glob("*/report.html")
    assert any(report.with_name("data").glob("broker-0/*"))
    assert "this run matches the report" in run(0, report, "--allow-commands").text


# --- examples/servers ---


def stubbed(*command, status=0):
    """Runs a script of a copy of examples/servers, in which nothing is fetched, prepared or run."""
    shutil.copytree(ROOT / "examples/servers", "examples/servers", dirs_exist_ok=True)
    for release in ("4.1.1", "4.10.0", "4.4.0"):
        os.makedirs(f"build/servers/kafka-{release}", exist_ok=True)
    saved('#!/bin/sh\necho "prepares $1"', "examples/servers/kafka/prepare.sh")
    variables = {"PATH": os.environ["PATH"], "FAULTLINE": "echo"}
    words = [f"examples/servers/{command[0]}", *command[1:]]
    done = subprocess.run(words, check=False, capture_output=True, text=True, env=variables)
    assert done.returncode == status, done.stderr
    return done


def test_the_hunt_begins_with_cheap_profiles_and_takes_new_files():
    os.makedirs("examples/servers/kafka/profiles")
    saved(CLIENTS, "examples/servers/kafka/profiles/a-new-one.toml")
    names = re.findall(r"profiles/(\S+)\.toml", stubbed("kafka/hunt", "4.4.0").stdout)
    files = pathlib.Path("examples/servers/kafka/profiles").iterdir()
    assert sorted(names) == sorted(file.stem for file in files) and names[0] == "restarts"
    assert names.index("a-new-one") < names.index("moves") < names.index("cleaning")


def test_the_hunt_of_an_upgrade_prepares_both_releases_and_has_a_valid_profile(monkeypatch):
    done = stubbed("kafka/hunt", "4.1.1", "4.10.0")
    assert re.findall(r"prepares (\S+)", done.stderr) == ["4.1.1", "4.10.0"]
    other, roll, profile = re.search(
        r"--cluster (\S+) --set (chaos.*}).* --focus (\S+)", done.stdout
    ).groups()
    for variable in ("KAFKA_LIBS", "KAFKA_NEW_LIBS"):
        monkeypatch.setenv(variable, os.getcwd())
    for file in (profile, *pathlib.Path("examples/servers/kafka/profiles").iterdir()):
        status = 0 if "episodes" in tomllib.loads(pathlib.Path(file).read_text()) else 2
        faultline("run", file, "--cluster", other, "--set", roll, "--check-only", status=status)


@pytest.mark.parametrize(
    "releases, message",
    [
        (["4.1.1", "4.2"], "NEW_RELEASE is '4.2': expected three numbers"),
        (["4.1.1", "4.1.1"], "expected a later release than 4.1.1"),
        (["4.10.0", "4.4.0"], "expected a later release than 4.10.0"),
        (["4.1.1", "4.4.0", "4.10.0"], "an upgrade has only two releases"),
    ],
)
def test_the_hunt_refuses_what_is_no_upgrade(releases, message):
    assert message in stubbed("kafka/hunt", *releases, status=2).stderr


def test_the_jars_for_real_processes_are_not_prepared():
    done = stubbed("with", "kafka-jars", "printenv", "KAFKA_LIBS")
    assert done.stdout.endswith("kafka-4.4.0\n") and "prepares" not in done.stderr
