// The first controller makes the min.insync.replicas of its file a record, as Kafka does with
// KIP-966, because files change one after the other. It also puts every feature at its highest
// level. Later, levels change only by UpdateFeatures, or when every registered broker knows a
// higher metadata.version.
#include "broker/controller/controller.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>
#include <variant>

#include "broker/controller/partition_changes.h"
#include "broker/controller/reassignment.h"
#include "broker/metadata/difference.h"

namespace faultline::controller {

using metadata::BrokerRecord;
using metadata::ConfigScope;
using metadata::ConfigValues;

namespace {

// Returns the integer value of `key`, or `otherwise` if it is not set. Parse errors are ignored,
// because values are validated when they are set.
std::int64_t number_in(const ConfigValues& values, std::string_view key, std::int64_t otherwise) {
  const auto found = values.find(key);
  if (found == values.end()) return otherwise;
  std::int64_t number = otherwise;
  std::from_chars(found->second.data(), found->second.data() + found->second.size(), number);
  return number;
}

}  // namespace

Controller::Controller(ControllerConfig config, RandomStream random)
    : config_(std::move(config)), random_(random), sessions_(config_.session_timeout) {}

// The previous controller's process may have died, together with the broker that it hosted. That
// broker's session is therefore timed from the last contact, so that its partitions fail over
// sooner. The broker still gets at least half a timeout, because after a long election it may not
// have found the new controller yet.
void Controller::lead(Time now, ClusterImage committed, std::optional<LastController> last) {
  resign();
  leading_ = true;
  noticed_ = now;
  image_ = std::move(committed);
  footprint_ = Footprint::of(image_, config_.pause);
  for (const auto& [id, topic] : image_.topics()) {
    for (const PartitionRecord& partition : topic.partitions) {
      if (partition.leader == metadata::no_broker) leaderless_.insert({id, partition.partition});
    }
  }

  for (const auto& [id, broker] : image_.brokers()) {
    if (broker.fenced) continue;
    const bool was_controller = config_.fast_failover && last && last->node == id;
    sessions_.touch(
        id, was_controller ? std::max(last->heard, now - config_.session_timeout / 2) : now, 0);
  }

  if (image_.features().empty()) begin_features();
  begin_shared_settings();
  begin_producer_ids();
  next_balance_ =
      config_.leader_balance ? after(now, config_.leader_balance_interval) : no_deadline;
}

void Controller::resign() {
  leading_ = false;
  image_ = ClusterImage();
  leaderless_.clear();
  decided_.clear();
  sessions_.clear();
  shut_downs_.clear();
  reported_cordoned_.clear();
  log_ends_.clear();
  next_balance_ = no_deadline;
}

void Controller::decide(metadata::Record record) {
  ENSURE(leading_);
  footprint_.follow(image_, record);
  decided_bytes_ += record_bytes_max(record);
  ENSURE(image_.apply(record).has_value());
  track_leaders(record);
  decided_.push_back(std::move(record));
  config_.pause();
}

void Controller::track_leaders(const metadata::Record& record) {
  if (const auto* partition = std::get_if<PartitionRecord>(&record)) {
    const TopicIdPartition id{partition->topic_id, partition->partition};
    leaderless_.erase(id);
    if (partition->leader == metadata::no_broker) leaderless_.insert(id);
  } else if (const auto* removal = std::get_if<metadata::RemoveTopicRecord>(&record)) {
    const auto [first, last] = metadata::PartitionRange::of(removal->topic_id);
    leaderless_.erase(leaderless_.lower_bound(first), leaderless_.upper_bound(last));
  }
}

Outcome<const BrokerRecord*> Controller::current_broker(BrokerId broker, BrokerEpoch epoch) const {
  const BrokerRecord* found = image_.broker(broker);
  if (found == nullptr || found->broker_epoch != epoch) {
    return ApiError(ErrorCode::stale_broker_epoch,
                    fmt::format("broker {} has no registration with epoch {}", broker, epoch));
  }
  return found;
}

// A broker's own default overrides the cluster-wide default. The key is defined in
// broker/config/broker_config.cc.
std::int64_t Controller::flush_messages(const Uuid& topic, BrokerId broker) const {
  constexpr std::string_view default_key = "log.flush.interval.messages";
  const std::int64_t of_all = number_in(image_.config(ConfigScope::broker, ""), default_key,
                                        config_.default_flush_messages);
  const std::int64_t of_broker =
      number_in(image_.config(ConfigScope::broker, std::to_string(broker)), default_key, of_all);
  return number_in(image_.config(ConfigScope::topic, image_.topic(topic)->name), "flush.messages",
                   of_broker);
}

ElectionRules Controller::rules_of(const PartitionRecord& partition) const {
  const auto flag_in = [](const ConfigValues& values, bool fallback) {
    const auto found = values.find("unclean.leader.election.enable");
    return found == values.end() ? fallback : found->second == "true";
  };
  const bool of_all =
      flag_in(image_.config(ConfigScope::broker, ""), config_.default_unclean_election);

  ElectionRules rules{image_};
  rules.min_insync_replicas = min_insync_replicas(partition.topic_id);
  rules.unclean_allowed =
      flag_in(image_.config(ConfigScope::topic, image_.topic(partition.topic_id)->name), of_all);
  rules.eligible_leaders = config_.eligible_leaders;
  rules.compares_logs = config_.compares_logs;

  const TopicIdPartition id{partition.topic_id, partition.partition};
  rules.longest_log = longest_log(id, partition.replicas);
  std::vector<BrokerId> established = partition.replicas;
  std::erase_if(established, [&](BrokerId id) { return metadata::contains(partition.adding, id); });
  rules.longest_established = longest_log(id, established);
  return rules;
}

std::int32_t Controller::min_insync_replicas(const Uuid& topic) const {
  constexpr std::string_view key = "min.insync.replicas";
  const std::int64_t of_all =
      number_in(image_.config(ConfigScope::broker, ""), key, config_.default_min_insync_replicas);
  return static_cast<std::int32_t>(
      number_in(image_.config(ConfigScope::topic, image_.topic(topic)->name), key, of_all));
}

void Controller::change(const PartitionRecord& partition, const PartitionChange& change) {
  std::optional<PartitionRecord> next = settle(partition, change, rules_of(partition));
  if (!next) return;
  if (next->leader != metadata::no_broker) {
    // The election may allow a pending reassignment to complete.
    PartitionChange finish;
    complete_reassignment(*next, min_insync_replicas(next->topic_id), finish);
    if (finish.replicas) next = settle(*next, finish, rules_of(*next)).value_or(*next);
  }

  // Reported log ends become invalid once the partition has a leader. They are also discarded when
  // a log comparison becomes necessary, because a replica that reported earlier may still have been
  // following a leader.
  const bool logs_decide = needs_log_ends(*next) && !needs_log_ends(partition);
  if (next->leader != metadata::no_broker || logs_decide)
    log_ends_.erase({next->topic_id, next->partition});

  // A removed replica's log is deleted. If the replica is added again, it has a different log.
  if (const auto ends = log_ends_.find({next->topic_id, next->partition}); ends != log_ends_.end())
    std::erase_if(ends->second,
                  [&](const auto& end) { return !metadata::contains(next->replicas, end.first); });
  decide(std::move(*next));
}

}  // namespace faultline::controller
