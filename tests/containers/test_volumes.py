"""Where the start scripts put the data. Each start has its own mounts, as a container has."""

import os
import pathlib
import re
import socket
import subprocess

import pytest

from package.containerfile import instructions
from support.program import FAULTLINE, ROOT, faultline

pytestmark = [pytest.mark.ci, pytest.mark.needs("supervisor")]

SCRIPTS = ROOT / "packaging/container"
CONTAINERFILE = dict(instructions((ROOT / "packaging/Containerfile").read_text()))
VOLUMES = CONTAINERFILE["VOLUME"].split()


class Container:
    """Its /var/lib is new at each start, except for the image's volumes and the user's mounts."""

    def __init__(self, folder):
        self.folder = folder
        (folder / "faultline").symlink_to(FAULTLINE)
        self.mounts = {
            path: folder / f"{number:064x}" / "_data"
            for number, path in enumerate(VOLUMES)
            if path.startswith("/var/lib/")
        }
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]

    def mount(self, path):
        self.mounts[path] = self.folder / path.replace("/", "-")
        return self.mounts[path]

    def start(self, command, variables, action=None):
        """Returns the log of a server that has become ready, or has refused to start."""
        lines = ["mount -t tmpfs none /var/lib", "mount -t tmpfs none /dev/shm"]
        for path, source in sorted(self.mounts.items()):
            source.mkdir(parents=True, exist_ok=True)
            lines += [f"mkdir -p {path}", f"mount --bind {source} {path}"]
        script = "\n".join([*lines, f"exec {SCRIPTS}/{command} 2>&1"])
        environment = {"PATH": f"{self.folder}:{os.environ['PATH']}"} | variables
        words = "unshare", "--map-root-user", "--mount", "bash", "-ec", script
        log = ""
        with subprocess.Popen(words, env=environment, stdout=subprocess.PIPE, text=True) as run:
            try:
                for line in run.stdout:
                    log += line
                    if " ready on " in line:
                        return log + (action() if action else "")
            finally:
                run.terminate()
                run.communicate()
        return log

    def broker(self, **variables):
        listeners = {"KAFKA_LISTENERS": f"PLAINTEXT://127.0.0.1:{self.port}"}
        return self.start("launch", listeners | variables)

    def zookeeper(self, action=None, command="launch-zookeeper", **variables):
        address = {"ZOO_PORT": str(self.port), "ZOOKEEPER_CLIENT_PORT_ADDRESS": "127.0.0.1"}
        return self.start(command, address | variables, action)

    def four_letters(self, word):
        with socket.create_connection(("127.0.0.1", self.port)) as connection:
            connection.sendall(word)
            return connection.makefile().read()


@pytest.fixture
def container(tmp_path):
    return Container(tmp_path)


def directory_in(log):
    assert " ready on " in log, log
    return re.search(r"data directory: (\S+)", log)[1]


@pytest.mark.parametrize(
    "path",
    [
        "/var/lib/kafka/data",  # Apache, Confluent
        "/etc/kafka/secrets",
        "/mnt/shared/config",
        "/kafka",  # wurstmeister
        "/opt/zookeeper-3.4.13/data",
        "/var/lib/zookeeper/data",  # Confluent's ZooKeeper
        "/var/lib/zookeeper/log",
        "/data",  # Apache's ZooKeeper
        "/datalog",
    ],
)
def test_a_volume_of_another_image_is_on_a_volume_here(path):
    assert any(pathlib.PurePath(path).is_relative_to(volume) for volume in VOLUMES)


def test_a_new_container_keeps_the_cluster_in_kafkas_directory(container):
    logs = [container.broker(KAFKA_LOG_DIRS="/var/lib/kafka/data") for _ in range(2)]
    first, second = (re.search(r"\(cluster (\S+)", log)[1] for log in logs)
    assert first == second


def test_the_images_volumes_do_not_move_the_default(container):
    assert directory_in(container.broker()) == "/var/lib/faultline/broker"
    assert directory_in(container.zookeeper()) == "/var/lib/faultline/zookeeper"


@pytest.mark.parametrize("mount", ["/var/lib/kafka", "/var/lib/kafka/data"])
def test_a_users_volume_gets_the_data(container, mount):
    volume = container.mount(mount)
    assert directory_in(container.broker()) == "/var/lib/kafka/data"
    assert list(volume.rglob("meta.properties"))


def test_a_volume_of_an_engine_that_runs_in_a_container_is_the_users(container, tmp_path):
    container.mounts["/var/lib/kafka"] = tmp_path / ("f" * 64) / "_data/volumes/kafka/_data"
    assert directory_in(container.broker()) == "/var/lib/kafka/data"


@pytest.mark.parametrize("name", ["KAFKA_LOG_DIR", "KAFKA_CFG_LOG_DIR", "KAFKA_METADATA_LOG_DIR"])
def test_a_variable_wins_over_the_default(container, name):
    volume = container.mount("/var/lib/mine")
    assert directory_in(container.broker(**{name: "/var/lib/mine"})) == "/var/lib/mine"
    assert (volume / "meta.properties").exists()


