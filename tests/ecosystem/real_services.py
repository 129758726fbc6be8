"""Tests services with databases and mock servers under `faultline app`: our examples, Debezium and
the OpenTelemetry Collector."""

import collections
import os
import shutil
import subprocess
import sys
from pathlib import Path
from unittest import mock

from applications import contract, queues, services
from applications.mistakes import app, found_no_failure
from bench.versus.java import KAFKA_VERSION, fetch_jars
from ecosystem.fixture import HOME, Unavailable, expect, prepare
from ecosystem.jvm import LOGGER

PROGRAMS = Path(__file__).resolve().parent / "programs"
DEBEZIUM = (
    f"org.apache.kafka:connect-runtime:{KAFKA_VERSION}",
    "io.debezium:debezium-connector-postgres:3.7.1.Final",
    LOGGER,
)
COLLECTOR_BUILDER = "go.opentelemetry.io/collector/cmd/builder@v0.165.0"

STORE_EXAMPLES = Path(__file__).resolve().parents[2] / "examples/stores"
Store = collections.namedtuple("Store", "packages options mistake")
STORES = {
    "s3": Store(
        ("minio-server", "minio-client"),
        ("--with", "s3://minio/archive", "--writes", "s3:archive/orders/"),
        "commit-before-processing",
    ),
    # Each run starts the server's JVM, so this test has only the faults of bulk requests.
    "opensearch": Store(
        ("opensearch",),
        (
            "--with",
            "opensearch",
            "--writes",
            "opensearch:orders",
            "--faults",
            "lasting-error,refusal",
        ),
        "bulk-item-ignored",
    ),
    "mongodb": Store(
        ("mongodb",), ("--with", "mongodb", "--writes", "mongodb:shop.orders"), "bulk-item-ignored"
    ),
}


def python_for(name, folder):
    """Builds the example. Returns: the Python that has its libraries."""
    if name == "spring-postgres":
        prepare("mvn", "-q", "-B", "-Dmaven.test.skip", "-f", folder, "package")
    if name != "avro":
        return Path(sys.executable)

    python = folder / "venv/bin/python3"
    prepare(sys.executable, "-m", "venv", folder / "venv")
    prepare(python, "-m", "pip", "install", "confluent-kafka[avro]==2.16.2")
    (folder / "orders.jsonl").write_bytes(
        subprocess.check_output([python, "make_orders.py"], cwd=folder)
    )
    return python


def both_versions(name, program, folder):
    """Both have the default options of the search."""
    service = services.copy_to(folder, name)
    fixed = (*service.options, "--", *service.command)
    with mock.patch.dict(
        os.environ, PATH=f"{python_for(name, folder).parent}:{os.environ['PATH']}"
    ):
        return compare_versions(program, folder, (*fixed, service.faulty), fixed, service.mistake)


def both_versions_on_queue(name, program, folder):
    example = queues.QUEUE_EXAMPLES[name]
    if "rabbitmq" in example.fixed and not shutil.which("rabbitmq-server"):
        raise Unavailable("RabbitMQ is missing: sudo apt install rabbitmq-server")
    try:
        example.build_in(folder)
    except (OSError, subprocess.CalledProcessError) as failure:
        raise Unavailable(str(failure)) from None
    return compare_versions(program, folder, example.faulty, example.fixed, example.mistake)


def install_store(name, folder):
    """Returns: a context in which the server is found. Its clients are in `folder`/venv."""
    servers, packages = HOME / f"conda-{name}", STORES[name].packages
    if not (servers / "bin").exists():
        prepare("micromamba", "create", "-y", "-p", servers, "-c", "conda-forge", *packages)
    shutil.copytree(STORE_EXAMPLES, folder, dirs_exist_ok=True)
    prepare(sys.executable, "-m", "venv", folder / "venv")
    prepare(folder / "venv/bin/pip", "install", "-r", folder / "requirements.txt")
    return mock.patch.dict(os.environ, CONDA_PREFIX=str(servers))


def keeps_contract(name, program, folder):
    with install_store(name, folder):
        problem = contract.check(program, folder, name, folder / "venv/bin/python")
    expect(not problem, problem)
    return "the early ack is found and replayed, and the correct program holds"


def both_versions_on_store(name, program, folder):
    store = STORES[name]
    fixed = ("--reads", "orders", *store.options, "--", "venv/bin/python", f"to_{name}.py")
    with install_store(name, folder):
        return compare_versions(program, folder, (*fixed, "--faulty"), fixed, store.mistake)


def compare_versions(program, folder, of_faulty, of_fixed, mistake):
    faulty = app(program, folder, *of_faulty)
    expect(faulty.get("failure", {}).get("mistake") == mistake, faulty["text"])

    # Only another process prepares the servers anew, and so shows whether that is deterministic.
    passed = dict(word.split("=") for word in of_faulty if word.startswith("FAULTY="))
    replay = [program, "run", faulty["failure"]["report"], "--allow-commands"]
    replayed = subprocess.run(
        replay, cwd=folder, env=os.environ | passed, capture_output=True, text=True, timeout=900
    )
    (folder / "faulty.txt").write_text(faulty["text"])  # The replay must not see a new file.
    expect("this run matches the report" in replayed.stdout, replayed.stdout + replayed.stderr)

    correct = app(program, folder, *of_fixed)
    (folder / "correct.txt").write_text(correct["text"])
    expect(correct["status"] == 0 and correct["deterministic"], correct["text"])
    return (
        f"found in {faulty['wall_seconds']:.0f} s; the fix held in {correct['runs']} runs, "
        f"{correct['wall_seconds']:.0f} s"
    )


def debezium(program, folder):
    shutil.copytree(PROGRAMS / "debezium", folder, dirs_exist_ok=True)
    result = app(
        program,
        folder,
        "--with",
        "postgres",
        "--setup",
        "postgres:create table orders (id text primary key)",
        "--reads",
        "postgres:insert into orders values ('{{id}}')",
        "--writes",
        "shop.public.orders",
        "--id",
        "input",
        "--faults",
        "kill,lost-response,server-down",
        "--runs",
        5,
        "--",
        "java",
        "-cp",
        fetch_jars(DEBEZIUM).class_path,
        "org.apache.kafka.connect.cli.ConnectStandalone",
        "worker.properties",
        "connector.properties",
    )

    (folder / "result.txt").write_text(result["text"])
    expect(found_no_failure(result) and result["faults"]["server-down"]["runs"] > 0, result["text"])
    return f"no failure in {result['runs']} runs, {result['wall_seconds']:.0f} s"


def collector(program, folder):
    built = HOME / "collector"
    shutil.copytree(PROGRAMS / "collector", built, dirs_exist_ok=True)
    if not (built / "dist/otelcol").exists():
        prepare(
            "env",
            "-C",
            built,
            "CGO_ENABLED=0",
            "go",
            "run",
            COLLECTOR_BUILDER,
            "--config",
            "builder.yaml",
        )

    arguments = (
        "--with",
        "http://backend:4318",
        "--reads",
        "logs",
        "--writes",
        "backend:POST /v1/logs",
        "--",
        built / "dist/otelcol",
        "--config",
        built / "default.yaml",
    )
    default = app(program, folder, *arguments)
    expect(default.get("failure", {}).get("rule") == "output-lost", default["text"])
    safe = app(
        program,
        folder,
        "--faults",
        "kill,sigterm,lost-response,server-down",
        *arguments,
        "--config",
        built / "safe.yaml",
    )
    expect(safe["status"] == 0, safe["text"])
    return (
        f"the loss is found in {default['wall_seconds']:.0f} s; without the queue it held in "
        f"{safe['runs']} runs"
    )
