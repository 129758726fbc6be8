#include "harness/systems/kafka/cluster/capabilities.h"

#include <algorithm>

#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

bool has(const Scenario& scenario, Capability capability) {
  if (scenario.real) return false;
  return capability == Capability::simulation || !has_program_brokers(scenario);
}

bool is_sampled(const Property& property) { return is_sampled_in_cluster(property.measure); }

template <std::int64_t Checks::* minimum>
void drop_minimum(Scenario& scenario) {
  spec_of(scenario).checks.*minimum = 0;
}

}  // namespace

std::string Lack::text() const {
  switch (capability) {
    case Capability::known_bugs:
      return "this needs the known bugs, which only Faultline's simulated broker has";
    case Capability::memory:
      return "this needs a view of the brokers' memory, which only Faultline's simulated broker "
             "gives";
    case Capability::credentials:
      return "this needs certificates and users, which the harness sets up only in Faultline's "
             "simulated broker";
    case Capability::late_start:
      return "this needs a broker that starts later than the others, which the harness arranges "
             "only for Faultline's simulated broker";
    case Capability::simulation: break;
  }
  return "this works only in the simulator";
}

std::vector<Lack> lacks_of(const Scenario& scenario) {
  using enum Capability;
  const KafkaSpec& spec = spec_of(scenario);
  std::vector<Lack> lacks;
  const auto need = [&](bool is_used, const char* path, Capability capability,
                        void (*leave_out)(Scenario&) = nullptr) {
    if (is_used && !has(scenario, capability)) lacks.push_back({path, capability, leave_out});
  };

  need(!scenario.bugs.empty(), "bug", known_bugs);
  need(spec.cluster.secure, "cluster.secure", credentials);
  need(spec.cluster.first_brokers > 0, "cluster.first_brokers", late_start);
  need(has_applications(scenario), "program", simulation);
  need(has_program_brokers(scenario), "cluster.program", simulation);
  need(is_like_kafka(scenario), "like", simulation);
  need(!spec.cluster.first_config.empty(), "cluster.first_config", simulation);
  need(any_admin_does(scenario, AdminAction::change_voters), "the action change_voters",
       simulation);
  need(spec.cluster.directories.high > 1, "cluster.directories", simulation,
       [](Scenario& one) { spec_of(one).cluster.directories = Cluster().directories; });

  need(spec.spare_last_copy, "disk.spare_last_copy", memory,
       [](Scenario& one) { spec_of(one).spare_last_copy = false; });
  need(spec.liveness.core != CoreKind::all, "liveness.core", memory, [](Scenario& one) {
    spec_of(one).liveness.core = CoreKind::all;
    spec_of(one).liveness.min_demanded = 0;
  });
  need(std::ranges::any_of(scenario.properties, is_sampled), "property", memory,
       [](Scenario& one) { std::erase_if(one.properties, is_sampled); });
  const Checks& checks = spec.checks;
  need(checks.min_deletions > 0, "checks.min_deletions", memory,
       drop_minimum<&Checks::min_deletions>);
  need(checks.min_started_over > 0, "checks.min_started_over", memory,
       drop_minimum<&Checks::min_started_over>);
  need(checks.min_compactions > 0, "checks.min_compactions", memory,
       drop_minimum<&Checks::min_compactions>);
  need(checks.min_disks_freed > 0, "checks.min_disks_freed", memory,
       drop_minimum<&Checks::min_disks_freed>);
  return lacks;
}

Result<std::vector<std::string>> leave_out_lacks(Scenario& scenario) {
  std::vector<std::string> left_out;
  for (const Lack& lack : lacks_of(scenario)) {
    if (lack.leave_out == nullptr) return Error(Errc::unsupported, lack.path + ": " + lack.text());
    lack.leave_out(scenario);
    left_out.push_back(lack.path);
  }
  return left_out;
}

}  // namespace faultline::harness
