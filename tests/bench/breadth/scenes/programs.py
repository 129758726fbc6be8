"""The commands that run other people's programs under the supervisor."""

import json
import shlex
import sys

from bench.breadth.rows import Row, Scene, nothing
from support.program import ROOT

# The first is correct, and the second loses records.
APPLICATIONS = ROOT / "tests/applications/labels.py", ROOT / "examples/applications/python/app.py"


def applications(stage):
    for file in APPLICATIONS:
        file.copy_into(stage.folder)
    stage["python"] = shlex.quote(sys.executable)
    stage.write("session", "continue\nquit\n")


def app(name, words, shows, **more):
    common = "--reads orders --faults kill --records {records} --jobs 1 "
    return Row(name, common + words, shows, supervises=True, **more)


def compose_file(stage):
    services = {"kafka": {"image": "apache/kafka:4.4.0"}}
    for name in stage.names("service", stage["services"]):
        variables = {"KAFKA_BOOTSTRAP_SERVERS": "kafka:9092", "NAME": name}
        services[name] = {"build": ".", "command": ["python3", "app.py"], "environment": variables}
    stage.write("compose.yaml", json.dumps({"services": services}, indent=1))
    stage.write("Dockerfile", "FROM python:3.15\nCOPY app.py .\n")
    applications(stage)


def broker_file(stage):
    broker = [str(stage["program"]), "broker", "--io=epoll", "--data={{data}}"]
    command = json.dumps([*broker, "--listen={{name}}:9092"])
    stage.write(
        "broker.toml",
        'like = "kafka-4"\ntopic = [{ name = "orders" }]\nproducer = [{ name = "writer" }]\n'
        f"cluster.program = {{ command = {command}, ready.port = 9092 }}\n",
    )


SCENES = [
    Scene(
        {"records": 30, "partitions": 3},
        applications,
        [
            app(
                "app",
                "--writes labels --partitions {partitions} --runs 2 -- {python} labels.py",
                "^incomplete",
                linear="records partitions",
                status=6,
            )
        ],
        least={"records": 30},
    ),
    Scene(
        {"records": 30},
        applications,
        [
            app(
                "app, failure",
                "--writes invoices -- {python} app.py",
                "never reached",
                linear="records",
                status=1,
                changes=True,
            ),
            Row(
                "debug",
                "app-report --allow-commands",
                "^The run has failed",
                linear="records",
                stdin="session",
                supervises=True,
            ),
        ],
        least={"records": 30},
    ),
    Scene(
        {"services": 10},
        compose_file,
        [Row("init, compose", "--no-watch --print", "service-", linear="services")],
    ),
    Scene(
        {},
        applications,
        [Row("init", "--no-compose --print -- {python} labels.py", "labels", supervises=True)],
    ),
    Scene(
        {},
        broker_file,
        [Row("conformance", "broker.toml --only topics", r"\b[1-9]\d* passed", supervises=True)],
    ),
    Scene({}, nothing, [Row("doctor", "", "ready", supervises=True)]),
]
