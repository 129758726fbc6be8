#include "harness/systems/kafka/deployment.h"

#include <algorithm>
#include <utility>

#include "harness/systems/kafka/cluster/metadata_comparison.h"
#include "harness/systems/kafka/cluster/protocol_view.h"
#include "harness/systems/kafka/promises.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/tolerance.h"
#include "harness/systems/kafka/stalled_groups.h"
#include "harness/systems/kafka/workloads/recent_work.h"
#include "harness/systems/kafka/workloads/replica_comparison.h"

namespace faultline::harness {
namespace {

class ObservedDeployment final : public KafkaDeployment {
 public:
  ObservedDeployment(Run& run, std::unique_ptr<Servers> servers)
      : KafkaDeployment(std::make_unique<RunState>(run)), own_servers_(std::move(servers)) {
    add_clients(*own_servers_);
    state().view = &view_.emplace(state(), *own_servers_);
    replica_reader_ = run.add_node("replica-reader", [this](Env& env) {
      compare_replicas(env, state());
      has_compared_ = true;
    });
    metadata_reader_ = run.add_node(std::string(metadata_reader_name), [this](Env& env) {
      is_agreed_ = compare_metadata(env, state());
    });
  }

  bool check_episode() override {
    if (!KafkaDeployment::check_episode()) return false;
    await_agreement();
    return true;
  }

  void settle() override {
    KafkaDeployment::settle();
    if (!has_caught_up()) return;
    await_agreement();
    run_.world.restart(replica_reader_, Duration{});
    run_.wait_until([this] { return has_compared_; }, no_deadline);
  }

  void check() override {
    run_.result.observed_logs = view_->timelines();
    KafkaDeployment::check();
  }

 private:
  // A difference takes the whole bound to show, so one is enough, even if it is tolerated.
  void await_agreement() {
    if (is_agreed_ == false || has_broken() || state().traits.is_sole_broker) return;
    is_agreed_.reset();
    run_.world.restart(metadata_reader_, Duration{});
    run_.wait_until([this] { return is_agreed_.has_value(); }, no_deadline);
  }

