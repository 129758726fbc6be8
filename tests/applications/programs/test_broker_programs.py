"""Tests the harness on brokers that it knows only through Kafka's protocol. Faultline's own binary
acts as such a broker."""

import json
import pathlib
import re
import struct
import tomllib

import pytest

from support.program import FAULTLINE, ROOT, faultline

pytestmark = [pytest.mark.ci, pytest.mark.usefixtures("folder")]

CLIENTS = """
duration = "2s"
topic = [{ name = "orders" }]
producer = [{ name = "writer", every = "100ms" }]
"""
SETTINGS = """
node.id={{number}}
cluster.id=test
process.roles={{roles}}
listeners=PLAINTEXT://{{name}}:9092,CONTROLLER://{{name}}:9093
controller.listener.names=CONTROLLER
controller.quorum.voters={{voters:{number}@{name}:9093}}
{{config}}"""
FAILS_AT_RESTART = "[ -e /tmp/started ] && {{ {}; exit 1; }}; : > /tmp/started"
KILL = 'fault = [{ at = "1s", kind = "kill", restart_after = "100ms" }]\n'


def cluster(brokers=1, before="", options=""):
    """`before` is a shell script that runs before each start of the broker."""
    start = f"exec {FAULTLINE} broker --container --io epoll --data {{{{data}}}}"
    script = f"{before}\n{start} --config {{{{files}}}}/settings {options}"
    return f"""
[cluster]
brokers = {brokers}
program.command = {json.dumps(["bash", "-c", script])}
program.ready.line = " ready on "
program.files.settings = {json.dumps(SETTINGS)}
"""


def saved(text, name="s.toml"):
    pathlib.Path(name).write_text(text)
    return name


def run(status, scenario, *options):
    return faultline("run", scenario, "--no-shrink", "--jobs", 1, *options, status=status)


def text_of(status, text, *options):
    return " ".join(run(status, saved(text), *options).text.split())


# --- the cluster ---


def test_a_broker_may_advertise_its_address():
    address = "$(getent ahostsv4 {{name}} | head -n 1 | cut -d' ' -f1)"
    options = f"--set advertised.listeners=PLAINTEXT://{address}:9092"
    text_of(0, 'like = "kafka-4"' + CLIENTS + cluster(options=options))


def test_the_id_of_a_broker_need_not_be_its_number():
    broker = cluster(3).replace("{{number}}", "{{number+1}}").replace("{number}@", "{number+1}@")
    fault = 'fault = [{ at = "1s", kind = "pause", node = "followers of orders-0", for = "1ms" }]'
    run(0, saved(CLIENTS + fault + broker), "--out", "out")
    (events,) = pathlib.Path().glob("out/*/events.txt")
    assert len(set(re.findall(r"(broker-\d): was paused", events.read_text()))) == 2
    conformance(0, broker, "--only", "offsets")


def test_brokers_that_do_not_list_each_other_have_tested_nothing():
    alone = [str(FAULTLINE), "broker", "--io=epoll", "--data={{data}}", "--listen={{name}}:9092"]
    broker = f"cluster.brokers = 2\ncluster.program.command = {json.dumps(alone)}\n"
    broker += "cluster.program.ready.port = 9092"
    broker += '\ncluster.program.ready.within = "2s"'
    assert "lists 1 of the 2 brokers" in text_of(1, CLIENTS + broker)


@pytest.mark.parametrize("like", ["", 'like = "kafka-4"'])
def test_a_broker_that_takes_no_settings_gets_no_short_sessions(like):
    broker = like + cluster().replace("{{config}}", "")
    assert "short sessions" in run(0, "hunt/kafka-4", "--cluster", saved(broker)).text
    text = conformance(0, broker, "--only=groups", "--only=test_cleanup").stdout
    assert "needs group.min.session.timeout.ms:1" in text and "needs short timers" in text


