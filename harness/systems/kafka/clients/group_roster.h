// What the members of a table with `changes` know together, across their restarts: what each of
// them subscribes to and owns, and whether they may change anything now.
//
// A coordinator that misses a change is put right by the next rebalance, which would hide the bug.
// So after some changes the group is *held*: no member changes anything or leaves, until the
// group's watch (workloads/group_watch.h) has seen a right assignment. A wrong one therefore lasts
// until the end of the workload, where it is checked.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/consumer/group_config.h"
#include "harness/systems/kafka/spec/groups.h"

namespace faultline::harness {

/// What a member asks its group for.
struct MemberChoice {
  /// How a member of the protocol `consumer` names its topics. With `both` it lists the first.
  enum class Form : std::uint8_t { list, pattern, both };

  std::vector<std::string> topics;  // Only a pattern may select none.
  Form form = Form::list;
  std::int64_t spelling = 0;  // Patterns with the same topics differ if this does.
  /// A classic member takes `uniform` for "cooperative-sticky". If it is unset, the member names no
  /// assignor, or keeps the usual order of its assignors.
  std::optional<Assignor> assignor{};
};

struct GroupRoster {
  struct Seat {
    MemberChoice choice;
    GroupProtocol protocol = GroupProtocol::classic;
    bool is_live = false;  // From its first request to join until it has left or died.
    bool has_lived = false;
    // The next four are of the last membership.
    bool has_joined = false;
    std::vector<std::string> topics{};
    std::vector<std::string> assignors{};
    client::PartitionSet owned{};
    /// Whether its topics have changed since the watch last saw a right assignment.
    bool has_new_topics = false;
  };

  std::map<std::string, Seat> seats;  // By node.
  std::uint64_t changes = 0;          // Each join counts too.
  bool is_held = false;
  /// Whether the watch has ended. All members then subscribe to all topics, and catch up.
  bool has_verdict = false;
};

}  // namespace faultline::harness
