"""Tests other people's clients and tools on a secured cluster.

The programs of the test `logins` take a file with a JSON list of attempts (see `attempt`), and make
them one after the other. In each, a producer writes the numbers below `count` to `topic`, ten a
second, while a member of the group `topic` reads them; then it commits. A program prints one JSON
object for each attempt: the `values` that it has read, or the `error`.
"""

import json
import re
import time
from pathlib import Path

from bench.versus.clusters import NODES, Failed, run
from bench.versus.java import KAFKA
from ecosystem import clients, suites
from ecosystem.admin_tools import Terminal
from ecosystem.fixture import expect, expect_exactly_once, prepare, until
from ecosystem.jvm import LOGGER, SOURCES, Java
from ecosystem.secured import MECHANISMS, PASSWORD
from interop.certificates import Identity
from interop.tokens import Issuer

CONFLUENT_KAFKA = re.search(
    "confluent-kafka==.*", (Path(__file__).parents[1] / "requirements.txt").read_text()
)[0]
LOGIN_SECONDS, RECORDS = 3, 80
LOGIN_SETTINGS = (f"connections.max.reauth.ms={LOGIN_SECONDS * 1000}", *clients.SETTINGS)
CERTIFICATE = "certificate"
# How the clients word it. kafkajs takes the refusal of a token for a success, and fails with its
# next request. kafka-python tries again until its time is up.
REFUSED_LOGIN = (
    "(?i)SaslAuthentication|_AUTHENTICATION|Closed connection|unknown.ca|Unable to bootstrap"
)
REFUSED_TOPIC = "(?i)topic.?authorization"


def franz_go(fixture):
    """The suite logs in only in its two tests of SCRAM, and in those it has no TLS.

    TestIssue769 has a dialer of its own, which the client does not take together with TLS.
    """
    cluster = fixture.cluster
    user = cluster.authority.issue("franz")
    cluster.admin("user", "set", "franz", "--password", PASSWORD)
    cluster.admin(
        "acl",
        "add",
        "--principal=franz",
        "--operation=All",
        "--cluster",
        "--topic=*",
        "--group=*",
        "--transactional-id=*",
    )
    return suites.franz_go(
        "-test.skip=^TestIssue769$",
        fixture,
        KGO_SEEDS=cluster.bootstrap_of("SSL"),
        KGO_TEST_TLS=f"ca:{cluster.authority.certificate},cert:{user.certificate},key:{user.key}",
        KGO_TEST_SCRAM=f"franz:{PASSWORD}:512",
        KGO_TEST_SCRAM_SEEDS=cluster.bootstrap_of("SASL_PLAINTEXT"),
    )


def as_alice(fixture, name):
    """The administrator's client file `name`, with another user."""
    text = re.sub(
        r'(password="?)\w+', rf"\g<1>{PASSWORD}", (fixture.cluster.home / name).read_text()
    )
    return fixture.file(f"alice-{name}", [re.sub('(username="?)admin', r"\1alice", text)])


def tools(fixture):
    terminal = Terminal(fixture, "--command-config", fixture.cluster.home / "java.properties")
    alice = (
        "kcat",
        "-F",
        as_alice(fixture, "client.properties"),
        "-m",
        3,
        "-Xmessage.timeout.ms=3000",
    )

    def until_alice_writes(outcome):
        def attempt():
            try:
                return (
                    run(*alice, "-P", "-t", "orders", "-l", fixture.file("order", ["order"]))
                    + "written"
                )
            except Failed as failure:
                return str(failure)

        until(f"kcat to meet with '{outcome}'", lambda: outcome in attempt())

    def configs(arguments, *patterns):
        terminal.type("ConfigCommand", arguments, *patterns)

    def acls(arguments, *patterns):
        terminal.type("AclCommand", arguments, *patterns)

    fixture.create("orders", partitions=1)
    until_alice_writes("SASL authentication error")
    configs(
        "--user alice --alter --add-config "
        f"SCRAM-SHA-256=[iterations=8192,password={PASSWORD}],SCRAM-SHA-512=[password=x]",
        "Completed updating config for user alice",
    )
    until_alice_writes("Topic authorization failed")
    acls(
        "--add --allow-principal User:alice --producer --consumer --topic ord --group ord "
        "--resource-pattern-type prefixed"
    )
    until_alice_writes("written")
    acls("--add --deny-principal User:alice --deny-host 127.0.0.1 --operation Write --topic orders")
    until_alice_writes("Topic authorization failed")
    acls(
        "--list --topic orders --resource-pattern-type match",
        r"name=ord, patternType=PREFIXED\)`:( \([^)]*=ALLOW\)){4}",
        r"name=orders, patternType=LITERAL\)`: \(principal=User:alice, host=127.0.0.1, "
        r"operation=WRITE, permissionType=DENY\)",
    )
    acls("--remove --force --topic orders")
    until_alice_writes("written")
    own = Terminal(fixture, "--command-config", as_alice(fixture, "java.properties"))
    try:
        own.type("AclCommand", "--add --allow-principal User:alice --operation All --cluster")
    except Failed:
        pass  # what counts is the list
    acls("--list --principal User:alice", "resourceType=GROUP, name=ord,", "^(?!.*(DENY|CLUSTER))")

    configs(
        "--user alice --alter --add-config producer_byte_rate=1024,request_percentage=50",
        "Completed updating",
    )
    configs(
        "--user-defaults --client app --alter --add-config controller_mutation_rate=2.5",
        "Completed updating",
    )
    configs("--ip 192.0.2.1 --alter --add-config connection_creation_rate=10", "Completed updating")
    configs(
        "--describe --entity-type users",
        "'alice' are [^']*producer_byte_rate=1024.0",
        "request_percentage=50.0",
        "SCRAM-SHA-256=iterations=8192, SCRAM-SHA-512=iterations=4096",
    )
    configs(
        "--describe --entity-type users --entity-type clients",
        "default user-principal, client-id 'app' are controller_mutation_rate=2.5",
    )
    configs("--describe --entity-type ips", "'192.0.2.1' are connection_creation_rate=10.0")
    heavy = fixture.start(
        "kcat", *alice, "-P", "-t", "orders", "-l", fixture.file("heavy", ["x" * 20_000])
    )
    heavy.result()
    expect("throttled" in heavy.err.read_text(), "the quota has not throttled kcat")
    configs(
        "--user alice --alter --delete-config producer_byte_rate,request_percentage",
        "Completed updating",
    )
    configs("--user alice --alter --delete-config SCRAM-SHA-256", "Completed updating")
    configs(
        "--describe --user alice",
        "^SCRAM credential configs for user-principal 'alice' are SCRAM-SHA-512=iterations=4096$",
    )
    until_alice_writes("SASL authentication error")
    return f"{terminal.count + own.count} commands"


