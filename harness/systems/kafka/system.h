// Any broker that speaks Kafka's protocol as a system under test, with producers, consumers,
// groups, pipelines and admins as its workload. The brokers are the program of [cluster.program].
//
// Nothing in this folder can include the insides of our own broker. harness/systems/broker adds
// that broker, and what only its memory can tell.
#pragma once

#include "harness/system.h"

namespace faultline::harness {

class KafkaSystem : public System,
                    public Targeting,
                    public Hosting,
                    public Shrinking,
                    public Hunting,
                    public Reporting {
 public:
  explicit KafkaSystem(Catalog catalog) : System(std::move(catalog)) {}

  Topology topology(const Scenario& scenario) const override;
  std::unique_ptr<Deployment> deploy(Run& run) const override;

  Spec default_spec() const override;
  void check(const Scenario& scenario, Problems& problems) const override;
  std::optional<bool> applies_rule(const Scenario& scenario,
                                   const checkers::Rule& rule) const override;
  std::vector<std::string>* forbidden_rules(Scenario& scenario) const override;
  std::vector<const StepKind*> step_kinds() const override;

  void sample(SampledScenario& sampled) const override;

  bool can_reach(const Probe& probe, const Scenario& scenario) const override;
  std::vector<ExternalProgram> external_programs(const Scenario& scenario) const override;
  void record_environment(Scenario& scenario, bool is_from_report) const override;
  void borrow_programs(Scenario& scenario, const Scenario& cluster) const override;
  Result<std::vector<std::string>> fit_to_cluster(Scenario& scenario,
                                                  const Scenario& cluster) const override;
  bool is_forkable(const Scenario& scenario) const override;

  std::vector<Division> divisions() const override;
  std::vector<std::string> needs(const Scenario& scenario) const override;
  bool may_shrink_to(const Scenario& smaller, const Scenario& scenario,
                     std::string_view rule) const override;
  void drop_requirements(Scenario& scenario) const override;
  void forbid_loss(Scenario& scenario) const override;

  bool promises_timing(const Scenario& scenario) const override;
  std::uint64_t event_cost(const Scenario& scenario) const override;
  void vary_workload(const Scenario& profile, Scenario& sampled,
                     RandomStream& random) const override;
  void add_usual_faults(Scenario& scenario) const override;

  std::vector<std::string> settings_in_words(const Scenario& sampled) const override;
  std::vector<std::string_view> request_names(const Scenario& scenario) const override;
  std::string_view request_in(Bytes head) const override;
  std::vector<reports::Row> conditions(const Scenario& scenario) const override;
  std::vector<reports::Row> setup_rows(const Scenario& sampled) const override;

  /// Checks the settings of the servers against each other, as they will have them. Only its own
  /// start can check those of a program. Errors: a message for the user.
  virtual Result<> check_server_settings(const Scenario& /*scenario*/) const { return {}; }
};

/// Removes what promises_timing() looks for.
void drop_bounds_on_times(Scenario& scenario);

}  // namespace faultline::harness