def test_a_broker_that_gets_conformance_tests_is_told_to_assign_at_once():
    admin = 'admin = [{ name = "tester", actions = ["play_script"], scripts = ["offsets"] }]'
    expects = "grep -qx group.consumer.assignment.interval.ms=0 {{files}}/settings || exit"
    text_of(0, CLIENTS + admin + cluster(before=expects))


def test_topics_are_created_once_all_brokers_have_registered():
    late = cluster(4, before="[ {{number}} = 3 ] && echo ' ready on paper' && sleep 5")
    text_of(0, CLIENTS + late, "--set=topic[0].replication=4", "--set=liveness.bound=8s")


def test_a_server_stands_beside_the_broker_and_gets_faults():
    serves = "import socket\ns = socket.create_server(('', 9000))\nwhile True: s.accept()"
    store = f"""
    fault = [{{ at = "1s", kind = "pause", node = "store-0", for = "200ms" }}]
    program = [{{ name = "store", command = {json.dumps(["python3", "-Sc", serves])}, \
                  ready.port = 9000 }}]"""
    waits = "until (: > /dev/tcp/store-0/9000); do sleep 0.2; done"
    assert "injected 1 pause" in text_of(0, CLIENTS + store + cluster(before=waits))


@pytest.mark.parametrize(
    "role, line",
    [
        ("active controller", r"quorum.leader_changed .* leads=1"),
        ("coordinator of biller", "leads partition=__consumer_offsets-0 epoch=0"),
        ("transaction coordinator of biller-0", "leads partition=__transaction_state-0 epoch=0"),
    ],
)
def test_a_fault_hits_the_broker_that_has_a_role(role, line, folder):
    scenario = f"""
    duration = "3s"
    topic = [{{ name = "orders" }}, {{ name = "invoices" }}]
    producer = [{{ name = "writer", topics = ["orders"], every = "200ms" }}]
    pipeline = [{{ name = "biller", topics = ["orders"], to = "invoices" }}]
    fault = [{{ at = "2s", kind = "kill", node = "{role}", restart_after = "100ms" }}]"""
    options = "--log-level info --set offsets.topic.num.partitions=1"
    options += " --set transaction.state.log.num.partitions=1"
    run(0, saved(scenario + cluster(3, options=options)), "--out", "out")
    starts = [log.read_text().split(" ready on ") for log in folder.glob("out/*/logs/broker-*")]
    (killed,) = [parts for parts in starts if len(parts) == 3]
    assert re.search(line, killed[0] + killed[1])


def test_a_broker_that_cannot_restart_is_given_up_soon_and_its_exception_is_quoted():
    stack = r"echo 'java.lang.Error: orders-0 has no id'; printf '\tat Logs.step%s\n' {1..25}"
    head = 'like = "kafka-4"\nliveness.bound = "5s"\n' + KILL
    broker = cluster(before=FAILS_AT_RESTART.format(stack)) + 'program.ready.within = "5s"'
    result = run(3, saved(head + CLIENTS + broker), "--json")
    (seed,) = result.json["seeds"]
    assert seed["simulated_ns"] < 40e9
    assert "orders-0 has no id" in seed["findings"][0]["text"]


@pytest.mark.parametrize(
    "setting, capability",
    [
        ('bug=["kip-101"]', "this needs the known bugs"),
        ("cluster.secure=true", "this needs certificates and users"),
        ("liveness.core=majority", "this needs a view of the brokers' memory"),
        ('fault=[{at="1s", kind="kill", node="next controller"}]', "the brokers' memory"),
        ('fault=[{at="1s", kind="kill", when="log_truncated"}]', "states its own `probes`"),
    ],
)
def test_a_refusal_names_the_capability_that_the_cluster_lacks(setting, capability):
    assert capability in text_of(2, CLIENTS + cluster(3), "--set", setting)


