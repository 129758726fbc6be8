"""Plants a marker in every input that can hold a secret, with right and with wrong values, runs
each command, and searches all that was printed or written."""

import base64
import gzip
import json
import shlex

import pytest

from support.markers import MARKER, RIGHT, WRONG, Session, commands, excerpt_with_marker
from support.program import faultline

PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
JAAS_KEY = "listener.name.sasl_ssl.plain.sasl.jaas.config"
SHELL = {"SHELL_TOKEN": RIGHT, "SHELL_URL": f"postgres://shop:{WRONG}@db/shop"}
# A file gets one of these mistakes at a time.
BAD_SETTINGS = (
    f"ssl.key.password {WRONG}\nssl.keystore.location=missing.p12",
    f"ssl.keystore.pasword={WRONG}",
    f"ssl.keystore.password=\n{WRONG}.on-its-own-line",
    f"ssl.keystore.key=-----BEGIN PRIVATE KEY----- {WRONG}",
    f'sasl.jaas.config={PLAIN} password="{WRONG}',
    f'{JAAS_KEY}={PLAIN} user_a={WRONG} "{WRONG}";',
    f"sasl.oauthbearer.jwks.endpoint.url=http://a:{WRONG}@127.0.0.1:1/keys",
    f"sasl.mechanism=PLAIN sasl.password={WRONG}",
)
BAD_OPTIONS = (
    f"ssl.key.password:{WRONG}",
    f"={WRONG}",
    *(one for one in BAD_SETTINGS if "\n" not in one),
)

ONE_RUN = "--table-only --faults=kill-leader --seeds=1 --jobs=1"
# The arguments of each command that logs in to a broker.
OF_CLIENTS = {
    "topic create": "t --replication-factor 1",
    "topic list": "",
    "topic describe": "t",
    "topic compaction": "t",
    "topic alter": "t --set retention.ms=100000",
    "topic grow": "t 2",
    "produce": "t",
    "consume": "t --from earliest --exit-at-end",
    "group list": "",
    "group describe": "g",
    "group reset-offsets": "g --topic t --to-earliest",
    "group delete": "g",
    "transaction list": "",
    "transaction describe": "x",
    "transaction abort": "x",
    "config set": f"broker 1 'listener.name.sasl_ssl.ssl.key.password={RIGHT}'",
    "config get": "broker 1 --json",
    "config unset": "broker 1 listener.name.sasl_ssl.ssl.key.password",
    "user set": f"bob --password {RIGHT}",
    "user list": "",
    "user delete": "bob",
    "acl add": "--principal bob --producer --topic t",
    "acl list": "",
    "acl remove": "--principal bob --producer --topic t",
    "quota set": "--user bob producer_byte_rate=100000",
    "quota describe": "",
    "quota remove": "--user bob producer_byte_rate",
    "leaders elect": "",
    "reassign start": "t:0=1",
    "reassign status": "",
    "reassign cancel": "",
    "reassign wait": "",
    "reassign balance": "",
    "reassign drain": "1",
    "unregister": "7",
    "quorum describe": "",
    "quorum brokers": "",
    "quorum add": "7 --listener 127.0.0.1:1",
    "quorum move": "7 --listener 127.0.0.1:1",
    "quorum remove": "7",
    "health": "--json",
    "assess": f"--topic t {ONE_RUN}",
    "verify": "--duration 200ms --wait 20s --junit verify.xml",
    "topic delete": "t",
}


def cluster_and_clients(session):
    def cluster(verb, *words, **options):
        return session.run("cluster", verb, "--dir", "c", *words, **options)

    session.stores = ["c"]
    for setting in BAD_OPTIONS:
        session.run(
            "cluster", "up", "--dir", "c", "--set", setting, "--set", "log.dirz=x", status=2
        )

    settings = "sasl.enabled.mechanisms=SCRAM-SHA-256,PLAIN", "offsets.topic.num.partitions=1"
    settings += (f'{JAAS_KEY}={PLAIN} user_admin="{RIGHT}";',)
    try:
        words = [f"--set={setting}" for setting in settings]
        cluster("up", "--brokers=1", "--secure", "--proxy", *words, status=0)
        clients_of(session)
        for verb in "pause", "resume", "kill", "restart":
            cluster(verb, "1", status=0)
        for words in ("add",), ("delay", "2", "1ms"), ("partition", "2"), ("heal",):
            cluster(*words, status=0)
        for node in cluster("status", "--json").json["nodes"]:
            session.search_arguments_of(node["pid"])
        cluster("remove", "2")
    finally:
        cluster("down")


