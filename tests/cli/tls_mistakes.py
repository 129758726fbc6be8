"""Generates changes of key stores and trust stores, right and wrong, and makes them on real servers
as an operator who trusts `faultline health`. It checks that

- whenever `health` succeeds, the servers take a write after one crash or restart, and recover;
- a correct change takes effect, and never makes `health` fail;
- `health` names the file of a mistake, and succeeds again when the mistake is undone.

A seed determines one case, though not its timing. Consecutive seeds walk through all changes."""

import argparse
import dataclasses
import itertools
import pathlib
import random
import shutil
import sys
import tempfile
import time

from tls_cluster import (
    Authorities,
    Brokers,
    LenientBrokers,
    SeparateRoles,
    Stores,
    ZooKeeper,
    host_of,
    soon,
)

RELOAD_SECONDS = 3.5  # A server reads its files every three seconds.
TLS_PROBLEMS = ("unusable_store", "refused_certificate")


# A step returns a node's new stores. Its arguments are the authorities, the node, and its stores.
def key(make):
    return lambda ca, node, now: Stores(make(ca, node), now.trust)


def trust(make):
    return lambda ca, node, now: Stores(now.key, make(ca))


def issued(**options):
    return key(lambda ca, node: ca.store(node, **options))


TRUST_BOTH = trust(lambda ca: ca.old + ca.new)
TRUST_NEW = trust(lambda ca: ca.new)
NEW_AUTHORITY = issued(by="new")

# Each step is rolled over all nodes before the next one begins.
CORRECT = {
    "renewal": [issued()],
    "renewal by an intermediate": [key(lambda ca, n: ca.store(n, by="middle") + ca.middle)],
    "change of authority": [TRUST_BOTH, NEW_AUTHORITY, TRUST_NEW],
    "new subject": [key(lambda ca, node: ca.store(node, name=f"renamed-{node}"))],
}
# Only the last step is wrong. Any server can notice these mistakes.
MISTAKES = {
    "clientAuth only": [issued(usage="clientAuth")],
    "serverAuth only": [issued(usage="serverAuth")],
    "expired": [issued(days=(-2, -1))],
    "not yet valid": [issued(days=(1, 30))],
    "wrong name": [issued(host="192.0.2.1")],
    "neighbour's name": [key(lambda ca, node: ca.store(node, host=host_of(node % 3 + 1)))],
    "neighbour's store": [key(lambda ca, node: ca.store(node % 3 + 1))],
    "key of another certificate": [key(lambda ca, node: ca.pair(node)[0] + ca.pair(node)[1])],
    "no key": [key(lambda ca, node: ca.pair(node)[1])],
    "truncated key store": [key(lambda ca, node: ca.store(node)[:-200])],
    "empty key store": [key(lambda ca, node: "")],
    "missing key store": [key(lambda ca, node: None)],
    "truncated trust store": [trust(lambda ca: ca.old[:-200])],
    "empty trust store": [trust(lambda ca: "")],
    "missing trust store": [trust(lambda ca: None)],
}
# A server cannot know what its clients trust, so these mistakes need TLS between the nodes.
MISTAKES_OF_TRUST = {
    "other authority": [NEW_AUTHORITY],
    "missing intermediate": [issued(by="middle")],
    "trust store of another authority": [TRUST_NEW],
    "both stores of another authority": [lambda ca, n, _: Stores(ca.store(n, by="new"), ca.new)],
    "certificate before the others trust it": [
        lambda ca, node, _: Stores(ca.store(node, by="new"), ca.old + ca.new)
    ],
    "new subject before the others trust it": [
        lambda ca, node, _: Stores(ca.store(node, by="new", name="renamed"), ca.old + ca.new)
    ],
    "old authority removed too early": [
        TRUST_BOTH,
        lambda ca, node, _: Stores(ca.store(node, by="new"), ca.new),
    ],
    "new authority removed again": [TRUST_BOTH, NEW_AUTHORITY, trust(lambda ca: ca.old)],
}
CHANGES = CORRECT | MISTAKES | MISTAKES_OF_TRUST
# A node that was started with this certificate sees no defect in it, and so keeps its subject.
NEEDS_RESTART_TO_UNDO = "new subject before the others trust it"


class Broken(Exception):
    pass


def require(condition, what):
    if not condition:
        raise Broken(what)


