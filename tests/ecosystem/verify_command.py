"""Tests `faultline verify` on three processes. On Apache Kafka this shows that the command needs
nothing of Faultline's broker."""

import json
import os
import signal
import time

from ecosystem.fixture import expect, until


def start(fixture, *options):
    """Returns the process when all its clients work."""
    process = fixture.start(
        "verify",
        fixture.program,
        "verify",
        "-b",
        fixture.bootstrap,
        "--until-stopped",
        "--json",
        "--set",
        "min.insync.replicas=2",
        *options,
    )
    until("the load", lambda: "all clients are running" in process.err.read_text(), process)
    return process


def finish(fixture, process, status):
    """Ends the load as Ctrl-C does. Returns the report."""
    process.child.send_signal(signal.SIGINT)
    expect(
        process.wait() == status, f"verify ended with {process.wait()}, and {status} was expected"
    )
    for kind in ("topic", "group"):
        until(
            f"the {kind}s to be removed",
            lambda: "faultline-verify" not in fixture.cluster.admin(kind, "list"),
        )
    return json.loads(process.output())


def send(fixture, number, *nodes):
    for node in nodes:
        os.kill(fixture.cluster.pids[node], number)


def holds(fixture):
    process = start(fixture, "--groups", "--transactions")
    fixture.kill_each_broker()
    report = finish(fixture, process, 0)
    expect(report["leader_changes"], "verify has seen no new leader")
    outage = report["service"]["write_outage_ns"] / 1e9
    records = report["impact"]["acks_all"]["records"]
    return f"{records:,} records, at most {outage:.1f} s without writes"


def loses(fixture):
    process = start(fixture, "--acks", "1", "--guarantee", "no-loss")
    killed, *paused = fixture.cluster.nodes
    send(fixture, signal.SIGSTOP, *paused)
    time.sleep(1.5)
    send(fixture, signal.SIGKILL, killed)
    send(fixture, signal.SIGCONT, *paused)
    until("a new leader", lambda: " leads partition " in process.err.read_text(), process)
    fixture.cluster.start_again(killed)
    fixture.cluster.wait_until_all_respond()
    loss = finish(fixture, process, 1)["impact"]["acks_1"]
    expect(loss["lost"] > 0, "verify has failed, but not for lost records")
    return f"{loss['lost']} of {loss['records']:,} records are lost"
