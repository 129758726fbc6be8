"""Verdicts in runs that are long enough for timers to fire, and at the limits of their sizes."""

import json
import re
import sys

import pytest

from support.program import faultline

TOPIC = 'topic = [{ name = "t" }]\n'
TWO_TOPICS = 'topic = [{ name = "t" }, { name = "out" }]\n'
WRITER = 'producer = [{ name = "w", topics = ["t"] }]\n'
READER = 'consumer = [{ name = "r" }]\n'
LOSS = 'checks.forbid = ["lost-by-group"]\n'


@pytest.fixture
def run(tmp_path):
    def run_text(duration, text, *options, status=0):
        file = tmp_path / "s.toml"
        file.write_text(f'duration = "{duration}"\n{text}')
        return faultline(
            "run", file, "--jobs=1", "--no-shrink", *options, status=status, cwd=tmp_path
        )

    return run_text


def unwrapped(result):
    return " ".join(result.stdout.split())


def failures(result):
    return {it["anomaly"] for seed in result.json["seeds"] for it in seed["findings"]}


def check_edited(folder, status, **promises):
    """Checks the saved history again, with other values for some of its promises."""
    header, rest = (folder / "h.jsonl").read_text().split("\n", 1)
    header = json.loads(header)
    assert promises.keys() <= header["guarantees"]["log"].keys()
    header["guarantees"]["log"].update(promises)
    (folder / "edited.jsonl").write_text(json.dumps(header) + "\n" + rest)
    return faultline("check", folder / "edited.jsonl", status=status).stdout


# --- time ---

EXPIRING_OFFSETS = """cluster.config."offsets.retention.minutes" = 1
cluster.config."offsets.retention.check.interval.ms" = 1000
producer = [{ name = "w", topics = ["t"], every = "1s" }]
"""
AWAY = 'name = "g", topics = ["t"], every = "500ms", stay = "4s", away = "65s"'


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
@pytest.mark.parametrize("table", ["group", "pipeline"])
def test_a_group_loses_records_when_its_offsets_expire(run, tmp_path, table, protocol):
    to = ', to = "out"' if table == "pipeline" else ""
    text = EXPIRING_OFFSETS + TWO_TOPICS
    text += f'{table} = [{{ {AWAY}, reset = "latest", protocols = ["{protocol}"]{to} }}]\n'
    assert run("75s", text, "--history=h.jsonl").stdout.startswith("valid, with loss")
    faultline("check", tmp_path / "h.jsonl")
    assert "lost-commit" in check_edited(tmp_path, 1, offsets_retention=70 * 10**9)

    chain = unwrapped(run("75s", text + LOSS, status=1))
    assert "let the offsets of group g expire" in chain and "offset had expired" in chain


def test_a_pipeline_begins_anew_when_its_offsets_expire(run):
    text = EXPIRING_OFFSETS + TWO_TOPICS + f'pipeline = [{{ {AWAY}, to = "out" }}]\n'
    assert "given to a group again" in run("75s", text).stdout
    assert failures(run("75s", text + 'checks.forbid = ["redelivered"]', "--json", status=1)) == {
        "redelivered"
    }


def test_the_generations_of_a_group_begin_again_when_it_has_expired(run, tmp_path):
    text = EXPIRING_OFFSETS + TOPIC + f"group = [{{ {AWAY}, count = 3 }}]\n"
    run("75s", text, '--set=group[0].stay=["2s", "6s"]', "--history=h.jsonl")
    assert "zombie-commit" in check_edited(tmp_path, 1, generations_restart=False)


def test_a_retry_is_written_again_when_its_producer_id_has_expired(run, tmp_path):
    text = """cluster.config."producer.id.expiration.ms" = 1000
    cluster.config."log.retention.check.interval.ms" = 200
    producer = [{ name = "w", request_timeout = "3s", delivery_timeout = "20s" }]
    fault = [{ at = "1s", kind = "hold_response", request = "Produce", node = "w-0", for = "4s" }]
    """
    said = run("6s", text + TOPIC + READER, "--history=h.jsonl").stdout
    assert re.match(r"valid: .* written twice", said)
    assert "sequence-repeated" in check_edited(tmp_path, 1, producer_expiration=10 * 10**9)

    chain = unwrapped(run("6s", text + TOPIC + 'checks.forbid = ["duplicate"]', status=1))
    assert "producer.id.expiration.ms" in chain


