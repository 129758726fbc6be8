"""Measures how long partitions take no write after their leader was killed, or after its machine
fell silent.

Each kill meets new producers, which do not still back off from the kill before, and the broker gets
its partitions back in between. Some kills hit the quorum's leader. For a silent machine, a new
producer starts every 100 ms, and the time runs until all partitions have acknowledged a record of
one.
"""

import contextlib
import os
import random
import signal
import statistics
import subprocess
import sys
import threading
import time
from pathlib import Path

from clusters import NODES, PARTITIONS, wait_for
from confluent_kafka import KafkaException, Producer
from measurements import Measurement

HERE = Path(__file__).resolve().parent
TOPIC = "failover"


class Pulse:
    """A process of pulse.py or Pulse.java, and the acknowledgements that it has reported."""

    def __init__(self, command, cluster):
        self.process = subprocess.Popen(
            [*command, cluster.bootstrap(), TOPIC, str(PARTITIONS)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
        )
        self.acknowledgements = []
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self.process.stdout:
            self.acknowledgements.append(tuple(map(int, line.split())))

    @contextlib.contextmanager
    def producing(self):
        """A new producer for each kill: an old one would still back off from a broker that was
        killed seconds before."""
        self.acknowledgements.clear()
        began = time.monotonic_ns()
        os.write(self.process.stdin.fileno(), b"+")
        self.milliseconds_until_served(range(PARTITIONS), began)
        yield
        os.write(self.process.stdin.fileno(), b"-")

    def milliseconds_until_served(self, partitions, since):
        """From `since` until each of the partitions has acknowledged a record that was sent after
        that."""

        def first(partition):
            return next(
                (
                    at
                    for index, sent, at in self.acknowledgements
                    if index == partition and sent > since
                ),
                None,
            )

        last = max(
            wait_for(f"an acknowledgement of {TOPIC}-{each}", lambda: first(each))
            for each in partitions
        )
        return (last - since) / 1e6

    def close(self):
        self.process.kill()
        self.process.wait()


def choose_victim(cluster, turn):
    """The quorum's leader in the first of three turns, another node in the other two."""
    # so that faults meet the timers of clients and brokers in any phase
    time.sleep(random.uniform(0.1, 1.1))
    leader = cluster.quorum_leader()
    return leader if turn % 3 == 0 else random.choice([node for node in NODES if node != leader])


def kill_once(cluster, pulses, turn):
    """Returns milliseconds by client."""
    leaders = cluster.settle(TOPIC)
    with contextlib.ExitStack() as producers:
        for pulse in pulses.values():
            producers.enter_context(pulse.producing())
        victim = choose_victim(cluster, turn)
        os.kill(cluster.pids[victim], signal.SIGKILL)
        killed = time.monotonic_ns()
        led = [partition for partition, leader in leaders.items() if leader == victim]
        took = {
            client: pulse.milliseconds_until_served(led, killed) for client, pulse in pulses.items()
        }
    cluster.start_again(victim)
    return took


def measure_kills(cluster, kills, jars, progress):
    commands = (
        {"Java client": ["java", "-cp", jars.class_path, HERE / "Pulse.java"]} if jars else {}
    )
    commands["librdkafka"] = [sys.executable, HERE / "pulse.py"]
    samples = []
    with contextlib.ExitStack() as stack:
        pulses = {
            name: stack.enter_context(contextlib.closing(Pulse(command, cluster)))
            for name, command in commands.items()
        }
        for turn in range(kills):
            samples.append(kill_once(cluster, pulses, turn))
            progress(
                f"kill {turn + 1} of {kills}: "
                + ", ".join(f"{name} {ms:.0f} ms" for name, ms in samples[-1].items())
            )
    for client in commands:
        times = [sample[client] for sample in samples]
        yield Measurement(
            f"kill -9 of a leader, {client}, median", statistics.median(times), "ms", at_most=500
        )
        yield Measurement(f"kill -9 of a leader, {client}, maximum", max(times), "ms", at_most=1000)


def try_new_client(bootstrap, successes):
    """Adds the time to `successes` if a new producer has a record acknowledged by every partition
    within a second."""
    producer = Producer({"bootstrap.servers": bootstrap, "log_level": 0})
    errors = []
    with contextlib.suppress(KafkaException):  # no metadata in time
        producer.list_topics(TOPIC, timeout=1)
        for partition in range(PARTITIONS):
            producer.produce(
                TOPIC,
                bytes(100),
                partition=partition,
                on_delivery=lambda error, _: errors.append(error),
            )
        producer.flush(1)
    if errors == [None] * PARTITIONS:
        successes.append(time.monotonic())


def freeze_once(cluster, turn):
    """Returns milliseconds. A new client starts every 100 ms, with the addresses of the other two
    brokers."""
    cluster.settle(TOPIC)
    victim = choose_victim(cluster, turn)
    clients, successes = [], []

    def start_another_client():
        clients.append(
            threading.Thread(
                target=try_new_client, args=(cluster.bootstrap(without=victim), successes)
            )
        )
        clients[-1].start()
        return successes

    os.kill(cluster.pids[victim], signal.SIGSTOP)
    frozen = time.monotonic()
    served = min(
        wait_for(
            f"all partitions to serve without broker {victim}", start_another_client, interval=0.1
        )
    )
    os.kill(cluster.pids[victim], signal.SIGCONT)
    for client in clients:
        client.join()
    return (served - frozen) * 1e3


def measure_freezes(cluster, freezes, progress):
    times = []
    for turn in range(freezes):
        times.append(freeze_once(cluster, turn))
        progress(f"SIGSTOP {turn + 1} of {freezes}: {times[-1]:.0f} ms")
    yield Measurement("machine without power, a new client, median", statistics.median(times), "ms")
    yield Measurement(
        "machine without power, a new client, maximum", max(times), "ms", at_most=3000
    )
