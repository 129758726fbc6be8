#include "checkers/invariants/group_steps.h"

#include <algorithm>
#include <utility>

#include "base/sequence.h"
#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {
namespace {

// Says which members the last finding is about.
void name_members(std::vector<Finding>& findings, std::initializer_list<std::string_view> ids) {
  for (const std::string_view id : ids)
    findings.back().also_about.emplace_back("client", std::string(id));
}

}  // namespace

std::vector<Finding> check_offset_expiry(const std::string& group, const std::string& topic,
                                         const std::set<std::string>& subscribed) {
  std::vector<Finding> findings;
  if (!subscribed.contains(topic)) return findings;
  add(findings, {anomaly::expired_early, "offsets"}, {},
      "the offsets of group {} for {} expire, although a member subscribes to that topic", group,
      topic);
  findings.back().also_about = {{"group", group}};
  return findings;
}

std::vector<Finding> GroupWatch::observe(GroupStep step) {
  std::vector<Finding> findings;
  if (has_begun_) check_sender(step, findings);
  check_owners(step, findings);
  remove_missing(step, findings);

  // A group that changes its protocol starts all timers again.
  if (std::exchange(is_classic_, step.is_classic) != step.is_classic ||
      step.kind == GroupStep::Kind::loaded)
    members_.clear();
  if (!members_.empty() && epoch_ > 0 && wrapping_precedes(step.epoch, epoch_)) {
    add(findings, {anomaly::illegal_transition, "group-epoch"}, {},
        "the epoch of group {} goes back from {} to {}", group_, epoch_, step.epoch);
  }
  epoch_ = step.epoch;
  for (auto& [id, member] : step.members) update(step, id, std::move(member), findings);
  has_begun_ = true;
  for (Finding& finding : findings)
    finding.also_about.insert(finding.also_about.begin(), Subject("group", group_));

  return findings;
}

void GroupWatch::check_sender(const GroupStep& step, std::vector<Finding>& findings) const {
  if (step.kind < GroupStep::Kind::accepted_heartbeat) return;
  const bool commits = step.kind == GroupStep::Kind::accepted_commit;
  // A client that is no member may commit for a group that has none.
  if (commits && members_.empty() && step.sender_epoch < 0) return;

  const auto known = members_.find(step.sender);
  if (known != members_.end()) {
    const GroupMember& member = known->second.member;
    if (step.sender_epoch == member.epoch) return;
    if (!commits && step.sender_epoch == member.previous_epoch) return;

    // KIP-1251 accepts an older epoch for partitions that the member has owned ever since.
    const auto was_owned = [&](const TopicIdPartition& partition) {
      return std::ranges::any_of(member.partitions, [&](const auto& grant) {
        return grant.first == partition && !wrapping_precedes(step.sender_epoch, grant.second);
      });
    };
    if (commits && step.sender_epoch >= 0 && wrapping_precedes(step.sender_epoch, member.epoch) &&
        std::ranges::all_of(step.committed, was_owned))
      return;
  }
  add(findings, {anomaly::stale_request_accepted, commits ? "offset-commit" : "member-heartbeat"},
      {}, "group {} accepts {} with epoch {} from '{}', which {}", group_,
      commits ? "offsets" : "a heartbeat", step.sender_epoch, std::string(step.sender),
      known == members_.end() ? "is no member" : say("has epoch {}", known->second.member.epoch));
  name_members(findings, {step.sender});
}

void GroupWatch::check_owners(const GroupStep& step, std::vector<Finding>& findings) const {
  std::map<TopicIdPartition, std::string_view> owners;
  for (const auto& [id, member] : step.members) {
    for (const auto& [partition, epoch] : member.partitions) {
      const auto [owner, is_first] = owners.try_emplace(partition, id);
      if (is_first) continue;
      add(findings, anomaly::partition_granted_twice, {},
          "in group {}, both {} and {} hold partition {} of the same topic", group_,
          std::string(owner->second), std::string(id), partition.partition);
      return name_members(findings, {owner->second, id});
    }
  }
}

void GroupWatch::remove_missing(const GroupStep& step, std::vector<Finding>& findings) {
  std::erase_if(members_, [&](const auto& entry) {
    const auto& [id, known] = entry;
    if (std::ranges::any_of(step.members,
                            [&](const auto& one) { return one.first == entry.first; }))
      return false;

    // The step itself may have begun the rebalance that the member has missed.
    const Time due = std::min(
        {known.lives_until, known.must_act_by, after(step.now, known.member.rebalance_timeout)});
    if (step.kind == GroupStep::Kind::timer && step.now < due) {
      add(findings, {anomaly::expired_early, "member"}, {},
          "group {} expels {}, which has {} ms left", group_, id, (due - step.now) / 1ms);
      name_members(findings, {id});
    }
    return true;
  });
}

void GroupWatch::update(const GroupStep& step, std::string_view id, GroupMember member,
                        std::vector<Finding>& findings) {
  auto found = members_.find(id);
  const bool is_new = found == members_.end();
  if (is_new) found = members_.emplace(id, Known()).first;
  Known& known = found->second;

  const Time expiry = after(step.now, member.session_timeout);
  const bool begins = is_new && (has_begun_ || step.kind == GroupStep::Kind::loaded);
  const bool is_renewed = begins || known.member.waits ||
                          (step.kind == GroupStep::Kind::accepted_heartbeat && step.sender == id);
  known.lives_until = is_renewed && !member.waits ? expiry : std::min(known.lives_until, expiry);
  if (is_new || step.sender == id || known.member.waits)
    known.expires_by = std::max(known.expires_by, expiry);
  if (!member.must_act) {
    known.must_act_by = no_deadline;
  } else {
    known.must_act_by =
        is_new ? step.now : std::min(known.must_act_by, after(step.now, member.rebalance_timeout));
  }

  // A coordinator may round its timers up, to visit a large group less often.
  constexpr Duration timer_slack = 100ms;
  if (!member.waits && step.next_timer > after(std::max(known.expires_by, step.now), timer_slack)) {
    add(findings, {anomaly::expiry_overdue, "member"}, {},
        "the session of {} in group {} ends in {} ms, and the coordinator has set no timer for "
        "that",
        std::string(id), group_, (known.expires_by - step.now) / 1ms);
    name_members(findings, {id});
  }
  known.member = std::move(member);
}

}  // namespace faultline::checkers
