// Input is a way for records to reach an application: a broker's queues, HTTP requests, statements
// or commands. One object serves all channels of its kind, for one application in one run.
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "app/records/input.h"
#include "app/trace/trace.h"
#include "runtime/env.h"

namespace faultline::harness {

/// Called for each record when it has been written or sent, with its receipt if a broker has it.
using OnFed = std::function<void(const InputRecord& input, Receipt receipt)>;

/// Writes input from one fiber. All functions may suspend. Errors: cancelled, and a message for the
/// user.
class InputWriter {
 public:
  virtual ~InputWriter() = default;

  /// Runs before the program starts. Returns: how many of the first records it has written.
  virtual Result<std::size_t> prepare(std::span<const InputRecord> /*all*/,
                                      const OnFed& /*on_fed*/) {
    return std::size_t{0};
  }
  /// Returns when each record has arrived, or has failed for good. Concurrent requests have only
  /// begun then.
  virtual Result<> feed(std::span<const InputRecord> records, bool is_burst,
                        const OnFed& on_fed) = 0;
  /// Gives the channel one more partition than the scenario states. Returns: its index.
  virtual Result<std::int32_t> add_partition(const std::string& channel) {
    return Error(Errc::invalid_argument, "'" + channel + "' has no partitions");
  }
  /// Returns how long feed() has waited for its server since the last call. The feeder shortens its
  /// next pauses by that, so that the input still ends soon after the faults.
  virtual Duration take_time_lost() { return {}; }
  /// Returns when no record is in progress.
  virtual void finish() {}
};

class Input {
 public:
  virtual ~Input() = default;

  virtual bool carries(const IoChannel& channel) const = 0;
  /// Waits for a limited time until the program is ready, so that it misses no input. Suspends.
  virtual Result<> await_reader(Env& env) const = 0;
  virtual std::unique_ptr<InputWriter> open(Env& env) = 0;

  /// Counts the records of InputTrace::input that have a receipt of this input.
  virtual InputProgress progress() { return {}; }
  virtual bool is_acknowledged(const Receipt& /*receipt*/) const { return false; }
};

}  // namespace faultline::harness