IDLE_ID = 'cluster.config."transactional.id.expiration.ms" = {}\n'.format
LAST_FAILED_TRANSACTION = """import json, sys
events = map(json.loads, sys.stdin)
failed = [it["op"] for it in events if it.get("f") == "txn" and it["type"] in ("fail", "info")]
print(*(f"op {op} was not committed" for op in failed[-1:]), end="")
"""


@pytest.mark.ci
def test_the_chain_of_a_failed_transaction_names_the_expiry_of_its_id(run):
    text = TOPIC + 'producer = [{ name = "w", count = 3, transactional = true, every = "2s" }]\n'
    assert run("7s", text + IDLE_ID(1000)).stdout.startswith("valid")

    command = json.dumps([sys.executable, "-c", LAST_FAILED_TRANSACTION])
    text += f'property = [{{ name = "commits", command = {command} }}]\n'
    chain = unwrapped(run("7s", text + IDLE_ID(1000), status=1))
    (client,) = re.findall(r"(w-\d) (?:aborted|left in doubt) the transaction", chain)
    expiry = f"id {client} expire after 1000 idle ms (transactional.id.expiration.ms)"
    assert expiry in chain

    on_purpose = run("7s", text + IDLE_ID(3000), "--set=producer[0].abort='1/2'", status=1)
    assert "expire" not in on_purpose.stdout


def test_the_chain_of_a_stall_names_the_expiry_of_a_transactional_id(run):
    text = TWO_TOPICS + WRITER + 'pipeline = [{ name = "p", to = "out" }]\n' + IDLE_ID(1)
    chain = unwrapped(run("1s", text + 'liveness.bound = "3s"', status=3))
    assert "(transactional.id.expiration.ms)" in chain


OLD_TIMESTAMPS = """cluster.config."log.retention.check.interval.ms" = 2000
topic = [{ name = "t", config = { "retention.ms" = 86400000, "segment.bytes" = 2048 } }]
producer = [{ name = "w", from = "200ms", every = "100ms", sends = 30 }]
fault = [{ at = "0s", kind = "clock_step", node = "w-0", by = "-48h" }]
"""


@pytest.mark.parametrize(("like", "duration"), [("faultline", "310s"), ("kafka-4", "10s")])
def test_records_expire_by_their_timestamps(run, tmp_path, like, duration):
    text = f'like = "{like}"\n{OLD_TIMESTAMPS}checks.min_deletions = 1\n'
    run(duration, text, "--history=h.jsonl")
    faultline("check", tmp_path / "h.jsonl")

    saved = (tmp_path / "h.jsonl").read_text()
    (tmp_path / "young.jsonl").write_text(re.sub(r'"timestamp":-\d+', '"timestamp":1', saved))
    assert "deleted-early" in faultline("check", tmp_path / "young.jsonl", status=1).stdout


def test_the_chain_names_the_retention_that_took_a_record_from_a_group(run):
    text = f'like = "kafka-4"\n{OLD_TIMESTAMPS}{LOSS}'
    text += 'group = [{ name = "g", reset = "earliest" }]'
    assert "expire, by the topic's retention" in unwrapped(run("10s", text, status=1))


# --- the choices of clients ---


def test_a_member_that_resets_to_the_end_has_chosen_to_skip(run, tmp_path):
    text = (
        TWO_TOPICS
        + WRITER
        + """action = [{ at = "1s", do = "delete_records", partition = "t-0" }]
    pipeline = [{ name = "p", to = "out", reset = "latest", abort = "0", every = "600ms", batch = 500 }]
    """
    )
    assert run("4s", text, "--history=h.jsonl").stdout.startswith("valid, with loss")
    said = check_edited(tmp_path, 1, resets=[])
    assert "poll-skip" in said and "never-processed" in said


