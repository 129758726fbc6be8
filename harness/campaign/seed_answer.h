// SeedAnswer: all that a worker of `run` sends to its parent about one seed.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "harness/campaign/seed_report.h"
#include "harness/why/run_record.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// A file or a folder that a worker has tried to write.
struct WorkerOutput {
  std::string path;
  std::optional<std::string> error;

  Result<> result() const { return error ? Error(Errc::io_error, *error) : Result<>(); }
};

struct SeedAnswer {
  SeedReport report;
  /// Usually a seed is run again if its events are needed. But a single seed that is not to be
  /// shrunk is recorded at once, as is a run of Apache Kafka, which costs a minute.
  std::optional<RunRecord> record{};
  /// A run that does not replay is explained and reported by its worker.
  reports::Explanation explanation{};
  std::optional<WorkerOutput> artifact{};
  std::optional<WorkerOutput> history{};
};

}  // namespace faultline::harness
