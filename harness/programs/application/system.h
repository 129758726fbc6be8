// Extends the system "kafka" for scenarios that have an application in a [[program]] table.
//
// - deployment.cc: the phases of a run.
// - application.h: one application, with its instances, input and output.
// - baseline.h: the fault-free runs.
// - progress.h and completion.h: how far an application has got, and when it is done.
// - dependencies/: the supporting servers, their addresses and their set-up.
// - protocols/: requests to the supporting servers, and faults on individual requests.
// - records/: input, output and record identity.
// - findings/: the verdict, warnings and fixes.
// - plan/: the runs of `faultline app`.
// - kafka/: requests to the brokers, faults on those requests, and the related explanations.
#pragma once

#include "harness/programs/passed_environment.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/system.h"
#include "harness/why/violation.h"

namespace faultline::harness {

class ApplicationSystem : public KafkaSystem {
 public:
  ApplicationSystem();

  Topology topology(const Scenario& scenario) const override;
  std::unique_ptr<Deployment> deploy(Run& run) const override;
  bool can_reach(const Probe& probe, const Scenario& scenario) const override;
  Result<> prepare(const Scenario& scenario) const override;
  std::vector<Scenario> variants_of(const Scenario& profile) const override;
  std::string missing_program(const Scenario& profile) const override;
  std::vector<std::string> settings_in_words(const Scenario& sampled) const override;
  const Explainer* explainer() const override;

 private:
  void check_programs(const Scenario& scenario, Problems& problems) const override;
};

const ApplicationSystem& application_system();

inline bool has_programs(const Scenario& scenario) { return !spec_of(scenario).programs.empty(); }
bool reads_output_of(const Program& reader, const Program& writer);
/// Returns: the programs that are clients. Each comes after the programs whose output it reads.
std::vector<const Program*> applications_of(const Scenario& scenario);
inline bool has_servers(const Scenario& scenario) {
  return applications_of(scenario).size() < spec_of(scenario).programs.size();
}
/// Returns the program with this name, or nullptr if there is none.
const Program* program_named(const Scenario& scenario, std::string_view name);
/// Returns whether the application has input. Even without `reads`, it does if it is downstream of
/// an application with input. An outbox relay is an example.
bool has_input(const Scenario& scenario, const Program& application);
/// The input can contain transactions and gaps if there is a single application and it reads only
/// topics.
bool takes_irregular_input(const Scenario& scenario);
/// Returns the environment variables that are passed to any application.
PassedEnvironment secrets_of(const Scenario& scenario);

/// The subject of the events that record an application's starts, exits and output lines.
inline Subject about_program() { return {"program", std::string()}; }

}  // namespace faultline::harness
