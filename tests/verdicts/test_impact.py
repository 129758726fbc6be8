"""The first line counts each record that was dropped or replaced, and `check` agrees with it."""

import pytest

from support.program import ANY_STATUS, faultline

QUEUE = """duration = "3s"
topic = [{ name = "t" }]
producer = [{ name = "w", every = "200ms" }]
share_group = [{ name = "q", release = 0, reject = 0, late = 0, poison = 0 }]
"""
# The key that makes the members give records up, and the count that has those records.
HABITS = {"poison": "share_records_exhausted", "reject": "share_records_rejected"}
# Unclean elections make the checker follow records by their values.
LOGS = {
    "plain": "topic[0].config={}",
    "lossy": "topic[0].config.unclean.leader.election.enable=true",
}


def run(folder, text, settings, *options, status=0):
    (folder / "s.toml").write_text(text)
    words = [word for setting in settings for word in ("--set", setting)]
    words += "--jobs=1", "--no-shrink", *options
    return faultline("run", "s.toml", *words, status=status, cwd=folder)


@pytest.mark.parametrize("log", LOGS)
@pytest.mark.parametrize("habit", HABITS)
def test_a_share_group_drops_records_only_without_dead_letters(tmp_path, habit, log):
    settings = [f"share_group[0].{habit}='1/2'", LOGS[log]]
    result = run(tmp_path, QUEUE, settings, "--json", "--history", "h.jsonl").json
    counts = result["impact"]["by_share_groups"]
    assert 0 < counts["lost"] == result["seeds"][0][HABITS[habit]] < counts["records"]

    loss = (
        f"valid, with loss: a share group dropped {counts['lost']} of {counts['records']} records"
    )
    said = run(tmp_path, QUEUE, settings).stdout
    assert said.startswith(loss)
    assert "100.0 %" not in said
    assert loss in faultline("check", "h.jsonl", cwd=tmp_path).stdout

    with_letters = run(tmp_path, QUEUE, [*settings, "share_group[0].dead_letters=true"])
    assert with_letters.stdout.startswith("valid: 1 of 1 seed\n")


def test_released_records_that_retention_deletes_are_dropped(tmp_path):
    settings = [
        "cluster.config={ 'log.retention.check.interval.ms' = 100, 'log.roll.ms' = 200 }",
        "topic[0].config={ 'retention.ms' = 500 }",
        "share_group[0].release=1",
        "share_group[0].work=300ms",
    ]
    result = run(tmp_path, QUEUE, settings, "--json").json
    assert result["impact"]["by_share_groups"]["lost"] > 0


def test_a_failure_comes_before_the_records_that_a_share_group_dropped(tmp_path):
    settings = ["share_group[0].reject='1/2'", "checks.produce_p99=1ns"]
    line = run(tmp_path, QUEUE, settings, status=ANY_STATUS).stdout.split("\n")[0]
    assert 0 < line.index("slow-produce") < line.index("a share group dropped")


def test_dropped_records_do_not_pass_for_the_reason_of_a_missing_verdict(tmp_path):
    text = QUEUE + 'property = [{ name = "p", command = ["sh", "-c", "exit 77"] }]'
    said = run(tmp_path, text, ["share_group[0].reject='1/2'"], "--allow-commands", status=6)
    assert said.stdout.startswith("no verdict: 1 of 1 seed; a share group dropped")


def test_a_run_that_stalls_counts_the_same_replaced_records_as_one_that_ends(tmp_path):
    text = """duration = "4s"
        topic = [{ name = "orders", config = { "flush.messages" = 1000000 } }]
        producer = [{ name = "writer" }]
        consumer = [{ name = "reader" }]
        fault = [{ at = "2s", kind = "power_loss", restart_after = "100ms" }]"""
    lost = run(tmp_path, text, [], "--json", status=1).json["impact"]["acks_all"]["lost"]
    stalled = run(tmp_path, text, ["liveness.bound=1ms"], "--json", "--history", "h", status=1).json
    found = {finding["anomaly"] for finding in stalled["seeds"][0]["findings"]}
    assert "no-progress" in found and "lost-write" not in found
    assert stalled["impact"]["acks_all"]["lost"] == lost > 0
    assert f" {lost} of " in faultline("check", "h", status=1, cwd=tmp_path).stdout.split("\n")[0]
