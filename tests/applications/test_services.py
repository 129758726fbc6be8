"""Tests `faultline app` with servers, requests and binary records, from the outside."""

import base64
import json
import pathlib

import pytest

from applications import services
from applications.case import IN_AND_OUT, NO_FAILURE, PYTHON, AppCase

SERVICE = ("--records", 24, "--", PYTHON, pathlib.Path(__file__).resolve().with_name("service.py"))
ONE_KILL = ("--faults", "kill", "--runs", 1)
TABLE = "create table seen (id serial, word text, at timestamp default now())"
POSTGRES = (
    "--with",
    "postgres://shop@store:5433/orders",
    "--setup",
    f"postgres:{TABLE}",
    "--reads",
    "in",
)
ROWS = ("--writes", "postgres:select * from seen")
# It takes requests into a topic. After one failed send it refuses all others.
BRIDGE = """
import http.server, sys, confluent_kafka
producer, errors = confluent_kafka.Producer({"bootstrap.servers": "localhost:9092", "message.timeout.ms": 5000}), []
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if not any(errors):
            producer.produce("out", body, on_delivery=lambda error, _: errors.append(error))
        if "early" not in sys.argv:
            producer.flush()
        self.send_response(400 if any(errors) else 200)
        self.end_headers()
http.server.HTTPServer(("", 8080), Handler).serve_forever()
"""
# It sends ApiVersions, closes its sending side, and fails unless a response arrives.
HALF_CLOSING = """
import socket, struct
broker = socket.create_connection(("localhost", 9092))
broker.sendall(struct.pack(">ihhih", 10, 18, 0, 1, -1))
broker.shutdown(socket.SHUT_WR)
assert broker.recv(4)
"""
# It writes a file at its first start without syncing it. With "clean" it also refuses to start
# after a crash.
IDENTITY_SERVER = """
import os, signal, socket, sys
os.chdir(sys.argv[1])
if not os.listdir():
    open("identity", "w").write("first")
    os.fsync(os.open(".", os.O_RDONLY))
assert open("identity").read() == "first"
if "clean" in sys.argv:
    os.mkdir("running")
    os.fsync(os.open(".", os.O_RDONLY))
    signal.signal(signal.SIGTERM, lambda *_: (os.rmdir("running"), os._exit(0)))
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as client:
        client.recv(1) and client.sendall(b"!")
"""


