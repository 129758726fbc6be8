// The test of any Kafka cluster in one run: topics, clients, roles, progress and the final reads.
// It reaches the cluster only through Servers and ClusterView.
#pragma once

#include <memory>
#include <optional>

#include "harness/run/servers.h"
#include "harness/steps/performer.h"
#include "harness/systems/kafka/cluster/property_monitor.h"
#include "harness/systems/kafka/findings.h"

namespace faultline::harness {

class KafkaDeployment : public Deployment, private StepPerformer {
 public:
  /// Requires: `deployment` belongs to a Kafka scenario.
  static KafkaDeployment& of(Deployment& deployment) {
    return dynamic_cast<KafkaDeployment&>(deployment.of_servers());
  }

  bool set_up() override;
  void start_workload() override;
  bool drive_workload() override;
  StepPerformer* step_performer() override { return this; }
  bool check_episode() override;
  void stop_workload() override;
  void settle() override;
  void check() override;

  NodeNames resolve(std::string_view role) const override;
  std::string server_with_id(std::int32_t id) const override;
  void before_end(const std::string& node) override;
  void on_fault(const FaultSpec& fault, const std::string& node) override;
  void on_pause(const std::string& node, bool is_paused) override;
  std::vector<reports::Row> status() const override;

  /// Reports the errors of servers that no fault explains. check() does that too.
  virtual void report_unexpected_errors();

  /// Called at the end with the measurements for each [[property]]. May be null.
  OnSamples on_samples;
  /// `listener` gets the result of each conformance test of an admin with `once`, which begins
  /// with the test whose index is `next`. A test without a verdict may have broken the brokers, so
  /// the admin ends after it, and leaves in `next` where another run has to go on. After the last
  /// test, `next` is empty. Requires: `next` outlives the run.
  void run_tests(std::optional<std::size_t>& next,
                 std::function<void(const TestResult&)> listener) {
    clients_->tests() = {.next = &next, .on_result = std::move(listener)};
  }
  /// Ends the tests after the present one, as if the scenario's time were over.
  void stop_tests() { state_->stopping = true; }
  /// The names that the history has so far.
  const checkers::Names& names() const { return state_->recorder.history().names; }

 protected:
  explicit KafkaDeployment(std::unique_ptr<RunState> state);
  /// Adds the nodes of the clients. Requires: `servers` have added theirs, and outlive the run.
  void add_clients(Servers& servers);

  RunState& state() const { return *state_; }
  ScenarioClients& clients() { return *clients_; }
  bool is_set_up() const { return is_set_up_; }
  bool has_caught_up() const { return has_caught_up_; }
  /// Returns whether the run is certain to fail, whatever else happens.
  bool has_broken() const;
  /// Runs the world until the clients have ended, the final reads are made and all replicas are in
  /// sync, or until that is overdue.
  void catch_up();
  Evidence evidence() const;
  void conclude(const Evidence& evidence);

  Run& run_;

 private:
  /// Passes the step to the workload that owns its kind.
  void begin(const StepKind& kind, const Spec& arguments, End end) override;
  Time deadline_of_end(Duration bound);
  /// Runs the world, and returns as ScenarioClients::finish() does.
  std::optional<Time> finish_clients(Duration bound);

  const std::unique_ptr<RunState> state_;
  Servers* servers_ = nullptr;
  PropertyMonitor properties_;
  std::optional<ScenarioClients> clients_;
  LivenessFailure not_converged_;  // The reason why the cluster had not converged by the deadline.
  LivenessFailure stall_;          // See Evidence.
  bool were_ready_ = false;
  bool is_set_up_ = false;
  bool is_cut_short_ = false;  // See Evidence.
  bool has_caught_up_ = false;
};

/// Deploys our clients beside brokers that the harness cannot look into. Requires: `servers` have
/// added their nodes to the run.
std::unique_ptr<Deployment> deploy_observed_brokers(Run& run, std::unique_ptr<Servers> servers);

}  // namespace faultline::harness
