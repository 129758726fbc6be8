// The oracle checks the invariants between all nodes of a cluster after every step (Figure 3 of the
// Raft paper).
//
// Each change is compared with the earlier observations of all nodes, so the cost of a check
// depends only on the size of the change. For each (term, index), the oracle stores the content and
// the predecessor's term, which proves log matching by induction. For each committed index, it
// stores the entry and the resulting state of the state machine.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "disk.h"
#include "quorum/raft/core.h"

namespace faultline::raft::testing {

enum class Rule : std::uint8_t {
  election_safety,
  leader_append_only,
  log_matching,
  leader_completeness,
  state_machine_safety,
  monotone,
  one_vote,
  durable_majority,
  read_index,
  core_invariant,
  fatal,
  progress,
};

std::string_view to_string(Rule rule);

struct Violation {
  Rule rule;
  std::string what;
};

/// The state of the state machine, which is a hash of all applied entries.
struct Machine {
  Index applied;
  std::uint64_t state = 0;
};

std::uint64_t digest_of(const Entry& entry);
void apply_to(Machine& machine, const Entry& entry);
/// Returns a snapshot of the machine with `size` bytes. `size` must be a positive multiple of 8.
std::string bytes_of(const Machine& machine, std::size_t size);
std::uint64_t state_in(std::string_view bytes);

/// Maps each directory to its disk. A wiped directory keeps its old content here.
using DiskOf = std::map<ReplicaKey, const Disk*>;

class Oracle {
 public:
  /// A core's term, commit index and leadership before a step. The oracle compares them with the
  /// state after the step.
  struct Before {
    Term term;
    Index commit;
    bool led = false;
  };
  void after_step(const Core& core, const Before& before, const Effects& effects,
                  const Machine& machine_before, const DiskOf& disks);
  void check_restored(const Core& core, Index index, std::uint64_t state);
  void read_asked(std::uint64_t id) { reads_[id] = committed_end(); }
  void report(Rule rule, std::string what);
  /// Disables the white-box checks and the checks of a single node's promises.
  void outcomes_only() { outcomes_only_ = true; }

  /// Returns the greatest index that any node has applied.
  Index committed_end() const { return Index(static_cast<std::int64_t>(committed_.size())); }
  std::uint64_t state_at(Index index) const;
  const std::optional<Violation>& violation() const { return violation_; }
  std::size_t leaders() const { return leaders_.size(); }

 private:
  struct Known {
    Term previous_term;
    std::uint64_t digest;
  };
  struct Committed {
    Position at;
    std::uint64_t digest;
    std::uint64_t state;
  };

  void check_leadership(const Core& core, const Before& before, const Effects& effects);
  void check_appends(const Core& core, const Effects& effects);
  void check_votes(const Effects& effects);
  void check_applied(const Core& core, const Effects& effects, Machine machine,
                     const DiskOf& disks);
  void check_majority(const Core& core, const Position& position, const DiskOf& disks);

  std::map<Term, ReplicaKey> leaders_;
  std::map<Position, Known> entries_;
  std::vector<Committed> committed_;  // The committed entries, starting at index 1.
  std::map<std::pair<ReplicaKey, Term>, ReplicaKey> votes_;
  std::map<std::uint64_t, Index> reads_;
  std::optional<Violation> violation_;
  bool outcomes_only_ = false;
};

}  // namespace faultline::raft::testing
