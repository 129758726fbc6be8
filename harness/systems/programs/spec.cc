#include "harness/systems/programs/spec.h"

#include <array>

namespace faultline::harness::programs {

EnumNames<Role> names_of(Role) {
  static constexpr auto names = std::to_array<std::pair<Role, std::string_view>>(
      {{Role::server, "server"}, {Role::client, "client"}, {Role::final, "final"}});
  return names;
}

NodeNames NamedProgram::nodes() const {
  NodeNames names;
  for (std::int64_t i = 0; i < count; ++i) names.push_back(name + "-" + std::to_string(i));
  return names;
}

void describe(Fields& fields, NamedProgram& program) {
  fields.add("name", program.name, required);
  fields.add("role", program.role, fixed);
  fields.add("count", program.count, {.min = 1, .max = 16, .fixed = true});
  describe(fields, program.program);
}

void describe(Fields& fields, ProgramsSpec& spec) {
  fields.add("checker", spec.checker, fixed);
  fields.add("program", spec.programs, fixed);
}

TemplateNames template_names(const ProgramsSpec& spec, const NamedProgram& own) {
  TemplateNames names{{{"peers", own.nodes()}}};
  for (const NamedProgram& program : spec.programs) names.lists.emplace(program.name, program.nodes());
  return names;
}

}  // namespace faultline::harness::programs