@dataclasses.dataclass
class Case:
    change: str
    servers: type
    asks_for_certificates: bool
    way: str  # How the new stores reach a node.
    is_rolled: bool
    waits_for_reload: bool
    then: str

    @staticmethod
    def sample(seed, draw):
        order = random.Random(seed // len(CHANGES)).sample(sorted(CHANGES), len(CHANGES))
        change = order[seed % len(CHANGES)]
        kinds = [Brokers, Brokers, LenientBrokers, SeparateRoles]
        servers = draw.choice(kinds + [ZooKeeper] * (change not in MISTAKES_OF_TRUST))
        ways = ["same files", "same files", "properties and restart"]
        # A broker refuses a new subject unless it restarts.
        if servers is not ZooKeeper and change != "new subject":
            ways.append("config set and properties")
        if servers is not ZooKeeper and change not in CORRECT:
            ways.append("config set alone")
        return Case(
            change,
            servers,
            asks_for_certificates=draw.random() < 0.7,
            way=draw.choice(ways),
            is_rolled=change in CORRECT or draw.random() < 0.5,
            waits_for_reload=draw.random() < 0.5,
            then=draw.choice(["crash of the leader", "restart", "restart in spite of health"]),
        )

    def __str__(self):
        return (
            f"{self.change}; {self.servers.__name__}"
            f"{' with client certificates' if self.asks_for_certificates else ''}; {self.way}; "
            f"{'rolled' if self.is_rolled else 'one node'}; {self.then}"
        )


class Operator:
    def __init__(self, case, servers, authorities, draw):
        self.case, self.servers, self.authorities = case, servers, authorities
        self.order = draw.sample(servers.nodes, len(servers.nodes))
        self.undo = []  # Each changed node, with its stores before the mistake.

    def await_health(self, what):
        if not soon(self.servers.is_healthy):
            raise Broken(f"{what}: {[each['what'] for each in self.servers.health()[1]]}")

    def gate(self):
        """Returns the problems of TLS that stop the operator. Other problems pass by themselves."""

        def verdict():
            succeeds, problems = self.servers.health()
            found = [each for each in problems if each["id"] in TLS_PROBLEMS]
            return (succeeds or found) and [found]

        if self.case.waits_for_reload:
            time.sleep(RELOAD_SECONDS)
        result = soon(verdict)
        require(result, "health fails, and does not say that TLS is the cause")
        return result[0]

    def change(self, node, step, way):
        """Returns why the operator stops, or nothing."""
        servers = self.servers
        stores = step(self.authorities, node, servers.stores[node])
        if way == "same files" or (way.startswith("config set") and node not in servers.serving):
            servers.write_files(node, stores, servers.paths[node][-1:])
        else:
            servers.write_new_files(node, stores)
            if way.startswith("config set") and not servers.set_stores(node):
                return "refused by config set"
            if way != "config set alone":
                servers.configure(node)

        if problems := self.gate():
            text = " ".join(each["what"] + each["fix"] for each in problems)
            named = any(str(path) in text for paths in servers.paths[node] for path in paths)
            named = named or (node in servers.serving and not servers.responds(node))
            # A controller that every other node refuses cannot report the names of its files.
            named = named or (node not in servers.serving and f"stores of node {node}," in text)
            require(named, f"health names no file of node {node}: {text}")
            return f"stopped by health ({problems[0]['what']})"
        if way == "properties and restart":
            self.restart(node)
        return None

    def restart(self, node, kill=False):
        self.servers.stop(node, kill)
        event = f"health has succeeded, but after the {'crash' if kill else 'stop'} of node {node}"
        require(soon(self.servers.takes_a_write), f"{event} no write is taken")
        self.servers.start(node)
        self.await_health(f"{event} the servers do not recover")
        if node in self.servers.serving:
            require(soon(lambda: self.servers.certificate_of(node)), f"{event} clients refuse it")

    def roll_correct_step(self, step):
        way = self.case.way.replace("alone", "and properties")
        for node in self.order:
            stopped = self.change(node, step, way)
            require(not stopped, f"a correct change of node {node} is {stopped}")
        if self.case.change == "new subject":
            return
        for node in self.servers.serving:
            wanted = self.servers.stores[node].key
            is_used = soon(lambda: (self.servers.certificate_of(node) or "nothing") in wanted)
            require(is_used, f"node {node} does not use its correct certificate")

    def make_mistake(self, step):
        for node in self.order if self.case.is_rolled else self.order[:1]:
            self.undo.append((node, self.servers.stores[node]))
            if stopped := self.change(node, step, self.case.way):
                return stopped
        return None

    def run(self):
        case, servers = self.case, self.servers
        require(servers.found(), "the servers do not start")
        self.await_health("the new servers are not healthy")
        steps = CHANGES[case.change]
        for step in steps if case.change in CORRECT else steps[:-1]:
            self.roll_correct_step(step)
        stopped = None if case.change in CORRECT else self.make_mistake(steps[-1])

        last = self.undo[-1][0] if self.undo else self.order[0]
        if not stopped or servers.is_healthy():
            crashes = case.then == "crash of the leader"
            self.restart(servers.leader() if crashes else last, kill=crashes)
        elif case.then == "restart in spite of health":
            servers.stop(last)
            servers.start(last)
            time.sleep(RELOAD_SECONDS)

        for node, stores in reversed(self.undo):
            servers.write_files(node, stores, servers.paths[node])
        if case.change == NEEDS_RESTART_TO_UNDO and case.then == "restart in spite of health":
            servers.stop(last)
        servers.start_those_down()
        self.await_health("the mistake is undone, but health fails")
        require(soon(servers.takes_a_write), "the mistake is undone, but no write is taken")
        return stopped or "passed by health"


def run_case(seed, options):
    """Returns whether the case has held. The files of a case that has not are kept."""
    draw = random.Random(seed)
    case = Case.sample(seed, draw)
    programs = dict.fromkeys((0, *case.servers.nodes), options.program)

    folder = pathlib.Path(tempfile.mkdtemp(prefix="faultline-tls-"))
    authorities = Authorities(folder / "authorities")
    print(f"seed {seed}: {case}", flush=True)
    with case.servers(folder, programs, authorities, case.asks_for_certificates) as servers:
        try:
            outcome = Operator(case, servers, authorities, draw).run()
        except Broken as broken:
            print(f"  BROKEN: {broken}\n  the logs are in {folder}", flush=True)
            return False
    print(f"  held: {outcome}", flush=True)
    shutil.rmtree(folder)
    return True


def main():
    def program(path):
        return pathlib.Path(path).resolve(strict=True)

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=program)
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--cases", type=int, help="stop after this many cases")
    parser.add_argument("--budget", type=int, default=1200, help="seconds in which cases begin")
    options = parser.parse_args()

    limit, results = time.monotonic() + options.budget, {}
    for seed in itertools.count(options.seed):
        if len(results) == options.cases or (results and time.monotonic() >= limit):
            break
        results[seed] = run_case(seed, options)

    broken = [seed for seed, held in results.items() if not held]
    print(f"{len(broken)} of {len(results)} cases are broken")
    if broken:
        print(f"{sys.argv[0]} {options.program} --seed {broken[0]} --cases 1")
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())
