#include "broker/config/kafka_keys.h"

#include <string>

#include "broker/config/broker_config.h"
#include "broker/config/retired_keys.h"
#include "broker/config/value_text.h"

namespace faultline {
namespace {

constexpr std::string_view kafka_key_list =
    "add.partitions.to.txn.retry.backoff.max.ms, add.partitions.to.txn.retry.backoff.ms, "
    "alter.config.policy.class.name,"
    "alter.log.dirs.replication.quota.window.num, "
    "alter.log.dirs.replication.quota.window.size.seconds,"
    "client.quota.callback.class, config.providers, connection.failed.authentication.delay.ms, "
    "connections.max.reauth.ms,"
    "controlled.shutdown.enable, controller.quorum.append.linger.ms, "
    "controller.quorum.auto.join.enable,"
    "controller.quorum.election.backoff.max.ms, controller.quorum.election.timeout.ms,"
    "controller.quorum.fetch.snapshot.max.bytes, controller.quorum.request.timeout.ms, "
    "controller.quorum.retry.backoff.ms,"
    "controller.socket.timeout.ms,"
    "create.topic.policy.class.name, delegation.token.expiry.check.interval.ms, "
    "delegation.token.expiry.time.ms,"
    "delegation.token.max.lifetime.ms, delegation.token.secret.key, "
    "delete.records.purgatory.purge.interval.requests,"
    "early.start.listeners, "
    "fetch.purgatory.purge.interval.requests, follower.fetch.last.tiered.offset.enable, "
    "group.consumer.assignment.interval.ms,"
    "group.consumer.max.assignment.interval.ms, group.consumer.max.heartbeat.interval.ms, "
    "group.consumer.max.session.timeout.ms,"
    "group.consumer.min.assignment.interval.ms, group.consumer.min.heartbeat.interval.ms, "
    "group.consumer.min.session.timeout.ms,"
    "group.coordinator.append.linger.ms, group.coordinator.background.threads, "
    "group.coordinator.cached.buffer.max.bytes,"
    "group.coordinator.rebalance.protocols, group.coordinator.threads, "
    "group.share.assignors, "
    "group.streams.assignment.interval.ms,"
    "group.streams.assignors, group.streams.heartbeat.interval.ms, "
    "group.streams.initial.rebalance.delay.ms,"
    "group.streams.max.assignment.interval.ms, group.streams.max.heartbeat.interval.ms, "
    "group.streams.max.session.timeout.ms,"
    "group.streams.max.size, group.streams.max.standby.replicas, "
    "group.streams.min.assignment.interval.ms,"
    "group.streams.min.heartbeat.interval.ms, group.streams.min.session.timeout.ms, "
    "group.streams.num.standby.replicas,"
    "group.streams.rack.aware.assignment.tags, group.streams.session.timeout.ms,"
    "group.streams.topology.description.plugin.class, initial.broker.registration.timeout.ms,"
    "kafka.metrics.polling.interval.secs, kafka.metrics.reporters, log.dir.failure.timeout.ms,"
    "log.flush.offset.checkpoint.interval.ms, log.flush.scheduler.interval.ms, "
    "log.flush.start.offset.checkpoint.interval.ms,"
    "max.connections.per.ip.overrides, max.request.partition.size.limit, "
    "metadata.log.max.snapshot.interval.ms,"
    "metadata.log.segment.bytes,"
    "metadata.log.segment.ms, metadata.max.idle.interval.ms, metadata.max.retention.bytes, "
    "metadata.max.retention.ms,"
    "metric.reporters, metrics.num.samples, metrics.recording.level, metrics.sample.window.ms,"
    "num.replica.alter.log.dirs.threads, offsets.load.buffer.size, "
    "offsets.topic.compression.codec, principal.builder.class,"
    "producer.purgatory.purge.interval.requests, queued.max.requests,"
    "remote.fetch.max.wait.ms, remote.list.offsets.request.timeout.ms, "
    "remote.log.index.file.cache.total.size.bytes,"
    "remote.log.manager.copier.thread.pool.size, remote.log.manager.copy.max.bytes.per.second,"
    "remote.log.manager.copy.quota.window.num, remote.log.manager.copy.quota.window.size.seconds,"
    "remote.log.manager.expiration.thread.pool.size, remote.log.manager.fetch.max.bytes.per.second,"
    "remote.log.manager.fetch.quota.window.num, remote.log.manager.fetch.quota.window.size.seconds,"
    "remote.log.manager.follower.thread.pool.size, remote.log.manager.task.interval.ms, "
    "remote.log.manager.thread.pool.size,"
    "remote.log.metadata.custom.metadata.max.bytes, remote.log.metadata.manager.class.name,"
    "remote.log.metadata.manager.class.path, remote.log.metadata.manager.impl.prefix, "
    "remote.log.metadata.manager.listener.name,"
    "remote.log.reader.max.pending.tasks, remote.log.reader.threads, "
    "remote.log.storage.manager.class.name,"
    "remote.log.storage.manager.class.path, remote.log.storage.manager.impl.prefix, "
    "remote.log.storage.system.enable,"
    "replica.fetch.backoff.ms, replica.fetch.max.bytes, replica.fetch.min.bytes, "
    "replica.high.watermark.checkpoint.interval.ms,"
    "replica.selector.class, replica.socket.receive.buffer.bytes, replica.socket.timeout.ms, "
    "replication.quota.window.num,"
    "replication.quota.window.size.seconds, request.timeout.ms, "
    "sasl.client.callback.handler.class, sasl.enabled.mechanisms,"
    "sasl.jaas.config, sasl.kerberos.kinit.cmd, sasl.kerberos.min.time.before.relogin, "
    "sasl.kerberos.principal.to.local.rules,"
    "sasl.kerberos.service.name, sasl.kerberos.ticket.renew.jitter, "
    "sasl.kerberos.ticket.renew.window.factor,"
    "sasl.login.callback.handler.class, sasl.login.class, sasl.login.connect.timeout.ms, "
    "sasl.login.read.timeout.ms,"
    "sasl.login.refresh.buffer.seconds, sasl.login.refresh.min.period.seconds, "
    "sasl.login.refresh.window.factor,"
    "sasl.login.refresh.window.jitter, sasl.login.retry.backoff.max.ms, "
    "sasl.login.retry.backoff.ms,"
    "sasl.mechanism.controller.protocol, sasl.mechanism.inter.broker.protocol, "
    "sasl.oauthbearer.allow.unverified.audience,"
    "sasl.oauthbearer.allow.unverified.issuer, sasl.oauthbearer.assertion.algorithm, "
    "sasl.oauthbearer.assertion.claim.aud,"
    "sasl.oauthbearer.assertion.claim.exp.seconds, sasl.oauthbearer.assertion.claim.iss,"
    "sasl.oauthbearer.assertion.claim.jti.include, sasl.oauthbearer.assertion.claim.nbf.seconds,"
    "sasl.oauthbearer.assertion.claim.sub, sasl.oauthbearer.assertion.file, "
    "sasl.oauthbearer.assertion.private.key.file,"
    "sasl.oauthbearer.assertion.private.key.passphrase, sasl.oauthbearer.assertion.template.file,"
    "sasl.oauthbearer.client.credentials.client.id, "
    "sasl.oauthbearer.client.credentials.client.secret,"
    "sasl.oauthbearer.clock.skew.seconds, sasl.oauthbearer.expected.audience, "
    "sasl.oauthbearer.expected.issuer,"
    "sasl.oauthbearer.jwks.endpoint.refresh.ms, "
    "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms,"
    "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms, sasl.oauthbearer.jwks.endpoint.url, "
    "sasl.oauthbearer.jwt.retriever.class,"
    "sasl.oauthbearer.jwt.validator.class, sasl.oauthbearer.scope, "
    "sasl.oauthbearer.scope.claim.name,"
    "sasl.oauthbearer.sub.claim.name, sasl.oauthbearer.token.endpoint.url, "
    "sasl.server.callback.handler.class,"
    "sasl.server.max.receive.size, security.providers, share.coordinator.append.linger.ms,"
    "share.coordinator.cached.buffer.max.bytes, share.coordinator.load.buffer.size,"
    "share.coordinator.snapshot.update.records.per.snapshot, "
    "share.coordinator.state.topic.compression.codec,"
    "share.coordinator.state.topic.min.isr, share.coordinator.state.topic.num.partitions,"
    "share.coordinator.state.topic.replication.factor, "
    "share.coordinator.state.topic.segment.bytes, share.coordinator.threads,"
    "share.fetch.purgatory.purge.interval.requests, "
    "socket.connection.setup.timeout.max.ms,"
    "socket.connection.setup.timeout.ms, socket.listen.backlog.size, socket.receive.buffer.bytes, "
    "socket.send.buffer.bytes,"
    "ssl.allow.dn.changes, ssl.allow.san.changes, ssl.cipher.suites, ssl.client.auth, "
    "ssl.enabled.protocols,"
    "ssl.endpoint.identification.algorithm, ssl.engine.factory.class, ssl.key.password, "
    "ssl.keymanager.algorithm,"
    "ssl.keystore.certificate.chain, ssl.keystore.key, ssl.keystore.location, "
    "ssl.keystore.password, ssl.keystore.type,"
    "ssl.principal.mapping.rules, ssl.protocol, ssl.provider, ssl.secure.random.implementation, "
    "ssl.trustmanager.algorithm,"
    "ssl.truststore.certificates, ssl.truststore.location, ssl.truststore.password, "
    "ssl.truststore.type, telemetry.max.bytes,"
    "transaction.abort.timed.out.transaction.cleanup.interval.ms, "
    "transaction.remove.expired.transaction.cleanup.interval.ms, "
    "transaction.state.log.load.buffer.size,"
    "transaction.two.phase.commit.enable, group.consumer.assignor.offload.enable, "
    "group.share.assignor.offload.enable,"
    "group.streams.assignor.offload.enable";

// The keys from the list above that Kafka can change at run time. Kafka accepts changes to
// keystores and truststores only with a listener prefix.
constexpr std::string_view dynamic_key_list =
    "config.providers, "
    "follower.fetch.last.tiered.offset.enable, "
    "group.consumer.assignment.interval.ms,"
    "group.consumer.assignor.offload.enable, group.coordinator.cached.buffer.max.bytes, "
    "group.share.assignor.offload.enable, group.streams.assignment.interval.ms, "
    "group.streams.assignor.offload.enable,"
    "max.connections.per.ip.overrides, metric.reporters, principal.builder.class,"
    "remote.fetch.max.wait.ms, remote.list.offsets.request.timeout.ms, "
    "remote.log.index.file.cache.total.size.bytes,"
    "remote.log.manager.copier.thread.pool.size, remote.log.manager.copy.max.bytes.per.second,"
    "remote.log.manager.expiration.thread.pool.size, remote.log.manager.fetch.max.bytes.per.second,"
    "remote.log.manager.follower.thread.pool.size, remote.log.reader.threads, "
    "sasl.enabled.mechanisms, sasl.jaas.config,"
    "sasl.kerberos.kinit.cmd, sasl.kerberos.min.time.before.relogin, "
    "sasl.kerberos.principal.to.local.rules,"
    "sasl.kerberos.service.name, sasl.kerberos.ticket.renew.jitter, "
    "sasl.kerberos.ticket.renew.window.factor,"
    "sasl.login.refresh.buffer.seconds, sasl.login.refresh.min.period.seconds, "
    "sasl.login.refresh.window.factor,"
    "sasl.login.refresh.window.jitter, sasl.mechanism.inter.broker.protocol, "
    "share.coordinator.cached.buffer.max.bytes,"
    "ssl.cipher.suites, ssl.client.auth, ssl.enabled.protocols, "
    "ssl.endpoint.identification.algorithm,"
    "ssl.engine.factory.class, ssl.keymanager.algorithm, ssl.protocol, ssl.provider, "
    "ssl.secure.random.implementation,"
    "ssl.trustmanager.algorithm";

bool is_in_list(std::string_view list, std::string_view key) {
  if (key.empty() || key.find_first_of(", ") != std::string_view::npos) return false;
  for (std::size_t at = list.find(key); at != std::string_view::npos; at = list.find(key, at + 1)) {
    const std::size_t end = at + key.size();
    const bool starts_item = at == 0 || list[at - 1] == ',' || list[at - 1] == ' ';
    const bool ends_item = end == list.size() || list[end] == ',';
    if (starts_item && ends_item) return true;
  }
  return false;
}

Error missing_protection(std::string_view key) {
  return {
      Errc::invalid_argument,
      std::string(key) + ": this broker has no such protection; remove the key to run without it"};
}

}  // namespace

std::vector<std::string_view> other_kafka_keys() { return list_items(kafka_key_list); }

bool is_static_kafka_key(std::string_view key) {
  if (key == "inter.broker.protocol.version") return true;  // DescribeConfigs reports it.
  return is_in_list(kafka_key_list, key) && !is_in_list(dynamic_key_list, key);
}

bool may_be_secret(std::string_view key) {
  return key == "sasl.jaas.config" || !is_in_list(dynamic_key_list, key);
}

std::string_view usual_key(std::string_view key) {
  if (key == "broker.id") return "node.id";
  if (key == "log.dir") return "log.dirs";
  if (key == "controller.quorum.voters") return "controller.quorum.bootstrap.servers";
  return key;
}

bool is_known_key(std::string_view key) {
  return broker_key_has_effect(usual_key(key)).has_value() || find_security_key(key) != nullptr ||
         is_in_list(kafka_key_list, without_listener_prefix(key)) ||
         !meaning_of_retired_key(key).empty();
}

Result<> refuse_security_plugin(std::string_view key, std::string_view value) {
  if (value.empty() || value.starts_with("org.apache.kafka.common.security.")) return {};
  for (const char* plugin : {"principal.builder.class", "sasl.server.callback.handler.class",
                             "sasl.oauthbearer.jwt.validator.class", "ssl.engine.factory.class",
                             "security.providers", "client.quota.callback.class"}) {
    if (key.ends_with(plugin)) return missing_protection(key);
  }
  return {};
}

Result<> refuse_protection(std::string_view key, std::string_view value) {
  if (key.ends_with(".policy.class.name") && !value.empty()) return missing_protection(key);
  const bool protects_zookeeper =
      key == "zookeeper.set.acl" || key == "zookeeper.ssl.client.enable";
  if (protects_zookeeper && plain_value(value) == "true") return missing_protection(key);
  return {};
}

}  // namespace faultline
