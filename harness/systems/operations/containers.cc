// Containers are started in any order, and are restarted, emptied and cut off at any moment, also
// while they found their cluster. The operator runs no command to help them.
#include "harness/faults/words.h"
#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {

Result<> Operator::run_containers() {
  RandomStream random = env_->random.stream("starts");
  for (const Member& node : site_.members) start_later(node, random.exponential(50ms));

  for (const Step& step : spec_.steps) {
    step_ = step;
    activity_ = to_string(step);
    TRY(pause(step.after));
    TRY(step.procedure == Procedure::wait ? settle_containers() : follow(step.procedure));
    ++steps_taken_;
  }
  activity_ = "read everything";
  TRY(settle_containers());
  return check_writes(site_, ledger_.mark());
}

void Operator::start_later(const Member& node, Duration delay) {
  const Time due = after(run_.world.now(), delay);
  mistake_ends_ = std::max(mistake_ends_, due);
  run_.world.schedule(due, [this, id = node.id, plan = ++planned_start_[node.id]] {
    if (plan == planned_start_[id]) start(site_, member(id));
  });
}

Result<> Operator::disturb_container() {
  const Member& node = member(ids_in_turn().front());
  ledger_.allow_outage();
  if (step_.procedure == Procedure::cut_off_container) {
    std::vector<sim::NodeId> others;
    for (const Member& other : site_.members) {
      if (other.id != node.id) others.push_back(other.machine->node());
    }
    if (others.empty()) return {};
    ++container_faults_[step_.procedure];
    note("operator.cut_off", "was cut off for " + in_seconds(step_.down_for), node.machine);
    const sim::NetworkPartition cut = run_.world.partition({node.machine->node()}, others);
    const Time healed = after(run_.world.now(), step_.down_for);
    mistake_ends_ = std::max(mistake_ends_, healed);
    run_.world.schedule(healed, [this, cut] { run_.world.heal(cut); });
    return {};
  }

  ++planned_start_[node.id];
  ++container_faults_[step_.procedure];
  TRY(crash(node));
  if (step_.procedure == Procedure::empty_container) {
    run_.world.wipe(node.machine->node());
    service_.note_emptied(node);
    note("operator.wipe", "got an empty disk", node.machine);
    emptied_.insert(node.id);
  }
  start_later(node, step_.down_for);
  return {};
}

/// A cluster must get over the loss of one disk by itself, unless that was its only voter's. After
/// more losses it may stop, and only has to keep one history.
Result<> Operator::settle_containers() {
  TRY(pause(std::max(mistake_ends_ - run_.world.now(), Duration())));
  const bool has_lost_sole_voter = spec_.cluster.voters.low == 1 && emptied_.contains(1);
  if (emptied_.size() > 1 || has_lost_sole_voter) TRY(empty_all_containers());
  emptied_.clear();

  for (const Member& node : site_.members) TRY(wait_until_ready(node));
  TRY(repeat("create the topic", [&] { return service_.prepare(*env_, site_); }));
  TRY(wait_until_healthy(site_));
  are_clients_stopped_ = false;
  expect_service();
  return pause(1s);
}

/// Like `docker compose down --volumes` and `up`, once the nodes have had time for a wrong
/// decision.
Result<> Operator::empty_all_containers() {
  are_clients_stopped_ = true;
  TRY(pause(5s));
  note("operator.step", "removed all containers with their disks, and started new ones");
  TRY(stop(site_.members));
  for (const Member& node : site_.members) {
    run_.world.wipe(node.machine->node());
    service_.note_emptied(node);
  }
  ledger_.restore_to({});
  for (const Member& node : site_.members) start(site_, node);
  return {};
}

}  // namespace faultline::harness::operations
