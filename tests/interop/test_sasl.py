"""Tests logins: other people's clients with each mechanism, and on a plain socket the mistakes that
no client makes."""

import base64
import contextlib
import hashlib
import hmac
import http.server
import io
import json
import pathlib
import re
import struct
import subprocess
import tempfile
import threading
import time
import unittest

import confluent_kafka
import kafka
import pytest
import wire
from cluster import Cluster
from kafka.net.sasl.oauth import AbstractTokenProvider
from tokens import Issuer, base64url

from broker import Broker, kcat, wait_until
from support.program import FAULTLINE

pytestmark = pytest.mark.ci


MECHANISMS = ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER")
UNSUPPORTED_MECHANISM, ILLEGAL_STATE, FAILED = 33, 34, 58
METADATA = wire.metadata([])


class Peer(wire.Connection):
    def call(self, key, version, layout, values, response_layout):
        return wire.read(
            response_layout, io.BytesIO(self.ask(wire.frame(key, version, layout, values))), False
        )

    def handshake(self, mechanism, version=1):
        return self.call(17, version, "s", [mechanism], "h<s>")

    def token(self, text):
        """Error code, message, the broker's token, lifetime."""
        return self.call(36, 1, "y", [text.encode()], "hsyq")

    def plain(self, user, password, acts_as=""):
        return self.handshake("PLAIN")[0] or self.token(f"{acts_as}\0{user}\0{password}")[0]

    def challenge(self, user):
        self.handshake("SCRAM-SHA-256")
        self.first = f"n={user},r=mine"
        self.challenged = self.token("n,," + self.first)[2].decode()
        return dict(part.split("=", 1) for part in self.challenged.split(","))

    def prove(self, challenge, password, nonce="{}"):
        salted = hashlib.pbkdf2_hmac(
            "sha256", password.encode(), base64.b64decode(challenge["s"]), int(challenge["i"])
        )
        key = hmac.digest(salted, b"Client Key", "sha256")
        final = "c=biws,r=" + nonce.format(challenge["r"])
        signature = hmac.digest(
            hashlib.sha256(key).digest(),
            f"{self.first},{self.challenged},{final}".encode(),
            "sha256",
        )
        return self.token(
            final + ",p=" + base64.b64encode(bytes(a ^ b for a, b in zip(key, signature))).decode()
        )

    def bearer(self, token):
        self.handshake("OAUTHBEARER")
        response = self.token(f"n,,\1auth=Bearer {token}\1\1")
        return self.token("\1") if response[2] == b'{"status":"invalid_token"}' else response

    def is_served(self):
        try:
            return self.ask(METADATA)[:4] == struct.pack(">i", 1)  # one broker
        except ConnectionError:
            return False


class SaslCase(unittest.TestCase):
    SETTINGS = ()

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.issuer = Issuer(cls.folder, "first")
        cls.keys = [cls.issuer.key]

        class Endpoints(http.server.BaseHTTPRequestHandler):
            def respond(self, status, body):
                self.send_response(status)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

            def do_GET(self):
                self.respond(200, {"keys": cls.keys})

            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                known = (
                    self.headers["Authorization"]
                    == "Basic " + base64.b64encode(b"carol:secret").decode()
                )
                self.respond(
                    200 if known else 401, {"access_token": cls.issuer.token()} if known else {}
                )

            def log_message(self, *_):
                pass

        web = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Endpoints))
        threading.Thread(target=web.serve_forever, daemon=True).start()
        cls.addClassCleanup(web.shutdown)
        cls.url = f"http://127.0.0.1:{web.server_port}"
        broker = Broker(
            "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=" + ",".join(MECHANISMS),
            'listener.name.plaintext.plain.sasl.jaas.config=Module required user_alice="a-secret" '
            'user_bob="b";',
            f"sasl.oauthbearer.jwks.endpoint.url={cls.url}/keys",
            "sasl.oauthbearer.jwks.endpoint.refresh.ms=200",
            "sasl.oauthbearer.expected.issuer=us",
            "sasl.oauthbearer.expected.audience=kafka",
            "connection.failed.authentication.delay.ms=10",
            *cls.SETTINGS,
        )
        users = [
            f"--add-scram={mechanism}=[name=alice,password=a-secret]"
            for mechanism in MECHANISMS[1:3]
        ]
        subprocess.run(
            [
                FAULTLINE,
                "format",
                "--data",
                broker.data,
                "--node-id=1",
                "--cluster-id=c",
                "--standalone",
                *users,
            ],
            check=True,
            capture_output=True,
        )
        cls.broker = cls.enterClassContext(broker)

    def peer(self):
        peer = Peer(self.broker.address)
        self.addCleanup(peer.close)
        return peer

    def command(self, *words, properties=None, stdin=""):
        file = self.folder / "client.properties"
        file.write_text(
            f"bootstrap.servers={self.broker.address}\nsecurity.protocol=SASL_PLAINTEXT\n"
            + (
                properties
                or "sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=a.ScramLoginModule required \\\n"
                '  username="alice" \\\n  password="a-secret";\n'
            )
        )
        return subprocess.run(
            [FAULTLINE, *words, "--command-config", file],
            input=stdin,
            capture_output=True,
            text=True,
            timeout=60,
        )


