#include "harness/systems/kafka/workloads/group_watch.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "broker/client/admin/admin_groups.h"
#include "checkers/invariants/groups/settled_group.h"
#include "harness/faults/words.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

using checkers::SettledGroup;

constexpr Duration group_watch_pause = 250ms;

std::string watch_node_name(const Members& table) { return table.name + "-watch"; }

SettledGroup::Type type_of(const client::GroupDescription& group) {
  if (group.summary.type == "share") return SettledGroup::Type::share;
  return group.summary.type == "consumer" ? SettledGroup::Type::consumer
                                          : SettledGroup::Type::classic;
}

// A member's client id is its node. An earlier process of the node has the same one, but its
// session ends long before the group is checked.
SettledGroup::Member member_in(const client::GroupDescription& group, const std::string& node,
                               const GroupRoster::Seat& seat) {
  SettledGroup::Member member{.name = node,
                              .topics = {seat.topics.begin(), seat.topics.end()},
                              .owned = seat.owned,
                              .assignors = seat.assignors,
                              .is_classic = seat.protocol != GroupProtocol::consumer};
  for (const client::GroupDescription::Member& said : group.members) {
    if (said.client_id == node)
      member.described.insert(said.assignment.begin(), said.assignment.end());
  }
  // A member of a share group acknowledges no assignment, and needs no assignor.
  if (type_of(group) == SettledGroup::Type::share) {
    member.owned = member.described;
    member.assignors.clear();
  }
  return member;
}

// Suspends.
client::ClientResult<SettledGroup> describe_with_members(client::Admin& admin,
                                                         const RunState& state,
                                                         const Members& table,
                                                         const GroupRoster& roster) {
  const Time deadline = after(admin.cluster().clock().now(), state.attempt_timeout());
  const client::Metadata metadata =
      TRY(admin.cluster().describe(topics_read_by(state.scenario, table), deadline));
  auto described = client::GroupAdmin(admin).describe(table.name, deadline);
  if (!described && described.error().code == protocol::ErrorCode::group_id_not_found)
    described = client::GroupDescription();
  TRY(described);

  SettledGroup group{table.name, type_of(*described), described->assignor};
  for (const auto& [name, topic] : metadata.topics) {
    for (const auto& [index, partition] : topic.partitions) group.partitions.insert({name, index});
  }
  for (const auto& [node, seat] : roster.seats) {
    if (seat.is_live) group.members.push_back(member_in(*described, node, seat));
  }
  return group;
}

// Returns text such as "g-0 lists orders, returns; g-1 has a pattern for no topic (KIP-848)".
std::string subscriptions_text(const GroupRoster& roster) {
  std::vector<std::string> members;
  for (const auto& [node, seat] : roster.seats) {
    if (!seat.is_live) continue;
    const bool has_patterns = seat.protocol == GroupProtocol::consumer;
    const MemberChoice::Form form = has_patterns ? seat.choice.form : MemberChoice::Form::list;
    std::span<const std::string> topics = seat.topics;
    std::string text = node;
    if (form == MemberChoice::Form::both && !topics.empty()) {
      text += fmt::format(" lists {} and", topics.front());
      topics = topics.subspan(1);
    }
    members.push_back(fmt::format("{} {} {}{}{}", text,
                                  form == MemberChoice::Form::list ? "lists" : "has a pattern for",
                                  fmt::join(topics, ", "), topics.empty() ? "no topic" : "",
                                  has_patterns ? " (KIP-848)" : ""));
  }
  return fmt::format("{}", fmt::join(members, "; "));
}

// Decides when a group has had enough time after the healing.
class SettlingTime {
 public:
  SettlingTime(RunState& state, const Members& table)
      : state_(state), table_(table), bound_(catch_up_bound(state.scenario)) {}

