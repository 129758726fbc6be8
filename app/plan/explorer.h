// Explorer chooses the runs after the required ones, and learns from their results.
//
// If a fault makes the program do something new (trace/behaviour.h), that becomes the target of a
// further fault: the run is repeated, with one more fault at that request. Such runs alternate with
// the plan's and with storms. When the plan is used up, it begins again under other seeds.
//
// A run that was batched or coalesced is first made again without that, for the time of the
// request.
//
// The choice depends only on the order of the calls, so it is the same for any number of workers.
#pragma once

#include <map>
#include <set>

#include "app/plan/fault_plan.h"
#include "app/trace/behaviour.h"

namespace faultline::harness {

/// What a run that has passed shows to the explorer.
struct RunLesson {
  std::span<const Behaviour> behaviours;
  std::span<const Behaviour> premature_commits;
  Duration last_fault{};  // When its last fault was injected, since the workload began.
  /// If false, the run was batched or coalesced, so its times are not those of its scenario.
  bool is_exact = true;
};

/// Returns `parent` with the fault of PlannedRun::then, or nothing if it has not shown that
/// behaviour after its own faults. Requires: the lesson is exact.
std::optional<PlannedRun> with_learned_fault(const PlannedRun& parent, const RunLesson& lesson,
                                             const FaultPlan& plan);

/// Returns `parent` with a kill after that commit, or nothing if the faults were over by then.
std::optional<PlannedRun> with_kill_after(const Behaviour& commit, const PlannedRun& parent);

/// Returns `parent` with a further fault of this kind at the target, which comes after
/// `not_before`. Returns nothing if the plan lacks that kind, or the kind does not apply to the
/// request.
std::optional<PlannedRun> with_fault_at(const Behaviour& target, FaultCategory category,
                                        const PlannedRun& parent, Duration not_before,
                                        const FaultPlan& plan);

class Explorer {
 public:
  /// Requires: `plan` outlives this object.
  explicit Explorer(const FaultPlan& plan);

  /// Returns: whether the run has shown a behaviour that no baseline and no earlier run has.
  bool learn(const PlannedRun& run, const RunLesson& lesson);
  /// Sets the rows that the storms hit besides the plan's.
  void set_provoked(std::vector<MatrixRow> rows) { provoked_ = std::move(rows); }

  /// Requires: the plan is not empty.
  PlannedRun next();
  std::optional<PlannedRun> next_learned();
  PlannedRun next_storm();

  std::size_t behaviours() const { return seen_.size(); }
  /// Returns the number of planned and learned runs that next() has not returned yet.
  std::size_t runs_left() const;

 private:
  /// Lower ranks come first. Runs of one rank and generation are shuffled by their hashes.
  using Priority = std::tuple<int, std::uint64_t, std::uint64_t>;

  struct ExactRun {
    PlannedRun run;
    std::vector<Behaviour> behaviours;
    std::vector<Behaviour> premature_commits;
    Duration last_fault;
  };

  void add_runs_at(const Behaviour& target, const PlannedRun& parent, const RunLesson& lesson);
  int rank_of(const Behaviour& target, const PlannedRun& parent) const;
  PlannedRun next_planned();
  std::uint64_t new_seed();

  const FaultPlan& plan_;
  std::set<std::string> seen_;
  std::set<std::string> targeted_;  // A storm shows behaviours, but cannot be a parent.
  std::multimap<Priority, PlannedRun> learned_;
  std::vector<ExactRun> repeated_;  // The runs that were made again for their exact times.
  std::uint64_t turn_ = 0;
  std::size_t next_planned_;
  std::size_t rare_made_ = 0;
  std::uint64_t seeds_ = 0;
  std::vector<MatrixRow> provoked_;
  std::uint64_t storms_ = 0;
};

}  // namespace faultline::harness
