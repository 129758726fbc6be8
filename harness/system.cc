#include "harness/system.h"

#include <algorithm>

#include "base/shell_quote.h"
#include "harness/faults/fault_reach.h"
#include "harness/run/run.h"
#include "harness/steps/step_runner.h"

namespace faultline::harness {
namespace {

void add_settings_in_words(const Node& table, std::vector<std::string>& words) {
  for (const Node::Entry& entry : table.entries) {
    if (entry.value.kind == Node::Kind::table) add_settings_in_words(entry.value, words);
    if (!has_tables(entry.value)) words.push_back(entry.key + "=" + plain_text(entry.value));
  }
}

template <class Interface>
const Interface& own_or_default(const System& system) {
  static const Interface defaults;
  const auto* const own = dynamic_cast<const Interface*>(&system);
  return own != nullptr ? *own : defaults;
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

const Targeting& System::targeting() const { return own_or_default<Targeting>(*this); }
const Hosting& System::hosting() const { return own_or_default<Hosting>(*this); }
const Shrinking& System::shrinking() const { return own_or_default<Shrinking>(*this); }
const Hunting& System::hunting() const { return own_or_default<Hunting>(*this); }
const Reporting& System::reporting() const { return own_or_default<Reporting>(*this); }

void Hunting::add_usual_faults(Scenario& scenario) const {
  using enum FaultKind;
  const Topology topology = topology_of(scenario);
  scenario.chaos = {.from = scenario.duration / 10};
  for (const FaultKind kind : {power_loss, kill, pause, partition, one_way_partition, clog, reset,
                               slow_network, slow_disk}) {
    FaultFamily family;
    family.every = std::max<Duration>(scenario.duration / 2, 1ms);
    if (!miss_of(*scenario.system, topology, kind, family))
      scenario.chaos.families.emplace(info_of(kind).name, family);
  }
}

std::vector<std::string> Reporting::settings_in_words(const Scenario& sampled) const {
  Spec stated = sampled.spec;
  Spec standard = sampled.system->default_spec();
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
  std::optional<StepRunner> steps;
  if (!sampled.scenario.steps.empty()) steps.emplace(sampled, options);
  Run run(world, steps ? steps->sampled() : sampled, options);
  const std::unique_ptr<Deployment> deployment = options.deploy ? options.deploy(run) : deploy(run);
  const bool is_ready = run.begin(*deployment);
  if (is_ready) steps ? steps->work(run, *deployment) : run.work();

  RunResult result;
  if (steps && steps->is_discarded()) {
    result = std::move(run.result);
  } else {
    if (is_ready) run.settle();
    run.measure();
    deployment->check();
    if (steps && is_ready) steps->check();
    result = run.conclude();
  }

  // The processes use the deployment, so they are killed before it is destroyed.
  for (std::size_t i = 0; i < world.node_count(); ++i) {
    const sim::NodeId node(static_cast<sim::NodeId::rep>(i));
    if (world.is_running(node)) world.kill(node);
  }
  return result;
}

Result<std::vector<std::string>> Hosting::fit_to_real_servers(Scenario& scenario) const {
  scenario.real->runs_nodes = true;
  return std::vector<std::string>();
}

std::vector<reports::Row> Reporting::conditions(const Scenario& scenario) const {
  if (!scenario.real) return {};
  return real_conditions(scenario, "checks that read the memory of a server");
}

std::vector<reports::Row> real_conditions(const Scenario& scenario, const std::string& unchecked) {
  std::vector<reports::Row> rows{
      {"real run", "real processes, sockets, files and time, so this run does not replay", true},
      {"not checked", unchecked + " (simulator only)", true}};
  if (!scenario.real->server.empty()) rows.push_back({"servers", scenario.real->server, true});
  if (!scenario.real->left_out.empty())
    rows.push_back(reports::list_row("left out", scenario.real->left_out));
  return rows;
}

void resolve_paths(Scenario& scenario, const std::string& folder) {
  for (Property& property : scenario.properties) {
    if (property.command.words.empty() || property.directory.starts_with('/')) continue;
    property.directory = property.directory.empty() ? folder : folder + "/" + property.directory;
  }
}

ExternalProgram property_program(const std::vector<std::string>& words,
                                 const std::string& directory) {
  std::string text;
  for (const std::string& word : words) text += shell_quote(word) + " ";
  return {.description = text + "\nin " + directory +
                         ", as the check of a property, with your files and your network",
          .needs = {"the program " + text + "for a property"}};
}

std::vector<ExternalProgram> external_programs_of(const Scenario& scenario) {
  std::vector<ExternalProgram> programs = scenario.system->hosting().external_programs(scenario);
  for (const Property& property : scenario.properties) {
    if (!property.command.words.empty())
      programs.push_back(property_program(property.command.words, property.directory));
  }
  return programs;
}

bool starts_same_programs(const Scenario& one, const Scenario& other) {
  return external_programs_of(one) == external_programs_of(other);
}

}  // namespace faultline::harness
