"""Plants names with newlines, terminal codes and malformed UTF-8, runs each command, and searches
all that was printed or written. A name must stay text, and two names must stay different."""

import contextlib
import json
import os
import re
import socket
import subprocess
import unicodedata

import coordinators as requests
import pytest
import scraping
from broker import wait_until
from coordinators import QUICK, start_coordinators

from support.program import ANY_STATUS, FAULTLINE, faultline

pytestmark = pytest.mark.ci

# A clear-screen code, a forged line, the C1 control CSI, and a right-to-left override.
HOSTILE = "a\x1b[2J\nFORGED\r\x9b2J\u202e"
MALFORMED = HOSTILE + "\udcff"
# Careless escaping, replacement or truncation makes some of these the same.
SIMILAR = [
    *(MALFORMED, HOSTILE + "\udcfe", HOSTILE + "\ufffd", HOSTILE + "\ufffdff"),
    *("b\n", "b\\n", "b\\x0a", "b", "b ", "b\u200b"),
    *("c" * 900 + "1", "c" * 900 + "2"),
]


def check_text(output, source):
    text = output.decode()  # This fails for malformed UTF-8.
    controls = {one for one in text if unicodedata.category(one) in ("Cc", "Cf")} - {"\n", "\t"}
    assert not controls, (source, text)
    assert "\nFORGED" not in text, (source, text)
    return text


def free_address():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


class Server:
    def __init__(self, folder, address, address_option):
        self.log = folder / "log"
        self.address = address
        self.address_option = address_option

    def run(self, *words, status=0):
        """Checks the output, and returns stdout and stderr together."""
        ran = faultline(*words, self.address_option, self.address, status=status, text=False)
        return check_text(ran.stdout + ran.stderr, words)

    def show(self, *words, status=0):
        """Runs a command that must print a planted name, as text and as JSON."""
        assert "FORGED" in self.run(*words, status=status), words
        assert "FORGED" in self.run(*words, "--json", status=status), words

    def log_lines(self):
        return check_text(self.log.read_bytes(), "the log").splitlines()


@contextlib.contextmanager
def serving(folder, address_option, *words):
    with open(folder / "log", "wb") as log:
        command = [FAULTLINE, *words, "--data", folder / "it's data", "--listen", "127.0.0.1:0"]
        process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log)
    with process:
        try:
            address = re.search(rb" ready on (\S+:\d+)", process.stdout.readline()).group(1)
            yield Server(folder, address.decode(), address_option)
        finally:
            process.kill()


def broker_with(folder, *settings, log_format="text"):
    options = [word for setting in (*QUICK, *settings) for word in ("--set", setting)]
    return serving(folder, "-b", "broker", "--log-format", log_format, *options)


@pytest.mark.parametrize("log_format", ["text", "json"])
def test_a_name_stays_text_in_all_that_a_broker_and_its_commands_write(tmp_path, log_format):
    metrics = free_address()
    with broker_with(
        tmp_path,
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found=true",
        "broker.rack=\x1b[2JFORGED",
        f"metrics.listener={metrics}",
        log_format=log_format,
    ) as broker:
        start_coordinators(broker.address)
        broker.run("topic", "create", "jobs")
        faultline("produce", "jobs", "-b", broker.address, input="no key\n")

        _, generation, _, _, member, _ = requests.join(HOSTILE, protocol=HOSTILE).response(
            broker.address
        )
        requests.sync(HOSTILE, generation, member).response(broker.address)
        requests.init_producer(HOSTILE).response(broker.address)
        broker.show("group", "list")
        broker.show("group", "describe", HOSTILE)
        broker.show("group", "describe", MALFORMED, status=1)
        broker.show("group", "reset-offsets", HOSTILE, "--to-latest", status=1)
        broker.show("transaction", "list")
        broker.show("transaction", "describe", HOSTILE)
        broker.show("transaction", "abort", HOSTILE, status=1)
        assert "FORGED" in broker.run("quorum", "brokers")

        broker.run("user", "set", HOSTILE, "--password", "word")
        broker.show("user", "list")
        broker.run("user", "delete", HOSTILE)
        broker.run("quota", "set", "--client-id", MALFORMED, "producer_byte_rate=1000000")
        broker.show("quota", "describe")
        denial = "--principal", MALFORMED, "--group", "denied" + MALFORMED, "--operation", "Read"
        broker.show("acl", "add", *denial)
        broker.show("acl", "list")
        broker.run("group", "describe", "denied" + MALFORMED, status=1)
        broker.run("topic", "create", MALFORMED, status=ANY_STATUS)
        broker.run("config", "set", "topic", "jobs", f"retention.ms={MALFORMED}", status=1)

        # A compacted topic refuses a dead letter without a key, which stops the share group.
        queue = "queue" + MALFORMED
        takes_letters = "errors.deadletterqueue.group.enable=true"
        broker.run(
            "topic", "create", "dlq.jobs", "--set", takes_letters, "--set", "cleanup.policy=compact"
        )
        settings = "share.auto.offset.reset=earliest", "errors.deadletterqueue.topic.name=dlq.jobs"
        broker.run("config", "set", "group", queue, *settings)
        reject = "--group-protocol", "share", "--count", "1", "--acknowledge", "reject"
        broker.run("consume", "jobs", "-g", queue, *reject)
        wait_until(lambda: "share group" in broker.run("health", status=ANY_STATUS), "the stop")
        broker.show("health", "--junit", tmp_path / "health.xml", status=1)
        check_text((tmp_path / "health.xml").read_bytes(), "the JUnit file")

        assert "FORGED" in check_text(scraping.get(metrics, "/metrics")[1].encode(), "metrics")
        lines = broker.log_lines()
        assert any("FORGED" in line and "denied" in line for line in lines)
        if log_format == "json":
            assert all("event" in json.loads(line) for line in lines)