class Servers(AppCase):
    @pytest.mark.nightly(every=3)
    def test_a_loss_before_commit_is_explained_repeats_and_is_shrunk(self):
        result = self.app(
            1,
            *POSTGRES,
            *ROWS,
            "--faults",
            "kill",
            "--runs",
            2,
            "--save",
            "test.toml",
            *SERVICE,
            "postgres",
            "early",
        )
        self.assertRegex(
            result["failure"]["text"],
            r"committed offset \d+ of in-\d, and was killed before the COMMIT of",
        )
        self.assertIn("without /at and /id", result["conditions"]["compared"])
        self.assertTrue(result["deterministic"])
        self.assertIn("insert into seen", (self.folder / result["failure"]["report"]).read_text())
        self.assertIn(TABLE, self.call(2, "run", result["failure"]["report"]).text)

        faults = (
            'fault=[{at="0s", kind="kill", node="actor", when="before COMMIT"}, '
            '{at="1s", kind="power_loss", node="postgres-0"}]'
        )
        self.call(
            0,
            "shrink",
            "test.toml",
            "--seed",
            1,
            "--set",
            "chaos={}",
            "--set",
            faults,
            "--out",
            "small.toml",
        )
        self.assertEqual((self.folder / "small.toml").read_text().count("[[fault]]"), 1)

    @pytest.mark.nightly(every=3)
    def test_a_power_loss_takes_only_commits_that_were_not_synced(self):
        for work, status in ("postgres", NO_FAILURE), ("unsynced", 1):
            self.app(
                status, *POSTGRES, *ROWS, "--faults", "server-down", "--runs", 1, *SERVICE, work
            )

    @pytest.mark.ci
    def test_a_lost_response_doubles_a_write(self):
        for server, *options in (
            ("mariadb", "--setup", f"mariadb:{TABLE}", "--writes", "mariadb:select * from seen"),
            ("redis", "--writes", "redis:lrange seen 0 -1"),
        ):
            with self.subTest(server):
                result = self.app(
                    1,
                    "--with",
                    server,
                    "--reads",
                    "in",
                    *options,
                    *services.EXACTLY_ONCE,
                    "--faults",
                    "lost-response",
                    "--runs",
                    1,
                    *SERVICE,
                    server,
                )
                self.assertEqual(
                    result["failure"]["mistake"], "write-not-idempotent", result["text"]
                )

    @pytest.mark.nightly(every=3)
    def test_a_lost_delete_breaks_last_value(self):
        rows = "insert into seen (word) select 'record-' || to_char(n, 'fm00') "
        rows += "from generate_series(0, 29) n"
        options = (*POSTGRES, "--setup", f"postgres:{rows}", *ROWS, "--guarantee", "last-value")
        result = self.app(1, *options, "--faults", "kill", "--runs", 2, *SERVICE, "delete", "early")
        self.assertEqual(result["failure"]["rule"], "output-unexpected")

    @pytest.mark.nightly(every=3)
    def test_the_database_says_which_columns_are_generated(self):
        rows = "postgres:select * from late"
        options = (*POSTGRES, "--writes", rows, *services.EXACTLY_ONCE, "--faults", "kill")
        result = self.app(NO_FAILURE, *options, "--runs", 2, *SERVICE, "own_table")
        self.assertIn("without /ticket", result["conditions"]["compared"])

        rows = "mariadb:select id as ticket, word from seen"
        options = ("--with", "mariadb", "--setup", f"mariadb:{TABLE}", "--reads", "in")
        result = self.app(NO_FAILURE, *options, "--writes", rows, *ONE_KILL, *SERVICE, "mariadb")
        self.assertIn("without /ticket", result["conditions"]["compared"])

    @pytest.mark.nightly(every=3)
    def test_a_database_raises_the_injected_errors_itself(self):
        mariadb = ("--with", "mariadb", "--setup", f"mariadb:{TABLE}", "--reads", "in")
        mariadb += ("--writes", "mariadb:select * from seen")
        for server, options, kind, text in (
            ("postgres", (*POSTGRES, *ROWS), "error-response", "SerializationFailure"),
            ("postgres", (*POSTGRES, *ROWS), "lasting-error", "ReadOnlySqlTransaction"),
            ("mariadb", mariadb, "error-response", "(1020, 'Record has changed"),
            ("mariadb", mariadb, "lasting-error", "(1290, 'The server is running"),
        ):
            with self.subTest(server=server, kind=kind):
                faults = ("--faults", kind, "--runs", 1, "--fail-on", "crash")
                report = self.app(1, *options, *faults, *SERVICE, server)["failure"]["report"]
                self.assertIn(text, ((self.folder / report).parent / "logs/app-0.log").read_text())

    @pytest.mark.nightly(every=3)
    def test_a_server_keeps_its_installation_and_is_named_if_it_does_not_start_again(self):
        (self.folder / "server.py").write_text(IDENTITY_SERVER)
        options = ("--with", "server.toml", *IN_AND_OUT, "--faults", "server-down", "--runs", 1)
        for status, mode in (NO_FAILURE, "any"), (6, "clean"):
            command = json.dumps([PYTHON, "server.py", "{{data}}", mode])
            (self.folder / "server.toml").write_text(
                f'[[program]]\nname = "identity"\ncommand = {command}\nready.port = 7000\n'
            )
            result = self.app(status, *options, *SERVICE, "ask")
        self.assertEqual(result["verdict"], "inconclusive")
        self.assertRegex(result["conditions"]["inconclusive"], "(?s)identity-0.*FileExistsError")

    @pytest.mark.nightly(every=3)
    def test_a_file_adds_servers(self):
        (self.folder / "more.toml").write_text(
            'program = [{ use = "zookeeper", count = 3 }, { use = "redis", name = "store" }]'
        )
        self.app(
            NO_FAILURE,
            "--with",
            "more.toml",
            "--reads",
            "in",
            "--writes",
            "store:lrange seen 0 -1",
            "--faults",
            "server-down",
            "--runs",
            3,
            *SERVICE,
            "zookeeper",
        )

    @pytest.mark.nightly(every=3)
    def test_bad_input_gets_the_message_of_its_server(self):
        (self.folder / "wrong.sql").write_text("select 1;\ncreate tabel other ();\n")
        (self.folder / "absent.toml").write_text(
            '[[program]]\nuse = "redis"\npackage.executable = "absent"\n'
        )
        for options, message in (
            (
                (*POSTGRES, "--writes", "postgres:select wrod from seen"),
                'column "wrod" does not exist',
            ),
            ((*POSTGRES, *ROWS, "--setup", "wrong.sql"), "wrong.sql:2: ERROR:  syntax error"),
            ((*POSTGRES, *ROWS, "--setup", "psql -c 'drop table none'"), "ERROR:"),
            ((*IN_AND_OUT, "--with", "absent.toml"), "apt install redis-server"),
            ((*IN_AND_OUT, "--with", "postgress"), "did you mean 'postgres'"),
            (("--reads", "in", *ROWS), "add --with postgres"),
            (IN_AND_OUT, "--with postgres://store:PORT"),
        ):
            with self.subTest(message):
                self.assertIn(message, self.app(2, *options, *SERVICE, "postgres")["reason"])

    @pytest.mark.nightly(every=3)
    def test_a_query_that_the_program_does_not_change_tests_nothing(self):
        result = self.app(1, *POSTGRES, "--writes", "postgres:select 1", *SERVICE, "postgres")
        self.assertEqual(result["verdict"], "tested nothing")

    @pytest.mark.nightly(every=3)
    def test_both_versions_of_the_examples(self):
        for name in "outbox", "payments", "chain":
            with self.subTest(name):
                service = services.copy_to(self.folder, name)
                arguments = (*service.options, *ONE_KILL, "--", *service.command)
                failure = self.app(1, *arguments, service.faulty)["failure"]
                self.assertEqual(failure["mistake"], service.mistake, failure["text"])
                self.assertEqual(failure["application"], "ledger" if name == "chain" else "app")
                self.app(NO_FAILURE, *arguments)