@pytest.mark.parametrize("like, is_exempt", [("", False), ('like = "kafka-4"', True)])
def test_kafka_may_forget_a_deletion_of_records_at_a_kill(like, is_exempt):
    action = 'action = [{ at = "500ms", do = "delete_records", partition = "orders-0" }]\n'
    run(0, saved(like + CLIENTS + action + KILL + cluster()), "--seeds=2", "--out=out")
    text = pathlib.Path("out/index.html").read_text()
    assert ("deleted records after a crash of Kafka" in text) == is_exempt


def test_the_wipe_of_a_sole_broker_is_a_loss_and_no_outage():
    text = text_of(1, CLIENTS + KILL.replace('"kill"', '"wipe"') + cluster())
    assert "acknowledged records are lost" in text and "no-progress" not in text


# --- --cluster ---

# Each has the anomalies that its clients must see, and settings that shorten it.
SCENARIOS = {
    "groups/commit-before-processing": ({"lost-by-group"}, ["duration=12s"]),
    "replication/acks-1-loss": ({"lost-acks-1"}, ["duration=7s", 'producer[0].every="100ms"']),
    "groups/paused-consumer": (set(), []),
}


@pytest.mark.parametrize("name", SCENARIOS)
def test_our_broker_as_a_program_gets_the_same_verdict_as_in_the_simulator(name):
    expected, settings = SCENARIOS[name]
    options = ["--json", *(f"--set={setting}" for setting in settings)]
    (simulated,) = run(0, name, *options).json["seeds"]
    (program,) = run(0, name, *options, "--cluster", saved(cluster([1, 3]))).json["seeds"]

    def failures(seed):
        return {one["name"] for one in seed["anomalies"] if one["failure"]}

    assert program["server_starts"] > 0
    assert (program["verdict"], failures(program)) == (simulated["verdict"], failures(simulated))
    for seed in (simulated, program):
        assert expected <= {one["name"] for one in seed["anomalies"]}


def test_cluster_says_what_it_leaves_out_and_what_it_cannot_run():
    other = "--cluster", saved('like = "kafka-4"' + cluster(), "other.toml")
    faults = 'fault = [{ at = "1s", kind = "power_loss" }, { at = "1s", kind = "bit_rot" }]'
    text = text_of(0, CLIENTS + faults, *other)
    assert "s runs on other without" in text and "power_loss (now kill), bit_rot" in text
    assert "injected 1 kill" in text

    bounded = CLIENTS + 'checks.produce_p99 = "1us"'
    assert "without its bounds on times" in text_of(0, bounded, *other)

    assert "this needs the known bugs" in run(2, "kip-101", *other).stderr
    assert "needs a [cluster.program]" in run(2, "kip-101", "--cluster", "s.toml").stderr


def test_a_setting_overrides_the_file_of_cluster():
    other = 'like = "kafka-4"\nnetwork.latency = "1ms"' + cluster() + "config.max.partitions = 1"
    settings = "cluster.program.save_data=true", "like=faultline", "network.latency=2ms"
    options = [f"--set={setting}" for setting in (*settings, "cluster.config.max.partitions=50")]
    run(0, saved(CLIENTS + KILL), "--cluster", saved(other, "other.toml"), *options, "--out=out")
    (report,) = pathlib.Path("out").glob("*/scenario.toml")
    used = tomllib.loads(report.read_text())
    assert (report.parent / "data/broker-0").is_dir() and "like" not in used
    assert used["network"]["latency"] == "2ms"


def test_a_hunt_leaves_out_what_kafka_3_does_not_have():
    other = saved('like = "kafka-3"' + cluster(), "other.toml")
    group = 'group = [{ name = "g", protocols = ["consumer"], regex = true }]\n'
    members = saved(CLIENTS + KILL + group, "members.toml")
    words = "--cluster", other, "--runs=1", "--focus", members, "--focus", "shares"
    told = faultline("hunt", *words).stderr
    assert 'members runs on other without the group protocol "consumer"' in told
    assert "Kafka 3 has no share groups" in told


