// What a run of unmodified programs adds to a report.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/explanation.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

/// The request that decided a failure. A replay can stop the program there.
struct DecisiveRequest {
  std::string node;
  std::string probe;             // The probe before such a request.
  std::uint64_t occurrence = 0;  // How often any program had reached that probe before.
  std::string text;              // "committed offset 8 of orders-0"
};

struct FindingEvidence {
  std::optional<reports::RecordHistory> history;
  std::optional<DecisiveRequest> decisive;
  /// The first error that the baseline does not have, as an index into RunResult::operations.
  std::optional<std::uint32_t> first_error;
  std::string fix;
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
  std::map<std::string, std::string> files;              // For the report's folder, by name.
};

}  // namespace faultline::harness
