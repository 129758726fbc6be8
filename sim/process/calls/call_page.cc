// Formats the table of system calls as a page of the manual.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstring>
#include <set>

#include "sim/process/calls/call_table.h"
#include "sim/process/machine.h"

namespace faultline::sim::process {
namespace {

std::string treatment_text(const CallRow& row) {
  if (row.error != 0) return fmt::format("refused with {}", ::strerrorname_np(row.error));
  return row.handler != nullptr ? "handled" : "native";
}

}  // namespace

std::string system_calls_as_markdown() {
  std::map<std::pair<std::string, std::string_view>, std::set<std::string>> groups;
  for (const auto& [number, row] : call_table()) {
    const bool is_conditional =
        row.treatment == CallRow::Treatment::handled_with_disk || !row.only_if.empty();
    groups[{treatment_text(row), row.reason}].insert(
        fmt::format("`{}`{}", name_of_call(number), is_conditional ? "†" : ""));
  }

  std::string page =
      "# The system calls of a supervised program\n\n"
      "`faultline reference system-calls` prints this page from the table of [the "
      "supervisor](../../internals/supervisor.md).\n"
      "A *native* call goes straight to the kernel, and a *handled* one stops its thread for the "
      "supervisor. A call with † is\n"
      "handled only with some arguments, or only beside a data directory. Any call that is not "
      "listed fails with ENOSYS.\n\n"
      "| treatment | calls | reason |\n|---|---|---|\n";
  for (const auto& [key, names] : groups)
    page += fmt::format("| {} | {} | {} |\n", key.first, fmt::join(names, " "), key.second);
  return page;
}

}  // namespace faultline::sim::process