  /// An episode waits for a group that is wrong. That time counts too, while nothing disturbs it.
  void note(const GroupRoster& roster, bool is_right) {
    const Stability stability = state_.view->stability();
    const std::pair counts{stability.disturbances + state_.remade.count(), roster.changes};
    const bool is_quiet = stability.is_healthy && roster.is_held;
    if (std::exchange(counts_, counts) != counts || is_right || !is_quiet) stuck_since_.reset();
    if (!stuck_since_ && !is_right && is_quiet) stuck_since_ = state_.now();
  }

  /// Returns whether the group has its verdict, and reports `findings` if they are it.
  bool check(const SettledGroup& group, const GroupRoster& roster,
             std::vector<checkers::Finding> findings) {
    const Time now = state_.now();
    // The bound counts from the first description, because servers may take long to start.
    if (!began_) began_ = right_at_ = now;
    // The members cannot catch up before they subscribe to all topics.
    state_.groups.note_catching_up(*began_, now);

    if (findings.empty()) right_at_ = now;
    // A member that the group refuses may never be live together with all others.
    const bool has_passed =
        findings.empty() && (std::ssize(group.members) == table_.count || now - *began_ >= bound_);
    if (!has_passed && now - std::min(right_at_, stuck_since_.value_or(now)) < bound_) return false;

    for (checkers::Finding& finding : findings)
      finding.sentence += checkers::say(", after {} without a fault or a change. {}",
                                        in_seconds(bound_), subscriptions_text(roster));
    state_.report(rule_sets::settled_groups, std::move(findings));
    return true;
  }

 private:
  RunState& state_;
  const Members& table_;
  const Duration bound_;
  std::optional<Time> began_;
  Time right_at_{};
  std::pair<std::uint64_t, std::uint64_t>
      counts_;  // Of disturbances and changes, at the last note.
  std::optional<Time> stuck_since_;
};

}  // namespace

GroupRoster* GroupWatches::add(const Members& table) {
  if (table.changes.empty()) return nullptr;
  Watch& watch = watches_.emplace_back(table);
  watch.node =
      state_.run.add_node(watch_node_name(table), [this, &watch](Env& env) { run(env, watch); });
  return &watch.roster;
}

void GroupWatches::start() {
  for (const Watch& watch : watches_) state_.world.restart(watch.node, Duration{});
}

void GroupWatches::run(Env& env, Watch& watch) {
  client::Admin admin(
      env, state_.cluster_config(watch_node_name(watch.table), state_.own_timeout()), "watch");
  SettlingTime settling(state_, watch.table);
  GroupRoster& roster = watch.roster;
  while (!roster.has_verdict && sleep_until(after(env.clock.now(), group_watch_pause))) {
    const std::uint64_t changes = roster.changes;
    const bool is_healed = state_.stopping;
    const auto group = describe_with_members(admin, state_, watch.table, roster);
    watch.is_settled = false;
    watch.last_error = group ? "" : to_string(group.error());
    if (!group) continue;

    std::vector<checkers::Finding> findings = checkers::check_settled_group(*group);
    watch.is_settled = findings.empty() && changes == roster.changes;
    if (watch.is_settled) {
      roster.is_held = false;
      for (auto& [node, seat] : roster.seats) seat.has_new_topics &= !seat.is_live;
    }
    settling.note(roster, findings.empty());
    if (is_healed) roster.has_verdict = settling.check(*group, roster, std::move(findings));
  }
}

bool GroupWatches::are_settled() const { return std::ranges::all_of(watches_, &Watch::is_settled); }

bool GroupWatches::have_verdicts() const {
  return std::ranges::all_of(watches_, [](const Watch& watch) { return watch.roster.has_verdict; });
}

LivenessFailure GroupWatches::missing_progress() const {
  for (const Watch& watch : watches_) {
    if (!watch.roster.has_verdict && !watch.last_error.empty())
      return {"group-description",
              "group " + watch.table.name +
                  " could not be described; the last error was: " + watch.last_error};
  }
  return {};
}

}  // namespace faultline::harness
