// The system of `faultline app`: the programs of the [[program]] tables, beside a cluster
// (model/cluster.h). A scenario without programs is the cluster's alone.
//
// A test is a straight line: prepare.h, plan/, run/, check/, explain/. search/ follows it for all
// runs of `faultline app`. README.md in this folder says what each part may include.
#pragma once

#include "app/model/applications.h"
#include "harness/why/violation.h"

namespace faultline::harness {

class ApplicationSystem : public System,
                          public Targeting,
                          public Hosting,
                          public Shrinking,
                          public Hunting,
                          public Reporting {
 public:
  ApplicationSystem();

  Topology topology(const Scenario& scenario) const override;
  std::unique_ptr<Deployment> deploy(Run& run) const override;
  void check(const Scenario& scenario, Problems& problems) const override;
  void sample(SampledScenario& drawn) const override;
  bool can_reach(const Probe& probe, const Scenario& scenario) const override;
  void copy_unwritten(const Scenario& original, Scenario& copy) const override;
  Result<> prepare(const Scenario& scenario) const override;
  std::vector<Scenario> retargeted(const Scenario& saved) const override;
  std::vector<Scenario> variants_of(const Scenario& profile) const override;
  std::string missing_program(const Scenario& profile) const override;
  std::vector<std::string> settings_in_words(const Scenario& sampled) const override;
  const Explainer* explainer() const override;

  // The cluster has the other tables of a scenario.
  Spec default_spec() const override { return cluster_.default_spec(); }

  std::optional<bool> applies_rule(const Scenario& scenario,
                                   const checkers::Rule& rule) const override {
    return cluster_.applies_rule(scenario, rule);
  }
  std::vector<std::string>* forbidden_rules(Scenario& scenario) const override {
    return cluster_.forbidden_rules(scenario);
  }
  std::vector<const StepKind*> step_kinds() const override { return cluster_.step_kinds(); }
  std::vector<ExternalProgram> external_programs(const Scenario& scenario) const override {
    return cluster_.hosting().external_programs(scenario);
  }
  void record_environment(Scenario& scenario, bool is_from_report) const override {
    cluster_.hosting().record_environment(scenario, is_from_report);
  }
  void borrow_programs(Scenario& scenario, const Scenario& cluster) const override {
    cluster_.hosting().borrow_programs(scenario, cluster);
  }
  Result<std::vector<std::string>> fit_to_cluster(Scenario& scenario,
                                                  const Scenario& cluster) const override {
    return cluster_.hosting().fit_to_cluster(scenario, cluster);
  }
  bool is_forkable(const Scenario& scenario) const override {
    return cluster_.hosting().is_forkable(scenario);
  }
  std::vector<std::string_view> request_names(const Scenario& scenario) const override {
    return cluster_.targeting().request_names(scenario);
  }
  std::string_view request_in(Bytes head) const override {
    return cluster_.targeting().request_in(head);
  }
  Result<std::vector<std::string>> fit_to_real_servers(Scenario& scenario) const override {
    return cluster_.hosting().fit_to_real_servers(scenario);
  }
  std::vector<Division> divisions() const override { return cluster_.shrinking().divisions(); }
  std::vector<std::string> needs(const Scenario& drawn) const override {
    return cluster_.shrinking().needs(drawn);
  }
  bool may_shrink_to(const Scenario& smaller, const Scenario& scenario,
                     std::string_view rule) const override {
    return cluster_.shrinking().may_shrink_to(smaller, scenario, rule);
  }
  void drop_requirements(Scenario& scenario) const override {
    cluster_.shrinking().drop_requirements(scenario);
  }
  void forbid_loss(Scenario& scenario) const override {
    cluster_.shrinking().forbid_loss(scenario);
  }
  bool promises_timing(const Scenario& scenario) const override {
    return cluster_.hunting().promises_timing(scenario);
  }
  std::uint64_t event_cost(const Scenario& scenario) const override {
    return cluster_.hunting().event_cost(scenario);
  }
  void vary_workload(const Scenario& profile, Scenario& sampled,
                     RandomStream& random) const override {
    cluster_.hunting().vary_workload(profile, sampled, random);
  }
  void add_usual_faults(Scenario& scenario) const override {
    cluster_.hunting().add_usual_faults(scenario);
  }
  std::vector<reports::Row> conditions(const Scenario& scenario) const override {
    return cluster_.reporting().conditions(scenario);
  }
  std::vector<reports::Row> setup_rows(const Scenario& drawn) const override {
    return cluster_.reporting().setup_rows(drawn);
  }

 private:
  const System& cluster_ = cluster().system();
};

const ApplicationSystem& application_system();

/// Returns the secrets in the programs' passed variables, and the credentials in the variables that
/// they inherit from this process.
std::vector<Secret> secrets_of(std::span<const Program> programs);

/// Masks the secrets of all programs in the output of this process (campaign/masked_output.h). A
/// value is no secret if the test also has it as a name, such as a user, a topic or a guarantee.
void mask_secrets_of(const Scenario& scenario);

}  // namespace faultline::harness
