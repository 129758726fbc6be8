#include "harness/programs/history/system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "checkers/formats/check_text.h"
#include "checkers/rule_needs.h"
#include "harness/programs/fixed_environment.h"
#include "harness/programs/history/deployment.h"
#include "harness/programs/history/spec.h"
#include "harness/programs/server_programs.h"

namespace faultline::harness {
namespace programs {
namespace {

class ProgramsSystem final : public System, public Hosting, public Shrinking, public Reporting {
 public:
  ProgramsSystem() : System({.name = "programs"}) {}

  Spec default_spec() const override { return Spec(ProgramsSpec()); }
  std::unique_ptr<Deployment> deploy(Run& run) const override { return deploy_programs(run); }
  bool is_forkable(const Scenario&) const override { return false; }

  Result<std::vector<std::string>> fit_to_real_servers(Scenario&) const override {
    return Error(Errc::unsupported, "programs run only in the simulator");
  }

  void record_environment(Scenario& scenario, bool is_from_report) const override {
    for (Program& one : scenario.spec.as<ProgramsSpec>().programs)
      harness::record_environment(one, is_from_report);
  }

  std::vector<ExternalProgram> external_programs(const Scenario& scenario) const override {
    std::vector<ExternalProgram> programs;
    for (const Program& one : programs_spec_of(scenario).programs)
      programs.push_back(external_program(one));
    return programs;
  }

  Topology topology(const Scenario& scenario) const override {
    Topology topology{.servers = {}};
    add_programs(topology, programs_spec_of(scenario).programs);
    for (const Program& one : programs_spec_of(scenario).programs) {
      if (one.role() == Role::server) add_server_program(topology, one, one.nodes());
    }
    return topology;
  }

  std::optional<bool> applies_rule(const Scenario& scenario,
                                   const checkers::Rule& rule) const override {
    const checkers::RuleNeed need = checkers::need_of(rule);
    if (need == checkers::RuleNeed::nothing) return true;
    if (need == checkers::RuleNeed::property) return !scenario.properties.empty();
    return std::ranges::any_of(
        names_in_list(programs_spec_of(scenario).checker),
        [&](const std::string& checker) { return checkers::can_find(checker, rule); });
  }

  void check(const Scenario& scenario, Problems& problems) const override {
    const ProgramsSpec& spec = programs_spec_of(scenario);
    const auto has = [&](Role role) {
      return std::ranges::count(spec.programs, role, &Program::role) > 0;
    };
    problems.nodes_are_unknown = !problems.all_was_read() || !has(Role::server);
    if (!problems.all_was_read()) return;

    if (!has(Role::server) || !has(Role::client))
      problems.add("program",
                   "expected a [[program]] for the servers, and one with role = \"client\"");
    std::vector<std::string_view> known = formats::checker_names();
    known.push_back(checkers::printed_log_checker);
    const NodeNames named = names_in_list(spec.checker);
    const auto is_known = [&](const std::string& name) {
      return std::ranges::count(known, name) > 0;
    };
    if (named.empty() || !std::ranges::all_of(named, is_known))
      problems.add("checker",
                   fmt::format("expected one of {}, or a list of them", fmt::join(known, ", ")));

    check_names(spec.programs, problems);
    for (std::size_t i = 0; i < spec.programs.size(); ++i) {
      const Program& one = spec.programs[i];
      const std::string path = item_path("program", i);
      if (ApplicationKeys(one) != ApplicationKeys() || !one.built_in.empty())
        problems.add(
            path,
            "applications and built-in servers belong in a scenario without system = \"programs\"");
      check_program(one, one.role() == Role::server, template_names(spec.programs, one), path,
                    problems);
      check_environment(one, path, problems);
    }
  }

  std::vector<std::string> needs(const Scenario& sampled) const override {
    std::vector<std::string> parts;
    for (const Program& one : programs_spec_of(sampled).programs)
      parts.push_back(fmt::format("{} {}", one.count, one.name));
    return parts;
  }

  std::vector<std::string> settings_in_words(const Scenario& sampled) const override {
    std::vector<std::string> words = needs(sampled);
    words.push_back("checker=" + programs_spec_of(sampled).checker);
    return words;
  }

  std::vector<reports::Row> conditions(const Scenario& scenario) const override {
    const std::vector<Program>& all = programs_spec_of(scenario).programs;
    const auto server = std::ranges::find(all, Role::server, &Program::role);
    return server == all.end() ? std::vector<reports::Row>() : std::vector{behaviour_row(*server)};
  }
};

}  // namespace
}  // namespace programs

const System& programs_system() {
  static const programs::ProgramsSystem system;
  return system;
}

}  // namespace faultline::harness
