"""Installs the client programs of the hunt into build/clients, and prints the folder that has their
commands."""

import hashlib
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from bench.versus.java import BUILD, KAFKA_VERSION, NoJava, fetch_jars

SOURCES = Path(__file__).resolve().parent
REQUIREMENTS = SOURCES.parent / "interop" / "requirements.txt"
HOME = BUILD / "clients"
COMMANDS = HOME / "bin"


def call(*command, folder=None):
    subprocess.run([str(word) for word in command], cwd=folder, check=True, stdout=sys.stderr)


def librdkafka(folder):
    call(sys.executable, "-m", "venv", folder)
    call(folder / "bin/pip", "install", "--quiet", "--requirement", REQUIREMENTS)
    return [folder / "bin/python", "-B", SOURCES / "librdkafka.py"]


def java(folder):
    jars = fetch_jars(
        (f"org.apache.kafka:kafka-clients:{KAFKA_VERSION}", "org.slf4j:slf4j-simple:1.7.36")
    ).class_path
    call("javac", "-cp", jars, "-d", folder, SOURCES / "java/Client.java")
    return [
        "java",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-XX:-UsePerfData",
        "-Xmx256m",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
        "-cp",
        f"{folder}:{jars}",
        "Client",
    ]


def franz_go(folder):
    shutil.copytree(SOURCES / "franz-go", folder, dirs_exist_ok=True)
    call("go", "mod", "tidy", folder=folder)
    call("go", "build", "-buildvcs=false", "-o", "client", folder=folder)
    return [folder / "client"]


LIBRARIES = {
    "librdkafka": (librdkafka, [REQUIREMENTS]),
    "java": (java, [SOURCES / "java/Client.java"]),
    "franz-go": (franz_go, sorted((SOURCES / "franz-go").iterdir())),
}


def install(name):
    """Does nothing if the command was made from the same sources. Raises OSError,
    CalledProcessError or NoJava."""
    build, inputs = LIBRARIES[name]
    sources = b"".join(file.read_bytes() for file in [Path(__file__), *inputs])
    version = hashlib.sha256(KAFKA_VERSION.encode() + sources).hexdigest()
    command = COMMANDS / f"faultline-client-{name}"
    if command.exists() and version in command.read_text():
        return

    print(f"installing {command.name}", file=sys.stderr)
    command.unlink(missing_ok=True)
    words = build(HOME / name)
    COMMANDS.mkdir(parents=True, exist_ok=True)
    command.write_text(f'#!/bin/sh\n# {version}\nexec {shlex.join(map(str, words))} "$@"\n')
    command.chmod(0o755)


if __name__ == "__main__":
    for library in LIBRARIES:
        try:
            install(library)
        except (OSError, subprocess.CalledProcessError, NoJava) as failure:
            print(f"{library} is not installed: {failure}", file=sys.stderr)
    print(COMMANDS)
