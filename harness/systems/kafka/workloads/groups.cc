// The workload of the [[group]] and [[pipeline]] tables. They are one workload, because a pipeline
// is a group that commits in transactions, and both catch up by one ledger (group_ledger.h).
#include "harness/systems/kafka/workloads/groups.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/systems/kafka/clients/group_load.h"
#include "harness/systems/kafka/clients/member.h"
#include "harness/systems/kafka/clients/pipeline_load.h"
#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/tolerance.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/workloads/group_watch.h"
#include "harness/systems/kafka/workloads/needed_requests.h"
#include "harness/systems/kafka/workloads/recent_work.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

class GroupsWorkload final : public Workload {
 public:
  explicit GroupsWorkload(ScenarioClients& clients) : Workload(clients) {
    for (const Group& table : groups_) {
      clients.add_members(table, lives_, run_group_member);
      GroupRoster* const roster = watches_.add(table);
      for (std::int64_t i = 0; i < table.count; ++i)
        lives_.at(ScenarioClients::node_name(table.name, i)).roster = roster;
    }
    for (const Pipeline& table : pipelines_)
      clients.add_members(table, lives_, run_pipeline_member);
  }

  void name_requests(NeededRequests& needed) const override {
    using enum protocol::ApiKey;
    const auto add_group = [&](const std::string& client, const Members& members) {
      needed.add(client, {find_coordinator, offset_commit, offset_fetch});
      if (!members.changes.empty()) needed.add(client, {describe_groups});
      if (listed_protocols(state_, members).empty())
        needed.add(client, {first_request_of(members.protocols.front())});
    };
    for (const Group& group : groups_) add_group("the group " + group.name, group);
    for (const Pipeline& pipeline : pipelines_) {
      add_group("the pipeline " + pipeline.name, pipeline);
      needed.add("the pipeline " + pipeline.name, {init_producer_id, txn_offset_commit, end_txn});
    }
  }

  void start() override { watches_.start(); }

  bool has_recovered(const RecentWork& work) const override {
    return work.committing_groups() == groups_.size() + pipelines_.size() && watches_.are_settled();
  }

  void stop() override {
    for (const Group& group : groups_) demand_progress(group);
    for (const Pipeline& pipeline : pipelines_) demand_progress(pipeline);
  }

  void promise(checkers::LogPromises& promises) const override {
    const Scenario& scenario = state_.scenario;
    promises.has_all_commits = !has_applications(scenario);
    promises.resets = state_.groups.resets();
    if (const auto ownership = state_.spec.liveness.ownership)
      promises.ownership_bound = *ownership + longest_timeouts(scenario);

    for (const Pipeline& pipeline : pipelines_)
      promises.exactly_once_groups.push_back(pipeline.name);
    for (const Group& group : groups_) {
      promises.at_least_once_groups.push_back(group.name);
      if (forbids(scenario, checkers::anomaly::redelivered))
        promises.at_most_once_groups.push_back(group.name);
    }
    for (const Members* group : groups_of(scenario)) {
      if (std::ranges::contains(group->protocols, GroupProtocol::consumer))
        promises.member_epoch_groups.push_back(group->name);
    }
  }

  LivenessFailure missing_progress() const override {
    const LivenessFailure undescribed = watches_.missing_progress();
    return undescribed.empty() ? state_.groups.missing_progress() : undescribed;
  }

  void check(OmissionList& omissions) override {
    for (const Group& group : omissions.stated().groups)
      omissions.add_if_idle("group", group.name, state_.groups.last_error(group.name),
                            OmissionList::is_off(group, groups_));
    for (const Pipeline& pipeline : omissions.stated().pipelines)
      omissions.add_if_idle("pipeline", pipeline.name, state_.groups.last_error(pipeline.name),
                            OmissionList::is_off(pipeline, pipelines_));
    add_stuck_groups(omissions);
    // The other members read all records, so the group's figures do not show this.
    for (const auto& [node, life] : lives_) {
      if (life.steps == nullptr && life.assignments == 0 && !life.refusal.empty())
        omissions.add(OmissionList::Kind::refused_client,
                      {"member " + node + " got no partition", life.refusal, true});
    }
  }

