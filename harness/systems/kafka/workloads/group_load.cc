#include "harness/systems/kafka/workloads/group_load.h"

#include "harness/systems/kafka/workloads/consumer_load.h"
#include "harness/systems/kafka/workloads/member.h"

namespace faultline::harness {
namespace {

// Of the commits, before which a member asks what the coordinator has. The next commit would hide a lost one.
constexpr Ratio checked_commits{1, 3};

class GroupLoad {
 public:
  GroupLoad(Env& env, RunState& state, const Group& spec, MemberLife& life)
      : clock_(env.clock),
        state_(state),
        spec_(spec),
        life_(life),
        member_(env, state, spec, life),
        checks_(member_.stream("check")) {}

  void run() {
    const auto finish_work = [this] {
      member_.spend(spec_.work);
      commit();
    };
    member_.run({.process = [this](const auto& records) { process(records); }, .before_revoking = finish_work});
  }

 private:
  void process(const std::vector<client::ConsumerRecord>& records) {
    if (!records.empty()) {
      record_poll(records);
      member_.spend(spec_.work);
    }
    if (member_.consumer().owned().empty() || (clock_.now() < next_commit_ && !member_.can_pay())) return;
    if (checks_.chance(checked_commits)) static_cast<void>(member_.fetch_offsets(member_.consumer().owned()));
    commit();
  }

  // In the history a poll takes no time, since the rebalances inside of it come before its records.
  void record_poll(const std::vector<client::ConsumerRecord>& records) {
    const checkers::OperationId operation = state_.recorder.invoke_poll(*life_.process, state_.now());
    state_.recorder.set_group(operation, spec_.name, member_.consumer().identity().generation);
    state_.recorder.set_read_committed(operation);
    HistoryRecords given;
    given.add(state_, records);
    state_.recorder.complete_poll(operation, state_.now(), checkers::Outcome::ok, given.records, {}, given.attributes);
  }

  void commit() {
    if (member_.consumer().positions().empty()) return;
    const BegunCommit begun = member_.begin_commit();
    const client::ClientResult<> result = member_.consumer().commit(begun.offsets, member_.deadline());
    begun.complete(state_, history_outcome(result), member_.note(result));
    next_commit_ = after(clock_.now(), spec_.commit_every);
  }

  // Constant after construction.
  Clock& clock_;
  RunState& state_;
  const Group& spec_;
  const MemberLife& life_;
  // Volatile.
  Member member_;
  RandomStream checks_;
  Time next_commit_{};
};

}  // namespace

void run_group_member(Env& env, RunState& state, const Group& spec, MemberLife& life) { GroupLoad(env, state, spec, life).run(); }

void demand_progress_of_groups(RunState& state) {
  for (const Members* group : groups_of(state.scenario)) {
    for (const TopicPartition& partition : state.partitions_of(topics_read_by(state.scenario, *group))) {
      const auto& acknowledged = state.acknowledged[partition];
      state.groups.owed[group->name][partition] = acknowledged.empty() ? 0 : acknowledged.rbegin()->first + 1;
    }
  }
}

}  // namespace faultline::harness