def test_a_send_that_has_timed_out_may_land_late(run, tmp_path):
    text = """[[producer]]
    name = "w"
    keys = 1
    idempotent = false
    retries = 0
    request_timeout = "200ms"
    [[fault]]
    at = "1s"
    kind = "hold_request"
    request = "Produce"
    node = "w-0"
    for = "2s"
    """
    run("4s", TOPIC + text, "--history=h.jsonl")
    assert "key-reordered" in check_edited(tmp_path, 1, unfenced_processes=[])


def test_the_codecs_of_a_producer_are_no_reordering(run):
    text = """cluster.brokers = 3
    producer = [{ name = "w", in_flight = 5, every = "5ms", codecs = ["gzip", "lz4"] }]
    fault = [{ at = "1s", kind = "stop", node = "leader of t-0" }]
    """
    assert " 0 reordered" in run("2s", TOPIC + text, "--seed=2").stdout


# --- size ---


def topics(count):
    return "topic = [" + ", ".join(f'{{ name = "{i:t<60}" }}' for i in range(count)) + "]\n"


SHORT_BOUND = 'liveness.bound = "2s"\n'
BACKLOG = 'producer = [{ name = "w", value_bytes = 8, batch = 1, rate = 400 }]\n'
OWN_WORK = {
    "final reads": 'topic = [{ name = "t", partitions = 64 }]\n' + WRITER + READER,
    "final reads with long polls": 'topic = [{ name = "t", partitions = 12 }]\n' + WRITER,
    "reads of a majority": 'topic = [{ name = "t", partitions = 12 }]\ncluster.brokers = 3\n'
    + 'liveness.core = "majority"\n'
    + WRITER,
    "set-up": topics(40) + 'producer = [{ name = "w" }]\nnetwork.latency = "40ms"\n',
    "a group's backlog": 'topic = [{ name = "t", config."segment.bytes" = 256 }]\n'
    + BACKLOG
    + 'group = [{ name = "g", batch = 1, every = "500ms" }]\n',
}


@pytest.mark.parametrize("name", OWN_WORK)
def test_the_work_of_the_harness_uses_up_no_bound(run, name):
    assert run("1s", SHORT_BOUND + OWN_WORK[name]).stdout.startswith("valid")


def test_one_partition_of_many_that_takes_no_write_is_still_a_stall(run):
    text = SHORT_BOUND + 'producer = [{ name = "w", topics = ["t"] }]\n'
    text += 'topic = [{ name = "t", partitions = 64 },\n'
    text += '{ name = "z", config."message.timestamp.before.max.ms" = 0 }]\nnetwork.latency = "2ms"'
    assert "64 partitions had taken a write" in unwrapped(run("1s", text, status=3))


@pytest.mark.parametrize(
    "keys",
    [
        'value_bytes = "4MiB", sends = 2',
        'value_bytes = "16MiB", batch = 1, sends = 1, in_flight = 2, topics = ["t"]',
        'batch = 10000, value_bytes = 200, sends = 1, transactional = true, topics = ["u"]',
        'value_bytes = [8, "2MiB"], batch = 1, sends = 8, topics = ["u"]',
    ],
)
def test_large_sends_are_written(run, keys):
    text = 'topic = [{ name = "t", config."max.message.bytes" = 33554432 }, { name = "u" }]\n'
    to_roomy = "" if "topics" in keys else ', topics = ["t"]'
    run("1s", text + f'producer = [{{ name = "w", {keys}{to_roomy} }}]')


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        (["duration=1000h"], ["duration", "8d"]),
        (["duration=100h"], ["producer[0]", "8 GiB", "'duration'"]),
        (["producer[0].batch=10000", "producer[0].value_bytes=1000000"], ["'value_bytes'"]),
        (["producer[0].value_bytes=2MiB"], ["value_bytes", "max.message.bytes"]),
        (
            ["cluster.config.max.decompressed.message.bytes=1", "producer[0].codecs=['lz4']"],
            ["value_bytes", "max.decompressed.message.bytes"],
        ),
        (["consumer[0].every=0s", "consumer[0].max_wait=0s"], ["every", "max_wait"]),
        (
            ["producer[0].every=0s", "producer[0].acks=0", "network.latency=0s"],
            ["every", "latency"],
        ),
        (["chaos.kill.every=1ms", "duration=1h"], ["chaos.kill.every", "'duration'"]),
        ([f"consumer[0].name={'r' * 250}"], ["249"]),
        ([f"name={'s' * 201}"], ["200"]),
        (["topic[0].partitions=9", "cluster.config.max.partitions.per.broker=8"], ["9 replicas"]),
        ([f"topic[0].name={'t' * 250}", "producer[0].topics=[]"], ["249"]),
    ],
)
def test_a_size_that_cannot_work_is_refused_at_once(run, settings, words):
    options = (f"--set={setting}" for setting in settings)
    said = run("1s", TOPIC + WRITER + READER, "--check-only", *options, status=2).stderr
    assert all(word in said for word in words), said


