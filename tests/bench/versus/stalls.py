"""Looks for work that keeps a broker's clients waiting: administration and failover beside many
topics, TLS handshakes, and thousands of connections.

One thread serves all clients. A small write's wait is measured in the processor time that this
thread uses until the response, which depends little on the machine's other work.
"""

import contextlib
import itertools
import json
import multiprocessing
import re
import resource
import select
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

import plain_requests as requests
from clusters import NODES, PARTITIONS, TIMEOUT_SECONDS, Failed, Faultline, free_addresses, wait_for
from measurements import Measurement
from security import API_VERSIONS, Certificate, call, connect
from single import FaultlineBroker

FEW_TOPICS = 300
TOPICS_PER_REQUEST = 2000
REPEATS = 9  # of each small change
HANDSHAKES = 500
CONNECTIONS = 9000
SETTINGS = (
    "max.connections=1000",  # connections and partitions share the descriptors
    "max.connections.per.ip=1000",
    "metadata.log.max.record.bytes.between.snapshots=500000",
)


def thread_ms(pid):
    """The processor time of the thread that serves the clients."""
    return int(Path(f"/proc/{pid}/task/{pid}/schedstat").read_text().split()[0]) / 1e6


def write_until_killed(address, pid, topic, worst_ms, writes):
    write = requests.small_write(topic)
    with connect(address) as connection:
        while True:
            before = thread_ms(pid)
            if not write(connection):
                raise Failed(f"a write to {topic} was refused")
            worst_ms.value = max(worst_ms.value, thread_ms(pid) - before)
            writes.value += 1
            time.sleep(0.004)


@contextlib.contextmanager
def small_writes(found, during, targets):
    """Writes to each target, which is an address, a process and a topic, while the block runs. Adds
    the worst wait to `found`. The writers are processes, so that the block does not delay them."""
    print(f"{during} ...", file=sys.stderr)
    fork = multiprocessing.get_context("fork")
    shared = [(fork.RawValue("d"), fork.RawValue("q")) for _ in targets]
    writers = [
        fork.Process(target=write_until_killed, args=(*target, *values))
        for target, values in zip(targets, shared)
    ]

    def wait_for_two(writer, writes):
        wanted = writes.value + 2
        wait_for("a small write", lambda: writes.value >= wanted or not writer.is_alive())
        if not writer.is_alive():
            raise Failed(f"a writer has ended: {during}")

    def wait_for_writes():
        for writer, (_, writes) in zip(writers, shared):
            wait_for_two(writer, writes)

    for writer in writers:
        writer.start()
    try:
        wait_for_writes()
        yield
        wait_for_writes()
    finally:
        for writer in writers:
            writer.kill()
            writer.join()
    worst = max(worst_ms.value for worst_ms, _ in shared)
    found.append(Measurement(f"worst wait: {during}", worst, "ms of thread"))


def longest_step(address):
    """Returns milliseconds and a task, or nothing if the program lacks the metric."""
    with urllib.request.urlopen(f"http://{address}/metrics", timeout=TIMEOUT_SECONDS) as response:
        page = response.read().decode()
    seconds = re.search(r"^faultline_longest_step_seconds (\S+)", page, re.MULTILINE)
    task = re.search(r'^faultline_longest_step_info\{task="(.*)"', page, re.MULTILINE)
    return [(float(seconds[1]) * 1e3, task[1])] if seconds else []


class Crowded(Faultline):
    """Three brokers, each with a replica of every topic, and with a topic of its own."""

    def __init__(self, program, directory):
        super().__init__(program, directory, SETTINGS)
        self.topics, self.steps = 0, []

    def start_again(self, node):
        self._command("restart", node, "--timeout", f"{TIMEOUT_SECONDS}s")
        self._find_processes()

    def kill(self, node):
        self._command("kill", node)

    def targets(self, without=None):
        return [
            (self.addresses[node], self.pids[node], f"own-{node}")
            for node in NODES
            if node != without
        ]

    def ask(self, request, *arguments):
        with connect(self.addresses[NODES[0]]) as connection:
            return request(connection, *arguments)

    def grow(self, topics):
        for batch in itertools.batched(range(self.topics, topics), TOPICS_PER_REQUEST):
            turned = {f"topic-{i}": (NODES * 2)[i % len(NODES) :][: len(NODES)] for i in batch}
            self.ask(requests.create_topics, turned)
        self.topics = topics
        self.wait_until_idle()

    def thread_ms(self):
        return sum(map(thread_ms, self.pids.values()))

    def wait_until_idle(self):
        """The small writes alone take each broker up to a tenth of a core."""

        def is_idle():
            before = self.thread_ms()
            time.sleep(1)
            return self.thread_ms() - before < 300

        wait_for("the brokers to be idle", is_idle)

    def note_steps(self):
        for node in json.loads(self._command("status", "--json"))["nodes"]:
            self.steps += longest_step(node["metrics"])