class Clients(SaslCase):
    def test_kcat_logs_in_with_each_password_mechanism(self):
        for mechanism in MECHANISMS[:3]:
            login = [
                "-Xsecurity.protocol=SASL_PLAINTEXT",
                f"-Xsasl.mechanisms={mechanism}",
                "-Xsasl.username=alice",
                "-Xsasl.password=a-secret",
            ]
            kcat(self.broker, *login, "-P", "-t", mechanism, stdin=b"hello\n")
            self.assertEqual(
                kcat(self.broker, *login, "-C", "-t", mechanism, "-c1", "-q"), b"hello\n"
            )

    def test_librdkafka_logs_in_with_a_token(self):
        producer = confluent_kafka.Producer(
            {
                "bootstrap.servers": self.broker.address,
                "security.protocol": "SASL_PLAINTEXT",
                "sasl.mechanisms": "OAUTHBEARER",
                "oauth_cb": lambda _: (self.issuer.token(), time.time() + 600),
            }
        )
        errors = []
        producer.produce("tokens", b"hello", on_delivery=lambda error, _: errors.append(error))
        producer.flush(30)
        self.assertEqual(errors, [None])

    def test_kafka_python_logs_in_with_bare_tokens(self):
        issuer = self.issuer

        class Tokens(AbstractTokenProvider):
            def token(self):
                return issuer.token()

        for mechanism in MECHANISMS:
            producer = kafka.KafkaProducer(
                bootstrap_servers=self.broker.address,
                security_protocol="SASL_PLAINTEXT",
                sasl_mechanism=mechanism,
                sasl_plain_username="alice",
                api_version=(2, 5, 0),
                sasl_plain_password="a-secret",
                sasl_oauth_token_provider=Tokens(),
            )
            self.addCleanup(producer.close)
            self.assertEqual(producer.send("python", b"hello").get(30).topic, "python")

    def test_our_commands_log_in_with_each_mechanism(self):
        (self.folder / "token").write_text(self.issuer.token() + "\n")
        oauth = "sasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url="
        client = "\nsasl.oauthbearer.client.id=carol\nsasl.oauthbearer.client.secret=secret"
        for properties in (
            *(
                f"sasl.mechanisms={name}\nsasl.username=alice\nsasl.password=a-secret"
                for name in MECHANISMS[:3]
            ),
            f"{oauth}file://{self.folder}/token",
            f"{oauth}{self.url}/token{client}",
        ):
            done = self.command("topic", "list", properties=properties)
            self.assertEqual((done.returncode, done.stderr), (0, ""), properties)
        done = self.command(
            "topic",
            "list",
            properties="sasl.mechanism=PLAIN\nsasl.username=alice\nsasl.password=guess",
        )
        self.assertEqual(done.returncode, 1)
        self.assertIn("SASL_AUTHENTICATION_FAILED", done.stderr)

    def test_users_are_made_changed_and_deleted_and_survive_a_kill(self):
        def logs_in(password):
            peer = self.peer()
            return peer.prove(peer.challenge("dave"), password)[0] == 0

        self.assertEqual(self.command("user", "set", "dave", stdin="one\n").returncode, 0)
        self.assertTrue(logs_in("one"))
        late = self.peer()
        challenge = late.challenge("dave")
        self.command(
            "user",
            "set",
            "dave",
            "--password=two",
            "--mechanism=SCRAM-SHA-256",
            "--iterations=8192",
        )
        self.assertEqual(late.prove(challenge, "one")[0], FAILED)
        self.broker.kill()
        self.broker.start()
        self.assertEqual([logs_in("one"), logs_in("two")], [False, True])
        self.assertEqual(
            [
                user["iterations"]
                for user in json.loads(self.command("user", "list", "dave", "--json").stdout)
            ],
            [8192, 4096],
        )
        self.assertEqual(self.command("user", "delete", "dave").returncode, 0)
        self.assertFalse(logs_in("two"))
        self.assertIn("RESOURCE_NOT_FOUND", self.command("user", "delete", "dave").stderr)

    def test_no_client_is_shown_a_password_of_the_settings(self):
        shown = self.command("config", "get", "broker", "1").stdout
        self.assertIn("listener.name.plaintext.plain.sasl.jaas.config", shown)
        self.assertNotIn("a-secret", shown)


