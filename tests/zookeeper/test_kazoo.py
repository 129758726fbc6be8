"""Tests every operation against three participants and an observer: through kazoo, or on the wire
where Debian's kazoo lacks it."""

import concurrent.futures
import contextlib
import queue
import re
import struct
import tempfile
import threading

from kazoo import exceptions
from kazoo.security import OPEN_ACL_UNSAFE, make_acl, make_digest_acl

from bench.versus.clusters import wait_for
from zookeeper import wire
from zookeeper.case import TIMEOUT, Case, new_ensemble
from zookeeper.ensemble import SUPER

OBSERVER = 4


class Operations(Case):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(
            tempfile.TemporaryDirectory(prefix="faultline-zookeeper-")
        )
        cls.ensemble = cls.enterClassContext(
            new_ensemble(directory, nodes=(1, 2, 3, OBSERVER), observers=(OBSERVER,))
        )

    def setUp(self):
        self.client = self.kazoo(1)

    def test_a_znode_has_versions(self):
        path, created = self.client.create("/versions", b"one", include_data=True)
        self.assertEqual(self.client.get(path), (b"one", created))
        changed = self.client.set(path, b"three", version=0)
        self.assertEqual(
            (changed.version, changed.dataLength, changed.czxid), (1, 5, created.czxid)
        )
        self.assertGreater(changed.mzxid, created.mzxid)
        self.assertRaises(exceptions.BadVersionError, self.client.set, path, b"", version=0)
        self.assertRaises(exceptions.BadVersionError, self.client.delete, path, version=0)
        self.assertRaises(exceptions.NodeExistsError, self.client.create, path)
        self.assertRaises(exceptions.NoNodeError, self.client.create, "/versions/missing/child")
        self.client.create("/versions/größe", None)
        self.assertIsNone(self.client.get("/versions/größe")[0])
        self.assertRaises(exceptions.NotEmptyError, self.client.delete, path)
        self.client.delete(path, recursive=True)
        self.assertIsNone(self.client.exists(path))

    def test_a_sequential_name_counts_all_children_ever_created(self):
        self.client.create("/sequence/plain", makepath=True)
        self.client.delete("/sequence/plain")
        self.assertEqual(
            self.client.create("/sequence/n-", sequence=True), "/sequence/n-0000000001"
        )
        self.assertEqual(
            self.client.create("/sequence/", sequence=True, ephemeral=True), "/sequence/0000000002"
        )
        names, stat = self.client.get_children("/sequence", include_data=True)
        self.assertEqual(
            (sorted(names), stat.cversion, stat.numChildren), (["0000000002", "n-0000000001"], 4, 2)
        )
        self.assertEqual(
            self.session().call((wire.COUNT_DESCENDANTS, wire.text("/sequence"))).body, wire.ints(2)
        )

    def test_an_ephemeral_ends_with_its_session(self):
        owner = self.session(2)
        self.succeed(owner, wire.create("/ephemeral", mode=wire.EPHEMERAL))
        self.assertEqual(
            owner.call((wire.GET_EPHEMERALS, wire.text("/"))).body, wire.texts(["/ephemeral"])
        )
        self.assertRaises(
            exceptions.NoChildrenForEphemeralsError, self.client.create, "/ephemeral/child"
        )
        self.assertEqual(self.client.exists("/ephemeral").ephemeralOwner, owner.id)
        self.succeed(owner, (wire.CLOSE, b""))
        self.assert_closed(owner)
        self.client.sync("/")
        self.assertIsNone(self.client.exists("/ephemeral"))

    def test_containers_and_ttl_znodes_go_when_they_are_due(self):
        session = self.session(2)
        for path in ("/used", "/unused", "/full"):
            self.succeed(
                session, wire.create(path, mode=wire.CONTAINER, code=wire.CREATE_CONTAINER)
            )
        self.succeed(session, wire.create("/full/child"), wire.create_with_ttl("/long", 3_600_000))
        self.succeed(
            session,
            wire.create("/used/child"),
            wire.delete("/used/child"),
            wire.create_with_ttl("/short", 1),
        )
        wait_for(
            "the reaper", lambda: session.data("/used") is None and session.data("/short") is None
        )
        self.assertEqual([session.data(path) for path in ("/unused", "/full", "/long")], [b""] * 3)
        self.assertEqual(session.call(wire.create_with_ttl("/never", 0)).error, wire.BAD_ARGUMENTS)

    def test_a_multi_does_all_or_nothing(self):
        with self.client.transaction() as multi:
            multi.create("/multi")
            multi.create("/multi/n", sequence=True)
            multi.set_data("/multi", b"set")
            multi.check("/multi", 1)
        before = self.client.get("/multi")
        self.assertEqual(
            (before[0], before[1].mzxid), (b"set", self.client.exists("/multi/n0000000000").czxid)
        )
        multi = self.client.transaction()
        multi.create("/multi/n", sequence=True)
        multi.check("/multi", 7)
        multi.delete("/multi/n0000000000")
        self.assertEqual(
            [type(result) for result in multi.commit()],
            [
                exceptions.RolledBackError,
                exceptions.BadVersionError,
                exceptions.RuntimeInconsistency,
            ],
        )
        self.assertEqual(self.client.get("/multi"), before)
        self.assertEqual(self.client.create("/multi/n", sequence=True), "/multi/n0000000001")

    def test_the_reads_of_a_multi_read_fail_singly(self):
        session = self.session(3)
        self.succeed(session, wire.create("/reads", b"data"), wire.create("/reads/child"))
        reads = (
            wire.read("/reads"),
            wire.read("/reads/missing"),
            wire.read("/reads", code=wire.GET_CHILDREN),
        )
        results = [
            (wire.GET_DATA, 0, session.call(reads[0]).body),
            (-1, wire.NO_NODE, wire.ints(wire.NO_NODE)),
            (wire.GET_CHILDREN, 0, wire.texts(["child"])),
        ]
        expected = b"".join(
            struct.pack(">ibi", code, 0, error) + body for code, error, body in results
        )
        self.assertEqual(
            session.call(wire.multi(*reads, code=wire.MULTI_READ)).body,
            expected + struct.pack(">ibi", -1, 1, -1),
        )

    def test_a_watch_fires_once(self):
        events, writer = queue.Queue(), self.kazoo(2)
        self.client.exists("/once", watch=events.put)
        writer.create("/once")
        self.assertEqual(events.get(timeout=TIMEOUT).type, "CREATED")
        self.client.get("/once", watch=events.put)
        self.client.get_children("/once", watch=events.put)
        writer.set("/once", b"1")
        writer.set("/once", b"2")
        writer.create("/once/child")
        self.assertEqual([events.get(timeout=TIMEOUT).type for _ in range(2)], ["CHANGED", "CHILD"])
        # kazoo would hide a second event.
        session = self.session(3)
        self.succeed(session, wire.read("/once", watch=True), wire.set_data("/once", b"3"))
        self.assertEqual(
            session.events,
            [(wire.DATA_CHANGED, "/once")],
            "the event comes before the response to the write",
        )
        self.succeed(session, wire.set_data("/once", b"4"))
        self.assertEqual(len(session.take_events()), 1)

    def test_persistent_and_recursive_watches_stay_until_they_are_removed(self):
        persistent, recursive = self.session(2), self.session(OBSERVER)
        self.succeed(persistent, wire.add_watch("/stay"))
        self.succeed(recursive, wire.add_watch("/stay", recursive=True))
        self.client.create("/stay/a/b", makepath=True)
        self.client.set("/stay", b"1")
        self.client.delete("/stay/a/b")
        self.assertEqual(
            persistent.take_events(),
            [
                (wire.CREATED, "/stay"),
                (wire.CHILDREN_CHANGED, "/stay"),
                (wire.DATA_CHANGED, "/stay"),
            ],
        )
        self.assertEqual(
            recursive.take_events(),
            [
                (wire.CREATED, "/stay"),
                (wire.CREATED, "/stay/a"),
                (wire.CREATED, "/stay/a/b"),
                (wire.DATA_CHANGED, "/stay"),
                (wire.DELETED, "/stay/a/b"),
            ],
        )
        any_watch = wire.text("/stay") + wire.ints(3)
        self.succeed(recursive, (wire.CHECK_WATCHES, any_watch), (wire.REMOVE_WATCHES, any_watch))
        self.assertEqual(recursive.call((wire.CHECK_WATCHES, any_watch)).error, wire.NO_WATCHER)
        self.client.set("/stay", b"2")
        self.assertEqual(
            (persistent.take_events(), recursive.take_events()),
            ([(wire.DATA_CHANGED, "/stay")], []),
        )

    def test_a_digest_keeps_others_out(self):
        ann, spy = self.kazoo(1, auth_data=[("digest", "ann:secret")]), self.session(1)
        self.succeed(spy, wire.auth("ann:guess"), wire.add_watch("/private"))
        ann.create("/private", b"mine", acl=[make_acl("auth", "", all=True)])
        self.assertEqual(ann.get_acls("/private")[0], [make_digest_acl("ann", "secret", all=True)])
        self.assertRaises(exceptions.NoAuthError, self.client.get, "/private")
        self.assertRaises(exceptions.NoAuthError, self.client.set, "/private", b"")
        self.assertRaises(exceptions.NoAuthError, self.client.create, "/private/child")
        self.assertRaises(exceptions.NoAuthError, self.client.set_acls, "/private", OPEN_ACL_UNSAFE)
        self.assertEqual(
            (spy.call(wire.read("/private")).error, spy.take_events()), (wire.NO_AUTH, [])
        )
        self.assertIn(wire.text("digest") + wire.text("ann"), spy.call((wire.WHO_AM_I, b"")).body)
        self.assertEqual(self.kazoo(1, auth_data=[("digest", SUPER)]).get("/private")[0], b"mine")
        self.assertRaises(
            exceptions.BadVersionError, ann.set_acls, "/private", OPEN_ACL_UNSAFE, version=1
        )
        ann.set_acls("/private", OPEN_ACL_UNSAFE, version=0)
        self.assertEqual(self.client.get("/private")[0], b"mine")

    def test_an_acl_can_name_addresses(self):
        self.client.create("/near", acl=[make_acl("ip", "127.0.0.0/8", read=True)])
        self.client.create("/far", acl=[make_acl("ip", "10.0.0.0/8", all=True)])
        self.client.get("/near")
        self.assertRaises(exceptions.NoAuthError, self.client.set, "/near", b"")
        self.assertRaises(exceptions.NoAuthError, self.client.get, "/far")
        for scheme, name in (
            ("ip", "localhost"),
            ("auth", ""),
            ("world", "someone"),
            ("unknown", ""),
        ):
            self.assertRaises(
                exceptions.InvalidACLError,
                self.client.create,
                "/invalid",
                acl=[make_acl(scheme, name, all=True)],
            )

    def test_every_server_takes_writes_and_shows_them_after_a_sync(self):
        sessions = [self.session(node) for node in self.ensemble.nodes]
        self.client.create("/synced")
        for number in range(20):
            self.succeed(sessions[number % len(sessions)], wire.set_data("/synced", str(number)))
            self.assertEqual(
                {session.data("/synced") for session in sessions}, {str(number).encode()}
            )

    def test_pipelined_requests_run_in_order(self):
        self.client.create("/ordered")
        pairs = [
            (wire.set_data("/ordered", f"{number:04}"), wire.read("/ordered"))
            for number in range(1500)
        ]
        responses = self.session(OBSERVER).call_all(
            [operation for pair in pairs for operation in pair]
        )
        self.assertEqual([response.xid for response in responses], list(range(1, 3001)))
        self.assertEqual(
            [int(response.body[4:8]) for response in responses[1::2]], list(range(1500))
        )

    def test_four_letter_words(self):
        self.assertEqual(
            (self.client.command(b"ruok"), self.client.command(b"isro")), ("imok", "rw")
        )
        self.assertEqual(self.client.server_version()[:2], (3, 9))
        session = hex(self.client.client_id[0])
        for word, part in (
            ("srvr", "\nZxid: 0x"),
            ("stat", "\nClients:\n"),
            ("conf", "\nserverId=1\n"),
            ("wchs", "Total watches:"),
            ("cons", f"sid={session},"),
            ("dump", session),
        ):
            self.assertIn(part, wire.four_letters(self.ensemble.addresses[1], word))
        self.await_voters(3)
        self.assertEqual(self.ensemble.mode(OBSERVER), "observer")
        self.assertEqual(self.ensemble.monitor(OBSERVER)["zk_server_state"], "observer")

    def test_a_lock_has_one_holder(self):
        self.client.create("/counter", b"0")

        def count(client):
            for _ in range(5):
                with client.Lock("/lock"):
                    client.set("/counter", b"%d" % (int(client.get("/counter")[0]) + 1))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(count, [self.kazoo(node) for node in self.ensemble.nodes]))
        self.assertEqual(self.session().data("/counter"), b"20")

    def test_the_next_contender_is_elected_when_the_session_of_the_first_ends(self):
        first, elected = self.kazoo(2), threading.Event()
        self.assertTrue(first.Lock("/election", "first").acquire(timeout=TIMEOUT))
        self.client.sync("/")
        election = self.client.Election("/election", "second")
        threading.Thread(target=election.run, args=[elected.set], daemon=True).start()
        wait_for(
            "two contenders",
            lambda: first.Election("/election").contenders() == ["first", "second"],
        )
        self.assertFalse(elected.is_set())
        first.stop()
        self.assertTrue(elected.wait(TIMEOUT))
        wait_for("the second to resign", lambda: not self.client.get_children("/election"))

    def test_sasl_quotas_and_reconfig_are_refused(self):
        session = self.session()
        self.assertEqual(
            session.call(wire.create("/zookeeper/quota/app")).error, wire.UNIMPLEMENTED
        )
        reconfig = (
            wire.RECONFIG,
            wire.text(None) + wire.text("3") + wire.text(None) + struct.pack(">q", -1),
        )
        self.assertEqual(session.call(reconfig).error, wire.RECONFIG_DISABLED)
        self.assertEqual(session.call((wire.SASL, wire.text(b""))).error, wire.AUTH_FAILED)
        self.assert_closed(session)
        wait_for("the reason in the log", lambda: "SASL is not supported" in self.ensemble.log(1))


