"""A plugin of pytest that points kazoo's tests at servers that run already, instead of those that
its harness would start."""

import os
import types

import kazoo.testing.harness


class RunningServers(list):
    def terminate(self):
        """kazoo calls this after each test class. The fixture stops the servers instead."""


ADDRESSES = os.environ["ZOOKEEPER_SERVERS"].split(",")
SERVERS = RunningServers(
    types.SimpleNamespace(address=address, running=True) for address in ADDRESSES
)
kazoo.testing.harness.get_global_cluster = lambda: SERVERS
