"""Tests topics, metadata, settings, and the other requests of admins."""

from ecosystem.differential.cases_records import ABSENT

TOPIC, BROKER, GROUP = 2, 4, 32
SET, DELETE, APPEND, SUBTRACT = range(4)


def topics(d):
    topic = d.topic(partitions=2)

    def create(label, version=7, **more):
        wanted = dict(name="checked", num_partitions=1, replication_factor=1) | more
        response = d.call("CreateTopics", version, validate_only=True, topics=[wanted])["topics"][0]
        d.note(label, response | {"configs": bool(response.get("configs")), "topic_id": None})

    for name in (
        "",
        ".",
        "..",
        "a b",
        "\xe9",
        "a" * 249,
        "a" * 250,
        topic[0],
        "__cluster_metadata",
    ):
        create(f"the name '{name[:20]}' of {len(name)}", name=name)
    for partitions, replicas in [(-1, -1), (0, 1), (-2, 1), (1, 0), (1, 2), (1, -2), (200_000, 1)]:
        create(
            f"{partitions} partitions of {replicas} replicas",
            num_partitions=partitions,
            replication_factor=replicas,
        )
    for label, placement in [
        ("on one broker", {0: [1]}),
        ("on an unknown broker", {0: [9]}),
        ("twice on a broker", {0: [1, 1]}),
        ("with a gap", {1: [1]}),
        ("nowhere", {0: []}),
    ]:
        create(
            f"placed {label}",
            num_partitions=-1,
            replication_factor=-1,
            assignments=[
                dict(partition_index=index, broker_ids=ids) for index, ids in placement.items()
            ],
        )
    create("placed and counted", assignments=[dict(broker_ids=[1])])
    create("a null setting", configs=[dict(name="retention.ms", value=None)])
    create("an unknown setting", configs=[dict(name="x", value="1")])
    create("a setting twice", configs=[dict(name="retention.ms", value="1")] * 2)
    d.topic(".dot")
    create("a name that collides", name="topics_dot")
    d.ask(
        "a name twice",
        "CreateTopics",
        4,
        topics=[dict(name="twice", num_partitions=1, replication_factor=1)] * 2,
    )
    for label, more in [
        ("to as many", {"count": 2}),
        ("to fewer", {"count": 1}),
        ("to more", {}),
        ("absent", {"name": "absent"}),
        ("with too few places", {"assignments": []}),
        ("elsewhere", {"assignments": [dict(broker_ids=[9])]}),
    ]:
        d.ask(
            f"grown {label}",
            "CreatePartitions",
            3,
            timeout_ms=5000,
            validate_only=True,
            topics=[dict(name=topic[0], count=3, assignments=None) | more],
        )
    for kind in (0, 1, 2):
        d.ask(
            f"an election of type {kind}",
            "ElectLeaders",
            2,
            election_type=kind,
            topic_partitions=[
                dict(topic=topic[0], partitions=[0, 9]),
                dict(topic="absent", partitions=[0]),
            ],
        )
    for label, replicas in [
        ("nowhere", []),
        ("to an unknown broker", [9]),
        ("to where it is", [1]),
        ("back", None),
    ]:
        d.ask(
            f"moved {label}",
            "AlterPartitionReassignments",
            0,
            topics=[dict(name=topic[0], partitions=[dict(replicas=replicas)])],
        )
    d.ask("its directory", "DescribeLogDirs", 4, topics=[dict(topic=topic[0], partitions=[0, 9])])
    d.ask("an unknown broker is removed", "UnregisterBroker", 0, broker_id=9)
    for label, wanted in [
        ("an unknown id", [dict(topic_id=ABSENT[1])]),
        ("twice", [dict(name=topic[0])] * 2),
        ("by name and id", [dict(name=topic[0], topic_id=topic[1])]),
        ("by id", [dict(topic_id=topic[1])]),
    ]:
        d.ask(f"deleted {label}", "DeleteTopics", 6, timeout_ms=5000, topics=wanted)


