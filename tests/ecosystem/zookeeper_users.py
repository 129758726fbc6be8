"""Tests programs that use ZooKeeper, unmodified: the tests of kazoo and Curator, the two shells,
Kafka 3.9, Storm, Hadoop, Flink.

Curator's queues are not run while servers are killed, because a queue without a lock drops an item
if the response to its delete is lost. Its tests with TestingCluster are left out, because they
would test Apache's servers. In TestTreeCache.testKilledSession, the Java client queues a simulated
expiry before it marks itself closed, so Curator sometimes still closes the session on the server.
"""

import contextlib
import subprocess
import sys
import time
from pathlib import Path
from xml.etree import ElementTree

from bench.versus.clusters import free_addresses, run, wait_for
from ecosystem import frameworks
from ecosystem.fixture import HOME, Unavailable, expect, expect_exactly_once, prepare, until
from ecosystem.jvm import LOGGER, SOURCES, Java
from ecosystem.suites import SUITE_SECONDS, outcome_of, summary
from zookeeper import wire
from zookeeper.ensemble import SUPER, ZOOKEEPER, ZOOKEEPER_VERSION

KAZOO, CURATOR, OLD_KAFKA, STORM, HADOOP, FLUME = (
    "2.10.0",
    "5.7.1",
    "3.9.1",
    "2.8.0",
    "3.4.1",
    "1.11.0",
)
KAZOO_FILES = (
    "barrier",
    "cache",
    "client",
    "connection",
    "counter",
    "election",
    "lease",
    "lock",
    "partitioner",
    "party",
    "queue",
    "watchers",
)
# These need TLS, or stop and reconfigure the servers that kazoo's harness would have started.
NEED_THEIR_OWN_SERVERS = (
    "TestSSLClient",
    "TestReconfig",
    "TestReadOnlyMode",
    "test_update_host_list",
    "test_request_queuing_session_expired",
    "test_request_queuing_session_recovered",
)
CURATOR_JARS = (
    *(
        f"org.apache.curator:curator-{name}:{CURATOR}{tests}"
        for name, tests in (
            ("recipes", ""),
            ("recipes", ":tests"),
            ("framework", ":tests"),
            ("test", ""),
        )
    ),
    *(
        f"org.junit.{name}"
        for name in (
            "jupiter:junit-jupiter:5.10.2",
            "jupiter:junit-jupiter-api:5.10.2",
            "platform:junit-platform-console:1.10.2",
        )
    ),
    "org.mockito:mockito-core:4.11.0",
    "org.awaitility:awaitility:4.2.0",
    "org.apache.commons:commons-math:2.2",
    LOGGER,
)
CURATOR_CLASSES = (
    "atomic.TestDistributedAtomicLong",
    "barriers.TestDistributedDoubleBarrier",
    "cache.TestCuratorCache",
    "cache.TestCuratorCacheWrappers",
    "cache.TestNodeCache",
    "cache.TestTreeCache",
    "leader.TestLeaderAcls",
    "leader.TestLeaderSelectorParticipants",
    "locks.TestInterProcessMutex",
    "locks.TestInterProcessReadWriteLock",
    "locks.TestLockACLs",
    "nodes.TestGroupMember",
    "nodes.TestPersistentNode",
    "queue.TestDistributedIdQueue",
    "queue.TestDistributedPriorityQueue",
)
# These tests tolerate a lost connection. A queue does not: it drops an item if the response to its
# delete is lost.
CURATOR_CLASSES_FOR_KILLS = (
    "atomic.TestDistributedAtomicLong",
    "barriers.TestDistributedDoubleBarrier",
    "nodes.TestGroupMember",
)


def outcomes_in(report):
    cases = ElementTree.parse(report).iter("testcase") if report.exists() else []
    return {
        f"{case.get('classname').rpartition('.')[2]}.{case.get('name')}": outcome_of(case)
        for case in cases
    }


def kazoo(fixture):
    folder, report = HOME / f"kazoo-{KAZOO}", fixture.folder / "report.xml"
    python = folder / "bin" / "python"
    if not (folder / "bin" / "pytest").exists():
        prepare(sys.executable, "-m", "venv", folder)
        prepare(
            python,
            "-m",
            "pip",
            "install",
            f"kazoo=={KAZOO}",
            "pytest",
            "pytest-timeout",
            "objgraph",
            "pyOpenSSL",
            "pyjks",
        )
    environment = {
        "ZOOKEEPER_SERVERS": fixture.ensemble.bootstrap(),
        "ZOOKEEPER_VERSION": ZOOKEEPER_VERSION,
        "PYTHONPATH": str(Path(__file__).parents[1]),
        "PYTHONDONTWRITEBYTECODE": "1",
    }
    suite = fixture.start(
        "pytest",
        python,
        "-m",
        "pytest",
        "-v",
        "-p",
        "ecosystem.kazoo_plugin",
        "--timeout=60",
        "--pyargs",
        *(f"kazoo.tests.test_{name}" for name in KAZOO_FILES),
        f"--junit-xml={report}",
        "-k",
        " and ".join(f"not {name}" for name in NEED_THEIR_OWN_SERVERS),
        environment=environment,
    )
    status = suite.wait(SUITE_SECONDS)
    return summary(outcomes_in(report), status)


