// GroupAdmin: lists, describes and deletes consumer groups, and reads and changes their offsets.
//
// Classic groups and KIP-848 groups use different requests, but share one description type here.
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
  std::string type;  // The group type: "classic", or "consumer" for KIP-848.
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
    // The following fields are set only for KIP-848 groups.
    std::optional<std::int32_t> epoch;
    std::optional<PartitionSet> target;
  };
  GroupSummary summary;
  std::string assignor;
  std::optional<std::int32_t> epoch;  // Only KIP-848 groups have an epoch.
  std::vector<Member> members;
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

 private:
  Cluster& cluster_;
};

}  // namespace faultline::client
