"""Measures Faultline and then Apache Kafka, at default settings and under the same outside clients.
docs/benchmarks.md describes the method."""

import argparse
import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass

import coordinators
import costs
import failover
import load
import partitions
import shares
import stalls
import start
import threads
from clusters import Failed, Faultline, Kafka
from confluent_kafka import libversion
from measurements import table
from java import NoJava, fetch_jars

INTERNAL_ERROR = 5  # as of faultline_bench


@dataclass
class Plan:
    name: str
    kills: int
    freezes: int
    warm_up_seconds: int  # before each load; a Java virtual machine compiles meanwhile

    def note(self):
        return (
            f"{self.name}: {self.kills} x kill -9, {self.freezes} x SIGSTOP; the first of every "
            "three hit the quorum's leader."
        )

    def progress(self, text):
        print(f"{self.name}: {text}", file=sys.stderr)


def measure(make_cluster, plan, jars):
    with (
        tempfile.TemporaryDirectory(prefix="faultline-") as directory,
        contextlib.closing(make_cluster(directory)) as cluster,
    ):
        plan.progress("start, latency and throughput ...")
        measurements = list(load.measure_start(cluster))
        cluster.create_topic(load.TOPIC)
        measurements += load.measure_latency(cluster, plan.warm_up_seconds)
        measurements += load.measure_throughput(cluster, plan.warm_up_seconds)
        cluster.admin("topic", "delete", load.TOPIC)  # or a broker would recover it after each kill
        cluster.create_topic(failover.TOPIC)
        measurements += failover.measure_freezes(cluster, plan.freezes, plan.progress)
        measurements += failover.measure_kills(cluster, plan.kills, jars, plan.progress)
        return measurements


def compare(options):
    """Returns measurements and notes."""
    ours = Plan("Faultline", options.kills, freezes=min(options.kills, 4), warm_up_seconds=1)
    notes = [f"Brokers have their default settings. librdkafka is {libversion()[0]}.", ours.note()]
    try:
        jars = fetch_jars()
    except NoJava as reason:
        jars = None
        notes.append(f"Apache Kafka and the Java client were NOT measured: {reason}.")
    measurements = measure(lambda directory: Faultline(options.program, directory), ours, jars)
    if jars and not options.alone:
        # Each fault costs Kafka ten seconds or more.
        theirs = Plan(
            f"Apache Kafka {jars.version}",
            min(options.kills, 2),
            freezes=min(options.kills, 2),
            warm_up_seconds=15,
        )
        for measurement, other in zip(
            measurements,
            measure(lambda directory: Kafka(options.program, directory, jars), theirs, jars),
        ):
            measurement.peer = other.value
        notes += [
            theirs.note(),
            "Faultline syncs to the disk before it acknowledges; Apache Kafka does not.",
        ]
    return measurements, notes


def own_benchmark(options):
    """What `faultline_bench cluster` prints."""
    done = subprocess.run(
        [options.bench, "cluster"] + ["--json"] * options.json, stdout=subprocess.PIPE, text=True
    )
    if done.returncode != 0:
        sys.exit(done.returncode)
    return done.stdout


def parse_options():
    parser = argparse.ArgumentParser(prog="./dev bench", description=__doc__)
    parser.add_argument(
        "name",
        choices=[
            "versus",
            "cluster",
            "coordinators",
            "costs",
            "partitions",
            "shares",
            "stalls",
            "start",
            "threads",
        ],
        help="cluster: the measurements of `faultline_bench cluster` first",
    )
    parser.add_argument(
        "--program", default="build/release/cli/faultline", help="the build of Faultline to measure"
    )
    parser.add_argument(
        "--bench",
        default="build/release/tests/bench/faultline_bench",
        help="the program of the benchmarks",
    )
    parser.add_argument("--alone", action="store_true", help="leave Apache Kafka out")
    parser.add_argument("--plain", action="store_true", help="costs: leave TLS, SASL and ACLs out")
    parser.add_argument(
        "--dir", help="partitions, stalls, start, threads: the logs' folder (stalls: /dev/shm)"
    )
    parser.add_argument("--against", metavar="PROGRAM", help="stalls, threads: another build")
    parser.add_argument("--runs", type=int, default=6, help="threads: the runs of each load (6)")
    parser.add_argument("--topics", type=int, default=10_000, help="stalls: how many (10000)")
    parser.add_argument(
        "--kills",
        type=int,
        default=20,
        help="how often a leader is killed (20; one of Kafka at most twice; shares: at most 5)",
    )
    parser.add_argument(
        "--records",
        type=int,
        default=100_000,
        help="shares, threads: the records of one run (100000)",
    )
    parser.add_argument(
        "--gigabytes", type=float, default=10, help="start: the size of the log (10)"
    )
    parser.add_argument("--json", action="store_true", help="print the measurements as JSON")
    options = parser.parse_args()
    for name in ("kills", "records", "runs"):
        if getattr(options, name) < 1:
            parser.error(f"--{name} must be at least 1")
    if options.gigabytes <= 0:
        parser.error("--gigabytes must be above 0")
    if options.topics < stalls.FEW_TOPICS:
        parser.error(f"--topics must be at least {stalls.FEW_TOPICS}")
    options.dir = options.dir or ("/dev/shm" if options.name == "stalls" else tempfile.gettempdir())
    return options


def main():
    options = parse_options()
    os.environ["FAULTLINE"] = options.program  # for faultline_bench
    own = own_benchmark(options) if options.name == "cluster" else None
    if own and not options.json:
        print(own, flush=True)
    benchmarks = {
        "coordinators": coordinators.compare,
        "costs": costs.compare,
        "partitions": partitions.measure,
        "shares": shares.compare,
        "stalls": stalls.measure,
        "start": start.compare,
        "threads": threads.compare,
    }
    measurements, notes = benchmarks.get(options.name, compare)(options)
    if options.json:
        result = json.loads(own) if own else {"name": options.name, "figures": [], "notes": []}
        result["figures"] += [measurement.to_json() for measurement in measurements]
        result["notes"] += notes
        print(json.dumps(result))
    else:
        peer = "other build" if options.name in ("stalls", "threads") else "Apache Kafka"
        print(table(measurements, peer), *notes, sep="\n")


if __name__ == "__main__":
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        # unwinds, so that no broker is left behind
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        main()
    except Failed as failure:
        print(f"bench: {failure}", file=sys.stderr)
        sys.exit(INTERNAL_ERROR)