def clients_of(session):
    common = (session.folder / "c/client.properties").read_text() + "sasl.mechanism=PLAIN\n"
    right = session.write("right.properties", f"{common}sasl.password={RIGHT}\n")
    wrong = session.write("wrong.properties", f"{common}sasl.password={WRONG}\n")
    session.run("user", "set", "eve", "--command-config", right, input=RIGHT, status=0)
    for command, arguments in OF_CLIENTS.items():
        for file in wrong, right:
            words = *command.split(), *shlex.split(arguments), "--command-config", file
            session.run(*words, "--timeout=5s", input="a record\n")

    for lines in BAD_SETTINGS:
        file = session.write("bad.properties", f"{common}sasl.password={WRONG}\n{lines}\n")
        session.run("topic", "list", "--command-config", file)
        session.run("assess", "--broker", file, "--producer", file, *ONE_RUN.split())
    session.note(("user", "set"), faultline("user", "set", "bob", WRONG, status=2).text)
    for setting in BAD_OPTIONS:
        session.run("config", "set", "broker", "1", setting, "--command-config", right)

    # The command writes its log itself, so that one file is only private.
    fault = f"echo $SHELL_URL; false postgres://a:{RIGHT}@db --password {MARKER}Other"
    words = "--command-config", right, "--margin=100ms", "--out=drill", "--fault-command", fault
    session.run("verify", *words, status=6, variables=SHELL)
    assert (session.folder / "drill/fault.log").stat().st_mode & 0o077 == 0
    (session.folder / "drill/fault.log").unlink()


def urls_of_an_issuer(session):
    urls = f"a:{WRONG}@127.0.0.1:1/keys", f"a:{WRONG}/x@127.0.0.1:1", f"127.0.0.1:1/?key={WRONG}"
    settings = (
        "listeners=SASL_PLAINTEXT://127.0.0.1:0\nsasl.enabled.mechanisms=OAUTHBEARER\n"
        "sasl.oauthbearer.expected.issuer=a\nsasl.oauthbearer.expected.audience=a\n"
        "sasl.oauthbearer.jwks.endpoint.url="
    )
    client = (
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\n"
        f"sasl.oauthbearer.client.id=a\nsasl.oauthbearer.client.secret={WRONG}\n"
        "sasl.oauthbearer.token.endpoint.url=http://"
    )

    def broker_with(url):
        return (
            "broker",
            "--data=tokens",
            "--config",
            session.write("issuer.properties", settings + url),
        )

    refused = session.run(*broker_with(f"http://{urls[0]}"), timeout=60)
    assert "without a user or a password" in refused.stderr
    with session.serving(*broker_with(f"http://{urls[2]}")):
        pass

    # No token is checked, so any number will do for the modulus.
    modulus = base64.urlsafe_b64encode(b"\xff" * 258).decode()
    key = {"kty": "RSA", "kid": "a", "alg": "RS256", "n": modulus, "e": "AQAB"}
    keys = session.write("keys.json", json.dumps({"keys": [key]}))
    with session.serving(*broker_with(f"file:{session.folder / keys}")) as address:
        for url in urls:
            file = session.write("token.properties", client + url)
            ran = session.run(
                "topic", "list", "-b", address, "--command-config", file, "--timeout=2s"
            )
            assert "no token from" in ran.stderr


