// The topics of a run as plain values. Clients and monitors look a topic up at each record and at
// each check, so its settings are resolved at the first lookup, and again only when they change.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/topic_partition.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {

/// The references that it returns stay valid until reload().
class TopicTable {
 public:
  using Made = std::map<std::string, MadeSettings, std::less<>>;

  /// Requires: `scenario` outlives this.
  explicit TopicTable(const Scenario& scenario) : scenario_(scenario) {}

  /// A topic that is neither stated nor made has the settings of the brokers.
  const ResolvedTopic& operator[](std::string_view topic) const;
  /// Returns all partitions of `topics`, in the scenario's order. An empty list selects all topics.
  const std::vector<TopicPartition>& partitions_of(const std::vector<std::string>& topics) const;

  /// Returns the topics that clients have made during the run.
  const Made& made() const { return made_; }
  /// Notes that a client makes the topic with these settings, or changes its settings to these.
  void note_made(const std::string& topic, MadeSettings settings);
  /// Notes that an operator has seen the topic with this many partitions.
  void note_grown(const std::string& topic, std::int32_t total);
  /// Returns whether the partition still waits for add_partitions.
  bool is_missing(const TopicPartition& partition) const;
  /// Call this after the scenario has got another action. References stay valid.
  void resolve_again();
  /// Call this after the scenario's topics have been replaced.
  void reload();

 private:
  const Scenario& scenario_;
  Made made_;
  std::map<std::string, std::int32_t> grown_to_;
  mutable std::size_t known_faults_ = 0;  // Steps add faults during the run.
  mutable std::map<std::string, ResolvedTopic, std::less<>> resolved_;
  mutable std::map<std::vector<std::string>, std::vector<TopicPartition>> partitions_;
};

}  // namespace faultline::harness
