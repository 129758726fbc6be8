"""Real brokers on free loopback ports, through `faultline cluster`. They need no privileges."""

import json
import os
import subprocess

from . import program

# The brokers are detached processes. This shell stops them when its input ends, so they also stop
# if pytest is killed. It waits for the cluster's lock, because `down` fails beside another command.
WATCHDOG = 'read -r line; flock "$1/lock" true; exec "$0" cluster down --dir "$1" --timeout 5s'
# By default a new group waits 3 s for more members, which only slows a test down.
NO_REBALANCE_DELAY = "--set=group.initial.rebalance.delay.ms=0"


class Cluster:
    """A cluster that runs inside a `with` block. Its brokers are numbered from 1.

    The keyword arguments are options of `faultline cluster up`. Every method raises FaultlineError
    if its command fails.
    """

    def __init__(self, directory, brokers=3, **options):
        self.directory = os.path.abspath(directory)
        self.bootstrap_servers = None
        self._options = program.flags({"brokers": brokers, **options})
        if brokers:
            self._options.insert(0, NO_REBALANCE_DELAY)  # A later --set overrides it.

    def __enter__(self):
        # `up` would fail too, but the watchdog would then stop the brokers of another test.
        if os.path.exists(os.path.join(self.directory, "cluster.json")):
            raise program.FaultlineError(
                f"{self.directory} has a cluster already. Give each cluster a folder of its own."
            )

        self._watchdog = subprocess.Popen(
            ["/bin/sh", "-c", WATCHDOG, program.path(), self.directory],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        )
        # A child of multiprocessing would keep the shell's input open after the end of pytest.
        os.register_at_fork(after_in_child=self._watchdog.stdin.close)

        try:
            self.bootstrap_servers = self._cluster("up", *self._options).splitlines()[0]
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *exception):
        self._watchdog.communicate(b"\n")
        if self.bootstrap_servers and not os.path.isdir(self.directory):
            raise program.FaultlineError(
                f"The brokers still run, because {self.directory} was removed before their end."
            )

    def kill(self, broker):
        """Ends a broker at once, as a crash would."""
        self._cluster("kill", broker)

    def restart(self, broker):
        """Starts a broker again on its port, and waits until its replicas are in sync."""
        self._cluster("restart", broker)

    def pause(self, broker):
        """Freezes a broker. Its connections stay open."""
        self._cluster("pause", broker)

    def resume(self, broker):
        """Lets a paused broker continue."""
        self._cluster("resume", broker)

    def status(self):
        """Returns: the result of `faultline cluster status --json`."""
        return json.loads(self._cluster("status", "--json"))

    def create_topic(self, topic, **options):
        """The keyword arguments are options of `faultline topic create`."""
        self._topic("create", topic, *program.flags(options))

    def leader(self, topic, partition=0):
        """Returns: the number of the broker that leads the partition."""
        described = json.loads(self._topic("describe", topic, "--json"))
        return described["partitions"][partition]["leader"]

    def _cluster(self, *arguments):
        return program.output_of("cluster", *arguments, "--dir", self.directory)

    def _topic(self, *arguments):
        return program.output_of("topic", *arguments, "-b", self.bootstrap_servers)
