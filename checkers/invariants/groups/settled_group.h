// The rules for the assignment of a group that has settled: its members have changed nothing for a
// while, and no fault is active. They need only what the members and the protocol tell, so they
// hold for any broker.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "base/topic_partition.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

struct SettledGroup {
  enum class Type : std::uint8_t { classic, consumer, share };
  struct Member {
    std::string name;
    std::set<std::string> topics{};    // Those that it lists, and those that its pattern matches.
    std::set<TopicPartition> owned{};  // What the member itself believes.
    std::set<TopicPartition> described{};  // What its coordinator says.
    /// The assignors that it asks for, the preferred one first. In a group of the type `consumer`,
    /// members of the classic protocol have no say, so their lists are ignored.
    std::vector<std::string> assignors{};
    bool is_classic = false;
  };

  std::string name;
  Type type = Type::classic;
  std::string assignor{};  // What the coordinator says.
  std::set<TopicPartition> partitions{};
  std::vector<Member> members{};  // The live ones.
};

/// Returns at most one finding for each variant of `wrong-assignment`:
/// - `kept`: a member has a partition of a topic to which it does not subscribe.
/// - `unowned`: no subscriber owns a partition that has one.
/// - `two-owners`: two members own a partition, except in a share group.
/// - `assignor`: members ask for assignors, and the group's is the first choice of none.
/// - `no-ranges`: a coordinator names the assignor "range", and has assigned something else.
std::vector<Finding> check_settled_group(const SettledGroup& group);

}  // namespace faultline::checkers
