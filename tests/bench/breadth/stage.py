"""What a scene's functions work with: its sizes, a folder, random numbers and the real clusters."""

import contextlib
import json
import os
import random
import shlex
import subprocess

from bench.versus.clusters import Failed

# All groups have one coordinator, and so have all transactions.
BROKER_SETTINGS = (
    "offsets.topic.num.partitions=1",
    "transaction.state.log.num.partitions=1",
    "group.initial.rebalance.delay.ms=0",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS",
)
CLUSTERS = {
    "kafka": ["--brokers=3", *(f"--set={setting}" for setting in BROKER_SETTINGS)],
    "zookeeper": ["--zookeeper=3"],
}


def last_words(output):
    """Returns the first line, which is a verdict, and the last ones, which may be an error."""
    lines = [" ".join(line.split())[:150] for line in output.splitlines() if line.strip()]
    return " | ".join(lines[:1] + lines[1:][-2:])


def run(words, folder, status=0, stdin=""):
    """Returns stdout. With the status None, any status will do. `stdin` names a file."""
    words = list(map(str, words))
    with open(folder / stdin if stdin else os.devnull) as given:
        done = subprocess.run(
            words, cwd=folder, stdin=given, capture_output=True, text=True, check=False
        )
    if status not in (None, done.returncode):
        said = last_words(done.stdout + done.stderr)
        raise Failed(f"`{' '.join(words[1:3])}` ended with {done.returncode}: {said}")
    return done.stdout


class SharedClusters(contextlib.ExitStack):
    """Starts each cluster at its first use, and stops it on exit."""

    def __init__(self, program, folder):
        super().__init__()
        self.program, self.folder, self.addresses = program, folder, {}

    def address_of(self, name):
        if name not in self.addresses:
            command, place = [self.program, "cluster"], ["--dir", name]
            self.callback(run, [*command, "down", *place], self.folder, None)
            up = [*command, "up", *place, *CLUSTERS[name]]
            self.addresses[name] = run(up, self.folder).strip()
        return self.addresses[name]


class Stage(dict):
    """The items are the values of the templates."""

    def __init__(self, sizes, seed, folder, shared):
        super().__init__(sizes, seed=seed, program=shared.program)
        self.folder, self.shared = folder, shared
        self.random = random.Random(seed)
        self.cleanup = contextlib.ExitStack()
        self.cluster_folder = None  # Of the cluster whose servers are measured.

    def use_shared(self, name):
        self["servers"] = self.shared.address_of(name)
        self["cluster"] = self.cluster_folder = self.shared.folder / name

    def cluster_state(self):
        file = self.cluster_folder and self.cluster_folder / "cluster.json"
        return json.loads(file.read_text()) if file and file.exists() else {"nodes": []}

    def server_pids(self):
        state = self.cluster_state()
        return [one["pid"] for one in (*state["nodes"], state.get("proxy")) if one and one["pid"]]

    def words(self, template):
        return shlex.split(template.format_map(self))

    def run(self, template, status=0, stdin=""):
        return run([self["program"], *self.words(template)], self.folder, status, stdin)

    def write(self, name, text):
        (self.folder / name).write_text(text)

    def names(self, prefix, count):
        """Returns distinct names in no order. With one seed, fewer names are the first of more."""
        numbers = random.Random(f"{self['seed']} {prefix}")
        return [f"{prefix}-{numbers.getrandbits(32):08x}-{index}" for index in range(count)]

    def write_lines(self, name, count, size):
        """Writes lines of KEY:VALUE, whose values have `size` bytes."""
        with open(self.folder / name, "w") as file:
            file.writelines(
                f"{key}:{self.random.randbytes(size).hex()[:size]}\n" for key in range(count)
            )
