"""Compares our reader of properties files with java.util.Properties, and gives such files to both
servers and to a command."""

import contextlib
import random
import re
import subprocess

import pytest
import wire
from java_formats.ask_java import ask_java, lines_of

from support.program import BUILD, FAULTLINE, faultline

TOKENS = (
    *"abtnrfu0Dü€😀==::#!\\\\\\   \t\f\v\x1a\x85\xa0\n\n\r",
    *("\r\n", "\\\n", "\\\r\n", "\\\r", "\\\\", "key", "\nkey="),
    *(r"\u00fc", r"\u20AC", r"\u0000", r"\u003d", r"\u005C", r"\uD83D\uDE00", "\\u00\\\n 41"),
)
RARE_TOKENS = r"\uD83D", r"\uDE00", r"\u+041", r"\u-041", r"\u0x41", r"\uu0041"


def generated_texts(count):
    rng = random.Random(1)
    weights = [10] * len(TOKENS) + [1] * len(RARE_TOKENS)
    for _ in range(count):
        yield "".join(rng.choices(TOKENS + RARE_TOKENS, weights, k=rng.choice((1, 2, 4, 8, 40))))


def pairs_in(line):
    return None if line.startswith("!") else dict(pair.split(":")[:2] for pair in line.split())


@pytest.mark.ci
@pytest.mark.needs("java", "mvn")
@pytest.mark.parametrize("encoding", ["ISO-8859-1", "UTF-8"])
def test_generated_files_mean_what_they_mean_to_java(encoding):
    files = [text.encode(encoding, "ignore") for text in generated_texts(30_000)]
    ours = lines_of([BUILD / "tests/print_properties"], files)
    javas = ask_java("LoadProperties.java", files, encoding)
    for file, our, java in zip(files, ours, javas, strict=True):
        assert pairs_in(our) == pairs_in(java), file
    assert 100 < sum(line.startswith("!") for line in ours) < len(files) / 4

    pairs = {pair for line in ours if not line.startswith("!") for pair in line.split()}
    values, written = zip(*(pair.split(":")[1:] for pair in pairs), strict=True)
    lines = [b"k=" + bytes.fromhex(text) + b"\n" for text in written]
    read_back = ask_java("LoadProperties.java", lines, "ISO-8859-1")
    assert read_back == [f"{b'k'.hex()}:{value}" for value in values]


@contextlib.contextmanager
def server(kind, folder, content, *options):
    """Yields the address of a server with this file."""
    (folder / "settings").write_bytes(content)
    command = FAULTLINE, kind, "--config", "settings", "--data", "data", "--listen", "127.0.0.1:0"
    with subprocess.Popen([*command, *options], stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process.stdout.readline().split(" ready on ")[1].split()[0].rstrip(",:")
        finally:
            process.kill()


@pytest.mark.parametrize(
    "content",
    [
        rb"broker.rack=Z\u00FCrich",
        "broker.rack=Zürich \t\n".encode(),
        "broker.rack=Zürich\r\n".encode("utf-8-sig"),
        "broker.rack=Zürich\n".encode("latin-1"),
        "# a comment\r\fbroker\\.rack : Zü\\\r   rich\r".encode(),
        "num.partitions=x\nnum.partitions=1\nsuper.users\nbroker.rack Zürich".encode(),
    ],
)
def test_a_broker_reads_each_way_to_write_a_value(folder, content):
    with server("broker", folder, content) as address:
        rack = wire.Client(address).describe(wire.BROKER, "1")["broker.rack"]
        assert rack["value"] == "Zürich"


def test_zookeeper_trims_a_value_and_takes_the_last_of_a_key(folder):
    content = b"# zoo.cfg\rtickTime=x\rtickTime=\\u0031234 \r4lw.commands.whitelist=conf\r"
    with server("zookeeper", folder, content) as address, wire.connect(address) as link:
        link.sendall(b"conf")
        assert b"tickTime=1234\n" in link.makefile("rb").read()


def test_a_command_trims_the_values_of_its_file(folder):
    with server("broker", folder, b"") as address:
        text = f"#\rlone\rsecurity.protocol=PLAINTEX\\u0054 \rbootstrap.servers={address} \r"
        (folder / "client").write_text(text)
        faultline("topic", "list", "--command-config", "client", "--timeout", "5000")


COMMANDS = (
    ("broker", "--data", "data", "--listen", "127.0.0.1:0", "--config"),
    ("zookeeper", "--data", "data", "--listen", "127.0.0.1:0", "--config"),
    ("topic", "list", "-b", "127.0.0.1:0", "--command-config"),
)


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize(
    ("content", "message"),
    [
        ("a.password=SECRET\n".encode("utf-16"), "file:1: a zero byte, as in UTF-16"),
        ("a.password=SECRET\n".encode("utf-16-be"), "file:1: a zero byte, as in UTF-16"),
        (b"\r\na.password=SECRET\\uSECRET", "file:2: expected four hexadecimal digits"),
        (b"a.password=SECRET\\uD83D", "file:1: .* is half of a surrogate pair"),
        (b"#" * (4 << 20) + b"\n", "file (is too large|has more than)"),
    ],
    ids=["UTF-16", "UTF-16 without a mark", "escape", "surrogate", "too large"],
)
def test_a_bad_file_gets_its_cause_and_is_not_quoted(folder, command, content, message):
    (folder / "file").write_bytes(content)
    errors = faultline(*command, "file", status=2, timeout=30).stderr
    assert re.search(message, errors)
    assert "SECRET" not in errors


@pytest.mark.parametrize("command", COMMANDS[:2])
def test_a_server_refuses_an_endless_file_a_directory_and_the_rest_of_a_secret(folder, command):
    limited = "prlimit", f"--as={4 << 30}", FAULTLINE
    assert "at most 4 MiB" in faultline(*command, "/dev/zero", status=2, program=limited).stderr
    assert "Is a directory" in faultline(*command, ".", status=2, timeout=30).stderr
    errors = faultline(*command, "/dev/stdin", input="\nSEC.RET\n", status=2, timeout=30).stderr
    assert errors.endswith("/dev/stdin:2: expected key=value\n")


def test_the_variable_of_a_container_keeps_its_line_ends_and_has_escapes(folder, monkeypatch):
    monkeypatch.setenv("KAFKA_BROKER_RACK", "Z\\u00FC\\\r\n  rich\r\nword\r\na=\\\\\nb")
    with server("broker", folder, b"", "--container") as address:
        rack = wire.Client(address).describe(wire.BROKER, "1")["broker.rack"]
        assert rack["value"] == "Zürich\r\nword\r\na=\\\nb"

    monkeypatch.setenv("KAFKA_BROKER_RACK", "SECRET\\user")
    errors = faultline(*COMMANDS[0], "settings", "--container", status=2, timeout=30).stderr
    assert "KAFKA_BROKER_RACK:1: expected four hexadecimal digits" in errors
    assert "SECRET" not in errors
