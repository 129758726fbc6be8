"""Tests what any unmodified server gets: probes, commands as faults, an operator after the healing,
and a fixed environment. The servers are a few lines of shell or Python, and most clients only print
a history."""

import json
import pathlib
import shutil

import pytest

from support.program import faultline

pytestmark = [pytest.mark.ci]

IDLE = "echo ready; exec sleep 1000"
# It writes its log once, and does not start if that has changed.
CAREFUL = f"""
[ -e log ] || {{ echo intact > log; sync; }}
[ "$(cat log)" = intact ] || {{ echo "FATAL the log is damaged"; exit 1; }}
{IDLE}"""
# After a restart it only serves reads.
STUCK = """
import os, socket
is_stuck = os.path.exists("words")
store = open("words", "a")
listener = socket.create_server(("", 7000))
print("ready", flush=True)
while True:
    with listener.accept()[0] as peer:
        if (word := peer.recv(99)) and not is_stuck:
            print(word, file=store, flush=True)
            peer.sendall(b"ok\\n")
"""
WRITER = r"""
for ((word = 1; ; word++)); do
  echo '{"type":"invoke","f":"add","value":'$word'}'
  { echo "add $word" >&3; read -t 1 <&3; } 3<> /dev/tcp/store-0/7000 && type=ok || type=info
  echo '{"type":"'$type'","f":"add","value":'$word'}'
  sleep 0.5
done"""


def operation(function, value=None, result=None):
    """Returns the shell commands that print a successful operation."""
    returned = value if result is None else result
    events = {"type": "invoke", "value": value}, {"type": "ok", "value": returned}
    return "".join(f"echo '{json.dumps(event | {'f': function})}'\n" for event in events)


ADDS = operation("add", 1)
KEEPS = ADDS + operation("read", result=[1])
LOSES = ADDS + operation("read", result=[])


def program(name, role, script, keys=""):
    return f"""
[[program]]
name = "{name}"
role = "{role}"
command = {json.dumps(["bash", "-c", script])}
{keys}"""


def server(script, keys=""):
    """The script runs in the data directory."""
    return program("store", "server", "cd {{data}}\n" + script, 'ready.line = "ready"\n' + keys)


def client(script=KEEPS):
    return program("user", "client", script)


def final(script):
    return program("reader", "final", script)


def python(source):
    return f"exec python3 -S -c '{source}'"


def run(status, *programs, faults=(), head='checker = "set"', **options):
    """Returns the output in one line. The report is in the folder `out`."""
    listed = ", ".join("{" + fault + "}" for fault in faults)
    text = f'system = "programs"\nduration = "3s"\nfault = [{listed}]\n{head}\n'
    pathlib.Path("s.toml").write_text(text + "".join(programs))
    return text_of("s.toml", "--out", "out", status=status, **options)


def text_of(*words, **options):
    return " ".join(faultline("run", *words, "--no-shrink", "--jobs", 1, **options).text.split())


def reported(pattern):
    (path,) = pathlib.Path("out").glob("*/" + pattern)
    return path


def log_of(node):
    return reported(f"logs/{node}*").read_text()


# --- probes ---


@pytest.mark.parametrize(
    "probe, step",
    [
        ('"became (the )?leader"', "echo became leader"),
        ('{ creates = "^snapshot$" }', ": > snapshot"),
        ('{ creates = "^snapshot$" }', "mkdir snapshot"),
        ('{ renames = "^snapshot$" }', "mv log snapshot"),
        ('{ writes = "^other$" }', "echo x > other"),
    ],
)
def test_a_fault_waits_for_a_probe(probe, step, folder):
    script = f"""
    [ -e log ] && {{ echo "after $(cat log snapshot)."; {IDLE}; }}
    [ -e snapshot ] && {{ echo "after $(cat snapshot)."; {IDLE}; }}
    echo ready; : > log; sleep 1; echo before > log; sleep 0.5
    {step}; sleep 0.5; echo survived; exec sleep 1000"""
    fault = 'at = "0s", when = "moment", kind = "kill", node = "actor", restart_after = "100ms"'
    run(0, server(script, f"probes.moment = {probe}"), client(), faults=[fault])
    assert "after before." in log_of("store-0")
    assert "survived" not in log_of("store-0")


