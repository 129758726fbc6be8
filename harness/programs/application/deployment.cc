#include "harness/programs/application/deployment.h"

#include <algorithm>
#include "harness/programs/application/application.h"
#include "harness/programs/application/dependencies/setup.h"
#include "harness/programs/application/findings/diagnosis.h"
#include "harness/programs/application/findings/expected_output.h"
#include "harness/programs/application/system.h"

namespace faultline::harness {
namespace {

class ApplicationsDeployment final : public KafkaDeployment {
 public:
  ApplicationsDeployment(Run& run, const BaselineRun* as_baseline)
      : run_(run),
        as_baseline_(as_baseline),
        cluster_(deploy_brokers(run)),
        health_(run, *cluster_) {
    broker_on = cluster_->broker_on;
    const Result<> added = add_programs();
    if (added) return;

    // The harness expects each node of the topology, although the run will not begin.
    failure_ = added.error();
    for (const Program& program : spec_of(run.scenario).programs) {
      for (const std::string& name : program.nodes()) run.add_node(name, [](Env&) {});
    }
  }

  bool set_up() override {
    if (failure()) return false;
    if (!cluster_->set_up())
      return fail({Errc::invalid_argument,
                   "the brokers did not start, or refused the topics; check the topics' names"});
    if (!await_servers()) return false;

    for (Application& application : applications_) application.prepare();
    return !failure();
  }

  void start_workload() override {
    for (Observation& seen : seen_) seen.began = run_.world.now();
  }

  void stop_workload() override {
    for (Application& application : applications_) application.heal();
  }

  // An application can be done only after the applications that produce its input are done.
  void settle() override {
    health_.note_leaders();
    const auto is_fault_under_way = [this] {
      return std::ranges::any_of(applications_, &Application::is_fault_under_way);
    };
    run_.wait_until([&] { return failure() || !is_fault_under_way(); }, no_deadline);
    if (!await_servers()) return;

    for (Application& application : applications_) application.settle();
  }

  void audit() override {
    run_.events.add_phase(audit_phase, "the program is removed, and its output is read to the end");
    for (Application& application : applications_) application.remove();
    for (Application& application : applications_) application.read_to_end();
    update_excuses();
  }

  void check() override {
    cluster_->report_unexpected_errors();
    if (as_baseline_ != nullptr) {
      as_baseline_->seen = failure() ? Result<Baseline>(*failure()) : seen_;
      return;
    }
    if (failure())
      return run_.report(
          {.anomaly = std::string(program_rules::not_run), .sentence = failure()->detail});

    std::vector<ProgramEvidence> evidence;
    for (const Application& application : applications_) evidence.push_back(application.evidence());
    check_applications(run_, evidence);
  }

  NodeNames resolve(std::string_view role) const override { return cluster_->resolve(role); }

  std::string server_with_id(std::int32_t id) const override {
    const std::string name = dependencies_->server_with_id(id);
    return name.empty() ? cluster_->server_with_id(id) : name;
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    for (Application& application : applications_) {
      if (application.on_fault(fault, node)) return;
    }

    ProgramNode* server = dependencies_->server_on(node);
    if (server == nullptr) return cluster_->on_fault(fault, node);
    if (fault.kind == FaultKind::stop) server->stop(fault.restart_after->low);
  }

  void on_tick() override {
    cluster_->on_tick();
    if (run_.is_over()) health_.note_leaders();

    const bool has_fault = !run_.faults_in_force().empty() ||
                           std::ranges::any_of(applications_, &Application::delays_message);
    const bool can_serve = !has_fault && dependencies_->are_ready() && health_.can_serve();
    for (Application& application : applications_) application.tick(can_serve);
  }

  void report_unexpected_errors() override { cluster_->report_unexpected_errors(); }
  std::vector<std::uint64_t> abstract_states() const override {
    return cluster_->abstract_states();
  }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows = cluster_->status();
    std::size_t records = 0;
    for (const Observation& seen : seen_) {
      records += seen.output.size();
      for (const ProgramStart& start : seen.starts) {
        std::erase_if(rows, [&](const reports::Row& row) { return row.label == start.node; });
        rows.push_back(
            {start.node, start.last_lines.empty() ? "has started" : start.last_lines.back()});
      }
    }
    rows.push_back({"output", std::to_string(records) + " records"});
    return rows;
  }

