// Tests when the files of the voters change the members of an ensemble.
#include "zookeeper/server/member_files.h"

#include <algorithm>
#include <vector>

#include "catch2.h"

namespace faultline::zookeeper {
namespace {

Members file_with(const ServerIds& participants) {
  Members members;
  for (const std::int32_t id : participants)
    members[id] = {.address = {"zk" + std::to_string(id), 2888}};
  return members;
}

/// Returns every set of the servers 1 to 5, except the empty one.
std::vector<ServerIds> all_server_sets() {
  std::vector<ServerIds> sets;
  for (unsigned bits = 1; bits < 32; ++bits) {
    sets.emplace_back();
    for (std::int32_t id = 1; id <= 5; ++id) {
      if ((bits >> (id - 1) & 1U) != 0) sets.back().insert(id);
    }
  }
  return sets;
}

ServerIds participants_after(const ServerIds& voters, const MemberFiles& files) {
  const Members logged = file_with(voters);
  return participants_of(agreed_members(logged, voters, files).value_or(logged));
}

}  // namespace

TEST_CASE("member files: one file never changes the participants, whichever others have reported") {
  std::size_t changes = 0;
  for (const ServerIds& voters : all_server_sets()) {
    for (const ServerIds& outdated : all_server_sets()) {
      for (const ServerIds& reported : all_server_sets()) {
        MemberFiles files;
        for (const std::int32_t id : reported) files[id] = file_with(voters);
        files[*outdated.rbegin()] = file_with(outdated);
        if (voters.size() > 1 && participants_after(voters, files) != voters) ++changes;
      }
    }
  }
  CHECK(changes == 0);
}

TEST_CASE("member files: a rolling change takes effect once, and the old files do not undo it") {
  for (const ServerIds& before : all_server_sets()) {
    for (const ServerIds& after : all_server_sets()) {
      const bool grows = std::ranges::includes(after, before);
      if (!grows && (after.size() < 2 || !std::ranges::includes(before, after))) continue;

      MemberFiles files;
      for (const std::int32_t id : before) files[id] = file_with(before);
      bool has_changed = false;
      for (const std::int32_t id : grows ? before : after) {
        files[id] = file_with(after);
        const ServerIds now = participants_after(before, files);
        CHECK((now == after || (now == before && !has_changed)));
        has_changed = now == after;
      }
      CHECK(has_changed);
    }
  }
}

TEST_CASE("member files: retired servers and a minority of outdated files have no say") {
  const Members old = file_with({1, 2, 3});
  CHECK(participants_after({3, 4, 5}, {{1, old}, {2, old}, {3, old}}) == ServerIds{3, 4, 5});

  const ServerIds five{1, 2, 3, 4, 5};
  CHECK(participants_after(five, {{1, old}, {2, old}, {3, file_with(five)}}) == five);
}

TEST_CASE("member files: each server gets the line that most files have") {
  const ServerIds voters{1, 2, 3};
  const Members correct = file_with(voters);
  Members mistyped = correct;
  mistyped[3].address.port = 2889;
  mistyped[4] = {.address = {"zk4", 2888}, .is_observer = true};

  CHECK(agreed_members(correct, voters, {{1, mistyped}, {2, correct}}) == correct);
  CHECK(agreed_members(mistyped, voters, {{1, mistyped}, {2, correct}, {3, correct}}) == correct);
  CHECK(agreed_members(correct, voters, {{1, mistyped}, {2, mistyped}, {3, correct}}) == mistyped);

  MemberFiles with_wildcards{{1, correct}, {2, correct}};
  for (auto& [id, file] : with_wildcards) file[id].address.host = "0.0.0.0";
  CHECK(agreed_members({}, voters, with_wildcards) == correct);
}

}  // namespace faultline::zookeeper
