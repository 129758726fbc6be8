"""Tests late threads and episodes on a small server with a race: it acknowledges a word, and then
relies on its worker thread having stored that word 5 ms later."""

import pathlib
import re

import pytest

from applications.programs.test_broker_programs import cluster
from applications.programs.test_server_programs import (
    STUCK,
    WRITER,
    client,
    program,
    python,
    server,
)
from support.program import faultline

pytestmark = [pytest.mark.ci, pytest.mark.usefixtures("folder")]

LIVENESS = 3
RACY = """
import ctypes, os, queue, socket, sys, threading, time
usual = open("/proc/self/comm", "rb").read().strip()
def start(name, work):
    def named():
        ctypes.CDLL(None).prctl(15, name.encode() if sys.argv[1] == "named" else usual)
        while True: work()
    threading.Thread(target=named, daemon=True).start()
words, stored = queue.SimpleQueue(), set()
start("worker-17", lambda: stored.add(words.get()))
for letter in "abcdefgh": start("timer-" + letter, lambda: time.sleep(0.73))
listener = socket.create_server(("", 7000))
print("ready", flush=True)
while True:
    with listener.accept()[0] as peer:
        words.put(word := peer.recv(99))
        peer.sendall(b"ok\\n")
        time.sleep(0.005)
        if word not in stored: print("FATAL the word is missing", flush=True); os._exit(1)
"""


def scenario(head, names="named"):
    store = server(f"exec python3 -S -c '{RACY}' {names}", 'probes.add.request = "^add"')
    writer = client(WRITER.replace("sleep 0.5", "sleep 0.2"))
    text = f'system = "programs"\nchecker = "set"\nchecks.tolerate = ["vacuous"]\n{head}\n'
    pathlib.Path("s.toml").write_text(text + store + writer)
    return "s.toml"


def late(keys, names="named"):
    fault = f'fault = [{{ at = "2s", kind = "late_thread", for = "1s", {keys} }}]'
    return scenario(f'duration = "3100ms"\n{fault}', names)


def run(status, *words):
    return faultline("run", *words, "--no-shrink", "--jobs", 1, status=status)


def failures(result):
    return sum("server-exited" in str(seed["findings"]) for seed in result.json["seeds"])


# --- late threads ---


@pytest.mark.parametrize("thread", ["worker-", "worker-3"])
def test_a_late_thread_loses_a_race_and_the_report_names_it(thread):
    text = run(LIVENESS, late(f'thread = "{thread}"'), "--twice").text
    assert "server-exited" in text and "store-0 had its threads 'worker-' late by up to" in text
    assert "not-deterministic" not in text


def test_a_failure_that_is_not_shrunk_is_explained_from_its_first_run():
    file = late('thread = "worker-"')
    once, again = (run(LIVENESS, file, "--json", *more).json for more in ([], ["--out=out"]))
    assert "reproduced" not in once and again["reproduced"]
    assert once["why"]["explanation"] == again["why"]["explanation"]


def test_no_thread_stays_late_after_the_fault():
    store = server(python(STUCK))
    fault = 'fault = [{ at = "1s", kind = "late_thread", latency = "10h", for = "1s" }]'
    head = 'system = "programs"\nchecker = "set"\nchecks.tolerate = ["vacuous"]\nduration = "3s"\n'
    pathlib.Path("s.toml").write_text(head + fault + store + client(WRITER))
    assert "1 late_thread" in run(0, "s.toml").text


def test_a_delay_ends_with_its_own_fault_while_another_goes_on():
    late = 'kind = "late_thread", at = "1s", latency = "10h"'
    faults = (
        f'{{ {late}, thread = "#1", for = "1s" }}, {{ {late}, thread = "timer-a", for = "9s" }}'
    )
    run(0, scenario(f'duration = "5s"\nfault = [{faults}]'), "--out=out")
    (history,) = pathlib.Path("out").glob("*/history.jsonl")
    assert len(re.findall(r'"f":"add".*"type":"info"', history.read_text())) <= 1


