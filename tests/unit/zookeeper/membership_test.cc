// Tests which addresses the leader writes into /zookeeper/config after servers have moved.
#include "zookeeper/server/membership.h"

#include "catch2.h"

namespace faultline::zookeeper {
namespace {

Members members_at(const std::vector<std::string>& hosts) {
  Members members;
  for (const std::string& host : hosts)
    members[static_cast<std::int32_t>(members.size()) + 1] = {.address = {host, 2888}};
  return members;
}

raft::VoterSet voters_at(const std::vector<std::string>& hosts) {
  std::vector<raft::Voter> voters;
  for (const auto& [id, member] : members_at(hosts))
    voters.push_back({{raft::NodeId(id), {}}, to_string(member.address)});
  return raft::VoterSet(std::move(voters));
}

}  // namespace

TEST_CASE("membership: the leader's file counts only when no voter is left at its old address") {
  const Members logged = members_at({"a", "b", "c"});
  const Members in_file = members_at({"x", "y", "z"});

  CHECK(at_current_addresses(logged, voters_at({"a", "b"}), in_file) == logged);
  CHECK(at_current_addresses(logged, voters_at({"a", "y"}), in_file) ==
        members_at({"a", "y", "c"}));
  CHECK(at_current_addresses(logged, voters_at({"x"}), in_file) == in_file);
}

}  // namespace faultline::zookeeper
