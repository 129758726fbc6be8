"""Measures what security costs our broker: the memory of idle TLS connections, and the instructions
of SASL, ACLs and metrics."""

import contextlib
import re
import resource
import shutil
import socket
import ssl
import struct

from clusters import Failed, free_addresses, resident_bytes, run
from measurements import Measurement
from single import FaultlineBroker

CONNECTIONS = 10_000
USER, PASSWORD, TOPIC = "bench", "bench-secret", "counted"
METRICS_KEY = "metrics.listener"
API_VERSIONS, CREATE_ACLS = 18, 30


class Certificate:
    """A certificate for 127.0.0.1 that signs itself, in PEM files."""

    def __init__(self, directory):
        key, self.path, keystore = (
            directory / "key.pem",
            directory / "certificate.pem",
            directory / "keystore.pem",
        )
        run(
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-days",
            1,
            "-subj",
            "/CN=127.0.0.1",
            "-addext",
            "subjectAltName=IP:127.0.0.1",
            "-keyout",
            key,
            "-out",
            self.path,
        )
        keystore.write_text(key.read_text() + self.path.read_text())
        self.settings = {"ssl.keystore.type": "PEM", "ssl.keystore.location": keystore}
        self.kcat_options = ["-X", "security.protocol=ssl", "-X", f"ssl.ca.location={self.path}"]


def connect(address):
    host, port = address.split(":")
    connection = socket.create_connection((host, int(port)), timeout=60)
    # or each first request waits 40 ms after the handshake
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def call(connection, key, version, body=b""):
    """Sends a request of a version without tagged fields. Returns the body of the response."""
    request = struct.pack(">hhih", key, version, 1, -1) + body
    connection.sendall(struct.pack(">i", len(request)) + request)
    with connection.makefile("rb") as stream:
        if length := stream.read(4):
            return stream.read(struct.unpack(">i", length)[0])[4:]
    raise Failed(f"the broker has closed the connection after a request with key {key}")


def measure_idle_connections(program, directory, certificate):
    """Each connection has had a request and its response. The measurement is the whole process."""
    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    settings = certificate.settings | {
        "max.connections": CONNECTIONS + 10,
        "max.connections.per.ip": CONNECTIONS + 10,
    }
    context = ssl.create_default_context(cafile=certificate.path)
    with (
        contextlib.closing(FaultlineBroker(program, directory, ["SSL"], settings)) as broker,
        contextlib.ExitStack() as held,
    ):
        for _ in range(CONNECTIONS):
            connection = context.wrap_socket(
                connect(broker.addresses["SSL"]), server_hostname="127.0.0.1"
            )
            call(held.enter_context(connection), API_VERSIONS, 0)
        return Measurement(
            f"memory with {CONNECTIONS:,} idle TLS connections",
            resident_bytes(broker.pid) / 1e6,
            "MB",
            at_most=400,
        )


def allow_topic(broker):
    """Lets the user read and write the topic, among a hundred ACLs of other users and topics."""

    def acl(topic, user, operation):
        topic_type, literal, allow = 2, 3, 3
        name, principal, host = (
            struct.pack(">h", len(text)) + text.encode() for text in (topic, f"User:{user}", "*")
        )
        return (
            bytes([topic_type])
            + name
            + bytes([literal])
            + principal
            + host
            + bytes([operation, allow])
        )

    read, write = 3, 4
    acls = [acl(TOPIC, USER, read), acl(TOPIC, USER, write)] + [
        acl(f"other-{i}", f"other-{i}", read) for i in range(100)
    ]
    with connect(broker.addresses["PLAINTEXT"]) as connection:
        response = call(connection, CREATE_ACLS, 1, struct.pack(">i", len(acls)) + b"".join(acls))
    if error := struct.unpack_from(">h", response, 8)[0]:
        raise Failed(f"CreateAcls has failed with error {error}")


def count_instructions(program, directory, secured, messages):
    """Of a broker's whole life, in which kcat writes and reads this many messages of 100 B, in
    batches of 16 KB."""
    settings, listener, client = {}, "PLAINTEXT", []
    if secured:
        listener = "SASL_PLAINTEXT"
        settings = {
            "sasl.enabled.mechanisms": "PLAIN",
            "super.users": "User:ANONYMOUS",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config": (
                "org.apache.kafka.common.security.plain.PlainLoginModule required "
                f'user_{USER}="{PASSWORD}";'
            ),
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            METRICS_KEY: free_addresses(1)[0],
        }
        client = [
            "-X",
            "security.protocol=sasl_plaintext",
            "-X",
            "sasl.mechanism=PLAIN",
            "-X",
            f"sasl.username={USER}",
            "-X",
            f"sasl.password={PASSWORD}",
        ]
    counts = directory / "counts"
    valgrind = [
        "valgrind",
        "--tool=cachegrind",
        "--cache-sim=no",
        f"--cachegrind-out-file={counts}",
    ]
    # how many batches share a sync depends on the machine's speed
    settings["log.flush.interval.messages"] = 2**63 - 1
    with contextlib.closing(
        FaultlineBroker(program, directory, [listener], settings, valgrind, ["--io", "epoll"])
    ) as broker:
        broker.admin("topic", "create", TOPIC, "--partitions", 1)
        if secured:
            allow_topic(broker)
        lines = directory / "messages"
        lines.write_bytes((b"x" * 100 + b"\n") * messages)
        client += ["-b", broker.addresses[listener], "-t", TOPIC]
        run(
            "kcat",
            "-P",
            *client,
            "-l",
            lines,
            "-X",
            "batch.size=16384",
            "-X",
            "linger.ms=1000",
            "-X",
            "max.in.flight=1",
        )
        run("kcat", "-C", *client, "-o", "beginning", "-c", messages, "-f", "")
    return int(re.search(r"^summary: (\d+)", counts.read_text(), re.MULTILINE)[1])


def measure_instructions(program, directory):
    """The difference between a long run and a short one leaves out the start, the login and the
    end."""
    if not shutil.which("valgrind"):
        raise Failed("valgrind not found (on Debian: apt-get install valgrind)")
    directory.mkdir()
    # Debian's valgrind cannot read what clang writes for debuggers
    stripped = directory / "faultline"
    run("strip", "-o", stripped, program)

    def of_messages(secured):
        few, many = (
            count_instructions(stripped, directory / f"{secured}-{n}", secured, n)
            for n in (20_000, 420_000)
        )
        return many - few

    percent = (of_messages(True) / of_messages(False) - 1) * 100
    return Measurement("instructions that SASL, ACLs and metrics add", percent, "%", at_most=3)
