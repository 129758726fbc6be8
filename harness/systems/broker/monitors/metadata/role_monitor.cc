#include "harness/systems/broker/monitors/metadata/role_monitor.h"

#include <algorithm>
#include <string>
#include <utility>

namespace faultline::harness {
namespace {

std::vector<checkers::CarriedOut::Setting> settings_in_force(const metadata::ConfigValues& decided,
                                                             const Partition& partition) {
  std::vector<checkers::CarriedOut::Setting> settings;
  for (const auto& [key, value] : decided) {
    // A broker keeps the lists of throttled replicas once for each topic, not in its partitions.
    if (const auto* known = topic_config_table().find(key);
        known != nullptr && !key.ends_with(".throttled.replicas")) {
      // "05000" and "5000" are the same value.
      TopicConfig told = partition.config();
      const bool is_legal = topic_config_table().set(told, key, value).has_value();
      settings.push_back({key, is_legal ? topic_config_table().get(told, *known) : value,
                          topic_config_table().get(partition.config(), *known)});
    }
  }

  if (partition.configured()) {
    const LogConfig& in_force = partition.log().config();
    const TopicConfig& told = partition.config();
    settings.push_back({"segment.bytes", std::to_string(told.segment_bytes),
                        std::to_string(in_force.segment_bytes)});
    settings.push_back({"retention.bytes",
                        std::to_string(std::max<std::int64_t>(told.retention_bytes, -1)),
                        std::to_string(in_force.retention_bytes)});
  }

  return settings;
}

}  // namespace

void RoleMonitor::look(RunningServers servers) {
  for (const RunningServer& server : servers) {
    if (!server.has_replicas()) continue;
    check_registration(server);
    check_roles(server);
    changed_leaders_.take(server, [&](const Partition& partition) {
      return check_leader(*server.broker, partition);
    });
  }
}

void RoleMonitor::check_registration(const RunningServer& server) {
  const Broker& broker = *server.broker;
  const std::int64_t epoch = broker.lifecycle().epoch();
  if (epoch >= 0)
    report(rule_sets::brokers, watch_.observe_broker(broker.node_id(), server.incarnation, epoch));
  if (views_.is_registered(broker) && !views_.is_fenced(broker.node_id()))
    report(rule_sets::unfenced_brokers,
           checkers::check_unfenced(broker.node_id(), epoch, broker.replicas().applied()));
}

void RoleMonitor::check_roles(const RunningServer& server) {
  const Broker& broker = *server.broker;
  if (state_.run.skips(
          broker.replicas().applied() != broker.image().applied(),
          "roles of brokers that were carrying out new metadata, because they claim nothing yet"))
    return;
  const ImageVersion image = ImageVersion::of(server);
  if (std::exchange(images_[server.index], image) != image) changed_roles_.add_all(server);
  changed_roles_.take(server,
                      [&](const Partition& partition) { return check_role(broker, partition); });
}

Recheck RoleMonitor::check_role(const Broker& broker, const Partition& partition) {
  const metadata::ClusterImage& image = broker.image();
  Standing standing{.is_configured = partition.configured(),
                    .segment_bytes = partition.log().config().segment_bytes,
                    .retention_bytes = partition.log().config().retention_bytes};
  if (const auto* record = image.partition(partition.topic_id(), partition.id().partition))
    standing.decided = {record->leader, record->leader_epoch};
  if (partition.leader_epoch() != replication::no_epoch)
    standing.held = {partition.leader(), partition.leader_epoch()};
  const metadata::ConfigValues& decided_settings =
      image.config(metadata::ConfigScope::topic, partition.topic_partition().topic);

  Passed& passed = passed_[partition];
  if (cluster_.skips_unchanged() && passed.standing == standing &&
      passed.decided_settings == decided_settings && passed.settings == partition.config())
    return Recheck::if_changed;
  if (report(rule_sets::roles, checkers::check_carried_out(
                                   {.node = broker.node_id(),
                                    .partition = partition.topic_partition(),
                                    .applied = image.applied(),
                                    .decided = standing.decided,
                                    .held = standing.held,
                                    .settings = settings_in_force(decided_settings, partition)})))
    return Recheck::always;
  passed.standing = standing;
  passed.decided_settings = decided_settings;
  passed.settings = partition.config();
  return Recheck::if_changed;
}

Recheck RoleMonitor::check_leader(const Broker& broker, const Partition& partition) {
  if (!partition.leads()) return Recheck::if_changed;
  std::optional<std::int32_t>& passed = passed_[partition].led_epoch;
  if (cluster_.skips_unchanged() && passed == partition.leader_epoch()) return Recheck::if_changed;

  checkers::ReplicaSnapshot replica;
  replica.node = broker.node_id();
  replica.leads = true;
  replica.leader_epoch = partition.leader_epoch();
  const checkers::Subject subject =
      subject_with_id(partition.topic_partition(), partition.topic_id());
  if (report(rule_sets::leaders, watch_.observe_leader(subject, replica))) return Recheck::always;
  passed = partition.leader_epoch();
  return Recheck::if_changed;
}

}  // namespace faultline::harness
