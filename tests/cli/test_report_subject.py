"""A report has one subject, and the files beside it confirm every name and number of it."""

import collections
import os
import pathlib
import random
import re
import tomllib

import pytest

from bench.shrink.known_bugs import all_known_bugs
from cli.report_reader import Report, confirm
from support.program import ANY_STATUS, ROOT, SCENARIOS, faultline

PARTITIONS_MAX = 50
BROKERS_MAX = 12
SEEDS_AT_EACH_SIZE = 4
SEEDS_AS_WRITTEN = 400
# Another seed gives other sizes, and another sample.
SEED = int(os.environ.get("FAULTLINE_REPORT_SEED", "137"))

BUGS = {bug.name: bug for bug in all_known_bugs()}
OTHER_BUGS = sorted(
    file
    for file in SCENARIOS.glob("zookeeper/**/*.toml")
    if "bug" in tomllib.loads(file.read_text())
)
SAMPLE = random.Random(SEED).sample([name for name, bug in BUGS.items() if bug.faults], 5)

LOSS = """duration = "4s"
cluster = {{ brokers = {brokers}, config = {{ "min.insync.replicas" = 1 }} }}
topic = [{{ name = "orders", partitions = {partitions}, replication = 3 }}]
producer = [{{ name = "writer", acks = "1", {load} }}]
[[fault]]
at = "500ms"
kind = "partition"
node = "leader of orders-{cut}"
peer = "servers"
for = "3s"
"""


def report_of(scenario, seed=1, *options):
    """Returns the folder of the report, or None if the run has nothing to report."""
    words = "--seed", seed, "--no-shrink", "--jobs=1", "--out", f"out-{seed}", "--json"
    ran = faultline("run", scenario, *words, *options, status=ANY_STATUS)
    assert ran.stdout, ran.stderr
    page = ran.json.get("failure", {}).get("report")
    return page and pathlib.Path(page).parent


def written(text):
    pathlib.Path("s.toml").write_text(text)
    return "s.toml"


def sizes_of(bug):
    """Yields a sampled size, and then smaller ones, because a bug is rarer in a large cluster."""
    scenario = tomllib.loads(pathlib.Path(bug.file).read_text())
    least = scenario.get("cluster", {}).get("brokers", 1)
    least = max(least) if isinstance(least, list) else least
    draw = random.Random(f"{SEED} {bug.name}")
    partitions, brokers = draw.randint(1, PARTITIONS_MAX), draw.randint(least, BROKERS_MAX)
    for size in dict.fromkeys([(partitions, brokers), (partitions, least), (3, least)]):
        yield (f"--set=topic[0].partitions={size[0]}", f"--set=cluster.brokers={size[1]}")


def confirm_bug(bug):
    scenario = bug.written() if bug.faults else [bug.file]
    tries = [(size, SEEDS_AT_EACH_SIZE) for size in sizes_of(bug)] + [((), SEEDS_AS_WRITTEN)]
    for size, seeds in tries:
        for seed in range(1, seeds + 1):
            out = report_of(scenario[0], seed, *scenario[1:], "--set=expect={}", *size)
            if out and bug.rule in [it["anomaly"] for it in confirm(out).summary["findings"]]:
                return print(f"{bug.name}: seed {seed}", *size)
    pytest.fail(f"{bug.name} does not fail")


@pytest.mark.ci
@pytest.mark.parametrize("name", SAMPLE)
def test_the_files_confirm_the_report_of_a_sampled_bug(name, folder):
    confirm_bug(BUGS[name])


@pytest.mark.nightly
@pytest.mark.parametrize("name", BUGS)
def test_the_files_confirm_the_report_of_each_bug(name, folder):
    confirm_bug(BUGS[name])


@pytest.mark.nightly
@pytest.mark.parametrize("file", OTHER_BUGS, ids=lambda file: file.stem)
def test_the_files_confirm_the_report_of_each_bug_of_zookeeper(file, folder):
    reports = (report_of(file, seed) for seed in range(1, SEEDS_AS_WRITTEN))
    confirm(next(filter(None, reports)))


def test_the_panel_is_that_of_the_lost_record_although_another_partition_has_lost_more(folder):
    text = LOSS.format(brokers=3, partitions=6, cut=4, load='every = ["20ms", "50ms"]')
    report = confirm(report_of(written(text), 2))
    lost = collections.Counter(partition for partition, _, _ in report.lost(1))
    assert lost[report.diagram["about"]["name"]] < max(lost.values())
    assert f"{len(lost) - 1} other partition" in report.chain[-2]["text"]


def test_the_chain_counts_the_further_losses_of_its_own_partition(folder):
    text = LOSS.format(brokers=3, partitions=1, cut=0, load='every = "100ms"')
    first = text[text.index("[[fault]]") :]
    text += "".join(first.replace("500ms", f"{at}s") for at in (6, 12, 18))
    report = confirm(report_of(written(text), 1, "--set=duration=22s"))
    assert re.search(r"lost records of \d further step", report.chain[-2]["text"])


TWO_ZOMBIES = """bug = ["commit-of-old-generation"]
duration = "6s"
cluster = { brokers = 3, config = { "min.insync.replicas" = 2 } }
topic = [{ name = "com.example.payments.settlement.v2", partitions = 4 }]
producer = [{ name = "writer", every = ["20ms", "100ms"] }]
group = [{ name = "payments-settlement-service", count = 2, work = ["50ms", "200ms"] }]
chaos.from = "1s"
chaos.pause = { node = "member of payments-settlement-service", every = "2s", for = ["2s", "3s"] }
expect = { finding = "zombie-commit", also = ["stale-request-accepted"] }
"""


