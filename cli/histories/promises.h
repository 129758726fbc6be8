// Parses the guarantees that the log under test gives in addition to ordering. They come from the
// command line or a manifest, and become checkers::LogPromises.
//
// Parsing has two steps, because partition names can be resolved to numbers only after the history
// is read.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "checkers/clients/run_history.h"
#include "checkers/history.h"
#include "checkers/log/check_log.h"

namespace faultline::cli {

struct GivenPromises {
  std::vector<std::string> texts;  // The original texts, which the report shows.
  /// The promises that apply to all partitions.
  checkers::LogPromises of_all = checkers::LogPromises::idempotent();
  /// Pairs of a partition name and its retention policy.
  std::vector<std::pair<std::string, checkers::RetentionPolicy>> retention;
};

/// Adds "key-order", "linearizable", "recency=TIME", "writes=TIME", "produce-p99=TIME",
/// "ownership=TIME", "exactly-once=GROUP", "at-least-once=GROUP", "member-epochs=GROUP",
/// "rewind-on-abort",
/// "retention=PARTITION,log-start=N,deleted-below=N,retention.ms=N,retention.bytes=N" or
/// "retention=PARTITION,cleanup.policy=compact,min.compaction.lag.ms=N,delete.retention.ms=N",
/// whose settings are Kafka's.
///
/// Errors: invalid_argument, with what was expected.
Result<> add_promise(std::string_view text, GivenPromises& promises);

/// Returns the promises in the form that the checker needs for `history`.
///
/// Errors: invalid_argument if a promise needs a partition, a group or timestamps that `history`
/// lacks.
Result<checkers::LogPromises> promises_for(const checkers::LogHistory& history,
                                           const GivenPromises& promises);

/// Adds the texts of --guarantee to what a run has stated. There,
/// "linearizable" also forbids stale ends. Requires: guarantees.log is set. Errors: as above.
Result<> add_guarantees(std::span<const std::string> texts, const checkers::LogHistory& history,
                        checkers::Guarantees& guarantees);

/// Names the guarantees that apply to `history` but are not among the promises.
std::vector<std::string> unasked_guarantees(const checkers::LogHistory& history,
                                            const checkers::LogPromises& promises);

}  // namespace faultline::cli