def test_only_the_named_threads_are_late():
    assert "1 late_thread" in run(0, late('thread = "timer-a"')).text


def test_a_thread_that_never_wakes_is_not_held_back():
    def warnings(thread):
        fault = f'fault = [{{ at = "2s", kind = "late_thread", for = "1s", thread = "{thread}" }}]'
        idle = RACY.replace("listener =", 'start("idler", lambda: time.sleep(99))\nlistener =')
        return run(0, with_store(f'duration = "4s"\n{fault}\n', python(idle) + " named")).text

    assert "(late_thread at 2s) had no effect" in warnings("idler")
    assert "had no effect" not in warnings("timer-a")


def test_the_fault_is_not_injected_if_there_is_no_such_thread():
    assert "(late_thread at 2s) was not injected" in run(0, late('thread = "wroker"')).text


def test_the_draw_prefers_the_threads_that_follow_the_probe():
    targeted = failures(
        run(LIVENESS, late('when = "add", node = "actor"'), "--seeds", 12, "--json")
    )
    assert targeted >= 4  # The main thread follows it too. A blind draw has a chance of a tenth.


def test_single_threads_are_drawn_if_they_have_no_names():
    text = run(LIVENESS, late('when = "add", count = 2', "unnamed"), "--seeds", 3).text
    worker = re.search(r"had its threads '#1, (#\d+)' late", text)[1]
    assert f"'{worker}'" in run(LIVENESS, late(f'thread = "{worker}"', "unnamed")).text


def test_our_own_servers_have_no_threads():
    fault = 'fault=[{ at = "1s", kind = "late_thread" }]'
    assert "needs the help of the system" in run(2, "hunt/leaders", "--set", fault).text


# --- episodes ---

EPISODES = """
duration = "10s"
episodes = { length = "2s", when = ["add"] }
chaos.slow_disk = { for = "100ms", every = "1s" }
chaos.clock_step.every = "1s"
"""


def test_a_run_goes_on_from_episode_to_episode():
    (seed,) = run(0, scenario(EPISODES), "--json").json["seeds"]
    assert seed["episodes"] == 11  # Each ends as soon as its faults have.


def test_no_episode_begins_before_its_time():
    (seed,) = run(0, scenario(EPISODES), '--set=episodes.from="20s"', "--json").json["seeds"]
    assert seed["episodes"] == 1 and seed["simulated_ns"] > 20e9


@pytest.mark.parametrize("share, low, high", [("0%", 0, 0), ("1/5", 1, 5), ("100%", 7, 11)])
def test_restarts_are_rationed(share, low, high):
    kills = 'chaos.kill = { restart_after = "1ms", every = "1ms" }'
    words = scenario(EPISODES + kills), "--set", f'episodes.restarts="{share}"', "--json"
    (seed,) = run(0, *words).json["seeds"]
    assert low <= seed["server_starts"] - 1 <= high


def test_a_restart_that_waits_for_a_probe_can_follow_another():
    kills = 'chaos.kill.restart_after = "1ms"\nchaos.power_loss = { when = "add", node = "actor" }'
    head = f'duration = "10s"\nepisodes = {{ length = "1s", restarts = 1 }}\n{kills}'
    (seed,) = run(0, scenario(head), "--json").json["seeds"]
    assert seed["server_starts"] - 1 > seed["episodes"]


def test_a_stall_after_an_episode_is_a_finding_although_it_ends_later():
    stalls = STUCK.replace("not is_stuck", "not (is_stuck and time.monotonic() < until)")
    store = server(python(f"import time\nuntil = time.monotonic() + 5{stalls}"))
    head = 'system = "programs"\nchecker = "set"\nchecks.tolerate = ["vacuous"]\nduration = "3s"\n'
    head += 'liveness.bound = "3s"\nepisodes.length = "1s"\nchaos.kill = {}'
    pathlib.Path("s.toml").write_text(head + store + client(WRITER))
    assert "no-progress" in run(LIVENESS, "s.toml").text


