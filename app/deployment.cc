#include "app/deployment.h"

#include <algorithm>
#include "app/explain/diagnosis.h"
#include "app/explain/rules.h"
#include "app/explain/status.h"
#include "app/model/applications.h"
#include "app/queues/queue_broker.h"
#include "app/system.h"

namespace faultline::harness {
namespace {

// The cluster comes first, because the others add their ClientFacts to its own.
std::vector<std::unique_ptr<MessageBroker>> brokers_of(Run& run, Deployment* servers,
                                                       Dependencies& dependencies) {
  std::vector<std::unique_ptr<MessageBroker>> brokers = queue_brokers(run, dependencies);
  if (servers != nullptr) brokers.insert(brokers.begin(), cluster().broker(run, *servers));
  return brokers;
}

RunSetting for_scenario(RunSetting setting, const Scenario& scenario) {
  const std::vector<const Program*> programs = applications_of(scenario);
  for (std::size_t index = 0; index < programs.size(); ++index) {
    Expectation& expectation = setting.expectations.at(index);
    expectation.program = *programs[index];
    expectation.limits.stall = std::max(expectation.limits.stall, scenario.liveness_bound);
  }
  return setting;
}

/// Returns whether the fault does nothing until the program sends a request or looks a name up.
bool needs_request(FaultKind kind) {
  return is_of_program(kind) && !changes_input(kind) && kind != FaultKind::add_instance;
}

class ApplicationsDeployment final : public Deployment {
 public:
  /// Without a setting, `refusal` says why there is none.
  ApplicationsDeployment(Run& run, std::optional<RunSetting> setting, std::string refusal,
                         OnRunEnd on_end)
      : run_(run),
        cluster_(has_brokers(run.scenario) ? cluster().system().deploy(run) : nullptr),
        on_end_(std::move(on_end)),
        refusal_(std::move(refusal)) {
    if (setting) {
      on_status_ = setting->on_status;
      applications_.emplace(run, for_scenario(*std::move(setting), run.scenario),
                            [&](Dependencies& dependencies) {
                              return brokers_of(run, cluster_.get(), dependencies);
                            });
      return;
    }

    // The harness expects each node of the topology, although the run will not begin.
    for (const Program& program : programs_of(run.scenario)) {
      for (const std::string& name : program.nodes()) run.add_node(name, [](Env&) {});
    }
  }

  bool set_up() override {
    if (!applications_ || applications_->failure()) return false;
    if (on_status_) on_status_("starting the servers");
    if (cluster_ == nullptr || cluster_->set_up()) return applications_->set_up();
    refusal_ = "the brokers did not start, or refused the topics; check the topics' names";
    return false;
  }

  void start_workload() override { applications_->start_workload(); }
  bool drive_workload() override { return applications_->drive_workload(); }
  StepPerformer* step_performer() override {
    return cluster_ != nullptr ? cluster_->step_performer() : nullptr;
  }
  void stop_workload() override { applications_->stop_workload(); }
  void settle() override { applications_->settle(); }
  void audit() override { applications_->audit(); }

  void check() override {
    if (cluster_ != nullptr) cluster().report_errors(*cluster_);

    RunEnd end{applications_ ? applications_->traces() : std::vector<TracedApp>(),
               applications_ ? applications_->failure() : std::nullopt};
    if (!end.failure && !refusal_.empty())
      end.failure = {RunFailure::Cause::application, {Errc::invalid_argument, refusal_}};
    for (const TracedApp& one : end.applications) {
      for (const std::string& id : one.trace.idle_faults)
        std::erase(run_.result.effective_faults, id);
    }
    for (const FaultSpec& fault : run_.scenario.faults) {
      if (applications_ && needs_request(fault.kind) &&
          !applications_->interception().has_hit(fault))
        std::erase(run_.result.effective_faults, fault.id);
    }
    on_end_(run_, end);
  }

  NodeNames resolve(std::string_view role) const override {
    return cluster_ != nullptr ? cluster_->resolve(role) : NodeNames();
  }

  std::string server_with_id(std::int32_t id) const override {
    const std::string name = applications_->server_with_id(id);
    return name.empty() && cluster_ != nullptr ? cluster_->server_with_id(id) : name;
  }

  std::string request_at(const Probe& probe) const override {
    const Reached* reached = applications_->last_reached(probe.name);
    return reached != nullptr ? reached->context.row : "";
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    if (!applications_->on_fault(fault, node) && cluster_ != nullptr)
      cluster_->on_fault(fault, node);
  }

  void on_tick() override {
    if (cluster_ != nullptr) cluster_->on_tick();
    applications_->on_tick();
    if (!on_status_ || ticks_++ % ticks_per_status != 0) return;

    // The applications end in their order, so the status is that of the first one that has not.
    for (const auto& [trace, expectation] : applications_->traces()) {
      if (trace.ended == Time{})
        return on_status_(status_of(run_, trace, expectation,
                                    run_.is_over() ? applications_->awaited() : std::nullopt));
    }
  }

  Deployment& of_servers() override { return cluster_ != nullptr ? *cluster_ : *this; }

  std::vector<std::uint64_t> abstract_states() const override {
    return cluster_ != nullptr ? cluster_->abstract_states() : std::vector<std::uint64_t>();
  }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows;
    if (cluster_ != nullptr) rows = cluster_->status();
    if (!applications_) return rows;

    std::size_t records = 0;
    for (const auto& [seen, expectation] : applications_->traces()) {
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
  static constexpr std::uint64_t ticks_per_status = 10;

  Run& run_;
  const std::unique_ptr<Deployment> cluster_;  // Null in a test without brokers.
  const OnRunEnd on_end_;
  std::string refusal_;
  OnStatus on_status_;
  std::uint64_t ticks_ = 0;
  std::optional<Applications> applications_;
};

/// A system whose one run has the given setting.
class SystemOfOneRun final : public ApplicationSystem {
 public:
  SystemOfOneRun(const RunSetting& setting, const OnRunEnd& on_end)
      : setting_(setting), on_end_(on_end) {}

  std::unique_ptr<Deployment> deploy(Run& run) const override {
    return deploy_applications(run, setting_, on_end_);
  }

 private:
  const RunSetting& setting_;
  const OnRunEnd& on_end_;
};

}  // namespace

std::unique_ptr<Deployment> deploy_applications(Run& run, RunSetting setting, OnRunEnd on_end) {
  return std::make_unique<ApplicationsDeployment>(run, std::move(setting), "", std::move(on_end));
}

std::unique_ptr<Deployment> deploy_without_applications(Run& run, std::string reason) {
  return std::make_unique<ApplicationsDeployment>(run, std::nullopt, std::move(reason), report_run);
}

RunResult run_applications(const SampledScenario& sampled, const RunSetting& setting,
                           const RunOptions& options, const OnRunEnd& on_end) {
  return SystemOfOneRun(setting, on_end).run(sampled, options);
}

AppRunResult report_run(Run& run, const RunEnd& end) {
  if (!end.failure) return report_verdicts(run, end.applications);

  const std::string& reason = end.failure->error.detail;
  run.report({.anomaly = std::string(program_rules::not_run), .sentence = reason});
  if (end.failure->cause == RunFailure::Cause::dependency)
    return {.outcome = AppOutcome::inconclusive,
            .doubts = {"a dependency did not start again: " + reason}};
  return {.outcome = AppOutcome::inconclusive,
          .findings = {{std::string(program_rules::not_run), reason}}};
}

}  // namespace faultline::harness
