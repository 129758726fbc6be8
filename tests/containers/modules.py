"""Installs the Kafka module of Testcontainers for each language. Each function returns the command
of a program in programs/, which starts $IMAGE, passes a record, and prints it."""

import os
import pathlib
import shutil
import sys

from bench.versus.java import KAFKA_VERSION, fetch_jars
from containers.engine import conda_programs, made_once
from package.debian_root import run

PROGRAMS = pathlib.Path(__file__).resolve().parent / "programs"


def python():
    packages = ("testcontainers==4.16.0", "packaging", "confluent-kafka")

    def make(folder):
        run(sys.executable, "-m", "venv", folder)
        run(folder / "bin/pip", "install", *packages)

    return made_once("python", packages, make) / "bin/python", PROGRAMS / "record.py"


def node():
    packages = ("@testcontainers/kafka@12.2.0", "kafkajs@2.2.4")
    programs = conda_programs()
    npm = ("env", f"PATH={programs}:{os.environ['PATH']}", "npm", "install", "--ignore-scripts")
    folder = made_once("node", packages, lambda to: run(*npm, "--prefix", to, *packages))
    return "env", f"NODE_PATH={folder}/node_modules", programs / "node", PROGRAMS / "record.js"


def java():
    jars = fetch_jars(
        (
            "org.testcontainers:testcontainers-kafka:2.0.5",
            f"org.apache.kafka:kafka-clients:{KAFKA_VERSION}",
        )
    )
    return "java", "-XX:TieredStopAtLevel=1", "-cp", jars.class_path, PROGRAMS / "PassRecord.java"


def go():
    packages = (
        "github.com/testcontainers/testcontainers-go/modules/kafka@v0.45.0",
        "github.com/segmentio/kafka-go@v0.4.51",
    )
    source = PROGRAMS / "record.go"

    def make(folder):
        folder.mkdir()
        shutil.copy(source, folder)
        for step in (("mod", "init", "record"), ("get", *packages), ("build", "-buildvcs=false")):
            run("env", "CGO_ENABLED=0", "go", *step, cwd=folder)

    return (made_once("go", (packages, source.read_text()), make) / "record",)