def test_a_request_is_a_probe(folder):
    store = server(python(STUCK), 'probes.third = { request = "^add 3" }\nsave_data = true')
    sends = "for n in 1 2 3 4; do echo add $n > /dev/tcp/store-0/7000; sleep 0.5; done\n"
    fault = 'at = "0s", when = "third", kind = "kill", node = "actor", restart_after = "100ms"'
    run(0, store, client(sends + KEEPS), faults=[fault])
    words = reported("data/store-0/words").read_text()
    assert "add 2" in words and "add 4" not in words


def test_a_probe_gives_a_role_and_a_step_of_the_causal_chain(folder):
    script = "echo ready; sleep 1; [ {{number}} = 2 ] && echo I lead term 7; exec sleep 1000"
    store = server(script, 'count = 3\nprobes.leads = "I lead"')
    fault = 'at = "1500ms", kind = "kill", node = "actor of leads", restart_after = "100ms"'
    text = run(1, store, client(ADDS), final(operation("read", result=[])), faults=[fault])
    chain = text.partition("Why lost-element")[2]
    assert "store-2 reached 'leads': I lead term 7" in chain
    assert "store-2 was killed" in chain


@pytest.mark.parametrize(
    "keys, fault, message",
    [
        ('probes.leads = "x"', 'kind = "kill", when = "leeds"', "did you mean 'leads'"),
        ('probes.leads = "x"', 'kind = "kill", node = "actor of leeds"', "did you mean 'leads'"),
        ('probes.leads = "("', 'kind = "kill"', "not a regular expression"),
        ('probes.leads = { line = "a", writes = "b" }', 'kind = "kill"', "expected one of line"),
        ('actions.join = "true"', 'kind = "command", action = "joim"', "did you mean 'join'"),
        ("", 'kind = "command", action = "join"', "no server has `actions`"),
        ('inherit_environment = ["NOT_SET"]', 'kind = "kill"', "NOT_SET is not set"),
    ],
)
def test_a_mistake_is_named(keys, fault, message, folder):
    assert message in run(2, server(IDLE, keys), client(), faults=['at = "1s", ' + fault])


# --- faults ---


def test_a_command_runs_beside_the_server(folder):
    action = """actions.join = '''bash -c "echo joined {{name}} > /dev/tcp/{{name}}/7000"'''"""
    store = server(python(STUCK), action + "\nsave_data = true")
    run(0, store, client(), faults=['at = "1s", kind = "command", action = "join"'])
    assert "joined store-0" in reported("data/store-0/words").read_text()


def test_a_command_that_fails_has_tested_nothing(folder):
    fault = 'at = "1s", kind = "command", action = "join"'
    text = run(1, server(IDLE, 'actions.join = "exit 7"'), client(), faults=[fault])
    assert "had the action 'join', which exited with status 7" in text


@pytest.mark.parametrize(
    "fault, content",
    [
        ('kind = "offline_command", action = "upgrade"', "upgraded"),
        ('kind = "truncate", path = "log", count = 4', "sec"),
        ('kind = "restore_backup", for = "1s"', "first"),
    ],
)
def test_a_fault_changes_the_files_of_a_server_that_is_down(fault, content, folder):
    script = f"""
    [ -e log ] && {{ echo "found $(cat log)."; {IDLE}; }}
    echo first > log; sync; echo ready; sleep 1; echo second > log; sync; exec sleep 1000"""
    store = server(script, 'actions.upgrade = "echo upgraded > {{data}}/log"')
    at = "500ms" if "restore" in fault else "1500ms"
    run(0, store, client(), faults=[f'at = "{at}", {fault}, restart_after = "100ms"'])
    assert f"found {content}." in log_of("store-0")


# --- after the healing ---

TRUNCATES = 'at = "1s", kind = "truncate", node = "store-0", count = 3'


@pytest.mark.parametrize(
    "keys, files", [("", ["log"]), ("actions.replace = 'cd {{data}}; mv log old'", ["log", "old"])]
)
def test_an_operator_replaces_a_server_that_stops_on_damage(keys, files, folder):
    store = server(CAREFUL, "count = 3\nsave_data = true\n" + keys)
    run(0, store, client(), faults=[TRUNCATES])
    assert "FATAL" in log_of("store-0")
    assert sorted(path.name for path in reported("data/store-0").glob("[!.]*")) == files
    assert reported("data/store-0/log").read_text() == "intact\n"


