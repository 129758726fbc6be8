"""Tests that a server's failure is excused only with evidence. Most tests have a faulty server, and
a correct one with the same symptom."""

import json
import re

import pytest

from applications.programs import test_broker_programs as brokers
from applications.programs.test_server_programs import (
    IDLE,
    KEEPS,
    client,
    operation,
    python,
    run,
    server,
)

pytestmark = [pytest.mark.ci, pytest.mark.usefixtures("folder")]

VALID, LIVENESS = 0, 3
ONCE = "[ -e /tmp/failed ] && { " + IDLE + "; }\n"
FAILS = ": > /tmp/failed; exit 1"


# --- exits ---


ROT = 'at = "200ms", kind = "bit_rot", path = "log"'
CHECKS = '[ "$(cat log)" = intact ] && { exec sleep 1000; }'
READS = "cat log > /dev/null"


@pytest.mark.parametrize(
    "steps, words, status",
    [
        ("sleep 2", "a bug", LIVENESS),
        ("sleep 2", "a bad checksum", LIVENESS),
        (f"sleep 2; {CHECKS}", "a bug", VALID),
        (f"sleep 2; {READS}", "a bug", LIVENESS),
        (f"sleep 1; {CHECKS}; sleep 1", "a bug", LIVENESS),
        (f"sleep 1; {CHECKS}; sleep 1", "a bad checksum", VALID),
        (f"sleep 1; {CHECKS}; sleep 1", "No such file", VALID),
        (f"sleep 1; {READS}; sleep 1", "No such file", LIVENESS),
    ],
)
def test_damage_excuses_only_the_exit_that_it_explains(steps, words, status):
    script = f"{ONCE}echo intact > log; sync; echo ready; {steps}; echo FATAL {words}; {FAILS}"
    text = run(status, server(script), client(), faults=[ROT])
    assert ("the exits of store-0" in text) == (status == VALID)
    assert ("server-exited" in text) == (status == LIVENESS)


@pytest.mark.parametrize("steps, status", [(CHECKS, VALID), (READS, LIVENESS)])
def test_damage_excuses_no_panic_that_also_occurs_without_it(steps, status):
    script = f"echo intact > log; sync; echo ready; sleep 1; {steps}; echo panic: a bug; sleep 1000"
    text = run(status, server(ONCE + ": > /tmp/failed; " + script), client(), faults=[ROT])
    assert ("as with sound disks" in text) == (status == LIVENESS)


# Only the operator restarts this server, after the healing.
@pytest.mark.parametrize("steps, status", [(CHECKS, VALID), (READS, LIVENESS)])
def test_the_control_run_has_the_restarts_that_the_damage_has_caused(steps, status):
    script = f"""{ONCE}[ -e log ] || {{ echo intact > log; sync; {IDLE}; }}
    echo ready; {steps}; echo FATAL a bug; {FAILS}"""
    run(status, server(script), client(), faults=[ROT])


def test_the_control_run_has_the_episodes_of_the_damage():
    script = f"""{ONCE}echo intact > log; sync; echo ready; sleep 2; {READS}
    echo FATAL a bug; {FAILS}"""
    head = 'checker = "set"\nepisodes.length = "3s"'
    later = 'at = "2500ms", turn = 1, kind = "bit_rot", path = "log"'
    text = run(LIVENESS, server(script), client(), faults=[ROT + ", turn = 1", later], head=head)
    assert "as with sound disks" in text


def test_another_exit_in_the_control_run_leaves_the_excuse():
    checks = f'[ "$(cat log)" = intact ] || {{ echo FATAL bad checksum; {FAILS}; }}'
    script = f"{ONCE}echo intact > log; sync; echo ready; sleep 1; {checks}; echo FATAL; {FAILS}"
    run(VALID, server(script), client(), faults=[ROT])


FULL = 'at = "500ms", kind = "disk_full", node = "store-0", for = "500ms"'
FILLS = "echo ready; while head -c 9999 /dev/zero >> log 2> /dev/null; do sleep 0.1; done"


@pytest.mark.parametrize("pause, status", [(0, VALID), (1, LIVENESS)])
def test_an_error_of_the_disk_excuses_no_exit_after_the_server_has_gone_on(pause, status):
    run(status, server(f"{ONCE}{FILLS}; sleep {pause}; {FAILS}"), client(), faults=[FULL])


@pytest.mark.parametrize("last_words", ["echo fatal: the licence has expired", ":"])
def test_a_handled_error_of_the_disk_excuses_no_exit_that_would_come_anyway(last_words):
    warns = "for i in $(seq 8); do head -c 9999 /dev/zero >> log; sleep 0.1; done"
    script = f"{ONCE}echo ready; {warns}; {last_words}; {FAILS}"
    assert "as with sound disks" in run(LIVENESS, server(script), client(), faults=[FULL])


@pytest.mark.parametrize("then, status", [("shutting down", VALID), ("retrying", LIVENESS)])
def test_an_error_of_the_disk_excuses_a_slow_exit_that_was_announced(then, status):
    slow = f"echo No space left on device, {then}; sleep 1; seq 5"
    run(status, server(f"{ONCE}{FILLS}; {slow}; {FAILS}"), client(), faults=[FULL])


