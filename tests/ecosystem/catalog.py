"""All ecosystem tests, in the order of the table."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from applications import queues, runtimes, services
from bench.versus.clusters import NODES
from ecosystem import (
    admin_tools,
    applications,
    clients,
    debugging,
    frameworks,
    hunt_clients,
    language_suites,
    many_machines,
    nats_profiles,
    real_services,
    refusals,
    security,
    servers,
    share_groups,
    streams,
    suites,
    system_tests,
    task_queues,
    verify_command,
    whole_systems,
)
from ecosystem import zookeeper_users as zk
from ecosystem.differential import compare
from ecosystem.secured import ManyListeners, UpSecure
from ecosystem.tutorials.follow import follow
from ecosystem.tutorials.pages import PAGES


@dataclass
class EcosystemTest:
    run: Callable
    checks: str
    settings: tuple = ()  # of the brokers, the same for both systems
    nodes: tuple = NODES
    zookeeper: bool = False  # three servers of it run too
    cluster: type = None  # of secured.py, which only Faultline has
    kafkas_settings: tuple = ()  # of parts that only Apache Kafka has

    def has_servers(self):
        """If not, the test gets the program and a folder, and has no verdict of Apache's."""
        return bool(self.nodes) or self.zookeeper

    def runs_on_apache(self):
        return self.has_servers() and not self.cluster


