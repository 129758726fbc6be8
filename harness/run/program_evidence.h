// What a run of unmodified programs adds to a report.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reports/explanation.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

/// A request that connects a failure with the user's code. A replay can stop the program there.
struct TracedRequest {
  enum class Role : std::uint8_t {
    decisive,
    last_write,   // Of the record that the failure is about.
    usual_write,  // The baseline's write of that record, which the failing run never came to.
  };

  Role role = Role::decisive;
  std::string node;
  std::string probe;             // The probe before such a request.
  std::uint64_t occurrence = 0;  // How often any program had reached that probe before.
  std::string text;              // "committed offset 8 of orders-0"
  bool is_one_way = false;       // It has no response, so no thread waits for it.

  // A write has these, if its record has an id. A replay then stops at its first attempt.
  std::string id{};
  std::size_t input = 0;
  std::string row{};
};

/// The facts from which the lines of a failure are found.
struct CodeLeads {
  std::string application{};
  std::string mistake{};                  // The id of its fix.
  std::vector<TracedRequest> requests{};  // In the order of their roles.
  std::set<std::string> libraries{};      // Also "package:NAME" for each one that it has loaded.
  std::set<std::string> opened_files{};   // Without those of libraries.
};

struct FindingEvidence {
  std::vector<reports::CauseGroup> groups;  // They have no lines yet.
  std::vector<CodeLeads> leads;             // One for each group.
  /// The first error that the baseline does not have, as an index into RunResult::operations.
  std::optional<std::uint32_t> first_error;
  std::vector<reports::Sequence> sequences{};
};

struct PrintedLine {
  Time at{};  // On the world's clock.
  std::string text;
};

struct ProgramEvidence {
  std::map<std::string, FindingEvidence> of_rule;
  // Only a run that keeps its trace has the following.
  std::vector<reports::OutputChange> changes;
  std::map<std::string, std::vector<PrintedLine>> logs;  // The key is the node.
  std::set<std::string> read_paths;  // What servers under test and their clients have opened.
  std::map<std::string, std::string> files;  // For the report's folder, by name.
};

}  // namespace faultline::harness