@pytest.mark.parametrize("words, status", [("a bad checksum", VALID), ("a bug", LIVENESS)])
def test_damage_with_which_a_start_has_worked_excuses_only_an_exit_that_names_it(words, status):
    script = f"""{ONCE}[ -e log ] || {{ echo intact > log; sync; {IDLE}; }}
    [ "$(cat log)" != intact -a -e /tmp/worked ] && {{ echo FATAL {words}; {FAILS}; }}
    : > /tmp/worked; {IDLE}"""
    faults = [
        'at = "100ms", kind = "truncate", node = "store-0", count = 3, restart_after = "100ms"',
        'at = "1500ms", kind = "kill", node = "store-0", restart_after = "100ms"',
    ]
    run(status, server(script), client(), faults=faults)


def test_an_error_of_the_disk_excuses_no_later_start():
    second = f"[ -e log ] && {{ echo FATAL already a leader; {FAILS}; }}\n"
    text = run(LIVENESS, server(f"{ONCE}{second}{FILLS}; exit 1"), client(), faults=[FULL])
    assert "server-exited" in text and "already a leader" in text


@pytest.mark.parametrize("words, status", [("the log is truncated", VALID), ("a bug", LIVENESS)])
def test_a_start_that_has_removed_the_damage_excuses_only_the_same_exit(words, status):
    script = f"""{ONCE}[ -e old ] && {{ echo FATAL {words}; {FAILS}; }}
    [ -e log ] && [ "$(cat log)" != intact ] &&
      {{ mv log old; echo FATAL the log is truncated; exit 1; }}
    echo intact > log; sync; {IDLE}"""
    fault = 'at = "100ms", kind = "truncate", node = "store-0", count = 3, restart_after = "100ms"'
    run(status, server(script), client(), faults=[fault])


# --- the log ---

THREADED = """
import threading, time
def flush():
    time.sleep(1)
    BODY
threading.Thread(target=flush).start()
print("ready", flush=True)
time.sleep(1000)
"""


@pytest.mark.parametrize(
    "body, finding",
    [
        ("{}[7]", 'a programming error: "KeyError: 7" in flush'),
        ("raise RuntimeError(7)", 'a dead thread: "RuntimeError: 7" in flush'),
        ("raise BrokenPipeError(7)", None),
        ('print("ERROR the peer is gone", flush=True)', None),
    ],
)
def test_a_mistake_in_the_log_is_a_finding(body, finding):
    store = server(python(THREADED.replace("BODY", body)))
    text = run(LIVENESS if finding else VALID, store, client())
    assert not finding or ("server-exception" in text and finding in text)


@pytest.mark.parametrize("pause, status", [(0, VALID), (1, LIVENESS)])
def test_an_error_of_the_disk_excuses_only_the_panic_that_follows_it(pause, status):
    script = f"{ONCE}{FILLS}; : > /tmp/failed; sleep {pause}; echo panic: short write; sleep 1000"
    run(status, server(script), client(), faults=[FULL])


def test_the_exception_of_an_exit_is_tolerated_with_the_exit():
    script = f"{ONCE}echo ready; sleep 1; echo panic: a bug; {FAILS}"
    head = 'checker = "set"\nchecks.tolerate = ["server-exited"]'
    run(VALID, server(script), client(), head=head)


def test_the_chain_quotes_only_the_warnings_that_a_fault_has_brought():
    script = f"""{ONCE}echo WARN no certificate for port $$
    [ -e log ] && {{ echo WARN dropping a record; echo ready; sleep 1; {FAILS}; }}
    : > log; {IDLE}"""
    kill = 'at = "500ms", kind = "kill", node = "store-0", restart_after = "100ms"'
    text = run(LIVENESS, server(script), client(), faults=[kill])
    assert "printed: WARN dropping a record" in text and "printed: WARN no cert" not in text


# --- clients ---


@pytest.mark.parametrize("hangs", [True, False])
def test_an_unfinished_operation_is_an_outage_and_its_client_is_named(hangs):
    writes = operation("add", 1).replace("\n", "\nsleep 0.1\n")
    hang = "sleep 0.8; " + operation("add", 2).splitlines()[0] + "; exec sleep 1000"
    first = f"[ -e /tmp/ran ] || {{ : > /tmp/ran; {hang if hangs else ':'}; }}\n"
    script = f"{KEEPS}{first}while :; do {writes} done"
    text = run(VALID, server(IDLE), client(script), head='checker = "set"\nliveness.bound = "2s"')
    assert bool(re.search(r"outage 2\.\d+ s without writes", text)) == hangs
    assert ("client user-0: it had to be restarted" in text) == hangs


# --- brokers ---

