// A `Subject` is what a finding or an event is about, such as a partition, a consumer group, a key
// or a znode.
//
// A system under test can introduce its own kinds without registering them, as in Subject{"znode",
// "/lock"}.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/topic_partition.h"

namespace faultline::checkers {

struct Subject {
  /// The name as people write it. An empty name means every subject of this kind, or no subject if
  /// `kind` is also empty.
  std::string name{};
  /// This field is set if the subject is known to be a partition.
  std::optional<TopicPartition> partition{};
  /// The kind, such as "partition", "group" or "key". It is empty if a history gave only the name.
  std::string kind{};

  Subject() = default;
  Subject(std::string text) : name(std::move(text)) {}
  Subject(std::string_view text) : name(text) {}
  Subject(const char* text) : name(text) {}
  Subject(std::string of_kind, std::string text)
      : name(std::move(text)), kind(std::move(of_kind)) {}
  Subject(TopicPartition of_topic)
      : name(to_string(of_topic)), partition(std::move(of_topic)), kind("partition") {}
  /// Gives a partition a custom name, to distinguish a recreated topic from its predecessor.
  Subject(std::string text, TopicPartition of_topic)
      : name(std::move(text)), partition(std::move(of_topic)), kind("partition") {}

  bool empty() const { return name.empty(); }
  /// Returns the name that the system uses. It stays the same for the partitions of a topic that
  /// was created again.
  std::string plain_name() const { return partition ? to_string(*partition) : name; }
  /// Returns whether both subjects may refer to the same thing.
  bool overlaps(const Subject& other) const {
    if (empty() || other.empty()) return !kind.empty() && kind == other.kind;
    return (kind.empty() || other.kind.empty() || kind == other.kind) &&
           plain_name() == other.plain_name();
  }
  auto operator<=>(const Subject&) const = default;
};

}  // namespace faultline::checkers
