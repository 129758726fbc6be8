"""An ensemble without a cluster key gives its tree only to the servers of its configuration."""

import json
import subprocess

import pytest

from bench.versus.clusters import wait_for
from support.program import FAULTLINE
from zookeeper import wire
from zookeeper.case import TIMEOUT, Case
from zookeeper.ensemble import SUPER

pytestmark = pytest.mark.ci

SECRET = b"the-secret-value"


class WithoutKey(Case):
    def found(self, *settings, members=(1, 2, 3)):
        """Servers 1 to 3 run. Servers 4 and 5 are observers in the files that have them."""
        ensemble = self.prepare(
            "tickTime=1000", *settings, nodes=range(1, 6), observers=(4, 5), has_key=False
        )
        for node in (1, 2, 3):
            ensemble.configure(node, members)
        ensemble.start([1, 2, 3])
        self.await_voters(3)
        self.succeed(self.session(), wire.create("/private", SECRET))
        return ensemble

    def has(self, node, value):
        files = (path for path in self.ensemble.data(node).rglob("*") if path.is_file())
        return any(value in path.read_bytes() for path in files)

    def assert_refused(self, node, reason, value=SECRET):
        wait_for("a verdict", lambda: reason in self.ensemble.log(node) or self.has(node, value))
        self.assertFalse(self.has(node, value))

    def test_an_observer_that_no_file_names_gets_nothing(self):
        ensemble = self.found(members=(1, 2, 3, 4))
        ensemble.launch(5)
        self.assert_refused(5, "server 5 is not in the configuration")
        ensemble.start([4])
        self.assertEqual(self.session(4).data("/private"), SECRET)

    def test_the_id_of_an_absent_observer_gets_nothing_at_another_address(self):
        ensemble = self.found(members=(1, 2, 3, 4))
        ensemble.lines[4] = ensemble.lines[5].replace("server.5", "server.4")
        ensemble.configure(4, (1, 2, 3, 4))
        ensemble.launch(4)
        self.assert_refused(4, "does not listen at the address")

    def test_reconfig_admits_a_server_and_shuts_it_out_again(self):
        ensemble = self.found("reconfigEnabled=true")
        ensemble.launch(4)
        self.assert_refused(4, "server 4 is not in the configuration")

        client = self.kazoo(1, auth_data=[("digest", SUPER)])
        client.reconfig(ensemble.lines[4], None, None)
        ensemble.await_mode(4)
        self.assertEqual(self.session(4).data("/private"), SECRET)

        client.reconfig(None, "4", None)
        wait_for("server 4 to lose the leader", lambda: ensemble.mode(4) is None)
        client.create("/later", b"a-later-value")
        self.assertFalse(self.has(4, b"a-later-value"))

    def test_strict_health_fails_without_a_key(self):
        ensemble = self.found()
        servers = ",".join(ensemble.addresses[node] for node in (1, 2, 3))

        def health(*options):
            command = [FAULTLINE, "health", "--zookeeper", servers, "--json", *options]
            return subprocess.run(command, capture_output=True, timeout=TIMEOUT, check=False)

        wait_for("a healthy ensemble", lambda: health().returncode == 0)
        strict = health("--strict")
        self.assertEqual(strict.returncode, 1)
        self.assertEqual(
            {risk["id"] for risk in json.loads(strict.stdout)["advice"]}, {"unprotected"}
        )
