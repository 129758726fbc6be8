"""Builds each example of examples/applications in its own folder, and lists what `faultline app`
must find in each."""

import dataclasses
import json
import pathlib
import shutil
import subprocess
import sys

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples"
BILLING = ("--reads", "orders", "--writes", "invoices")


@dataclasses.dataclass
class Example:
    options: tuple
    command: list
    mistake: str  # empty: it has none


def build(folder, *command):
    subprocess.run(
        [str(word) for word in command], cwd=folder, check=True, capture_output=True, text=True
    )


def python(_):
    return Example(BILLING, [sys.executable, EXAMPLES / "applications/python/app.py"], "no-flush")


def c(_):
    """kcat commits what it has printed."""
    command = [
        "kcat",
        "-u",
        "-q",
        "-b",
        "localhost:9092",
        "-X",
        "auto.offset.reset=earliest",
        "-G",
        "printer",
        "orders",
    ]
    return Example(("--reads", "orders", "--writes", "-"), command, "")


def go(folder):
    shutil.copytree(EXAMPLES / "applications/go", folder, dirs_exist_ok=True)
    build(folder, "go", "mod", "tidy")
    build(folder, "go", "build")
    return Example(BILLING, ["./billing"], "acks-not-all")


def node(folder):
    shutil.copytree(EXAMPLES / "applications/node", folder, dirs_exist_ok=True)
    build(folder, "npm", "install", "--ignore-scripts")
    return Example(
        ("--writes", "payments", "--confirms", "confirmed"), ["node", "app.js"], "sequence-reused"
    )


def dotnet(folder):
    sdk = EXAMPLES.parent / "build/dotnet"
    if not sdk.exists():
        build(folder, "micromamba", "create", "-y", "-p", sdk, "-c", "conda-forge", "dotnet-sdk")
    program = sdk / "lib/dotnet/dotnet"
    shutil.copytree(EXAMPLES / "applications/dotnet", folder, dirs_exist_ok=True)
    quietly = ("env", "DOTNET_CLI_TELEMETRY_OPTOUT=1", "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1")
    build(folder, *quietly, program, "build", "-o", "out", "--disable-build-servers")
    options = ("--reads", "orders", "--writes", "-")
    return Example(options, [program, "out/Billing.dll"], "commit-before-processing")


def java_command(folder, project, main):
    build(
        folder,
        "mvn",
        "-q",
        "-f",
        EXAMPLES / project,
        "dependency:copy-dependencies",
        f"-DoutputDirectory={folder / 'jars'}",
    )
    build(folder, "javac", "-cp", "jars/*", "-d", "classes", EXAMPLES / project / f"{main}.java")
    return ["java", "-XX:TieredStopAtLevel=1", "-cp", "classes:jars/*", main]


def java(folder):
    return Example(BILLING, java_command(folder, "applications/java", "App"), "reset-to-latest")


def streams(folder):
    options = (
        "--reads",
        "lines",
        "--writes",
        "counts",
        "--guarantee",
        "last-value",
        "--faults",
        "kill",
    )
    return Example(
        options, [*java_command(folder, "word-count", "WordCount"), "localhost:9092"], ""
    )


def repeating_seeds(program, scenario, seeds):
    """Runs each seed twice. Returns how many gave the same hash both times."""

    def hashes():
        command = [program, "run", scenario, "--seeds", f"1..{seeds}", "--no-shrink", "--json"]
        done = subprocess.run(command, capture_output=True, text=True)
        assert done.stdout, done.stderr
        return [seed["hash"] for seed in json.loads(done.stdout)["seeds"]]

    return sum(first == second for first, second in zip(hashes(), hashes()))