def costs_of_changes(cluster):
    """Returns the median milliseconds of the three threads for each kind of change."""
    costs = {}
    first, second, third = NODES
    with connect(cluster.addresses[first]) as connection:

        def measure(name, request, *arguments):
            before = cluster.thread_ms()
            request(connection, *arguments)
            time.sleep(0.1)
            costs.setdefault(name, []).append(cluster.thread_ms() - before)

        for turn in range(REPEATS):
            topic = f"changed-{turn}"
            measure("a new topic", requests.create_topics, {topic: NODES})
            measure("a setting", requests.set_config, requests.TOPIC, topic, "retention.ms", 10**9)
            requests.reassign(connection, topic, (second, first, third))
            time.sleep(0.1)
            measure("a new leader", requests.elect_preferred, topic)
            measure("a smaller ISR", requests.reassign, topic, (second, first))
            measure("a deletion", requests.delete_topics, [topic])
    return {name: statistics.median(values) for name, values in costs.items()}


def measure_administration(cluster, topics, found):
    cluster.grow(FEW_TOPICS)
    few = costs_of_changes(cluster)
    with small_writes(found, f"creating {topics:,} topics", cluster.targets()):
        cluster.grow(topics)
    time.sleep(2)  # followers need two fetches until they stop naming a partition
    for name, many in costs_of_changes(cluster).items():
        found += [
            Measurement(f"{name} beside {topics:,} topics", many, "ms of threads"),
            Measurement(f"{name}, against {FEW_TOPICS} topics", many / few[name], "times", 2),
        ]

    with small_writes(found, "metadata and metrics of all topics", cluster.targets()):
        cluster.ask(requests.describe_all_topics)
        cluster.note_steps()
    with small_writes(found, "settings of all brokers", cluster.targets()):
        for key, value in (("message.max.bytes", 500_000), ("min.insync.replicas", 2)):
            cluster.ask(requests.set_config, requests.BROKER, "", key, value)
        cluster.wait_until_idle()


@contextlib.contextmanager
def replicated_writes(found, during, cluster):
    """librdkafka writes to partitions of all brokers while the block runs. Adds the longest time
    until an acknowledgement to `found`."""
    script = Path(__file__).with_name("pulse.py")
    command = [sys.executable, script, cluster.bootstrap(), "busy", str(PARTITIONS)]
    with tempfile.NamedTemporaryFile("w") as output:

        def acknowledged():
            lines = Path(output.name).read_text().split("\n")[:-1]
            return [tuple(map(int, line.split())) for line in lines]

        def wait_for_all_partitions():
            now = time.monotonic_ns()
            wait_for(
                "a write to each partition",
                lambda: len({one for one, sent, _ in acknowledged() if sent > now}) == PARTITIONS,
                interval=0.5,
            )

        with subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=output, stderr=subprocess.DEVNULL, bufsize=0
        ) as producer:
            try:
                producer.stdin.write(b"s")
                wait_for_all_partitions()
                began = time.monotonic_ns()
                yield
                wait_for_all_partitions()
            finally:
                producer.kill()
        longest = max(done - sent for _, sent, done in acknowledged() if done > began)
    found.append(Measurement(f"longest delay of a write: {during}", longest / 1e9, "s", 1))


def measure_failover(cluster, found):
    """The active controller is the one that stops, which gives the others the most work."""
    for during, kills in (("a restart", False), ("a kill and a start", True)):
        node = cluster.quorum_leader()
        with (
            small_writes(found, during, cluster.targets(without=node)),
            replicated_writes(found, during, cluster),
        ):
            if kills:
                cluster.kill(node)
                time.sleep(2)
            cluster.start_again(node)
        with small_writes(found, f"elections after {during}", cluster.targets()):
            cluster.ask(requests.elect_preferred)
            cluster.wait_until_idle()
        cluster.note_steps()


