#include "harness/systems/broker/monitors/coordinators/share_monitor.h"

#include <algorithm>

#include "base/sort.h"
#include "broker/coordinator/group_coordinator.h"
#include "broker/share/manager.h"
#include "harness/systems/kafka/shares/share_load.h"

namespace faultline::harness {
namespace {

// `stored` is a state, or what a request says about one.
checkers::StoredShare stored_share_of(const auto& stored) {
  checkers::StoredShare seen{stored.leader_epoch, stored.state_epoch, {stored.start_offset}};
  for (const protocol::ShareStateBatch& batch : stored.ranges) {
    seen.records.runs.push_back(
        {batch.first_offset,
         std::min(batch.last_offset, INT64_MAX - 1),
         {static_cast<checkers::ShareState>(batch.delivery_state), batch.delivery_count}});
  }
  return seen;
}

checkers::StoredShares stored_shares_of(const group::ShareGroup& group) {
  checkers::StoredShares states;
  for (const auto& [partition, state] : group.states().entries())
    states.emplace(partition, stored_share_of(state));
  return states;
}

checkers::ShareAssignment share_assignment_of(const group::ShareGroup& group,
                                              const metadata::ClusterImage& image) {
  checkers::ShareAssignment seen{group.epoch(), group.target_epoch()};
  for (const auto& [id, member] : group.members()) {
    std::vector<TopicIdPartition> subscribed;
    for (const std::string& name : member.subscription->first.topics) {
      const metadata::TopicImage* topic = image.topic(name);
      if (topic == nullptr) continue;
      for (const auto& one : topic->partitions) subscribed.push_back({topic->id, one.partition});
    }
    sort_range(subscribed);
    seen.members[id] = {member.epoch, member.previous_epoch, std::move(subscribed), member.target,
                        member.assigned};
  }
  return seen;
}

checkers::StoreStep store_step_of(const coordinator::Step& step) {
  using Kind = checkers::StoreStep::Kind;
  const coordinator::StepCause& cause = *step.cause;
  checkers::StoreStep seen;
  if (cause.kind == coordinator::StepCause::share_read) seen.kind = Kind::read;
  if (cause.kind == coordinator::StepCause::share_write) seen.kind = Kind::write;
  if (cause.kind == coordinator::StepCause::share_reset) seen.kind = Kind::reset;
  for (const auto& claim : cause.share_claims)
    seen.requested.emplace_back(claim.partition, stored_share_of(claim));
  seen.subject_of = [&step](const TopicIdPartition& id) -> checkers::Subject {
    const metadata::TopicImage* topic = step.image.topic(id.topic_id);
    if (topic == nullptr) return {};
    return TopicPartition{topic->name, id.partition};
  };
  return seen;
}

}  // namespace

ShareMonitor::ShareMonitor(BrokerState& state, Broker& broker, ShareHandovers& handovers,
                           AbstractStates& states)
    : state_(state),
      broker_(broker),
      sessions_(broker.shares().sessions()),
      checks_handovers_(!may_lose_share_state(state)),
      handovers_(handovers),
      states_(states) {
  handovers_.monitors.push_back(this);
  broker.shares().observe(std::bind_front(&ShareMonitor::decided, this));
}

// The next coordinator may still commit what this one has appended.
ShareMonitor::~ShareMonitor() {
  for (const Uncommitted& one : uncommitted_) one.watch->committed(one.records);
  std::erase(handovers_.monitors, this);
}

// The groups of scripts have no spec. They change their settings, meet limits and write states by
// themselves, so only the rules of single steps apply to them.
const ShareGroup* ShareMonitor::spec_of_group(std::string_view name) const {
  const auto found = std::ranges::find(state_.spec.share_groups, name, &ShareGroup::name);
  return found == state_.spec.share_groups.end() ? nullptr : &*found;
}

bool ShareMonitor::skips_handovers() const {
  return state_.run.skips(
      !checks_handovers_,
      "states of share groups between leader and coordinator, in runs that may lose such states");
}

void ShareMonitor::shard_began(coordinator::Shard& shard, const coordinator::Step& step) {
  auto& groups = coordinated_[shard.partition().id().partition];
  groups.clear();
  for (const auto& [id, group] : shard.machine<group::GroupMachine>().groups()) {
    if (!group.share) continue;
    const checkers::StoredShares states = stored_shares_of(*group.share);
    note_appended(shard, id, {}, states);
    groups[id] = {checkers::StoreWatch(states), share_assignment_of(*group.share, step.image)};
  }
}

void ShareMonitor::group_stepped(coordinator::Shard& shard, const coordinator::Step& step) {
  const coordinator::StepCause& cause = *step.cause;
  const std::string& id = cause.key;
  auto& watched = coordinated_[shard.partition().id().partition];
  const auto& groups = shard.machine<group::GroupMachine>().groups();
  const auto found = groups.find(id);
  const group::ShareGroup* group = found == groups.end() ? nullptr : found->second.share.get();
  if (group == nullptr && !watched.contains(id)) return;

  Coordinated& known = watched[id];
  checkers::StoreStep seen = store_step_of(step);
  seen.had_members = !known.assignment.members.empty();
  if (group != nullptr) seen.after = stored_shares_of(*group);
  note_appended(shard, id, known.store.states(), seen.after);
  report(rule_sets::share_stores, known.store.observe(seen), id);

  const bool has_spec = spec_of_group(id) != nullptr;
  if (has_spec && seen.kind == checkers::StoreStep::Kind::write) {
    for (const auto& [partition, write] : seen.requested) {
      if (skips_handovers()) break;
      report(rule_sets::share_handovers,
             handovers_.watches[{id, partition, write.state_epoch}].written(write.records), id,
             seen.subject_of(partition));
    }
    return;
  }

  const checkers::ShareAssignment before = std::exchange(known.assignment, {});
  if (group != nullptr) known.assignment = share_assignment_of(*group, step.image);
  const bool is_heartbeat = cause.kind == coordinator::StepCause::share_heartbeat;
  if (!state_.run.skips(
          !has_spec,
          "assignments of the share groups of scripts, because those meet limits on purpose"))
    report(rule_sets::share_assignments,
           check_share_assignment(before, known.assignment, is_heartbeat ? cause.member_id : ""),
           id);
}

void ShareMonitor::note_appended(coordinator::Shard& shard, const std::string& group,
                                 const checkers::StoredShares& before,
                                 const checkers::StoredShares& after) {
  if (spec_of_group(group) == nullptr || skips_handovers()) return;
  for (const auto& [partition, state] : after) {
    if (const auto old = before.find(partition); old != before.end() && old->second == state)
      continue;
    uncommitted_.push_back({shard.weak_from_this(), shard.partition().log_end_offset(),
                            &handovers_.watches[{group, partition, state.state_epoch}],
                            state.records});
  }
}

void ShareMonitor::note_commits() {
  std::erase_if(uncommitted_, [](const Uncommitted& one) {
    const std::shared_ptr<coordinator::Shard> shard = one.shard.lock();
    const bool still_leads = shard && shard->partition().leader_epoch() == shard->epoch();
    if (still_leads && shard->partition().high_watermark() < one.end_offset) return false;
    one.watch->committed(one.records);
    return true;
  });
}

void ShareMonitor::report(const checkers::RuleSet& set, std::vector<checkers::Finding> findings,
                          std::string_view group, const checkers::Subject& partition) {
  for (checkers::Finding& finding : findings) {
    if (finding.subject.empty()) finding.subject = partition;
    finding.also_about = {{"group", std::string(group)}};
    finding.sentence = checkers::say(
        "{}share group {} on {}: {}", finding.subject.empty() ? "" : finding.subject.name + " of ",
        group, checkers::part::Node{broker_.node_id()}, finding.sentence);
  }
  state_.report(set, std::move(findings));
}

}  // namespace faultline::harness
