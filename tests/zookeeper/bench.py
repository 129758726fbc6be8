"""Measures three servers of Faultline, and then three of Apache ZooKeeper, under the same loads.
docs/benchmarks.md#zookeeper describes the method.

The three servers share one file system, so one slow fdatasync delays all of them. A disk for each
server has not been measured.
"""

import argparse
import json
import multiprocessing
import signal
import statistics
import sys
import tempfile
import time

from bench.versus.clusters import Failed, wait_for
from bench.versus.measurements import Measurement, table
from bench.versus.java import NoJava
from zookeeper import wire
from zookeeper.ensemble import ZOOKEEPER_VERSION, Ensemble, apache_command, faultline_command

VALUE = bytes(100)
KEYS = 1000
PIPELINED = 100  # requests that are under way on each server
LOAD_SECONDS = 4
KILLS = 9
MEBIBYTE = 1 << 20


def progress(text):
    print(f"{text} ...", file=sys.stderr)


def expect_ok(responses):
    if errors := {response.error for response in responses} - {0}:
        raise Failed(f"requests of the load have failed with {errors}")


def pipeline(sessions, operation, seconds):
    """Returns how many operations were done."""
    bursts = [
        b"".join(wire.frame(operation(f"/key-{key}")) for key in range(first, first + PIPELINED))
        for first in range(0, KEYS, PIPELINED)
    ]
    done, end = 0, time.monotonic() + seconds
    while time.monotonic() < end:
        for session in sessions:
            session.socket.sendall(bursts[done // PIPELINED % len(bursts)])
            done += PIPELINED
        for session in sessions:
            expect_ok([session.receive() for _ in range(PIPELINED)])
    return done


def measure_costs(ensemble, warm_up_seconds):
    time.sleep(2)
    yield Measurement(
        "memory of an idle server",
        ensemble.resident_bytes() / len(ensemble.nodes) / MEBIBYTE,
        "MiB",
    )
    sessions = [ensemble.session(node) for node in ensemble.nodes]
    expect_ok(sessions[0].call_all([wire.create(f"/key-{key}", VALUE) for key in range(KEYS)]))
    for name, operation in (
        ("write", lambda path: wire.set_data(path, VALUE)),
        ("read", wire.read),
    ):
        pipeline(sessions, operation, warm_up_seconds)
        before = ensemble.processor_seconds()
        count = pipeline(sessions, operation, LOAD_SECONDS)
        yield Measurement(
            f"processor time of a {name}, of all servers",
            (ensemble.processor_seconds() - before) / count * 1e6,
            "µs",
        )
    before, times = ensemble.processor_seconds(), []
    while sum(times) < LOAD_SECONDS:
        began = time.monotonic()
        expect_ok([sessions[len(times) % len(sessions)].call(wire.set_data("/key-0", VALUE))])
        times.append(time.monotonic() - began)
    yield Measurement(
        "one write at a time: its processor time",
        (ensemble.processor_seconds() - before) / len(times) * 1e6,
        "µs",
    )
    yield Measurement(
        "one write at a time: its median latency", statistics.median(times) * 1e3, "ms"
    )
    for session in sessions:
        session.drop()


def time_to_next_write(ensemble):
    """The client is on a follower, and connects again at once if that closes its connection."""
    leader = ensemble.leader()
    follower = next(node for node in ensemble.nodes if node != leader)
    session = ensemble.session(follower)
    expect_ok([session.call(wire.set_data("/key-0", VALUE))])
    began = time.monotonic()
    ensemble.kill(leader)
    while True:
        try:
            expect_ok([session.call(wire.set_data("/key-0", VALUE))])
            break
        except OSError:
            session = ensemble.session(follower, session=session.id, password=session.password)
    taken = time.monotonic() - began
    session.call((wire.CLOSE, b""))
    ensemble.start_again(leader)
    time.sleep(0.5)
    return taken


def probe_latency(address, stop, longest):
    """A process of its own writes and reads, one request at a time."""
    with wire.Session(address) as session:
        while not stop.is_set():
            for operation in (wire.set_data("/key-0", VALUE), wire.read("/key-0")):
                began = time.monotonic()
                session.call(operation)
                longest.value = max(longest.value, time.monotonic() - began)


def longest_wait(ensemble, work):
    stop, longest = multiprocessing.Event(), multiprocessing.Value("d")
    probe = multiprocessing.Process(
        target=probe_latency, args=(ensemble.addresses[ensemble.leader()], stop, longest)
    )
    probe.start()
    try:
        work()
    finally:
        stop.set()
        probe.join()
    return longest.value * 1e3


def measure_large_tree(ensemble, znodes):
    """Of Faultline alone, since it has to know when a snapshot is written."""
    session = ensemble.session(ensemble.leader(), timeout=40_000)
    for parent in range(znodes // 1000):
        children = [wire.create(f"/many-{parent}/znode-{child}", VALUE) for child in range(1000)]
        expect_ok(session.call_all([wire.create(f"/many-{parent}"), wire.multi(*children)]))
    watches = znodes // 10
    for parent in range(watches // 1000):
        expect_ok(
            session.call_all(
                [wire.read(f"/many-{parent}/znode-{child}", watch=True) for child in range(1000)]
            )
        )
    yield Measurement(
        f"{znodes:,} znodes, {watches:,} watches: memory of a server",
        ensemble.resident_bytes() / 3 / MEBIBYTE,
        "MiB",
    )

    def snapshots():
        return [
            max((ensemble.data(node) / "quorum").glob("snapshot-*"), default=None)
            for node in ensemble.nodes
        ]

    def write_until_each_has_a_new_snapshot():
        before = snapshots()
        while any(old == new for old, new in zip(before, snapshots())):
            expect_ok([session.call(wire.set_data("/key-1", bytes(50_000)))])
            time.sleep(0.005)
        time.sleep(1)  # the log and the old snapshot are removed

    write_until_each_has_a_new_snapshot()  # one may have begun before
    yield Measurement(
        "longest wait of a request during the snapshots",
        longest_wait(ensemble, write_until_each_has_a_new_snapshot),
        "ms",
        50,
    )
    yield Measurement(
        "longest wait of a request without a snapshot",
        longest_wait(ensemble, lambda: time.sleep(5)),
        "ms",
    )
    follower = next(node for node in ensemble.nodes if node != ensemble.leader())
    ensemble.kill(follower)
    began = time.monotonic()
    ensemble.launch(follower)
    wait_for(
        "the last znode",
        lambda: ensemble.session(follower).data(f"/many-{znodes // 1000 - 1}/znode-999"),
    )
    yield Measurement("from the start of a server to its first read", time.monotonic() - began, "s")


def measure(name, command, warm_up_seconds, kills, znodes=0):
    with (
        tempfile.TemporaryDirectory(prefix="faultline-") as directory,
        Ensemble(command, directory) as ensemble,
    ):
        progress(f"{name}: memory, writes and reads")
        measurements = list(measure_costs(ensemble, warm_up_seconds))
        progress(f"{name}: {kills} kills of the leader")
        median = statistics.median(time_to_next_write(ensemble) for _ in range(kills))
        measurements.append(
            Measurement("from kill -9 of the leader to the next write", median * 1e3, "ms", 300)
        )
        if znodes:
            progress(f"{name}: {znodes:,} znodes")
            measurements += measure_large_tree(ensemble, znodes)
        return measurements


def main():
    parser = argparse.ArgumentParser(prog="./dev bench zookeeper", description=__doc__)
    parser.add_argument("--program", required=True, help="the build of Faultline to measure")
    parser.add_argument("--alone", action="store_true", help="leave Apache ZooKeeper out")
    parser.add_argument(
        "--znodes",
        type=int,
        default=1_000_000,
        help="of the large tree, in thousands at least; 0 leaves it out",
    )
    parser.add_argument("--json", action="store_true", help="print the measurements as JSON")
    options = parser.parse_args()
    measurements = measure(
        "Faultline", faultline_command(options.program), 1, KILLS, options.znodes // 1000 * 1000
    )
    notes = [
        "Three servers with default settings, values of 100 bytes. Both systems sync a write "
        "before they acknowledge it."
    ]
    try:
        theirs = (
            []
            if options.alone
            else measure(f"Apache ZooKeeper {ZOOKEEPER_VERSION}", apache_command(), 20, 3)
        )
    except NoJava as reason:
        theirs = []
        notes.append(f"Apache ZooKeeper was NOT measured: {reason}.")
    for measurement, other in zip(measurements, theirs):
        measurement.peer = other.value
    for measurement, share in zip(measurements, (5, 3, 3) if theirs else ()):
        measurement.at_most = measurement.peer / share
    if options.json:
        print(
            json.dumps(
                {
                    "name": "zookeeper",
                    "figures": [measurement.to_json() for measurement in measurements],
                    "notes": notes,
                }
            )
        )
    else:
        print(table(measurements, "ZooKeeper"), *notes, sep="\n")


if __name__ == "__main__":
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        # unwinds, so that no server is left behind
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        main()
    except Failed as failure:
        print(f"bench: {failure}", file=sys.stderr)
        sys.exit(5)
