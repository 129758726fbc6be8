// A pass reads and writes on the broker's thread, and filters each read in jobs. Beside the keys,
// it holds its buffers, one decompressed batch, and 100 bytes for each producer. A filler never
// crosses leader epochs.
//
// A purge does not wait until all replicas have compacted. That rule would let a dead broker keep
// tombstones for ever, and would miss a replica that is taken away and returns with its old log.
#include "broker/log/compaction/compactor.h"

#include <algorithm>
#include <span>
#include <utility>

#include "broker/log/compaction/log_rewrite.h"
#include "broker/log/pacer.h"
#include "broker/log/trace_points.h"
#include "broker/protocol/batch_cost.h"
#include "runtime/jobs.h"

namespace faultline {
namespace {

// Reads are small, because requests must wait while the data is copied and checked. Writes are
// small, so that they need no other thread.
constexpr std::size_t pass_read_bytes_max = 64 << 10;
constexpr std::size_t pass_write_bytes_max = 16 << 10;
// A small read can decompress to gigabytes, and no header says so. A job therefore takes no further
// batch once it has read this much. A single batch is not divided.
constexpr std::uint64_t job_plain_bytes_max = 256 << 10;
constexpr Duration time_per_key = 100ns;  // For its digest, and its slot in the map.

std::int64_t in_ms(Duration time) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
}

}  // namespace

class Compactor::Pass {
 public:
  Pass(const Compactor& compactor, LogRewrite& rewrite, const compaction::Plan& plan,
       const CompactorBudget& budget, CompactionProgress& progress)
      : compactor_(compactor),
        log_(compactor.log_),
        rewrite_(rewrite),
        plan_(plan),
        segments_(compactor.closed_segments()),
        read_bytes_(std::min(budget.buffer_bytes / 2, pass_read_bytes_max)),
        progress_(progress),
        filter_({.clean_end = compactor.clean_end(),
                 .stable_end = compactor.host_.stable_end(),
                 .delete_retention_ms = log_.config().compaction->delete_retention_ms,
                 .map = budget.map,
                 .on_removed = removal_collector()},
                log_.producers()),
        pacer_(log_.context().clock, budget.bytes_per_second) {}

  Result<> run() {
    const LogContext& context = log_.context();
    const Time began = context.clock.now();
    context.trace.emit(trace_log_cleaning, {{"log", log_.directory()},
                                            {"reason", to_string(plan_.reason)},
                                            {"end", plan_.end},
                                            {"clean_bytes", plan_.clean_bytes},
                                            {"dirty_bytes", plan_.dirty_bytes}});

    progress_.percent = 0;
    TRY(rewrite_.begin(plan_.end));
    TRY(read(log_.log_start(), plan_.end, &Pass::note));
    TRY(rewrite_segments());
    TRY(rewrite_.finish(filter_.mapped_end(), filter_.last_horizon_ms()));

    ++progress_.passes;
    context.trace.emit(trace_log_cleaned, {{"log", log_.directory()},
                                           {"clean_end", filter_.mapped_end()},
                                           {"removed", records_removed_},
                                           {"purged", filter_.purged_count()},
                                           {"log_bytes", log_.size_bytes()},
                                           {"keys", filter_.keys().key_count()},
                                           {"map_bytes", filter_.keys().bytes()},
                                           {"ms", in_ms(context.clock.now() - began)}});
    return {};
  }

 private:
  /// The batches of one read that are still to be filtered.
  struct Run {
    std::int64_t offset = 0;  // Where the read began.
    std::span<const compaction::InputBatch> batches{};

    /// Returns an estimate.
    Duration filter_time() const {
      Duration time{};
      for (const compaction::InputBatch& found : batches)
        time += protocol::time_to_read(found.batch) + time_per_key * found.batch.count();
      return time;
    }
  };
  struct Removal {
    std::int64_t offset;
    std::int64_t newest;
  };

  std::function<void(std::int64_t, std::int64_t)> removal_collector() {
    if (!log_.context().trace.enabled(RecordCompacted::point.level)) return {};
    return
        [this](std::int64_t offset, std::int64_t newest) { removals_.push_back({offset, newest}); };
  }

