"""Runs a short hunt with real client libraries. It needs no cluster: the simulator has its own."""

import json
import os
import subprocess

from bench.versus.java import NoJava
from clients import install
from ecosystem.fixture import Unavailable, expect

RUNS = 27


def hunt(program, folder, *options):
    environment = os.environ | {"PATH": f"{install.COMMANDS}:{os.environ['PATH']}"}
    command = [program, "hunt", *options, "--no-reports", "--json", "--out", folder]
    done = subprocess.run(
        [str(word) for word in command], capture_output=True, text=True, env=environment
    )
    expect(done.stdout, done.stderr)
    return json.loads(done.stdout)


def real_clients(program, folder):
    try:
        for library in install.LIBRARIES:
            install.install(library)
    except (OSError, subprocess.CalledProcessError, NoJava) as failure:
        raise Unavailable(str(failure)) from None

    clean = hunt(program, folder / "clean", "--focus", "clients", "--runs", RUNS)
    expect(
        not clean["causes"],
        f"the hunt has found {[cause['sentence'] for cause in clean['causes']]}",
    )
    expect(clean["runs"] == RUNS, f"the hunt has made only {clean['runs']} runs")

    buggy = hunt(
        program,
        folder / "bug",
        "--focus",
        "clients-librdkafka-idempotent",
        "--bug",
        "full-disk-duplicates",
        "--first",
        "--set",
        'checks.tolerate=["gap-after-refusal"]',
    )
    expect(
        [cause["rule"] for cause in buggy["causes"]] == ["output-duplicated"],
        f"the hunt has found {buggy['causes']}",
    )
    return (
        f"no finding in {RUNS} runs; the duplicates of the known bug are found in {buggy['runs']} "
        "runs"
    )
