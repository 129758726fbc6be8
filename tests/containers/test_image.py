"""The image in place of Kafka's, under Podman: with Compose, with Testcontainers, and alone."""

import contextlib
import itertools
import json
import pathlib
import random
import subprocess
import threading

import pytest

from containers import modules
from containers.engine import IMAGE, engine_with_image
from package.debian_root import wait_for
from support.program import FAULTLINE, ROOT, dev

pytestmark = [pytest.mark.nightly, pytest.mark.serial, pytest.mark.needs("podman", "micromamba")]

COMPOSE = pathlib.Path(__file__).resolve().parent / "compose"
STARTED = "Kafka Server started"
BROKERS = "127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094"


@pytest.fixture(scope="module")
def shared_engine():
    dev("build", "--app", "release", "faultline_packaged")
    with engine_with_image(ROOT / "build/release/packaged/faultline_packaged") as engine:
        yield engine


@pytest.fixture
def engine(shared_engine):
    yield shared_engine
    for name in shared_engine.podman("ps", "--all", "--format={{.Names}}").split():
        print(f"---- {name}\n{shared_engine.log(name)}")
    shared_engine.clear()


def client(engine, *words, port=9092, timeout="60s", **options):
    return engine.run(FAULTLINE, *words, "-b", f"127.0.0.1:{port}", "--timeout", timeout, **options)


def write(engine, value, **options):
    client(engine, "produce", "orders", input=value + "\n", **options)


def read(engine, **options):
    return client(engine, "consume", "orders", "--from=earliest", "-e", **options).split()


def wait_until_started(engine, name="kafka", times=1):
    def has_started():
        assert engine.inspect(name)["State"]["Running"]
        return engine.log(name).count(STARTED) >= times

    wait_for("the start", has_started)


def start(engine, *options):
    engine.podman("run", "--detach", "--name=kafka", *options, IMAGE)
    wait_until_started(engine)


def stop_and_start(engine):
    engine.podman("stop", "kafka")
    assert engine.inspect("kafka")["State"]["ExitCode"] == 0
    engine.podman("start", "kafka")
    wait_until_started(engine, times=2)


def test_it_runs_as_an_ordinary_user_and_stops_cleanly(engine):
    start(engine, "-p9092:9092")
    assert engine.podman("exec", "kafka", "stat", "--format=%u", "/proc/1") == "1000"
    write(engine, "hello")
    stop_and_start(engine)
    assert read(engine) == ["hello"]


def test_spotifys_variables_give_the_address(engine):
    start(engine, "-eADVERTISED_HOST=127.0.0.1", "-eADVERTISED_PORT=7000", "-p7000:9092")
    write(engine, "hello", port=7000)


def test_a_mounted_file_is_read(engine, tmp_path):
    file = tmp_path / "server.properties"
    file.write_text("node.id=7\n")
    start(engine, f"--volume={file}:/mnt/shared/config/server.properties")
    assert "[KafkaServer id=7] started" in engine.log("kafka")


def test_three_voters_get_their_topic_and_one_comes_back_empty(engine):
    engine.compose_up(COMPOSE / "voters.yaml")
    assert engine.podman("wait", "test-topics-1") == "0"
    write(engine, "hello")
    engine.compose_up(COMPOSE / "voters.yaml", "--force-recreate", "--renew-anon-volumes", "one")
    wait_until_started(engine, "test-one-1")
    assert read(engine) == ["hello"]


@pytest.mark.parametrize("name", ["zookeeper", "wurstmeister"])
def test_it_stands_for_zookeeper_too(engine, name):
    engine.compose_up(COMPOSE / f"{name}.yaml")
    write(engine, "hello")
    assert read(engine) == ["hello"]


@contextlib.contextmanager
def numbers_written(engine):
    """Writes numbers to `orders` with acks=all, and yields the set of the acknowledged ones."""
    acknowledged, stop = set(), threading.Event()

    def write_all():
        produce = FAULTLINE, "produce", "orders", "-b", BROKERS, "--timeout", "5s"
        for number in map(str, itertools.count()):
            done = subprocess.run([*engine.enter, *produce], input=number, text=True)
            if done.returncode == 0:
                acknowledged.add(number)
            if stop.wait(0.1):
                return

    writer = threading.Thread(target=write_all)
    writer.start()
    try:
        yield acknowledged
    finally:
        stop.set()
        writer.join()


@pytest.mark.parametrize("seed", range(10))
@pytest.mark.parametrize("name", ["three-with-zookeeper", "voters"])
def test_containers_are_made_again_in_any_order(engine, name, seed):
    """A subset keeps its volumes, or a single container loses its own."""
    choices, brokers = random.Random(seed), ["one", "two", "three"]
    zookeeper = ["coordinator"] if "zookeeper" in name else []

    def up(*words):
        engine.compose_up(COMPOSE / f"{name}.yaml", "--no-deps", *words)
        for broker in brokers:
            wait_until_started(engine, f"test-{broker}-1")

    up(*brokers, *zookeeper)
    safe = "--replication-factor=3", "--set=min.insync.replicas=2"
    client(engine, "topic", "create", "orders", *safe)
    with numbers_written(engine) as acknowledged:
        for _ in range(4):
            if choices.random() < 0.5:
                services = brokers + zookeeper
                up("--force-recreate", *choices.sample(services, choices.randint(1, len(services))))
            else:
                up("--force-recreate", "--renew-anon-volumes", choices.choice(brokers))

    health = FAULTLINE, "health", "-b", BROKERS
    wait_for("health", lambda: "healthy: brokers 3" in engine.run(*health, status=None))
    assert acknowledged and acknowledged <= set(read(engine))


def test_records_are_in_the_volume_that_the_file_mounts(engine):
    engine.compose_up(COMPOSE / "bitnami.yaml")
    write(engine, "hello")
    engine.compose_up(COMPOSE / "bitnami.yaml", "--force-recreate", "--renew-anon-volumes")
    assert read(engine) == ["hello"]


def test_three_brokers_in_one_container_take_each_fault(engine):
    def cluster(*words):
        return engine.podman("exec", "kafka", "faultline", "cluster", *words)

    start(engine, "-eFAULTLINE_BROKERS=3", "-p9092-9094:9092-9094")
    write(engine, "a")
    cluster("kill", 1)
    write(engine, "b", port=9093)
    cluster("restart", 1)
    for fault in (("partition", 3), ("delay", 3, "2s")):
        cluster(*fault, "--peer=clients")
        client(engine, "topic", "list", port=9094, timeout="1s", status=6)
        cluster("heal")
        client(engine, "topic", "list", port=9094)

    cluster("partition", 2)
    stop_and_start(engine)
    assert read(engine, port=9093) == ["a", "b"]
    assert json.loads(cluster("status", "--json"))["faults"] == []


@pytest.mark.parametrize(
    "case",
    [
        "java-apache",
        "java-confluent",
        "python-zookeeper",
        "python-kraft",
        "python-partition",
        "go",
        "node",
    ],
)
def test_testcontainers_passes_a_record(engine, case):
    language, *arguments = case.split("-")
    assert engine.run(*getattr(modules, language)(), *arguments).split()[-1] == "hello"


def test_it_stops_while_its_scripts_still_run(engine):
    engine.podman("run", "--detach", "--name=kafka", "--env=HOSTNAME_COMMAND=sleep 60", IMAGE)
    engine.podman("exec", "kafka", "true")
    engine.podman("stop", "kafka")
    assert engine.inspect("kafka")["State"]["ExitCode"] == 143  # SIGKILL would be 137.