  /// Checks after a suspension that the batches from `offset` on are still to be compacted.
  Result<> check_from(std::int64_t offset) const {
    TRY(rewrite_.check());
    if (offset < log_.log_start() || !log_.config().compaction)
      return Error(Errc::closed, "the log was trimmed, or its policy changed");
    return {};
  }

  /// Calls `visit` until it has taken all batches of each read, or returns false.
  Result<> read(std::int64_t offset, std::int64_t end, Result<bool> (Pass::*visit)(Run&)) {
    while (offset < end) {
      const Result<ReadResult> found =
          log_.read(offset, {.upper_bound = end, .max_bytes = read_bytes_});
      TRY(check_from(offset));
      if (!found) return found.error();
      ENSURE(found->next_offset > offset);

      std::vector<compaction::InputBatch> batches;
      for (const Slice& bytes : found->batches) {
        const protocol::BatchView batch = TRY(protocol::BatchView::parse(bytes));
        batches.push_back(compaction::look_up(batch, log_.producers().transactions()));
      }
      std::size_t unpaced_bytes = found->bytes;
      for (Run run{offset, batches}; !run.batches.empty();) {
        TRY(pacer_.step(std::exchange(unpaced_bytes, 0)));
        if (!TRY((this->*visit)(run))) return {};
      }

      offset = found->next_offset;
      bytes_read_ += static_cast<std::int64_t>(found->bytes);
      // A pass reads every byte twice.
      progress_.percent = static_cast<std::int8_t>(100 * bytes_read_ /
                                                   (2 * (plan_.clean_bytes + plan_.dirty_bytes)));
    }
    return {};
  }

  Result<> rewrite_segments() {
    std::int64_t offset = log_.log_start();
    for (const compaction::SegmentFacts& segment : segments_) {
      if (offset >= filter_.mapped_end()) break;
      if (segment.next_offset <= offset) continue;
      if (rewrite_.draft() != nullptr && !joins_draft(segment)) TRY(install());
      TRY(read(offset, segment.next_offset, &Pass::apply));
      offset = segment.next_offset;
    }
    return rewrite_.draft() == nullptr ? Result<>() : install();
  }

  // Returns whether `segment` may be merged into the new segment that is being written.
  bool joins_draft(const compaction::SegmentFacts& segment) const {
    const LogConfig& config = log_.config();
    const bool expires = config.deletes && config.retention_ms >= 0;
    const std::int64_t period_ms =
        expires ? std::clamp<std::int64_t>(config.retention_ms, 1, config.segment_ms) : INT64_MAX;
    const std::int64_t bytes_max =
        std::min(config.segment_bytes, log_.context().disk_budget().segment_bytes_max);
    return may_join(compactor_.facts_of(*rewrite_.draft()), segment, bytes_max, period_ms);
  }

  /// Takes as many batches from the front of `run` as one job may filter, and calls `filter` for
  /// each in that job. Returns false as soon as `filter` does.
  template <class Filter>
  Result<bool> filter_in_job(Run& run, Duration expected, Filter filter) {
    const bool goes_on = TRY(run_job(compactor_.host_.jobs, expected, [&]() -> Result<bool> {
      const std::uint64_t limit = filter_.plain_bytes_read() + job_plain_bytes_max;
      while (!run.batches.empty() && filter_.plain_bytes_read() < limit) {
        if (!TRY(filter(run.batches.front()))) return false;
        run.batches = run.batches.subspan(1);
      }
      return true;
    }));
    TRY(check_from(run.offset));
    return goes_on;
  }

  Result<bool> note(Run& run) {
    return filter_in_job(run, run.filter_time(), [this](const compaction::InputBatch& found) {
      return filter_.note(found);
    });
  }

  Result<bool> apply(Run& run) {
    const compaction::Moment moment = compactor_.moment();
    const std::span<const compaction::InputBatch> batches = run.batches;
    std::vector<protocol::BatchView> kept;
    const auto keep = [&](const compaction::InputBatch& found) -> Result<bool> {
      kept.push_back(TRY(filter_.apply(found, moment)));
      return true;
    };
    TRY(filter_in_job(run, 2 * run.filter_time(), keep));

    for (const auto [offset, newest] : std::exchange(removals_, {}))
      emit_event(log_.context().trace, RecordCompacted{log_.directory(), offset, newest});
    for (std::size_t i = 0; i < kept.size(); ++i) {
      records_removed_ += batches[i].batch.count() - kept[i].count();
      TRY(pacer_.step(compaction::is_filler(kept[i]) ? 0 : kept[i].size()));
      TRY(rewrite_.add(kept[i]));
    }
    return true;
  }

