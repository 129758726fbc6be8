// Plans the kills between the changes of a program's state files. Pure.
//
// A kill leaves all completed writes in place. So the state that it leaves depends only on the gap
// between two changes, and each gap in the work for one record needs one kill. Gaps may look alike,
// as those after two transactions of SQLite do. If one record has N gaps of a form, then any N
// consecutive ones cover them all, and no record's beginning has to be known.
#pragma once

#include "app/plan/planned_run.h"

namespace faultline::harness {

/// The others are rare runs.
inline constexpr std::size_t required_file_kills_max = 10;

struct FileGap {
  Moment moment;
  InjectionTime time;
};

/// Returns a bounded number of gaps, the most telling first.
std::vector<FileGap> file_gaps_in(const AppTrace& baseline);

/// Returns a run for each of those gaps.
std::vector<PlannedRun> file_kills(const FaultSetting& setting);

}  // namespace faultline::harness
