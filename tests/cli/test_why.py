"""`faultline why` names the events around the mistake of every known bug; `run` shrinks and
explains a failure by itself."""

import concurrent.futures
import json
import pathlib
import re

import pytest

from bench.shrink.known_bugs import KNOWN_BUGS, all_known_bugs, ask, failing_seed
from support.program import FAULTLINE, faultline

# What the links before the violation have to say, in this order.
CHAINS = {
    "aborted-record-supersedes": (
        "a commit marker.*an abort marker.*compacted offset [^;]* has the same key"
    ),
    "aborts-forgotten": "an abort marker.*was killed.*had forgotten [^;]* aborted",
    "commit-of-old-generation": (
        "was paused.*expelled.*in generation 2.*committed offsets[^;]* in generation 1"
    ),
    "compaction-forgets-producer": "compacted offset [^;]* has the same key",
    "compaction-past-last-stable": (
        "a commit marker.*appended offset.*compacted offset [^;]* has the same key"
    ),
    "coordinator-answers-early": "cut off.*committed offset.*became the coordinator.*fetched its",
    "duplicate-acknowledged-early": "as a duplicate.*not committed yet.*lost power with.*unsynced",
    "epoch-led-twice": "lost power with.*unsynced.*the same epoch as before",
    "follower-misses-tombstone": "lost power.*compacted offset.*purged the tombstone",
    "fsync-trap": "could not sync.*went on after the failed sync.*counted .* as synced",
    "kafka-0.8": (
        "only replica.*committed records .* alone.*lost power.*although it was not in sync"
    ),
    "kafka-10101": "was killed with.*unsynced.*counted the log as durable.*lost power",
    "kafka-10778": "could not sync.*went on after the failed sync.*counted .* as synced",
    "kafka-12751": "to change the ISR.*was not let back",
    "kafka-13916": "joined the ISR.*although it was fenced",
    "kafka-14154": "still led in term.*FENCED_LEADER_EPOCH",
    "kafka-14402": "held back.*PrepareAbort.*a late TxnOffsetCommit request.*opened a transaction",
    "kafka-15489": "cut off from all voters.*still led in term.*was killed",
    "kafka-16147": r"was given (orders-\d).*was given \1.*committed offset \d+ for \1",
    "kafka-16352": "held back.*stopped being the coordinator",
    "kafka-16541": "began to lead.*lost power.*where the epoch file has",
    "kafka-17754": (
        "lost packets.*a late EndTxn request.*an abort marker.*asked to end.*committed the "
        "transaction"
    ),
    "kafka-5600": r"was killed.*read it up to offset (\d+) of (?!\1;).*fetched its",
    "kafka-6119": (
        r"too long.*PrepareAbort in producer epoch (\d+).*PrepareCommit in producer epoch \1;"
    ),
    "kafka-6683": "rolled back what it had appended.*as a duplicate",
    "kafka-7415": "claim-not-durable.*began to lead.*stuck at offset",
    "kafka-7786": "FENCED_LEADER_EPOCH.*when it followed in epoch.*stuck at offset",
    "kafka-7866": "had a full disk.*was never synced.*rolled back what it had appended",
    "kafka-8400": "could not read.*still counted as in sync",
    "kafka-9801": "was killed.*restarted static member.*began generation",
    "kip-101": "its own high watermark.*began to lead.*without .* committed",
    "kip-207": "began to lead.*found the end",
    "kip-279": "began to lead.*began to lead.*cut .* off its log",
    "kip-903": "lost its disk.*joined the ISR[^;]*without .* committed",
    "kip-966": "only replica.*lost power with.*unsynced.*began to lead[^;]*without .* committed",
    "late-marker": (
        "lost packets(?=.*aborted the transaction).*a late WriteTxnMarkers request.*a commit marker"
    ),
    "prepare-not-resumed": "Prepare.*lost power.*became the coordinator",
    "raft-figure-8": "of the older term.*without the committed entry",
    "raft-single-server-change": (
        "changed the voters[^;]*before it had committed.*without the committed entry"
    ),
    "raft-vote-not-persisted": "lost power.*had forgotten term",
    "read-past-last-stable": "opened a transaction.*read .*aborted the transaction",
    "redpanda-17731": "held back.*asked to truncate",
    "redpanda-3039": "began to lead.*as out of order",
    "redpanda-6018": "opened a transaction.*was killed.*became the coordinator",
    "sync-credited-with-later-writes": "lost power.*counted .* as synced",
    "tombstone-dropped-early": "sent .*purged the tombstone",
    "unstable-offset-served": (
        "sent offsets.*expelled.*fetched its(.*committed the transaction){2}"
    ),
}