def curator(classes, fixture, kills=False):
    options = (
        f"-Dservers={fixture.ensemble.bootstrap()}",
        f"-Dsuper={SUPER}",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
    )
    java = Java(fixture, CURATOR_JARS, SOURCES / "curator" / "TestingServer.java", options)
    with fixture.killing_zookeeper_servers() if kills else contextlib.nullcontext():
        suite = java.start(
            "org.junit.platform.console.ConsoleLauncher",
            "execute",
            "--reports-dir",
            fixture.folder,
            "--details=verbose",
            "--disable-ansi-colors",
            *(f"--select-class=org.apache.curator.framework.recipes.{name}" for name in classes),
        )
        status = suite.wait(SUITE_SECONDS)
    return summary(outcomes_in(fixture.folder / "TEST-junit-jupiter.xml"), status)


def expect_lines(output, *wanted):
    for line in wanted:
        expect(line in output, f"the shell has not printed '{line}'")
    return f"{len(wanted)} responses"


def java_shell(fixture):
    commands = (
        "create /app config",
        "addWatch -m PERSISTENT_RECURSIVE /app",
        "create -s -e /app/member-",
        "create -c /app/box",
        "create -t 60000 /app/lease",
        "set -v 0 /app new",
        "set -v 0 /app old",
        "get -s /app",
        "ls -R /app",
        "getAllChildrenNumber /app",
        "getEphemerals /app",
        "addauth digest alice:secret",
        "whoami",
        "setAcl /app/box auth::cdrwa",
        "getAcl /app/box",
        "sync /app",
        "config",
        "removewatches /app -a",
        "deleteall /app",
        "ls /",
        "quit",
    )
    java = Java(fixture, ZOOKEEPER)
    shell = [
        *map(str, java.command),
        "org.apache.zookeeper.ZooKeeperMain",
        "-server",
        fixture.ensemble.bootstrap(),
    ]
    done = subprocess.run(
        shell,
        input="\n".join(commands) + "\n",
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=120,
    )
    (fixture.folder / "shell.out").write_text(done.stdout)
    return expect_lines(
        done.stdout,
        "Created /app/member-0000000000",
        "type:NodeCreated path:/app/box",
        "version No is not valid",
        "dataVersion = 1",
        "\n/app/lease\n",
        "\n3\n",
        "[/app/member-0000000000]",
        "digest: alice",
        "'digest,'alice:",
        "Sync is OK",
        "server.3=127.0.0.1:",
        "type:PersistentWatchRemoved",
        "[zookeeper]",
    )


def c_shell(fixture):
    shell = Path("/usr/lib/zookeeper/bin/cli_mt")
    if not shell.exists():
        raise Unavailable("Debian's package zookeeper-bin is not installed")
    output = ""
    for command in (
        "create /from-c",
        "create +s /from-c/item-",
        "ls /from-c",
        "delete /from-c/item-0000000000",
        "get /from-c/none",
    ):
        done = subprocess.run(
            [shell, "-h", fixture.ensemble.bootstrap(), "-c", command],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=60,
        )
        output += done.stdout
    (fixture.folder / "shell.out").write_text(output)
    with fixture.ensemble.session() as session:
        expect(
            session.data("/from-c") is not None and session.data("/from-c/item-0000000000") is None,
            "the tree is not as ordered",
        )
    return expect_lines(output, "name = /from-c/item-0000000000", "\titem-0000000000", "rc = -101")


