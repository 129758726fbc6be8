// GroupMachine: the state machine of the group coordinator for one partition of __consumer_offsets.
// It does no I/O. It corresponds to Kafka's GroupMetadataManager and OffsetMetadataManager
// together. docs/guides/servers/features.md has the rules.
//
// A request touches only its own group. While loading, the machine collects the last record of each
// key and builds the groups at the end. The result is therefore the same whether or not compaction
// has removed earlier records.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/coordinator/group/group.h"
#include "broker/coordinator/group/memory.h"
#include "broker/protocol/messages/heartbeat.h"
#include "broker/protocol/messages/leave_group.h"
#include "broker/protocol/messages/list_groups.h"
#include "broker/protocol/messages/offset_commit.h"
#include "broker/protocol/messages/offset_delete.h"
#include "broker/protocol/messages/offset_fetch.h"
#include "broker/protocol/messages/share_group_offsets.h"
#include "broker/protocol/messages/txn_offset_commit.h"

namespace faultline::group {

/// Kafka compares offset.metadata.max.bytes with the length of a Java string, which counts UTF-16
/// units. One unit takes at most this many bytes in UTF-8.
inline constexpr std::size_t bytes_per_character_max = 3;

class GroupMachine final : public coordinator::StateMachine {
 public:
  /// `config` and `memory` must outlive the machine.
  GroupMachine(const BrokerConfig& config, GroupMemory& memory)
      : config_(config), memory_(memory) {}
  GroupMachine(const GroupMachine&) = delete;
  GroupMachine& operator=(const GroupMachine&) = delete;
  ~GroupMachine() override;

  Result<> replay(const coordinator::LoggedRecord& logged) override;
  void replay_marker(std::int64_t producer_id, bool committed) override;
  void loaded(Step& step) override;
  Time next_deadline() const override;
  void tick(Step& step) override;
  void metadata_changed(Step& step) override;
  std::vector<std::string> durable_state() const override;
  /// Returns the notes that steps have made since the last call.
  std::vector<Note> take_notes() { return std::exchange(notes_, {}); }
  const std::vector<Note>& notes() const { return notes_; }

  // Members (group_machine_members.cc). join() and sync() respond through deferred(), in this step
  // or a later one.
  DeferredResponses& deferred() { return deferred_; }
  void join(Step& step, const protocol::JoinGroupRequest& request, const Client& client,
            RequestId request_id);
  void sync(Step& step, const protocol::SyncGroupRequest& request, RequestId request_id);
  ErrorCode heartbeat(Step& step, const protocol::HeartbeatRequest& request);
  protocol::LeaveGroupResponse leave(Step& step, const protocol::LeaveGroupRequest& request,
                                     codec::Version version);
  /// Requires: check_heartbeat() has passed.
  Outcome<protocol::ConsumerGroupHeartbeatResponse> heartbeat(
      Step& step, const protocol::ConsumerGroupHeartbeatRequest& request, const Client& client);

  // Offsets (group_machine_offsets.cc). Requires: group ids have at most name_bytes_max bytes.
  protocol::OffsetCommitResponse commit(Step& step, const protocol::OffsetCommitRequest& request,
                                        codec::Version version);
  /// Requires: the partition is in the producer's transaction.
  protocol::TxnOffsetCommitResponse commit(Step& step,
                                           const protocol::TxnOffsetCommitRequest& request,
                                           codec::Version version);
  protocol::OffsetFetchResponse::Group fetch(const Step& step,
                                             const protocol::OffsetFetchRequest::Group& request,
                                             bool require_stable) const;
  protocol::OffsetDeleteResponse delete_offsets(Step& step,
                                                const protocol::OffsetDeleteRequest& request);

  // Share groups (group_machine_share.cc).
  /// Requires: check_heartbeat() has passed.
  /// Errors: GROUP_ID_NOT_FOUND; as ShareGroup::heartbeat().
  Outcome<protocol::ShareGroupHeartbeatResponse> share_heartbeat(
      Step& step, const protocol::ShareGroupHeartbeatRequest& request, const Client& client);
  /// The results have the order of the request. Their errors are GROUP_ID_NOT_FOUND, those of
  /// ShareStates, and COORDINATOR_LOAD_IN_PROGRESS if the request is about too much state.
  protocol::ReadShareGroupStateResponse share_state(
      Step& step, const protocol::ReadShareGroupStateRequest& request);
  protocol::WriteShareGroupStateResponse share_state(
      Step& step, const protocol::WriteShareGroupStateRequest& request);
  /// Errors: GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP, GROUP_MAX_SIZE_REACHED.
  Outcome<protocol::AlterShareGroupOffsetsResponse> change(
      Step& step, const protocol::AlterShareGroupOffsetsRequest& request);
  Outcome<protocol::DeleteShareGroupOffsetsResponse> change(
      Step& step, const protocol::DeleteShareGroupOffsetsRequest& request);
  protocol::ShareGroupDescribeResponse::Group describe_share(const Step& step,
                                                             const std::string& group_id) const;
  /// The lags are missing, because only the leaders of the partitions know their logs.
  protocol::DescribeShareGroupOffsetsResponse::Group describe_starts(
      const Step& step, const protocol::DescribeShareGroupOffsetsRequest::Group& request) const;
  /// The result is empty if there is no such share group.
  const ShareStates& share_states(const std::string& group_id) const;

