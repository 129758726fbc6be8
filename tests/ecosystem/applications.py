"""Tests runtimes under `faultline app`. These tests need no cluster: the simulator has its own."""

import pathlib
import shutil
import subprocess
import sys

from applications import runtimes
from applications.mistakes import MISTAKES, app, check_mistake, found_no_failure
from ecosystem.fixture import Unavailable, expect

SEEDS = 20
STACKS = pathlib.Path(runtimes.__file__).with_name("stacks")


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


def dotnet(program, folder):
    found = find_mistake(runtimes.dotnet, program, folder)
    example = runtimes.dotnet(folder)
    held = app(program, folder, *example.options, "--", *example.command, "fixed")
    expect(held["status"] == 0, held["text"])
    return f"{found}; the fixed program holds through {held['runs']} runs"


def build_early_programs(folder):
    """Each program of applications/stacks gets the libraries of its language's example."""
    shutil.copytree(STACKS, folder, dirs_exist_ok=True)
    shutil.copy(runtimes.EXAMPLES / "applications/go/go.mod", folder)
    runtimes.build(folder, "go", "mod", "tidy")
    runtimes.build(folder, "go", "build", "-o", "early")
    runtimes.node(folder)
    runtimes.java(folder)
    runtimes.build(folder, "javac", "-cp", "jars/*", "-d", "classes", "Early.java")
    return {
        "Go": ["./early"],
        "Node": ["node", "early.js"],
        "Java": ["java", "-cp", "classes:jars/*", "Early"],
    }


def stack_traces(program, folder):
    options = ("--reads", "orders", "--writes", "-", "--faults", "kill", "--runs", 1)
    for language, command in built(build_early_programs, folder).items():
        result = app(program, folder, *options, "--", *command)
        frames = result.get("failure", {}).get("stack", {}).get("frames")
        expect(frames and "too early" in frames[0], f"{language}: {result['text']}")
    return "the commit's line is shown in Go, Node and Java"


def outages(program, folder):
    """The Python of the tests has confluent-kafka."""
    mistakes = [mistake for mistake in MISTAKES if mistake.kind == "outage"]
    for mistake in mistakes:
        wrong = check_mistake(program, folder, sys.executable, mistake)
        expect(not wrong, wrong)
    return f"{len(mistakes)} mistakes are named"


def word_count(program, folder):
    example = built(runtimes.streams, folder)
    options = (*example.options, "--budget", "5m", "--runs", 8)
    held = app(
        program, folder, *options, "--save", "app.toml", "--", *example.command, "exactly_once_v2"
    )
    expect(found_no_failure(held), held["text"])
    caught = app(program, folder, *options, "--", *example.command, "at_least_once")
    expect(
        caught.get("faults", {}).get("kill", {}).get("rule") == "output-wrong-value", caught["text"]
    )
    return f"no failure in {held['runs']} kills; {count_repeats(program, folder)}"
