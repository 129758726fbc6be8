// The life of one record in a share group: which member held it, when, and how each hold ended.
//
// It has only what the members saw, so simulated runs, real runs and saved histories all get one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"

namespace faultline::reports {

/// A hold, or another event of the record. Times count from the start of the workload.
struct LifeStep {
  Duration from{};
  Duration until{};
  std::string who{};     // "worker-1"
  std::string what{};    // "got delivery 2 from broker-1"
  std::string ending{};  // "released it at 1.200000 s". Only a hold has one.
  bool is_offending = false;
};

struct RecordLife {
  std::string subject{};          // "offset 7 of jobs-0 in share group workers"
  std::vector<LifeStep> steps{};  // In the order of `from`.
};

/// Returns nothing unless the finding is about one record of a share group.
std::optional<RecordLife> record_life(const checkers::Finding& finding,
                                      const checkers::LogHistory& history);

}  // namespace faultline::reports
