// Checks partition ownership. A partition never has two owners in one generation of a group, and it
// must have an owner some time after the last change.
//
// Ownership is checked once between each pair of consecutive changes. The checks run in time order,
// so each group's state is updated incrementally. That state tracks which partitions have a
// subscriber but no owner.
#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

struct Claim {
  std::uint32_t group = 0;
  std::int32_t generation = 0;
  std::uint32_t partition = 0;
  std::int32_t process = 0;
  std::uint32_t operation = 0;

  auto what() const { return std::tie(group, generation, partition); }
  auto key() const { return std::tie(group, generation, partition, operation); }
};

bool is_ok_rebalance(const LogOperation& operation) {
  return operation.kind == OperationKind::rebalance && operation.outcome == Outcome::ok;
}

// When the last successful commit under each rebalance began, by that rebalance, the commit's
// generation and its partition. A member's epoch can change without a rebalance, so the number
// alone does not tell in which life of the group a commit was made.
using LastCommits = std::map<std::tuple<std::uint32_t, std::int32_t, std::uint32_t>, std::uint32_t>;

LastCommits last_commits(const LogHistory& history) {
  LastCommits last;
  std::map<std::pair<std::uint32_t, std::int32_t>, std::uint32_t> rebalances;  // By group, process.
  for (std::uint32_t index = 0; index < history.operations.size(); ++index) {
    const LogOperation& operation = history.operations[index];
    if (is_ok_rebalance(operation))
      rebalances[{history.details_of(operation).group, operation.process}] = index;
    if (operation.kind != OperationKind::commit || operation.outcome != Outcome::ok) continue;
    const OperationDetails& details = history.details_of(operation);
    const auto rebalance = rebalances.find({details.group, operation.process});
    if (rebalance == rebalances.end()) continue;
    for (const LogRecord& record : history.records_of(operation))
      last[{rebalance->second, details.generation, record.partition.value()}] =
          operation.invoke_index;
  }
  return last;
}

// Returns whether the group accepted `first` as the owner after `other` had become one, and before
// the next rebalance of its process. Both then belong to one life of the group.
bool is_confirmed(const LogHistory& history, const LastCommits& commits, const Claim& first,
                  const Claim& other) {
  const auto last = commits.find({first.operation, first.generation, first.partition});
  return last != commits.end() &&
         last->second > history.operations[other.operation].completion_index;
}

}  // namespace

void find_split_ownership(const LogCheck& check) {
  const LogHistory& history = check.history;
  std::vector<Claim> claims;
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    if (!is_ok_rebalance(history.operations[i])) continue;
    const OperationDetails& details = history.details_of(history.operations[i]);
    // Without a reported generation, any two claims may be from different generations.
    if (details.generation < 0) continue;
    for (const LogRecord& owned : history.records_of(history.operations[i])) {
      claims.push_back({details.group, details.generation, owned.partition.value(),
                        history.operations[i].process, i});
    }
  }
  std::sort(claims.begin(), claims.end(),
            [](const Claim& a, const Claim& b) { return a.key() < b.key(); });

  const bool may_restart = check.promises.generations_restart;
  const LastCommits commits = may_restart ? last_commits(history) : LastCommits();
  for (auto first = claims.begin(); first != claims.end();) {
    const auto end = std::find_if(
        first, claims.end(), [&](const Claim& claim) { return claim.what() != first->what(); });
    const auto other = std::find_if(first, end, [&](const Claim& claim) {
      return claim.process != first->process &&
             (!may_restart || is_confirmed(history, commits, *first, claim));
    });
    if (other != end) {
      check.found.add(anomaly::split_ownership, [&] {
        return Finding{.subject = history.subject(first->partition),
                       .witness = {first->operation, other->operation},
                       .sentence = say(
                           "in generation {} of group {}, {} was given to {} in {} and to {} in {}",
                           first->generation, history.groups[first->group],
                           history.partitions[first->partition], part::Process{first->process},
                           part::Operation{first->operation}, part::Process{other->process},
                           part::Operation{other->operation}),
                       .also_about = {{"group", history.groups[first->group]}}};
      });
    }
    first = may_restart && other == end ? std::next(first) : end;
  }
}

