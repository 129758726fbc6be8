#include "broker/config/unapplied_keys.h"

#include <algorithm>
#include <array>

namespace faultline {
namespace {

bool has_both_protocols(std::string_view list) {
  const std::string lower = in_lower_case(list);
  const std::vector<std::string_view> protocols = list_items(lower);
  return std::ranges::count(protocols, "classic") > 0 &&
         std::ranges::count(protocols, "consumer") > 0;
}

constexpr std::array unapplied_broker_rows{
    // --- protections and promises that the broker lacks ---
    ForeignKeys{KeyEffect::refused,
                "alter.config.policy.class.name, create.topic.policy.class.name, "
                "client.quota.callback.class, security.providers",
                "this broker has no such protection, because it loads no Java classes"},
    ForeignKeys{KeyEffect::refused, "principal.builder.class",
                "this broker has no such protection, because it loads no Java classes",
                "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder"}
        .dynamic(),
    ForeignKeys{KeyEffect::refused,
                "sasl.server.callback.handler.class, sasl.client.callback.handler.class, "
                "sasl.login.callback.handler.class, sasl.login.class, "
                "sasl.oauthbearer.jwt.retriever.class, "
                "sasl.oauthbearer.jwt.validator.class",
                "this broker has no such protection, because it loads no Java classes",
                "org.apache.kafka.common.security.*"},
    ForeignKeys{KeyEffect::refused, "ssl.engine.factory.class",
                "this broker has no such protection, because it loads no Java classes",
                "org.apache.kafka.common.security.*"}
        .dynamic(),
    ForeignKeys{KeyEffect::refused,
                "ssl.keymanager.algorithm, ssl.trustmanager.algorithm, ssl.provider",
                "OpenSSL provides TLS, and checks certificates as PKIX does",
                "PKIX, SunPKIX, SunX509, NewSunX509, X509, SunJSSE"}
        .dynamic(),
    ForeignKeys{KeyEffect::refused, "max.connections.per.ip.overrides",
                "max.connections.per.ip is the same for all addresses"}
        .dynamic(),
    ForeignKeys{KeyEffect::refused, "remote.log.storage.system.enable",
                "there is no tiered storage", "false"},
    ForeignKeys{KeyEffect::refused, "controller.quorum.auto.join.enable",
                "a controller does not join the voters by itself, see `faultline quorum --help`",
                "false"},
    ForeignKeys{KeyEffect::refused,
                "group.share.persister.class.name, group.share.dlq.manager.class.name",
                "the broker stores the delivery state and writes dead letters itself",
                "org.apache.kafka.server.share.*"},

    // --- keys that are harmless without effect ---
    ForeignKeys{KeyEffect::harmless, "group.coordinator.rebalance.protocols",
                "no protocol of groups can be turned off", "a list with classic and consumer",
                has_both_protocols},
    ForeignKeys{KeyEffect::harmless, "transaction.two.phase.commit.enable",
                "there is no two-phase commit to allow", "false"},
    ForeignKeys{
        KeyEffect::harmless,
        "add.partitions.to.txn.retry.backoff.max.ms, add.partitions.to.txn.retry.backoff.ms, "
        "controller.quorum.append.linger.ms, controller.quorum.election.backoff.max.ms, "
        "controller.quorum.election.timeout.ms, controller.quorum.fetch.snapshot.max.bytes, "
        "controller.quorum.request.timeout.ms, controller.quorum.retry.backoff.ms, "
        "controller.socket.timeout.ms, initial.broker.registration.timeout.ms, request.timeout.ms, "
        "replica.fetch.backoff.ms, replica.fetch.max.bytes, replica.fetch.min.bytes, "
        "replica.socket.receive.buffer.bytes, replica.socket.timeout.ms, "
        "socket.connection.setup.timeout.max.ms, socket.connection.setup.timeout.ms, "
        "server.max.startup.time.ms, early.start.listeners",
        "the nodes have their own timeouts and sizes for their requests to each other"},
    ForeignKeys{KeyEffect::harmless,
                "socket.listen.backlog.size, socket.receive.buffer.bytes, socket.send.buffer.bytes",
                "the kernel's limits apply"},
    ForeignKeys{KeyEffect::harmless, "queued.max.requests, max.request.partition.size.limit",
                "queued.max.request.bytes and max.request.elements limit requests"},
    ForeignKeys{
        KeyEffect::harmless,
        "delete.records.purgatory.purge.interval.requests, "
        "fetch.purgatory.purge.interval.requests, "
        "producer.purgatory.purge.interval.requests, "
        "share.fetch.purgatory.purge.interval.requests, group.coordinator.append.linger.ms, "
        "group.coordinator.background.threads, group.coordinator.threads, "
        "offsets.load.buffer.size, "
        "offsets.topic.compression.codec, transaction.state.log.load.buffer.size",
        "the broker has none of these threads, queues and buffers"},
    ForeignKeys{KeyEffect::harmless, "group.coordinator.cached.buffer.max.bytes",
                "the broker has none of these threads, queues and buffers"}
        .dynamic(),
    ForeignKeys{KeyEffect::harmless,
                "transaction.abort.timed.out.transaction.cleanup.interval.ms, "
                "transaction.remove.expired.transaction.cleanup.interval.ms, "
                "producer.id.expiration.check.interval.ms, unclean.leader.election.interval.ms, "
                "log.initial.task.delay.ms, log.flush.offset.checkpoint.interval.ms, "
                "log.flush.start.offset.checkpoint.interval.ms, "
                "replica.high.watermark.checkpoint.interval.ms, replication.quota.window.num, "
                "replication.quota.window.size.seconds, group.consumer.regex.refresh.interval.ms, "
                "group.share.initialize.retry.interval.ms",
                "the broker chooses when it does this work"},
    ForeignKeys{
        KeyEffect::harmless,
        "metadata.log.max.snapshot.interval.ms, metadata.log.segment.bytes, "
        "metadata.log.segment.ms, metadata.max.idle.interval.ms, metadata.max.retention.bytes, "
        "metadata.max.retention.ms, internal.metadata.delete.delay.millis, "
        "internal.metadata.log.segment.bytes, internal.metadata.max.batch.size.in.bytes",
        "metadata.log.max.record.bytes.between.snapshots limits the metadata log"},
    ForeignKeys{KeyEffect::harmless, "controlled.shutdown.enable",
                "a broker always hands its partitions over; see controlled.shutdown.max.wait.ms"},
    ForeignKeys{KeyEffect::harmless, "log.dir.failure.timeout.ms", "see disk.timeout.ms"},
    ForeignKeys{
        KeyEffect::harmless,
        "alter.log.dirs.replication.quota.window.num, "
        "alter.log.dirs.replication.quota.window.size.seconds, num.replica.alter.log.dirs.threads",
        "replicas do not move between the directories of a broker"},
    ForeignKeys{KeyEffect::harmless, "replica.selector.class",
                "the broker selects a replica in the client's rack",
                "org.apache.kafka.common.replica.RackAwareReplicaSelector"},
    ForeignKeys{
        KeyEffect::harmless,
        "group.consumer.max.assignment.interval.ms, group.consumer.min.assignment.interval.ms, "
        "group.share.assignors",
        "the coordinator computes each assignment at once, with its own assignors"},
    ForeignKeys{KeyEffect::harmless,
                "group.consumer.assignment.interval.ms, group.consumer.assignor.offload.enable, "
                "group.share.assignor.offload.enable",
                "the coordinator computes each assignment at once, with its own assignors"}
        .dynamic(),
    ForeignKeys{KeyEffect::harmless,
                "group.consumer.max.heartbeat.interval.ms, group.consumer.max.session.timeout.ms, "
                "group.consumer.min.heartbeat.interval.ms, group.consumer.min.session.timeout.ms",
                "a consumer group's session only has to be longer than its heartbeat interval"},
    ForeignKeys{
        KeyEffect::harmless,
        "group.streams.acceptable.recovery.lag, group.streams.assignors, "
        "group.streams.heartbeat.interval.ms, group.streams.initial.rebalance.delay.ms, "
        "group.streams.max.assignment.interval.ms, group.streams.max.heartbeat.interval.ms, "
        "group.streams.max.session.timeout.ms, group.streams.max.size, "
        "group.streams.max.standby.replicas, group.streams.max.warmup.replicas, "
        "group.streams.min.assignment.interval.ms, group.streams.min.heartbeat.interval.ms, "
        "group.streams.min.session.timeout.ms, group.streams.min.task.offset.interval.ms, "
        "group.streams.num.standby.replicas, group.streams.num.warmup.replicas, "
        "group.streams.rack.aware.assignment.tags, group.streams.session.timeout.ms, "
        "group.streams.task.offset.interval.ms, group.streams.topology.description.plugin.class",
        "there are no groups of the streams protocol"},
    ForeignKeys{KeyEffect::harmless,
                "group.streams.assignment.interval.ms, group.streams.assignor.offload.enable",
                "there are no groups of the streams protocol"}
        .dynamic(),
    ForeignKeys{KeyEffect::harmless,
                "share.coordinator.append.linger.ms, "
                "share.coordinator.cold.partition.snapshot.interval.ms, "
                "share.coordinator.load.buffer.size, "
                "share.coordinator.snapshot.update.records.per.snapshot, "
                "share.coordinator.state.topic.compression.codec, "
                "share.coordinator.state.topic.num.partitions, "
                "share.coordinator.state.topic.prune.interval.ms, "
                "share.coordinator.state.topic.segment.bytes, share.coordinator.threads",
                "the delivery state is in __consumer_offsets; see offsets.topic.*"},
    ForeignKeys{KeyEffect::harmless, "share.coordinator.cached.buffer.max.bytes",
                "the delivery state is in __consumer_offsets; see offsets.topic.*"}
        .dynamic(),
    ForeignKeys{
        KeyEffect::harmless,
        "remote.log.index.file.cache.ttl.ms, remote.log.manager.copy.quota.window.num, "
        "remote.log.manager.copy.quota.window.size.seconds, "
        "remote.log.manager.fetch.quota.window.num, "
        "remote.log.manager.fetch.quota.window.size.seconds, remote.log.manager.task.interval.ms, "
        "remote.log.manager.task.retry.backoff.max.ms, remote.log.manager.task.retry.backoff.ms, "
        "remote.log.manager.task.retry.jitter, remote.log.manager.thread.pool.size, "
        "remote.log.metadata.custom.metadata.max.bytes, remote.log.metadata.manager.class.name, "
        "remote.log.metadata.manager.class.path, remote.log.metadata.manager.impl.prefix, "
        "remote.log.metadata.manager.listener.name, remote.log.reader.max.pending.tasks, "
        "remote.log.storage.manager.class.name, remote.log.storage.manager.class.path, "
        "remote.log.storage.manager.impl.prefix",
        "there is no tiered storage"},
    ForeignKeys{
        KeyEffect::harmless,
        "remote.fetch.max.wait.ms, remote.list.offsets.request.timeout.ms, "
        "remote.log.index.file.cache.total.size.bytes, remote.log.manager.copier.thread.pool.size, "
        "remote.log.manager.copy.max.bytes.per.second, "
        "remote.log.manager.expiration.thread.pool.size, "
        "remote.log.manager.fetch.max.bytes.per.second, "
        "remote.log.manager.follower.thread.pool.size, remote.log.reader.threads, "
        "follower.fetch.last.tiered.offset.enable",
        "there is no tiered storage"}
        .dynamic(),
    ForeignKeys{
        KeyEffect::harmless,
        "kafka.metrics.polling.interval.secs, kafka.metrics.reporters, metrics.num.samples, "
        "metrics.recording.level, metrics.sample.window.ms, telemetry.max.bytes, "
        "controller.performance.always.log.threshold.ms, controller.performance.sample.period.ms",
        "use metrics.listener"},
    ForeignKeys{KeyEffect::harmless, "metric.reporters", "use metrics.listener"}.dynamic(),
    ForeignKeys{KeyEffect::harmless,
                "delegation.token.expiry.check.interval.ms, delegation.token.expiry.time.ms, "
                "delegation.token.max.lifetime.ms, delegation.token.secret.key",
                "there are no delegation tokens"},
    ForeignKeys{KeyEffect::harmless,
                "sasl.kerberos.kinit.cmd, sasl.kerberos.min.time.before.relogin, "
                "sasl.kerberos.principal.to.local.rules, sasl.kerberos.service.name, "
                "sasl.kerberos.ticket.renew.jitter, sasl.kerberos.ticket.renew.window.factor",
                "there is no Kerberos, and a listener with GSSAPI does not start"}
        .dynamic(),
    ForeignKeys{
        KeyEffect::harmless,
        "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms, "
        "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms, sasl.oauthbearer.scope.claim.name",
        "the broker retries after five seconds, and a scope grants nothing"},
    ForeignKeys{
        KeyEffect::harmless,
        "sasl.login.connect.timeout.ms, sasl.login.read.timeout.ms, "
        "sasl.login.retry.backoff.max.ms, sasl.login.retry.backoff.ms, "
        "sasl.mechanism.controller.protocol, sasl.oauthbearer.assertion.algorithm, "
        "sasl.oauthbearer.assertion.claim.aud, sasl.oauthbearer.assertion.claim.exp.seconds, "
        "sasl.oauthbearer.assertion.claim.iss, sasl.oauthbearer.assertion.claim.jti.include, "
        "sasl.oauthbearer.assertion.claim.nbf.seconds, sasl.oauthbearer.assertion.claim.sub, "
        "sasl.oauthbearer.assertion.file, sasl.oauthbearer.assertion.private.key.file, "
        "sasl.oauthbearer.assertion.private.key.passphrase, "
        "sasl.oauthbearer.assertion.template.file, sasl.oauthbearer.client.credentials.client.id, "
        "sasl.oauthbearer.client.credentials.client.secret, sasl.oauthbearer.scope, "
        "sasl.oauthbearer.token.endpoint.url",
        "nodes do not log in: they prove the cluster key"},
    ForeignKeys{KeyEffect::harmless,
                "sasl.login.refresh.buffer.seconds, sasl.login.refresh.min.period.seconds, "
                "sasl.login.refresh.window.factor, sasl.login.refresh.window.jitter, "
                "sasl.mechanism.inter.broker.protocol",
                "nodes do not log in: they prove the cluster key"}
        .dynamic(),
    ForeignKeys{KeyEffect::harmless, "ssl.protocol, ssl.secure.random.implementation",
                "OpenSSL provides TLS; ssl.enabled.protocols selects its versions"}
        .dynamic(),
    ForeignKeys{KeyEffect::harmless,
                "unstable.api.versions.enable, unstable.feature.versions.enable",
                "there are no unstable versions"},

    // --- keys that Kafka 4 has removed ---
    ForeignKeys{KeyEffect::refused, "zookeeper.connect",
                "only --container uses ZooKeeper, and without it each broker would be a cluster of "
                "its own. "
                "Set controller.quorum.voters for several nodes"}
        .retired(),
    ForeignKeys{KeyEffect::refused, "zookeeper.set.acl, zookeeper.ssl.client.enable",
                "this broker has no such protection for ZooKeeper", "false"}
        .retired(),
    ForeignKeys{KeyEffect::refused, "zookeeper.metadata.migration.enable",
                "the broker does not read Kafka's metadata from ZooKeeper", "false"}
        .retired(),
    ForeignKeys{KeyEffect::refused, "log.message.timestamp.difference.max.ms",
                "use log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms",
                "9223372036854775807"}
        .retired(),
    ForeignKeys{KeyEffect::refused, "quota.producer.default, quota.consumer.default",
                "set default quotas with `faultline quota`", "9223372036854775807"}
        .retired(),
    ForeignKeys{
        KeyEffect::harmless,
        "zookeeper.clientCnxnSocket, zookeeper.connection.timeout.ms, "
        "zookeeper.max.in.flight.requests, zookeeper.metadata.migration.min.batch.size, "
        "zookeeper.session.timeout.ms, zookeeper.ssl.cipher.suites, zookeeper.ssl.crl.enable, "
        "zookeeper.ssl.enabled.protocols, zookeeper.ssl.endpoint.identification.algorithm, "
        "zookeeper.ssl.keystore.location, zookeeper.ssl.keystore.password, "
        "zookeeper.ssl.keystore.type, zookeeper.ssl.ocsp.enable, zookeeper.ssl.protocol, "
        "zookeeper.ssl.truststore.location, zookeeper.ssl.truststore.password, "
        "zookeeper.ssl.truststore.type, zookeeper.clientcnxnsocket, zookeeper.sync.time.ms, "
        "metadata.log.segment.min.bytes",
        "the nodes keep the metadata in a quorum of their own"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "broker.id.generation.enable, reserved.broker.max.id",
                "set node.id; only --container generates ids, for broker.id=-1"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "host.name, port", "use listeners"}.retired(),
    ForeignKeys{KeyEffect::harmless, "advertised.host.name, advertised.port",
                "use advertised.listeners"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "control.plane.listener.name",
                "controllers use controller.listener.names"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "inter.broker.protocol.version",
                "the nodes agree on their versions by themselves"}
        .retired(),
    ForeignKeys{KeyEffect::harmless,
                "log.message.format.version, log.message.downconversion.enable",
                "all batches have the format of Kafka 0.11 and later"}
        .retired(),
    ForeignKeys{KeyEffect::harmless,
                "controlled.shutdown.max.retries, controlled.shutdown.retry.backoff.ms",
                "use controlled.shutdown.max.wait.ms"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "leader.imbalance.per.broker.percentage",
                "auto.leader.rebalance.enable corrects any imbalance"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "offsets.commit.required.acks",
                "a commit waits for all in-sync replicas"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "replica.lag.max.messages", "use replica.lag.time.max.ms"}
        .retired(),
    ForeignKeys{KeyEffect::harmless,
                "password.encoder.cipher.algorithm, password.encoder.iterations, "
                "password.encoder.key.length, password.encoder.keyfactory.algorithm, "
                "password.encoder.old.secret, password.encoder.secret",
                "no passwords are stored in ZooKeeper"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "delegation.token.master.key",
                "there are no delegation tokens"}
        .retired(),
    ForeignKeys{KeyEffect::harmless,
                "auto.include.jmx.reporter, metrics.jmx.blacklist, metrics.jmx.whitelist, "
                "metrics.jmx.exclude, metrics.jmx.include",
                "there is no JMX; use metrics.listener"}
        .retired(),
    ForeignKeys{KeyEffect::harmless,
                "group.coordinator.new.enable, eligible.leader.replicas.enable, group.share.enable",
                "this is always on"}
        .retired(),
    ForeignKeys{KeyEffect::harmless, "group.share.max.groups",
                "group.coordinator.max.bytes limits all groups"}
        .retired(),
};

constexpr std::array unapplied_topic_rows{
    ForeignKeys{KeyEffect::refused, "message.timestamp.difference.max.ms",
                "use message.timestamp.before.max.ms and message.timestamp.after.max.ms"}
        .retired(),
    ForeignKeys{KeyEffect::refused, "message.format.version, message.downconversion.enable",
                "all batches have the format of Kafka 0.11 and later"}
        .retired(),
    ForeignKeys{KeyEffect::refused, "internal.segment.bytes", "use segment.bytes"},
};

constexpr ForeignKeys limits_of_one_listener =
    ForeignKeys{
        KeyEffect::refused, "max.connections, max.connection.creation.rate",
        "this limit is for all listeners together, so write it without the listener's prefix",
        "2147483647"}
        .dynamic();

}  // namespace

std::span<const ForeignKeys> unapplied_broker_keys() { return unapplied_broker_rows; }
std::span<const ForeignKeys> unapplied_topic_keys() { return unapplied_topic_rows; }
const ForeignKeys& unapplied_listener_keys() { return limits_of_one_listener; }

}  // namespace faultline