@pytest.mark.parametrize(
    "profile", sorted(ROOT.glob("examples/servers/kafka/profiles/*")), ids=lambda path: path.stem
)
def test_each_profile_for_apache_kafka_fits_release_3_unless_it_has_share_groups(profile):
    kafka = (profile.parent.parent / "cluster.toml").read_text().replace("kafka-4", "kafka-3")
    words = "run", profile, "--cluster", saved(kafka), "--check-only"
    status = 2 if "[[share_group]]" in profile.read_text() else 0
    faultline(*words, status=status, variables={"KAFKA_LIBS": "/usr"})


def without_share_groups():
    # UpdateFeatures, version 0: share.version goes down to level 0.
    request = struct.pack(
        ">hhihbibb13sh?bb", 57, 0, 1, 0, 0, 999, 2, 14, b"share.version", 0, 1, 0, 0
    )
    frame = "".join(f"\\x{byte:02x}" for byte in struct.pack(">i", len(request)) + request)
    first = f"{FAULTLINE} broker --container --io epoll --data {{{{data}}}}"
    first += " --config {{files}}/settings > /dev/null 2>&1 & sleep 2"
    lowers = f"exec 3<> /dev/tcp/{{{{name}}}}/9092; printf '{frame}' >&3; sleep 1; kill $!; wait"
    return cluster(before=f"{first}; {lowers}")


def test_a_request_is_not_used_while_its_feature_is_off():
    text = text_of(1, CLIENTS + 'share_group = [{ name = "workers" }]' + without_share_groups())
    assert "do not offer ShareGroupHeartbeat" in text


def test_a_hunt_gives_up_a_profile_that_the_brokers_refuse():
    broker = saved(cluster(options="--set max.partitions=2"), "other.toml")
    refused = saved(CLIENTS.replace('"orders"', '"orders", partitions = 3') + KILL, "large.toml")
    words = "hunt", "--cluster", broker, "--jobs=1", "--runs=8", "--json", "--focus", refused
    alone = faultline(*words, status=1)
    assert "large gets no more runs: the cluster refuses to create orders" in alone.stderr
    assert alone.json["runs"] == 3
    both = faultline(*words, "--focus", saved(CLIENTS + KILL), status=1)
    assert both.json["untested"] == [
        "large: fault[0] (kill at 1s) had no effect in any run",
        "large: no run proved anything",
    ]
    assert (both.json["runs"], both.json["vacuous"]) == (8, 3)


# --- conformance ---


def conformance(status, broker, *options):
    return faultline("conformance", saved(broker), *options, status=status)


def test_conformance_prints_a_row_for_each_test():
    text = " ".join(conformance(0, cluster(), "--only", "topics").stdout.split())
    assert "passed topics: deletion by name and by id" in text
    assert "skipped topics: assignments of replicas needs brokers=3" in text
    assert "FAILED" not in text and "offsets:" not in text


def test_conformance_runs_the_tests_that_are_written_in_code():
    names = ["test_classic_group", "test_offsets", "test_transaction"]
    result = conformance(0, cluster(), "--json", *(f"--only={name}" for name in names)).json
    assert {one["name"]: one["result"] for one in result["tests"]} == dict.fromkeys(names, "passed")


def test_conformance_has_no_false_alarm_on_the_file_of_the_guide():
    guide = (ROOT / "docs/guides/testing/brokers.md").read_text()
    broker = re.search(r"```toml\n(.*?)```", guide, re.S)[1]
    broker = broker.replace('"faultline"', json.dumps(str(FAULTLINE)))
    for seed in (1, 2, 3):  # The seed decides whether a member stays silent, or does not revoke.
        conformance(0, broker, "--only=test_consumer_group", f"--seed={seed}")
    rows = conformance(0, broker, "--only=cluster", "--json").json["tests"]
    assert {row["result"] for row in rows} == {"passed", "skipped"}