def broker_and_its_directory(session):
    urls_of_an_issuer(session)
    session.stores = ["data", "other"]
    user = f"SCRAM-SHA-256=[name=a,password={RIGHT}]"
    words = "format", "--node-id=1", "--cluster-id=c", "--standalone"
    for bad in user[:-1], user.replace("256", "1"), user.replace("4711", f",{WRONG}"):
        session.run(*words, "--data=data", "--add-scram", bad, status=2)
    session.run(*words, "--data=data", "--add-scram-file", user, status=2)
    session.run(*words, "--data=data", "--add-scram", user, status=0)

    jaas = session.write("jaas.conf", f'KafkaServer {{ {PLAIN} user_a="{RIGHT}"; }};')
    broken_jaas = session.write("broken.conf", f'KafkaServer {{ {PLAIN} user_a={WRONG} "{WRONG}')
    session.write("passwords", f"key={RIGHT}\n")
    providers = (
        "config.providers=file,env\n"
        "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider\n"
        "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n"
    )
    settings = "node.id=1\nlisteners=SASL_PLAINTEXT://127.0.0.1:0\nsasl.enabled.mechanisms=PLAIN\n"
    stores = "ssl.key.password=${file:passwords:key}\nssl.keystore.password=${env:SHELL_TOKEN}\n"
    variables = SHELL | {
        "KAFKA_OPTS": f"-Djava.security.auth.login.config={jaas} -Dstore.password={RIGHT}",
        "KAFKA_SSL_TRUSTSTORE_PASSWORD": RIGHT,
        "KAFKA_UNKNOWN_PASSWORD": RIGHT,
    }
    file = session.write("server.properties", settings + providers + stores)
    words = "broker", "--container", "--data=data", "--log-level=debug", "--config"
    with session.serving(*words, file, variables=variables):
        pass

    # The last setting ends each start, also if the broker accepts the others.
    stop = "--set=num.partitions=x"
    for lines in *BAD_SETTINGS, providers + "log.retention.ms=${env:SHELL_TOKEN}":
        file = session.write("bad.properties", f"{settings}{lines}\n")
        session.run(*words, file, stop, status=2, variables=SHELL)
        session.run("broker", "--data=data", "--config", file, stop, status=2, variables=SHELL)
    for setting in BAD_OPTIONS:
        session.run("broker", "--data=data", "--set", setting, stop, status=2)
    for bad in (
        {"KAFKA_OPTS": f"-Djava.security.auth.login.config={broken_jaas}"},
        {"KAFKA_CLIENT_USERS": "a", "KAFKA_CLIENT_PASSWORDS": f"{RIGHT},{WRONG}"},
        {"KAFKA_SASL_JAAS_CONFIG": f'{PLAIN} password="{WRONG}'},
    ):
        session.run(*words, "server.properties", stop, status=2, variables=SHELL | bad)

    session.run("key", "create", "new.key", status=0)
    for verb in "accept", "use", "install":
        session.run("key", verb, session.write("bad.key", f"secret={WRONG}\n"), "--data=data")
    for words in "salvage", "recover", "stray list", "stray print x", "stray remove --all":
        session.run(*words.split(), "--data=data")


def zookeeper_and_its_client(session):
    session.stores = ["data"]
    for line in (
        f"ssl.keyStore.password={WRONG}\nsecureClientPort=1\nssl.keyStore.location=missing",
        f"ssl.keyStore.pasword={WRONG}",
        f"DigestAuthenticationProvider.superDigest={WRONG}",
        f"ssl.keyStore.password{WRONG}",
    ):
        stop = "--listen=nowhere"
        session.run("zookeeper", "--data=data", "--config", session.write("zoo.cfg", line), stop)
        session.run("zookeeper", "--data=data", "--set", line, stop)
    session.run("zookeeper", "import", ".", "--data=imported")

    words = "zookeeper", "--data=data", "--listen=127.0.0.1:0", "--log-level=debug"
    with session.serving(*words) as address:
        for verb in "create /a --private", "ls /a", "get /a --stat", "set /a x", "delete /a":
            for auth in f"a:{RIGHT}", f"a:{WRONG}", WRONG:
                session.run("znode", *verb.split(), "-s", address, "--auth", auth)
        session.run("znode", "create", "/b", "--private", "-s", address, "--auth", WRONG, status=2)
        variables = {"FAULTLINE_ZNODE_AUTH": f"a:{RIGHT}"}
        session.run("znode", "watch", "/a", "-s127.0.0.1:1", "--timeout=100", variables=variables)


