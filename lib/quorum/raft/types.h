// The basic types of the quorum: voters, positions in the log, entries.
//
// A voter is identified by its node *and* its data directory (KIP-853). A node that returns with an
// empty disk has lost its votes and acknowledged entries, so it counts as a different voter.
// Indexes start at 1, as in the Raft paper. Position 0 precedes the first entry and matches in
// every log.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "base/slice.h"
#include "base/strong.h"

namespace faultline::raft {

using Term = Strong<struct TermTag, std::int32_t>;  // Kafka calls a term an epoch.
/// The index of a log entry. Index 0 precedes the first entry.
using Index = Strong<struct IndexTag, std::int64_t>;
using NodeId = Strong<struct NodeIdTag, std::int32_t>;

/// Returns the index before `index`.
constexpr Index before(Index index) { return index + -1; }
/// Returns the index after `index`.
constexpr Index next_after(Index index) { return index + 1; }

/// A random identifier assigned when a directory is formatted. The all-zero value means unknown,
/// and matches any directory.
struct DirectoryId {
  std::uint64_t high = 0;
  std::uint64_t low = 0;

  constexpr bool known() const { return high != 0 || low != 0; }
  constexpr auto operator<=>(const DirectoryId&) const = default;
};

/// Identifies a node together with its directory, which stores the node's promises: its votes and
/// its acknowledged entries.
struct ReplicaKey {
  NodeId node;
  DirectoryId directory;

  constexpr auto operator<=>(const ReplicaKey&) const = default;
};

/// An entry's term and index. Two logs are compared by positions.
struct Position {
  Term term;
  Index index;

  /// Orders positions by term and then by index. This is the "up-to-date" order of section 5.4.1 of
  /// the paper.
  constexpr auto operator<=>(const Position&) const = default;
};

struct Voter {
  ReplicaKey key;
  /// The "host:port" of the voter's quorum listener. The core only passes this value on.
  std::string endpoint;

  bool operator==(const Voter&) const = default;
};

/// The voters, ordered by key. No node appears twice.
class VoterSet {
 public:
  VoterSet() = default;
  /// Requires: no node is named twice.
  explicit VoterSet(std::vector<Voter> voters);

  bool contains(const ReplicaKey& key) const { return find(key) != nullptr; }
  const Voter* find(const ReplicaKey& key) const;
  const Voter* find(NodeId node) const;
  std::size_t size() const { return voters_.size(); }
  bool empty() const { return voters_.empty(); }
  /// Returns the smallest number of voters that is more than half.
  std::size_t majority() const { return voters_.size() / 2 + 1; }
  /// The greatest value that a majority of the voters has reached. `value_of(voter)` is a voter's
  /// value.
  template <class ValueOf>
  auto reached_by_majority(ValueOf value_of) const {
    std::vector<std::invoke_result_t<ValueOf, const Voter&>> values;
    values.reserve(voters_.size());
    for (const Voter& voter : voters_) values.push_back(value_of(voter));
    const auto last_of_majority = values.begin() + static_cast<std::ptrdiff_t>(majority() - 1);
    std::ranges::nth_element(values, last_of_majority, std::greater());
    return *last_of_majority;
  }
  auto begin() const { return voters_.begin(); }
  auto end() const { return voters_.end(); }

  /// Return the set with one voter added or removed. Requires: for with(), the node is not in the
  /// set yet; for without(), it is in the set.
  VoterSet with(Voter voter) const;
  VoterSet without(const ReplicaKey& key) const;

  bool operator==(const VoterSet&) const = default;

 private:
  std::vector<Voter> voters_;
};

/// Identifies one start of a node's process. The value is random, so a node that was restored from
/// a backup or formatted again cannot repeat it. An all-zero value means unknown.
///
/// Versions that predate incarnations wrote the leader's directory id into the same 16 bytes of the
/// log, and they replicate those bytes unchanged. A mark in the first 32 bits distinguishes an
/// incarnation from a directory id.
struct Incarnation {
  std::uint64_t high = 0;
  std::uint64_t low = 0;

  static constexpr std::uint64_t mark = 0x696e6361;           // "inca"
  static constexpr std::uint64_t recovery_mark = 0x7265636f;  // "reco"
  /// Builds an incarnation from 96 of these random bits.
  static constexpr Incarnation of(std::uint64_t high, std::uint64_t low) {
    return {mark << 32 | high >> 32, low};
  }

  constexpr bool known() const { return high != 0 || low != 0; }
  constexpr bool is_random() const { return high >> 32 == mark || is_of_recovery(); }
  /// Returns whether the term was started by a forced recovery (Core::force_sole_voter()) rather
  /// than an election.
  constexpr bool is_of_recovery() const { return high >> 32 == recovery_mark; }
  constexpr Incarnation as_recovery() const {
    return {recovery_mark << 32 | (high & 0xffffffff), low};
  }
  constexpr auto operator<=>(const Incarnation&) const = default;
};

/// The first entry of a term, and the process that wrote it.
struct TermStart {
  Position at;
  Incarnation leader;  // If the leader is unknown, the term may have begun before `at`.

  bool operator==(const TermStart&) const = default;
};

/// The terms of a log, including those compacted into a snapshot. See history.h for how they
/// identify a history.
struct Lineage {
  /// The leader of the first committed term. It is unknown if an older version founded the quorum.
  Incarnation founder;
  std::vector<TermStart> terms;  // The most recent terms, in ascending order.

  bool operator==(const Lineage&) const = default;
};

/// The first entry of every term: a leader commits it to learn what else is committed (section 8 of
/// the paper).
struct NewLeader {
  NodeId node;
  Incarnation incarnation;
  bool operator==(const NewLeader&) const = default;
};

/// A command for the state machine. It is atomic: snapshots and reads see all of an entry or
/// nothing.
struct Command {
  Slice data;
};

/// A new voter set. It takes effect as soon as the entry is appended, even before it is committed.
struct VotersChanged {
  VoterSet voters;
  bool operator==(const VotersChanged&) const = default;
};

struct Entry {
  Position at;
  std::variant<NewLeader, Command, VotersChanged> body;

  /// Returns the approximate encoded size, which is used to limit message sizes.
  std::size_t size_bytes() const;
};

/// The state that must be durable before a node responds ("persistent state" in Figure 2 of the
/// paper).
struct HardState {
  Term term;
  std::optional<ReplicaKey> vote;  // The candidate that this node voted for in `term`.

  bool operator==(const HardState&) const = default;
};

/// The last entry that a node knows to be committed. Raft does not require persisting it. We do, so
/// that a node can tell whether a conflicting log has lost committed data or merely replaces
/// uncommitted entries.
struct KnownCommit {
  /// No term is later than this one.
  static constexpr Term any_term{std::numeric_limits<std::int32_t>::max() / 2};

  Position at;
  Term term = any_term;  // The entry was committed in this term or earlier.

  bool operator==(const KnownCommit&) const = default;
};

/// A snapshot holds the effect of all entries up to and including `last`, and the voter set at that
/// position.
struct SnapshotMeta {
  Position last;
  VoterSet voters;
  std::uint64_t size_bytes = 0;
  /// The lineage up to `last`. It is empty if an older version wrote the snapshot.
  Lineage lineage{};
  VoterSet replaced_voters{};  // See Core::replaced_voters().

  bool operator==(const SnapshotMeta&) const = default;
};

/// Formats a value for tests and traces. A key is "3", or "3/9f1c…" if its directory is known. A
/// position is "4.17" for term 4, index 17.
std::string to_string(const ReplicaKey& key);
std::string to_string(const Position& position);

}  // namespace faultline::raft