@pytest.mark.parametrize("log_format", ["text", "json"])
def test_similar_names_stay_different(tmp_path, log_format):
    metrics = free_address()
    with broker_with(tmp_path, f"metrics.listener={metrics}", log_format=log_format) as broker:
        broker.run("topic", "create", "jobs")
        for name in SIMILAR:
            broker.run(
                "group", "reset-offsets", name, "--topic", "jobs", "--to-latest", "--execute"
            )

        rows = broker.run("group", "list").splitlines()[1:]
        assert len({row.split()[0] for row in rows}) == len(SIMILAR)
        listed = {row["group"] for row in json.loads(broker.run("group", "list", "--json"))}
        assert len(listed) == len(SIMILAR)
        assert {"b\n", "b\\x0a", "b\u200b", HOSTILE + "\ufffd"} <= listed
        page = scraping.get(metrics, "/metrics")[1]
        assert len(set(re.findall(r'group="((?:[^"\\]|\\.)*)"', page))) == len(SIMILAR)

        for name in SIMILAR:
            broker.run("group", "delete", name)
        changes = {line.split("changes")[1] for line in broker.log_lines() if "groups_del" in line}
        assert len(changes) == len(SIMILAR)

        for entity in (["--default-user"], ["--user", "<default>"]):
            broker.run("quota", "set", *entity, "producer_byte_rate=1000000")
        quotas = json.loads(broker.run("quota", "describe", "--json"))
        assert len({row["user"] for row in quotas}) == 2
        broker.run("quota", "set", "--client-id", "-", "producer_byte_rate=1000000")
        assert "\\x2d" in broker.run("quota", "describe")


def test_a_command_that_health_prints_can_be_pasted(tmp_path):
    with broker_with(tmp_path) as broker:
        broker.run("topic", "create", "jobs")
        faultline("produce", "jobs", "-b", broker.address, input="kept\n")
    data = tmp_path / "it's data"
    subprocess.run(["cp", "-r", data / "jobs-0", data / "copy-0"], check=True)

    with broker_with(tmp_path) as broker:
        wait_until(lambda: "stray list" in broker.run("health", status=ANY_STATUS), "the stray")
        command = re.search("`faultline (stray list.*)`", broker.run("health", status=ANY_STATUS))
        pasted = subprocess.run(
            ["bash", "-c", '"$0" ' + command.group(1), FAULTLINE],
            capture_output=True,
            text=True,
            check=False,
        )
        assert "copy-0" in pasted.stdout, pasted.stderr


def test_a_path_stays_text_in_the_output_of_znode(tmp_path):
    path = "/FORGED\u202e\u2028"  # ZooKeeper refuses control characters in a path.
    with serving(tmp_path, "--server", "zookeeper") as server:
        server.run("znode", "create", path, "data", "--private", "--auth", HOSTILE + ":word")
        server.show("znode", "ls", "/")
        server.show("znode", "get", path, "--stat", "--auth", HOSTILE + ":word")
        server.show("znode", "get", path, status=1)
        server.show("znode", "get", "/" + MALFORMED, status=2)
        server.log_lines()


def test_a_graph_is_whole_whatever_bytes_a_key_has(tmp_path):
    key = "p\0" + HOSTILE
    transactions = [
        [["append", key, 1], ["r", "q", [7]]],
        [["append", key, 2], ["append", "q", 7]],
        [["r", key, [1, 2]]],
    ]
    history = tmp_path / "history.jsonl"
    history.write_text(
        "".join(
            json.dumps({"process": process, "type": "ok", "f": "txn", "value": value}) + os.linesep
            for process, value in enumerate(transactions)
        )
    )
    faultline("check", history, "--dot", tmp_path / "graph.dot", status=1)
    assert check_text((tmp_path / "graph.dot").read_bytes(), "the graph").endswith("}\n")