namespace {

// The state of one group, which is updated as its members' operations end.
class GroupState {
 public:
  GroupState(const LogCheck& check, bool has_member_epochs)
      : check_(check),
        has_member_epochs_(has_member_epochs),
        wanted_(check.history.partitions.size(), 0),
        owned_(check.history.partitions.size(), 0) {}

  // Handles the end of an ok subscribe or rebalance in the group. For each member, the operation
  // that began last takes effect, even if another operation ends later.
  void end(std::uint32_t index) {
    const LogOperation& operation = check_.history.operations[index];
    Member& member = members_[operation.process];
    if (operation.kind == OperationKind::subscribe) {
      if (member.subscribed != no_row && member.subscribed > index) return;
      disown(member);
      if (member.subscribed != no_row) change(wanted_, member.subscribed, -1);
      member.subscribed = index;
      change(wanted_, index, 1);
    } else {
      begin_generation(operation);
      if (member.brought != no_row && member.brought > index) return;
      disown(member);
      member.brought = index;
    }
    own(member);
  }

  /// Returns the partitions that have a subscriber but no owner, in order.
  const std::set<std::uint32_t>& unowned() const { return unowned_; }

 private:
  struct Member {
    std::uint32_t subscribed = no_row;  // This field and the next are operation indexes.
    std::uint32_t brought = no_row;
    bool owns = false;  // Whether the member's partitions are counted in owned_.
  };

  void begin_generation(const LogOperation& rebalance) {
    const std::int32_t generation = check_.history.details_of(rebalance).generation;
    if (has_member_epochs_ ||
        (newest_rebalance_ == nullptr ? generation <= newest_
                                      : !replaces_generation(check_.history, check_.promises,
                                                             rebalance, *newest_rebalance_)))
      return;
    newest_ = generation;
    newest_rebalance_ = &rebalance;
    for (Member* owner : owners_) disown(*owner);
    owners_.clear();
  }

  void own(Member& member) {
    if (member.owns || member.brought == no_row) return;
    const bool left = member.subscribed != no_row &&
                      check_.history.operations[member.subscribed].record_count == 0;
    const std::int32_t generation =
        check_.history.details_of(check_.history.operations[member.brought]).generation;
    if (left || (!has_member_epochs_ && generation != newest_)) return;
    member.owns = true;
    owners_.push_back(&member);
    change(owned_, member.brought, 1);
  }

  void disown(Member& member) {
    if (!member.owns) return;
    member.owns = false;
    change(owned_, member.brought, -1);
  }

  void change(std::vector<std::int32_t>& counts, std::uint32_t operation, std::int32_t by) {
    for (const LogRecord& record :
         check_.history.records_of(check_.history.operations[operation])) {
      check_.step();
      const std::uint32_t partition = record.partition.value();
      counts[partition] += by;
      if (wanted_[partition] > 0 && owned_[partition] == 0) {
        unowned_.insert(partition);
      } else {
        unowned_.erase(partition);
      }
    }
  }

