"""A ZooKeeper lock, and a znode that its holders write.

The lock passes on only when its holder has released it or has lost its session. Each holder gets a
higher token, and a client whose session has ended writes nothing in that session.
"""

from hypothesis import strategies as st
from hypothesis.stateful import initialize, precondition, rule

from machines.cluster import SEEDS, ClusterMachine, ignore, one_of_own

CLIENTS = ("worker-0", "worker-1", "worker-2")


class Lock(ClusterMachine):
    SCENARIO = """
    system = "zookeeper"
    ensemble = { servers = 3, snapshot_after_bytes = [200, 5000] }
    client = [{ name = "worker", workload = "steps", count = 3 }]
    """
    ROLES = ("leader", "follower")
    CLIENTS = CLIENTS

    @initialize(seed=SEEDS)
    def begin(self, seed):
        self.start(seed, self.ROLES)
        self.holders = {}  # The token and the session of each client that has not released.
        self.contenders = []  # Those that have asked for the lock since their last release.
        self.highest_token = 0
        self.ended = dict.fromkeys(CLIENTS, 0)  # A client's sessions up to this number have ended.
        self.versions = {0: "0"}  # The data of each version of the znode that was seen.
        self.write_count = 0
        self.driver.do("create", client=CLIENTS[0], path="/resource", data="0")

    def check_of_session(self, client):
        """Call it before the step begins, because the session may end while the step runs."""
        ended = self.ended[client]

        def check(outcome):
            session = outcome.value["session"]
            assert session > ended, f"{client} has lost its lock, but its session {session} goes on"

        return check

    def observe(self, version, data):
        known = self.versions.setdefault(version, data)
        assert known == data, f"version {version} has had the data {known}, and now has {data}"

    @rule(client=st.sampled_from(CLIENTS), overlap=st.booleans())
    def lock(self, client, overlap):
        self.settle(client)
        self.contenders = sorted({*self.contenders, client})
        held = self.holders.pop(client, None)
        highest, check_session = self.highest_token, self.check_of_session(client)

        def check(outcome):
            if not outcome.done:
                return
            check_session(outcome)
            token = outcome.value["token"]
            # An earlier step with an unknown outcome may have left the client in the queue.
            assert token >= highest, f"{client} gets the token {token} after {highest}"
            for other, (its_token, session) in list(self.holders.items()):
                assert its_token != token, f"{client} and {other} have the same token"
                if its_token < token:
                    self.ended[other] = max(self.ended[other], session)
                    del self.holders[other]
            if held and held[1] == outcome.value["session"]:
                assert token == held[0], f"{client} has lost the lock within its session"
            self.holders[client] = token, outcome.value["session"]
            self.highest_token = max(self.highest_token, token)

        self.perform(overlap, check, "lock", client=client, path="/lock")

    @precondition(lambda self: self.contenders)
    @rule(client=one_of_own("contenders"), overlap=st.booleans())
    def unlock(self, client, overlap):
        self.settle(client)
        self.contenders = [other for other in self.contenders if other != client]
        self.holders.pop(client, None)
        self.perform(overlap, ignore, "unlock", client=client, path="/lock")

    @rule(client=st.sampled_from(CLIENTS), overlap=st.booleans())
    def close_session(self, client, overlap):
        self.perform(overlap, ignore, "close_session", client=client)

    @rule(client=st.sampled_from(CLIENTS), is_conditional=st.booleans(), overlap=st.booleans())
    def write(self, client, is_conditional, overlap):
        self.settle(client)
        self.write_count += 1
        data, known = str(self.write_count), max(self.versions)
        check_session = self.check_of_session(client)

        def check(outcome):
            if not outcome.done:
                return
            check_session(outcome)
            version = outcome.value["version"]
            assert version > known, f"a write gets version {version} after version {known}"
            assert not is_conditional or version == known + 1, f"version {known} did not match"
            self.observe(version, data)

        keys = {"path": "/resource", "data": data, "version": known if is_conditional else None}
        self.perform(overlap, check, "set", client=client, **keys)

    @rule(client=st.sampled_from(CLIENTS), sync=st.booleans(), overlap=st.booleans())
    def read(self, client, sync, overlap):
        self.settle(client)
        known = max(self.versions)

        def check(outcome):
            if outcome.done:
                version = outcome.value["version"]
                assert not sync or version >= known, f"version {version} is read after {known}"
                self.observe(version, outcome.value["data"])

        self.perform(overlap, check, "get", client=client, path="/resource", sync=sync)