  // Installs the new segment, and tells the log whether anything was purged since the previous
  // installation.
  Result<> install() {
    return rewrite_.install(std::exchange(purged_installed_, filter_.purged_count()) !=
                            filter_.purged_count());
  }

  // These members never change.
  const Compactor& compactor_;
  PartitionLog& log_;
  LogRewrite& rewrite_;
  const compaction::Plan plan_;
  const std::vector<compaction::SegmentFacts> segments_;
  const std::size_t read_bytes_;
  // These members change, and exist only in memory.
  CompactionProgress& progress_;
  compaction::RecordFilter filter_;
  Pacer pacer_;
  std::vector<Removal> removals_;  // Those of the last job, if they are traced.
  std::int64_t bytes_read_ = 0;
  std::int64_t records_removed_ = 0;
  std::int64_t purged_installed_ = 0;
};

compaction::SegmentFacts Compactor::facts_of(const Segment& segment) const {
  return {.next_offset = segment.next_offset,
          .bytes = static_cast<std::int64_t>(segment.written_bytes),
          .newest_ms = segment.index.max_timestamp(),
          .age_ms = in_ms(log_.context().clock.now() - segment.first_append)};
}

std::vector<compaction::SegmentFacts> Compactor::closed_segments() const {
  std::vector<compaction::SegmentFacts> closed;
  const std::vector<SegmentPtr>& all = log_.segments().all();
  for (std::size_t i = 0; i + 1 < all.size() && all[i]->next_offset == all[i + 1]->base_offset;
       ++i) {
    if (all[i]->next_offset > log_.log_start()) closed.push_back(facts_of(*all[i]));
  }
  return closed;
}

std::int64_t Compactor::clean_end() const {
  return std::max(log_.compaction().clean_end, log_.log_start());
}

compaction::Plan Compactor::plan() const {
  if (!log_.config().compaction) return {};
  const std::vector<compaction::SegmentFacts> closed = closed_segments();
  const compaction::LogFacts facts{.closed = closed,
                                   .stable_end = host_.stable_end(),
                                   .clean_end = clean_end(),
                                   .reach = log_.compaction().reach,
                                   .last_horizon_ms = log_.compaction().last_horizon_ms};
  return plan_pass(facts, *log_.config().compaction, moment());
}

void Compactor::close_overdue_segment() {
  const std::optional<compaction::Policy>& policy = log_.config().compaction;
  if (!policy) return;
  const compaction::SegmentFacts active = facts_of(*log_.segments().active());
  // Only closed segments are compacted, and on a full disk no new batch arrives to close the active
  // segment.
  const DiskBudget budget = log_.context().disk_budget();
  const bool takes_space = budget.full && active.bytes >= budget.segment_bytes_max / 16;
  if (takes_space || is_overdue(active, *policy, log_.wall_ms())) log_.close_active_segment();
}

Result<> Compactor::run(const CompactorBudget& budget, CompactionProgress& progress) {
  const std::size_t write_bytes =
      std::clamp(budget.buffer_bytes / 2, batch_header_bytes, pass_write_bytes_max);
  Result<> done = LogRewrite::run(log_, write_bytes, [&](LogRewrite& rewrite) {
    const compaction::Plan due = plan();
    return due.reason == compaction::Reason::none
               ? Result<>()
               : Pass(*this, rewrite, due, budget, progress).run();
  });

  progress.percent = -1;
  progress.failure.reset();
  if (done || done.error() == Errc::closed || done.error() == Errc::cancelled) return done;
  progress.failure = done.error();
  log_.context().trace.emit(trace_log_cleaning_failed,
                            {{"log", log_.directory()}, {"why", to_string(done.error())}});
  return done;
}

}  // namespace faultline