@pytest.mark.parametrize("script", ["echo no such table; exit 1", "echo no such table; sleep 99"])
def test_a_server_that_never_came_up_has_tested_nothing_whatever_is_tolerated(script, folder):
    head = 'checker = "set"\nchecks.tolerate = ["vacuous"]'
    text = run(1, server(script, 'ready.within = "2s"'), client(), head=head)
    assert text.startswith("tested nothing") and "no such table" in text


def test_a_server_that_does_not_start_after_its_own_replacement_makes_no_progress(folder):
    store = server(CAREFUL, "count = 3\nactions.replace = 'true'")
    assert "no-progress" in run(3, store, client(), faults=[TRUNCATES])


@pytest.mark.parametrize("kind, status", [("kill", 3), ("truncate", 0)])
def test_a_server_that_waits_for_two_that_cannot_start_is_not_blamed(kind, status, folder):
    script = f"""
    [ {kind} = truncate -a "$(cat log)" = intact -a {{{{number}}}} != 0 ] && {{ {IDLE}; }}
    [ -e log ] && {{ [ {{{{number}}}} = 0 ] && exec sleep 1000; echo FATAL; exit 1; }}
    echo intact > log; sync; {IDLE}"""
    faults = [
        f'at = "1s", kind = "{one}", node = "store-{n}"'
        for n, one in enumerate(["kill", kind, kind])
    ]
    text = run(status, server(script, 'count = 3\nready.within = "5s"'), client(), faults=faults)
    assert "store-0 is not ready" not in text


def test_a_disk_that_was_full_does_not_excuse_a_server_that_never_starts_again(folder):
    script = """
    [ -e /tmp/full ] && exit 1
    echo ready; while echo more >> log; do sleep 0.1; done; : > /tmp/full; exit 1"""
    fault = 'at = "1s", kind = "disk_full", node = "store-0", for = "1s"'
    assert "no-progress" in run(3, server(script, "count = 3"), client(), faults=[fault])


def test_a_writer_that_hangs_before_its_first_write_after_the_healing_makes_no_progress(folder):
    hangs = f"[ -e /tmp/wrote ] || {{ : > /tmp/wrote\n{KEEPS} }}; exec sleep 1000"
    text = run(3, server(IDLE), client(hangs), head='checker = "set"\nliveness.bound = "2s"')
    assert "user-0 had begun no write" in text


def test_an_action_that_never_ends_has_tested_nothing(folder):
    store = server(IDLE, 'actions.join = "sleep 1000"\nready.within = "2s"')
    fault = 'at = "1s", kind = "command", action = "join"'
    assert "had not ended" in run(1, store, client(), faults=[fault])


@pytest.mark.parametrize("count", [1, 3])
def test_a_server_that_stops_on_damage_does_not_hide_a_loss(count, folder):
    faults = [
        'at = "1s", kind = "kill", node = "store-0", restart_after = "1s"',
        'at = "1500ms", kind = "bit_rot", node = "store-0", path = "log"',
    ]
    programs = client(ADDS), final(operation("read", result=[]))
    text = run(1, server(CAREFUL, f"count = {count}"), *programs, faults=faults)
    assert "lost-element" in text and "no-progress" not in text


def test_a_server_that_never_takes_a_write_again_makes_no_progress(folder):
    programs = server(python(STUCK)), client(WRITER), final(operation("read", result=[1, 2]))
    fault = 'at = "800ms", kind = "kill", node = "store-0", restart_after = "100ms"'
    text = run(3, *programs, faults=[fault], head='checker = "set"\nliveness.bound = "5s"')
    assert "no-progress" in text and "writes had succeeded" in text


def beside(script, store=f"sleep 10; {IDLE}"):
    """Returns a server that exits until the server `store` listens, and then runs `script`."""
    listens = python('import socket\ns = socket.create_server(("", 1))\nwhile 1: s.accept()')
    store = store.replace(IDLE, f"echo ready; {listens}")
    waits = ": > /dev/tcp/store-0/1 || { echo no store; exit 1; }\n"
    keys = 'ready.line = "ready"\nready.within = "30s"'
    return server(store), program("app", "server", waits + script, keys), client()


def test_a_server_may_exit_until_another_program_has_started(folder):
    run(0, *beside(IDLE))


def test_an_exit_during_the_set_up_does_not_hide_a_later_crash(folder):
    script = f"[ -e /tmp/crashed ] && {{ {IDLE}; }}; : > /tmp/crashed; echo ready; sleep 1; exit 7"
    assert "status 7" in run(3, *beside(script, f"sleep 0.5; {IDLE}"))


