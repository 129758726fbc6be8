"""The `server.N` lines of an ensemble without reconfig are changed by rolling restarts."""

import json
import socket
import subprocess

import pytest

from bench.versus.clusters import wait_for
from support.program import FAULTLINE
from zookeeper import wire
from zookeeper.case import TIMEOUT, Case

pytestmark = pytest.mark.ci


# Elections take half a tick.
SHORT_TICK = "tickTime=1000"


class Members(Case):
    def found(self, members, nodes=(1, 2, 3, 4, 5)):
        self.prepare(SHORT_TICK, nodes=nodes)
        for node in members:
            self.ensemble.configure(node, members)
        self.ensemble.start(members)
        self.await_health(members)

    def health(self, nodes):
        """Returns the exit status, and the ids of the problems and of the advice."""
        servers = ",".join(self.ensemble.addresses[node] for node in nodes)
        command = [FAULTLINE, "health", "--zookeeper", servers, "--json"]
        done = subprocess.run(command, capture_output=True, timeout=TIMEOUT)
        report = json.loads(done.stdout)
        ids = ({each["id"] for each in report.get(kind, [])} for kind in ("problems", "advice"))
        return done.returncode, *ids

    def await_health(self, nodes, advice=()):
        wait_for(f"health with {advice}", lambda: self.health(nodes) == (0, set(), set(advice)))

    def await_problem(self, nodes, problem):
        wait_for(problem, lambda: self.health(nodes)[:2] == (1, {problem}))

    def restart(self, node, members):
        self.ensemble.kill(node)
        self.ensemble.configure(node, members)
        self.ensemble.start([node])

    def roll(self, nodes, members):
        for node in nodes:
            self.restart(node, members)
            wait_for("health", lambda: self.health(nodes)[0] == 0)

    def test_an_outdated_file_is_named_and_changes_no_vote_when_its_server_leads(self):
        present = (3, 4, 5)
        self.found(present)
        self.restart(3, (1, 2, 3))
        self.ensemble.configure(3, present)
        self.await_health(present, ["restart_pending"])
        self.ensemble.configure(3, (1, 2, 3))
        self.await_health(present, ["members_differ"])

        while (leader := self.ensemble.leader()) != 3:
            self.restart(leader, present)
            self.await_health(present, ["members_differ"])
        self.succeed(self.session(3), wire.create("/before"))
        self.await_voters(3)

        self.ensemble.kill(3)
        self.succeed(self.session(4), wire.create("/after"))

    def test_an_ensemble_grows_and_shrinks(self):
        three, five = (1, 2, 3), (1, 2, 3, 4, 5)
        self.found(three)
        self.roll(three, five)
        self.await_health(three, ["participant_without_vote"])
        self.ensemble.start([4, 5])
        self.await_voters(5)
        self.await_health(five)

        self.roll(three, three)
        self.await_voters(3)
        self.await_health(five, ["not_a_member"])
        self.ensemble.kill(4, 5)
        self.await_health(three)

    def test_a_server_gets_its_vote_although_the_check_of_another_takes_seconds(self):
        three, five = (1, 2, 3), (1, 2, 3, 4, 5)
        self.found(three)
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=1000))
        _, rest = self.ensemble.lines[4].split(":", 2)[1:]
        self.ensemble.lines[4] = f"server.4=127.0.0.1:{silent.getsockname()[1]}:{rest}"
        self.roll(three, five)
        self.ensemble.start([4])
        self.ensemble.configure(5, five)
        self.ensemble.start([5])
        self.await_voters(4)

    def test_a_single_voter_of_three_participants_is_not_healthy(self):
        self.found((1,))
        self.restart(1, (1, 2, 3))
        self.await_problem([1], "sole_voter")

    def test_health_reads_the_file_that_the_next_start_would_load(self):
        three = (1, 2, 3)
        self.found(three)
        self.ensemble.configure(2, (1, 2))
        self.await_health(three, ["members_differ"])
        self.ensemble.configure(2, (1, 3))
        self.await_problem(three, "unusable_settings")
        self.ensemble.configure(2, (2,))
        self.await_problem(three, "no_quorum_in_settings")
        correct, wrong = self.ensemble.lines[3], self.ensemble.lines[4].replace(".4=", ".3=")
        self.ensemble.lines[3] = wrong
        self.ensemble.configure(2, three)
        self.await_problem(three, "stale_address")
        self.ensemble.lines[3] = correct
        self.ensemble.configure(2, three)
        self.await_health(three)

    def test_a_wrong_line_is_not_quoted_to_clients(self):
        self.found((1, 2, 3))
        with open(self.ensemble.directory / "zoo-2.cfg", "a") as file:
            file.write("tickTime=Zq81xWv7Lm\n")
        self.await_problem((1, 2, 3), "unusable_settings")
        self.assertNotIn("Zq81", wire.four_letters(self.ensemble.addresses[2], "srvr"))

    def test_an_ensemble_is_restarted_and_then_grows(self):
        three, four = (1, 2, 3), (1, 2, 3, 4)
        self.found(three, four)
        for node in three:
            self.succeed(self.session(node), wire.create(f"/{node}", b"kept"))
            self.restart(node, three)
            self.await_health(three)

        self.roll(three, four)
        self.ensemble.start([4])
        self.await_voters(4)
        session = self.session(4)
        self.assertEqual([session.data(f"/{node}") for node in three], [b"kept"] * 3)
