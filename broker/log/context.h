// LogContext: what a log uses of its node's Env. It has no network.
#pragma once

#include "broker/log/log_commons.h"
#include "reserve/disk_budget.h"
#include "runtime/env.h"

namespace faultline {

struct LogContext {
  Disk& disk;
  Clock& clock;
  Tasks& tasks;
  Trace& trace;
  Buggify& buggify;
  LogCommons* commons = nullptr;       // outlives the log; none for a log that is on its own
  const DiskBudget* budget = nullptr;  // of `disk`; the same holds for it

  DiskBudget disk_budget() const { return budget == nullptr ? DiskBudget() : *budget; }
  bool has_space_for(DiskUse use) const {
    return budget == nullptr || budget->suffices_for(use, commons == nullptr ? 0 : commons->unwritten_bytes.count);
  }

  /// The part of a node's world that its logs may use.
  static LogContext of(const Env& env, LogCommons* commons = nullptr) {
    return {env.disk, env.clock, env.tasks, env.trace, env.buggify, commons};
  }
};

}  // namespace faultline
