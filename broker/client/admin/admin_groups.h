// GroupAdmin: lists, describes and deletes consumer groups, and reads and changes their offsets.
//
// Classic, KIP-848 and share groups use different requests, but have one description type here.
// Calls suspend, retry and fail like the calls of Admin.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"
#include "broker/client/consumer/group_config.h"

namespace faultline::client {

struct GroupSummary {
  std::string type;  // The group type: "classic", "consumer" for KIP-848, or "share".
  /// The protocol type, such as "consumer" or "connect". It is empty if the group only stores
  /// offsets.
  std::string protocol_type;
  std::string state;
  std::int32_t coordinator = -1;
};

struct GroupDescription {
  struct Member {
    std::string id;
    std::optional<std::string> instance_id;
    std::string client_id;
    std::string host;
    PartitionSet assignment;
    // Classic groups have neither of these fields, and share groups have no target.
    std::optional<std::int32_t> epoch;
    std::optional<PartitionSet> target;
  };
  GroupSummary summary;
  std::string assignor;
  std::optional<std::int32_t> epoch;  // A classic group has no epoch.
  std::vector<Member> members;
};

/// A share group's progress in one partition. -1 means that the broker has no value.
struct ShareOffset {
  std::int64_t start_offset = -1;  // All records below it are finished.
  std::int64_t lag = -1;           // The number of offsets that are not finished.
  protocol::ErrorCode error = protocol::ErrorCode::none;
};

class GroupAdmin {
 public:
  /// Requires: `admin` outlives this object.
  explicit GroupAdmin(Admin& admin) : cluster_(admin.cluster()) {}

  ClientResult<std::map<std::string, GroupSummary>> list(Time deadline);
  /// Errors: GROUP_ID_NOT_FOUND.
  ClientResult<GroupDescription> describe(const std::string& group, Time deadline);
  /// Deletes the group and its offsets. Errors: GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP.
  ClientResult<> remove(const std::string& group, Time deadline);

  /// Returns all committed offsets. Does not wait for the offsets of open transactions.
  ClientResult<Offsets> offsets(const std::string& group, Time deadline);
  /// Creates the group if need be. Errors: UNKNOWN_MEMBER_ID while the group has members.
  ClientResult<> set_offsets(const std::string& group, const Offsets& offsets, Time deadline);
  /// Errors of a partition: GROUP_SUBSCRIBED_TO_TOPIC.
  ClientResult<PartitionOutcomes> remove_offsets(const std::string& group,
                                                 const PartitionSet& partitions, Time deadline);

  /// Returns all partitions for which the share group has state.
  ClientResult<std::map<TopicPartition, ShareOffset>> share_offsets(const std::string& group,
                                                                    Time deadline);
  /// Sets start offsets, and forgets the deliveries of those partitions.
  /// Errors: NON_EMPTY_GROUP; the first error of a partition, and the others may be set then.
  ClientResult<> set_share_offsets(const std::string& group, const Offsets& offsets, Time deadline);
  /// Errors: GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP; the first error of a topic.
  ClientResult<> remove_share_offsets(const std::string& group,
                                      const std::vector<std::string>& topics, Time deadline);

 private:
  Cluster& cluster_;
};

}  // namespace faultline::client
