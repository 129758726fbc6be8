"""Tests the examples that spread a hunt over many machines: under a Slurm of one machine, and
against Kubernetes' schema."""

import contextlib
import getpass
import json
import os
import shutil
import socket
import tempfile
from pathlib import Path

from bench.versus.clusters import Failed
from ecosystem.clients import python_with
from ecosystem.fixture import Unavailable, expect, until
from ecosystem.process import Process

EXAMPLES = Path(__file__).resolve().parents[2] / "examples/hunt"
KUBERNETES_VALIDATE, KUBERNETES = "1.31.0", "1.31"
SHARDS = 3
DAEMONS_PATH = os.environ["PATH"] + ":/usr/sbin"


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


class Slurm:
    """munged, slurmctld and slurmd of the present user, on loopback. The node claims a processor
    for each shard."""

    def __init__(self, folder):
        self.folder, self.stack, self.calls = folder, contextlib.ExitStack(), 0
        # a socket needs a short path
        self.state = Path(self.stack.enter_context(tempfile.TemporaryDirectory()))
        self.environment = {"SLURM_CONF": str(self.state / "slurm.conf"), "PATH": DAEMONS_PATH}

    def close(self):
        self.stack.close()

    def start(self):
        state, user, host = self.state, getpass.getuser(), socket.gethostname().partition(".")[0]
        (state / "key").touch(0o600)
        (state / "key").write_bytes(os.urandom(64))
        (state / "slurm.conf").write_text(f"""
            ClusterName=hunt
            SlurmctldHost={host}(127.0.0.1)
            SlurmctldPort={free_port()}
            SlurmdPort={free_port()}
            CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
            SlurmUser={user}
            SlurmdUser={user}
            AuthInfo=socket={state}/munge,cred_expire=5
            StateSaveLocation={state}
            SlurmdSpoolDir={state}/spool
            SlurmctldPidFile={state}/slurmctld.pid
            SlurmdPidFile={state}/slurmd.pid
            ProctrackType=proctrack/linuxproc
            TaskPlugin=task/none
            MpiDefault=none
            SelectType=select/cons_tres
            SelectTypeParameters=CR_CPU
            SlurmdParameters=config_overrides
            SchedulerParameters=sched_interval=1
            NodeName=only NodeAddr=127.0.0.1 NodeHostname={host} CPUs={SHARDS} RealMemory=16000
            PartitionName=all Nodes=only Default=YES
            """)
        munged = self.daemon(
            "munged",
            "--foreground",
            "--force",
            f"--key-file={state}/key",
            f"--socket={state}/munge",
            f"--pid-file={state}/munged.pid",
            f"--seed-file={state}/seed",
        )
        until("munged", (state / "munge").exists, munged)
        daemons = self.daemon("slurmctld", "-D"), self.daemon("slurmd", "-D", "-N", "only")
        self.stack.callback(self.cancel_all)
        until(
            "the node", lambda: self.call("sinfo", "--noheader", "--format=%t") == "idle", *daemons
        )

    def daemon(self, *command):
        process = Process(
            self.folder / command[0],
            [shutil.which(command[0], path=DAEMONS_PATH), *command[1:]],
            self.environment,
        )
        self.stack.callback(process.kill)
        return process

    def call(self, *command, **environment):
        self.calls += 1
        process = Process(
            self.folder / f"{self.calls}-{Path(command[0]).name}",
            command,
            self.environment | environment,
        )
        return process.result().strip()

    def jobs(self):
        return self.call("squeue", "--noheader", "--array", "--format=%i").split()

    def cancel_all(self):
        with contextlib.suppress(Failed):
            self.call("scancel", "--partition=all")
            until("the jobs to end", lambda: not self.jobs())


def slurm(program, folder):
    if not all(
        shutil.which(name, path=DAEMONS_PATH)
        for name in ("munged", "slurmctld", "slurmd", "sbatch")
    ):
        raise Unavailable("Slurm is not installed")

    def tally(name):
        file = folder / name / "hunt.json"
        return json.loads(file.read_text()) if file.exists() else {"runs": 0}

    def corpus():
        return set((folder / "hunt-2/corpus").rglob("*.toml"))

    with contextlib.closing(Slurm(folder)) as cluster:
        cluster.start()
        job = cluster.call(
            "sbatch",
            "--parsable",
            f"--array=1-{SHARDS}",
            "--cpus-per-task=1",
            EXAMPLES / "slurm.sh",
            FAULTLINE=str(program),
            BUDGET="20s",
        )
        until("the second shard to save a tally", lambda: tally("hunt-2")["runs"] > 0 and corpus())
        cluster.call("scancel", "--signal=KILL", "--full", f"{job}_2")
        until("the second shard to end", lambda: f"{job}_2" not in cluster.jobs())
        before, killed = corpus(), tally("hunt-2")
        # The tally of a killed shard can be merged, but it has no verdict.
        cluster.call("sh", "-c", '"$0" hunt merge hunt-2 --out of-killed; [ $? = 6 ]', program)
        cluster.call("scontrol", "requeue", f"{job}_2")
        cluster.call(
            "sbatch", f"--dependency=afterany:{job}", "--wrap", f"{program} hunt merge hunt-*/"
        )
        until("the merge", lambda: not cluster.jobs())
    shards = [tally(f"hunt-{shard}") for shard in range(1, SHARDS + 1)]
    expect(shards[1]["seconds"] > killed["seconds"], "the second shard has not run again")
    expect(
        before < corpus() and set(killed["states"]) <= set(shards[1]["states"]),
        "the second shard has not gone on from its corpus",
    )
    expect(
        tally("hunt")["runs"] == sum(shard["runs"] for shard in shards),
        "the merge does not add up the shards",
    )
    expect(not tally("hunt")["causes"], "the hunt has found something")
    return (
        f"{tally('hunt')['runs']} runs in {SHARDS} shards; the killed one went on from "
        f"{len(before)} scenarios"
    )


def kubernetes(program, folder):
    validate = python_with(f"kubernetes-validate=={KUBERNETES_VALIDATE}").with_name(
        "kubernetes-validate"
    )
    Process(
        folder / "validate", [validate, "--strict", "-k", KUBERNETES, EXAMPLES / "kubernetes.yaml"]
    ).result()
    listed = (EXAMPLES / "kubernetes.yaml").read_text().partition("args: [")[2].partition("]")[0]
    words = [word.strip(' "').replace("$(JOB_COMPLETION_INDEX)", "0") for word in listed.split(",")]
    Process(folder / "first-pod", [program, *words, "--runs", 8]).result()
    return f"valid for Kubernetes {KUBERNETES}, and its command runs"
