// DeletedFiles removes the files of deleted segments. It waits for file.delete.delay.ms after a
// file is renamed, unless the disk is full.
//
// Removing a large file can block for a long time, so a separate fiber does it and nothing waits
// for that fiber. When the log closes, the remaining files stay, and the next opening removes them.
#pragma once

#include <deque>
#include <string>

#include "broker/log/config.h"
#include "broker/log/context.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline {

class DeletedFiles {
 public:
  /// All arguments outlive this object, except `tasks`, whose fibers end earlier. `closing` is set
  /// when the log closes.
  DeletedFiles(const LogContext& context, const LogConfig& config, Event& closing, TaskGroup& tasks)
      : context_(context), config_(config), closing_(closing), tasks_(tasks) {}

  /// Schedules a renamed file for removal. The caller must then call start_removing().
  void add(std::string path);
  void start_removing();

 private:
  void remove_due();

  // These members never change.
  const LogContext context_;
  const LogConfig& config_;
  Event& closing_;
  TaskGroup& tasks_;
  // These members change, and exist only in memory.
  struct Deleted {
    std::string path;
    Time due;
  };
  std::deque<Deleted> files_;
  bool runs_ = false;
};

}  // namespace faultline
