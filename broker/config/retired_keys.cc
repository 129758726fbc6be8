#include "broker/config/retired_keys.h"

#include <algorithm>

#include "base/text.h"

namespace faultline {
namespace {

struct RetiredKeys {
  std::string_view keys;
  std::string_view meaning;
};

constexpr std::string_view own_quorum = "the nodes keep the metadata in a quorum of their own";

constexpr RetiredKeys retired_keys[] = {
    {"zookeeper.connect, zookeeper.connection.timeout.ms, zookeeper.session.timeout.ms, "
     "zookeeper.sync.time.ms, zookeeper.max.in.flight.requests, zookeeper.set.acl, "
     "zookeeper.clientcnxnsocket, zookeeper.metadata.migration.enable, "
     "zookeeper.metadata.migration.min.batch.size",
     own_quorum},
    {"broker.id.generation.enable, reserved.broker.max.id",
     "set node.id; only --container generates ids, for broker.id=-1"},
    {"host.name, port", "use listeners"},
    {"advertised.host.name, advertised.port", "use advertised.listeners"},
    {"control.plane.listener.name", "controllers use controller.listener.names"},
    {"inter.broker.protocol.version", "the nodes agree on their versions by themselves"},
    {"log.message.format.version, log.message.downconversion.enable",
     "all batches have the format of Kafka 0.11 and later"},
    {"log.message.timestamp.difference.max.ms",
     "use log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms"},
    {"controlled.shutdown.max.retries, controlled.shutdown.retry.backoff.ms",
     "use controlled.shutdown.max.wait.ms"},
    {"leader.imbalance.per.broker.percentage",
     "auto.leader.rebalance.enable corrects any imbalance"},
    {"offsets.commit.required.acks", "a commit waits for all in-sync replicas"},
    {"replica.lag.max.messages", "use replica.lag.time.max.ms"},
    {"quota.producer.default, quota.consumer.default", "set default quotas with `faultline quota`"},
    {"password.encoder.secret, password.encoder.old.secret, password.encoder.cipher.algorithm, "
     "password.encoder.iterations, password.encoder.key.length, "
     "password.encoder.keyfactory.algorithm",
     "no passwords are stored in ZooKeeper"},
    {"delegation.token.master.key", "there are no delegation tokens"},
    {"auto.include.jmx.reporter, metrics.jmx.blacklist, metrics.jmx.whitelist",
     "there is no JMX; use metrics.listener"},
    {"group.coordinator.new.enable, eligible.leader.replicas.enable", "this is always on"},
    {"group.share.enable, unstable.api.versions.enable, unstable.feature.versions.enable",
     "share groups are on by default, and there are no unstable versions"},
    {"group.share.max.groups", "group.coordinator.max.bytes limits all groups"},
    {"group.share.persister.class.name", "the group's coordinator stores the delivery state"},
};

}  // namespace

std::string_view meaning_of_retired_key(std::string_view key) {
  if (key.starts_with("zookeeper.ssl.")) return own_quorum;
  for (const RetiredKeys& row : retired_keys) {
    if (std::ranges::count(list_items(row.keys), in_lower_case(key)) > 0) return row.meaning;
  }
  return {};
}

}  // namespace faultline
