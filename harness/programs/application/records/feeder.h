// Writes an application's input at the times of input_schedule.h. No fault aims at it, and it tries until a topic has each
// record.
#pragma once

#include <functional>
#include <span>
#include "harness/programs/application/observation.h"
#include "harness/programs/application/records/input.h"
#include "harness/run/run.h"

namespace faultline::harness {

struct FeederHooks {
  /// The input begins when all of these fetch, so that a consumer which starts at the end of its topic misses nothing.
  std::vector<std::pair<const Program*, const Observation*>> readers;
  /// This takes the input that is not for a topic. It may suspend.
  std::function<Result<>(const InputRecord& input)> send_request;
  std::function<void(const std::string& channel, const FedRecord& record)> on_written;
};

/// Follows `seen.timing`. Suspends. Errors: invalid_argument, timed_out, cancelled; those of `send_request`.
Result<> feed_input(Env& env, const Run& run, const Program& program, std::span<const InputRecord> input, Observation& seen,
                    const FeederHooks& hooks);

}  // namespace faultline::harness
