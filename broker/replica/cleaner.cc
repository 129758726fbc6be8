#include "broker/replica/cleaner.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/config/value_text.h"
#include "broker/log/compaction/compactor.h"
#include "broker/replica/partition.h"

namespace faultline {

Cleaner::Cleaner(Env& env, const BrokerConfig& config, std::function<Partitions()> partitions)
    : env_(env),
      config_(config),
      partitions_(std::move(partitions)),
      secrets_(env.random.stream("cleaner")) {}

Result<> Cleaner::run() {
  Time next_look = env_.clock.now();
  for (bool made_progress = false;;) {
    // After a pass, another pass may be due at once. A log whose pass has failed always waits for
    // the backoff.
    TRY(made_progress ? yield() : sleep_until(next_look));
    const bool backed_off = env_.clock.now() >= next_look;
    if (backed_off) {
      const std::chrono::milliseconds backoff(
          std::clamp<std::int64_t>(config_.log_cleaner_backoff_ms, 1, longest_ms));
      next_look = after(env_.clock.now(), backoff);
    }
    made_progress = config_.log_cleaner_enable && work_off(find_due(backed_off));
  }
}

Cleaner::Queue Cleaner::find_due(bool with_failed) const {
  std::multimap<std::pair<compaction::Reason, std::int64_t>, std::weak_ptr<Partition>> by_urgency;
  for (const std::shared_ptr<Partition>& partition : partitions_()) {
    if (!partition->may_compact() || (partition->compaction_progress().failure && !with_failed))
      continue;
    Compactor compactor = partition->compactor();
    compactor.close_overdue_segment();
    const compaction::Plan plan = compactor.plan();
    if (plan.reason != compaction::Reason::none)
      by_urgency.emplace(std::pair(plan.reason, plan.dirty_ppm()), partition);
    maybe_yield();
  }

  Queue queue;
  for (const auto& [urgency, partition] : by_urgency) queue.push_back(partition);
  return queue;
}

/// Compacts the queued partitions concurrently. Returns whether any pass succeeded.
bool Cleaner::work_off(Queue queue) {
  const auto at_once = static_cast<std::int32_t>(
      std::min<std::int64_t>(config_.log_cleaner_threads, std::ssize(queue)));
  bool made_progress = false;

  TaskGroup workers(env_.tasks);
  for (std::int32_t i = 0; i < at_once; ++i) {
    workers.spawn("cleaner.pass", [&] {
      while (yield() && !queue.empty()) {
        const std::shared_ptr<Partition> partition = queue.back().lock();
        queue.pop_back();
        if (partition != nullptr && partition->compact(next_budget(at_once))) made_progress = true;
      }
    });
  }
  workers.join();
  return made_progress;
}

/// Returns one pass's equal share of the cleaner's memory and bandwidth.
CompactorBudget Cleaner::next_budget(std::int32_t passes_at_once) {
  const double rate =
      decimal_value(config_.log_cleaner_io_max_bytes_per_second).value() / passes_at_once;
  CompactorBudget budget;
  budget.map.bytes_max =
      static_cast<std::size_t>(config_.log_cleaner_dedupe_buffer_size / passes_at_once);
  budget.map.load_percent = static_cast<std::size_t>(
      100 * decimal_value(config_.log_cleaner_io_buffer_load_factor).value());
  for (std::uint64_t& half : budget.map.secret) half = secrets_.next();
  budget.buffer_bytes =
      static_cast<std::size_t>(config_.log_cleaner_io_buffer_size / passes_at_once);
  budget.bytes_per_second = static_cast<std::int64_t>(std::clamp(rate, 1.0, 1e18));
  return budget;
}

}  // namespace faultline