  const std::unique_ptr<Servers> own_servers_;
  std::optional<ProtocolView> view_;
  sim::NodeId replica_reader_ = sim::no_node;
  bool has_compared_ = false;
  sim::NodeId metadata_reader_ = sim::no_node;
  std::optional<bool> is_agreed_;  // The result of the last comparison, once it has ended.
};

}  // namespace

KafkaDeployment::KafkaDeployment(std::unique_ptr<RunState> state)
    : run_(state->run), state_(std::move(state)), properties_(*state_) {}

void KafkaDeployment::add_clients(Servers& servers) {
  servers_ = &servers;
  state_->follow_clock_of(servers);
  clients_.emplace(*state_);
}

// All brokers come first, because a new topic is spread only over the brokers that are present.
bool KafkaDeployment::set_up() {
  were_ready_ = servers_->await_ready();
  if (!were_ready_ || !clients_->set_up() || !state_->view->begin()) return false;
  std::string refusal = clients_->unlisted_request();
  is_set_up_ = refusal.empty();
  state_->errors.refuse_set_up(std::move(refusal));
  return is_set_up_;
}

void KafkaDeployment::start_workload() {
  properties_.start();
  clients_->start();
}

bool KafkaDeployment::drive_workload() {
  return std::ranges::any_of(clients_->workloads(), &Workload::drive);
}

void KafkaDeployment::begin(const StepKind& kind, const Spec& arguments, End end) {
  StepPerformer* performer = nullptr;
  for (const auto& workload : clients_->workloads()) {
    if (performer == nullptr) performer = workload->performer_of(kind);
  }
  ENSURE(performer != nullptr);
  performer->begin(kind, arguments, std::move(end));
}

bool KafkaDeployment::check_episode() {
  if (!servers_->await_ready()) return false;
  const Time healed = state_->now();
  const Duration bound = catch_up_bound(run_.scenario);
  // Even a fresh answer may list a replica that has stopped, until its leader notices that. So a
  // stall is one that lasts through the second half of the bound.
  const Time overdue = after(healed, bound / 2);
  bool is_overdue = false;
  bool has_converged = false;
  SteadyTopics steady;
  RecentWork work(state_->recorder.history(), healed);
  const auto has_recovered = [&] {
    if (state_->now() >= overdue && !std::exchange(is_overdue, true))
      state_->groups.forget_errors();
    if (is_overdue) narrow_to_subscriptions(steady, *clients_);
    const bool is_converged = state_->view->not_converged().empty();
    has_converged = has_converged || (is_converged && is_overdue);
    work.update();
    return is_converged && std::ranges::all_of(clients_->workloads(), [&](const auto& workload) {
             return workload->has_recovered(work);
           });
  };
  if (run_.wait_until([&] { return has_broken() || has_recovered(); }, after(healed, bound)))
    return !has_broken() && !suspects_failure(*clients_);

  // A client that was only idle is no finding: a group may have nothing left to read.
  if (run_.result.episodes == 0) return false;
  stall_ = has_converged ? work.refused_writes(overdue) : state_->view->not_converged();
  if (stall_.empty()) stall_ = stalled_group(*state_, work, steady, overdue);
  return false;
}

bool KafkaDeployment::has_broken() const {
  const auto fails = [this](std::string_view rule) { return !tolerates(run_.scenario, rule); };
  return run_.has_failed() || (!stall_.empty() && fails(checkers::anomaly::no_progress)) ||
         (!state_->errors.unexpected().empty() && fails(state_->traits.rule_of_errors));
}

void KafkaDeployment::stop_workload() {
  clients_->note_end_of_workload();
  clients_->stop();
}

// Without all of its servers a cluster may never finish. The final reads still get their chance,
// because they may show a loss.
void KafkaDeployment::settle() {
  if (servers_->await_ready()) return catch_up();
  is_cut_short_ = true;
  finish_clients(run_.scenario.liveness_bound);
}

std::optional<Time> KafkaDeployment::finish_clients(Duration bound) {
  const std::optional<Time> next = clients_->finish(deadline_of_end(bound));
  if (clients_->have_finished() || !has_episodes(run_.scenario) || !has_broken()) return next;
  // The final reads begin with a write to each partition.
  if (state_->view->not_converged().variant == "leaderless") return std::nullopt;

  // A client that is still busy after the shortened wait must not hide a loss from the final reads.
  for (const auto& workload : clients_->workloads()) {
    if (!workload->outlasts_final_reads()) workload->finish(deadline_of_end(bound));
  }
  return std::nullopt;
}

// Servers that are programs are expensive to wait for. So after an episode that has broken the run,
// the final reads get only the time that a working cluster needs.
Time KafkaDeployment::deadline_of_end(Duration bound) {
  constexpr int attempts = 4;
  const Duration short_bound = attempts * state_->attempt_timeout();
  if (!has_episodes(run_.scenario) || !has_broken() || bound <= short_bound)
    return after(state_->now(), bound);
  is_cut_short_ = true;
  return after(state_->now(), short_bound);
}

void KafkaDeployment::catch_up() {
  const std::optional<Time> deadline = finish_clients(catch_up_bound(run_.scenario));
  has_caught_up_ =
      deadline &&
      run_.wait_until([this] { return (not_converged_ = state_->view->not_converged()).empty(); },
                      *deadline);
}

void KafkaDeployment::check() {
  servers_->check();
  if (were_ready_) conclude(evidence());
}

Evidence KafkaDeployment::evidence() const {
  return {.clients = *clients_,
          .not_converged = not_converged_,
          .stall = stall_,
          .proof = {run_.began(), state_->now()},
          .set_up = is_set_up_,
          .is_cut_short = is_cut_short_};
}

void KafkaDeployment::conclude(const Evidence& evidence) {
  if (is_set_up_) properties_.check();
  collect_findings(*state_, evidence);
  if (is_set_up_) properties_.show_samples(on_samples);
}

void KafkaDeployment::report_unexpected_errors() { harness::report_unexpected_errors(*state_); }

NodeNames KafkaDeployment::resolve(std::string_view role) const {
  NodeNames names;
  for (const std::int32_t id : state_->view->ids_of(*parse_target(role)))
    names.push_back(server_with_id(id));
  std::erase(names, "");
  return names;
}

std::string KafkaDeployment::server_with_id(std::int32_t id) const {
  const NodeNames names = server_names(run_.scenario);
  const auto server =
      std::ranges::find(names, id, [this](const std::string& one) { return state_->id_of(one); });
  return server == names.end() ? std::string() : *server;
}

void KafkaDeployment::before_end(const std::string& node) { clients_->before_end(node); }

void KafkaDeployment::on_fault(const FaultSpec& fault, const std::string& node) {
  if (fault.kind == FaultKind::stop && clients_->stop_member(node, fault.restart_after->low))
    return;
  servers_->on_fault(fault, node);
  // An operator creates the topics again that a sole broker has lost. The deployment of our own
  // broker does that itself, because it has more faults that replace a disk.
  if (fault.kind == FaultKind::wipe && has_program_brokers(run_.scenario) &&
      state_->traits.is_sole_broker && is_broker(node))
    clients_->create_topics_again(fault.restart_after->low);
}

void KafkaDeployment::on_pause(const std::string& node, bool is_paused) {
  servers_->on_pause(node, is_paused);
  for (const auto& workload : clients_->workloads()) workload->on_pause(node, is_paused);
}

std::vector<reports::Row> KafkaDeployment::status() const {
  std::vector<reports::Row> rows = servers_->status();
  std::ranges::move(state_->view->status(), std::back_inserter(rows));
  return rows;
}

std::unique_ptr<Deployment> deploy_observed_brokers(Run& run, std::unique_ptr<Servers> servers) {
  return std::make_unique<ObservedDeployment>(run, std::move(servers));
}

}  // namespace faultline::harness
