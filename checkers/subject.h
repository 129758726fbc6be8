// Subject: what a finding, or a happening, is about. A partition of a topic as a rule; in histories of other systems whatever has
// a name: a key, a register, a queue.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/topic_partition.h"

namespace faultline::checkers {

struct Subject {
  std::string name{};                         // as people write it; empty: nothing in particular
  std::optional<TopicPartition> partition{};  // if it is one, and is known as one

  Subject() = default;
  Subject(std::string text) : name(std::move(text)) {}
  Subject(std::string_view text) : name(text) {}
  Subject(const char* text) : name(text) {}
  Subject(TopicPartition of_topic) : name(to_string(of_topic)), partition(std::move(of_topic)) {}
  /// A topic that was deleted and made again has partitions of other names than the one before it.
  Subject(std::string text, TopicPartition of_topic) : name(std::move(text)), partition(std::move(of_topic)) {}

  bool empty() const { return name.empty(); }
  auto operator<=>(const Subject&) const = default;
};

}  // namespace faultline::checkers
