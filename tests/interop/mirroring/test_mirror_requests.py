"""The requests of MirrorMaker 2, which name all topics at once, with the default limits.
tests/nightly/test_mirror_maker.py runs the real program."""

import contextlib
import io
from pathlib import Path

import pytest
import wire
from broker import Broker, wait_until
from cluster import Cluster
from wire import DELETE, NO_ID, SET, TOPIC, Client

from support.program import faultline

# The keys that MirrorMaker 2 deletes for a topic of Kafka 3.9 that has only retention.ms.
AT_DEFAULT = """cleanup.policy compression.gzip.level compression.lz4.level compression.type
    compression.zstd.level delete.retention.ms file.delete.delay.ms flush.messages flush.ms
    index.interval.bytes local.retention.bytes local.retention.ms max.compaction.lag.ms
    max.message.bytes message.downconversion.enable message.format.version
    message.timestamp.after.max.ms message.timestamp.before.max.ms min.cleanable.dirty.ratio
    min.compaction.lag.ms preallocate remote.log.copy.disable remote.log.delete.on.disable
    remote.storage.enable retention.bytes segment.bytes segment.index.bytes segment.jitter.ms
    segment.ms"""
DELETIONS = [(key, DELETE, "9223372036854775807") for key in AT_DEFAULT.split()]
FULL_CLUSTER = 50_000  # max.partitions and max.acls
OK, UNKNOWN_TOPIC, TOPIC_AUTHORIZATION_FAILED, INVALID_CONFIG = 0, 3, 29, 40
AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
WITH_ACLS = AUTHORIZER, "allow.everyone.if.no.acl.found=true"


def names_of(count):
    return [f"source.orders-of-a-region-{number}" for number in range(count)]


def create(client, names, validate_only=False, partitions=1):
    topics = [[name, partitions, 1, [], [["retention.ms", "3600000"]]] for name in names]
    request = [topics, 50_000, validate_only]
    response = client.call(19, 7, "[sih[i<i>][ss]]ib", request, "i[suhsih[ssbbb]]", True)
    return {name: error for name, _, error, *_ in response[1]}


def sync_settings(client, names, retention, flexible=True):
    changes = wire.write_field("[sbs]", [*DELETIONS, ("retention.ms", SET, retention)], flexible)
    tags = wire.NO_TAGS * flexible
    entries = [b"\2" + wire.write_field("s", name, flexible) + changes + tags for name in names]
    body = tags + (wire.compact_array if flexible else wire.array)(entries) + b"\0" + tags
    with contextlib.closing(wire.Connection(client.address)) as connection:
        response = io.BytesIO(connection.ask(wire.request(44, int(flexible), body))[len(tags) :])
    results = wire.read("i[hsbs]", response, flexible)[1]
    assert (len(results), response.read()) == (len(names), b"")
    return {name: error for error, _, _, name in results}


def retentions(client, names, keys=("retention.ms",)):
    request = [[[TOPIC, name, keys] for name in names], 0, 0]
    results = client.call(32, 4, "[bs<s>]bb", request, "i[hsbs[ssbbb[ssb]bs]]", True)[1]
    return {
        name: error or next(value for key, value, *_ in configs if key == "retention.ms")
        for error, _, _, name, configs in results
    }


def create_acls(client, names, operation, permission):
    literal = 3
    acls = [[TOPIC, name, literal, "User:ANONYMOUS", "*", operation, permission] for name in names]
    return [error for error, _ in client.call(30, 3, "[bsbssbb]", [acls], "i[hs]", True)[1]]


def peak_bytes(broker):
    status = Path(f"/proc/{broker.process.pid}/status").read_text()
    return int(status.split("VmHWM:")[1].split()[0]) << 10


def test_deleting_a_key_that_is_not_set_succeeds_but_the_commands_report_a_misspelt_one():
    with Broker() as broker:
        client = Client(broker.address)
        assert create(client, ["t"]) == sync_settings(client, ["t"], "5") == {"t": OK}
        for command in ("config", "unset", "topic", "t"), ("topic", "alter", "t", "--unset"):
            errors = faultline(*command, "retention.msec", "-b", broker.address, status=2).stderr
            assert "did you mean 'retention.ms'?" in errors
        assert retentions(client, ["t"]) == {"t": "5"}


