// Tests the rules of one identity, one process. The inputs of an admission are few, so each
// property is checked for all of them.
#include "quorum/raft/identity.h"

#include <array>
#include <functional>

#include "catch2.h"

using namespace faultline;
using namespace faultline::raft;

namespace {

constexpr std::array all_locations{Location::unknown, Location::at_home, Location::moved};

/// Returns the decision once all evidence that it asks for is there.
Admission decided(Arrival arrival, Answer answer, bool rival_responds) {
  for (int questions = 0; questions <= 2; ++questions) {
    const Admission admission = decide_admission(arrival);
    if (admission == Admission::ask_address) {
      arrival.answer = answer;
    } else if (admission == Admission::ask_rival) {
      arrival.rival_responds = rival_responds;
    } else {
      return admission;
    }
  }
  FAIL("the same question is asked twice");
  return {};
}

bool is_admitted(Admission admission) {
  return admission == Admission::admit_at_address || admission == Admission::admit_elsewhere;
}

/// Returns whether `holds` is true for each arrival of a voter whose address in the log is "old:1".
bool holds_for_all(const std::function<bool(const Arrival&)>& holds) {
  bool all = true;
  for (unsigned flags = 0; flags < 1u << 8; ++flags) {
    const auto flag = [flags](unsigned bit) { return (flags >> bit & 1) != 0; };
    Arrival arrival;
    arrival.logged = "old:1";
    arrival.has_voters_id = true;
    arrival.has_voters_directory = flag(0);
    arrival.is_ahead = flag(1);
    arrival.has_other_history = flag(2);
    arrival.has_rival = flag(3);
    arrival.has_leader = flag(4);
    arrival.settings_confirm_moves = flag(5);
    arrival.is_from_known_host = flag(6);
    arrival.hinted = flag(7) ? "new:1" : "";
    for (std::size_t choice = 0; choice < 81; ++choice) {
      constexpr std::array addresses{"", "old:1", "new:1"};
      arrival.newcomer.address = addresses[choice % 3];
      arrival.configured = addresses[choice / 3 % 3];
      arrival.newcomer.location = all_locations[choice / 9 % 3];
      arrival.own_location = all_locations[choice / 27];
      all = all && holds(arrival);
    }
  }
  return all;
}

ReplicaKey key_of(int node) { return {NodeId(node), {1, 1}}; }

Process process_at(const std::string& address, Location location) {
  return {Incarnation::of(1, 1), address, address, location, Term()};
}

std::vector<std::string> addresses_in(const VoterSet& voters) {
  std::vector<std::string> addresses;
  for (const Voter& voter : voters) addresses.push_back(voter.endpoint);
  return addresses;
}

}  // namespace

TEST_CASE("identity: a restart at the address in the log is admitted without a question") {
  CHECK(holds_for_all([](const Arrival& arrival) {
    const bool is_restart = arrival.newcomer.address == arrival.logged &&
                            arrival.is_from_known_host && !arrival.has_rival;
    return !is_restart || decide_admission(arrival) == Admission::admit_at_address;
  }));
}

TEST_CASE("identity: a clone on another machine is refused while its original has the address") {
  CHECK(holds_for_all([](const Arrival& arrival) {
    return arrival.is_from_known_host || arrival.expected_address().empty() ||
           decided(arrival, Answer::other_process, false) == Admission::refuse_duplicate;
  }));
}

TEST_CASE("identity: a node at home admits no voter at an address that it was never given") {
  CHECK(holds_for_all([](const Arrival& arrival) {
    const bool is_unnamed = arrival.newcomer.address == "new:1" && arrival.configured != "new:1" &&
                            arrival.hinted.empty();
    const bool could_vote = arrival.has_voters_directory && !arrival.has_other_history;
    return !is_unnamed || !could_vote || arrival.own_location != Location::at_home ||
           !is_admitted(decided(arrival, Answer::nobody, false));
  }));
}

TEST_CASE("identity: the process that answers at the voter's address displaces any other") {
  CHECK(holds_for_all([](const Arrival& arrival) {
    return arrival.expected_address().empty() ||
           decided(arrival, Answer::newcomer, true) == Admission::admit_at_address;
  }));
}