def java(fixture):
    return [*Java(fixture, (*KAFKA, LOGGER), SOURCES / "Logins.java").command, "Logins"]


def python(requirement, _):
    return [
        clients.python_with(requirement),
        clients.PROGRAMS / "logins.py",
        requirement.partition("==")[0],
    ]


def kafkajs(_):
    return clients.kafkajs("logins.js")


def attempt(fixture, way, topic, forged=False):
    """The user is named after its `way`: a mechanism, or CERTIFICATE."""
    cluster = fixture.cluster
    protocol = "SSL" if way == CERTIFICATE else "SASL_SSL"
    folder = fixture.scratch / f"{way}-{topic}-{forged}"
    folder.mkdir()
    common = {
        "bootstrap": cluster.bootstrap_of(protocol),
        "protocol": protocol,
        "authority": str(cluster.authority.certificate),
        "topic": topic,
        "count": RECORDS,
    }
    if way == CERTIFICATE:
        # With the name of the true authority, or the Java client would not send the certificate.
        authority = Identity(folder, "authority") if forged else cluster.authority
        return common | {"keystore": str(Identity(folder, way, issuer=authority).store)}
    if way == "OAUTHBEARER":
        token = (Issuer(folder, cluster.issuer.key_id) if forged else cluster.issuer).token(sub=way)
        (folder / "token").write_text(token)
        return common | {"mechanism": way, "token_file": str(folder / "token")}
    return common | {"mechanism": way, "user": way, "password": "guess" if forged else PASSWORD}


def count_renewed_connections(cluster, program):
    """By attempt, until the program ends: the connections on which a broker has gone on responding
    long after a login's end.

    A client that cannot renew its login would also get its records through, on ever new
    connections.
    """
    ports = " or ".join(f"src {address}" for address in cluster.listeners["SASL_SSL"].values())
    first_seen, sent, renewed = {}, {}, {}

    def look():
        now, number = time.monotonic(), len(program.events())
        for ends, count in re.findall(
            r"(\S+:\d+ +\S+:\d+).*bytes_sent:(\d+)", prepare("ss", "-HOtin", ports)
        ):
            born, its_attempt = first_seen.setdefault(ends, (now, number))
            if sent.get(ends) != count and now - born > 1.5 * LOGIN_SECONDS:
                renewed[ends] = its_attempt
            sent[ends] = count
        return not program.running()

    until("the end of all attempts", look)
    return [list(renewed.values()).count(number) for number in range(len(MECHANISMS))]


