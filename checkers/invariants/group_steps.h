// The fences and timeouts of one group, checked at each step of its coordinator.
//
// Clients see little of these mistakes. A member that is expelled too early just joins again, and a
// zombie's commit matters only if it overwrites a newer one. Times are on the coordinator's own
// clock, so no fault of a clock or a pause can cause a finding.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "base/topic_partition.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

struct GroupMember {
  std::int32_t epoch = 0;           // In a classic group, this is the generation.
  std::int32_t previous_epoch = 0;  // The epoch that it still has if a response was lost.
  Duration session_timeout{};
  Duration rebalance_timeout{};
  bool waits = false;     // Whether the coordinator holds its JoinGroup or SyncGroup.
  bool must_act = false;  // Whether the group waits for it to join, to sync or to revoke.
  /// With the consumer protocol: its partitions, and the epoch in which it got each.
  std::vector<std::pair<TopicIdPartition, std::int32_t>> partitions{};
};

/// A step, and the group after it. `loaded` means that the group was built anew from its records.
struct GroupStep {
  enum class Kind : std::uint8_t { other, loaded, timer, accepted_heartbeat, accepted_commit };

  Kind kind = Kind::other;
  Time now{};
  Time next_timer{};  // When the coordinator looks at its timeouts again.
  std::string_view sender{};
  std::int32_t sender_epoch = -1;
  std::vector<TopicIdPartition> committed{};

  bool is_classic = true;
  std::int32_t epoch = 0;
  std::vector<std::pair<std::string_view, GroupMember>> members{};  // Sorted by id.
};

/// Checks a step in which the offsets of `group` for `topic` have expired. A client's history
/// cannot show that a member without commits was subscribed all the time.
std::vector<Finding> check_offset_expiry(const std::string& group, const std::string& topic,
                                         const std::set<std::string>& subscribed);

class GroupWatch {
 public:
  explicit GroupWatch(std::string group) : group_(std::move(group)) {}

  /// The first call only notes the group. After it, every step of the group must be observed.
  std::vector<Finding> observe(GroupStep step);

 private:
  struct Known {
    GroupMember member{};
    Time lives_until = Time::min();  // Its last heartbeat protects it up to this time.
    Time expires_by = Time::min();   // Its last request protects it no longer than this.
    Time must_act_by = no_deadline;
  };

  void check_sender(const GroupStep& step, std::vector<Finding>& findings) const;
  void check_owners(const GroupStep& step, std::vector<Finding>& findings) const;
  void remove_missing(const GroupStep& step, std::vector<Finding>& findings);
  void update(const GroupStep& step, std::string_view id, GroupMember member,
              std::vector<Finding>& findings);

  std::string group_;
  bool has_begun_ = false;
  bool is_classic_ = true;
  std::int32_t epoch_ = 0;
  std::map<std::string, Known, std::less<>> members_;
};

}  // namespace faultline::checkers
