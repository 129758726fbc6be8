// Tracks the incarnations of scenario topics that are deleted and recreated under the same name
// (`recreate_topic`).
//
// Each incarnation is a separate log, and is checked separately. An incarnation is established (see
// stands()) once the brokers that still have an older incarnation are too few to commit to it.
//
// Consumers fetch by topic id, so the log of each fetched record is known. Producers write to a
// name, so a record sent during the recreation may be in either log, and its outcome counts as
// unknown. If a record was both sent and acknowledged while one incarnation was established, it is
// in that log and must never appear in another.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/uuid.h"
#include "broker/client/record.h"
#include "checkers/subject.h"

namespace faultline::harness {

class RemadeTopics {
 public:
  /// Records that the topic is established under this id.
  void stands(const std::string& topic, const Uuid& id);
  /// Records that `node` is about to delete and recreate the topic. Requires: the topic is
  /// established.
  void goes(const std::string& topic, const std::string& node);

  /// Returns whether any topic can be recreated.
  bool any() const { return !topics_.empty(); }
  /// Returns the id of an established topic. Returns nothing for a topic that is being recreated,
  /// or that is never recreated.
  std::optional<Uuid> standing(const std::string& topic) const;
  /// Returns the names and old ids of the topics that `node` has not recreated yet.
  std::map<std::string, Uuid> unfinished(const std::string& node) const;
  /// Returns a different number for each time that the topic is established, or 0 if it is never
  /// recreated. Returns nothing while the topic is not established.
  std::optional<std::uint64_t> life(const std::string& topic) const;
  /// Returns whether `id` belongs to the most recently established incarnation. Always true for
  /// topics that are never recreated.
  bool is_newest(const std::string& topic, const Uuid& id) const;
  /// Returns how often a topic was recreated.
  std::uint64_t count() const { return count_; }

  /// Returns the partition's name in findings: "orders-0" for the first incarnation, and "orders-0
  /// (5c1f90ab)" for a later one.
  checkers::Subject subject(const TopicPartition& partition, const Uuid& id) const;
  /// Returns that name for the most recently established incarnation.
  checkers::Subject subject(const TopicPartition& partition) const;

 private:
  struct Topic {
    Uuid first;
    Uuid newest;
    std::uint64_t life = 0;
    // The node that is recreating the topic. This is empty while the topic is established.
    std::string goes_by{};
  };
  std::map<std::string, Topic> topics_;
  std::uint64_t count_ = 0;
};

}  // namespace faultline::harness