def test_the_chain_has_the_expulsion_of_its_own_member_only(folder):
    report = confirm(report_of(written(TWO_ZOMBIES), 2))
    expelled = {it.text.split()[2] for it in report.events if ": expelled " in it.text}
    assert len(expelled) > 1 and any(" expelled " in step["text"] for step in report.chain)


def test_a_tolerated_loss_has_a_timeline(folder):
    out = report_of(written(LOSS.format(brokers=3, partitions=1, cut=0, load='every = "50ms"')))
    send = re.search(r"op \d+", Report(out).summary["sentence"])[0]
    assert re.search(
        rf"(?s)lost-acks-1:.*! partition of .*> {send}\b", (out / "timeline.txt").read_text()
    )


@pytest.mark.ci
def test_a_report_of_fifty_partitions_knows_all_leaders_and_says_what_it_lacks(folder):
    load = 'count = 3, idempotent = false, every = ["5ms", "20ms"]'
    report = confirm(report_of(written(LOSS.format(brokers=12, partitions=50, cut=37, load=load))))
    assert sum(log["name"].startswith("orders-") for log in report.diagram["logs"]) == 50
    assert any("not the replicas of" in sentence for sentence in report.diagram["omitted"])


def test_a_fault_after_the_loss_is_not_its_cause(folder):
    report = confirm(report_of(SCENARIOS / "replication/unclean-election.toml"))
    assert "off its log of orders-0" in report.chain[-2]["text"]
    assert any("The chain leaves out" in sentence for sentence in report.diagram["omitted"])


def test_the_headline_is_the_violated_rule_beside_a_tolerated_loss(folder):
    text = LOSS.format(brokers=3, partitions=1, cut=0, load='every = "50ms"')
    summary = confirm(report_of(written('checks.produce_p99 = "1ns"\n' + text))).summary
    assert summary["anomaly"] == "slow-produce" and "lost" not in summary["headline"]
    assert "acknowledged records are lost (acks=1)" in summary["caveat"]


ACTIONS = """duration = "5s"
cluster.config = { "log.retention.check.interval.ms" = 200 }
topic = [{ name = "t", config = { "segment.ms" = 300 } }]
producer = [{ name = "w", every = "50ms" }]
group = [{ name = "g", reset = "earliest" }]
action = [
  { at = "2s", do = "alter_config", topic = "t", config = { "retention.ms" = 100 } },
  { at = "3s", do = "alter_config", topic = "t", config = { "retention.ms" = 604800000 } },
]
fault = [{ at = "1s", kind = "kill", node = "member of g", restart_after = "3s" }]
"""


def test_the_terminal_shows_an_action_at_the_time_at_which_it_was_sent(folder):
    said = faultline("run", written(ACTIONS)).stdout
    assert re.search(r"(?s)2\.000 s -> an operator set retention\.ms=100 .* expire", said), said


def test_the_chain_names_the_file_that_a_power_loss_took(folder):
    text = """duration = "1s"
    topic = [{ name = "t", partitions = 4, config = { "flush.messages" = 1000000 } }]
    producer = [{ name = "w", value_bytes = 2000 }]
    fault = [{ at = "700ms", kind = "power_loss", restart_after = "10ms" }]
    """
    report = confirm(report_of(written(text)))
    files = re.findall(r"the file (\S+)/", " ".join(step["text"] for step in report.chain))
    assert set(files) == {report.diagram["about"]["name"]}


def test_the_chain_has_the_change_that_a_watch_has_missed(folder):
    (file,) = (file for file in OTHER_BUGS if file.stem == "zookeeper-3145")
    report = confirm(report_of(file, 4))
    zxid = re.search(r"the event .* of zxid (0x\w+)", report.summary["sentence"])[1]
    assert any(step["text"].endswith(f"at zxid {zxid}") for step in report.chain[:-1])


def test_the_last_checks_of_zookeeper_are_not_drawn_as_faults(folder):
    report = Report(report_of(SCENARIOS / "zookeeper/lock-without-fencing.toml"))
    killed = {it["target"] for it in report.diagram["faults"]["items"] if it["name"] == "kill"}
    assert killed and all(
        any(f"{node}: was killed" in it.text for it in report.events) for node in killed
    )


@pytest.mark.ci
def test_shrinking_that_removes_nothing_claims_nothing(folder):
    text = """duration = "300ms"
    topic = [{ name = "t", config = { "flush.messages" = 1000000 } }]
    producer = [{ name = "w" }]
    fault = [{ at = "200ms", kind = "power_loss", restart_after = "10ms" }]
    """
    faultline("shrink", written(text), "--out", "small.toml")
    origin = faultline("run", "small.toml", "--shrink", "--json", status=1).json["why"]["origin"]
    assert "Shrunk" not in origin and "are left" not in origin


@pytest.mark.ci
@pytest.mark.parametrize("partitions", [1, 51])
def test_a_failure_that_is_not_shrunk_is_explained_without_another_run(partitions):
    words = ROOT / "examples/lost-writes.toml", f"--set=topic[0].partitions={partitions}"
    result = faultline("run", *words, "--no-shrink", "--jobs=1", "--json", status=1).json
    assert "reproduced" not in result
