// The tables of a scenario with system = "programs". docs/testing/servers.md is their reference.
#pragma once

#include <string>
#include <vector>

#include "harness/programs/program_spec.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness::programs {

enum class Role : std::uint8_t {
  server,
  client,  // runs from the start of the workload until it exits with status 0, or gets SIGTERM at the end
  final,   // runs when the servers have recovered and the clients have ended, until it exits with status 0
};
EnumNames<Role> names_of(Role);

struct NamedProgram {
  std::string name;
  Role role = Role::server;
  std::int64_t count = 1;
  ProgramSpec program;

  /// "NAME-0", "NAME-1", ...
  NodeNames nodes() const;
};

struct ProgramsSpec {
  std::string checker;  // as `faultline check --model` calls it
  std::vector<NamedProgram> programs;
};

void describe(Fields& fields, NamedProgram& program);
void describe(Fields& fields, ProgramsSpec& spec);

inline const ProgramsSpec& spec_of(const Scenario& scenario) { return scenario.spec.as<ProgramsSpec>(); }

TemplateNames template_names(const ProgramsSpec& spec, const NamedProgram& own);

}  // namespace faultline::harness::programs
