"""The image's scripts, outside a container: they need only the program in PATH."""

import contextlib
import os
import socket
import subprocess

import pytest

from support.program import ANY_STATUS, FAULTLINE, ROOT, faultline

pytestmark = pytest.mark.ci

SCRIPTS = ROOT / "packaging/container"
STARTED = "Transitioning from RECOVERY to RUNNING"


class Container:
    """The variables and the files that the scripts would have in one container."""

    def __init__(self, folder):
        (folder / "faultline").symlink_to(FAULTLINE)
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.address = f"127.0.0.1:{self.port}"
        self.file = folder / "server.properties"
        self.file.write_text(f"log.dirs={folder}/data\nlisteners=PLAINTEXT://{self.address}\n")
        self.variables = {
            "PATH": f"{folder}:{SCRIPTS}/bin:{os.environ['PATH']}",
            "TMPDIR": str(folder),
            "FAULTLINE_CLUSTER_DIR": f"{folder}/cluster",
        }

    def shell(self, line, **options):
        return faultline(line, program=("bash", "-c"), variables=self.variables, **options).text

    def tool(self, line, **options):
        return self.shell(f"{line} --bootstrap-server PLAINTEXT://{self.address}", **options)

    @contextlib.contextmanager
    def started(self, command=None, ready=STARTED, **variables):
        command = command or ("kafka-server-start", self.file)
        environment = os.environ | self.variables | variables
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as run:
            try:
                assert any(ready in line for line in run.stdout)
                yield self
            finally:
                run.terminate()
                run.communicate()
        assert run.returncode == 0


@pytest.fixture
def container(tmp_path):
    return Container(tmp_path)


@pytest.fixture(scope="module")
def broker(tmp_path_factory):
    container = Container(tmp_path_factory.mktemp("broker"))
    container.shell("kafka-storage format -t shop -c server.properties")
    container.shell('kafka-storage format --ignore-formatted -t "$(kafka-storage random-uuid)"')
    authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
    with container.started(
        KAFKA_AUTHORIZER_CLASS_NAME=authorizer, KAFKA_SUPER_USERS="User:ANONYMOUS"
    ):
        yield container


def test_a_group_gets_a_setting(broker):
    broker.tool("kafka-configs --alter --group g --add-config share.auto.offset.reset=earliest")
    assert "reset=earliest" in broker.tool("kafka-configs --describe --group g")


def test_a_topic_is_created_changed_and_deleted(broker):
    create = "kafka-topics --create --topic=a --partition 2 --config segment.ms=9000"
    assert broker.tool(create) == "Created topic a.\n"
    assert "already exists" in broker.tool(create, status=1)
    assert broker.tool(create + " --if-not-exists") == ""
    broker.tool("kafka-topics --alter --topic a --partitions 3")
    broker.tool("kafka-configs --alter --topic a --add-config 'cleanup.policy=[compact,delete]'")
    broker.tool("kafka-configs --alter --topic a --delete-config segment.ms")
    assert "cleanup.policy=compact,delete\n" in broker.tool("kafka-configs --describe --topic a")
    described = broker.tool("kafka-topics --describe --topic a")
    assert "PartitionCount: 3\tReplicationFactor: 1" in described and "segment.ms" not in described
    assert broker.tool("kafka-topics --list --topic 'a|z'") == "a\n"
    broker.tool("kafka-topics --delete --topic a")
    broker.tool("kafka-topics --describe --topic a", status=1)


def test_an_empty_name_deletes_no_topic(broker):
    broker.tool("kafka-topics --create --topic kept")
    broker.tool("kafka-topics --delete --if-exists --topic ''")
    assert "kept" in broker.tool("kafka-topics --list").split()


def test_true_may_have_capitals(broker):
    broker.tool("kafka-console-producer --topic d --property parse.key=True", input="k\tv\n")
    keys = "--property print.key=TRUE --property key.separator=:"
    consume = "kafka-console-consumer --topic d --from-beginning --max-messages 1"
    assert broker.tool(f"{consume} {keys}") == "k:v\n"


def test_the_console_tools_pass_a_record_with_a_key(broker):
    keys = "--property parse.key=true --property key.separator=:"
    broker.tool(f"kafka-console-producer --topic b {keys}", input="k:v\n")
    consume = "kafka-console-consumer --topic b --from-beginning"
    assert broker.tool(f"{consume} --max-messages 1 --property print.key=true") == "k\tv\n"
    assert broker.tool(f"{consume} --timeout-ms 2000") == "v\n"


def test_the_health_checks_describe_the_cluster(broker):
    assert broker.tool("kafka-cluster cluster-id") == "Cluster ID: shop\n"
    assert broker.tool("kafka-broker-api-versions") == f"{broker.address} (id: 1 rack: null)\n"
    assert "LeaderId: 1" in broker.tool("kafka-metadata-quorum describe --status")
    assert broker.tool("kafka-consumer-groups --list") == ""
    broker.shell(f"cub kafka-ready -b {broker.address} 1 60")
    broker.shell(f"cub kafka-ready -b {broker.address} 2 1", status=1)


