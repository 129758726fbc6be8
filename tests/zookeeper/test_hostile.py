"""Tests clients that send invalid requests or too many requests. The server refuses them, and a
canary session goes on."""

import contextlib
import random

from bench.versus.clusters import wait_for
from zookeeper import wire
from zookeeper.case import TIMEOUT, Case

FRAME_BYTES_MAX = 0xFFFFF


class Hostile(Case):
    def serve(self, *settings, nodes=(1,)):
        self.address = self.start(*settings, nodes=nodes).addresses[1]
        self.canary = self.session()
        self.succeed(
            self.canary, wire.create("/canary", b"alive", wire.EPHEMERAL), wire.add_watch("/canary")
        )

    def tearDown(self):
        """The canary has its connection, its ephemeral and its watch. The server stops properly,
        and can replay its log."""
        self.succeed(self.canary, wire.set_data("/canary", b"alive"))
        self.assertEqual(self.canary.take_events(), [(wire.DATA_CHANGED, "/canary")])
        self.ensemble.processes[1].terminate()
        self.assertEqual(self.ensemble.processes[1].wait(TIMEOUT), 0, self.ensemble.log(1))
        self.ensemble.start([1])

    def assert_ends_without_response(self, connection, sent):
        with contextlib.suppress(ConnectionError):
            connection.sendall(sent)
            self.assertEqual(connection.recv(1), b"")

    def test_a_frame_of_an_impossible_length_ends_its_connection(self):
        self.serve()
        for sent in (
            wire.ints(-1),
            wire.ints(-(2**31)),
            wire.ints(2**31 - 1),
            wire.ints(FRAME_BYTES_MAX + 1),
            wire.ints(0),
            wire.text(b"short"),
            b"GET / HTTP/1.1\r\n\r\n",
        ):
            with self.subTest(sent):
                self.assert_ends_without_response(
                    self.enterContext(wire.connect(self.address)), sent
                )
                self.assert_ends_without_response(self.session().socket, sent)
        overhead = len(wire.frame(wire.create("/largest"))) - 4
        self.succeed(self.canary, wire.create("/largest", bytes(FRAME_BYTES_MAX - overhead)))

    def test_a_client_from_the_future_gets_no_session(self):
        self.serve()
        self.assertRaises(ConnectionError, wire.Session, self.address, zxid=2**62)
        self.assertEqual(
            [self.session(timeout=timeout).timeout for timeout in (2**31 - 1, -1)], [120_000, 1000]
        )

    def test_a_request_that_lies_about_its_lengths_is_refused(self):
        self.serve()
        session, huge = self.session(), wire.ints(2**31 - 1)
        for operation in (
            (wire.GET_DATA, b""),
            (wire.CREATE, huge),
            (wire.CREATE, wire.text("/a") + wire.text("") + huge),
            (wire.SET_DATA, wire.text("/a") + huge),
            (wire.SET_WATCHES, bytes(8) + huge),
            (wire.MULTI, wire.multi(wire.create("/a"))[1][:-9]),
        ):
            self.assertEqual(session.call(operation).error, wire.MARSHALLING, operation)
        self.assertIsNone(session.data("/a"))
        self.assertEqual(session.call((999, b"")), (1, -1, wire.UNIMPLEMENTED, b""))
        self.assert_closed(session)

    def test_a_bad_path_makes_no_znode(self):
        self.serve()
        session = self.session()
        self.succeed(session, wire.create("/a"))
        for path in (
            "",
            None,
            "a",
            "/a/",
            "/a/.",
            "/a/..",
            "/a/\0",
            "/a/\x1f",
            "/a/\x7f",
            "/a/\ue000",
            "/a/\ufff0",
            b"/a/\xff",
        ):
            self.assertEqual(session.call(wire.create(path)).error, wire.BAD_ARGUMENTS, path)
        for path in ("//a", "/a//b", "/a/../b"):
            self.assertIn(
                session.call(wire.create(path)).error, (wire.BAD_ARGUMENTS, wire.NO_NODE), path
            )
            self.assertEqual(session.call(wire.read(path)).error, wire.NO_NODE, path)
        for path in ("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"):
            self.assertEqual(session.call(wire.delete(path)).error, wire.BAD_ARGUMENTS, path)
        self.assertEqual(session.call(wire.read("/a", code=wire.GET_CHILDREN)).body, wire.texts([]))

    def test_mutated_requests_end_only_their_own_connection(self):
        self.serve()
        writes = (
            wire.create("/f/a", b"data", wire.SEQUENTIAL),
            wire.set_data("/f", b"data"),
            wire.delete("/f/a"),
        )
        models = (
            *writes,
            wire.create("/f"),
            wire.multi(*writes),
            wire.multi(wire.multi(*writes)),
            wire.auth("a:b"),
            wire.create_with_ttl("/f/t", 1),
            wire.multi(wire.read("/f"), code=wire.MULTI_READ),
            wire.add_watch("/f", True),
            wire.set_watches(0, ["/f"], ["/g"], ["/f"], ["/f"], ["/"]),
            (wire.SET_ACL, wire.text("/f") + wire.OPEN + bytes(4)),
        )
        dice = random.Random(1)
        for _ in range(100):
            with self.ensemble.session() as session, contextlib.suppress(ConnectionError):
                operations = []
                for code, fields in dice.choices(models, k=30):
                    mutated = bytearray(fields)
                    mutated[dice.randrange(len(mutated))] = dice.choice(
                        (0, 1, 5, 0x2F, 0x7F, 0x80, 0xFF)
                    )
                    operations.append(
                        (dice.choice(models)[0] if dice.random() < 0.1 else code, mutated)
                    )
                session.call_all(operations)

    def test_a_huge_multi_does_all_or_nothing(self):
        self.serve()
        session = self.session()
        creates = [wire.create(f"/{number}") for number in range(15_000)]
        self.succeed(session, wire.multi(*creates, wire.delete("/missing")))
        self.assertIsNone(session.data("/0"))
        self.succeed(session, wire.multi(*creates))
        self.assertEqual(session.data("/14999"), b"")

    def test_a_multi_read_does_not_multiply_a_large_znode(self):
        self.serve()
        session = self.session()
        self.succeed(session, wire.create("/large", bytes(1_000_000)))
        body = session.call(wire.multi(*[wire.read("/large")] * 10_000, code=wire.MULTI_READ)).body
        self.assertLess(len(body), 20_000_000)
        self.assertEqual(body[-13:-9], wire.ints(wire.QUOTA_EXCEEDED))

    def test_clients_that_do_not_read_or_do_not_finish_hold_up_no_other(self):
        self.serve("maxTrafficBytes=16000000")
        self.succeed(self.canary, wire.create("/large", bytes(1_000_000)))
        for _ in range(40):
            self.session().socket.sendall(wire.frame(wire.read("/large")) * 500)
            self.session().socket.sendall(wire.ints(FRAME_BYTES_MAX) + bytes(100))
            self.enterContext(wire.connect(self.address)).sendall(b"\0")
        self.succeed(self.canary, wire.create("/modest", bytes(100_000)))
        self.assertEqual(self.session().data("/canary"), b"alive")

    def test_reads_after_a_write_hold_up_no_other(self):
        self.serve()
        self.succeed(self.canary, wire.create("/large", bytes(1_000_000)))
        self.session().socket.sendall(
            wire.frame(wire.create("/written")) + wire.frame(wire.read("/large")) * 999
        )
        wait_for("the write", lambda: self.canary.data("/written") is not None)
        self.succeed(self.canary, wire.create("/modest", bytes(100_000)))

    def test_the_scheme_auth_does_not_multiply_a_multi(self):
        self.serve("maxTreeBytes=10000000")
        session, access = (
            self.session(),
            wire.acl(*((permissions, "auth", "") for permissions in range(1, 25))),
        )
        self.succeed(session, *(wire.auth(f"user{number}:secret") for number in range(40)))
        session.call(
            wire.multi(*(wire.create(f"/{number}", access=access) for number in range(2500)))
        )
        self.assertIsNone(
            session.data("/0"), "a request of 1 MB has made 2.4 million entries of ACLs"
        )

    def test_a_client_that_does_not_read_its_events_is_closed(self):
        self.serve("maxTrafficBytes=1048576")
        deaf, writer, path = self.session(), self.session(), "/" + "x" * 100_000
        self.succeed(deaf, wire.add_watch("/", recursive=True))
        self.succeed(writer, wire.create(path))

        def is_closed():
            self.succeed(writer, *[wire.set_data(path, b"")] * 10)
            return f"sid={deaf.id:#x}," not in wire.four_letters(self.address, "cons")

        wait_for("the server to close the connection", is_closed, 0)

    def test_one_client_cannot_take_all_room_for_watches(self):
        self.serve("maxWatchBytes=100000")
        greedy, paths = self.session(), [f"/watched-{number}" for number in range(5000)]
        for watch in (wire.add_watch, lambda path: wire.read(path, watch=True, code=wire.EXISTS)):
            self.assertEqual(
                greedy.call_all([watch(path) for path in paths])[-1].error, wire.QUOTA_EXCEEDED
            )
        self.succeed(self.session(), wire.add_watch("/modest"))
        self.assertRaises(
            ConnectionError, self.session().call, wire.set_watches(0, persistent=paths)
        )
        greedy.drop()
        wait_for("its watches to go", lambda: self.ensemble.monitor(1)["zk_watch_count"] == "2")

    def test_the_events_of_a_large_multi_reach_each_watcher_in_order_with_its_responses(self):
        self.serve()
        writer, watchers, paths = (
            self.session(),
            [self.session() for _ in range(3)],
            [f"/r/{number}" for number in range(3000)],
        )
        self.succeed(writer, wire.create("/r"))
        for watcher in (writer, *watchers):
            self.succeed(
                watcher, wire.add_watch("/r", recursive=True), wire.set_watches(0, exist=paths[::2])
            )
        expected = [(wire.CREATED, path) for path in paths]
        self.succeed(writer, wire.multi(*map(wire.create, paths)))
        self.assertEqual(writer.events, expected)
        self.succeed(writer, wire.delete("/r/0"))
        for watcher in watchers:
            self.assertEqual(watcher.take_events(), [*expected, (wire.DELETED, "/r/0")])

    def test_a_long_listing_shows_one_moment_and_comes_before_the_event_of_its_watch(self):
        self.serve()
        reader, writer = self.session(), self.session()
        self.succeed(
            writer,
            wire.create("/p"),
            *[wire.multi(*[wire.create("/p/m", mode=wire.SEQUENTIAL)] * 10_000)] * 6,
        )
        for number in range(5):
            reader.socket.sendall(wire.frame(wire.read("/p", watch=True, code=wire.GET_CHILDREN)))
            for step in range(20):
                self.succeed(
                    writer,
                    wire.multi(
                        wire.create(f"/p/a{number}-{step}"), wire.create(f"/p/z{number}-{step}")
                    ),
                )
            listing = reader.receive().body
            self.assertEqual(reader.events, [])
            self.assertEqual(listing.count(b"a%d-" % number), listing.count(b"z%d-" % number))
            self.succeed(writer, wire.create(f"/p/last{number}"))
            self.assertEqual(reader.take_events(), [(wire.CHILDREN_CHANGED, "/p")])

    def test_the_ephemerals_of_a_session_are_bounded_also_by_pipelined_creates(self):
        self.serve("maxEphemeralBytes=10400")
        session = self.session()
        responses = session.call_all(
            [wire.create(f"/{number:03}", mode=wire.EPHEMERAL) for number in range(102)]
        )
        self.assertEqual(
            [response.error for response in responses], [0] * 100 + [wire.QUOTA_EXCEEDED] * 2
        )
        self.succeed(self.session(), wire.create("/other", mode=wire.EPHEMERAL))
        self.succeed(session, wire.create("/persistent"), wire.delete("/000"))
        self.succeed(session, wire.create("/100", mode=wire.EPHEMERAL))

    def test_sessions_are_bounded(self):
        self.serve("maxSessions=5")
        sessions = [self.session() for _ in range(4)]
        self.assertRaises(ConnectionError, wire.Session, self.address)
        self.assertEqual(
            self.session(session=sessions[0].id, password=sessions[0].password).id, sessions[0].id
        )
        self.succeed(sessions[1], (wire.CLOSE, b""))
        self.assertNotEqual(self.session().timeout, 0)

    def test_the_connections_of_an_address_are_bounded(self):
        self.serve("maxClientCnxns=5")
        sessions = [self.session() for _ in range(4)]
        self.assertRaises(ConnectionError, wire.Session, self.address)
        sessions[0].drop()
        self.assertNotEqual(self.session().timeout, 0)

    def test_a_full_tree_refuses_to_grow_until_znodes_are_deleted(self):
        self.serve("maxTreeBytes=100000")
        session = self.session()
        errors = [
            session.call(wire.create(f"/{number}", bytes(10_000))).error for number in range(12)
        ]
        self.assertEqual((errors[:9], errors[-2:]), ([0] * 9, [wire.QUOTA_EXCEEDED] * 2))
        self.assertEqual(session.call(wire.multi(wire.create("/more"))).error, wire.QUOTA_EXCEEDED)
        self.assertEqual(self.session().data("/canary"), b"alive")
        self.assertEqual(wire.four_letters(self.address, "isro"), "ro")
        self.succeed(session, wire.delete("/0"), wire.delete("/1"))
        self.assertEqual(wire.four_letters(self.address, "isro"), "rw")
        self.succeed(session, wire.create("/more"))

    def test_noise_on_the_port_of_the_quorum_is_ignored(self):
        self.serve(nodes=(1, 2, 3))
        dice = random.Random(2)
        for line in self.ensemble.lines.values():
            address = ":".join(line.partition("=")[2].split(":")[:2])
            for sent in (
                wire.ints(-1),
                wire.ints(2**31 - 1),
                *(wire.text(dice.randbytes(size)) for size in range(0, 200, 5)),
            ):
                with wire.connect(address) as connection:
                    connection.sendall(sent)
        self.await_voters(3)