  const LogCheck& check_;
  const bool has_member_epochs_;
  std::map<std::int32_t, Member> members_;  // The members, keyed by process.
  std::vector<Member*> owners_;  // The owners in the newest generation. Some of them may have left.
  std::int32_t newest_ = -1;
  const LogOperation* newest_rebalance_ = nullptr;  // The first one with that generation.
  std::vector<std::int32_t> wanted_;  // The number of members that subscribe to each partition.
  std::vector<std::int32_t> owned_;   // The number of subscribers that were given each partition.
  std::set<std::uint32_t> unowned_;
};

// Returns the times at which a member joined or left, or a fault began or ended. The last element
// is the end of the history.
std::vector<Time> changes_of(const LogHistory& history,
                             const std::vector<std::uint32_t>& member_operations, Time end) {
  std::vector<Time> changes;
  for (const std::uint32_t index : member_operations) {
    const LogOperation& operation = history.operations[index];
    if (operation.kind != OperationKind::subscribe) continue;
    changes.push_back(operation.invoked);
    if (operation.completion_index != no_event) changes.push_back(operation.completed);
  }
  for (const FaultInterval& fault : history.faults) {
    changes.push_back(fault.begin);
    changes.push_back(fault.end);
  }
  std::erase_if(changes, [&](Time change) { return change >= end; });
  changes.push_back(end);
  std::sort(changes.begin(), changes.end());
  changes.erase(std::unique(changes.begin(), changes.end()), changes.end());
  return changes;
}

Time end_of(const LogHistory& history) {
  Time end{};
  for (const LogOperation& operation : history.operations)
    end = std::max(
        end, operation.completion_index != no_event ? operation.completed : operation.invoked);
  return end;
}

// Returns the subscribe and rebalance operations of each group, in order.
std::vector<std::vector<std::uint32_t>> membership(const LogHistory& history) {
  std::vector<std::vector<std::uint32_t>> groups(history.groups.size());
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const LogOperation& operation = history.operations[i];
    if (operation.kind == OperationKind::subscribe || operation.kind == OperationKind::rebalance)
      groups[history.details_of(operation).group].push_back(i);
  }
  return groups;
}

void check_group(const LogCheck& check, std::uint32_t group,
                 std::vector<std::uint32_t> member_operations, Time end,
                 const std::vector<FaultInterval>& faults) {
  const LogHistory& history = check.history;
  const Duration bound = *check.promises.ownership_bound;
  const std::vector<Time> changes = changes_of(history, member_operations, end);
  std::erase_if(member_operations, [&](std::uint32_t index) {
    return history.operations[index].outcome != Outcome::ok;
  });
  std::sort(
      member_operations.begin(), member_operations.end(), [&](std::uint32_t a, std::uint32_t b) {
        return history.operations[a].completion_index < history.operations[b].completion_index;
      });

  GroupState state(check, check.promises.has_member_epochs(history.groups[group]));
  auto ended = member_operations.begin();
  auto fault = faults.begin();
  Time faulty_until = Time::min();  // The latest end among the faults that have begun.
  for (std::size_t i = 0; i + 1 < changes.size(); ++i) {
    check.step();
    for (; fault != faults.end() && fault->begin < changes[i + 1]; ++fault)
      faulty_until = std::max(faulty_until, fault->end);
    const Time due = changes[i] + bound;
    if (due >= changes[i + 1] || faulty_until > changes[i]) continue;

    for (; ended != member_operations.end() && history.operations[*ended].completed <= due; ++ended)
      state.end(*ended);
    for (const std::uint32_t partition : state.unowned()) {
      check.found.add(anomaly::unowned_partition, [&] {
        return Finding{.subject = history.subject(partition),
                       .sentence = say("no member of the newest generation of group {} owned {}, "
                                       "though nothing had changed since {}",
                                       history.groups[group], history.partitions[partition],
                                       part::Instant{changes[i]}),
                       .seen = Sighting{changes[i], due},
                       .also_about = {{"group", history.groups[group]}}};
      });
    }
  }
}

}  // namespace

void find_unowned_partitions(const LogCheck& check) {
  if (!check.promises.ownership_bound) return;
  std::vector<FaultInterval> faults = check.history.faults;
  std::sort(faults.begin(), faults.end(),
            [](const auto& a, const auto& b) { return a.begin < b.begin; });
  const Time end = end_of(check.history);
  const std::vector<std::vector<std::uint32_t>> groups = membership(check.history);
  for (std::uint32_t group = 1; group < groups.size(); ++group)
    check_group(check, group, groups[group], end, faults);
}

}  // namespace faultline::checkers