# Changes the first response to the request KEY that has no error at AT, or the error OLD.
PROXY = """
import socket, threading
left = [1]
def frames(end):
    with end.makefile("rb") as stream:
        while size := stream.read(4):
            yield bytearray(size + stream.read(int.from_bytes(size, "big")))
def serve(client):
    try:
        with client, socket.create_connection((socket.gethostname(), 9094)) as broker:
            responses = frames(broker)
            for request in frames(client):
                broker.sendall(request)
                response = next(responses, b"")
                if request[5] == KEY and response[AT:AT + 2] == bytes([0, OLD]) and left:
                    left.pop()
                    response[AT + 1] = NEW
                client.sendall(response)
    except OSError: pass
listener = socket.create_server(("", 9092))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()
"""


def behind_proxy(key, new, old=0, at=13):
    proxy = PROXY.replace("KEY", str(key)).replace("OLD", str(old)).replace("NEW", str(new))
    proxy = proxy.replace("AT", str(at))
    listeners = "--set listeners=PLAINTEXT://{{name}}:9094,CONTROLLER://{{name}}:9093"
    listeners += " --set advertised.listeners=PLAINTEXT://{{name}}:9092"
    return brokers.cluster(before=f"python3 -S -c '{proxy}' &", options=listeners)


@pytest.mark.parametrize(
    "key, code, variant",
    [
        (14, 14, "SyncGroup/COORDINATOR_LOAD_IN_PROGRESS"),
        (14, 27, None),
        (12, 82, "Heartbeat/FENCED_INSTANCE_ID"),
        (22, 7, "InitProducerId/REQUEST_TIMED_OUT"),
    ],
)
def test_an_error_that_would_end_a_java_client_is_a_failure_of_its_request(key, code, variant):
    clients = brokers.CLIENTS.replace('"100ms"', '"100ms", transactional = true')
    clients += 'group = [{ name = "readers", every = "100ms" }]\n'
    scenario = brokers.saved(clients + behind_proxy(key, code))
    result = brokers.run(LIVENESS if variant else VALID, scenario, "--json")
    assert not variant or json.dumps(f"fatal-error/{variant}") in result.stdout


# The code of a whole response is at byte 13, and that of the first acknowledgement at byte 42.
@pytest.mark.parametrize(
    "key, at, code, variant",
    [
        (1, 13, 42, "Fetch/INVALID_REQUEST"),
        (1, 13, 2, None),
        (79, 42, 124, "ShareAcknowledge/FENCED_STATE_EPOCH"),
        (79, 42, 6, None),
    ],
)
def test_each_error_field_of_a_read_has_its_own_rules(key, at, code, variant):
    reader = 'consumer = [{ name = "reader" }]'
    if key == 79:
        reader = 'share_group = [{ name = "workers", piggyback = 0 }]'
    scenario = brokers.saved(brokers.CLIENTS + reader + behind_proxy(key, code, at=at))
    result = brokers.run(LIVENESS if variant else VALID, scenario, "--json")
    assert not variant or json.dumps(f"fatal-error/{variant}") in result.stdout


# The code of the first partition of a Produce response is at byte 22.
@pytest.mark.parametrize("limited", ["nothing", "this", "the others"])
@pytest.mark.parametrize(
    "code, name", [(10, "MESSAGE_TOO_LARGE"), (18, "RECORD_LIST_TOO_LARGE"), (87, "INVALID_RECORD")]
)
def test_only_its_own_limit_excuses_a_refused_record_of_a_transaction(code, name, limited):
    keys = {10: "max.message.bytes", 18: "segment.bytes", 87: "max.decompressed.message.bytes"}
    own = keys.pop(code)
    stated = {"nothing": [], "this": [own], "the others": keys.values()}[limited]
    limits = ", ".join(f'"{key}" = 2000000' for key in stated)
    clients = brokers.CLIENTS.replace('"100ms"', '"100ms", transactional = true')
    clients = clients.replace('"orders"', f'"orders", config = {{ {limits} }}')
    scenario = brokers.saved(clients + behind_proxy(0, code, at=22))
    (seed,) = brokers.run(VALID if limited == "this" else LIVENESS, scenario, "--json").json[
        "seeds"
    ]
    assert seed[f"unacknowledged_{name}"] > 0
    variants = [finding["variant"] for finding in seed["findings"]]
    assert variants == ([] if limited == "this" else [f"fatal-error/Produce/{name}"])


def test_the_errors_of_the_final_reader_are_checked_too():
    scenario = brokers.saved(brokers.CLIENTS + behind_proxy(23, 29, at=22))
    result = brokers.run(LIVENESS, scenario, "--json")
    assert "fatal-error/OffsetForLeaderEpoch/TOPIC_AUTHORIZATION_FAILED" in result.stdout


# Our broker responds INVALID_REQUEST to the UnregisterBroker of a live broker, and Kafka NONE.
@pytest.mark.parametrize("code, result", [(42, "passed"), (0, "differs"), (44, "failed")])
def test_conformance_accepts_the_response_of_our_broker_and_that_of_kafka(code, result):
    status = 1 if result == "failed" else 0
    rows = brokers.conformance(status, behind_proxy(64, code, old=42), "--only=cluster", "--json")
    results = {row["name"]: row["result"] for row in rows.json["tests"]}
    assert results.pop("cluster: brokers that cannot be unregistered") == result
    assert set(results.values()) == {"passed", "skipped"}