def test_an_exit_during_the_set_up_is_not_blamed_for_a_later_hang(folder):
    script = f"[ -e /tmp/ran ] && {{ echo deadlock; sleep 999; }}; : > /tmp/ran; {IDLE}"
    kill = 'at = "1s", kind = "kill", node = "app-0"'
    text = run(3, *beside(script, f"sleep 0.5; {IDLE}"), faults=[kill])
    assert "app-0 is not ready. Its last lines were: | deadlock" in text


def test_a_server_may_wait_for_a_store_that_is_beyond_repair(folder):
    script = f"[ -e /tmp/ran ] && sleep 999; : > /tmp/ran; {IDLE}"
    programs = server(CAREFUL), program("app", "server", script, 'ready.line = "ready"'), client()
    run(0, *programs, faults=[TRUNCATES, 'at = "2s", kind = "kill", node = "app-0"'])


def test_a_damaged_server_does_not_make_a_run_without_a_last_write_valid(folder):
    other = program("other", "server", "cd {{data}}" + CAREFUL, 'ready.line = "ready"')
    programs = server(python(STUCK)), other, client(WRITER), final(operation("read", result=[1, 2]))
    faults = ['at = "800ms", kind = "kill", node = "store-0"', TRUNCATES.replace("store", "other")]
    text = run(1, *programs, faults=faults, head='checker = "set"\nliveness.bound = "3s"')
    assert "no write has succeeded after the healing" in text


@pytest.mark.parametrize("fault", ['kind = "stop"', 'kind = "offline_command", action = "slow"'])
def test_the_time_of_a_start_begins_after_the_stop_and_the_script(fault, folder):
    script = IDLE if "slow" in fault else f"trap '' TERM; {IDLE}"
    store = server(script, 'ready.within = "2s"\nactions.slow = "sleep 15"')
    run(0, store, client(), faults=[f'at = "2s", node = "store-0", {fault}'])


def test_a_failed_assertion_of_the_antithesis_sdk_is_a_finding(folder):
    stated = {"hit": True, "assert_type": "always", "condition": False, "message": "terms rise"}
    line = json.dumps({"antithesis_assert": stated | {"location": {"file": "raft.go"}}})
    script = f"echo '{line}' >> ${{ANTITHESIS_SDK_LOCAL_OUTPUT:-/dev/null}}; {IDLE}"
    text = run(1, server(script), client())
    assert "server-assertion" in text and "'terms rise' of store-0 failed at raft.go" in text


# --- the environment, and replays ---


def test_programs_get_only_the_variables_that_the_scenario_names(folder):
    store = server(f"env; {IDLE}", 'inherit_environment = ["NAMED"]')
    run(0, store, client("env\n" + KEEPS), variables={"NAMED": "one", "OTHER": "two"})
    assert "NAMED=one" in log_of("store-0") and "HOME=/tmp" in log_of("store-0")
    assert "OTHER=" not in log_of("store-0") + log_of("user-0")
    assert "NAMED=" not in log_of("user-0")


def test_an_inherited_value_is_no_template(folder):
    store = server(f"env; {IDLE}", 'inherit_environment = ["NAMED"]')
    assert "would be a template" in run(2, store, client(), variables={"NAMED": "{{name}}"})


def test_a_report_replays_in_another_shell_and_folder(folder):
    store = server(f"env; {IDLE}", 'inherit_environment = ["NAMED"]')
    run(1, store, client(LOSES), variables={"NAMED": "one"})
    moved = shutil.copytree(reported("report.html").parent, folder / "elsewhere/report")
    assert "needs the variable NAMED" in (moved / "report.html").read_text()
    assert "NAMED is not set" in text_of(moved / "report.html", "--allow-commands", status=2)
    options = {"cwd": moved.parent, "variables": {"NAMED": "one", "OTHER": "two"}, "status": 1}
    assert "matches the report" in text_of(moved / "report.html", "--allow-commands", **options)


