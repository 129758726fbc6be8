#include "harness/system.h"

#include <algorithm>

#include "harness/faults/fault_reach.h"
#include "harness/run/run.h"

namespace faultline::harness {
namespace {

void add_settings_in_words(const Node& table, std::vector<std::string>& words) {
  for (const Node::Entry& entry : table.entries) {
    if (entry.value.kind == Node::Kind::table) add_settings_in_words(entry.value, words);
    if (!has_tables(entry.value)) words.push_back(entry.key + "=" + plain_text(entry.value));
  }
}

}  // namespace

std::vector<std::uint64_t> Deployment::abstract_states() const {
  std::uint64_t state = 0;
  for (const reports::Row& row : status()) state = hash_text(row.text, state);
  return {state};
}

const Bug* Catalog::find_bug(std::string_view wanted) const {
  return faultline::find_bug(bugs, wanted);
}
const Probe* Catalog::find_probe(std::string_view wanted) const {
  return faultline::find_probe(probes, wanted);
}

System::System(Catalog catalog) : catalog_(std::move(catalog)) {
  checkers::register_rules(catalog_.rules);
}

void System::add_usual_faults(Scenario& scenario) const {
  using enum FaultKind;
  const Topology topology = topology_of(scenario);
  scenario.chaos = {.from = scenario.duration / 10};
  for (const FaultKind kind : {power_loss, kill, pause, partition, one_way_partition, clog, reset,
                               slow_network, slow_disk}) {
    FaultFamily family;
    family.every = std::max<Duration>(scenario.duration / 2, 1ms);
    if (!miss_of(*this, topology, kind, family))
      scenario.chaos.families.emplace(info_of(kind).name, family);
  }
}

std::vector<std::string> System::settings_in_words(const Scenario& sampled) const {
  Spec stated = sampled.spec;
  Spec standard = default_spec();
  Fields fields;
  Fields defaults;
  stated.add_to(fields);
  standard.add_to(defaults);
  std::vector<std::string> words;
  add_settings_in_words(fields.write(defaults), words);
  return words;
}

RunResult System::run(const SampledScenario& sampled, const RunOptions& options) const {
  sim::World world(world_options_of(sampled, options));
  Run run(world, sampled, options);
  const std::unique_ptr<Deployment> deployment = deploy(run);
  if (run.begin(*deployment)) {
    run.work();
    run.settle();
  }

  run.measure();
  deployment->check();
  RunResult result = run.conclude();

  // The processes use the deployment, so they are killed before it is destroyed.
  for (std::size_t i = 0; i < world.node_count(); ++i) {
    const sim::NodeId node(static_cast<sim::NodeId::rep>(i));
    if (world.is_running(node)) world.kill(node);
  }
  return result;
}

bool starts_same_programs(const Scenario& one, const Scenario& other) {
  return one.system->external_programs(one) == other.system->external_programs(other);
}

}  // namespace faultline::harness
