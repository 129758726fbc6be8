#include "harness/systems/kafka/deployment.h"

#include <algorithm>

#include "harness/systems/kafka/cluster/protocol_view.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

class ObservedDeployment final : public KafkaDeployment {
 public:
  ObservedDeployment(Run& run, std::unique_ptr<Servers> servers)
      : KafkaDeployment(std::make_unique<RunState>(run)), own_servers_(std::move(servers)) {
    add_clients(*own_servers_);
    state().view = &view_.emplace(state());
  }

  void stop_workload() override {
    KafkaDeployment::stop_workload();
    view_->stop();
  }

  void check() override {
    run_.result.observed_logs = view_->timelines();
    KafkaDeployment::check();
  }

 private:
  const std::unique_ptr<Servers> own_servers_;
  std::optional<ProtocolView> view_;
};

}  // namespace

KafkaDeployment::KafkaDeployment(std::unique_ptr<RunState> state)
    : run_(state->run), state_(std::move(state)), properties_(*state_) {}

void KafkaDeployment::add_clients(Servers& servers) {
  servers_ = &servers;
  state_->clock_lag = [&servers] { return servers.clock_lag(); };
  clients_.emplace(*state_);
}

// All brokers come first, because a new topic is spread only over the brokers that are present.
bool KafkaDeployment::set_up() {
  were_ready_ = servers_->await_ready();
  return is_set_up_ = were_ready_ && clients_->create_topics() && state_->view->begin();
}

void KafkaDeployment::start_workload() {
  // A topic that an operator recreates has to be told from its predecessor.
  if (any_admin_does(run_.scenario, AdminAction::recreate_topic)) {
    for (const Topic& topic : state_->spec.topics)
      state_->remade.stands(topic.name, state_->view->topic_id(topic.name));
  }
  properties_.start();
  clients_->start();
}

void KafkaDeployment::stop_workload() {
  clients_->note_end_of_workload();
  clients_->stop();
}

void KafkaDeployment::settle() {
  servers_->await_ready();
  catch_up();
}

void KafkaDeployment::catch_up() {
  const Time deadline = after(state_->now(), catch_up_bound(run_.scenario));
  if (!clients_->finish(deadline)) return;
  run_.wait_until([this] { return (not_converged_ = state_->view->not_converged()).empty(); },
                  deadline);
}

void KafkaDeployment::check() {
  servers_->check();
  if (were_ready_) conclude(evidence());
}

Evidence KafkaDeployment::evidence() const {
  return {.clients = *clients_,
          .not_converged = not_converged_,
          .proof = {run_.began(), state_->now()},
          .set_up = is_set_up_};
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
  const auto server = std::ranges::find(names, id, server_id);
  return server == names.end() ? std::string() : *server;
}

void KafkaDeployment::before_end(const std::string& node) {
  note_share_member(*state_, node, checkers::ShareMemberEvent::Kind::crashed);
}

void KafkaDeployment::on_fault(const FaultSpec& fault, const std::string& node) {
  servers_->on_fault(fault, node);
}

void KafkaDeployment::on_pause(const std::string& node, bool is_paused) {
  servers_->on_pause(node, is_paused);
  using enum checkers::ShareMemberEvent::Kind;
  note_share_member(*state_, node, is_paused ? paused : resumed);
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
