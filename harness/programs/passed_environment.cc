#include "harness/programs/passed_environment.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/process/command.h"

namespace faultline::harness {
namespace {

std::vector<std::string> passed_names(const Program& program) {
  std::vector<std::string> names = program.pass_environment;
  if (program.login && std::ranges::count(names, login_variable) == 0)
    names.emplace_back(login_variable);
  return names;
}

}  // namespace

std::string variable_for_replay(const std::string& name) {
  return name == "PATH" ? "FAULTLINE_APP_PATH" : name;
}

std::string variable_for_replay(const Program& program, const std::string& name) {
  std::string variable = "FAULTLINE_OF_" + program.name + "_" + name;
  std::ranges::replace(variable, '-', '_');
  return variable;
}

std::optional<Secret> passed_value(const Program& program, const std::string& name) {
  if (program.passed_values.contains(name)) return program.passed_values.at(name);
  for (const std::string& variable :
       {variable_for_replay(program, name), variable_for_replay(name), name}) {
    if (const char* value = sim::process::inherited_value(variable)) return Secret(value);
  }
  return std::nullopt;
}

Result<std::vector<std::string>> passed_assignments(const Program& program) {
  std::vector<std::string> assignments;
  for (const std::string& name : passed_names(program)) {
    const std::optional<Secret> value = passed_value(program, name);
    if (!value)
      return Error(
          Errc::not_found,
          fmt::format("the program needs the variable {}, whose value is never stored. "
                      "Set it in your environment, and run this command again. For a test of "
                      "faultline.toml, begin the command with `faultline app --exec --`",
                      name));
    assignments.push_back(name + "=" + value->reveal());
  }
  return assignments;
}

std::vector<std::string> inherited_passed_variables(std::span<const Program> programs) {
  std::vector<std::string> variables;
  for (const Program& program : programs) {
    for (const std::string& name : passed_names(program)) {
      if (const std::string own = variable_for_replay(program, name);
          sim::process::inherited_value(own) != nullptr)
        variables.push_back(own);
      const char* inherited = sim::process::inherited_value(variable_for_replay(name));
      if (inherited != nullptr && passed_value(program, name) == Secret(inherited))
        variables.push_back(variable_for_replay(name));
    }
  }
  return variables;
}

std::vector<std::pair<std::string, Secret>> passed_variables(std::span<const Program> programs) {
  std::vector<std::pair<std::string, Secret>> variables;
  for (const Program& program : programs) {
    for (const std::string& name : passed_names(program)) {
      if (const std::optional<Secret> value = passed_value(program, name))
        variables.emplace_back(name, *value);
    }
  }
  return variables;
}

}  // namespace faultline::harness