def old_kafka(fixture):
    """Two brokers. The controller is killed, and the other one takes over by way of ZooKeeper."""
    java, addresses = (
        Java(fixture, (f"org.apache.kafka:kafka_2.13:{OLD_KAFKA}", LOGGER)),
        free_addresses(2),
    )
    brokers = [
        java.start(
            "kafka.Kafka",
            fixture.properties(
                f"kafka-{number}",
                {
                    "broker.id": number,
                    "listeners": f"PLAINTEXT://{address}",
                    "log.dirs": fixture.scratch / f"kafka-{number}",
                    "zookeeper.connect": f"{fixture.ensemble.bootstrap()}/kafka",
                    "zookeeper.session.timeout.ms": 8000,
                },
            ),
        )
        for number, address in enumerate(addresses)
    ]
    fixture.bootstrap = ",".join(addresses)

    def admin(*words):
        return wait_for(
            " ".join(words),
            lambda: (
                run(fixture.program, *words, "-b", fixture.bootstrap, "--timeout", 10_000) or True
            ),
            0.5,
        )

    def znode(path):
        with fixture.ensemble.session() as session:
            return session.data(f"/kafka/{path}")

    until("both brokers", lambda: znode("brokers/ids/0") and znode("brokers/ids/1"), *brokers)
    with fixture.killing_zookeeper_servers():
        for topic in ("orders", "scratch"):
            admin("topic", "create", topic, "--partitions", "2", "--replication-factor", "2")
        fixture.write("orders", range(1000))
    controller = int(b'"brokerid":1' in znode("controller"))
    brokers[controller].kill()
    until(
        "the next controller",
        lambda: f'"brokerid":{1 - controller}'.encode() in (znode("controller") or b""),
    )
    fixture.write("orders", range(1000, 2000))
    expect_exactly_once(range(2000), fixture.read("orders"))
    return "2,000 records through a failover of the controller"


def storm(fixture):
    jars = (
        "org.apache.kafka:kafka-clients:3.9.1",
        *(f"org.apache.storm:storm-{name}:{STORM}" for name in ("server", "kafka-client")),
    )
    fixture.create("in", "out")
    fixture.write("in", range(1000))
    host, port = fixture.ensemble.addresses[1].split(":")  # a local cluster takes one server
    job = Java(fixture, jars, SOURCES / "StormCopy.java", frameworks.OPENS).start(
        "StormCopy", fixture.bootstrap, host, port
    )
    until("the first records", lambda: fixture.read("out"), job)
    with fixture.killing_zookeeper_servers():
        fixture.write("in", range(1000, 2000))
    until(
        "all records to be copied",
        lambda: set(fixture.read("out")) == set(map(str, range(2000))),
        job,
    )
    with fixture.ensemble.session() as session:
        expect(
            b"copy-1-"
            in session.call(wire.read("/storm/assignments", code=wire.GET_CHILDREN)).body,
            "no assignment is in the tree",
        )
    return "2,000 records"


def hadoop(fixture):
    jars = (
        "com.fasterxml.jackson.core:jackson-core:2.12.7",
        f"org.apache.hadoop:hadoop-minicluster:{HADOOP}",
        f"org.apache.flume:flume-ng-node:{FLUME}",
        f"org.apache.flume.flume-ng-sources:flume-kafka-source:{FLUME}",
        f"org.apache.flume.flume-ng-sinks:flume-hdfs-sink:{FLUME}",
        "org.mockito:mockito-core:4.11.0",
        "junit:junit:4.13.2",
    )
    fixture.create("in")
    fixture.write("in", range(1000))
    ports = [address.split(":")[1] for address in free_addresses(4)]
    job = Java(fixture, jars, SOURCES / "FlumeToHdfs.java", frameworks.OPENS).start(
        "FlumeToHdfs", fixture.bootstrap, fixture.ensemble.bootstrap(), 2000, *ports
    )
    until("the failover of the name node", lambda: "has taken over" in job.output(), job)
    fixture.write("in", range(1000, 2000))
    expect_exactly_once(
        range(2000),
        [line.split()[1] for line in job.result().splitlines() if line.startswith("landed ")],
    )
    return "2,000 distinct lines in HDFS, 1 failover of the name node"


def flink(fixture):
    """The whole Flink process is killed. The next one finds the job's last checkpoint in
    ZooKeeper."""
    fixture.create("in", "out")
    java = Java(fixture, frameworks.FLINK_JARS, SOURCES / "FlinkCopy.java", frameworks.OPENS)
    arguments = (
        "FlinkCopy",
        fixture.bootstrap,
        "INCREMENTING",
        fixture.ensemble.bootstrap(),
        fixture.scratch / "flink",
    )
    job = java.start(*arguments)
    fixture.write("in", range(1000))
    until("the first checkpoint", lambda: fixture.read("out"), job)
    with fixture.killing_zookeeper_servers():
        fixture.write("in", range(1000, 1500))
    job.kill()
    fixture.write("in", range(1500, 2000))
    job = java.start(*arguments)
    until("all records to be copied", lambda: len(set(fixture.read("out"))) >= 2000, job)
    time.sleep(2)  # a job that began anew would go on to copy records a second time
    expect_exactly_once(range(2000), fixture.read("out"))
    return "2,000 records once each, 1 Flink process killed"
