"""Shared fixtures of the tests: servers, sessions and directories that end with the test."""

import logging
import pathlib
import subprocess
import tempfile
import unittest

from kazoo.client import KazooClient

from bench.versus.clusters import wait_for
from support.program import FAULTLINE
from zookeeper import wire
from zookeeper.ensemble import Ensemble, faultline_command

# In seconds. Only a test that fails waits this long.
TIMEOUT = 60
SETTINGS = (
    "minSessionTimeout=1000",
    "maxSessionTimeout=120000",
    "disk.reserve.bytes=0",
    "znode.container.checkIntervalMs=50",
)

logging.getLogger("kazoo").setLevel(logging.CRITICAL)


def new_ensemble(directory, *settings, has_key=True, **options):
    if has_key:
        key = pathlib.Path(directory, "cluster.key")
        subprocess.run([FAULTLINE, "key", "create", key], check=True, capture_output=True)
        options["key"] = key.read_text()
    return Ensemble(faultline_command(FAULTLINE), directory, (*SETTINGS, *settings), **options)


class Case(unittest.TestCase):
    def directory(self):
        return pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(prefix="faultline-zookeeper-"))
        )

    def prepare(self, *settings, **options):
        """Writes the files of `self.ensemble`, and starts no server."""
        self.ensemble = new_ensemble(self.directory(), *settings, **options)
        self.addCleanup(self.ensemble.close)
        return self.ensemble

    def start(self, *settings, **options):
        self.prepare(*settings, **options).start()
        return self.ensemble

    def session(self, node=1, **options):
        return self.enterContext(
            self.ensemble.session(node, **{"timeout": TIMEOUT * 1000, **options})
        )

    def kazoo(self, *nodes, **options):
        """A client that tries the servers in this order."""
        hosts = ",".join(self.ensemble.addresses[node] for node in nodes or [1])
        client = KazooClient(hosts, timeout=TIMEOUT, randomize_hosts=False, **options)
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        client.start(TIMEOUT)
        return client

    def succeed(self, session, *operations):
        """Returns the last response."""
        responses = session.call_all(operations)
        self.assertEqual([response.error for response in responses], [0] * len(operations))
        return responses[-1]

    def await_voters(self, count):
        """Until the leader has this many voters, and all of them keep up."""

        def has_them():
            metrics = self.ensemble.monitor(self.ensemble.leader())
            return (metrics.get("zk_quorum_size"), metrics.get("zk_synced_followers")) == (
                str(count),
                str(count - 1),
            )

        wait_for(f"{count} voters", has_them)

    def assert_closed(self, session):
        self.assertRaises(ConnectionError, session.call, (wire.PING, b""))
