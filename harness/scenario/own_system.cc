#include "harness/scenario/own_system.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>

#include "harness/faults/targets.h"
#include "harness/scenario/fields.h"

namespace faultline::harness {
namespace {

constexpr auto keys_of_any_system = std::to_array<std::string_view>(
    {"name", "duration", "system", "network", "disk", "chaos", "fault", "swarm", "buggify", "random_schedule"});

struct OwnSystemCheck {
  template <class T>
  void operator()(std::string_view key, T Scenario::* member, const Limits& = {}) {
    if (std::ranges::count(keys_of_any_system, key) == 0 && scenario.*member != blank.*member) refuse(std::string(key));
  }

  void check(const std::string& path, std::optional<FaultKind> kind, const FaultParameters& fault) {
    if (kind == FaultKind::stop || kind == FaultKind::rename_host) refuse(path + ".kind");
    if (!fault.when.empty()) refuse(path + ".when");
    const std::optional<Target> target = parse_target(fault.node);
    if (fault.node == "controllers" || (target && target->kind != Target::Kind::all_servers)) refuse(path + ".node");
    if (fault.peer == "controllers" || fault.peer == "all voters") refuse(path + ".peer");
  }

  void refuse(std::string path) { problems.push_back({{}, std::move(path), "it takes brokers, and does not go with [system]"}); }

  const Scenario& scenario;
  const Scenario blank{};
  std::vector<Problem> problems{};
};

}  // namespace

std::vector<Problem> own_system_problems(const Scenario& scenario) {
  const OwnSystem& system = scenario.system;
  if (system == OwnSystem{}) return {};
  if (system.servers.empty()) return {{{}, "system.servers", "expected at least one name"}};
  OwnSystemCheck check{scenario};
  describe(check, std::type_identity<Scenario>{});
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    check.check("fault[" + std::to_string(i) + "]", scenario.faults[i].kind, scenario.faults[i]);
  for (const auto& [name, family] : scenario.chaos.families)
    check.check("chaos." + quote_key(name), family_kind(name, family), family);
  std::set<std::string> taken{"", "servers", "clients", "brokers", "controllers", "actor", "subject"};
  for (const auto* names : {&system.servers, &system.clients}) {
    for (const std::string& name : *names) {
      if (!taken.insert(name).second || parse_target(name))
        check.problems.push_back({{}, "system", "the name '" + name + "' is taken"});
    }
  }
  return std::move(check.problems);
}

}  // namespace faultline::harness