def metadata(d):
    name, topic_id = d.topic(partitions=2)
    for version in (0, 8, 13):
        d.ask(
            f"version {version}",
            "Metadata",
            version,
            topics=[dict(name=name)],
            include_topic_authorized_operations=True,
            include_cluster_authorized_operations=True,
        )
        d.ask(
            f"a new topic in version {version}",
            "Metadata",
            version,
            topics=[dict(name=f"metadata-{version}")],
        )
    for label, wanted in [
        ("twice", [dict(name=name)] * 2),
        ("an unknown name", [dict(name="absent")]),
        ("an illegal name", [dict(name="a b")]),
        ("by id", [dict(name=None, topic_id=topic_id)]),
        ("an unknown id", [dict(name=None, topic_id=ABSENT[1])]),
    ]:
        d.ask(label, "Metadata", 12, topics=wanted, allow_auto_topic_creation=False)
    d.ask("an illegal new name", "Metadata", 12, topics=[dict(name="a b")])
    d.ask(
        "operations on an unknown topic",
        "Metadata",
        12,
        topics=[dict(name="absent")],
        allow_auto_topic_creation=False,
        include_topic_authorized_operations=True,
    )
    for label, more in [
        ("whole", {}),
        ("one at a time", {"response_partition_limit": 1}),
        ("from a cursor", {"cursor": dict(topic_name=name, partition_index=1)}),
        ("from a foreign cursor", {"cursor": dict(topic_name="x")}),
        ("from a negative cursor", {"cursor": dict(topic_name=name, partition_index=-1)}),
        ("of unknown topics", {"topics": [dict(name="absent"), dict(name="a b")]}),
    ]:
        d.ask(
            f"partitions {label}",
            "DescribeTopicPartitions",
            0,
            **{"topics": [dict(name=name)]} | more,
        )
    for kind in (1, 2, 3):
        d.ask(
            f"endpoints of type {kind}",
            "DescribeCluster",
            2,
            endpoint_type=kind,
            include_cluster_authorized_operations=True,
        )


