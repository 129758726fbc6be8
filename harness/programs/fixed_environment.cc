#include "harness/programs/fixed_environment.h"

#include <algorithm>

#include "harness/programs/program_node.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

// A directory inside the project gets a relative path, which is right in another clone too.
void record_mount(std::string& real, const std::string& directory) {
  if (real.starts_with('$')) {
    const char* const value = sim::process::inherited_value(real.substr(1));
    if (value != nullptr && *value != '\0') real = sim::process::absolute_path(value);
  }
  if (real.starts_with(directory + "/")) real.erase(0, directory.size() + 1);
}

// Only the copy of the program that starts a machine gets the values, so no scenario has them.
void add_inherited_values(ProgramSpec& program) {
  for (const std::string& name : program.inherit_environment) {
    if (const char* value = sim::process::inherited_value(name))
      program.environment.try_emplace(name, value);
  }
}

}  // namespace

void record_environment(ProgramSpec& program, bool is_from_report) {
  if (is_from_report && !sim::process::is_directory(program.directory)) program.directory.clear();
  program.directory = sim::process::absolute_path(program.directory);

  // The request for consent prints the program, and must not show a secret that a report asks for.
  if (!is_from_report) {
    for (auto& [name, real] : program.mounts) record_mount(real.text, program.directory);
  }
  const auto stated = program.environment.find("PATH");
  if (stated != program.environment.end() && !program.package.executable.empty()) {
    const std::optional<std::string> folder =
        sim::process::directory_with(program.package.executable, program.package.directories);
    if (folder && !is_from_report && !stated->second.text.starts_with(*folder + ":"))
      stated->second.text.insert(0, *folder + ":");
  }
  if (const Result<std::string> path = path_with(program.package))
    program.environment.try_emplace("PATH", path->substr(path->find('=') + 1));
}

void check_environment(const ProgramSpec& program, const std::string& path, Problems& problems) {
  for (const auto& [name, real] : program.mounts) {
    if (!real.text.starts_with('$')) continue;
    const char* const value = sim::process::inherited_value(real.text.substr(1));
    if (value == nullptr || *value == '\0')
      problems.add(path + ".mounts." + quote_key(name),
                   "the variable " + real.text.substr(1) + " is not set in this shell");
  }
  for (const std::string& name : program.inherit_environment) {
    if (program.environment.contains(name)) continue;
    const char* const value = sim::process::inherited_value(name);
    if (value != nullptr && std::string_view(value).find("{{") == std::string_view::npos) continue;
    problems.add(path + ".inherit_environment",
                 "the variable " + name +
                     (value == nullptr ? " is not set in this shell. No scenario or report stores "
                                         "its value, so set it, and run this command again"
                                       : " has '{{' in its value, which would be a template"));
  }
}

sim::process::MachineOptions fixed_machine_options(const Run& run, ProgramSpec program,
                                                   const std::string& name,
                                                   const TemplateNames& names) {
  record_environment(program, /*is_from_report=*/false);
  add_inherited_values(program);
  program.environment.try_emplace("HOME", "/tmp");
  program.environment.try_emplace("LANG", "C.UTF-8");

  NodeNames hosts = run.topology.servers;
  hosts.insert(hosts.end(), run.topology.clients.begin(), run.topology.clients.end());
  if (std::ranges::count(hosts, name) == 0) hosts.push_back(name);
  sim::process::MachineOptions options = machine_options(program, name, hosts, names);
  options.command.inherits_environment = false;
  options.notes_reads = run.keeps_trace();
  return options;
}

}  // namespace faultline::harness
