"""Tests that the healing of an episode ends its faults, and what they excuse afterwards."""

import pathlib
import re

import pytest

from applications.programs.test_episodes import (
    LATE_WORKER,
    LIVENESS,
    RACY,
    episodes,
    events_of,
    run,
    with_store,
)
from applications.programs.test_server_programs import WRITER, client, python
from support.program import faultline

pytestmark = [pytest.mark.ci, pytest.mark.usefixtures("folder")]

# Syncs each word, and ends if that fails. Its worker has the race of RACY.
SYNCING = RACY.replace(
    "        peer.sendall", "        os.write(log, word); os.fsync(log)\n        peer.sendall"
)
SYNCING = 'import os; log = os.open("words", os.O_CREAT | os.O_WRONLY | os.O_APPEND)' + SYNCING
SYNCING_STORE = "cd {{data}}; " + python(SYNCING) + " named"


@pytest.mark.parametrize("kind", ["disk_full", "read_only"])
def test_an_error_of_the_disk_excuses_no_crash_in_a_later_episode(kind):
    head = episodes(f'kind = "{kind}", for = "1s"', 'kind = "clock_step"', LATE_WORKER)
    assert "FATAL the word is missing" in run(LIVENESS, with_store(head, SYNCING_STORE)).text


def test_a_start_at_the_healing_has_met_no_fault_of_its_disk():
    head = episodes('kind = "read_only", for = "forever"', LATE_WORKER)
    head = head.replace("[", '[{ turn = 1, at = "1s", kind = "kill", restart_after = "1m" }, ')
    store = python(RACY) + " named"
    assert "FATAL the word is missing" in run(LIVENESS, with_store(head, store)).text


@pytest.mark.parametrize("seeds", [1, 2])
def test_an_exit_that_damage_excuses_is_shown(seeds):
    file = with_store(episodes('kind = "sync_error", for = "1s", share = 1'), SYNCING_STORE)
    assert "the exits of store-0" in run(0, file, "--seeds", seeds).text


def test_a_hunt_counts_the_runs_in_which_damage_has_excused_an_exit():
    file = with_store(episodes('kind = "sync_error", for = "1s", share = 1'), SYNCING_STORE)
    hunt = faultline("hunt", "--focus", file, "--runs=1", "--jobs=1", "--out=out")
    assert "1 run in " in hunt.text and "in 1 run a server ended by itself" in hunt.text
    assert "valid, but a server ended by itself" in hunt.stderr
    assert "in 1 run a server ended by itself" in pathlib.Path("out/index.html").read_text()


def test_a_client_that_is_still_stopping_at_the_end_of_its_episode_starts_again():
    head = episodes('kind = "stop", node = "user-0", restart_after = "10m"')
    file = pathlib.Path(with_store(head, SYNCING_STORE))
    slow = client("trap 'sleep 3; exit 0' TERM\n" + WRITER)
    file.write_text(file.read_text().replace(client(WRITER), slow))
    run(0, file)


def test_a_stall_of_the_disk_ends_with_its_episode():
    run(0, with_store(episodes('kind = "disk_stall", for = "forever"'), SYNCING_STORE))


def test_a_server_that_is_still_stopping_at_the_end_of_its_episode_starts_again():
    slow = f"trap 'sleep 3; exit 0' TERM; ({SYNCING_STORE}) & wait"
    run(0, with_store(episodes('kind = "stop", restart_after = "forever"'), slow))


def test_the_restart_of_one_episode_does_not_shorten_the_next():
    kills = (f'kind = "kill", restart_after = "{time}"' for time in ("6s", "3500ms"))
    events = events_of(0, with_store(episodes(*kills, length="4s"), SYNCING_STORE))
    killed, ready = (
        float(re.findall(rf"([\d.]+) s .*store-0: {what}", events)[-1])
        for what in ("was killed", "is ready")
    )
    assert ready - killed >= 3.5


# Keeps changing files that it has not synced, and fails at its second start.
CHANGING = """
import os, sys, time
if os.path.exists("/dev/shm/started"): sys.exit("FATAL no second start")
os.mkdir("/dev/shm/started")
file = open("0", "wb", 0)
file.write(b"unsynced")
os.link("0", "link")
print("ready", flush=True)
time.sleep(0.3)
try: os.rename("0", "refused")
except OSError: time.sleep(0.4)
for number in range(10**9): CALL
"""
CALLS = {
    "rename": "os.rename(str(number), str(number + 1))",
    "append": 'file.write(b"more")',
    "overwrite": 'os.pwrite(file.fileno(), b"%08d" % number, 0)',
    "truncate": "file.truncate(number + 9)",
    "create": 'open(str(number + 1), "w")',
    "append to a link": 'open("link", "ab", 0).write(b"more")',
    "none": "time.sleep(9)",
}


def blames_disk(call, kind, words="After the last fault of its disk"):
    """Ends the server within `call`, after a fault of its disk that has changed nothing."""
    faults = f"""{{ at = "0s", kind = "slow_disk", for = "1s" }},
        {{ at = "0s", kind = "read_only", for = "600ms" }}, {{ at = "900ms", kind = "{kind}" }}"""
    head = f'duration = "1s"\nliveness.bound = "2s"\nfault = [{faults}]\n'
    file = with_store(head, "cd {{data}}; " + python(CHANGING.replace("CALL", CALLS[call])))
    seeds = run(LIVENESS, file, "--seeds=4", "--json").json["seeds"]
    assert "FATAL no second start" in str(seeds)
    return re.search(words, str(seeds)) is not None


@pytest.mark.parametrize("call", CALLS)
def test_a_call_that_a_kill_cuts_short_is_no_damage(call):
    assert not blames_disk(call, "kill")


@pytest.mark.parametrize("call", ["append", "overwrite", "none"])
def test_what_a_power_loss_takes_from_a_file_is_damage_whatever_the_last_call_was(call):
    assert blames_disk(call, "power_loss", r"disk, 0 (was gone|had)")


def test_a_hunt_names_a_failed_start_and_says_when_its_report_comes():
    file = with_store(
        episodes('kind = "kill"'),
        "[ ! -e /tmp/s ] || { echo FATAL no; exit 1; }; : > /tmp/s; " + SYNCING_STORE,
    )
    hunt = faultline("hunt", "--focus", file, "--first", "--budget=9s", "--shrink-runs=1", status=1)
    assert "no-progress: server-not-ready FATAL no" in hunt.text
    assert "Its last lines were:" not in hunt.stderr
    assert "its report follows after at most 1 run of shrinking" in hunt.stderr