def settings(d):
    topic = d.topic(retention_ms=1000)[0]

    def check(label, kind, name, key, value, operation=SET):
        d.ask(
            label,
            "IncrementalAlterConfigs",
            1,
            validate_only=True,
            resources=[
                dict(
                    resource_type=kind,
                    resource_name=name,
                    configs=[dict(name=key, value=value, config_operation=operation)],
                )
            ],
        )

    lists = {
        (
            "topic",
            TOPIC,
            topic,
        ): """retention.bytes=-5;retention.ms=-5;retention.ms= 5 ;retention.ms=+5;retention.ms=;
            retention.ms=1.5;segment.bytes=1000;preallocate=TRUE;preallocate=yes;cleanup.policy=;cleanup.policy=delete, compact;
            cleanup.policy=delete,delete;cleanup.policy=Delete;compression.type= gzip;compression.type=GZIP;
            min.insync.replicas=0;min.cleanable.dirty.ratio=2;min.cleanable.dirty.ratio=.5;min.cleanable.dirty.ratio=+0.5;
            max.message.bytes=3000000000;flush.messages=0;x=1;message.format.version=3.0;remote.storage.enable=true;
            remote.storage.enable=False;leader.replication.throttled.replicas=0:1,x""",
        (
            "broker",
            BROKER,
            "1",
        ): """sasl.kerberos.min.time.before.relogin=45000;cleanup.policy=delete;x=1;node.id=2;
            log.retention.hours=5;log.retention.ms=x;num.io.threads=9;socket.send.buffer.bytes=1;max.connection.creation.rate=99;
            min.insync.replicas=2;unclean.leader.election.enable=true;authorizer.class.name=x;ssl.keystore.password=x;
            listener.name.plaintext.max.connections=99;remote.fetch.max.wait.ms=99;message.max.bytes=99;
            log.cleaner.threads=2;num.partitions=2;metric.reporters=;group.coordinator.threads=2""",
        (
            "all brokers",
            BROKER,
            "",
        ): "x=1;sasl.kerberos.min.time.before.relogin=45000;log.retention.bytes=-5;node.id=2",
        (
            "group",
            GROUP,
            "settings",
        ): """consumer.assignment.interval.ms=0;consumer.assignment.interval.ms=x;x=1;
            consumer.session.timeout.ms=50000;consumer.session.timeout.ms=10000;consumer.heartbeat.interval.ms=1;
            share.auto.offset.reset=earliest;share.isolation.level=read_committed;streams.num.standby.replicas=1""",
    }
    for (label, kind, name), text in lists.items():
        for setting in text.split(";"):
            check(f"{label} {setting.strip()}", kind, name, *setting.lstrip().split("=", 1))
    for label, *change in [
        ("appended to a number", "retention.ms", "1", APPEND),
        ("null", "retention.ms", None, SET),
        ("an unknown key is deleted", "x", None, DELETE),
        ("operation 9", "retention.ms", "1", 9),
        ("subtracted to nothing", "cleanup.policy", "delete", SUBTRACT),
    ]:
        check(label, TOPIC, topic, *change)
    for kind, name in [
        (TOPIC, "absent"),
        (TOPIC, "a b"),
        (BROKER, "9"),
        (BROKER, "x"),
        (GROUP, ""),
        (99, "x"),
    ]:
        check(f"resource {kind} '{name}'", kind, name, "retention.ms", "1")
        d.ask(
            f"resource {kind} '{name}' is described",
            "DescribeConfigs",
            4,
            resources=[dict(resource_type=kind, resource_name=name, configuration_keys=["x"])],
        )
    d.ask(
        "a topic is described",
        "DescribeConfigs",
        4,
        include_synonyms=True,
        resources=[
            dict(
                resource_type=TOPIC,
                resource_name=topic,
                configuration_keys=["retention.ms", "cleanup.policy", "x"],
            )
        ],
    )
    described = d.call(
        "DescribeConfigs",
        4,
        resources=[dict(resource_type=GROUP, resource_name="g", configuration_keys=None)],
    )
    d.note(
        "a group is described",
        {each["name"]: each.get("value") for each in described["results"][0]["configs"]},
    )
    foreign = dict(
        resource_type=BROKER,
        resource_name="1",
        configuration_keys=["sasl.kerberos.ticket.renew.jitter"],
    )
    for operation in (SET, DELETE):
        changes = [
            dict(name=key, value="0.5", config_operation=operation)
            for key in foreign["configuration_keys"]
        ]
        d.ask(
            f"foreign keys, operation {operation}",
            "IncrementalAlterConfigs",
            1,
            resources=[foreign | {"configs": changes}],
        )
        d.until(
            lambda response: ("0.5" in str(response)) == (operation == SET),
            "DescribeConfigs",
            4,
            resources=[foreign],
        )
        d.ask(
            f"foreign keys after operation {operation}", "DescribeConfigs", 4, resources=[foreign]
        )
    for kinds in ([8], [99]):
        d.ask(f"resources of type {kinds[0]}", "ListConfigResources", 1, resource_types=kinds)


def tokens(d):
    """Both systems run without delegation tokens."""
    other = dict(owner_principal_type="User", owner_principal_name="other")
    group = dict(principal_type="Group", principal_name="all")
    d.ask("create", "CreateDelegationToken", 1)
    d.ask("create for another user", "CreateDelegationToken", 3, **other)
    d.ask("create with a group as renewer", "CreateDelegationToken", 3, renewers=[group])
    d.ask("renew", "RenewDelegationToken", 2, hmac=b"x")
    d.ask("expire", "ExpireDelegationToken", 2, hmac=b"x")
    d.ask("describe", "DescribeDelegationToken", 3, owners=None)


CASES = topics, metadata, settings, tokens