class Reconfig(Case):
    def reconfig(self, client, joining=None, leaving=None, **options):
        """Returns the new configuration. A server refuses until it has heard that a majority of the
        new members runs."""

        def attempt():
            with contextlib.suppress(exceptions.NewConfigNoQuorumError):
                return client.reconfig(joining, leaving, None, **options)[0].decode()

        return wait_for("a majority of the new members", attempt)

    def test_a_new_server_takes_the_place_of_the_leader(self):
        ensemble = self.prepare("reconfigEnabled=true", nodes=(1, 2, 3, 4))
        for node in (1, 2, 3):
            ensemble.configure(node, (1, 2, 3))
        ensemble.start([1, 2, 3])
        self.await_voters(3)
        leader = ensemble.leader()
        stays, other = sorted({1, 2, 3} - {leader})
        admin = self.kazoo(stays, auth_data=[("digest", SUPER)])
        admin.create("/kept", b"data")
        ensemble.start([4])
        self.assertRaises(
            exceptions.NoAuthError, self.reconfig, self.kazoo(stays), ensemble.lines[4]
        )
        self.assertRaises(
            exceptions.BadVersionError, self.reconfig, admin, ensemble.lines[4], from_config=12345
        )
        self.assertIn(ensemble.lines[4], self.reconfig(admin, joining=ensemble.lines[4]))
        admin.set_acls("/kept", [make_digest_acl("bob", "b", all=True), *OPEN_ACL_UNSAFE])
        changes = re.findall(r"notice (admin\.\w+) (\S+) \S+ changes=(.*)", ensemble.log(stays))
        self.assertEqual(
            [(event, change) for event, _, change in changes],
            [
                ("admin.reconfigured", f'"joining {ensemble.lines[4]}"'),
                ("admin.acl_set", '"/kept digest:bob:rwcda world:anyone:rwcda"'),
            ],
        )
        self.assertRegex(changes[0][1], r"^identities=.*digest:super(,|$)")
        self.await_voters(4)
        self.assertNotIn(f"server.{leader}=", self.reconfig(admin, leaving=str(leader)))
        wait_for("another leader", lambda: ensemble.leader() != leader)
        self.await_voters(3)
        ensemble.kill(leader, other)
        session = self.session(4)
        self.succeed(session, wire.create("/after"))
        self.assertEqual(session.data("/kept"), b"data")
