#include "harness/campaign/inherited_variables.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <vector>

#include "harness/campaign/credentials.h"
#include "harness/campaign/masked_output.h"
#include "harness/scenario/scenario_file.h"
#include "harness/system.h"

namespace faultline::harness {

std::set<std::string> inherited_variables_of(const Scenario& scenario) {
  std::set<std::string> names;
  for (const ExternalProgram& program : external_programs_of(scenario))
    names.insert(program.inherited_variables.begin(), program.inherited_variables.end());
  return names;
}

void mask_inherited_values(const Scenario& scenario, const std::string& file) {
  // The command of a property gets all variables, and a finding quotes what it prints.
  const auto has_command = [](const Property& property) { return !property.command.words.empty(); };
  std::vector<Secret> secrets;
  if (std::ranges::any_of(scenario.properties, has_command)) secrets = credentials_in_environment();
  for (const std::string& name : inherited_variables_of(scenario)) {
    if (const char* const value = std::getenv(name.c_str()))
      std::ranges::move(secrets_in_variable(name, Secret(value)), std::back_inserter(secrets));
  }
  if (secrets.empty()) return;

  keep_public(write_scenario(scenario) + "\n" + file);
  mask_in_output(secrets);
}

}  // namespace faultline::harness