def test_the_workload_ends_with_the_episode_that_fails():
    faults = [f'{{ turn = {turn}, at = "0s", kind = "clock_step" }}' for turn in (1, 2, 9)]
    faults.append('{ turn = 5, at = "0s", kind = "late_thread", thread = "worker-" }')
    head = f'episodes.length = "1s"\nfault = [{", ".join(faults)}]'
    (seed,) = run(LIVENESS, scenario(head), "--json").json["seeds"]
    assert seed["episodes"] == 3


def test_a_hunt_prints_a_finding_at_once_and_cuts_it_to_its_episode():
    profile = scenario(EPISODES + 'chaos.late_thread = { for = "500ms", every = "8s" }')
    options = "--first", "--jobs=1", "--seed=2", "--budget=30s"
    hunt = faultline("hunt", "--focus", profile, *options, status=1)
    episodes = int(re.search(r"(\d+) episodes, server-exited: store-0", hunt.stderr)[1])
    assert episodes > 2
    words = re.search(r"to replay it: \S+ run (.*)", hunt.stderr)[1].split()
    assert run(LIVENESS, *words, "--json").json["seeds"][0]["episodes"] == episodes
    (shrunk,) = pathlib.Path("hunt").glob("*/scenario.toml")
    assert shrunk.read_text().count("[[fault]]") == 1
    assert 'thread = "worker-"' in shrunk.read_text()
    assert (
        "matches the report"
        in run(LIVENESS, shrunk.with_name("report.html"), "--allow-commands").text
    )


# A restart loses all words.
FORGETFUL = """
import socket
words, listener = [], socket.create_server(("", 7000))
print("ready", flush=True)
while True:
    with listener.accept()[0] as peer:
        words += map(int, peer.recv(99).split()[1:])
        peer.sendall(f"{words}\\n".encode())
"""
READER = """
{ echo read >&3; read words <&3; } 3<> /dev/tcp/store-0/7000
echo '{"type":"invoke","f":"read"}'
echo '{"type":"ok","f":"read","value":'$words'}'"""


def test_a_loss_that_only_the_final_read_shows_is_cut_to_its_episode():
    kinds = {turn: "kill" if turn == 2 else "clock_step" for turn in range(1, 13)}
    faults = [f'{{ turn = {turn}, at = "0s", kind = "{kind}" }}' for turn, kind in kinds.items()]
    head = 'system = "programs"\nchecker = "set"\nduration = "2m"\nepisodes.length = "1s"\n'
    head += f"fault = [{', '.join(faults)}]\n"
    clients = client(WRITER) + program("reader", "final", READER)
    pathlib.Path("s.toml").write_text(head + server(python(FORGETFUL)) + clients)
    faultline("hunt", "--focus=s.toml", "--runs=1", "--shrink-runs=7", "--jobs=1", status=1)
    (shrunk,) = pathlib.Path("hunt").glob("*/scenario.toml")
    assert re.findall(r"turn = (\d+)", shrunk.read_text()) == ["2"]


def episodes(*faults, length="2s"):
    """Returns the head of a scenario in which each of `faults` has an episode."""
    tables = [f'{{ turn = {turn}, at = "0s", {keys} }}' for turn, keys in enumerate(faults, 1)]
    return f'duration = "100s"\nepisodes.length = "{length}"\nfault = [{", ".join(tables)}]\n'


def with_store(head, script):
    text = f'system = "programs"\nchecker = "set"\nchecks.tolerate = ["vacuous"]\n{head}'
    pathlib.Path("s.toml").write_text(text + server(script) + client(WRITER))
    return "s.toml"


def events_of(status, file):
    run(status, file, "--out=out")
    return next(pathlib.Path("out").glob("*/events.txt")).read_text()


