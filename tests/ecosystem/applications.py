"""Tests runtimes under `faultline app`. These tests need no cluster: the simulator has its own."""

import subprocess

from applications import runtimes
from applications.mistakes import MISTAKES, app, check_mistake
from ecosystem.fixture import Unavailable, expect

SEEDS = 20


def built(runtime, folder):
    try:
        return runtime(folder)
    except (OSError, subprocess.CalledProcessError) as failure:
        raise Unavailable(str(failure)) from None


def count_repeats(program, folder):
    repeats = runtimes.repeating_seeds(program, folder / "app.toml", SEEDS)
    expect(repeats == SEEDS, f"only {repeats} of {SEEDS} seeds repeat")
    return f"{SEEDS} seeds repeat"


def find_mistake(runtime, program, folder):
    example = built(runtime, folder)
    result = app(
        program,
        folder,
        *example.options,
        "--budget",
        "5m",
        "--save",
        "app.toml",
        "--",
        *example.command,
    )
    expect(result.get("failure", {}).get("mistake") == example.mistake, result["text"])
    return f"found in {result['runs']} runs; {count_repeats(program, folder)}"


def outages(program, folder):
    """Debian's Python has confluent-kafka."""
    mistakes = [mistake for mistake in MISTAKES if mistake.kind == "outage"]
    for mistake in mistakes:
        wrong = check_mistake(program, folder, "/usr/bin/python3", mistake)
        expect(not wrong, wrong)
    return f"{len(mistakes)} mistakes are named"


def word_count(program, folder):
    example = built(runtimes.streams, folder)
    options = (*example.options, "--budget", "5m", "--runs", 8)
    held = app(
        program, folder, *options, "--save", "app.toml", "--", *example.command, "exactly_once_v2"
    )
    expect(held["status"] == 0, held["text"])
    caught = app(program, folder, *options, "--", *example.command, "at_least_once")
    expect(
        caught.get("faults", {}).get("kill", {}).get("rule") == "output-wrong-value", caught["text"]
    )
    return f"held through {held['runs']} kills; {count_repeats(program, folder)}"
