// Configurations, and blocks of producer ids.
#include <fmt/format.h>

#include <map>

#include "broker/controller/partition_changes.h"
#include "broker/controller/reassignment.h"

namespace faultline::controller {

using metadata::ConfigRecord;
using metadata::ConfigScope;
using metadata::ConfigValues;

namespace {

// The two settings that decide which replicas may lead.
constexpr std::string_view minimum_key = "min.insync.replicas";
constexpr std::string_view unclean_key = "unclean.leader.election.enable";

bool same_value(std::string_view key, const ConfigValues& a, const ConfigValues& b) {
  const auto in_a = a.find(key);
  const auto in_b = b.find(key);
  if (in_a == a.end() || in_b == b.end()) return in_a == a.end() && in_b == b.end();
  return in_a->second == in_b->second;
}

Outcome<> check_place(const metadata::ClusterImage& image, ConfigScope scope, const std::string& name) {
  if (scope == ConfigScope::topic) {
    if (image.topic(name) != nullptr) return {};
    return Refusal(ErrorCode::unknown_topic_or_partition, fmt::format("there is no topic '{}'", name));
  }
  if (name.empty()) return {};
  for (const auto& [id, broker] : image.brokers()) {
    if (std::to_string(id) == name) return {};
  }
  return Refusal(ErrorCode::broker_id_not_registered, fmt::format("there is no broker '{}'", name));
}

// Which replicas are eligible depends on these settings. If a leader had another minimum than the controller, it could commit
// records that no eligible replica has (KIP-966 removes these settings from single brokers for the same reason).
Outcome<> check_not_shared(ConfigScope scope, const std::string& name, const std::vector<ConfigEdit>& edits) {
  if (scope != ConfigScope::broker || name.empty()) return {};
  for (const ConfigEdit& edit : edits) {
    const bool shared = edit.key == minimum_key || edit.key == unclean_key;
    if (shared && edit.value.has_value()) {
      return Refusal(ErrorCode::invalid_config,
                     edit.key + " is the same for all brokers: set it for the cluster, or for a topic");
    }
  }
  return {};
}

}  // namespace

// An operator changes the configuration files of the processes one after the other. If each process used its own file, a leader
// with a lower minimum than the controller would commit records that no eligible replica has. So the files only give the first
// value of a cluster; Kafka does the same with KIP-966. A cluster of an earlier version of this program gets the record when its
// next controller is elected.
void Controller::begin_shared_settings() {
  if (image_.config(ConfigScope::broker, "").contains(minimum_key)) return;
  decide(ConfigRecord{ConfigScope::broker, "", std::string(minimum_key), std::to_string(config_.default_min_insync_replicas)});
}

Outcome<> Controller::alter_config(ConfigScope scope, const std::string& name, const std::vector<ConfigEdit>& edits,
                                   bool validate_only) {
  TRY(check_place(image_, scope, name));
  TRY(check_not_shared(scope, name, edits));
  const ConfigValues before = image_.config(scope, name);
  ConfigValues wanted = before;
  for (const ConfigEdit& edit : edits) {
    if (edit.value.has_value()) {
      wanted.insert_or_assign(edit.key, *edit.value);
    } else if (wanted.erase(edit.key) == 0) {
      TRY(config_.check_config_key(scope, edit.key));
    }
  }
  TRY(config_.check_config(scope, wanted));
  if (scope == ConfigScope::broker && name.empty() && !wanted.contains(minimum_key)) {
    return Refusal(ErrorCode::invalid_config,
                   "min.insync.replicas of all brokers has no default to go back to: set it to another value");
  }
  if (validate_only) return {};

  // Other settings may be set for thousands of topics at once, and each would cost a look at every partition.
  const bool concerns_leaders = !same_value(minimum_key, before, wanted) || !same_value(unclean_key, before, wanted);
  std::map<Uuid, std::int32_t> minimum_before;
  if (concerns_leaders) {
    for (const auto& [id, topic] : image_.topics()) minimum_before[id] = min_insync_replicas(id);
  }
  for (const auto& [key, value] : wanted) {
    const auto old = before.find(key);
    if (old == before.end() || old->second != value) decide(ConfigRecord{scope, name, key, value});
  }
  for (const auto& [key, value] : before) {
    if (!wanted.contains(key)) decide(ConfigRecord{scope, name, key, std::nullopt});
  }
  if (!concerns_leaders) return {};
  // The eligible replicas were found with the old minimum. And if unclean elections are allowed now, there may be a replica to
  // elect.
  change_partitions(
      [&](const PartitionRecord& partition) {
        return partition.leader == metadata::no_broker ||
               minimum_before[partition.topic_id] != min_insync_replicas(partition.topic_id);
      },
      [&](const PartitionRecord& partition) {
        const std::int32_t minimum = min_insync_replicas(partition.topic_id);
        PartitionChange change;
        change.forget_elr = minimum_before[partition.topic_id] != minimum;
        // A reassignment may have waited only for this.
        if (partition.leader != metadata::no_broker) complete_reassignment(partition, minimum, change);
        return change;
      });
  return {};
}

Outcome<ProducerIdBlock> Controller::allocate_producer_ids(BrokerId broker, BrokerEpoch epoch) {
  TRY(current_broker(broker, epoch));
  const ProducerIdBlock block{image_.next_producer_id(), config_.producer_id_block};
  decide(metadata::ProducerIdsRecord{block.first + block.count});
  return block;
}

}  // namespace faultline::controller
