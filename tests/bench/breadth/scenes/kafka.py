"""The commands that talk to a Kafka cluster. Their scenes share three brokers."""

import json
from dataclasses import replace

from bench.breadth import kafka_state
from bench.breadth.peers import KAFKA, KCAT
from bench.breadth.rows import Peer, Row, Scene


def asks(name, words, shows, **more):
    return Row(name, "-b {servers} --timeout 60s " + words, shows, **more)


def changes(name, words, shows, **more):
    return asks(name, words, shows, changes=True, **more)


def kcat(words, shows=r"\A"):
    return Peer(KCAT, "-b {servers} " + words, shows)


def tool(name, words, shows):
    return Peer(
        KAFKA, f"org.apache.kafka.tools.{name} --bootstrap-server {{servers}} {words}", shows
    )


def many_topics(stage):
    """The rows add the topic `wide`, which has the partitions."""
    stage.use_shared("kafka")
    names = stage.names("topic", stage["topics"])
    kafka_state.use_topics(stage, names)
    stage.cleanup.callback(kafka_state.delete_topics, stage, ["wide"])
    stage.cleanup.callback(kafka_state.delete_groups, stage, ["readers"])
    stage["each_topic"] = " ".join([*names, "wide"])
    stage["topic_options"] = " ".join(f"--topic={name}" for name in [*names, "wide"])
    stage["all_partitions"] = stage["topics"] + stage["partitions"]
    stage["one_less"] = stage["partitions"] - 1

    partitions = [(name, 0) for name in names] + [("wide", n) for n in range(stage["partitions"])]
    moves = [{"topic": topic, "partition": n, "replicas": [1]} for topic, n in partitions]
    stage.write("plan.json", json.dumps({"version": 1, "partitions": moves}))


def wide_is_known(stage):
    kafka_state.wait_until_all_know(stage, ["wide"])


BOTH = "topics partitions"
WIDE = "partitions"
TOPICS = Scene(
    {"topics": 100, "partitions": 100},
    many_topics,
    [
        changes(
            "topic create",
            "wide --partitions {one_less} --replication-factor 1",
            "^created",
            linear=WIDE,
        ),
        wide_is_known,
        changes("topic grow", "wide {partitions}", "has {partitions} partitions"),
        asks(
            "topic list",
            "",
            "^topic-",
            times="topics",
            linear=BOTH,
            peers=(kcat("-L", "wide"), tool("TopicCommand", "--list", "^wide")),
        ),
        asks(
            "topic describe",
            "wide",
            r"offsets 0\.\.0",
            times="partitions",
            linear=WIDE,
            peers=(
                kcat("-L -t wide", "isrs"),
                tool("TopicCommand", "--describe --topic wide", "Isr"),
            ),
        ),
        asks("topic compaction", "wide", " off ", times="partitions", linear=WIDE),
        changes("topic alter", "wide --set retention.ms=86400000", "^altered", linear=WIDE),
        changes("config set", "topic wide segment.ms=86400000", "^changed", linear=WIDE),
        asks("config get", "topic wide", r"^segment.ms=86400000 \*"),
        changes("config unset", "topic wide segment.ms", "^changed", linear=WIDE),
        asks("health", "", "^healthy", linear=BOTH),
        Row("cluster status, topics", "--dir {cluster}", "leader", linear=BOTH),
        asks("quorum describe", "", r"^leader \d"),
        asks("quorum brokers", "", "^cluster "),
        asks(
            "transaction list, hanging in topics",
            "--hanging {topic_options}",
            "^TOPIC",
            linear=BOTH,
        ),
        changes(
            "group reset-offsets",
            "readers --to-latest --execute {topic_options}",
            r"^(topic-|wide)\S* +\d",
            times="all_partitions",
            linear=BOTH,
        ),
        asks(
            "group describe, offsets",
            "readers",
            r"^(topic-|wide)\S* +\d+ +0 +0 +0 ",
            times="all_partitions",
            linear=BOTH,
            peers=(
                tool("consumer.group.ConsumerGroupCommand", "--describe --group readers", "wide"),
            ),
        ),
        changes("group delete, offsets", "readers", "deleted", linear=BOTH),
        asks("leaders elect", "{each_topic}", "not needed", times="all_partitions", linear=BOTH),
        changes("reassign start", "--plan plan.json", "begun", times="all_partitions", linear=BOTH),
        changes("reassign wait", "", "^nothing is being moved", linear=BOTH),
        asks("reassign drain", "1 --shrink", "^partitions that change: [1-9]", linear=BOTH),
        changes("reassign balance", "--execute", r"^(\d+) of \1 partitions done", linear=BOTH),
        changes("topic delete", "wide", "^deleted", linear=WIDE),
    ],
    least={"partitions": 3},
)


def many_records(stage):
    stage.use_shared("kafka")
    kafka_state.use_topics(stage, ["orders", "others"], stage["partitions"], replicas=3)
    stage.cleanup.callback(kafka_state.delete_groups, stage, ["classic", "shared"])
    # The first use of a coordinator creates its topic.
    for kind in kafka_state.GROUP, kafka_state.TRANSACTION:
        kafka_state.coordinator(stage, kind)
    stage.write_lines("lines", stage["records"], stage["bytes"])


