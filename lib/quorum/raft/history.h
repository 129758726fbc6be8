// These pure functions decide whether the logs of two nodes can belong to the same quorum.
//
// Raft assumes that two entries with the same term and index are identical. That holds only if no
// voter forgets what it has promised. A majority may start empty, be reformatted or be restored
// from backups. It then reuses old terms for new leaders, and commits different entries at indexes
// that were already committed. The result is a second *history*.
//
// To detect this, the first entry of each term contains the incarnation of its leader. Each node
// also keeps a *lineage*, which records where each term began, like PostgreSQL's timeline history.
// The incarnation of the first leader identifies the history. Nodes attach their `History` to every
// message, and drop the messages of a node that has diverged.
// Design: docs/internals/design/quorum.md#histories.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "quorum/raft/types.h"

namespace faultline::raft {

/// The number of committed terms that a lineage keeps. Logs that share none of these terms are
/// compared only by their founder.
inline constexpr std::size_t lineage_terms_max = 1000;

/// Returns the lineage of a log that begins with this snapshot.
Lineage lineage_of(const SnapshotMeta& snapshot);
/// Returns whether `entry`, which is the log's next entry, begins a term.
bool begins_term(const Lineage& lineage, const Entry& entry);
/// Adds the term that `entry` begins, and drops the oldest terms before `commit` if there are too
/// many.
void add_term(Lineage& lineage, const Entry& entry, Index commit);
/// Returns the lineage of the same log up to the entry `last`.
Lineage lineage_up_to(Lineage lineage, const Position& last);

/// Identifies an entry among all histories. A position alone does not, because a log that was
/// restored from a backup reaches the same position again with other entries.
struct EntryId {
  Position at;
  Incarnation leader;  // The leader of the entry's term, if that is known.

  bool operator==(const EntryId&) const = default;
};

/// Returns the id of the log's entry at `at`.
EntryId identify(const Lineage& lineage, const Position& at);
/// Returns whether the log up to `last` is known to contain `entry`. That is not known if the
/// entry's leader is unknown, or if the lineage has dropped its term.
bool contains(const Lineage& lineage, Index last, const EntryId& entry);

/// The summary of its log that a node sends to other nodes.
struct History {
  /// The lineage is never null, and is shared with the messages that are waiting to be sent.
  std::shared_ptr<const Lineage> lineage;
  Index last;
  Index commit;      // See KnownCommit.
  Term commit_term;  // See KnownCommit.
};

/// The ways in which two logs can contradict each other. None of them occurs within the fault
/// model.
enum class Divergence : std::uint8_t {
  founding,  // The logs were founded separately.
  leaders,   // One term has had two leaders.
  commits,   // One log lacks an entry that the other log had committed.
  /// One log was recovered, but the quorum that it was meant to replace still has a leader.
  recovery,
};

/// Returns nothing if one quorum can have produced both logs. The order of the arguments does not
/// matter.
std::optional<Divergence> find_divergence(const History& one, const History& other);

/// Returns whether `own` contains a forced recovery in a term later than every term of `other`.
bool was_recovered_after(const History& own, const History& other);

/// What has happened, as a sentence for an operator.
std::string_view cause_of(Divergence divergence);

}  // namespace faultline::raft
