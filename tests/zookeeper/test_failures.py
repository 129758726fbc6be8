"""Servers are killed, paused, wiped and damaged. No acknowledged write is lost, and sessions and
watches go on."""

import concurrent.futures
import contextlib
import itertools
import queue
import shutil
import signal
import threading

import pytest

from bench.versus.clusters import wait_for
from zookeeper import wire
from zookeeper.case import TIMEOUT, Case

pytestmark = pytest.mark.ci


SMALL_LOG = "snapshotAfterBytes=20000"


class Failures(Case):
    def roles(self):
        """The leader, and then the followers."""
        self.await_voters(3)
        leader = self.ensemble.leader()
        return leader, *(node for node in self.ensemble.nodes if node != leader)

    def snapshots(self, node):
        return list((self.ensemble.data(node) / "quorum").glob("snapshot-*"))

    def call_all(self, node, operations):
        """Repeats them if the connection ends: a server that has fallen behind closes all when it
        gets a snapshot."""

        def attempt():
            with (
                contextlib.suppress(ConnectionError),
                self.ensemble.session(node, timeout=TIMEOUT * 1000) as session,
            ):
                return session.call_all([(wire.SYNC, wire.text("/")), *operations])[1:]

        return wait_for(f"responses of server {node}", attempt)

    def fill(self, node, parent):
        """Writes more than SMALL_LOG allows. Returns the paths."""
        paths = [parent, *(f"{parent}/{number}" for number in range(200))]
        for response in self.call_all(node, [wire.create(path, bytes(500)) for path in paths]):
            self.assertIn(response.error, (0, wire.NODE_EXISTS))
        return paths

    def znodes(self, node, paths):
        """With their data, versions, zxids and times."""
        return [
            (response.error, response.body)
            for response in self.call_all(node, list(map(wire.read, ["/", *paths])))
        ]

    def test_a_standalone_server_does_not_serve_beside_an_ensemble_that_was_founded_without_it(
        self,
    ):
        ensemble = self.prepare()
        ensemble.configure(1, [1])
        ensemble.start([1])
        self.succeed(self.session(), wire.create("/kept", b"data"))
        ensemble.kill(1)
        ensemble.configure(1, ensemble.nodes)
        ensemble.start([2, 3])
        ensemble.launch(1)
        self.assertEqual(ensemble.processes[1].wait(TIMEOUT), 2)
        self.assertIn("has founded another ensemble", ensemble.log(1))

        ensemble.kill(2, 3)
        for node in (2, 3):
            shutil.rmtree(ensemble.data(node))
            ensemble.configure(node, ensemble.nodes)
        ensemble.start([1])
        ensemble.start([2, 3])
        self.assertEqual(self.session(3).data("/kept"), b"data")

    def test_a_client_of_a_follower_writes_through_the_kill_of_the_leader(self):
        ensemble = self.start()
        leader, follower, other = self.roles()
        session, acknowledged, done = self.session(follower), [], threading.Event()
        self.succeed(session, wire.create("/log"), wire.add_watch("/after"))

        def write():
            while not done.is_set():
                acknowledged.extend(
                    session.call_all([wire.create("/log/", mode=wire.SEQUENTIAL)] * 10)
                )

        def await_writes():
            count = len(acknowledged) + 100
            wait_for("writes", lambda: len(acknowledged) >= count or writing.done(), 0.005)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writing = pool.submit(write)
            try:
                await_writes()
                ensemble.kill(leader)
                await_writes()
            finally:
                done.set()
        writing.result()
        # Each write has taken effect once, and in its order.
        names = [f"{number:010}" for number in range(len(acknowledged))]
        self.assertEqual(
            [response.body[4:].decode() for response in acknowledged],
            [f"/log/{name}" for name in names],
        )
        self.succeed(self.session(other), wire.create("/after"))
        self.assertEqual(session.take_events(), [(wire.CREATED, "/after")])
        ensemble.start([leader])
        for node in ensemble.nodes:
            client = self.kazoo(node)
            client.sync("/")
            self.assertEqual(sorted(client.get_children("/log")), names)

    def test_a_session_moves_with_its_ephemerals_and_watches(self):
        ensemble = self.start()
        leader, follower, other = self.roles()
        client, states = self.kazoo(leader, follower), queue.Queue()
        client.add_listener(states.put)
        self.assertTrue(client.Lock("/lock").acquire(timeout=TIMEOUT))
        old = self.session(leader)
        paths = ("/changed", "/deleted", "/parent", "/later")
        seen = self.succeed(
            old, *map(wire.create, paths), wire.create("/mine", mode=wire.EPHEMERAL)
        ).zxid
        ensemble.kill(leader)
        writer = self.session(other)
        self.succeed(
            writer,
            wire.set_data("/changed", b"1"),
            wire.delete("/deleted"),
            wire.create("/parent/child"),
        )

        new = self.session(follower, session=old.id, password=old.password, zxid=seen)
        self.assertEqual((new.id, new.data("/mine")), (old.id, b""))
        self.succeed(
            new,
            wire.set_watches(
                seen,
                data=["/changed", "/deleted", "/later"],
                exist=["/parent/child"],
                children=["/parent"],
                recursive=["/tree"],
            ),
        )
        self.assertCountEqual(
            new.take_events(),
            [
                (wire.DATA_CHANGED, "/changed"),
                (wire.DELETED, "/deleted"),
                (wire.CREATED, "/parent/child"),
                (wire.CHILDREN_CHANGED, "/parent"),
            ],
        )
        self.succeed(
            writer,
            wire.set_data("/changed", b"2"),
            wire.set_data("/later", b"1"),
            wire.create("/tree"),
        )
        self.assertEqual(
            new.take_events(), [(wire.DATA_CHANGED, "/later"), (wire.CREATED, "/tree")]
        )

        self.assertEqual(
            [states.get(timeout=TIMEOUT) for _ in range(2)], ["SUSPENDED", "CONNECTED"]
        )
        self.assertFalse(
            self.kazoo(other).Lock("/lock").acquire(blocking=False), "the lock has survived"
        )

    def test_only_the_password_takes_a_session_over_and_silence_ends_it(self):
        self.start()
        owner, watcher = self.session(1), self.session(3)
        self.succeed(owner, wire.create("/mine", mode=wire.EPHEMERAL))
        for node, password in itertools.product(
            (1, 2), (bytes(16), owner.password[:15], b"", None, watcher.password)
        ):
            self.assertEqual(self.session(node, session=owner.id, password=password).timeout, 0)
        self.succeed(owner, wire.set_data("/mine", b"still"))

        heir = self.session(2, session=owner.id, password=owner.password)
        self.assertRaises(ConnectionError, owner.call, wire.set_data("/mine", b"stale"))
        self.assertEqual((heir.data("/mine"), watcher.data("/mine")), (b"still", b"still"))

        self.succeed(watcher, wire.read("/mine", watch=True))
        self.session(2, session=owner.id, password=owner.password, timeout=1000)
        self.assertEqual(wait_for("the expiry", watcher.take_events), [(wire.DELETED, "/mine")])
        self.assertEqual(self.session(1, session=owner.id, password=owner.password).timeout, 0)

    def test_a_leader_that_was_paused_shows_no_old_data_after_a_sync(self):
        ensemble = self.start()
        leader, follower, _ = self.roles()
        reader, writer = self.session(leader), self.session(follower)
        self.succeed(reader, wire.create("/value", b"old"))
        ensemble.processes[leader].send_signal(signal.SIGSTOP)
        self.succeed(writer, wire.set_data("/value", b"new"))
        reader.socket.sendall(
            wire.frame((wire.SYNC, wire.text("/"))) + wire.frame(wire.read("/value"))
        )
        ensemble.processes[leader].send_signal(signal.SIGCONT)
        self.assertEqual([reader.receive() for _ in range(2)][1].body[4:-68], b"new")

    def test_a_minority_does_not_serve(self):
        ensemble = self.start()
        leader, *followers = self.roles()
        self.succeed(self.session(leader), wire.create("/kept", b"data"))
        ensemble.kill(*followers)
        wait_for(
            "the leader to give up",
            lambda: "not currently" in wire.four_letters(ensemble.addresses[leader], "srvr"),
        )
        self.assertRaises(ConnectionError, wire.Session, ensemble.addresses[leader])
        ensemble.start(followers[:1])
        self.assertEqual(self.session(leader).data("/kept"), b"data")

    def test_all_servers_start_again_from_their_snapshots(self):
        ensemble = self.start(SMALL_LOG)
        self.await_voters(3)
        owner = self.session(1)
        self.succeed(owner, wire.create("/mine", b"data", wire.EPHEMERAL))
        paths = ["/mine", *self.fill(2, "/filled")]
        wait_for("snapshots", lambda: all(map(self.snapshots, ensemble.nodes)))
        self.call_all(1, [wire.delete("/filled/0")])
        before = self.znodes(1, paths)
        ensemble.kill(1, 2, 3)
        ensemble.start()
        self.await_voters(3)
        for node in ensemble.nodes:
            self.assertEqual(self.znodes(node, paths), before)
        resumed = self.session(3, session=owner.id, password=owner.password)
        self.assertEqual(
            resumed.call(wire.create("/filled/", mode=wire.SEQUENTIAL)).body,
            wire.text("/filled/0000000200"),
        )
        self.succeed(resumed, (wire.CLOSE, b""))
        self.assertIsNone(self.session(1).data("/mine"))

    def test_a_wiped_server_becomes_a_voter_again(self):
        ensemble = self.start(SMALL_LOG)
        wiped, follower, _ = self.roles()
        paths = self.fill(follower, "/filled")
        before = self.znodes(follower, paths)
        ensemble.kill(wiped)
        shutil.rmtree(ensemble.data(wiped))
        ensemble.configure(wiped, ensemble.nodes)
        ensemble.start([wiped])
        self.assertEqual(self.znodes(wiped, paths), before)
        wait_for(
            "it to be no observer",
            lambda: ensemble.monitor(ensemble.leader()).get("zk_synced_observers") == "0",
        )
        self.await_voters(3)
        ensemble.kill(follower)
        self.succeed(self.session(wiped), wire.create("/after"))

    def test_a_server_with_a_damaged_file_comes_back(self):
        ensemble = self.start(SMALL_LOG)
        leader, damaged, _ = self.roles()
        for number, pattern in enumerate(("identity", "quorum/log", "quorum/snapshot-*")):
            with self.subTest(pattern):
                paths = self.fill(leader, f"/filled-{number}")
                before = self.znodes(damaged, paths)
                wait_for("a snapshot", lambda: self.snapshots(damaged))
                ensemble.kill(damaged)
                for file in ensemble.data(damaged).glob(pattern):
                    content = bytearray(file.read_bytes())
                    content[len(content) // 2] ^= 0xFF
                    file.write_bytes(content)
                ensemble.start([damaged])
                self.await_voters(3)
                self.assertEqual(self.znodes(damaged, paths), before)