def logins(client, fixture):
    """`client` returns the command of a program."""
    command, cluster, ways = client(fixture), fixture.cluster, (*MECHANISMS, CERTIFICATE)
    for way in ways:
        if way.startswith("SCRAM"):
            cluster.admin("user", "set", way, "--mechanism", way, "--password", PASSWORD)
        cluster.admin(
            "acl",
            "add",
            "--principal",
            way,
            "--producer",
            "--consumer",
            "--topic",
            way,
            "--group",
            way,
        )
    fixture.create(*ways, "foreign")
    refused = [(attempt(fixture, way, way, forged=True), REFUSED_LOGIN) for way in ways]
    refused += [(attempt(fixture, way, "foreign"), REFUSED_TOPIC) for way in ways]
    attempts = [attempt(fixture, way, way) for way in ways] + [each for each, _ in refused]
    program = fixture.start(
        "logins", *command, fixture.file("attempts.json", [json.dumps(attempts)])
    )
    renewed = count_renewed_connections(cluster, program)
    program.result()
    outcomes = program.events()
    expect(
        len(outcomes) == len(attempts),
        f"the program has made {len(outcomes)} of {len(attempts)} attempts",
    )
    for way, outcome in zip(ways, outcomes):
        expect("values" in outcome, f"with {way}: {outcome}")
        expect_exactly_once(range(RECORDS), outcome["values"])
        expect_exactly_once(range(RECORDS), fixture.read(way))
        expect(
            clients.group_lag(fixture, way) == 0, f"with {way} the group has not committed the end"
        )
    for (each, pattern), outcome in zip(refused, outcomes[len(ways) :]):
        expect(
            re.search(pattern, outcome.get("error", "")),
            f"{each.get('mechanism', CERTIFICATE)} on topic {each['topic']} should fail with "
            f"'{pattern}': {outcome}",
        )
    logs = "".join(log.read_text() for log in cluster.directory.glob("*.log"))
    for why in (
        *(f"wrong password for '{way}'" for way in MECHANISMS[:3]),
        "signature is wrong",
        "CN=certificate is refused",
    ):
        expect(why in logs, f"no broker has logged: {why}")
    expect(not fixture.read("foreign"), "a user has written to a topic without the right")
    # More than the producer alone has.
    expect(
        min(renewed) > len(NODES),
        f"too few connections outlived their first login: {dict(zip(MECHANISMS, renewed))}",
    )
    return f"{len(ways)} ways in, {len(refused)} refusals, {sum(renewed)} connections renewed"


def fetch_sessions(fixture):
    """The witness is the log of the client's FetchSessionHandler."""
    cluster, partitions, written = fixture.cluster, 60, []
    right = "--principal=alice", "--topic=wide", "--operation=Read"
    cluster.admin("user", "set", "alice", "--password", PASSWORD)
    cluster.admin("acl", "add", *right, "--operation=Describe")
    fixture.create("wide", partitions=partitions)
    verbose = "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.FetchSessionHandler=debug"
    reader = Java(fixture, (*KAFKA, LOGGER), SOURCES / "Reader.java", [verbose]).start(
        "Reader", as_alice(fixture, "java.properties"), "wide"
    )

    def write(count, size=0, partition=-1):
        values = [f"{len(written) + number}-{'x' * size}" for number in range(count)]
        written.extend(values)
        fixture.write("wide", values, partition)

    def read():
        return [event["value"] for event in reader.events() if "value" in event]

    def catch_up():
        until(f"{len(written)} records", lambda: len(read()) >= len(written), reader)

    def logged(pattern):
        return re.findall(pattern, reader.err.read_text())

    def sessions():
        return set(logged(r"created a new incremental fetch session (\d+)"))

    until("a session with each broker", lambda: len(sessions()) >= len(NODES), reader)
    write(1, partition=0)
    catch_up()
    others = partitions // len(NODES) - 1
    expect(
        logged(rf"incremental fetch response .* with 1 response partition\(s\), {others} implied"),
        "no response had only the partition that was written",
    )
    until(
        "a request without partitions",
        lambda: logged(r"Built incremental .* Added 0 partition\(s\), altered 0"),
        reader,
    )

    cluster.admin("quota", "set", "--user=alice", "consumer_byte_rate=10000")
    for partition in range(6):
        write(8, 10_000, partition)
    catch_up()
    throttled = len(logged("throttleTimeMs = [1-9]"))
    expect(throttled, "the quota has not throttled the consumer")

    cluster.admin("acl", "remove", *right)
    for address in cluster.addresses.values():
        until("the revocation", lambda: "Read" not in cluster.admin("acl", "list", through=address))
    before, resting = len(written), range(6, 12)
    for partition in resting:
        write(1, partition=partition)
    until(
        "a refusal for each partition that was written",
        lambda: (
            len(read()) > before
            or all(logged(rf"Not authorized to read from partition wide-{n}\.") for n in resting)
        ),
        reader,
    )
    expect(len(read()) == before, "the consumer has read without the right")
    cluster.admin("acl", "add", *right)
    catch_up()
    expect_exactly_once(written, read())
    expect(
        len(sessions()) == len(NODES),
        f"the consumer needed {len(sessions())} sessions with {len(NODES)} brokers",
    )
    expect(
        not logged("invalid (full|incremental) fetch response|unable to process"),
        "the consumer has rejected a response",
    )
    return (
        f"{len(NODES)} sessions, {len(logged('an incremental fetch response'))} incremental "
        f"responses, {throttled} throttled"
    )
