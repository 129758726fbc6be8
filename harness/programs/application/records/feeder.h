// Writes an application's input at the times given by input_schedule.h. No fault targets the
// feeder, and it retries until each record is in its topic.
#pragma once

#include <functional>
#include <span>
#include "harness/programs/application/observation.h"
#include "harness/programs/application/records/input.h"
#include "harness/run/run.h"

namespace faultline::harness {

struct FeederHooks {
  /// The input begins once all of these readers are fetching, so that a consumer which starts at
  /// the end of its topic misses nothing.
  std::vector<std::pair<const Program*, const Observation*>> readers;
  /// Sends an input record whose destination is not a topic. May suspend.
  std::function<Result<>(const InputRecord& input)> send_request;
  std::function<void(const std::string& channel, const FedRecord& record)> on_written;
};

/// Writes the input according to `seen.timing`. Suspends. Errors: invalid_argument, timed_out,
/// cancelled, and the errors of `send_request`.
Result<> feed_input(Env& env, const Run& run, const Program& program,
                    std::span<const InputRecord> input, Observation& seen,
                    const FeederHooks& hooks);

}  // namespace faultline::harness