 private:
  /// Adds no nodes if it fails.
  Result<> add_programs() {
    ScenarioInput input = TRY(input_of(run_.scenario));
    if (as_baseline_ != nullptr) {
      baseline_ = as_baseline_->earlier;
    } else {
      const Result<Baseline>& baseline = baseline_of(run_.scenario);
      if (!baseline) return baseline.error();
      baseline_ = &*baseline;
    }
    const Result<ServerData>& data = data_after_setup(run_.scenario);
    if (!data) return data.error();

    dependencies_.emplace(run_, *data);
    context_.emplace(ApplicationContext{.run = run_,
                                        .dependencies = *dependencies_,
                                        .health = health_,
                                        .all = applications_,
                                        .is_baseline = as_baseline_ != nullptr,
                                        .has_failed = [this] { return failure().has_value(); },
                                        .update_excuses = [this] { update_excuses(); }});

    for (const Program* program : applications_of(run_.scenario)) {
      const std::size_t index = seen_.size();
      const Observation* baseline = baseline_ != nullptr ? &(*baseline_)[index] : nullptr;
      Observation& seen = seen_.emplace_back(
          baseline != nullptr ? baseline->identity : *Identity::of(*program, input.ids));
      applications_.emplace_back(*context_, *program, std::move(input.of_application[index]), seen,
                                 baseline);
    }
    return {};
  }

  bool fail(Error error) {
    failure_ = std::move(error);
    return false;
  }

  bool await_servers() {
    const Result<> ready = dependencies_->await_ready();
    return ready || fail(ready.error());
  }

  std::optional<Error> failure() const {
    for (const Application& application : applications_) {
      if (std::optional<Error> error = application.failure()) return error;
    }
    return failure_;
  }

  /// Recomputes which missing records are excused. Does nothing unless an output has changed or a
  /// request was confirmed.
  void update_excuses() {
    if (as_baseline_ != nullptr) return;

    std::vector<ComparedRuns> compared;
    std::vector<std::size_t> state{context_->unconfirmed.size()};
    for (const Observation& seen : seen_) {
      compared.push_back({seen, (*baseline_)[compared.size()]});
      state.insert(state.end(), {seen.output.size(), seen.output_revision});
    }
    if (std::exchange(state_of_excuses_, state) == state) return;

    // A dead letter excuses missing output only in the application that wrote it and in
    // applications downstream of it.
    const std::set<std::size_t> unconfirmed =
        without_those_written(context_->unconfirmed, compared);
    const std::vector<const Program*> programs = applications_of(run_.scenario);
    std::vector<std::set<std::size_t>> upstream(programs.size());
    for (std::size_t index = 0; index < programs.size(); ++index) {
      upstream[index] = {index};
      for (std::size_t earlier = 0; earlier < index; ++earlier) {
        const bool follows =
            programs[index]->reads.empty() || reads_output_of(*programs[index], *programs[earlier]);
        if (follows) upstream[index].insert(upstream[earlier].begin(), upstream[earlier].end());
      }

      std::vector<ComparedRuns> upstream_runs;
      for (const std::size_t one : upstream[index]) upstream_runs.push_back(compared[one]);
      seen_[index].excuses = excuses_in(upstream_runs, unconfirmed);
    }
  }

  // These members never change.
  Run& run_;
  const BaselineRun* const as_baseline_;
  const std::unique_ptr<KafkaDeployment> cluster_;
  const Baseline* baseline_ = nullptr;  // The first run without faults has none.

  // These members change, and exist only in memory.
  ClusterHealth health_;
  std::optional<Error> failure_;
  std::optional<Dependencies> dependencies_;
  std::optional<ApplicationContext> context_;
  Baseline seen_;
  std::list<Application> applications_;
  std::vector<std::size_t> state_of_excuses_;
};

}  // namespace

std::unique_ptr<Deployment> deploy_applications(Run& run, const BaselineRun* as_baseline) {
  return std::make_unique<ApplicationsDeployment>(run, as_baseline);
}

}  // namespace faultline::harness