@pytest.mark.parametrize(
    "line", ["kafka-topics --list", "kafka-cluster cluster-id", "kafka-broker-api-versions"]
)
def test_a_health_check_fails_when_the_program_does(container, line):
    container.tool(f"! {line} --command-config missing")


def test_a_user_gets_a_password_and_a_right(broker):
    broker.tool("kafka-configs --alter --user ann --add-config 'SCRAM-SHA-256=[password=secret]'")
    assert "ann" in broker.shell(f"faultline user list -b {broker.address}")
    broker.tool("kafka-acls --add --allow-principal User:ann --producer --topic c")
    assert "User:ann" in broker.tool("kafka-acls --list --topic c")


@pytest.mark.parametrize(
    "line",
    [
        "kafka-topics --create --topic a --replica-assignment 1",
        "kafka-topics --list --partitions 2",
        "kafka-topics --list more",
        "kafka-console-producer --topic a --property parse.headers=true",
        "kafka-acls --add --allow-principal User:a --deny-principal User:b --topic a",
    ],
)
def test_an_unsupported_option_is_an_error(container, line):
    assert "is not supported" in container.tool(line, status=2)


@pytest.mark.parametrize(
    "variables",
    [
        "KAFKA_NUM_PARTITIONS=many",
        "FAULTLINE_BROKERS=3 FAULTLINE_BROKER_PORTS=1",
        "FAULTLINE_BROKERS=3 KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:SSL",
    ],
)
def test_a_start_that_fails_does_not_say_started(container, variables):
    line = f"{variables} kafka-server-start {container.file}"
    assert STARTED not in container.shell(line, status=2)


def test_zookeeper_takes_its_variables_and_refuses_logins(container, tmp_path):
    container.variables |= {
        "ZOOKEEPER_CLIENT_PORT": str(container.port),
        "ZOOKEEPER_CLIENT_PORT_ADDRESS": "127.0.0.1",
        "ZOOKEEPER_DATA_DIR": f"{tmp_path}/znodes",
    }
    launch = SCRIPTS / "launch-zookeeper"
    assert "ZOO_ENABLE_AUTH" in container.shell(f"ZOO_ENABLE_AUTH=yes {launch}", status=2)
    with container.started(launch, " ready on "):
        assert container.shell("zkServer status") == "Mode: standalone\n"
        assert container.shell(f"zookeeper-shell {container.address} ls /") == "[zookeeper]\n"


@pytest.mark.needs("supervisor", "ip")
def test_three_brokers_share_the_settings_and_each_has_its_port(container):
    # The proxy listens on all interfaces, so this test has a network of its own.
    script = container.file.with_name("test.sh")
    script.write_text(f"""
        ip link set lo up
        export KAFKA_LISTENERS=INNER://:7000,OUTER://:7001 FAULTLINE_BROKER_PORTS=7002,8003
        export KAFKA_ADVERTISED_LISTENERS=INNER://127.0.0.1:7000,OUTER://localhost:8001
        export KAFKA_CREATE_TOPICS=orders:1:3 KAFKA_LOG_RETENTION_HOURS=1
        FAULTLINE_BROKERS=3 kafka-server-start {container.file} &
        trap 'kill $! && wait $!' EXIT
        faultline topic describe orders -b 127.0.0.1:7004 --timeout 60s
        kafka-broker-api-versions --bootstrap-server 127.0.0.1:7003
    """)
    output = container.shell(f"unshare --map-root-user --net bash -e {script}")
    assert " retention.ms=3600000" in output
    assert "127.0.0.1:7004 (id: 3 " in output
    assert "broker 3 listens on port 8003, and advertises OUTER://localhost:8003" in output
    assert list(container.file.parent.glob("data/cluster/node-*/data/orders-0"))


@pytest.mark.needs("supervisor")
@pytest.mark.parametrize(("directory", "warns"), [("volume/data", False), ("elsewhere", True)])
def test_a_start_warns_if_its_data_are_beside_the_volume(container, tmp_path, directory, warns):
    # The start goes no further, because the directory is Apache Kafka's.
    (tmp_path / directory).mkdir(parents=True)
    (tmp_path / directory / "meta.properties").write_text("version=1\nnode.id=1\ncluster.id=a\n")
    line = (
        f"mkdir -p {tmp_path}/volume; mount --bind {tmp_path}/volume {tmp_path}/volume; "
        f"KAFKA_LOG_DIRS={tmp_path}/{directory} timeout 60 kafka-server-start {container.file}"
    )
    unshare = "unshare --map-root-user --mount --net"
    output = container.shell(f"{unshare} bash -ec '{line}'", status=ANY_STATUS)
    assert f"data directory: {tmp_path}/{directory}" in output
    assert (f"{tmp_path}/volume" in output.partition("none of the mounted")[2]) == warns