LATE_WORKER = 'kind = "late_thread", thread = "worker-", for = "2s"'


def test_a_report_says_that_an_episode_has_cut_a_fault_short():
    events = events_of(0, scenario(episodes('kind = "clock_step"', 'kind = "pause", for = "1m"')))
    assert "was paused for the last 2 s of its episode" in events


def test_a_short_delay_does_not_replace_a_long_one():
    faults = (
        f'{{ id = "{name}", at = "1s", {LATE_WORKER}, latency = "{latency}" }}'
        for name, latency in (("a", "1s"), ("b", "1us"))
    )
    run(LIVENESS, scenario(f'duration = "3s"\nfault = [{", ".join(faults)}]'))


def test_a_thread_is_known_by_its_new_name():
    first_name = 'def named():\n        ctypes.CDLL(None).prctl(15, b"starting"); time.sleep(1)'
    store = python(
        RACY.replace("def named():", first_name).replace(
            "not in stored", "not in stored and time.time() > began + 2"
        )
    )
    store = store.replace("def start", "began = time.time()\ndef start") + " named"
    faults = (
        f'{{ at = "100ms", kind = "late_thread", for = "1ms" }}, {{ at = "3s", {LATE_WORKER} }}'
    )
    run(LIVENESS, with_store(f'duration = "5s"\nfault = [{faults}]\n', store))


def test_a_hunt_that_goes_on_in_its_folder_makes_other_runs():
    words = "--focus", scenario(episodes('kind = "clock_step"')), "--runs=1", "--jobs=1"

    def seeds(out):
        hunts = (faultline("hunt", *words, "--out", out) for _ in range(2))
        return [re.search(r"seed (\d+):", hunt.stderr)[1] for hunt in hunts]

    first, second = seeds("one")
    assert first != second and seeds("other") == [first, second]


def test_a_hunt_saves_each_run_that_fails_before_its_first_episode():
    file = with_store(
        episodes('kind = "clock_step"') + 'episodes.from = "5s"\n', "echo ready; sleep 1"
    )
    hunt = faultline("hunt", "--focus", file, "--runs=2", "--jobs=1", "--shrink-runs=0", status=1)
    assert hunt.stderr.count("to replay it") == 2
    assert len(list(pathlib.Path("hunt/failed").glob("*.toml"))) == 2


def test_a_hunt_says_that_it_has_injected_nothing_and_names_the_probe():
    file = scenario('duration = "2s"\nepisodes = { length = "1s", when = ["add"] }\n[chaos.kill]')
    pathlib.Path(file).write_text(pathlib.Path(file).read_text().replace("^add", "^never"))
    text = faultline("hunt", "--focus", file, "--runs=1", "--jobs=1", status=1).text
    assert "valid, but no fault was injected" in text and "never reached:\n  add\n" in text


@pytest.mark.parametrize("more", ["", 'episodes.restarts = "0%"\n[chaos.kill]'])
def test_episodes_without_a_fault_have_tested_nothing(more):
    head = f'system = "programs"\nchecker = "set"\nepisodes.length = "1s"\n{more}\n'
    clients = client(WRITER) + program("reader", "final", READER)
    pathlib.Path("s.toml").write_text(head + server(python(FORGETFUL)) + clients)
    assert "there is no fault for one" in run(1, "s.toml").text


def test_a_delay_that_no_episode_has_room_for_is_refused():
    file = scenario('episodes = { length = "1s", when = ["add"] }\nchaos.kill.delay = "1s"')
    assert "expected less than episodes.length" in run(2, file).text


def test_a_strategy_that_episodes_would_ignore_is_refused():
    words = "--focus", scenario(EPISODES), "--strategy=novelty", "--runs=1"
    assert "always drawn at random" in faultline("hunt", *words, status=2).stderr