def test_a_mount_is_read_only_and_its_report_replays_in_another_clone(folder):
    (folder / "first/jars").mkdir(parents=True)
    for name in "one", *"abcdefg":
        (folder / "first/jars" / name).write_text("content")
    script = "set -e; realpath {{files}}/lib/one; cat {{files}}/lib/*; ! touch {{files}}/lib/two"
    programs = server(f"{script} || exit; {IDLE}", 'mounts.lib = "$JARS"'), client(LOSES)
    assert "the variable JARS is not set" in run(2, *programs)
    shutil.copy(folder / "s.toml", folder / "first")
    options = {"cwd": folder / "first", "variables": {"JARS": str(folder / "first/jars")}}
    text_of("s.toml", "--out", "out", "--no-shrink", status=1, **options)

    clone = (folder / "first").rename(folder / "another-clone")
    words = *clone.glob("out/*/report.html"), "--allow-commands"
    assert "matches the report" in text_of(*words, status=1, cwd=clone)
    (clone / "jars/one").write_text("changed")
    assert "changed jars/one" in text_of(*words, status=1, cwd=clone)
    shutil.rmtree(clone / "jars")
    text = text_of(*words, status=1, cwd=clone)
    assert "the mount 'lib' is missing: jars" in text and "and 3 more" in text


@pytest.mark.parametrize("key", ['mounts.lib = "$TOKEN"', 'inherit_environment = ["TOKEN"]'])
def test_a_report_cannot_print_a_variable_before_it_has_consent(key, folder):
    run(2, server(IDLE, key), client())
    shutil.copy(folder / "s.toml", folder / "scenario.toml")
    (folder / "report.html").touch()
    text = text_of("scenario.toml", status=2, variables={"TOKEN": "hunter2"})
    assert "--allow-commands" in text and "TOKEN" in text and "hunter2" not in text


def test_an_unrelated_variable_does_not_change_a_replay(folder):
    run(1, server(f"env; {IDLE}"), client(LOSES))
    words = reported("report.html"), "--allow-commands"
    assert "matches the report" in text_of(*words, status=1, variables={"OTHER": "two"})


def test_a_replay_names_the_file_that_has_changed(folder):
    for name in ("changes.sh", "stays.sh"):
        (folder / name).write_text("echo one")
    run(1, server(f". {folder}/changes.sh; . {folder}/stays.sh; {IDLE}"), client(LOSES))
    (folder / "changes.sh").write_text("echo two")
    text = text_of(reported("report.html"), "--allow-commands", status=1)
    assert "does NOT match" in text and f"changed {folder}/changes.sh" in text
    assert f"changes.sh {folder}/stays.sh" not in text


def test_a_template_of_lines_may_end_with_a_real_line_break(folder):
    keys = 'count = 2\nfiles.hosts = """{{peers:host {name}\\n}}"""'
    script = f"[ \"$(cat {{{{files}}}}/hosts)\" = $'host store-0\\nhost store-1' ] || exit; {IDLE}"
    run(0, server(script, keys), client())


# --- checkers ---


@pytest.mark.parametrize(
    "elements, polled, anomaly",
    [([1], 5, None), ([], 5, "lost-element"), ([1], 6, "inconsistent-offsets")],
)
def test_each_checker_of_a_list_gets_its_own_operations(elements, polled, anomaly, folder):
    sends = operation("send", [["send", "a", 5]], [["send", "a", [0, 5]]])
    polls = operation("poll", [["poll"]], [["poll", {"a": [[0, polled]]}]])
    programs = client(ADDS + sends), final(operation("read", result=elements) + polls)
    text = run(1 if anomaly else 0, server(IDLE), *programs, head='checker = ["set", "log"]')
    assert (anomaly or "valid") in text


def test_the_read_of_one_replica_has_to_return_every_record(folder):
    sends = operation("send", [["send", "a", "five"]], [["send", "a", [0, "five"]]])

    def reads(records):
        script = operation("assign", ["a"]).replace('"f"', '"seek-to-beginning?": true, "f"')
        return script + operation("poll", [["poll"]], [["poll", {"a": records}]])

    replicas = final(reads([[0, "five"]])), program("other", "final", reads([]))
    text = run(1, server(IDLE), client(sends), *replicas, head='checker = "log"')
    assert "replicas-differ" in text and "five" in text


def test_the_last_poll_of_a_lagging_consumer_is_no_final_read(folder):
    sends = operation("send", [["send", "a", 5]], [["send", "a", [0, 5]]])
    lags = operation("poll", [["poll"]], [["poll", {"a": []}]])
    text = run(None, server(IDLE), client(sends + lags), head='checker = "log"')
    assert "unseen" not in text and not text.startswith("valid")
