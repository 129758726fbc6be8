#include "harness/systems/programs/system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "checkers/formats/judge_text.h"
#include "harness/programs/server_programs.h"
#include "harness/systems/programs/deployment.h"
#include "harness/systems/programs/spec.h"

namespace faultline::harness {
namespace programs {
namespace {

bool is_host_name(const std::string& name) {
  return !name.empty() && name.size() < 50 &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
}

class ProgramsSystem final : public System {
 public:
  ProgramsSystem() : System({.name = "programs"}) {}

  Spec default_spec() const override { return Spec(ProgramsSpec()); }
  std::unique_ptr<Deployment> deploy(Run& run) const override { return deploy_programs(run); }
  bool is_forkable(const Scenario&) const override { return false; }

  std::vector<ExternalProgram> external_programs(const Scenario& scenario) const override {
    std::vector<ExternalProgram> programs;
    for (const NamedProgram& one : spec_of(scenario).programs) programs.push_back(external_program(one.program));
    return programs;
  }

  Topology topology(const Scenario& scenario) const override {
    Topology topology{.servers = {}, .own_faults = {FaultKind::stop}};
    for (const NamedProgram& one : spec_of(scenario).programs) {
      if (one.role == Role::final) continue;
      const NodeNames nodes = one.nodes();
      NodeNames& of_role = one.role == Role::server ? topology.servers : topology.clients;
      of_role.insert(of_role.end(), nodes.begin(), nodes.end());
      topology.sets.insert(topology.sets.end(), {{one.name, nodes}, {"all " + one.name, nodes, true}});
    }
    topology.programs = topology.clients;
    return topology;
  }

  void check(const Scenario& scenario, Problems& problems) const override {
    const ProgramsSpec& spec = spec_of(scenario);
    const auto has = [&](Role role) { return std::ranges::count(spec.programs, role, &NamedProgram::role) > 0; };
    problems.nodes_are_unknown = !problems.all_was_read() || !has(Role::server);
    if (!problems.all_was_read()) return;
    if (!has(Role::server) || !has(Role::client))
      problems.add("program", "expected a [[program]] for the servers, and one with role = \"client\"");
    const std::vector<std::string_view> checkers = formats::checker_names();
    if (std::ranges::count(checkers, spec.checker) == 0)
      problems.add("checker", fmt::format("expected one of {}", fmt::join(checkers, ", ")));
    std::set<std::string> names{"peers", "servers", "clients"};
    for (std::size_t i = 0; i < spec.programs.size(); ++i) {
      const NamedProgram& one = spec.programs[i];
      const std::string path = item_path("program", i);
      if (!is_host_name(one.name) || !names.insert(one.name).second)
        problems.add(path + ".name", "it is taken, or is no host name of small letters, digits and '-'");
      check_program(one.program, one.role == Role::server, template_names(spec, one), path, problems);
    }
  }

  std::vector<std::string> needs(const Scenario& drawn) const override {
    std::vector<std::string> parts;
    for (const NamedProgram& one : spec_of(drawn).programs) parts.push_back(fmt::format("{} {}", one.count, one.name));
    return parts;
  }

  std::vector<std::string> settings_in_words(const Scenario& drawn) const override {
    std::vector<std::string> words = needs(drawn);
    words.push_back("checker=" + spec_of(drawn).checker);
    return words;
  }

  std::vector<reports::Row> conditions(const Scenario& scenario) const override {
    const std::vector<NamedProgram>& all = spec_of(scenario).programs;
    const auto server = std::ranges::find(all, Role::server, &NamedProgram::role);
    return server == all.end() ? std::vector<reports::Row>() : std::vector{behaviour_row(server->program)};
  }
};

}  // namespace
}  // namespace programs

const System& programs_system() {
  static const programs::ProgramsSystem system;
  return system;
}

}  // namespace faultline::harness