TESTS = {
    "differential": EcosystemTest(
        compare.differential,
        "requests at the edges of the protocol get Kafka's responses, or the difference is "
        "listed in `differences.toml`",
        compare.SETTINGS,
        nodes=(1,),
        kafkas_settings=compare.KAFKAS_SETTINGS,
    ),
    "refusals": EcosystemTest(
        refusals.after_refusals,
        "the batch after one that was refused for its topic, its leader or a small ISR: Faultline "
        "defers it, and Kafka does not",
    ),
    "franz-go-groups": EcosystemTest(
        partial(suites.franz_go, "-test.run=^TestGroupETL$"),
        f"franz-go {suites.FRANZ_GO}, TestGroupETL: chains of groups (range, cooperative, "
        "KIP-848, static) "
        "copy each record once",
    ),
    "franz-go-transactions": EcosystemTest(
        partial(suites.franz_go, "-test.run=^TestTxnEtl$"),
        "TestTxnEtl: such chains in transactions",
    ),
    "franz-go-share": EcosystemTest(
        partial(suites.franz_go, "-test.run=Share"),
        "TestShareGroupETL and its other tests of share groups",
        suites.FRANZ_GO_SETTINGS,
    ),
    "franz-go-rest": EcosystemTest(
        partial(suites.franz_go, "-test.skip=^(TestGroupETL|TestTxnEtl)$|Share"),
        "all other tests of its package kgo, of which many need no broker",
    ),
    "kafka-python": EcosystemTest(
        suites.kafka_python,
        f"the integration tests of kafka-python {suites.KAFKA_PYTHON}: admin calls, consumers, "
        "producers",
        ("num.partitions=4", "group.min.session.timeout.ms=1000"),
    ),
    "sarama": EcosystemTest(
        partial(clients.write_and_read, clients.sarama, clients.sarama),
        f"sarama {clients.SARAMA} writes a plain, a compacted and a transactional topic, and one "
        "that is both; "
        "a group reads each to its end",
        clients.SETTINGS,
    ),
    "kafka-go": EcosystemTest(
        partial(clients.write_and_read, clients.kafka_go, clients.sarama, hides_aborted=False),
        f"the same with segmentio/kafka-go {clients.KAFKA_GO}; sarama writes what needs a "
        "producer id",
        clients.SETTINGS,
    ),
    "kafkajs": EcosystemTest(
        partial(clients.write_and_read, clients.kafkajs, clients.kafkajs),
        f"the same with kafkajs {clients.KAFKAJS}",
        clients.SETTINGS,
    ),
    "aiokafka": EcosystemTest(
        partial(clients.write_and_read, clients.aiokafka, clients.aiokafka),
        f"the same with aiokafka {clients.AIOKAFKA}",
        clients.SETTINGS,
    ),
    "copier": EcosystemTest(
        system_tests.copier,
        "TransactionalMessageCopier with random aborts: the copy has each record once, in order",
    ),
    "verifiable-classic": EcosystemTest(
        partial(system_tests.verifiable, "classic"),
        "VerifiableProducer and VerifiableConsumer: a classic group reads all that was "
        "acknowledged, and never before a committed offset",
    ),
    "verifiable-kip-848": EcosystemTest(
        partial(system_tests.verifiable, "consumer"), "the same with `group.protocol=consumer`"
    ),
    "compaction": EcosystemTest(
        system_tests.compaction,
        "LogCompactionTester: the log shrinks, and each key keeps its last value or stays deleted",
        ("log.segment.bytes=1048576", "log.cleaner.backoff.ms=1000"),
    ),
    "java-client": EcosystemTest(
        system_tests.java_client,
        "ProducerPerformance in transactions, ConsumerPerformance, ClientCompatibilityTest",
    ),
    "group-tools": EcosystemTest(
        admin_tools.group_tools,
        "`kafka-groups.sh` and `kafka-consumer-groups.sh` on both kinds of group; Kafka's "
        "formatters on `__consumer_offsets`",
    ),
    "transaction-tools": EcosystemTest(
        admin_tools.transaction_tools,
        "`kafka-transactions.sh` finds and aborts a hanging transaction; Kafka's formatter on "
        "`__transaction_state`",
        ("transaction.partition.verification.enable=false",),
    ),
    "topic-tools": EcosystemTest(
        admin_tools.topic_tools,
        "`kafka-topics.sh`, `kafka-reassign-partitions.sh`, `kafka-configs.sh`, "
        "`kafka-get-offsets.sh`",
    ),
    "share-java": EcosystemTest(
        partial(share_groups.work, share_groups.java),
        "Java share consumers in both acquire modes accept, release, reject and renew: delivery "
        "counts and dead letters are exact, and kills lose no record",
    ),
    "share-confluent-kafka": EcosystemTest(
        partial(share_groups.work, share_groups.confluent_kafka),
        f"the same with {security.CONFLUENT_KAFKA.replace('==', ' ')} (librdkafka), in one mode "
        "and without renewal",
    ),
    "share-tools": EcosystemTest(
        share_groups.tools,
        "`kafka-share-groups.sh` lists, describes, resets and deletes; ConsoleShareConsumer, "
        "VerifiableShareConsumer, ShareConsumerPerformance",
    ),
    "franz-go-secure": EcosystemTest(
        security.franz_go,
        "the tests of franz-go's package kgo over mutual TLS, as a user with ACLs; its tests of "
        "SCRAM",
        suites.FRANZ_GO_SETTINGS,
        cluster=ManyListeners,
    ),
    "security-tools": EcosystemTest(
        security.tools,
        "`kafka-acls.sh`, and `kafka-configs.sh` for users and quotas, on `cluster up --secure`; "
        "kcat feels each change",
        cluster=UpSecure,
    ),
    "logins-java": EcosystemTest(
        partial(security.logins, security.java),
        "the Java client with PLAIN, both SCRAMs and OAUTHBEARER inside TLS, and with a "
        "certificate: [it writes, reads in a group, renews its login, and is refused](#logins)",
        security.LOGIN_SETTINGS,
        cluster=ManyListeners,
    ),
    "logins-confluent-kafka": EcosystemTest(
        partial(security.logins, partial(security.python, security.CONFLUENT_KAFKA)),
        f"the same with {security.CONFLUENT_KAFKA.replace('==', ' ')}",
        security.LOGIN_SETTINGS,
        cluster=ManyListeners,
    ),
    "logins-kafka-python": EcosystemTest(
        partial(security.logins, partial(security.python, f"kafka-python=={suites.KAFKA_PYTHON}")),
        f"the same with kafka-python {suites.KAFKA_PYTHON}",
        security.LOGIN_SETTINGS,
        cluster=ManyListeners,
    ),
    "logins-kafkajs": EcosystemTest(
        partial(security.logins, security.kafkajs),
        f"the same with kafkajs {clients.KAFKAJS}",
        security.LOGIN_SETTINGS,
        cluster=ManyListeners,
    ),
    "fetch-sessions": EcosystemTest(
        security.fetch_sessions,
        "the Java consumer's fetches are incremental, and its sessions outlast a quota and the "
        "loss of its right to read",
        cluster=UpSecure,
    ),
    "streams-eos": EcosystemTest(
        partial(streams.eos_test, ""),
        f"StreamsEosTest of Kafka Streams {streams.EOS_VERSION} on two instances: each minimum "
        "and sum is right",
    ),
    "streams-eos-complex": EcosystemTest(
        partial(streams.eos_test, "-complex"),
        "the same through a repartition topic, with maxima and counts",
    ),
    "word-count": EcosystemTest(streams.word_count, "`examples/word-count` counts each word once"),
    "connect": EcosystemTest(
        frameworks.connect,
        "two workers of Kafka Connect with an exactly-once source: no gap and no repetition when "
        "a task moves",
    ),
    "flink-incrementing": EcosystemTest(
        partial(frameworks.flink, "INCREMENTING"),
        f"Flink {frameworks.FLINK} copies a topic exactly once through restarts; it probes for "
        "transactions that were left open",
    ),
    "flink-pooling": EcosystemTest(
        partial(frameworks.flink, "POOLING"),
        "the same with transactional ids that are used again; it lists the open transactions",
    ),
    "spark": EcosystemTest(
        frameworks.spark,
        f"Spark {frameworks.SPARK} writes a topic and copies it, as a batch and as a stream",
    ),
    "verify": EcosystemTest(
        verify_command.holds,
        "[`faultline verify`](verify.md) with a group and transactions finds nothing while one "
        "broker after the other is killed",
    ),
    "verify-loss": EcosystemTest(
        verify_command.loses,
        "it counts the records that `acks=1` loses when a leader is killed while its followers "
        "are paused",
    ),
    "kazoo": EcosystemTest(
        zk.kazoo,
        f"the tests of kazoo {zk.KAZOO}: operations, ACLs, multi, watches, sessions, and its "
        "recipes",
        nodes=(),
        zookeeper=True,
    ),
    "curator": EcosystemTest(
        partial(zk.curator, zk.CURATOR_CLASSES),
        f"{len(zk.CURATOR_CLASSES)} test classes of Curator {zk.CURATOR}: caches, locks, leaders, "
        "queues, reconnects",
        nodes=(),
        zookeeper=True,
    ),
    "curator-kills": EcosystemTest(
        partial(zk.curator, zk.CURATOR_CLASSES_FOR_KILLS, kills=True),
        "its tests of counters, barriers and groups, while the leader is killed every few seconds",
        nodes=(),
        zookeeper=True,
    ),
    "zkcli": EcosystemTest(
        zk.java_shell,
        "`zkCli.sh`: every kind of znode, persistent watches, ACLs, the configuration",
        nodes=(),
        zookeeper=True,
    ),
    "zookeeper-c": EcosystemTest(
        zk.c_shell, "`cli_mt` of the C client creates, lists and deletes", nodes=(), zookeeper=True
    ),
    "kafka-3.9": EcosystemTest(
        zk.old_kafka,
        f"two brokers of Apache Kafka {zk.OLD_KAFKA} in ZooKeeper mode, with a chroot",
        nodes=(),
        zookeeper=True,
    ),
    "storm": EcosystemTest(
        zk.storm,
        f"Storm {zk.STORM} copies a topic from a spout to a bolt, on the broker and the ZooKeeper "
        "of one system",
        zookeeper=True,
    ),
    "hadoop": EcosystemTest(
        zk.hadoop,
        f"Flume {zk.FLUME} lands a topic in HDFS {zk.HADOOP}, whose name node fails over by way "
        "of ZooKeeper",
        zookeeper=True,
    ),
    "flink-ha": EcosystemTest(
        zk.flink,
        "Flink's high availability: a new process finds the job and its checkpoint in ZooKeeper",
        zookeeper=True,
    ),
    "app-go": EcosystemTest(
        partial(applications.find_mistake, runtimes.go),
        "`faultline app` finds the mistake in `examples/applications/go`, and its seeds repeat",
        nodes=(),
    ),
    "app-dotnet": EcosystemTest(
        applications.dotnet,
        "`faultline app` finds the mistake in `examples/applications/dotnet`, and its fix holds",
        nodes=(),
    ),
    "app-node": EcosystemTest(
        partial(applications.find_mistake, runtimes.node),
        "`faultline app` finds the mistake in `examples/applications/node`, and its seeds repeat",
        nodes=(),
    ),
    "app-java": EcosystemTest(
        partial(applications.find_mistake, runtimes.java),
        "`faultline app` finds the mistake in `examples/applications/java`, and its seeds repeat",
        nodes=(),
    ),
    "app-stacks": EcosystemTest(
        applications.stack_traces,
        "`faultline app` shows the line of an early commit in Go, Node and Java",
        nodes=(),
    ),
    "docs-debugging": EcosystemTest(
        debugging.follow_tutorial,
        "the commands of `docs/guides/applications/debugging.md` reach psql, debugpy and jdb",
        nodes=(),
    ),
    "app-outages": EcosystemTest(
        applications.outages,
        "`faultline app` names the known mistakes that need an outage, and their fixes hold",
        nodes=(),
    ),
    "app-streams": EcosystemTest(
        applications.word_count,
        "under `faultline app`, `examples/word-count` holds with exactly_once_v2, and counts "
        "twice without",
        nodes=(),
    ),
    **{
        f"service-{name}": EcosystemTest(
            partial(real_services.both_versions, name),
            f"`faultline app` finds `{service.mistake}` in `examples/services/{name}`, and its "
            "fixed version holds",
            nodes=(),
        )
        for name, service in services.SERVICES.items()
    },
    **{
        f"queue-{name}": EcosystemTest(
            partial(real_services.both_versions_on_queue, name),
            f"`faultline app` finds `{example.mistake}` in `examples/queues/{example.folder}`, and "
            "its fixed version holds",
            nodes=(),
        )
        for name, example in queues.QUEUE_EXAMPLES.items()
    },
    **{
        f"store-{name}": EcosystemTest(
            partial(real_services.both_versions_on_store, name),
            f"`faultline app` finds `{store.mistake}` in `examples/stores/to_{name}.py`, and its "
            "fixed version holds",
            nodes=(),
        )
        for name, store in real_services.STORES.items()
    },
    **{
        f"contract-{name}": EcosystemTest(
            partial(real_services.keeps_contract, name),
            f"`faultline app` keeps the contract of `tests/applications/contract.py` with {name}",
            nodes=(),
        )
        for name in real_services.STORES
    },
    "init-task-queues": EcosystemTest(
        task_queues.drafted_commands,
        "`faultline init` enqueues tasks for Celery, RQ, BullMQ and Bull",
        nodes=(),
    ),
    "service-tickets": EcosystemTest(
        whole_systems.tickets,
        "`faultline app` finds each mistake of `examples/systems/tickets`, which otherwise holds",
        nodes=(),
    ),
    "service-debezium": EcosystemTest(
        real_services.debezium,
        "Debezium brings each row of PostgreSQL into its topic, through kills and restarts",
        nodes=(),
    ),
    "service-collector": EcosystemTest(
        real_services.collector,
        "the OpenTelemetry Collector loses logs with its default queue, and none without it",
        nodes=(),
    ),
    "hunt-clients": EcosystemTest(
        hunt_clients.real_clients,
        "a hunt with librdkafka, the Java client and franz-go finds nothing, and finds the known "
        "bug `full-disk-duplicates`",
        nodes=(),
    ),
    "servers-nats": EcosystemTest(
        servers.nats,
        "a hunt finds the loss of NATS JetStream in `examples/servers/nats`; with `sync_interval: "
        "always` there is none",
        nodes=(),
    ),
    **{
        f"servers-nats-{name}": EcosystemTest(
            partial(nats_profiles.profile, name),
            f"NATS passes the profile `{name}` of `examples/servers/nats`, but not with a planted "
            "mistake",
            nodes=(),
        )
        for name in nats_profiles.MISTAKES
    },
    "servers-kafka": EcosystemTest(
        servers.kafka,
        "Apache Kafka in the simulator loses records where `examples/servers/kafka` expects it, "
        "and only there",
        nodes=(),
    ),
    "servers-artemis": EcosystemTest(
        servers.artemis,
        "ActiveMQ Artemis keeps its mapped journal over a power loss, unless it does not sync",
        nodes=(),
    ),
    "servers-kafka-releases": EcosystemTest(
        servers.kafka_releases,
        "the general profiles find KAFKA-19888 in Apache Kafka 4.1.1, and 4.1.2 does not show it",
        nodes=(),
    ),
    **{
        f"servers-{name}": EcosystemTest(
            partial(servers.database, name),
            f"`examples/servers/{name}` is valid for 20 seeds"
            + (f", and loses data with `{unsafe}`" if unsafe else ""),
            nodes=(),
        )
        for name, unsafe in servers.UNSAFE.items()
    },
    "supervisor-cpython": EcosystemTest(
        language_suites.cpython,
        "CPython's tests of sockets, signals, processes and threads pass supervised",
        nodes=(),
    ),
    "supervisor-go": EcosystemTest(
        language_suites.go, "Go's tests of `net`, `os/signal` and `time` pass supervised", nodes=()
    ),
    "slurm": EcosystemTest(
        many_machines.slurm,
        "`examples/hunt/slurm.sh` as an array of three; one shard is killed and queued again, and "
        "`hunt merge` follows",
        nodes=(),
    ),
    "kubernetes": EcosystemTest(
        many_machines.kubernetes,
        "`examples/hunt/kubernetes.yaml` against the schema of Kubernetes",
        nodes=(),
    ),
    **{
        f"docs-{name}": EcosystemTest(
            partial(follow, page), f"the commands of `{page.path}` do what it shows", nodes=()
        )
        for name, page in PAGES.items()
    },
}