def test_each_profile_gets_a_report_of_its_own():
    chaos = 'chaos.late_thread = { thread = "worker-", latency = "1s" }'
    first = pathlib.Path(scenario(f'episodes.length = "1s"\n{chaos}'))
    pathlib.Path("other.toml").write_text(first.read_text())
    words = "--focus", first, "--focus", "other.toml", "--runs=2", "--no-reports"
    assert "2 findings" in faultline("hunt", *words, status=1).text


def test_crashes_with_other_exceptions_are_other_findings():
    # The exception depends on the seed, and so does its number.
    crash = 'echo "FATAL the $(cat kind) at /$RANDOM is empty"; exit 1'
    start = "shuf -n1 -e index snapshot > kind; echo ready; exec sleep 1000"
    store = server(f"[ ! -e kind ] || {{ {crash}; }}; {start}")
    head = 'system = "programs"\nchecker = "set"\nchecks.tolerate = ["vacuous"]\nduration = "2s"\n'
    head += 'fault = [{ at = "1s", kind = "kill" }]\n'
    pathlib.Path("s.toml").write_text(head + store + client(WRITER))
    words = "--focus=s.toml", "--strategy=random", "--runs=12", "--no-reports", "--json"
    assert len(faultline("hunt", *words, status=1).json["causes"]) == 2


@pytest.mark.parametrize(
    "head, message",
    [
        (EPISODES.replace('["add"]', '["ad"]'), "did you mean 'add'"),
        (EPISODES + 'chaos.from = "1s"', "'from', 'until' and 'intensity' have no meaning"),
        (EPISODES + 'fault = [{ at = "1s", kind = "kill" }]', "add turn = 1"),
        (EPISODES + 'fault = [{ at = "3s", turn = 1, kind = "kill" }]', "its episode ends before"),
        ('episodes.when = ["add"]', "expected a 'length'"),
        (EPISODES + 'fault = [{ at = "0s", turn = 1, kind = "kill", delay = "5ms" }]', "not take"),
    ],
)
def test_a_mistake_in_episodes_is_named(head, message):
    assert message in run(2, scenario(head)).text


KAFKA = """
duration = "3s"
topic = [{ name = "orders" }]
producer = [{ name = "writer", every = "100ms" }]
consumer = [{ name = "reader", every = "100ms" }]
episodes.length = "1s"
"""


def test_a_profile_waits_for_the_probes_of_its_cluster():
    pathlib.Path("p.toml").write_text(KAFKA + 'episodes.when = ["write"]\n[chaos.late_thread]')
    pathlib.Path("c.toml").write_text(cluster() + 'program.probes.write.request = "^Produce$"')
    assert "use --cluster" in run(2, "p.toml").text
    assert re.search(r"injected +\d late_thread", run(0, "p.toml", "--cluster", "c.toml").text)


@pytest.mark.parametrize(
    "setting, message",
    [
        ('producer[0].from="2s"', "the workload may end before this time"),
        ('action=[{ at = "2s", do = "delete_records", partition = "orders-0" }]', "may end"),
        ('property=[{ name = "p", measure = "throughput", at_least = 1 }]', "a fixed length"),
    ],
)
def test_nothing_depends_on_the_length_of_the_workload(setting, message):
    pathlib.Path("p.toml").write_text(KAFKA + "chaos.pause = {}" + cluster())
    assert message in run(2, "p.toml", "--set", setting).text


def test_a_run_whose_episodes_never_begin_has_tested_nothing():
    text = KAFKA.replace('"orders" }', '"orders" }, { name = "idle" }, { name = "copy" }')
    text += 'pipeline = [{ name = "p", topics = ["idle"], to = "copy" }]\nchaos.pause = {}'
    pathlib.Path("p.toml").write_text(text + cluster())
    settings = '--set=producer[0].topics=["orders"]', "--set=liveness.bound=3s"
    assert "no episode began" in run(1, "p.toml", *settings).text