# The server logs its variables. The client sends one to it, and then reads less than it has added.
SERVER = """
import os, socket
listener = socket.create_server(("", 7000))
print("ready", os.environ, os.environ["SHELL_URL"].split(":")[2], flush=True)
while peer := listener.accept()[0]:
    peer.sendall(peer.recv(999))"""
CLIENT = """
echo '{"type":"invoke","f":"add","value":1}'
exec 3<>/dev/tcp/store-0/7000; echo "AUTH $SHELL_TOKEN $SHORT $SHELL_URL" >&3; read -u 3
echo '{"type":"ok","f":"add","value":1}'
echo '{"type":"invoke","f":"read","value":null}'; echo '{"type":"ok","f":"read","value":[]}'"""
INHERITED = 'inherit_environment = ["SHELL_TOKEN", "SHELL_URL", "SHORT"]'
PROGRAMS = f"""
system = "programs"
duration = "1s"
checker = "set"
[[program]]
name = "store"
command = {json.dumps(["python3", "-S", "-c", SERVER])}
ready.line = "ready"
save_data = true
{INHERITED}
[[program]]
name = "user"
role = "client"
command = {json.dumps(["bash", "-c", CLIENT])}
{INHERITED}
"""
BROKERS = f"""
topic = [{{ name = "t" }}]
producer = [{{ name = "writer" }}]
[cluster.program]
command = ["sh", "-c", "env; exit 1"]
ready.port = 9092
{INHERITED}
"""
OWN_BROKER = """
duration = "1s"
cluster.brokers = 1
topic = [{ name = "t" }]
producer = [{ name = "writer" }]
"""


def scenarios_and_reports(session):
    def run(*words, **options):
        return session.run(*words, variables=SHELL | {"SHORT": MARKER}, **options)

    scenario, brokers = session.write("s.toml", PROGRAMS), session.write("brokers.toml", BROKERS)
    outputs = "--json", "--junit=run.xml", "--history=h.jsonl", "--trace=trace.txt", "--verbose"
    run("run", scenario, "--no-shrink", "--out=out", *outputs, status=1)
    report = "out/s-seed-1", "--allow-commands"
    assert "matches the report" in run("run", *report, status=1).stdout

    run("why", *report, "--budget=0s", "--json")
    run("shrink", *report, "--out=shrunk.toml", "--budget=1s")
    for kind in "html", "text", "json", "junit", "github", "dot", "perfetto", "svg":
        run("report", *report, "--format", kind, f"--out=converted.{kind}", status=0)
    run("hunt", "--focus", scenario, "--runs=2", "--jobs=1", "--out=hunt", "--junit=hunt.xml")
    run("hunt", "merge", "hunt", "--out=merged")
    run("run", "acks-1-loss", "--cluster", brokers, "--no-shrink", "--out=out")
    run("conformance", brokers, "--json")
    checked = "--set", 'property=[{command="echo $SHELL_TOKEN $SHELL_URL"}]'
    for world in "--no-shrink", "--real":
        run("run", session.write("own.toml", OWN_BROKER), *checked, world, "--out=out", status=1)
    driven = {"start": {"scenario": OWN_BROKER}}, {"finish": {"out": "driven"}}
    run("drive", *checked, input="".join(json.dumps(one) + "\n" for one in driven), status=0)
    run("check", "h.jsonl", "--model=set", "--out=checked")
    run("convert", "h.jsonl", "--to=edn", "--about=set")
    for words in "known-bugs --list", "hunt list profiles", "doctor", "help", "reference manual .":
        run(*words.split())
    for name in "settings", "system-calls", "tables", "schema":
        run("reference", name)