TEST_CASE("identity: a second process is refused while the first one responds") {
  CHECK(holds_for_all([](const Arrival& arrival) {
    return !arrival.has_rival ||
           (decided(arrival, Answer::nobody, true) == Admission::refuse_duplicate &&
            decided(arrival, Answer::other_process, true) == Admission::refuse_duplicate);
  }));
}

TEST_CASE("identity: a running quorum admits no voter at an address that nobody has confirmed") {
  CHECK(holds_for_all([](const Arrival& arrival) {
    const bool is_running = arrival.has_leader && arrival.own_location == Location::at_home;
    const bool could_vote = arrival.has_voters_directory && !arrival.has_other_history;
    const bool is_confirmed = arrival.settings_confirm_moves && arrival.configured == "new:1";
    if (!is_running || !could_vote || is_confirmed || arrival.newcomer.address == arrival.logged)
      return true;
    return !is_admitted(decided(arrival, Answer::nobody, false));
  }));
}

TEST_CASE("identity: a process at an address that this node does not know is never a member") {
  CHECK(holds_for_all([](const Arrival& arrival) {
    const bool is_elsewhere = arrival.newcomer.address == "new:1" && arrival.configured != "new:1";
    return !is_elsewhere || decided(arrival, Answer::nobody, false) != Admission::admit_at_address;
  }));
}

TEST_CASE("identity: of two processes of a node without a vote, the registered one is admitted") {
  Arrival arrival;
  arrival.has_rival = true;
  CHECK(decided(arrival, Answer::nobody, true) == Admission::refuse_duplicate);
  arrival.is_registered_instead = true;
  CHECK(decide_admission(arrival) == Admission::admit_elsewhere);
}

TEST_CASE("identity: an empty server with a voter's id can be kept to the voter's address") {
  Arrival arrival;
  arrival.logged = "old:1";
  arrival.newcomer.address = "new:1";
  arrival.has_voters_id = true;
  arrival.has_leader = true;
  CHECK(decided(arrival, Answer::nobody, false) == Admission::admit_elsewhere);
  arrival.admits_replacement_elsewhere = false;
  CHECK(decided(arrival, Answer::nobody, false) == Admission::refuse_unconfirmed_move);
}

TEST_CASE("identity: the leader writes only confirmed addresses into the log") {
  using Addresses = std::vector<std::string>;
  const VoterSet voters({{key_of(1), "old:1"}, {key_of(2), "old:2"}, {key_of(3), "old:3"}});
  std::map<NodeId, std::string> settings{{NodeId(1), "new:1"}, {NodeId(2), "new:2"}};
  const auto written = [&](const Process& leader, const Process& second) {
    return addresses_in(with_confirmed_addresses(
        voters, NodeId(1), {{NodeId(1), leader}, {NodeId(2), second}}, settings));
  };
  const Process moved = process_at("new:1", Location::moved);
  const Process at_home = process_at("old:1", Location::at_home);

  // If all have moved, not even the old address of an absent voter stays.
  CHECK(written(moved, process_at("new:2", Location::moved)) == Addresses{"new:1", "new:2", ""});
  CHECK(written(moved, process_at("old:2", Location::at_home)) ==
        Addresses{"new:1", "old:2", "old:3"});
  CHECK(written(at_home, process_at("new:2", Location::moved)) ==
        Addresses{"old:1", "new:2", "old:3"});

  CHECK(written(moved, process_at("", Location::unknown)) == addresses_in(voters));
  CHECK(written(at_home, process_at("other:2", Location::moved)) == addresses_in(voters));
}

TEST_CASE("identity: the settings confirm a move only while there is no leader") {
  Arrival arrival;
  arrival.logged = "old:1";
  arrival.configured = "new:1";
  arrival.newcomer = process_at("new:1", Location::moved);
  arrival.has_voters_id = arrival.has_voters_directory = true;
  CHECK(decided(arrival, Answer::nobody, false) == Admission::admit_at_address);
  arrival.has_leader = true;
  CHECK(decided(arrival, Answer::nobody, false) == Admission::refuse_unconfirmed_move);
}
