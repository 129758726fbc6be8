// LogContext holds the parts of a node's Env that a log uses. A log has no access to the network.
#pragma once

#include "broker/log/log_commons.h"
#include "reserve/disk_budget.h"
#include "runtime/env.h"
#include "runtime/erase.h"

namespace faultline {

struct LogContext {
  Disk& disk;
  Clock& clock;
  Tasks& tasks;
  Trace& trace;
  Buggify& buggify;
  LogCommons* commons = nullptr;  // This object must outlive the log. A standalone log has nullptr.
  /// The budget of `disk`. It outlives the log, and is nullptr for a standalone log.
  const DiskBudget* budget = nullptr;

  Eraser eraser(Time deadline) const { return {disk, trace, deadline}; }
  DiskBudget disk_budget() const { return budget == nullptr ? DiskBudget() : *budget; }
  bool has_space_for(DiskUse use) const {
    return budget == nullptr ||
           budget->suffices_for(use, commons == nullptr ? 0 : commons->unwritten_bytes.count);
  }

  /// Returns the parts of a node's Env that its logs may use.
  static LogContext of(const Env& env, LogCommons* commons = nullptr) {
    return {env.disk, env.clock, env.tasks, env.trace, env.buggify, commons};
  }
};

}  // namespace faultline