  std::vector<Minimum> minimums() const override {
    const auto total = [this](std::uint64_t MemberLife::* count) {
      std::uint64_t sum = 0;
      for (const auto& [node, life] : lives_) sum += life.*count;
      return sum;
    };
    const Checks& checks = state_.spec.checks;
    return {
        {"members were given partitions", total(&MemberLife::assignments), checks.min_assignments},
        {"offsets were committed", total(&MemberLife::commits), checks.min_commits},
        {transactions_minimum, total(&MemberLife::transactions), checks.min_transactions}};
  }

  const GroupRoster* roster_of(const Members& table) const {
    const auto life = lives_.find(ScenarioClients::node_name(table.name, 0));
    return life == lives_.end() ? nullptr : life->second.roster;
  }

 private:
  // The group must commit all records that have been acknowledged so far.
  void demand_progress(const Members& group) {
    for (const TopicPartition& partition :
         state_.partitions_of(topics_read_by(state_.scenario, group))) {
      const auto& acknowledged = state_.acknowledged[partition];
      state_.groups.required[group.name][partition] =
          acknowledged.empty() ? 0 : acknowledged.rbegin()->first + 1;
    }
  }

  // A group whose members are always expelled before they commit reads the same records for ever.
  // It catches up after the workload only because its members then stop working on them.
  void add_stuck_groups(OmissionList& omissions) const {
    struct Commits {
      bool has_succeeded = false;
      std::string last_refusal;
    };
    const checkers::LogHistory& history = state_.run.result.history;
    std::map<std::string, Commits> commits;
    for (const checkers::LogOperation& commit : history.operations) {
      if (commit.kind != checkers::OperationKind::commit ||
          history.names.processes.at(commit.process) == operator_name ||
          commit.invoked - Time{} >= state_.run.workload_length())
        continue;
      Commits& of_group = commits[history.groups[history.details_of(commit).group]];
      of_group.has_succeeded |= commit.outcome == checkers::Outcome::ok;
      if (commit.outcome == checkers::Outcome::fail)
        of_group.last_refusal = history.errors[commit.error];
    }

    for (const Group& group : omissions.stated().groups) {
      if (follows_steps(state_.scenario, group.name)) continue;  // Each step has told its outcome.
      const bool was_off = OmissionList::is_off(group, groups_);
      const auto& [has_succeeded, why] = commits[group.name];
      if (was_off || (!has_succeeded && !why.empty()))
        omissions.add_client(OmissionList::Kind::refused_client,
                             "group " + group.name + " had all of its commits refused", why,
                             was_off);
    }
  }

  const std::vector<Group>& groups_ = state_.spec.groups;
  const std::vector<Pipeline>& pipelines_ = state_.spec.pipelines;
  std::map<std::string, MemberLife> lives_;
  GroupWatches watches_{state_};
};

}  // namespace

std::vector<std::string> subscribed_topics(const ScenarioClients& clients, const Members& table) {
  std::vector<std::string> topics = topics_read_by(clients.state().scenario, table);
  for (const auto& workload : clients.workloads()) {
    const auto* const groups = dynamic_cast<const GroupsWorkload*>(workload.get());
    const GroupRoster* const roster = groups == nullptr ? nullptr : groups->roster_of(table);
    if (roster == nullptr) continue;
    std::erase_if(topics, [&](const std::string& topic) {
      return std::ranges::none_of(roster->seats, [&](const auto& seat) {
        return std::ranges::count(seat.second.topics, topic) > 0;
      });
    });
  }
  return topics;
}

std::unique_ptr<Workload> make_groups_workload(ScenarioClients& clients) {
  return std::make_unique<GroupsWorkload>(clients);
}

}  // namespace faultline::harness