class Records(AppCase):
    @pytest.mark.nightly(every=3)
    def test_members_that_change_are_left_out_unless_nothing_is_left(self):
        self.assertIn(
            "/meta/at and /meta/id",
            self.app(NO_FAILURE, *IN_AND_OUT, *ONE_KILL, *SERVICE, "stamped")["conditions"][
                "compared"
            ],
        )
        self.assertIn("different output", self.app(2, *IN_AND_OUT, *SERVICE, "anonymous")["reason"])

    @pytest.mark.nightly(every=3)
    def test_a_command_reads_the_files_of_the_program(self):
        for status, *order in (NO_FAILURE,), (1, "early"):
            self.app(
                status,
                "--reads",
                "in",
                "--writes",
                "sh:cat seen.txt",
                *ONE_KILL,
                *SERVICE,
                "file",
                *order,
            )

    @pytest.mark.nightly(every=3)
    def test_no_byte_of_the_input_is_altered(self):
        text = base64.b64encode(b"\0\n\xff\xc3\xa4").decode()
        line = json.dumps(
            {"key_base64": text, "value_base64": text, "headers_base64": {"h": text}}
        ).encode()
        dump = b'{"topic":"t","partition":9,"offset":0,"headers":["h",X],"key":X,"payload":X}'
        (self.folder / "input").write_bytes(
            line + b"\n" + dump.replace(b"X", b'"\\u0000\\n\xff\xc3\xa4"')
        )
        result = self.app(
            2,
            "--reads",
            "in",
            "--writes",
            "-",
            "--input",
            "input",
            "--id",
            ".*",
            *SERVICE,
            "hexadecimal",
        )
        self.assertIn(
            "all records the identity '000affc3a4 000affc3a4 000affc3a4'", result["reason"]
        )

    @pytest.mark.ci
    def test_a_dead_letter_stands_in_for_a_call(self):
        options = (
            "--with",
            "https://api.example.com",
            "--reads",
            "in",
            "--writes",
            "api-example-com:/words",
            "--faults",
            "error-response",
            "--runs",
            2,
        )
        self.assertIn(
            "1 dead letter",
            self.app(NO_FAILURE, *options, "--dead-letter", "parked", *SERVICE, "call")["text"],
        )
        self.assertEqual(
            self.app(1, *options, *SERVICE, "call")["failure"]["mistake"], "failed-write-skipped"
        )

    @pytest.mark.nightly(every=3)
    def test_the_brokers_have_the_address_the_authority_and_the_login_that_the_program_expects(
        self,
    ):
        settings = (
            "bootstrap.servers=events.example.com:9096",
            "security.protocol=SASL_SSL",
            "ssl.ca.location=keys/ca.pem",
            "sasl.mechanism=SCRAM-SHA-512",
            "sasl.username=ann",
            "sasl.password=secret",
        )
        options = (
            *IN_AND_OUT,
            "--tls-ca",
            "keys/ca.pem",
            "--login",
            "ann:secret",
            "--faults",
            "lost-response",
            "--runs",
            1,
        )
        self.assertIn(
            "events.example.com", self.app(1, *options, *SERVICE, "copy", *settings)["reason"]
        )
        result = self.app(
            NO_FAILURE,
            *options,
            "--broker-address",
            "events.example.com:9096",
            *SERVICE,
            "copy",
            *settings,
        )
        self.assertTrue(result["deterministic"])

    @pytest.mark.ci
    def test_the_gateway_passes_responses_on_after_a_half_close(self):
        start = ("sh", "-c", '"$1" -c "$0" && exec "$@"', HALF_CLOSING, *SERVICE[3:], "copy")
        self.app(NO_FAILURE, *IN_AND_OUT, "--tls", *ONE_KILL, *SERVICE[:3], *start)

    @pytest.mark.nightly(every=3)
    def test_a_success_obliges_and_a_service_that_never_recovers_stalls(self):
        options = (
            "--reads",
            "http://localhost:8080/",
            "--writes",
            "out",
            "--runs",
            2,
            "--records",
            24,
            "--input-template",
            '{"key": "k", "value": {"order": {{number}}}}',
            "--faults",
        )
        self.assertEqual(
            self.app(1, *options, "kill", "--", PYTHON, "-c", BRIDGE, "early")["failure"][
                "mistake"
            ],
            "confirmed-before-write",
        )
        self.assertIn(
            "1 failed request",
            self.app(NO_FAILURE, *options, "kill", "--", PYTHON, "-c", BRIDGE)["text"],
        )
        self.assertIn(
            "status 400",
            self.app(3, *options, "metadata", "--", PYTHON, "-c", BRIDGE)["failure"]["text"],
        )

    @pytest.mark.ci
    def test_assertions_are_findings(self):
        result = self.app(
            1, "--reads", "in", "--faults", "kill", "--runs", 2, *SERVICE, "asserting"
        )
        self.assertIn("the assertion 'each word is new' failed", result["failure"]["text"])
        self.assertEqual(result["unmet_assertions"], ["a word is empty"])
