// Tests when logs may be compared, for every way in which three replicas can lose the ends of their
// logs.
#include "broker/controller/log_comparison.h"

#include <algorithm>
#include <array>
#include <utility>

#include "catch2.h"

using namespace faultline;
using namespace faultline::controller;

namespace {

enum class Fate : std::uint8_t { absent, whole, torn_by_crash, torn_by_damage, refused };
constexpr std::array all_fates{Fate::absent, Fate::whole, Fate::torn_by_crash, Fate::torn_by_damage,
                               Fate::refused};
constexpr std::int64_t committed_end = 10;

/// Before the losses, replica i had `ends[i]` records, and the first `members` replicas had all
/// committed records.
struct ThreeLogs {
  std::size_t members = 1;
  std::array<std::int64_t, 3> ends{};
  std::array<Fate, 3> fates{};

  /// Returns the log end of the elected leader, or nullopt if the controller waits.
  std::optional<std::int64_t> elected_end() const {
    metadata::PartitionRecord partition;
    partition.replicas = {0, 1, 2};
    partition.last_known_elr.assign(
        partition.replicas.begin(),
        partition.replicas.begin() + static_cast<std::ptrdiff_t>(members));
    LogReports reports;
    std::int64_t longest = -1;
    for (std::size_t i = 0; i < fates.size(); ++i) {
      if (fates[i] == Fate::absent) continue;
      LogState log{.end = {0, ends[i] - (fates[i] == Fate::torn_by_damage ? 2 : 0)},
                   .torn = fates[i] != Fate::whole};
      if (fates[i] == Fate::refused) log = {.end = no_log, .former_end = log.end};
      reports.active.push_back(static_cast<BrokerId>(i));
      reports.states[static_cast<BrokerId>(i)] = log;
      longest = std::max(longest, log.end.offset);
    }
    return logs_may_be_compared(partition, reports) ? std::optional(longest) : std::nullopt;
  }

  bool is_damaged(std::size_t i) const {
    return fates[i] == Fate::torn_by_damage || fates[i] == Fate::refused;
  }
};

template <class Check>
void for_each_loss_of_a_minority(Check&& check) {
  for (std::size_t code = 0; code < std::size_t{3} * 5 * 5 * 5 * 3 * 3 * 3; ++code) {
    std::size_t rest = code;
    const auto digit = [&](std::size_t base) { return std::exchange(rest, rest / base) % base; };
    ThreeLogs replicas{.members = 1 + digit(3)};
    int damaged = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      replicas.fates[i] = all_fates[digit(all_fates.size())];
      replicas.ends[i] =
          committed_end + static_cast<std::int64_t>(digit(3)) - (i < replicas.members ? 0 : 1);
      damaged += replicas.is_damaged(i) ? 1 : 0;
    }
    CAPTURE(code);
    if (damaged <= 1) check(replicas);
  }
}

}  // namespace

TEST_CASE(
    "log comparison: no replica that has all committed records loses them to a log that lacks "
    "some") {
  for_each_loss_of_a_minority([](const ThreeLogs& replicas) {
    const std::optional<std::int64_t> elected = replicas.elected_end();
    for (std::size_t i = 0; i < 3; ++i) {
      const bool has_all =
          replicas.ends[i] >= committed_end && replicas.fates[i] != Fate::torn_by_damage;
      if (elected && has_all) CHECK(*elected >= committed_end);
    }
  });
}

TEST_CASE(
    "log comparison: after a disk is lost, the election waits for a replica whose directory is "
    "offline") {
  metadata::PartitionRecord partition;
  partition.replicas = {0, 1, 2};
  partition.last_known_elr = GENERATE(std::vector<BrokerId>{0}, std::vector<BrokerId>{0, 1, 2});
  LogReports reports{.states = {{0, {.end = {-1, 0}, .torn = true}}, {1, {.end = {0, 6}}}},
                     .active = {0, 1, 2}};
  reports.states[2] = {.end = no_log, .torn = true, .former_end = LogEnd{0, committed_end}};
  CHECK_FALSE(logs_may_be_compared(partition, reports));
  reports.states[2] = {.end = {0, committed_end}};
  CHECK(logs_may_be_compared(partition, reports));
}

TEST_CASE(
    "log comparison: once all replicas are back, the election waits only if no open log has all "
    "committed records") {
  for_each_loss_of_a_minority([](const ThreeLogs& replicas) {
    if (std::ranges::count(replicas.fates, Fate::absent) > 0) return;
    const bool only_member_is_refused = replicas.members == 1 && replicas.fates[0] == Fate::refused;
    const bool has_more_than_others =
        replicas.ends[0] > std::max(replicas.ends[1], replicas.ends[2]);
    CHECK(replicas.elected_end().has_value() == !(only_member_is_refused && has_more_than_others));
  });
}

TEST_CASE(
    "log comparison: after a power loss that has torn all logs, a majority that had everything "
    "need not wait for the rest") {
  const std::array<Fate, 3> fates{Fate::torn_by_crash, Fate::torn_by_crash, Fate::absent};
  CHECK(ThreeLogs{2, {10, 11, 9}, fates}.elected_end() == 11);
  CHECK_FALSE(ThreeLogs{1, {10, 9, 9}, fates}.elected_end().has_value());
}
