// `Service` holds the quality of service that a run's clients saw, whether or not a rule was
// broken.
//
// `Verdict` reports whether the guarantees held, and `Impact` how much data was lost. `Service`
// reports how long clients waited and what they received twice. checkers/log/measure_service.cc
// computes it for a log, and docs/concepts/verdicts.md defines the metrics.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace faultline::checkers {

/// Returns the zero-based index of the `percent`-th percentile among `count` sorted samples, using
/// the nearest-rank method.
/// Requires: count > 0, percent > 0.
constexpr std::size_t nearest_rank(std::size_t count, std::size_t percent) {
  return (count * percent + 99) / 100 - 1;
}

struct Latency {
  std::uint64_t samples = 0;  // If this is 0, nothing was measured and all times are zero.
  Duration median{};
  Duration p99{};
  Duration worst{};

  bool operator==(const Latency&) const = default;
};

Latency latency_of(std::vector<Duration> samples);

/// What one group, or one consumer without a group, got of the records in its partitions.
struct ReaderService {
  std::string name{};
  std::uint64_t read = 0;
  std::uint64_t skipped = 0;  // The reader moved past these records without receiving them.
  /// The deleted keys of which the reader received a value, and then skipped the tombstone.
  std::uint64_t stale_keys = 0;
  std::int64_t worst_lag = 0;  // In acknowledged records, over all of its partitions.
  Latency latency{};           // From the send of a record until this reader had it.

  bool operator==(const ReaderService&) const = default;
};

struct Service {
  bool is_log = false;       // If this is false, the record counts are meaningless.
  bool has_writers = false;  // If this is false, `write_outage` is meaningless.
  bool has_readers = false;  // If this is false, `read_outage` is meaningless.
  /// The longest time in which a partition acknowledged no write although a producer was waiting
  /// for one.
  Duration write_outage{};
  /// The longest time in which a consumer or a group got no record of a partition although records
  /// were waiting to be read, or to be written.
  Duration read_outage{};
  Latency produce_latency{};     // The latency of acknowledged sends, including their retries.
  Latency end_to_end_latency{};  // The time from the send of a record to its first read.
  /// The latency of successful operations in a system that is not a log.
  Latency operation_latency{};
  std::uint64_t duplicated = 0;  // The number of extra copies of records in the logs.
  /// The number of records that first appear after a later record from the same producer process.
  std::uint64_t reordered = 0;
  /// The number of records that groups received. A record counts once for each group.
  std::uint64_t delivered = 0;
  /// The number of delivered records that the same group received more than once.
  std::uint64_t redelivered = 0;
  std::vector<ReaderService> readers{};  // In the order of their names.

  bool operator==(const Service&) const = default;
};

/// Times the waits of clients for one resource. A wait begins with a request, lasts while requests
/// fail, and ends with a success. If other requests are under way then, the next wait begins at
/// once. Requires: the calls come in the order of their times.
class OutageTimer {
 public:
  void request(Time at);
  /// Requires: a request is under way.
  void response(Time at, bool success);
  /// Discards the current wait, unless a request is still under way.
  void forget_failures();

  /// Returns the time when the current wait began, or nothing if no client is waiting.
  std::optional<Time> since() const { return since_; }
  /// Returns: the longest wait. A wait that has not ended counts up to `end`.
  Duration longest(Time end) const;

 private:
  std::uint32_t under_way_ = 0;
  std::optional<Time> since_;
  Duration longest_{};
};

}  // namespace faultline::checkers