def test_records_at_the_former_place_stop_an_empty_start(container):
    container.broker()
    volume = container.mount("/var/lib/mine")
    log = container.broker(KAFKA_LOG_DIR="/var/lib/mine")
    assert "set KAFKA_LOG_DIRS=/var/lib/faultline/broker" in log and " ready on " not in log

    for file in (container.mounts["/var/lib/faultline"] / "broker").iterdir():
        file.rename(volume / file.name)
    assert directory_in(container.broker(KAFKA_LOG_DIR="/var/lib/mine")) == "/var/lib/mine"


def test_log_dir_does_not_lead_the_records_past_a_volume(container):
    container.mount("/var/lib/kafka/data")
    assert "is on no volume" in container.broker(KAFKA_LOG_DIR="/var/lib/log4j")


@pytest.mark.parametrize("mounted", ["data", "log"])
def test_zookeepers_tree_is_on_the_one_directory_that_is_mounted(container, mounted):
    volume = container.mount(f"/var/lib/mine/{mounted}")
    variables = {"ZOO_DATA_DIR": "/var/lib/mine/data", "ZOO_DATA_LOG_DIR": "/var/lib/mine/log"}
    assert directory_in(container.zookeeper(**variables)) == f"/var/lib/mine/{mounted}"
    assert (volume / "identity").exists()


def test_a_tree_at_the_former_place_stops_an_empty_start(container):
    container.zookeeper()
    container.mount("/var/lib/zookeeper/log")
    assert "set ZOO_DATA_DIR=/var/lib/faultline/zookeeper" in container.zookeeper()


@pytest.mark.parametrize("from_file", [False, True])
def test_zookeeper_takes_the_mounted_key_at_each_start(container, tmp_path, from_file):
    file, stored = tmp_path / "zoo.cfg", container.mounts["/var/lib/faultline"] / "zookeeper"
    file.write_text(
        f"dataDir=/var/lib/faultline/zookeeper\nclientPort={container.port}\n"
        "clientPortAddress=127.0.0.1\n"
    )
    command = f"bin/zookeeper-server-start {file}" if from_file else "launch-zookeeper"
    for key in tmp_path / "old", tmp_path / "new":
        faultline("key", "create", key)
        log = container.zookeeper(command=command, FAULTLINE_CLUSTER_KEY_FILE=str(key))
        assert " ready on " in log
        assert (stored / "cluster.key").read_text() == key.read_text()


def test_the_variables_of_stock_files_start_zookeeper_and_take_effect(container):
    log = container.zookeeper(
        lambda: container.four_letters(b"conf"),
        ALLOW_ANONYMOUS_LOGIN="yes",
        ZOO_4LW_COMMANDS_WHITELIST="*",
        ZOO_ADMINSERVER_ENABLED="false",
        ZOO_AUTOPURGE_PURGEINTERVAL="1",
        ZOO_ENABLE_AUTH="no",
        ZOO_LOG4J_PROP="WARN,CONSOLE",
        ZOO_TLS_CLIENT_AUTH="need",
        ZOOKEEPER_INIT_LIMIT="5",
        ZOOKEEPER_MAX_CLIENT_CNXNS="7",
        ZOOKEEPER_PORT="tcp://10.0.0.1:2181",
        ZOOKEEPER_SASL_ENABLED="FALSE",
        ZOOKEEPER_SYNC_LIMIT="2",
    )
    assert "maxClientCnxns=7" in log, log


@pytest.mark.parametrize(
    ("name", "value", "named"),
    [
        ("ZOOKEEPER_ENFORCE_QUOTA", "true", "enforceQuota"),
        ("ZOOKEEPER_GROUPS", "1:2:3", "group.1"),
        ("ZOOKEEPER_SSL_QUORUM", "true", "sslQuorum"),
        ("ZOO_TLS_CLIENT_ENABLE", "yes", "ssl.keyStore.location"),
        ("ZOO_MAX_CNXNS", "many", "maxCnxns"),
        ("ZOO_CFG_requireClientAuthScheme", "sasl", "requireClientAuthScheme"),
        ("ZOOKEEPER_SET_ACL", "true", "ZOOKEEPER_SET_ACL"),
        ("ALLOW_ANONYMOUS_LOGIN", "no", "ALLOW_ANONYMOUS_LOGIN"),
    ],
)
def test_a_restriction_reaches_the_server_or_is_refused(container, name, value, named):
    log = container.zookeeper(**{name: value})
    assert named in log and " ready on " not in log


def test_the_wrapper_passes_javas_properties_on(container, tmp_path):
    file = tmp_path / "zoo.cfg"
    file.write_text(f"dataDir=/var/lib/z\nclientPort={container.port}\nclientPortAddress=127.0.0.1")
    flags = "-Xmx1g -Dzookeeper.sessionRequireClientSASLAuth=true"
    log = container.zookeeper(command=f"bin/zookeeper-server-start {file}", KAFKA_OPTS=flags)
    assert "sessionRequireClientSASLAuth" in log and " ready on " not in log


@pytest.mark.parametrize("tool", sorted(path.name for path in (SCRIPTS / "bin").iterdir()))
def test_each_wrapper_refuses_an_option_that_it_does_not_know(tool):
    refused = faultline("--no-such-option", program=(SCRIPTS / "bin" / tool,), status=2)
    assert "--no-such-option is not supported" in refused.text
