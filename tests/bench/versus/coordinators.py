"""Runs `faultline_bench coordinators` on its own brokers, and then the same loads on three brokers
of Apache Kafka."""

import contextlib
import json
import subprocess
import tempfile

from clusters import Failed, Kafka
from measurements import Measurement
from java import NoJava, fetch_jars

# What the benchmark gives its own brokers. Kafka allows such short times only with lower bounds to
# match.
SETTINGS = (
    "offsets.topic.replication.factor=1",
    "group.consumer.assignment.interval.ms=0",
    "group.consumer.heartbeat.interval.ms=500",
    "group.consumer.min.heartbeat.interval.ms=500",
    "group.consumer.session.timeout.ms=2000",
    "group.consumer.min.session.timeout.ms=2000",
)


def measure(bench, *options):
    done = subprocess.run([bench, "coordinators", "--json", *options], stdout=subprocess.PIPE)
    if done.returncode != 0:
        raise Failed(f"`{' '.join(done.args)}` ended with {done.returncode}")
    return json.loads(done.stdout)


def measurement_of(said):
    at_most = said["at_most_raws"] * said["raw"] if "at_most_raws" in said else said.get("at_most")
    return Measurement(
        said["name"], said["value"], said["unit"], at_most, at_least=said.get("at_least")
    )


def compare(options):
    """Returns measurements and notes."""
    ours = measure(options.bench)
    measurements = {each["name"]: measurement_of(each) for each in ours["figures"]}
    if options.alone:
        return measurements.values(), ours["notes"]
    try:
        jars = fetch_jars()
    except NoJava as reason:
        return measurements.values(), ours["notes"] + [f"Apache Kafka was NOT measured: {reason}."]
    with (
        tempfile.TemporaryDirectory(prefix="faultline-", dir="/dev/shm") as directory,
        contextlib.closing(Kafka(options.program, directory, jars, SETTINGS)) as kafka,
    ):
        kafka.start()
        kafka.wait_until_all_respond()
        for each in measure(options.bench, "--bootstrap", kafka.addresses[1])["figures"]:
            measurements[each["name"]].peer = each["value"]
    return measurements.values(), ours["notes"] + [
        f"Apache Kafka {jars.version}: three brokers with all logs in memory, one replica of the "
        "offsets, "
        "10 s of warm-up a load."
    ]