class Mistakes(SaslCase):
    def test_nothing_but_one_api_versions_comes_before_a_login(self):
        self.assertFalse(self.peer().is_served())
        peer = self.peer()
        peer.ask(wire.API_VERSIONS)
        self.assertRaises(ConnectionError, peer.ask, wire.API_VERSIONS)
        peer = self.peer()
        peer.challenge("alice")
        self.assertFalse(peer.is_served())

    def test_another_request_inside_a_login_gets_an_error_and_ends_the_connection(self):
        def response_to(*call):
            peer = self.peer()
            peer.handshake("PLAIN")
            response = peer.call(*call)
            self.assertEqual(peer.responses.read(), b"")
            return response

        self.assertEqual(
            response_to(3, 1, "<s>", [["t"]], "[isis]i[hsb<i>]"),
            [[], -1, [[ILLEGAL_STATE, "t", 0, []]]],
        )
        self.assertEqual(response_to(16, 1, "", [], "ih[ss]"), [0, ILLEGAL_STATE, []])
        self.assertEqual(response_to(17, 1, "s", ["PLAIN"], "h<s>"), [ILLEGAL_STATE, []])
        # An empty response to Produce would look like a success.
        self.assertRaises(
            ConnectionError, response_to, 0, 7, "shi[s[iy]]", [None, -1, 1000, []], ""
        )

    def test_other_users_of_the_machine_cannot_read_the_keys_of_scram(self):
        files = list(pathlib.Path(self.broker.data).rglob("*"))
        self.assertTrue(files)
        self.assertEqual([file for file in files if file.stat().st_mode & 0o007], [])

    def test_a_request_after_a_failed_login_has_no_effect(self):
        peer = self.peer()
        peer.handshake("PLAIN")
        peer.ask(wire.frame(36, 1, "y", [b"\0alice\0guess"]) + wire.create_topics([b"smuggled"]))
        self.assertEqual(peer.responses.read(), b"")
        self.assertNotIn("smuggled", self.command("topic", "list").stdout)

    def test_an_unknown_mechanism_gets_the_list(self):
        self.assertEqual(self.peer().handshake("GSSAPI"), [UNSUPPORTED_MECHANISM, list(MECHANISMS)])

    def test_cve_2022_34917_a_large_frame_before_a_login_is_not_read(self):
        peer = self.peer()
        self.assertRaises(ConnectionError, peer.ask, struct.pack(">i", 524_289))

    def test_cve_2017_12610_a_login_cannot_claim_another_user(self):
        self.assertEqual(self.peer().plain("bob", "b", acts_as="bob"), 0)
        self.assertEqual(self.peer().plain("bob", "b", acts_as="alice"), FAILED)
        peer = self.peer()
        peer.handshake("SCRAM-SHA-256")
        self.assertEqual(peer.token("n,a=bob,n=alice,r=mine")[0], FAILED)

    def test_cve_2024_56128_the_final_nonce_has_one_of_two_forms(self):
        for nonce, error in (
            ("{}", 0),
            ("mine{}", 0),
            ("minemine{}", FAILED),
            ("x{}", FAILED),
            ("{}x", FAILED),
            ("mine", FAILED),
        ):
            peer = self.peer()
            self.assertEqual(
                peer.prove(peer.challenge("alice"), "a-secret", nonce)[0], error, nonce
            )

    def test_an_unknown_user_looks_like_a_wrong_password(self):
        responses = []
        for user in "alice", "nobody":
            peer = self.peer()
            challenge = peer.challenge(user)
            self.assertEqual(challenge["s"], self.peer().challenge(user)["s"])
            responses.append((len(challenge["s"]), challenge["i"], peer.prove(challenge, "guess")))
        self.assertEqual(*responses)

    def test_cve_2026_33557_a_token_needs_its_signature_and_its_claims(self):
        good = self.issuer.token()
        head, claims, signature = good.split(".")
        unsigned = base64url(b'{"alg":"none","kid":"first"}') + "." + claims
        shared = base64url(b'{"alg":"HS256","kid":"first"}') + "." + claims
        forger = Issuer(self.folder, "forger")
        for token in (
            f"{head}.{self.issuer.token(sub='admin').split('.')[1]}.{signature}",
            f"{head}.{claims}.",
            unsigned + ".",
            shared
            + "."
            + base64url(hmac.digest(self.issuer.key["n"].encode(), shared.encode(), "sha256")),
            forger.token(),
            forger.token({"kid": "first"}),
            self.issuer.token(exp=time.time() - 40),
            self.issuer.token(exp=None),
            self.issuer.token(iat=None),
            self.issuer.token(nbf=time.time() + 600),
            self.issuer.token(iss="them"),
            self.issuer.token(aud="other"),
            self.issuer.token(sub=""),
        ):
            self.assertEqual(self.peer().bearer(token)[0], FAILED, token)
        pss = self.issuer.token(
            {"alg": "PS256"}, ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:32"]
        )
        for token in (
            good,
            pss,
            self.issuer.token(aud="kafka"),
            self.issuer.token(exp=time.time() - 1),
        ):
            error, _, _, lifetime_ms = self.peer().bearer(token)
            self.assertEqual(error, 0)
            self.assertTrue(0 < lifetime_ms <= 600_000, lifetime_ms)

    def test_the_issuer_changes_its_keys(self):
        second = Issuer(self.folder, "second")
        self.keys.append(second.key)
        wait_until(lambda: self.peer().bearer(second.token())[0] == 0, "the new key")
        self.keys.pop()
        wait_until(lambda: self.peer().bearer(second.token())[0] == FAILED, "the end of that key")

    def test_a_login_without_an_end_is_not_renewed(self):
        peer = self.peer()
        peer.plain("bob", "b")
        self.assertEqual(peer.handshake("PLAIN")[0], ILLEGAL_STATE)
        self.assertTrue(peer.is_served())


