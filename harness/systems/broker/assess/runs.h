// Executes the runs of an assessment. Each run yields one value per column of the assessment table.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/broker/assess/setup.h"
#include "harness/systems/broker/assess/standard_faults.h"

namespace faultline::harness::assess {

enum class Column : std::uint8_t {
  lost,        // Acknowledged records that are missing from the log, or that the group has skipped.
  duplicated,  // Extra copies of records in the log.
  reordered,   // Records that are stored after a later record of the same producer.
  redelivered,  // Records that the group received more than once.
  failed,       // Records for which the producer got an error.
  no_writes,    // checkers::Service::write_outage, in milliseconds.
  no_reads,     // checkers::Service::read_outage, in milliseconds.
};
inline constexpr std::array all_columns{Column::lost,        Column::duplicated, Column::reordered,
                                        Column::redelivered, Column::failed,     Column::no_writes,
                                        Column::no_reads};

/// Returns a name such as "no writes".
std::string_view to_string(Column column);
inline bool is_outage(Column column) {
  return column == Column::no_writes || column == Column::no_reads;
}

struct Measured {
  std::uint64_t seed = 0;
  std::array<std::int64_t, all_columns.size()> values{};
  std::int64_t latency_us = 0;       // The median latency of a send.
  std::vector<std::string> rules{};  // The broken rules, including tolerated ones.
  std::string failure_reason{};  // Why the measurements are incomplete. Empty if they are complete.

  std::int64_t operator[](Column column) const { return values[static_cast<std::size_t>(column)]; }
};

/// One run, defined by its settings, fault and seed.
struct PlannedRun {
  Setup setup;
  const StandardFault* fault;
  std::uint64_t seed;
};

/// Errors: invalid_argument, as model_of(); not_found: the fault cannot be injected into this
/// cluster.
Result<Scenario> scenario_of(const PlannedRun& run);

/// Executes runs in worker processes, and never executes the same run twice.
class Runs {
 public:
  /// `goes_on` is called several times a second with the number of runs so far.
  Runs(unsigned jobs, std::function<bool(std::uint64_t runs)> goes_on)
      : jobs_(jobs), goes_on_(std::move(goes_on)) {}

  /// Returns a result for each run, in the same order. Requires: scenario_of() succeeds for each
  /// run.
  /// Errors: cancelled (`goes_on` returned false); resource_exhausted (no process could be
  /// started).
  Result<std::vector<Measured>> measure(std::span<const PlannedRun> planned);

  std::uint64_t count() const { return known_.size(); }

 private:
  const unsigned jobs_;
  const std::function<bool(std::uint64_t runs)> goes_on_;
  std::map<std::string, Measured> known_;  // The cached results, keyed by seed and scenario.
};

}  // namespace faultline::harness::assess