def measure_cluster(program, directory, topics, found):
    """Returns the longest steps."""
    with contextlib.closing(Crowded(program, directory)) as cluster:
        cluster.start()
        cluster.create_topic("busy")
        cluster.ask(requests.create_topics, {f"own-{node}": [node] for node in NODES})
        measure_administration(cluster, topics, found)
        measure_failover(cluster, found)
        with small_writes(found, f"deleting {topics:,} topics", cluster.targets()):
            for batch in itertools.batched(range(topics), TOPICS_PER_REQUEST):
                cluster.ask(requests.delete_topics, [f"topic-{i}" for i in batch])
            cluster.wait_until_idle()
        cluster.note_steps()
        return cluster.steps


def shake_hands_at_once(context, connections):
    """Returns how many handshakes the broker has refused, as it does beyond its budget for them."""
    waiting, refused = {}, 0
    for connection in connections:
        connection.setblocking(False)
        secured = context.wrap_socket(
            connection, server_hostname="127.0.0.1", do_handshake_on_connect=False
        )
        waiting[secured.fileno()] = secured
    everyone, ready, poll = list(waiting.values()), list(waiting), select.poll()
    for descriptor in waiting:
        poll.register(descriptor, select.POLLIN)

    while ready:
        for descriptor in ready:
            try:
                waiting[descriptor].do_handshake()
            except ssl.SSLWantReadError:
                continue
            except ssl.SSLEOFError, ConnectionError:
                refused += 1
            del waiting[descriptor]
            poll.unregister(descriptor)
        ready = [one for one, _ in poll.poll(TIMEOUT_SECONDS * 1000)] if waiting else []
    if waiting:
        raise Failed(f"{len(waiting)} handshakes have not ended")
    for secured in everyone:
        secured.close()
    return refused


def measure_connections(program, directory, found):
    """Returns the longest steps."""
    certificate = Certificate(directory)
    (metrics,) = free_addresses(1)
    settings = certificate.settings | {
        "max.connections": CONNECTIONS + 10,
        "max.connections.per.ip": CONNECTIONS + 10,
        "metrics.listener": metrics,
    }
    with contextlib.closing(
        FaultlineBroker(program, directory / "alone", ["SSL"], settings)
    ) as broker:
        broker.admin("topic", "create", "own")
        targets = [(broker.addresses["PLAINTEXT"], broker.pid, "own")]
        with small_writes(found, f"{HANDSHAKES} TLS handshakes", targets):
            refused = shake_hands_at_once(
                ssl.create_default_context(cafile=certificate.path),
                [connect(broker.addresses["SSL"]) for _ in range(HANDSHAKES)],
            )
        found.append(Measurement("refused for max.login.cpu.percent", refused, "handshakes"))
        # The writer starts first, or it would inherit the connections and keep them open.
        with (
            small_writes(found, f"{CONNECTIONS:,} connections", targets),
            contextlib.ExitStack() as held,
        ):
            address = broker.addresses["PLAINTEXT"]
            for connection in [held.enter_context(connect(address)) for _ in range(CONNECTIONS)]:
                call(connection, API_VERSIONS, 0)
            held.close()
            time.sleep(1)
        return longest_step(metrics)


def measure_program(program, options):
    found = []
    with tempfile.TemporaryDirectory(prefix="faultline-", dir=options.dir) as directory:
        steps = measure_cluster(program, directory, options.topics, found)
        steps += measure_connections(program, Path(directory), found)
    return found, max(steps, default=None)


def measure(options):
    """Returns measurements and notes. Those of `options.against` fill the second column."""
    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    found, step = measure_program(options.program, options)
    if options.against:
        for ours, theirs in zip(found, measure_program(options.against, options)[0], strict=True):
            ours.peer = theirs.value

    notes = [f"The brokers keep their logs in {options.dir}."]
    if step:
        found.append(Measurement("the longest step of any broker", step[0], "ms"))
        notes.append(f"The longest step was one of the task '{step[1]}'.")
    return found, notes