def test_a_transaction_may_meet_the_limit_on_compressed_records(run):
    keys = 'transactional = true, codecs = ["lz4"], value_bytes = [20, 110], batch = 1'
    limit = "--set=cluster.config.max.decompressed.message.bytes=110"
    run("2s", TOPIC + READER + f'producer = [{{ name = "w", {keys} }}]', limit)


def test_zookeeper_replaces_a_lost_disk_with_a_short_tick(run):
    text = """system = "zookeeper"
        ensemble.tick = "20ms"
        liveness.bound = "1s"
        client = [{ workload = "register", every = "100ms" }]
        fault = [{ at = "200ms", kind = "wipe", node = "leader", restart_after = "50ms" }]"""
    run("500ms", text)


def test_the_clients_of_zookeeper_have_a_limit_too(run):
    text = 'system = "zookeeper"\nclient = [{ workload = "register", count = 50, every = "1ms" }]'
    assert "8 GiB" in run("10h", text, "--check-only", status=2).stderr


def test_an_admin_without_a_pause_and_without_work_lets_the_clock_run(run):
    admin = 'admin = [{ name = "a", every = "0s", actions = ["list_offsets"] }]\n'
    run("200ms", TOPIC + WRITER + admin + 'network.latency = "0s"')


def test_a_setting_may_be_a_number_with_a_fraction(run):
    ratio = 'topic = [{{ name = "t", config."min.cleanable.dirty.ratio" = {} }}]\n'.format
    run("100ms", ratio("1e-2") + WRITER)
    assert "1.5" in run("100ms", ratio("1.5") + WRITER, status=2).stderr


def test_a_report_with_long_lists_and_texts_replays(run, tmp_path):
    names = ", ".join(f'"{i:t<60}"' for i in range(70))
    many = ", ".join(['"gzip"'] * 1500).replace(", ", ",\n")
    long_id = "'''" + "x" * 5000
    text = topics(70) + f'consumer = [{{ name = "r", topics = [{names}] }}]\n'
    text += f'fault = [{{ at = "400ms", kind = "wipe", id = "{long_id}" }}]\n'
    text += f'[[producer]]\nname = "w"\ntransactional = true\ncodecs = [{many}]\n'
    first = run("500ms", SHORT_BOUND + text, "--out=out", status=1)
    report = next(tmp_path.glob("out/*/report.html"))
    again = faultline("run", report, "--no-shrink", status=1, cwd=tmp_path)
    assert again.stdout.split("\n")[0] == first.stdout.split("\n")[0]


@pytest.mark.parametrize(
    "before", ["", '# "\n', "a = '''\n\"'''\n", 'a = "\\""\n', 'a = """"b""""\n']
)
def test_a_key_cannot_nest_deeply_enough_to_overflow_the_stack(run, before):
    assert "at most 2048 dots" in run("1s", before + "b." * 100000 + "b = 1", status=2).stderr


@pytest.mark.parametrize("probe, is_named", [("producer_ends", True), ("member_commits", False)])
def test_a_family_of_chaos_that_never_fires_is_named(run, probe, is_named):
    chaos = f"""group = [{{ name = "g" }}]
        chaos.slow_disk.every = "300ms"
        [chaos.pause]
        for = "9ms"
        every = "200ms"
        node = "subject"
        when = '{probe}'"""
    line = run("2s", TOPIC + WRITER + chaos).stdout.split("\n")[0]
    assert (f"no pause of [chaos] was injected at '{probe}'" in line) == is_named
