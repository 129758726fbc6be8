"""Runs programs that others wrote against three processes of Faultline, and of Apache Kafka or
ZooKeeper.

docs/reference/tested-clients.md has the results.
"""

import contextlib
import json
import os
import shutil
from pathlib import Path

import pytest

from bench.versus.clusters import Failed, Faultline, Kafka
from bench.versus.java import NoJava, fetch_jars
from ecosystem.catalog import TESTS
from ecosystem.fixture import Fixture, Unavailable
from ecosystem.jvm import OPTIONS
from ecosystem.verdicts import FAILED, NOT_RUN, PASSED, verdict_file
from support.program import FAULTLINE
from zookeeper.ensemble import Ensemble, apache_command, faultline_command

pytestmark = [pytest.mark.nightly(every=14), pytest.mark.serial]


def make_cluster(system, program, folder, test):
    settings = (f"default.replication.factor={len(test.nodes)}", *test.settings)
    if system == "faultline":
        return (test.cluster or Faultline)(program, folder, settings, test.nodes)
    # Flink asks for transactions of an hour, which Faultline allows by default.
    return Kafka(
        program,
        folder,
        fetch_jars(),
        ("transaction.max.timeout.ms=3600000", *settings, *test.kafkas_settings),
        OPTIONS,
        test.nodes,
    )


def run_case(test, system, program, folder):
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


def cases():
    """Apache's verdicts do not depend on our code, so no tier asks for them again."""
    for name, test in TESTS.items():
        yield pytest.param(name, "faultline", id=f"{name}-faultline")
        if test.runs_on_apache() and os.environ.get("FAULTLINE_WITH_APACHE"):
            yield pytest.param(name, "kafka", id=f"{name}-kafka")


@pytest.mark.parametrize("name, system", list(cases()))
def test_program(name, system):
    file = verdict_file(name, system)
    shutil.rmtree(file.parent, ignore_errors=True)
    outcome, evidence = run_case(TESTS[name], system, Path(FAULTLINE), file.parent)
    file.write_text(json.dumps({"outcome": outcome, "evidence": evidence}))
    if outcome == NOT_RUN:
        pytest.skip(evidence)
    assert outcome == PASSED, f"{evidence}; the logs are in {file.parent}"