  // These functions handle admin requests (see group_machine_admin.cc).
  protocol::DescribeGroupsResponse::Group describe_classic(const std::string& group_id,
                                                           codec::Version version) const;
  protocol::ConsumerGroupDescribeResponse::Group describe_consumer(
      const Step& step, const std::string& group_id) const;
  void list(const protocol::ListGroupsRequest& request,
            std::vector<protocol::ListGroupsResponse::Group>& listed) const;
  ErrorCode delete_group(Step& step, const std::string& group_id);

  /// These functions estimate upper bounds on the response sizes of describe_*(), fetch() and
  /// list().
  std::size_t description_bytes(const std::string& group_id) const;
  std::size_t fetch_bytes(const protocol::OffsetFetchRequest::Group& request) const;
  std::size_t list_bytes() const;
  std::size_t group_count() const { return groups_.size(); }
  const std::map<std::string, Group, std::less<>>& groups() const { return groups_; }

 private:
  using Groups = std::map<std::string, Group, std::less<>>;
  struct Commit;

  const Group* find(const std::string& group_id) const;
  Groups::iterator find_or_add(const std::string& group_id) {
    return groups_.try_emplace(group_id, group_id).first;
  }
  /// Calls `action(group, context)`. Creates the group first if it does not exist, and removes it
  /// afterwards if it is blank.
  template <class Action>
  Outcome<> with_group(Step& step, const std::string& group_id, Action action) {
    const auto at = find_or_add(group_id);
    Group& group = at->second;
    GroupContext context{step,
                         config_,
                         deferred_,
                         notes_,
                         at->first,
                         group.promised,
                         budget_for(group_id, group),
                         group.wakes};

    Outcome<> outcome;
    if constexpr (std::is_void_v<decltype(action(group, context))>) {
      action(group, context);
    } else {
      outcome = action(group, context);
    }
    finish_update(at, context);
    return outcome;
  }
  std::size_t budget_for(const std::string& group_id, const Group& group) const;
  void finish_update(Groups::iterator at, GroupContext& context);
  void settle(Groups::iterator at, Time wakes);
  void restore(Group& group, GroupContext& context);
  void sweep(Step& step);

  template <class Response, class Request>
  Response commit_all(Step& step, const Request& request, Commit commit);
  Outcome<> check_committer(Group& group, GroupContext& context, const Commit& commit) const;
  Outcome<> store(Group& group, GroupContext& context, Commit& commit);

  using ShareAction = std::function<Outcome<>(ShareGroup&, GroupContext&)>;
  Outcome<> with_share_group(Step& step, const std::string& group_id, bool creates,
                             const ShareAction& action);
  template <class Response, class Request>
  Response serve_states(Step& step, const Request& request, coordinator::StepCause::Kind kind);

  // These members never change.
  const BrokerConfig& config_;
  GroupMemory& memory_;
  const ShareStates no_states_{};
  // These members are stored on disk.
  Groups groups_;
  /// All replayed records except offsets. They are kept until loaded() is called.
  std::map<Key, Value> replayed_;
  // These members exist only in memory. The string views point to the keys of groups_.
  /// The groups in which each producer has offsets.
  std::set<std::pair<std::int64_t, std::string_view>> transactions_;
  std::set<std::pair<Time, std::string_view>> timers_;
  DeferredResponses deferred_;
  std::vector<Note> notes_;

  /// A pass over all groups that removes the offsets of deleted topics. Each tick handles a slice
  /// of the groups.
  struct Sweep {
    std::string next_group;
    bool expires = false;  // Whether the sweep also removes offsets that are past their retention.
  };
  std::optional<Sweep> sweep_;
  bool has_swept_ = false;
  Time next_slice_ = no_deadline;
  Time next_expiry_ = no_deadline;
  /// The value of ClusterImage::removals_as_of() when the last sweep began.
  std::int64_t removals_as_of_ = -1;
};

}  // namespace faultline::group
