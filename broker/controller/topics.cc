// The controller's code that creates topics, adds partitions to them and deletes them.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/catalog/counters.h"
#include "broker/controller/controller.h"
#include "broker/controller/placement.h"
#include "broker/controller/reassignment.h"
#include "broker/metadata/topic_name.h"

namespace faultline::controller {

using metadata::ConfigRecord;
using metadata::ConfigScope;
using metadata::ConfigValues;
using metadata::TopicImage;

namespace {

constexpr std::int32_t partitions_max = 100'000;

Outcome<> check_partition_count(std::int64_t count) {
  if (count >= 1 && count <= partitions_max) return {};
  return ApiError(ErrorCode::invalid_partitions,
                  fmt::format("a topic has 1 to {} partitions, not {}", partitions_max, count));
}

Outcome<> check_new_name(const metadata::ClusterImage& image, const std::string& name) {
  TRY(metadata::check_topic_name(name));
  if (name == metadata::metadata_log_name)
    return ApiError(ErrorCode::invalid_request, name + " is the name of the metadata log");
  const TopicImage* similar = image.similar_topic(name);
  if (similar == nullptr) return {};
  if (similar->name == name)
    return ApiError(ErrorCode::topic_already_exists, fmt::format("there is a topic '{}'", name));
  return ApiError(ErrorCode::invalid_topic_exception,
                  fmt::format("'{}' and '{}' differ only in '.' and '_'", name, similar->name));
}

}  // namespace

std::set<BrokerId> Controller::cordoned_brokers() const {
  std::set<BrokerId> cordoned;
  for (const auto& [id, broker] : image_.brokers()) {
    if (reported_cordoned_.contains(id) || is_cordoned_in(image_, id)) cordoned.insert(id);
  }
  return cordoned;
}

Outcome<> Controller::check_not_cordoned(const std::vector<BrokerId>& new_replicas) const {
  for (const BrokerId id : new_replicas) {
    if (!reported_cordoned_.contains(id) && !is_cordoned_in(image_, id)) continue;
    return ApiError(ErrorCode::invalid_replica_assignment,
                    fmt::format("broker {} takes no new replicas: see its cordoned.log.dirs", id));
  }
  return {};
}

Outcome<> Controller::check_assignment(const std::vector<std::vector<BrokerId>>& assignment,
                                       std::size_t replication) const {
  for (const std::vector<BrokerId>& replicas : assignment) {
    const std::set<BrokerId> distinct(replicas.begin(), replicas.end());
    const bool registered = std::all_of(replicas.begin(), replicas.end(),
                                        [&](BrokerId id) { return image_.broker(id) != nullptr; });
    if (replicas.empty() || distinct.size() != replicas.size() || !registered) {
      return ApiError(ErrorCode::invalid_replica_assignment,
                      "replicas are distinct, registered brokers, one at least");
    }
    if (replicas.size() != replication) {
      return ApiError(ErrorCode::invalid_replica_assignment,
                      fmt::format("all partitions have equally many replicas: {}, not {}",
                                  replication, replicas.size()));
    }
    if (std::none_of(replicas.begin(), replicas.end(),
                     [&](BrokerId id) { return image_.active(id); })) {
      return ApiError(ErrorCode::invalid_replica_assignment,
                      "none of the replicas' brokers is active");
    }
  }
  return {};
}

/// Returns the replicas of each partition of a new topic, from its explicit assignment if it has
/// one. A count of -1 selects the default.
Outcome<std::vector<std::vector<BrokerId>>> Controller::replicas_of_new(const NewTopic& topic) {
  if (!topic.assignment.empty()) {
    if (topic.partitions != -1 || topic.replication != -1) {
      return ApiError(ErrorCode::invalid_request, "an assignment stands instead of counts");
    }
    TRY(check_partition_count(static_cast<std::int64_t>(topic.assignment.size())));
    TRY(spend(topic.assignment.size()));
    TRY(check_assignment(topic.assignment, topic.assignment.front().size()));
    for (const std::vector<BrokerId>& replicas : topic.assignment)
      TRY(check_not_cordoned(replicas));
    return topic.assignment;
  }

  const std::int32_t count = topic.partitions == -1 ? config_.default_partitions : topic.partitions;
  std::int32_t replication =
      topic.replication == -1 ? config_.default_replication : topic.replication;
  const std::set<BrokerId> cordoned = cordoned_brokers();
  // Brokers that are down count too. Otherwise a topic that is created during a restart would
  // permanently have fewer replicas.
  if (replication == -1)
    replication = static_cast<std::int32_t>(
        std::clamp<std::size_t>(image_.brokers().size() - cordoned.size(), 1, usual_replication));

  TRY(check_partition_count(count));
  TRY(spend(static_cast<std::size_t>(count)));
  return place_replicas(image_, count, replication, random_, cordoned);
}

bool Controller::serves_coordinators(std::string_view topic) const {
  return (topic == metadata::offsets_topic || topic == metadata::transactions_topic) &&
         level_of(image_, metadata::metadata_version) >= metadata::metadata_version_of_coordinators;
}

// An operator may create a coordinator's internal topic explicitly, to choose its replicas. The
// topic must be compacted, because retention would remove offsets that are still in use.
Outcome<> Controller::keep_compacted(std::string_view topic, ConfigValues& values) const {
  if (!serves_coordinators(topic) ||
      values.try_emplace("cleanup.policy", "compact").first->second == "compact")
    return {};
  return ApiError(ErrorCode::invalid_config,
                  fmt::format("the cleanup.policy of {} is 'compact'", topic));
}

Outcome<CreatedTopic> Controller::create_topic(const NewTopic& topic, bool validate_only) {
  TRY(check_new_name(image_, topic.name));
  const std::vector<std::vector<BrokerId>> placed = TRY(replicas_of_new(topic));

  ConfigValues values;
  for (const ConfigEdit& edit : topic.config) {
    if (edit.value.has_value()) values.insert_or_assign(edit.key, *edit.value);
  }
  TRY(keep_compacted(topic.name, values));
  TRY(check_settings(ConfigScope::topic, topic.config, {}, values));

  Footprint growth;
  growth.add_name(topic.name);
  growth.add_settings(topic.name, values);
  for (const std::vector<BrokerId>& replicas : placed) growth.add_partition(replicas);
  TRY(footprint_.check_growth(growth, config_.limits));

  const Uuid id = new_topic_id();
  const CreatedTopic created{id, static_cast<std::int32_t>(placed.size()),
                             static_cast<std::int32_t>(placed.front().size())};
  if (validate_only) return created;

  decide(metadata::TopicRecord{id, topic.name});
  for (const auto& [key, value] : values)
    decide(ConfigRecord{ConfigScope::topic, topic.name, key, value});
  for (std::size_t i = 0; i < placed.size(); ++i)
    add_partition(id, static_cast<std::int32_t>(i), placed[i]);

  const bool is_chosen =
      !config_.is_alone && (topic.replication != -1 || !topic.assignment.empty());
  if (is_chosen && placed.front().size() < internal_replication(topic.name)) {
    for (std::int32_t index = 0; index < created.partitions; ++index) set_pinned({id, index}, true);
  }
  return created;
}

void Controller::add_partition(const Uuid& topic, std::int32_t index,
                               const std::vector<BrokerId>& replicas) {
  PartitionRecord partition;
  partition.topic_id = topic;
  partition.partition = index;
  partition.replicas = replicas;
  partition.leader_epoch = first_value(counters::leader_epoch, 0);
  partition.partition_epoch = first_value(counters::partition_epoch, 0);
  // The partition has no records yet, so all active replicas are in sync.
  for (const BrokerId id : replicas) {
    if (image_.active(id)) partition.isr.push_back(id);
  }
  partition.leader = partition.isr.front();
  decide(std::move(partition));
}

Uuid Controller::new_topic_id() {
  for (;;) {
    const std::uint64_t high = random_.next();
    const std::uint64_t low = random_.next();
    const Uuid id = Uuid::of(high, low);
    if (!id.is_zero() && image_.topic(id) == nullptr) return id;
  }
}

Outcome<> Controller::delete_topic(const Uuid& topic) {
  if (image_.topic(topic) == nullptr) return ApiError(ErrorCode::unknown_topic_id);
  if (serves_coordinators(image_.topic(topic)->name)) {
    return ApiError(
        ErrorCode::invalid_request,
        "the topic of a coordinator cannot be deleted: open transactions would never end");
  }
  decide(metadata::RemoveTopicRecord{topic});
  std::erase_if(log_ends_, [&](const auto& entry) { return entry.first.topic_id == topic; });
  return {};
}

Outcome<> Controller::create_partitions(std::string_view name, std::int32_t count,
                                        const std::vector<std::vector<BrokerId>>& assignment,
                                        bool validate_only) {
  const TopicImage* topic = image_.topic(name);
  if (topic == nullptr) return ApiError(ErrorCode::unknown_topic_or_partition);
  if (metadata::is_internal_topic(name)) {
    return ApiError(ErrorCode::invalid_partitions,
                    "an internal topic does not grow: its keys would move to other partitions");
  }

  const auto present = static_cast<std::int32_t>(topic->partitions.size());
  if (count <= present) {
    return ApiError(ErrorCode::invalid_partitions,
                    fmt::format("topic '{}' has {} partitions already", name, present));
  }
  TRY(check_partition_count(count));
  TRY(spend(static_cast<std::size_t>(count - present)));

  std::vector<std::vector<BrokerId>> placed = assignment;
  const std::size_t replication = replicas_before_move(topic->partitions.front()).size();
  if (assignment.empty()) {
    placed = TRY(place_replicas(image_, count - present, static_cast<std::int32_t>(replication),
                                random_, cordoned_brokers()));
  } else if (static_cast<std::int32_t>(assignment.size()) != count - present) {
    return ApiError(
        ErrorCode::invalid_replica_assignment,
        fmt::format("{} new partitions, {} assignments", count - present, assignment.size()));
  } else {
    TRY(check_assignment(assignment, replication));
    for (const std::vector<BrokerId>& replicas : assignment) TRY(check_not_cordoned(replicas));
  }

  Footprint growth;
  for (const std::vector<BrokerId>& replicas : placed) growth.add_partition(replicas);
  TRY(footprint_.check_growth(growth, config_.limits));
  if (validate_only) return {};

  const Uuid id = topic->id;
  for (std::size_t i = 0; i < placed.size(); ++i)
    add_partition(id, present + static_cast<std::int32_t>(i), placed[i]);
  return {};
}

}  // namespace faultline::controller
