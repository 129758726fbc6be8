#include "sim/process/copies/start_cache.h"

#include <fmt/format.h>

#include <algorithm>

namespace faultline::sim::process {
namespace {

constexpr std::size_t cached_bytes_max = std::size_t{1} << 30;
constexpr std::size_t entries_max = 256;

}  // namespace

StartCache& StartCache::get() {
  static StartCache cache;
  return cache;
}

Result<std::shared_ptr<const SavedStart>> StartCache::find(Key key) {
  if (!is_on) return not_copied("copies are off");
  const auto found = std::ranges::find(entries_, key, &Entry::key);
  if (found == entries_.end())
    return not_copied("no earlier start had the same time, number and files");
  entries_.splice(entries_.begin(), entries_, found);
  return found->start;
}

bool StartCache::wants(Key key, Duration processor_time, Duration processor_time_min,
                       bool is_likely_to_recur) {
  if (!is_on) return false;
  const auto found = std::ranges::find(entries_, key, &Entry::key);
  if (found != entries_.end()) return !found->is_final;

  if (processor_time < processor_time_min) {
    const double seconds = std::chrono::duration<double>(processor_time_min).count();
    put(key, not_copied(fmt::format("its start takes less than {} s", seconds)));
    return false;
  }
  if (is_likely_to_recur) return true;
  put(key, not_copied("an earlier start had changed its files, and such a start is saved only "
                      "when it recurs"));
  entries_.front().is_final = false;
  return false;
}

void StartCache::put(Key key, Result<std::shared_ptr<const SavedStart>> start) {
  entries_.remove_if([key](const Entry& entry) { return entry.key == key; });
  entries_.push_front({key, std::move(start)});
  if (entries_.size() > entries_max) entries_.pop_back();

  std::size_t bytes = 0;
  entries_.remove_if([&](const Entry& entry) {
    return entry.start && (bytes += (*entry.start)->process.bytes()) > cached_bytes_max;
  });
}

bool use_copies(bool is_on) {
  StartCache::get().has_any_copy_failed = false;
  return std::exchange(StartCache::get().is_on, is_on);
}

bool uses_copies() { return StartCache::get().is_on; }
bool has_any_copy_failed() { return StartCache::get().has_any_copy_failed; }

StartCounts take_start_counts() { return std::exchange(StartCache::get().counts, {}); }

}  // namespace faultline::sim::process
