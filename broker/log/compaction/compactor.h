// Compactor: carries out one pass of compaction over a log. The rules are pure (broker/compaction);
// LogRewrite changes the files.
//
// A pass reads the closed, stable segments twice, as a consumer would. The first read finds the
// newest offset of each key, and the second copies the records to keep. New segments are installed
// oldest first, and the pass ends at its first failure. So a tombstone or a marker is never removed
// while an older segment has a record that depends on it. See docs/guides/servers/features.md.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "broker/compaction/plan.h"
#include "broker/log/compaction/compaction_progress.h"
#include "broker/log/partition_log.h"

namespace faultline {

/// The resources that one pass may use.
struct CompactorBudget {
  compaction::KeyMapConfig map{};
  /// The value of log.cleaner.io.buffer.size. Reads and writes each use at most half.
  std::size_t buffer_bytes = 512 << 10;
  /// The value of log.cleaner.io.max.bytes.per.second. Both reads and writes count.
  std::int64_t bytes_per_second = INT64_MAX;
};

/// What only the owner of the log has. The callbacks must not suspend.
struct CompactorHost {
  Jobs& jobs;
  std::function<std::int64_t()> stable_end;  // Returns the last stable offset.
  std::function<bool()> may_purge;
};

class Compactor {
 public:
  /// `log` must outlive the compactor.
  Compactor(PartitionLog& log, CompactorHost host) : log_(log), host_(std::move(host)) {}

  /// What a pass would do now; nothing if the log is not to be compacted. Does not suspend.
  compaction::Plan plan() const;
  /// Closes the active segment if its records have waited for max.compaction.lag.ms. Does not
  /// suspend.
  void close_overdue_segment();
  /// Runs one pass, if a pass is due. Suspends.
  /// Errors: closed (the log was cut, trimmed, closed, or is not to be compacted any more); corrupt
  /// (PartitionLog::take_damage() says where); else as the disk. After any of these errors the log
  /// is consistent, and partly compacted.
  Result<> run(const CompactorBudget& budget, CompactionProgress& progress);

 private:
  class Pass;

  compaction::Moment moment() const { return {log_.wall_ms(), host_.may_purge()}; }
  compaction::SegmentFacts facts_of(const Segment& segment) const;
  std::vector<compaction::SegmentFacts> closed_segments() const;
  std::int64_t clean_end() const;

  PartitionLog& log_;
  const CompactorHost host_;
};

}  // namespace faultline
