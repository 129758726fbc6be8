// Extends the system "kafka" for scenarios that have an application in a [[program]] table.
//
//   deployment.cc    the phases of such a run
//   application.h    one application in it, with its instances, its input and its output
//   baseline.h       the runs without faults
//   progress.h       how far an application has come; completion.h decides when it is done
//   surroundings/    the servers beside it, their addresses, and their set-up
//   protocols/       its requests to those servers, and the faults that hit one request
//   records/         its input and its output, and which record is which
//   findings/        the verdict, the warnings, and the remedies
//   plan/            the runs of `faultline app`
//   kafka/           its requests to the brokers, their faults, and the explanations that rest on
//                    them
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
/// An application without `reads` also has input if it follows an application with input, as the
/// relay of an outbox does.
bool has_input(const Scenario& scenario, const Program& application);
/// The input can contain transactions and gaps if there is a single application and it reads only
/// topics.
bool takes_irregular_input(const Scenario& scenario);
/// Returns the environment variables that are passed to any application.
PassedEnvironment secrets_of(const Scenario& scenario);

/// The starts and ends of an application, and the lines that it prints, are events about this
/// subject.
inline Subject about_program() { return {"program", std::string()}; }

}  // namespace faultline::harness