@pytest.mark.ci
@pytest.mark.parametrize("settings", [(), WITH_ACLS], ids=["plain", "in an envelope"])
def test_each_broker_of_a_cluster_changes_the_retention_of_2000_topics(settings):
    names = names_of(2000)
    with Cluster(3, *settings) as cluster:
        clients = list(map(Client, cluster.address.split(",")))
        assert create(clients[0], names) == dict.fromkeys(names, OK)
        errors, kept = dict.fromkeys(names, OK), {}
        if settings:
            alter_configs, describe_configs, deny, allow = 11, 10, 2, 3
            assert create_acls(clients[0], names[1500:1501], alter_configs, deny) == [OK]
            assert create_acls(clients[0], names[1500:1501], describe_configs, allow) == [OK]
            errors[names[1500]], kept[names[1500]] = TOPIC_AUTHORIZATION_FAILED, "3600000"

        for days, client in enumerate(clients, 1):
            retention = str(days * 86_400_000)
            assert sync_settings(client, names, retention, flexible=days != 2) == errors
            assert retentions(client, names) == dict.fromkeys(names, retention) | kept


@pytest.mark.ci
def test_the_requests_for_a_full_cluster_are_served_in_little_memory():
    """Only every hundredth topic exists, because one broker cannot hold them all."""
    names = names_of(FULL_CLUSTER)
    present = names[99::100]
    absent = dict.fromkeys(names, UNKNOWN_TOPIC)
    with Broker(*WITH_ACLS) as broker:
        client = Client(broker.address)
        create(client, present)
        before = peak_bytes(broker)
        assert sync_settings(client, names, "5") == absent | dict.fromkeys(present, OK)
        assert retentions(client, names, None) == absent | dict.fromkeys(present, "5")
        # The request has 80 MB. Its decoded form would have three times as much.
        assert peak_bytes(broker) - before < 200 << 20

        read, allow = 3, 3
        others = [f"other.{number}" for number in range(FULL_CLUSTER)]
        assert create_acls(client, others, read, allow) == [OK] * FULL_CLUSTER
        grown = [[[name, 2, None] for name in names], 50_000, 1]
        results = client.call(37, 3, "[si[<i>]]ib", grown, "i[shs]", True)[1]
        assert {name: error for name, error, _ in results} == absent | dict.fromkeys(present, OK)


def test_requests_in_parts_keep_their_options_and_their_limits():
    names = names_of(150)
    with Broker("max.request.elements=100", "max.partitions=150", "max.acls=150") as broker:
        client = Client(broker.address)
        for validate_only in True, False:
            assert create(client, names, validate_only) == dict.fromkeys(names, OK)
        assert sync_settings(client, names, "soon" * 500)[names[0]] == INVALID_CONFIG
        assert len(retentions(client, names_of(250))) == 250
        with pytest.raises(ConnectionError):
            retentions(client, names_of(251))
        with pytest.raises(ConnectionError):
            client.alter(TOPIC, names[0], *[(f"key{n}", DELETE, None) for n in range(100)])


def test_a_request_for_offsets_or_metadata_may_name_all_topics_of_the_cluster():
    names = names_of(150)
    with Broker("max.request.elements=100") as broker:
        client = Client(broker.address)
        assert create(client, names) == dict.fromkeys(names, OK)
        assert len(client.metadata([[NO_ID, name] for name in names])[4]) == len(names)
        request = [[[name] for name in names], 2000, -1]
        described = client.call(75, 0, "[s]ib", request, "i[hsub[hiii<i><i><i><i><i>]i]b", True)
        assert len(described[1]) == len(names)

        def commit():
            request = ["g", -1, "", -1, [[name, [[0, 7, ""]]] for name in names]]
            (topics,) = client.call(8, 2, "sisq[s[iqs]]", request, "[s[ih]]")
            return topics == [[name, [[0, OK]]] for name in names]

        client.call(10, 0, "s", ["g"], "hisi")
        wait_until(commit, "the coordinator")
        (topics,) = client.call(9, 1, "s[s<i>]", ["g", [[n, [0]] for n in names]], "[s[iqsh]]")
        assert topics == [[name, [[0, 7, "", OK]]] for name in names]
        with pytest.raises(ConnectionError):
            client.metadata([[NO_ID, name] for name in names_of(1000)])


@pytest.mark.ci
def test_one_request_may_make_all_partitions_that_a_cluster_may_hold():
    with Broker() as broker:
        client = Client(broker.address)
        for count, partitions in (8000, 6), (50, 1000):
            names = names_of(count)
            assert create(client, names, True, partitions) == dict.fromkeys(names, OK)
        assert create(client, names) == dict.fromkeys(names, OK)
        grown = [[[name, 1000, None] for name in names], 50_000, 1]
        results = client.call(37, 3, "[si[<i>]]ib", grown, "i[shs]", True)[1]
        assert [error for _, error, _ in results] == [OK] * len(names)
        too_many = create(client, names_of(250)[50:], True, 1000)
        assert list(too_many.values()).count(OK) == 60  # a full cluster, and one more request
