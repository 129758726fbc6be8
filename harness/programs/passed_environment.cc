#include "harness/programs/passed_environment.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "harness/programs/url.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

std::vector<std::string> passed_names(const Program& program) {
  std::vector<std::string> names = program.pass_environment;
  if (program.login && std::ranges::count(names, login_variable) == 0)
    names.emplace_back(login_variable);
  return names;
}

// A value may have several URLs. A password that is not escaped may have an '@' of its own, so it
// is taken both to the first and to the last one. Go's driver for MySQL leaves out the scheme, and
// JDBC has the password among the options.
void add_passwords_in(const std::string& value, std::vector<std::string>& secrets) {
  static const RE2 forms[] = {{R"(://[^:/\s]*:([^@\s]+)@)", RE2::Latin1},
                              {R"(://[^:/\s]*:(\S+)@)", RE2::Latin1},
                              {R"(^[^:/\s]*:([^/\s]\S*)@)", RE2::Latin1},
                              {R"((?i)password=([^&;\s]+))", RE2::Latin1}};
  for (const RE2& form : forms) {
    re2::StringPiece rest(value);
    for (std::string password; RE2::FindAndConsume(&rest, form, &password);)
      secrets.insert(secrets.end(), {password, percent_decoded(password)});
  }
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

std::optional<std::string> passed_value(const Program& program, const std::string& name) {
  if (program.passed_values.contains(name)) return program.passed_values.at(name);
  for (const std::string& variable :
       {variable_for_replay(program, name), variable_for_replay(name), name}) {
    if (const char* value = sim::process::inherited_value(variable)) return value;
  }
  return std::nullopt;
}

Result<std::vector<std::string>> passed_assignments(const Program& program) {
  std::vector<std::string> assignments;
  for (const std::string& name : passed_names(program)) {
    const std::optional<std::string> value = passed_value(program, name);
    if (!value)
      return Error(
          Errc::not_found,
          fmt::format("the program needs the variable {}, whose value is never stored. "
                      "Set it in your environment, and run this command again. For a test of "
                      "faultline.toml, begin the command with `faultline app --exec --`",
                      name));
    assignments.push_back(name + "=" + *value);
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
      if (inherited != nullptr && passed_value(program, name) == inherited)
        variables.push_back(variable_for_replay(name));
    }
  }
  return variables;
}

std::vector<std::string> secrets_of(std::span<const Program> programs) {
  std::vector<std::string> secrets;
  for (const Program& program : programs) {
    for (const std::string& name : passed_names(program)) {
      const std::optional<std::string> value = passed_value(program, name);
      if (!value) continue;
      secrets.push_back(*value);
      add_passwords_in(*value, secrets);
      if (name == login_variable) secrets.push_back(value->substr(value->find(':') + 1));
    }
  }
  return secrets;
}

}  // namespace faultline::harness