OBSERVED = """
duration = "101ms"
bug = ["kip-101"]
cluster = { brokers = 2, config = { "min.insync.replicas" = "2" } }
topic = [{ name = "orders" }]
producer = [{ name = "writer", every = ["5ms", "50ms"] }]
consumer = [{ name = "reader" }]
fault = [{ at = "100ms", kind = "power_loss", node = "all brokers", restart_after = "0s" }]
"""


def wrong_with_chain_of(bug):
    seed = failing_seed(FAULTLINE, bug.written(), bug.rule, most=300)
    if seed is None:
        return f"{bug.name}: its scenario in bench/shrink/written.toml does not fail"
    chain = ask(
        FAULTLINE, "why", *bug.written(), "--seed", seed, "--rule", bug.rule, "--budget", "0s"
    )["explanation"]["chain"]
    told = "; ".join(link["text"] for link in chain[:-1])
    return (
        None
        if re.search(CHAINS[bug.name], told) and len(chain) <= 18
        else f"{bug.name}, seed {seed}: {told}"
    )


def call(status, *words):
    return faultline(*words, status=status).stdout


def test_a_run_is_shrunk_and_explained(folder):
    # The invariant needs one fault. The loss, which would be followed first, needs two.
    failure = [
        KNOWN_BUGS / "kafka-7866.toml",
        "--set",
        "expect={}",
        "--set",
        "duration=5s",
        "--set",
        "checks.log=false",
    ]
    assert "Shrunk" not in call(1, "run", *failure, "--no-shrink")
    assert "Shrunk from seed 1" in call(1, "run", *failure)
    # Without --shrink, the search has a few seconds, which a busy machine may use up.
    said = call(1, "run", *failure, "--shrink", "--out", "found", "--verbose")
    assert re.search(
        r"(?s)Shrunk from seed 1 .*: 1 of \d+ faults.*Why .*had a full disk.*before shrinking", said
    ), said
    found = pathlib.Path("found/kafka-7866-seed-1")
    assert (found / "scenario.toml").read_text().count("[[fault]]") == 1
    assert "event for event" in call(1, "run", found / "report.html")

    said = call(0, "why", found, "--branches", "5")
    assert re.search(
        r"(?s)necessary +0/\d+ +disk full.*necessary +0/\d+ +bug.*<- decided here.*Why ", said
    ), said
    assert (
        json.loads((found / "report.json").read_text())["explanation"]["curve"][0]["fault_free"][
            "runs"
        ]
        == 5
    )
    call(1, "why", *failure, "--set", "bug=[]")
    call(1, "why", found, "--rule", "G1a")
    call(2, "why", "nowhere")
    call(2, "why", found, "--budget=-1s")

    # With --shrink the page is of the scenario that the search ended with.
    call(1, "run", *failure, "--shrink", "--out", "small")
    assert pathlib.Path("small/kafka-7866-seed-1/scenario.toml").read_text().count("[[fault]]") == 1


def test_a_wrong_step_of_a_group_is_explained_by_events_of_that_group(folder):
    said = call(1, "run", KNOWN_BUGS / "kafka-16147.toml", "--seed", "1", "--set", "expect={}")
    assert "Why partition-granted-twice" in said and "for a fetch of" not in said, said


@pytest.mark.ci
def test_a_client_that_only_observes_is_needless(folder):
    # The reader only observes the loss, which happens without it too.
    pathlib.Path("observed.toml").write_text(OBSERVED)
    needs = {
        part["part"]: part["need"]
        for part in ask(FAULTLINE, "why", "observed.toml", "--no-shrink", "--branches", 5)[
            "explanation"
        ]["parts"]
    }
    assert (needs["client reader-0"], needs["client writer-0"]) == ("needless", "necessary"), needs


@pytest.mark.ci
def test_the_chain_of_each_known_bug_names_its_mistake():
    bugs = {bug.name: bug for bug in all_known_bugs()}
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        wrong = [
            one for one in pool.map(wrong_with_chain_of, (bugs[name] for name in CHAINS)) if one
        ]
    assert not wrong, "\n".join(wrong)


def test_a_snapshot_over_a_kept_log_is_no_claim_of_durability(folder):
    scenario = pathlib.Path(__file__).parents[1] / "testdata/snapshot-over-kept-log.toml"
    call(0, "run", scenario, "--seed", "770983726346", "--no-shrink")
