// Topics of the scenario that are deleted and made again under the same name (`recreate_topic`), and which of them is which.
//
// Each incarnation is a log of its own, and is judged as one. Consumers fetch by topic id, so that each record says whose log it
// was in. Producers write to a name: what was asked for while the topic went and came may be in either log, and counts as
// unknown. What was both sent and acknowledged while it stood is in that log, and must never be seen in another: a topic stands
// as soon as too few brokers are left that still have an older one to commit anything to it.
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
  /// The topic stands under this id.
  void stands(const std::string& topic, const Uuid& id);
  /// `node` is about to delete it, and will make it again. Requires: the topic stands.
  void goes(const std::string& topic, const std::string& node);

  /// Whether any topic can go.
  bool any() const { return !topics_.empty(); }
  /// The id of a topic that stands; nothing for one that goes, or that never does.
  std::optional<Uuid> standing(const std::string& topic) const;
  /// What `node` has not made again yet: names, and the ids of those that go.
  std::map<std::string, Uuid> unfinished(const std::string& node) const;
  /// Another number for each time that the topic stands, 0 of one that never goes; nothing while it does not.
  std::optional<std::uint64_t> life(const std::string& topic) const;
  /// Whether this id is that of the newest incarnation that has stood; true of topics that never go.
  bool is_newest(const std::string& topic, const Uuid& id) const;
  /// How often one was made again.
  std::uint64_t count() const { return count_; }

  /// A partition as findings name it: "orders-0", and of an incarnation that is not the first "orders-0 (5c1f90ab)".
  checkers::Subject subject(const TopicPartition& partition, const Uuid& id) const;
  /// The same of the newest that has stood.
  checkers::Subject subject(const TopicPartition& partition) const;

 private:
  struct Topic {
    Uuid first;
    Uuid newest;
    std::uint64_t life = 0;
    std::string goes_by{};  // the node that makes it again; empty while it stands
  };
  std::map<std::string, Topic> topics_;
  std::uint64_t count_ = 0;
};

}  // namespace faultline::harness