def test_conformance_starts_a_broker_anew_that_a_test_has_broken():
    hangs = "--log-level info > >(sed -u '/conformance-[2-9]/q'; kill -STOP $$) 2>&1"
    result = conformance(1, cluster(options=hangs), "--only=records", "--json")
    rows = [row["result"] for row in result.json["tests"]]
    assert "passed" in rows[rows.index("no verdict") :]
    assert len(set(result.json["findings"])) == len(result.json["findings"])


def test_conformance_fails_if_a_response_is_wrong():
    broker = cluster(options="--set delete.topic.enable=false")
    result = conformance(1, broker, "--only", "topics", "--json").json
    rows = {one["name"]: one for one in result["tests"]}
    assert rows["topics: deletion by name and by id"]["result"] == "failed"
    assert "TOPIC_DELETION_DISABLED" in rows["topics: deletion by name and by id"]["detail"]


@pytest.mark.parametrize(
    "status, broker, name, message",
    [
        (2, cluster(), "topic", "did you mean 'topics'"),
        (2, CLIENTS, "topics", "expected a [cluster.program]"),
        (6, cluster(before="echo no licence; exit 1"), "topics", "no licence"),
    ],
    ids=["unknown name", "no program", "no start"],
)
def test_conformance_says_why_it_has_no_table(status, broker, name, message):
    assert message in conformance(status, broker, "--only", name).text


def test_an_admin_of_a_scenario_runs_each_conformance_test_once():
    actions = '["test_classic_group", "test_offsets", "test_transaction"]'
    admin = f'admin = [{{ name = "tester", actions = {actions}, once = true }}]'
    scenario = 'like = "kafka-4"' + CLIENTS.replace("2s", "10m") + admin + cluster()
    (seed,) = run(0, saved(scenario), "--json").json["seeds"]
    assert seed["simulated_ns"] < 100e9


@pytest.mark.parametrize(
    "reader, config",
    [
        ('start = "latest"', ""),
        ('every = "1500ms", max_bytes = 1', '"retention.ms" = 300, "segment.ms" = 100'),
    ],
)
def test_without_a_final_read_a_record_that_nobody_asked_for_is_not_lost(reader, config):
    text = f"""
duration = "4s"
liveness.bound = "5s"
topic = [{{ name = "orders", partitions = 1, config = {{ {config} }} }}]
producer = [{{ name = "writer", every = "50ms" }}]
consumer = [{{ name = "reader", {reader} }}]
fault = [
  {{ at = "100ms", kind = "kill", node = "reader-0", restart_after = "1s" }},
  {{ at = "3900ms", kind = "kill", node = "broker-0" }},
]"""
    text += cluster(before=FAILS_AT_RESTART.format("echo FATAL"))
    pathlib.Path("s.toml").write_text(text + 'config."log.retention.check.interval.ms" = 100')
    assert "lost-write" not in faultline("run", "s.toml", "--no-shrink", status=3).text


def test_without_a_final_read_the_reader_of_another_topic_excuses_no_loss():
    text = """
duration = "4s"
liveness.bound = "5s"
topic = [{ name = "orders", partitions = 1 }, { name = "clicks", partitions = 1 }]
producer = [{ name = "writer", every = "50ms" }]
consumer = [
  { name = "reader", topics = ["orders"] },
  { name = "other", topics = ["clicks"], start = "latest" },
]
fault = [
  { at = "0s", kind = "kill", node = "reader-0", restart_after = "3s" },
  { at = "300ms", kind = "restore_backup", node = "broker-0", for = "500ms", restart_after = "50ms" },
  { at = "3900ms", kind = "kill", node = "broker-0" },
]"""
    third_start_fails = "echo >> /tmp/starts; [ $(wc -l < /tmp/starts) -lt 3 ] || exit 1"
    assert "lost-write" in text_of(1, text + cluster(before=third_start_fails))
