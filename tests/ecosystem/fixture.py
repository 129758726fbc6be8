"""The fixture of one ecosystem test: the cluster, the test's programs, its topics, and the kills
during the test.

A test is a function that takes a Fixture and returns its evidence in a few words, or raises Failed.
Records are written and read back with kcat, so that no verdict rests on Faultline's own client.
"""

import collections
import contextlib
import itertools
import json
import os
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from bench.versus.clusters import NODES, Failed, run, wait_for
from bench.versus.java import BUILD
from ecosystem.process import TIMEOUT_SECONDS, Process

HOME = BUILD / "ecosystem"
SECONDS_BETWEEN_KILLS = 4
# A new coordinator begins all sessions anew. Without a longer rest a group would never get rid of a
# member that was killed.
SECONDS_BETWEEN_ROUNDS = 30


class Unavailable(Exception):
    """The program of a test cannot be fetched or built, which says nothing about the broker."""


def prepare(*command):
    """Runs a step of fetching or building the program of a test."""
    try:
        return run(*command)
    except (Failed, FileNotFoundError) as failure:
        raise Unavailable(" ".join(str(failure).split())) from None


def expect(condition, complaint):
    if not condition:
        raise Failed(complaint)


def expect_exactly_once(written, read):
    written, read = collections.Counter(map(str, written)), collections.Counter(read)
    expect(written, "no record was written")
    lost, surplus = (written - read).total(), (read - written).total()
    expect(
        written == read,
        f"{lost} of {written.total()} records are missing, and {surplus} are too many",
    )


def until(what, condition, *needed):
    """Returns the first true value of `condition`. Fails at once if one of the `needed` processes
    ends."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not (result := condition()):
        for process in needed:
            expect(process.running(), f"{process.out.stem} ended while the test waited for {what}")
        expect(time.monotonic() < deadline, f"waited {TIMEOUT_SECONDS} s for {what}")
        time.sleep(0.5)
    return result


class Fixture:
    def __init__(self, program, cluster, ensemble, folder, scratch):
        """`cluster` and `ensemble` may be None. `scratch` is removed after a test that has
        passed."""
        self.cluster, self.ensemble, self.folder, self.scratch = cluster, ensemble, folder, scratch
        self.program, self.bootstrap = program, cluster and cluster.bootstrap()
        self.kills = self.zookeeper_kills = 0
        self._processes = []

    def close(self):
        for process in self._processes:
            process.kill()

    def start(self, name, *command, **options):
        self._processes.append(
            Process(self.folder / f"{len(self._processes):02}-{name}", command, **options)
        )
        return self._processes[-1]

    def file(self, name, lines):
        (self.folder / name).write_text("".join(f"{line}\n" for line in lines))
        return self.folder / name

    def properties(self, name, settings):
        return self.file(
            f"{name}.properties", (f"{key}={value}" for key, value in settings.items())
        )

    def create(self, *topics, partitions=3, settings=()):
        options = [f"--set={setting}" for setting in ("min.insync.replicas=2", *settings)]
        for topic in topics:
            self.cluster.admin("topic", "create", topic, "--partitions", partitions, *options)
        self.cluster.settle(topics[-1])

    def write(self, topic, values, partition=-1):
        self._kcat(
            "-P",
            "-t",
            topic,
            "-p",
            partition,
            "-X",
            "enable.idempotence=true",
            "-l",
            self.file("input", values),
        )

    def read(self, topic, form="%s", isolation="read_committed"):
        settings = f"-Xisolation.level={isolation}", "-Xfetch.wait.max.ms=10"
        return self._kcat("-C", "-t", topic, "-e", "-q", "-f", form + "\n", *settings).splitlines()

    def count_aborted(self, topic):
        """Of a topic that is no longer written."""
        return len(self.read(topic, isolation="read_uncommitted")) - len(self.read(topic))

    def expect_all_brokers_alive(self):
        for address in self.cluster.addresses.values() if self.cluster else ():
            self.cluster.admin("topic", "list", through=address)

    def expect_all_zookeeper_servers_alive(self):
        for node, process in self.ensemble.processes.items() if self.ensemble else ():
            expect(process.poll() is None, f"ZooKeeper server {node} has ended")

    @contextlib.contextmanager
    def killing_zookeeper_servers(self):
        """Kills the leader again and again, at least three times, and starts it again."""

        def kill_leaders():
            while self.zookeeper_kills < len(NODES) or not enough.is_set():
                time.sleep(SECONDS_BETWEEN_KILLS)
                self.expect_all_zookeeper_servers_alive()
                self.ensemble.kill(leader := self.ensemble.leader())
                self.zookeeper_kills += 1
                self.ensemble.start_again(leader)

        enough = threading.Event()
        with ThreadPoolExecutor() as pool:
            killer = pool.submit(kill_leaders)
            try:
                yield
            finally:
                enough.set()
                killer.result()

    @contextlib.contextmanager
    def killing_brokers(self):
        """Kills the brokers in turn, one at a time, and each at least once. All replicas are in
        sync afterwards."""

        def each_was_killed():
            return self.kills >= len(NODES) or killer.done()

        enough = threading.Event()
        with ThreadPoolExecutor() as pool:
            killer = pool.submit(self._kill_in_turn, enough)
            try:
                yield each_was_killed
                until("a kill of each broker", each_was_killed)
            finally:
                enough.set()
                killer.result()

    def kill_each_broker(self):
        with self.killing_brokers():
            pass

    def _kill_in_turn(self, enough):
        for node in itertools.cycle(NODES):
            if enough.wait(
                SECONDS_BETWEEN_ROUNDS if self.kills and node == NODES[0] else SECONDS_BETWEEN_KILLS
            ):
                return
            # a restart would hide that a broker has crashed by itself
            self.expect_all_brokers_alive()
            os.kill(self.cluster.pids[node], signal.SIGKILL)
            self.kills += 1
            time.sleep(1)
            self.cluster.start_again(node)
            wait_for(
                f"broker {node} to be in sync again", lambda: self._all_in_sync(node), interval=0.5
            )

    def _all_in_sync(self, node):
        topics = json.loads(run("kcat", "-L", "-J", "-b", self.cluster.addresses[node]))["topics"]
        return all(
            len(each["isrs"]) == len(each["replicas"])
            for topic in topics
            for each in topic["partitions"]
        )

    def _kcat(self, *arguments):
        return run(
            "timeout",
            TIMEOUT_SECONDS,
            "kcat",
            *(self.cluster.kcat_options if self.cluster else ()),
            "-b",
            self.bootstrap,
            *arguments,
        )
