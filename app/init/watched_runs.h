// The runs of one search of `init`. They share a budget, and each gets what an earlier one lacked.
#pragma once

#include "app/init/draft_runner.h"
#include "app/init/needs.h"

namespace faultline::harness {

inline constexpr std::int64_t watched_records = 12;

class WatchedRuns {
 public:
  /// Requires: the arguments outlive this object.
  WatchedRuns(DraftRunner& runner, NeedSupplier& needs, const Draft& draft)
      : runner_(runner), needs_(needs), draft_(draft) {}

  /// Repeats the run until it lacks nothing that can be supplied. `change` applies only to it.
  /// Errors: those of DraftRunner.
  Result<Observation> run(std::int64_t records, const std::string& what,
                          const std::function<void(Draft&)>& change = {},
                          const ServerFault& fault = {});
  /// Makes a run in which the harness also reads these outputs.
  Result<Observation> read(const std::set<std::string>& outputs, std::int64_t records);
  bool has_runs_left() const { return runner_.runs() < last_run_; }

 private:
  static constexpr int runs_max = 60;

  DraftRunner& runner_;
  NeedSupplier& needs_;
  const Draft& draft_;
  const int last_run_ = runner_.runs() + runs_max;
};

/// An experiment whose run fails has shown no write. Errors: cancelled.
inline Result<Observation> or_nothing_seen(Result<Observation> seen) {
  if (!seen && seen.error() != Errc::cancelled) return Observation();
  return seen;
}

/// The failure of a run that only looks for something does not end the search.
inline Result<> unless_interrupted(const Error& error) {
  return error == Errc::cancelled ? Result<>(error) : Result<>();
}

}  // namespace faultline::harness