EACH_RECORD = {"times": "records", "linear": "records bytes partitions"}
PRODUCE = changes("produce", "orders -K: -v", r"^\d+ \d+$", stdin="lines", **EACH_RECORD)
CONSUME = asks("consume", "orders --from earliest -e", "^[0-9a-f]+$", **EACH_RECORD)
RECORDS = Scene(
    {"records": 10_000, "bytes": 100, "partitions": 10},
    many_records,
    [
        replace(PRODUCE, peers=(kcat("-P -t others -K:"),)),
        replace(CONSUME, peers=(kcat("-C -t orders -e -q", "^[0-9a-f]+$"),)),
        replace(CONSUME, name="consume, group", words=CONSUME.words + " -g classic", changes=True),
        replace(
            CONSUME,
            name="consume, share group",
            words=CONSUME.words + " -g shared --group-protocol share",
            changes=True,
        ),
        replace(
            PRODUCE,
            name="produce, transaction with zstd",
            words=PRODUCE.words + " -z zstd --transactional-id writer",
        ),
    ],
)


def many_groups(stage):
    stage.use_shared("kafka")
    kafka_state.use_topics(stage, ["orders"], partitions=10)
    groups = stage.names("group", stage["groups"])
    stage["group"] = groups[0]
    kafka_state.use_groups(stage, [*groups, "readers"], "orders")
    kafka_state.use_members(stage, "readers", stage.names("member", stage["members"]), "orders")


GROUPS = Scene(
    {"groups": 200, "members": 30},
    many_groups,
    [
        asks(
            "group list",
            "",
            "^group-",
            times="groups",
            linear="groups",
            peers=(tool("consumer.group.ConsumerGroupCommand", "--list", "^readers"),),
        ),
        asks("group describe, members", "readers", "^member-", times="members", linear="members"),
        changes("group delete", "{group}", "deleted"),
    ],
)


def many_users(stage):
    stage.use_shared("kafka")
    users = stage.names("user", stage["users"])
    kafka_state.use_users(stage, users)
    kafka_state.use_quotas(stage, users)
    stage["user"] = users[0]


USERS = Scene(
    {"users": 300},
    many_users,
    [
        asks("user list", "", "^user-", times="users", linear="users"),
        changes("user set", "{user} --password secret", "^set the"),
        changes("user delete", "{user}", "^deleted the"),
        asks("quota describe", "", "user-", times="users", linear="users"),
        changes("quota set", "--user {user} consumer_byte_rate=1000000", "^set consumer"),
        changes("quota remove", "--user {user} consumer_byte_rate", "^removed consumer"),
    ],
)


def many_acls(stage):
    stage.use_shared("kafka")
    topics = stage.names("topic", stage["acls"])
    stage["topic"] = topics[0]
    stage["rights"] = "--principal=ann --operation=Read --topic=" + " --topic=".join(topics)
    stage.cleanup.callback(stage.run, "acl remove -b {servers} {rights}")


ACLS = Scene(
    {"acls": 300},
    many_acls,
    [
        changes("acl add", "{rights}", "^added {acls} ", linear="acls"),
        asks(
            "acl list",
            "",
            "User:ann",
            times="acls",
            linear="acls",
            peers=(tool("AclCommand", "--list", "User:ann"),),
        ),
        asks("acl list, one topic", "--topic {topic}", "User:ann"),
        changes("acl remove", "{rights}", "^removed {acls} ", linear="acls"),
    ],
)


def only_brokers(stage):
    stage.use_shared("kafka")


VERIFY = Scene(
    {"milliseconds": 500, "rate": 200, "partitions": 3},
    only_brokers,
    [
        changes(
            "verify",
            "--duration {milliseconds}ms --rate {rate} --partitions {partitions} --groups",
            "^valid",
            linear="milliseconds rate partitions",
        )
    ],
    least={"milliseconds": 500, "rate": 20},
)


def many_transactions(stage):
    stage.use_shared("kafka")
    kafka_state.use_topics(stage, ["orders"])
    ids = stage.names("transaction", stage["transactions"])
    stage["id"] = ids[0]
    kafka_state.use_open_transactions(stage, ids, "orders")


OPEN = "transactions"
TRANSACTIONS = Scene(
    {"transactions": 100},
    many_transactions,
    [
        asks(
            "transaction list",
            "--state Ongoing",
            "^transaction-",
            times=OPEN,
            linear=OPEN,
            peers=(tool("TransactionsCommand", "list", "Ongoing"),),
        ),
        asks("transaction list, hanging", "--hanging", r"\ATOPIC.*\n\Z", linear=OPEN),
        asks("health, transactions", "", "^healthy", linear=OPEN),
        asks("transaction describe", "{id}", "Ongoing"),
        changes("transaction abort", "{id}", "producer fenced"),
    ],
)

# Transactional ids cannot be deleted, so their scene is the last.
SCENES = [TOPICS, RECORDS, GROUPS, USERS, ACLS, VERIFY, TRANSACTIONS]
