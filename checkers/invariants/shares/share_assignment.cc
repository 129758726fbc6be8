#include "checkers/invariants/shares/share_assignment.h"

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {
namespace {

// Returns what is wrong with targets that were just computed, or an empty string.
std::string_view flaw_of_targets(const ShareAssignment& group) {
  std::map<TopicIdPartition, std::size_t> sharing;
  const ShareAssignment::Member& first = group.members.begin()->second;
  bool is_uniform = true;
  std::size_t fewest = SIZE_MAX;
  std::size_t most = 0;
  for (const auto& [id, member] : group.members) {
    if (!std::ranges::includes(member.subscribed, member.target))
      return "give a member a partition twice, or one that it has not subscribed to";
    if (member.target.empty() && !member.subscribed.empty()) return "leave a member idle";
    for (const TopicIdPartition& partition : member.subscribed)
      sharing[partition] += std::ranges::binary_search(member.target, partition) ? 1 : 0;
    is_uniform = is_uniform && member.subscribed == first.subscribed;
    fewest = std::min(fewest, member.target.size());
    most = std::max(most, member.target.size());
  }

  for (const auto& [partition, members] : sharing) {
    if (members == 0) return "give a partition to no member";
    if (is_uniform && (members - 1) * sharing.size() >= group.members.size())
      return "give a partition to more members than is necessary";
  }
  return is_uniform && most > fewest + 1 ? "are not balanced" : "";
}

}  // namespace

std::vector<Finding> check_share_assignment(const ShareAssignment& before,
                                            const ShareAssignment& after,
                                            const std::string& sender) {
  std::vector<Finding> findings;
  if (after.members.size() != before.members.size() && after.epoch == before.epoch)
    add(findings, {anomaly::share_illegal_step, "group-epoch"}, {},
        "the members have changed, but the group epoch stays at {}", after.epoch);
  const bool has_new_targets = after.target_epoch != before.target_epoch && !after.members.empty();
  if (const std::string_view flaw = has_new_targets ? flaw_of_targets(after) : ""; !flaw.empty())
    add(findings, {anomaly::share_illegal_step, "targets"}, {}, "the targets of epoch {} {}",
        after.target_epoch, flaw);

  if (!after.members.contains(sender)) return findings;
  const ShareAssignment::Member& member = after.members.at(sender);
  const bool is_target_current = after.epoch == after.target_epoch;
  if (member.epoch != after.target_epoch || (is_target_current && member.assigned != member.target))
    add(findings, {anomaly::share_illegal_step, "member"}, {},
        "after its heartbeat, {} does not have its target of epoch {}", sender, after.target_epoch);

  if (!before.members.contains(sender)) return findings;
  const ShareAssignment::Member& old = before.members.at(sender);
  const std::int32_t previous = old.epoch == member.epoch ? old.previous_epoch : old.epoch;
  if (member.previous_epoch != previous)
    add(findings, {anomaly::share_illegal_step, "previous-epoch"}, {},
        "the previous epoch of {} is {} instead of {}", sender, member.previous_epoch, previous);
  return findings;
}

}  // namespace faultline::checkers
