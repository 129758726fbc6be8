// Group: all that belongs to one group id. Its offsets outlast its members, and a change from one kind of group to the other.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "broker/coordinator/group/classic_group.h"
#include "broker/coordinator/group/consumer_group.h"
#include "broker/coordinator/group/offsets.h"

namespace faultline::group {

struct Group {
  explicit Group(const std::string& id) : offsets(id.size()) {}

  Offsets offsets;
  /// At most one of the two. A group with neither only keeps offsets.
  std::unique_ptr<ClassicGroup> classic;
  std::unique_ptr<ConsumerGroup> consumer;
  PromisedIds promised;
  bool had_offsets = false;  // an admin that has deleted them still finds the group, until the next expiry

  // What the machine has noted of the group.
  Time wakes = no_deadline;
  std::size_t charged_bytes = 0;

  bool has_members() const { return classic ? !classic->members().empty() : consumer && !consumer->empty(); }
  /// Whether nothing would be lost with it.
  bool is_blank() const {
    return !classic && !consumer && !had_offsets && promised.empty() && offsets.entries().empty() && !offsets.in_transaction();
  }
  std::string_view state_name() const;
  std::string_view protocol_type() const;
  /// None if that is not known.
  std::optional<std::set<std::string>> subscribed_topics() const;
  std::size_t bytes() const;

  /// Errors: as ConsumerGroup::upgraded().
  Outcome<> make_consumer(Turn& turn);
  void make_classic(Turn& turn);
  void tick(Turn& turn);

  /// Writes a tombstone if there is such an offset.
  void delete_offset(Turn& turn, const TopicPartition& partition);
  void delete_offsets_of_lost_topics(Turn& turn);
  /// Deletes offsets that are past their retention (KIP-211), and the group if nothing is left.
  void expire(Turn& turn);
  /// Requires: no members.
  void delete_all(Turn& turn);
};

/// Whether the topic that the offset was committed for still exists; another one of its name does not count.
bool topic_lives(const std::string& name, const OffsetValue& value, const metadata::ClusterImage& image);

}  // namespace faultline::group
