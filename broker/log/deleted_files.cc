#include "broker/log/deleted_files.h"

#include <utility>

#include "broker/log/trace_points.h"

namespace faultline {

void DeletedFiles::add(std::string path) {
  files_.push_back({std::move(path), after(context_.clock.now(), std::chrono::milliseconds(config_.file_delete_delay_ms))});
}

void DeletedFiles::start_removing() {
  if (runs_ || files_.empty()) return;
  runs_ = true;
  tasks_.spawn("log.reaper", [this] { remove_due(); });
}

void DeletedFiles::remove_due() {
  while (!files_.empty()) {
    const Deleted next = files_.front();
    if (const Result<> closing = closing_.wait(next.due); closing.has_value() || !(closing.error() == Errc::timed_out)) break;
    files_.pop_front();
    const Result<> removed = context_.disk.remove(next.path, after(context_.clock.now(), config_.io_timeout()));
    if (removed.has_value() || removed.error() == Errc::not_found) continue;
    if (removed.error() == Errc::cancelled) break;
    context_.trace.emit(trace_log_remove_failed, {{"log", next.path}, {"cause", to_string(removed.error().code)}});
  }
  runs_ = false;
}

}  // namespace faultline