def test_a_broker_that_recovers_too_late_from_an_episode_has_made_no_progress():
    # The second start says that it is ready, and then takes one and a half bounds.
    slow = '[ ! -e /tmp/started ] || { echo " ready on "; sleep 15; }; : > /tmp/started'
    kill = 'fault = [{ turn = 1, at = "0s", kind = "kill" }]\nliveness.bound = "10s"'
    pathlib.Path("p.toml").write_text(KAFKA + kill + cluster(before=slow))
    assert "10s after everything had healed" in run(LIVENESS, "p.toml").text


def test_a_replica_that_returns_too_late_from_an_episode_has_made_no_progress():
    slow = '[ ! -e /tmp/started ] || { echo " ready on "; sleep 15; }; : > /tmp/started'
    kill = 'fault = [{ turn = 1, at = "0s", kind = "stop" }]\nliveness.bound = "10s"'
    pathlib.Path("p.toml").write_text(KAFKA + kill + cluster(3, before=slow))
    assert "has 2 of 3 replicas in sync" in " ".join(run(LIVENESS, "p.toml").text.split())


def test_a_producer_that_is_idle_only_ends_the_episodes():
    text = KAFKA.replace('"3s"', '"3m"').replace('"1s"', '"15s"')
    text = text.replace('"100ms"', '["1s", "15s"]')
    text += 'liveness.bound = "10s"\nchaos.pause.for = "1ms"'
    pathlib.Path("p.toml").write_text(text + cluster())
    assert (
        "valid, but the episodes ended early"
        in faultline("hunt", "--focus=p.toml", "--runs=1").stderr
    )


def test_a_targeted_fault_has_another_node_as_its_peer():
    cut = 'episodes.when = ["write"]\nchaos.reset = { peer = "one broker" }'
    probe = 'program.probes.write.request = "^Produce$"'
    pathlib.Path("p.toml").write_text(KAFKA + cut + cluster(3) + probe)
    assert re.search(r"injected +7 reset", run(0, "p.toml").text)


def test_the_history_is_checked_after_each_episode():
    hold = (
        'at = "0s", kind = "hold_response", request = "Produce", node = "writer-0", for = "1500ms"'
    )
    faults = ", ".join(f"{{ turn = {turn}, {hold} }}" for turn in (1, 2, 3))
    head = KAFKA.replace("3s", "1m").replace('"1s"', '"2s"') + f"fault = [{faults}]\n"
    pathlib.Path("p.toml").write_text(head + 'checks.forbid = ["duplicate"]' + cluster())
    (seed,) = run(1, "p.toml", "--set=producer[0].idempotent=false", "--json").json["seeds"]
    assert seed["episodes"] == 1


GROUP = 'group = [{ name = "g" }]'


def test_the_run_that_explains_a_tolerated_loss_is_the_same_run():
    cut = 'chaos.partition = { node = "leader of orders-0", peer = "servers", for = "2500ms" }'
    text = KAFKA.replace('"1s"', '"3s"').replace('duration = "3s"', 'duration = "9s"')
    pathlib.Path("p.toml").write_text(f"{text}{GROUP}\n{cut}{cluster(3)}")
    result = run(0, "p.toml", '--set=producer[0].acks="1"', "--out=out").text
    assert "valid, with loss" in result and "diverged" not in result


def test_a_branch_before_a_fault_still_gets_that_fault():
    faults = 'fault = [{ turn = 1, at = "0s", kind = "slow_disk", for = "900ms" },'
    faults += ' { turn = 2, at = "0s", kind = "late_thread", thread = "worker-", latency = "1s" }]'
    words = scenario(f'episodes.length = "1s"\n{faults}'), "--no-shrink", "--branches=1", "--json"
    curve = faultline("why", *words, "--jobs=1").json["explanation"]["curve"]
    assert len(curve) > 3 and all(point["as_planned"]["failed"] == 1 for point in curve)
