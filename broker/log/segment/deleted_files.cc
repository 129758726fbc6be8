#include "broker/log/segment/deleted_files.h"

#include <algorithm>
#include <utility>

#include "broker/log/trace_points.h"

namespace faultline {

void DeletedFiles::add(std::string path) {
  files_.push_back(
      {std::move(path),
       after(context_.clock.now(), std::chrono::milliseconds(config_.file_delete_delay_ms))});
}

void DeletedFiles::start_removing() {
  if (runs_ || files_.empty()) return;
  runs_ = true;
  tasks_.spawn("log.reaper", [this] { remove_due(); });
}

void DeletedFiles::remove_due() {
  while (!files_.empty()) {
    const Deleted next = files_.front();
    const Time due = context_.disk_budget().full ? context_.clock.now() : next.due;
    // Check again soon, because the disk may be full by then.
    const Time look_again = after(context_.clock.now(), 1s);
    const Result<> closing = closing_.wait(std::min(due, look_again));
    if (closing.has_value() || !(closing.error() == Errc::timed_out)) break;
    if (due > look_again) continue;

    files_.pop_front();
    const Time deadline = after(context_.clock.now(), config_.io_timeout());
    Result<> removed = context_.eraser(deadline).remove(next.path, EraseCause::own_file);
    // A file system may not free the space until the removal is durable. On a full disk, no later
    // write would sync the removal.
    if (removed && context_.disk_budget().full)
      removed = context_.disk.sync_dir(parent_path(next.path), deadline);
    if (removed.has_value() || removed.error() == Errc::not_found) continue;
    if (removed.error() == Errc::cancelled) break;
    context_.trace.emit(trace_log_remove_failed,
                        {{"log", next.path}, {"cause", to_string(removed.error().code)}});
  }
  runs_ = false;
}

}  // namespace faultline