class Renewal(SaslCase):
    SETTINGS = ("connections.max.reauth.ms=1500",)

    def test_a_login_ends_unless_the_same_user_renews_it(self):
        idle, late, other_user, other_way, old = (self.peer() for _ in range(5))
        for peer in idle, late, other_user, other_way:
            self.assertEqual(peer.plain("bob", "b"), 0)
        old.handshake("PLAIN", version=0)
        old.ask(wire.sized(b"\0bob\0b"))
        self.assertEqual(other_user.plain("alice", "a-secret"), FAILED)
        self.assertEqual(other_way.handshake("SCRAM-SHA-256")[0], ILLEGAL_STATE)
        time.sleep(1.6)
        self.assertEqual(late.plain("bob", "b"), 0)
        # KAFKA-9241: `old` has used version 0 of the handshake.
        self.assertEqual(
            [peer.is_served() for peer in (late, idle, other_user, other_way, old)],
            [True] + [False] * 4,
        )

    def test_the_token_of_a_renewal_is_bounded_too(self):
        peer = self.peer()
        peer.plain("bob", "b")
        self.assertRaises(ConnectionError, peer.plain, "bob", "b" * 524_288)

    def test_our_client_outlives_its_login(self):
        file = self.folder / "renewing.properties"
        file.write_text(
            f"bootstrap.servers={self.broker.address}\nsecurity.protocol=SASL_PLAINTEXT\n"
            "sasl.mechanisms=SCRAM-SHA-256\nsasl.username=alice\nsasl.password=a-secret\n"
        )
        with subprocess.Popen(
            [FAULTLINE, "produce", "renewed", "--command-config", file], stdin=subprocess.PIPE
        ) as ours:
            for number in range(40):
                ours.stdin.write(b"%d\n" % number)
                ours.stdin.flush()
                time.sleep(0.1)
        self.assertEqual(ours.returncode, 0)
        self.assertEqual(
            kcat(self.broker, "-F", str(file), "-Ceq", "-t", "renewed").split(),
            [b"%d" % n for n in range(40)],
        )


