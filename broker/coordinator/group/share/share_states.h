// ShareStates: the stored delivery state of all partitions of one share group (KIP-932). It does
// the work of Kafka's ShareCoordinatorShard.
//
// A partition's leader reads the state once, and then writes its changes. Two epochs fence it. The
// leader epoch refuses a leader that has been replaced. The state epoch refuses a leader whose copy
// is from before a reset, a deletion or a cut (share_position.h).
// Design: docs/internals/design/coordinators.md#share-groups.
#pragma once

#include <map>
#include <vector>

#include "base/topic_partition.h"
#include "broker/coordinator/group/group_context.h"
#include "broker/coordinator/group/share/share_position.h"

namespace faultline::group {

/// The most ranges of one share-partition. Its record then has 640 KiB.
inline constexpr std::size_t share_ranges_max = 32'768;

/// Returns a response to Read- or WriteShareGroupState in which each partition has `error`.
template <class Response, class Request>
Response share_state_errors(const Request& request, ErrorCode error) {
  Response response;
  for (const auto& [topic_id, partitions] : request.topics) {
    response.results.push_back({topic_id});
    for (const auto& one : partitions)
      response.results.back().partitions.push_back({one.partition, error});
  }
  return response;
}

class ShareStates {
 public:
  using Entries = std::map<TopicIdPartition, ShareStateValue>;
  using StartOffsets = std::map<TopicIdPartition, std::int64_t>;
  using Write = protocol::WriteShareGroupStateRequest::Topic::Partition;

  /// Applies the last record of a key. Returns false if no coordinator writes such a record.
  bool restore(const GroupContext& context, const Key& key, ShareStateValue value);

  /// Gives a state to each partition of `topics` that has none. Requires: the topics exist.
  /// `are_subscribed`: members have waited for these topics, so they are new. Errors: as reset().
  Outcome<> initialise(GroupContext& context, const std::vector<Uuid>& topics, bool are_subscribed);
  /// Replaces the states of these partitions, in a new state epoch.
  /// Errors: GROUP_MAX_SIZE_REACHED, and nothing has changed.
  Outcome<> reset(GroupContext& context, const StartOffsets& starts);

  struct Loaded {
    const ShareStateValue* state;  // It is valid until the next change.
    std::int64_t cut_offset = -1;
  };
  /// Fences all earlier leaders, and cuts the state where `log` has other records. `log` is empty
  /// if the request has only Kafka's own fields.
  /// Errors: UNKNOWN_TOPIC_OR_PARTITION, FENCED_LEADER_EPOCH, INVALID_REQUEST.
  Outcome<Loaded> read(GroupContext& context, const TopicIdPartition& partition,
                       std::int32_t leader_epoch, const LogEpochs& log);
  /// Joins `written` with the state (share_ranges.h). Writes no record if nothing changes.
  /// Errors: as read(); FENCED_STATE_EPOCH, GROUP_MAX_SIZE_REACHED.
  Outcome<> write(GroupContext& context, const Uuid& topic, const Write& written);

  /// Returns whether the topic had any state.
  bool erase_topic(GroupContext& context, const Uuid& topic);
  /// Erases the states of deleted topics. If a topic is merely unknown, its states stay until
  /// offsets.retention.minutes after their last change.
  void erase_deleted_topics(GroupContext& context);
  void erase_all(GroupContext& context);

  const Entries& entries() const { return entries_; }
  const ShareStateValue* find(const TopicIdPartition& partition) const;
  void add_records(const std::string& group_id, std::vector<Record>& records) const;
  std::size_t bytes() const { return bytes_; }

 private:
  bool has_topic(const Uuid& topic) const;
  Outcome<const ShareStateValue*> check_leader(const GroupContext& context,
                                               const TopicIdPartition& partition,
                                               std::int32_t leader_epoch) const;
  void store(GroupContext& context, const TopicIdPartition& partition, ShareStateValue value);
  Entries::iterator erase(GroupContext& context, Entries::iterator at);

  Entries entries_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::group
