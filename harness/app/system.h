// Extends the system "kafka" for scenarios that have an application in a [[program]] table.
//
// A test is a straight line: prepare.h, plan/, run/, check/, explain/. search.h follows it for all
// runs of `faultline app`. README.md in this folder says what each part may include.
#pragma once

#include "harness/app/records/applications.h"
#include "harness/systems/kafka/system.h"
#include "harness/why/violation.h"

namespace faultline::harness {

class ApplicationSystem : public KafkaSystem {
 public:
  ApplicationSystem();

  Topology topology(const Scenario& scenario) const override;
  std::unique_ptr<Deployment> deploy(Run& run) const override;
  bool can_reach(const Probe& probe, const Scenario& scenario) const override;
  void copy_unwritten(const Scenario& original, Scenario& copy) const override;
  Result<> prepare(const Scenario& scenario) const override;
  std::vector<Scenario> retargeted(const Scenario& saved) const override;
  std::vector<Scenario> variants_of(const Scenario& profile) const override;
  std::string missing_program(const Scenario& profile) const override;
  std::vector<std::string> settings_in_words(const Scenario& sampled) const override;
  const Explainer* explainer() const override;

 private:
  void check_programs(const Scenario& scenario, Problems& problems) const override;
};

const ApplicationSystem& application_system();

/// Masks the secrets of all programs in the output of this process (campaign/masked_output.h). A
/// value is no secret if the test also has it as a name, such as a user, a topic or a guarantee.
void mask_secrets_of(const Scenario& scenario);

}  // namespace faultline::harness
