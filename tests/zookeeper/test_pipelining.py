"""`znode ls` and `znode delete` send many requests without waiting for each response."""

import contextlib
import json
import select
import socket
import threading

from support.program import faultline
from zookeeper import wire
from zookeeper.case import TIMEOUT, Case

# More than one round of requests. '-' sorts before '/', so "a-b" could come between "a" and "a/x".
PATHS = ["/t/a", "/t/a/x", "/t/a/x/y", "/t/a-b", *(f"/t/n{index:03}" for index in range(600))]
TURNS_MAX = 60


class Relay(threading.Thread):
    """Passes on one connection, and counts how often the client sends after a response. It ends
    the connection when the client sends the bytes `fatal` for the second time."""

    def __init__(self, server, fatal=None):
        super().__init__(daemon=True)
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.server, self.fatal, self.turns = server, fatal, 0
        self.start()

    def run(self):
        with self.listener:
            client = self.listener.accept()[0]
        sent, last = b"", None
        with client, wire.connect(self.server) as server, contextlib.suppress(ConnectionError):
            while data := (source := select.select([client, server], [], [])[0][0]).recv(1 << 20):
                if source is client:
                    self.turns += last is not client
                    sent += data
                if self.fatal and sent.count(self.fatal) == 2:
                    return
                (server if source is client else client).sendall(data)
                last = source


class Pipelining(Case):
    def setUp(self):
        self.server = self.start(nodes=(1,)).addresses[1]
        self.writer = self.session()
        self.succeed(self.writer, *map(wire.create, ["/t", *PATHS]))

    def znode(self, *words, status=0, fatal=None):
        relay = Relay(self.server, fatal)
        options = "--json", "--server", relay.address, "--timeout", f"{TIMEOUT}s"
        done = faultline("znode", *words, *options, status=status)
        self.assertLessEqual(relay.turns, TURNS_MAX)
        return done.stderr if status else json.loads(done.stdout)

    def test_a_tree_is_listed_in_order_and_deleted_in_few_round_trips(self):
        self.assertEqual([one["path"] for one in self.znode("ls", "-r", "/t")], PATHS)
        self.assertEqual(len(self.znode("ls", "/t")), len(PATHS) - 2)
        self.assertEqual(self.znode("delete", "-r", "/t"), {"deleted": len(PATHS) + 1})
        self.assertIsNone(self.writer.data("/t"))

    def test_a_refused_deletion_is_named_and_keeps_its_ancestors(self):
        read_only = wire.acl((1, "world", "anyone"))
        self.succeed(self.writer, (wire.SET_ACL, wire.text("/t/a/x") + read_only + wire.ints(-1)))
        self.assertIn("/t/a/x/y: NoAuth", self.znode("delete", "-r", "/t", status=1))
        self.assertIsNotNone(self.writer.data("/t/a/x/y"))

    def test_a_list_fails_if_the_connection_ends_before_the_last_row(self):
        complaint = self.znode("ls", "-r", "/t", status=1, fatal=PATHS[-1].encode())
        self.assertIn("ConnectionLoss", complaint)
