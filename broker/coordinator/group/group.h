// Group: all state of one group id. The offsets stay when the members leave, and when the group
// changes between the classic and the consumer protocol.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "broker/coordinator/group/classic_group.h"
#include "broker/coordinator/group/consumer_group.h"
#include "broker/coordinator/group/offsets.h"
#include "broker/coordinator/group/share/share_group.h"

namespace faultline::group {

struct Group {
  explicit Group(const std::string& id) : offsets(id.size()) {}

  Offsets offsets;
  /// At most one of these three is set. A group with none only stores offsets.
  std::unique_ptr<ClassicGroup> classic;
  std::unique_ptr<ConsumerGroup> consumer;
  std::unique_ptr<ShareGroup> share;
  PromisedIds promised;
  /// This flag keeps the group visible after its offsets were deleted, until the next expiry check.
  bool had_offsets = false;

  // `GroupMachine` records here the group's current timer deadline and its charge to the memory
  // budget.
  Time wakes = no_deadline;
  std::size_t charged_bytes = 0;

  /// Whether the group has members of the classic or the consumer protocol.
  bool has_members() const {
    return classic ? !classic->members().empty() : consumer && !consumer->empty();
  }
  /// Whether the group has no state, so that it can be removed from memory.
  bool is_blank() const {
    return !classic && !consumer && !share && !had_offsets && promised.empty() &&
           offsets.entries().empty() && !offsets.in_transaction();
  }
  std::string_view state_name() const;
  std::string_view type_name() const;
  std::string_view protocol_type() const;
  /// Returns nullopt if the subscriptions are unknown.
  std::optional<std::set<std::string>> subscribed_topics() const;
  std::size_t bytes() const;

  /// Converts the group to the consumer protocol. Fails like ConsumerGroup::upgraded().
  Outcome<> make_consumer(GroupContext& context);
  void make_classic(GroupContext& context);
  void tick(GroupContext& context);

  /// Deletes the partition's offset, if any, and writes a tombstone for it.
  void delete_offset(GroupContext& context, const TopicPartition& partition);
  /// With `reports_unknown`, notes the offsets of topics that are neither present nor known to be
  /// deleted.
  void delete_offsets_of_deleted_topics(GroupContext& context, bool reports_unknown);
  /// Deletes offsets that are past their retention (KIP-211), and the group if nothing is left.
  /// A share group never expires, as in Kafka.
  void expire(GroupContext& context);
  /// Requires: the group has no members.
  void delete_all(GroupContext& context);
};

/// Returns whether the topic of a committed offset still exists. A new topic with the same name
/// does not count.
bool topic_lives(const std::string& name, const OffsetValue& value,
                 const metadata::ClusterImage& image);

}  // namespace faultline::group
