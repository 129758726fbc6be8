// Runs the commands of a history's properties. Each gets history.jsonl on its stdin, and prints a
// line for each violation (docs/guides/testing/properties.md).
#pragma once

#include "checkers/clients/run_history.h"

namespace faultline::harness {

struct PropertyResults {
  std::vector<checkers::Finding> findings;
  std::uint64_t checks = 0;       // The commands that ran to their end.
  std::uint64_t with_errors = 0;  // Those of them that wrote to stderr.
};

/// Returns the property's name or command, quoted, and safe to print.
std::string property_label(const checkers::PropertyCommand& property);

/// Requires: the user has written the commands, or has consented to them.
PropertyResults run_property_commands(const checkers::RunHistory& history,
                                      std::size_t operation_count);

}  // namespace faultline::harness
