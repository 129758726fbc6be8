// Reads the parts of faultline.toml that describe a whole system: [service.NAME], `client` and
// [check]. A folder of Antithesis's test commands gives the same keys.
#pragma once

#include <filesystem>

#include "app/project/variables.h"
#include "harness/programs/program.h"

namespace faultline::harness {

/// The keys of a service are those of a scenario's [[program]], and the same code reads them.
struct ServiceTable {
  std::string name;
  Node keys;
  std::string place;                        // "faultline.toml:9:1: service.orders"
  std::map<std::string, Secret> secrets{};  // The values of `env_file`, and those with ${NAME}.

  /// Returns `shared` with these keys. Requires: they have no problems.
  Program over(Program shared) const;
};

inline constexpr std::string_view system_table_keys[] = {"service", "client", "check"};

/// Reads an entry that has one of those keys. A service is only checked.
void read_system_entry(const Node::Entry& entry, SystemKeys& keys, std::vector<Problem>& problems);

/// Adds the executables of one test template, by the prefixes of their names. Errors:
/// invalid_argument.
Result<> add_test_commands(const std::filesystem::path& folder, SystemKeys& keys);

}  // namespace faultline::harness
