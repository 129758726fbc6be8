// Changes configurations and allocates blocks of producer ids.
#include <fmt/format.h>

#include <map>

#include "base/check.h"
#include "broker/controller/controller.h"
#include "broker/controller/reassignment.h"
#include "broker/metadata/topic_name.h"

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

/// Checks that `name` identifies a resource that can have settings. An empty broker name selects
/// the cluster-wide defaults.
Outcome<> check_resource(const metadata::ClusterImage& image, ConfigScope scope,
                         const std::string& name) {
  if (scope == ConfigScope::topic) {
    if (image.topic(name) != nullptr) return {};
    TRY(metadata::check_topic_name(name));
    return ApiError(ErrorCode::unknown_topic_or_partition,
                    fmt::format("there is no topic '{}'", name));
  }
  if (scope == ConfigScope::group) {
    if (!name.empty() && name.size() <= INT16_MAX) return {};
    return ApiError(ErrorCode::invalid_request, "the group id is empty or too long");
  }
  if (name.empty()) return {};
  for (const auto& [id, broker] : image.brokers()) {
    if (std::to_string(id) == name) return {};
  }
  return ApiError(ErrorCode::broker_id_not_registered,
                  fmt::format("there is no broker '{}'", name));
}

// Refuses per-broker values for the two settings that decide which replicas may lead. If a leader
// and the controller used different minimum ISR sizes, the leader could commit records that no
// eligible replica has. KIP-966 removes the per-broker settings for the same reason.
Outcome<> check_not_shared(ConfigScope scope, const std::string& name,
                           const std::vector<ConfigEdit>& edits) {
  if (scope != ConfigScope::broker || name.empty()) return {};
  for (const ConfigEdit& edit : edits) {
    const bool shared = edit.key == minimum_key || edit.key == unclean_key;
    if (shared && edit.value.has_value()) {
      return ApiError(
          ErrorCode::invalid_config,
          edit.key + " is the same for all brokers: set it for the cluster, or for a topic");
    }
  }
  return {};
}

Outcome<> check_cordon_has_broker(ConfigScope scope, const std::string& name,
                                  const std::vector<ConfigEdit>& edits) {
  if (scope != ConfigScope::broker || !name.empty()) return {};
  for (const ConfigEdit& edit : edits) {
    if (edit.key == cordoned_key && edit.value.has_value())
      return ApiError(ErrorCode::invalid_request, edit.key + " can be set only for one broker");
  }
  return {};
}

}  // namespace

// Stores the cluster-wide min.insync.replicas in the metadata if it is missing, as it is in a new
// or upgraded cluster. The configuration files provide only this initial value, as in Kafka
// (KIP-966), because they can differ while an operator edits them. A leader with a lower minimum
// than the controller would commit records that no eligible replica has.
void Controller::begin_shared_settings() {
  if (image_.config(ConfigScope::broker, "").contains(minimum_key)) return;
  decide(ConfigRecord{ConfigScope::broker, "", std::string(minimum_key),
                      std::to_string(config_.default_min_insync_replicas)});
}

Outcome<> Controller::alter_config(ConfigScope scope, const std::string& name,
                                   const std::vector<ConfigEdit>& edits, bool validate_only) {
  TRY(check_resource(image_, scope, name));
  TRY(check_not_shared(scope, name, edits));
  TRY(check_cordon_has_broker(scope, name, edits));
  TRY(spend(1));

  const ConfigValues before = image_.config(scope, name);
  ConfigValues wanted = before;
  for (const ConfigEdit& edit : edits) {
    if (edit.value.has_value()) {
      wanted.insert_or_assign(edit.key, *edit.value);
    } else {
      wanted.erase(edit.key);
    }
  }

  if (scope == ConfigScope::topic) TRY(keep_compacted(name, wanted));
  TRY(check_settings(scope, edits, before, wanted));
  Footprint growth;
  growth.add_settings(name, before, -1);
  growth.add_settings(name, wanted);
  TRY(footprint_.check_growth(growth, config_.limits));
  if (scope == ConfigScope::broker && name.empty() && !wanted.contains(minimum_key)) {
    return ApiError(
        ErrorCode::invalid_config,
        "min.insync.replicas of all brokers has no default to go back to: set it to another value");
  }
  if (validate_only) return {};

  // If the change affects elections, remember the old minimum ISR size of each affected topic.
  const bool concerns_leaders =
      !same_value(minimum_key, before, wanted) || !same_value(unclean_key, before, wanted);
  std::map<Uuid, std::int32_t> minimum_before;
  if (concerns_leaders && scope == ConfigScope::topic) {
    const Uuid id = image_.topic(name)->id;
    minimum_before[id] = min_insync_replicas(id);
  } else if (concerns_leaders) {
    for (const auto& [id, topic] : image_.topics()) {
      minimum_before[id] = min_insync_replicas(id);
      config_.pause();
    }
  }

  for (const auto& [key, value] : wanted) {
    const auto old = before.find(key);
    if (old == before.end() || old->second != value) decide(ConfigRecord{scope, name, key, value});
  }
  for (const auto& [key, value] : before) {
    if (!wanted.contains(key)) decide(ConfigRecord{scope, name, key, std::nullopt});
  }

  for (const auto& [id, minimum] : minimum_before) follow_settings(id, minimum);
  return {};
}

// Updates a topic's partitions after a settings change. The eligible replicas were computed with
// the old minimum ISR size. Also, if unclean elections are now allowed, there may be a replica to
// elect.
void Controller::follow_settings(const Uuid& topic, std::int32_t minimum_before) {
  config_.pause();
  const std::int32_t minimum = min_insync_replicas(topic);
  // The partitions are copied, because each decision changes the image.
  const std::vector<PartitionRecord> partitions = image_.topic(topic)->partitions;
  for (const PartitionRecord& partition : partitions) {
    const bool has_leader = partition.leader != metadata::no_broker;
    if (has_leader && minimum == minimum_before) continue;
    PartitionChange update;
    update.forget_elr = minimum != minimum_before;
    // The new settings may allow a pending reassignment to complete.
    if (has_leader) complete_reassignment(partition, minimum, update);
    change(partition, update);
  }
}

// Stores the cluster's secret for producer ids if it has none yet. This runs before the first
// registration, so every broker knows the secret before it serves clients.
void Controller::begin_producer_ids() {
  if (!image_.producer_ids().secret.is_zero() || config_.producer_id_secret.is_zero()) return;
  decide(metadata::ProducerIdsRecord{image_.next_producer_id(), config_.producer_id_secret,
                                     image_.next_producer_id()});
}

Outcome<ProducerIdBlock> Controller::allocate_producer_ids(BrokerId broker, BrokerEpoch epoch) {
  TRY(current_broker(broker, epoch));
  ENSURE(image_.broker(broker)->broker_epoch == epoch);
  const ProducerIdBlock block{image_.next_producer_id(), config_.producer_id_block};
  metadata::ProducerIdsRecord ids = image_.producer_ids();
  ids.next_producer_id += block.count;
  decide(ids);
  return block;
}

}  // namespace faultline::controller
