"""Runs programs that others wrote against three processes of Faultline, and of Apache Kafka or
ZooKeeper.

docs/broker/tested-clients.md and docs/zookeeper/tested-clients.md have the results.
"""

import argparse
import contextlib
import json
import shutil
import signal
import sys
import time
from pathlib import Path

from bench.versus.clusters import Failed, Faultline, Kafka
from bench.versus.java import KAFKA_VERSION, NoJava, fetch_jars
from ecosystem.catalog import TESTS
from ecosystem.fixture import HOME, Fixture, Unavailable
from ecosystem.jvm import OPTIONS
from zookeeper.ensemble import ZOOKEEPER_VERSION, Ensemble, apache_command, faultline_command

SYSTEMS = {
    "faultline": "Faultline",
    "kafka": f"Apache Kafka {KAFKA_VERSION}, ZooKeeper {ZOOKEEPER_VERSION}",
}
PASSED, FAILED, NOT_RUN = "passed", "FAILED", "not run"


def make_cluster(system, program, folder, test):
    settings = (f"default.replication.factor={len(test.nodes)}", *test.settings)
    if system == "faultline":
        return (test.cluster or Faultline)(program, folder, settings, test.nodes)
    # Flink asks for transactions of an hour, which Faultline allows by default.
    return Kafka(
        program,
        folder,
        fetch_jars(),
        ("transaction.max.timeout.ms=3600000", *settings),
        OPTIONS,
        test.nodes,
    )


def run_test(test, system, program, folder):
    """Returns the outcome and its evidence. The cluster's files stay only after a failure."""
    data = folder / "cluster"
    data.mkdir(parents=True)
    try:
        if not test.has_servers():
            return PASSED, test.run(program, folder)
        with contextlib.ExitStack() as stack:
            cluster = ensemble = None
            if test.nodes:
                cluster = stack.enter_context(
                    contextlib.closing(make_cluster(system, program, data, test))
                )
                cluster.start()
                cluster.wait_until_all_respond()
            if test.zookeeper:
                command = (
                    faultline_command(program)
                    if system == "faultline"
                    else apache_command(*OPTIONS)
                )
                ensemble = stack.enter_context(Ensemble(command, data))
            fixture = stack.enter_context(
                contextlib.closing(Fixture(program, cluster, ensemble, folder, data))
            )
            evidence = test.run(fixture)
            fixture.expect_all_brokers_alive()
            fixture.expect_all_zookeeper_servers_alive()
    except (NoJava, Unavailable) as reason:
        return NOT_RUN, str(reason)
    except Failed as failure:
        return FAILED, " ".join(str(failure).split())
    shutil.rmtree(data)
    kills = ((fixture.kills, "brokers"), (fixture.zookeeper_kills, "ZooKeeper leaders"))
    return PASSED, evidence + "".join(f"; {count} {what} killed" for count, what in kills if count)


def verdict_file(name, system):
    return HOME / system / name / "verdict.json"


def verdict(name, system):
    file = verdict_file(name, system)
    return json.loads(file.read_text()) if file.exists() else {"outcome": NOT_RUN, "evidence": ""}


def renew_verdict(name, system, program):
    file = verdict_file(name, system)
    shutil.rmtree(file.parent, ignore_errors=True)
    print(f"{name} on {SYSTEMS[system]}, with logs in {file.parent} ...", file=sys.stderr)
    began = time.monotonic()
    outcome, evidence = run_test(TESTS[name], system, program, file.parent)
    file.write_text(json.dumps({"outcome": outcome, "evidence": evidence}))
    print(
        f"{name} on {SYSTEMS[system]}: {outcome} after {time.monotonic() - began:.0f} s",
        file=sys.stderr,
    )


def is_due(name, system, options):
    if (
        options.table
        or options.only not in (None, system)
        or (system == "kafka" and not TESTS[name].runs_on_apache())
    ):
        return False
    outcome = verdict(name, system)["outcome"]
    if options.resume:
        return outcome != PASSED
    # Apache Kafka is the same as last time
    return system in ("faultline", options.only) or outcome == NOT_RUN


def table(names):
    def cell(name, system):
        return "{outcome}: {evidence}".format(**verdict(name, system)).removesuffix(": ")

    rows = [["test", "what it checks", *SYSTEMS.values()], ["---"] * (2 + len(SYSTEMS))]
    rows += [
        [name, TESTS[name].checks, *(cell(name, system) for system in SYSTEMS)] for name in names
    ]
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)


def parse_options():
    parser = argparse.ArgumentParser(
        prog="./dev ecosystem",
        description=__doc__,
        epilog="Exit status: 0 all passed on Faultline (or on the system of --only), 1 not all.",
    )
    parser.add_argument(
        "names", nargs="*", metavar="NAME", help=f"all, if none is named: {', '.join(TESTS)}"
    )
    parser.add_argument(
        "--program",
        type=Path,
        required=True,
        help="a build of Faultline that is ready: nothing is built",
    )
    parser.add_argument(
        "--only",
        choices=SYSTEMS,
        help="one system; otherwise Faultline, and Kafka where no verdict is kept",
    )
    parser.add_argument("--resume", action="store_true", help="run only what has not passed yet")
    parser.add_argument(
        "--table", action="store_true", help="run nothing; print the verdicts that are kept"
    )
    options = parser.parse_intermixed_args()
    if unknown := [name for name in options.names if name not in TESTS]:
        parser.error(f"no test named '{unknown[0]}'; there are: {', '.join(TESTS)}")
    if not options.table and not options.program.is_file():
        parser.error(f"no program at {options.program}")
    return options


def main():
    options = parse_options()
    names = options.names or list(TESTS)
    for system in SYSTEMS:
        for name in names:
            if is_due(name, system, options):
                renew_verdict(name, system, options.program.resolve())
    print(table(names))
    return int(
        any(verdict(name, options.only or "faultline")["outcome"] != PASSED for name in names)
    )


if __name__ == "__main__":
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        # unwinds, so that no process is left behind
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    sys.exit(main())