class LastAdministrator(SaslCase):
    SETTINGS = (
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:alice",
        "sasl.enabled.mechanisms=SCRAM-SHA-512",
    )

    def test_deleting_the_own_login_needs_force_and_the_guide_has_a_way_back(self):
        def restart(*settings):
            self.broker.stop()
            self.broker.settings = settings
            self.broker.start()

        refused = self.command("user", "delete", "alice")
        self.assertEqual(refused.returncode, 2)
        self.assertIn("--force", refused.stderr)
        self.assertEqual(self.command("user", "delete", "alice", "--force").returncode, 0)
        self.assertIn("SASL_AUTHENTICATION_FAILED", self.command("user", "list").stderr)

        usual = self.broker.settings
        restart(
            *usual,
            "sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN",
            'listener.name.plaintext.plain.sasl.jaas.config=M required user_alice="temporary";',
        )
        rescue = "sasl.mechanism=PLAIN\nsasl.username=alice\nsasl.password=temporary\n"
        self.command("user", "set", "alice", properties=rescue, stdin="a-secret\n")
        restart(*usual)
        self.assertIn("alice", self.command("user", "list").stdout)


class Guessing(SaslCase):
    SETTINGS = ("max.connection.creation.rate=2", "quota.window.num=2")

    def test_failed_logins_count_against_the_rate_of_connections(self):
        peers = [self.peer() for _ in range(30)]
        for peer in peers:
            peer.socket.sendall(
                wire.frame(17, 1, "s", ["PLAIN"]) + wire.frame(36, 1, "y", [b"\0alice\0guess"])
            )
        self.assertIn(b"", [peer.responses.read() for peer in peers])


class Controllers(unittest.TestCase):
    def test_a_controller_checks_no_login_until_it_has_caught_up(self):
        def handshake(address):
            try:
                with contextlib.closing(Peer(address)) as peer:
                    return peer.handshake("SCRAM-SHA-256")[0]
            except ConnectionRefusedError:
                return "down"
            except ConnectionError:
                return "closed"

        settings = (
            "listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=SCRAM-SHA-256",
        )
        for brokers, options in (3, []), (1, ["--controllers", "3"]):
            with Cluster(brokers, *settings, options=options) as cluster:
                voters = {
                    file: match[1]
                    for file in pathlib.Path(cluster.directory).glob("*/server.properties")
                    if (match := re.search(r"^controller.listeners=(.*)", file.read_text(), re.M))
                }
                self.assertEqual(len(voters), 3)
                wait_until(
                    lambda: all(handshake(address) == 0 for address in voters.values()),
                    "logins on all voters",
                )
                for node in cluster.status["nodes"]:
                    cluster.run("kill", str(node["node"]))
                file, address = voters.popitem()
                with subprocess.Popen(
                    [FAULTLINE, "broker", "--config", file, "--data", file.parent / "data"],
                    stderr=subprocess.DEVNULL,
                    stdout=subprocess.DEVNULL,
                ) as alone:
                    try:
                        wait_until(lambda: handshake(address) != "down", "the listener")
                        self.assertEqual(handshake(address), "closed")
                    finally:
                        alone.kill()


class Settings(unittest.TestCase):
    def test_a_listener_that_cannot_check_logins_does_not_start(self):
        oauth = "sasl.enabled.mechanisms=OAUTHBEARER"
        for settings, complaint in (
            ([], "sasl.enabled.mechanisms must name"),
            (["sasl.enabled.mechanisms=GSSAPI"], "not served"),
            (["sasl.enabled.mechanisms=PLAIN"], "PLAIN needs users"),
            ([oauth], "jwks.endpoint.url"),
            ([oauth, "sasl.oauthbearer.jwks.endpoint.url=file:/none"], "expected.issuer"),
        ):
            with (
                self.assertRaisesRegex(AssertionError, complaint),
                Broker(*settings, listen="SASL_PLAINTEXT://127.0.0.1:0"),
            ):
                pass
