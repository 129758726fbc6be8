"""Tests what an operator sees of a ZooKeeper ensemble: the port of metricsProvider.httpPort, and
the log."""

import re
import signal

from interop.scraping import Scrape, eventually, get
from zookeeper import wire
from zookeeper.case import Case, new_ensemble


class Monitoring(Case):
    def test_metrics_readiness_and_log_follow_a_lost_server_and_a_lost_quorum(self):
        ensemble = new_ensemble(
            self.directory(),
            "metricsProvider.httpHost=127.0.0.1",
            "metricsProvider.httpPort=0",
            "metricsProvider.className="
            "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
        )
        self.addCleanup(ensemble.close)

        def logged(node, pattern):
            return eventually(
                f"{pattern} in the log of {node}", lambda: re.findall(pattern, ensemble.log(node))
            )[-1]

        def port(node):
            return logged(node, r"notice monitor.listening address=(\S+)")

        ensemble.launch(1)
        self.assertEqual(get(port(1), "/health"), (200, "alive\n"))
        self.assertEqual(get(port(1), "/ready"), (503, "the server is starting\n"))
        ensemble.start([2, 3])
        for node in ensemble.nodes:
            eventually("readiness", lambda: get(port(node), "/ready")[0] == 200)
        self.assertNotIn("metricsProvider", ensemble.log(1))
        leader = ensemble.leader()
        first, second = set(ensemble.nodes) - {leader}
        eventually("both followers", lambda: Scrape(port(leader)).values("synced_followers") == [2])
        seen, words = Scrape(port(leader)), ensemble.monitor(leader)
        for name in ("znode_count", "watch_count", "approximate_data_size", "quorum_size"):
            self.assertEqual(seen.values(name), [float(words[f"zk_{name}"])])
        self.assertEqual(seen.values("faultline_zookeeper_state", state="leader"), [1])
        logged(first, f"notice quorum.leader_elected leader={leader} ")
        ensemble.processes[second].send_signal(signal.SIGHUP)
        logged(second, "notice node.signal_ignored signal=SIGHUP ")

        ensemble.kill(first)
        logged(leader, f"warning quorum.node_unreachable node={first} ")
        ensemble.start([first])
        logged(leader, f"notice quorum.node_returned node={first} ")

        ensemble.kill(first, leader)
        logged(second, "error quorum.lost .* voters=1,2,3")
        self.assertEqual(get(port(second), "/ready"), (503, "the ensemble has no leader\n"))
        self.assertEqual(Scrape(port(second)).values("faultline_zookeeper_leader"), [-1])
        ensemble.start([first])
        logged(second, "notice quorum.regained")

    def test_refused_sessions_and_ephemerals_are_logged_and_counted(self):
        ensemble = self.start(
            "metricsProvider.httpHost=127.0.0.1",
            "metricsProvider.httpPort=0",
            "maxSessions=1",
            "maxEphemeralBytes=4096",
            nodes=(1,),
        )
        port = re.findall(r"monitor.listening address=(\S+)", ensemble.log(1))[-1]
        session = self.session()
        large = wire.create("/" + "x" * 5000, mode=wire.EPHEMERAL)
        self.assertEqual(session.call(large).error, wire.QUOTA_EXCEEDED)
        self.assertRaises(ConnectionError, wire.Session, ensemble.addresses[1])
        seen = Scrape(port)
        self.assertEqual(seen.values("faultline_limit_full", limit="maxSessions"), [1])
        for limit in ("maxSessions", "maxEphemeralBytes"):
            self.assertEqual(seen.values("faultline_limit_refusals_total", limit=limit), [1])
            self.assertIn(f" {limit}=", ensemble.log(1))

        self.succeed(session, (wire.CLOSE, b""))
        self.assertEqual(Scrape(port).values("faultline_limit_full"), [0])

    def test_a_full_server_sends_its_clients_away_unless_all_are_full(self):
        ensemble = self.start("metricsProvider.httpHost=127.0.0.1", "metricsProvider.httpPort=0")
        self.succeed(self.session(), wire.create("/a"), wire.create("/b"))

        def restart(node, reserve_bytes):
            ensemble.kill(node)
            with open(ensemble.directory / f"zoo-{node}.cfg", "a") as settings:
                settings.write(f"disk.reserve.bytes={reserve_bytes}\n")
            ensemble.launch(node)

        def await_state(node, *expected):
            def state():
                port = re.findall(r"monitor.listening address=(\S+)", ensemble.log(node))[-1]
                words = [
                    wire.four_letters(ensemble.addresses[node], word) for word in ("ruok", "isro")
                ]
                return *get(port, "/ready"), *words, *Scrape(port).values("faultline_disk_full")

            eventually(f"{expected} of server {node}", lambda: state() == expected)

        restart(3, 2**50)
        await_state(3, 503, "the disk is full, and other servers have space\n", "imok", "null", 1)
        self.kazoo(3, 1).create("/c")

        for node in (1, 2):
            restart(node, 2**50)
        for node in ensemble.nodes:
            await_state(node, 200, "ready\n", "imok", "ro", 1)
        session = self.session(3)
        self.assertEqual(session.call(wire.create("/d")).error, wire.QUOTA_EXCEEDED)
        self.succeed(session, wire.delete("/a"), wire.read("/b"))

        restart(1, 0)
        await_state(1, 200, "ready\n", "imok", "rw", 0)
        await_state(3, 503, "the disk is full, and other servers have space\n", "imok", "null", 1)
        self.assert_closed(session)