# Without idempotence it writes its records twice after a lost response.
PRODUCER = 'env >&2; seq -f "%g $GIVEN" 3 | kcat -P -b "$KAFKA_BOOTSTRAP_SERVERS" -t out -p 0'
COMPOSE = f"""
services:
  app:
    build: .
    command: ["sh", "-c", "env; exit 1"]
    env_file: app.env
    environment:
      API_TOKEN: ${{FROM_DOTENV}}
      DATABASE_URL: ${{SHELL_URL}}
  kafka:
    image: apache/kafka:4.0.0
    environment:
      KAFKA_SSL_KEY_PASSWORD: {RIGHT}
"""
PROJECT = f"""
command = {json.dumps(["sh", "-c", PRODUCER])}
writes = ["out"]
guarantee = "exactly-once"
env_file = "app.env"
environment = {{ GIVEN = "${{FROM_DOTENV}}" }}
"""


def applications(session):
    def run(*words, **options):
        return session.run(*words, variables=SHELL | {"GIVEN": MARKER}, **options)

    search = "--faults=lost-response", "--runs=3", "--jobs=1", "--json", "--junit=app.xml"
    test = "--writes=out", "--guarantee=exactly-once", f"--env=GIVEN={MARKER}"
    run("app", *test, *search, "--", "sh", "-c", PRODUCER, status=1)
    run("debug", "app-report", "--allow-commands", input="logs\n")
    for bad in f"--login={WRONG}", f"--with=redis://:{WRONG}@", f"--with=nosql://a:{WRONG}@db":
        run("app", bad, "--writes=out", "--", "true", status=2)
    run("app", f"--login=a:{MARKER}", "--writes=out", "--", "sh", "-c", "echo $FAULTLINE_LOGIN")

    session.write(".env", f"FROM_DOTENV={RIGHT}\n")
    session.write("app.env", f"FROM_FILE={WRONG}\n")
    session.write("compose.yaml", COMPOSE)
    session.write("Dockerfile", "FROM debian\n")
    run("assess", "--broker", "compose.yaml", *ONE_RUN.split())
    run("init", "--no-watch", "--print")
    run("init", "--print", "--", "sh", "-c", "env; exit 1")
    session.write("faultline.toml", PROJECT)
    run("app", *search, status=1)
    for bad in f'FROM_FILE="{WRONG}', f"FROM FILE {WRONG}", f"A=${{{WRONG}":
        session.write("app.env", bad)
        run("app", *search)


EXERCISES = {
    cluster_and_clients: {"cluster", *(command.split()[0] for command in OF_CLIENTS)},
    broker_and_its_directory: {"broker", "format", "key", "salvage", "recover", "stray"},
    zookeeper_and_its_client: {"zookeeper", "znode"},
    scenarios_and_reports: {"run", "why", "shrink", "report", "hunt", "conformance", "check"}
    | {"convert", "drive", "known-bugs", "doctor", "help", "reference"},
    applications: {"init", "app", "debug"},
}


@pytest.mark.ci
@pytest.mark.needs("app", "supervisor", "kcat")
@pytest.mark.parametrize("exercise", EXERCISES, ids=lambda exercise: exercise.__name__)
def test_no_command_shows_a_secret(exercise, tmp_path):
    session = Session(tmp_path)
    exercise(session)
    session.search_files()
    assert not session.leaks, "\n".join(session.leaks)
    own = {command for command in commands() if command[0] in EXERCISES[exercise]}
    assert own - session.ran == set(), "these commands have to join the test"


@pytest.mark.ci
def test_each_command_belongs_to_an_exercise():
    assert {command[0] for command in commands()} == set().union(*EXERCISES.values())


def test_the_search_finds_an_encoded_marker():
    plain = b"x" + RIGHT.encode()
    for encoded in plain.hex(" ").encode(), *map(base64.b64encode, (plain, gzip.compress(plain))):
        assert excerpt_with_marker(b'{"text":"' + encoded + b'"}')
    assert not excerpt_with_marker(b'{"text":"***"}')
