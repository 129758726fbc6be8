// The versions of lists. A list shows its own history: [1 2 3] was [1 2] before. So the longest
// list read from a key gives the order of the key's versions, and any appended value that is
// missing from that list came later.
//
// What is derived from it, for transactions that took effect:
//   ww  the writer of a version -> the writer of the next version; the last version's writer ->
//       every writer never seen
//   wr  the writer of the last element of a list -> every reader of that list
//   rw  a reader of a list -> the writer of the next version; of the whole list: every writer never
//       seen
// A writer is "never seen" if no read returned its value. A list that is not a prefix of the
// longest list contradicts the order, and contributes only its wr edge. Its key then gets no edges
// to unseen writers. Each pass scans the history once, in order, and touches only the keys in use
// at that point.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/finding_list.h"
#include "checkers/isolation/dependency_graph.h"
#include "checkers/isolation/versions.h"
#include "checkers/isolation/write_index.h"

namespace faultline::transactions {

class ListVersions {
 public:
  /// Keeps references to both.
  ListVersions(const TransactionHistory& history, WriteIndex& writes);

  const Effective& effective() const { return effective_; }
  /// Finds the anomalies that the lists alone show: garbage-read, duplicate-elements,
  /// incompatible-order, G1a, dirty-update.
  void find_version_anomalies(checkers::FindingList& found) const;
  /// Adds ww, wr and rw edges.
  void add_edges(EdgeList& edges) const;
  /// A proof that `from` -> `to` is an edge of this kind.
  Evidence evidence(std::uint32_t from, std::uint32_t to, EdgeKind kind) const;

  // The checks of single transactions use these functions (list_reads.h).

  /// Returns whether the result of the read `operation` is a prefix of the longest list. The read
  /// must belong to an ok transaction.
  bool fits(std::uint32_t operation) const { return !misfit_[operation]; }
  /// Returns the write of a list's last element, or nullptr.
  const Write* last_write(const MicroOperation& read) const;
  /// Returns the writer of the element at `position` in the longest list of `key`, or
  /// no_transaction.
  std::uint32_t writer_at(Key key, std::uint32_t position) const;
  /// Returns whether the result of the read `operation` contains an element twice.
  bool has_duplicate(std::uint32_t operation) const;

 private:
  // A position in the longest list of a key. Each key has one extra entry for the end of the list.
  struct Position {
    std::uint32_t writer = no_transaction;
    /// The first position at or after this one that is a version, meaning that its writer took
    /// effect and its element is not a duplicate.
    std::uint32_t next = 0;
  };
  struct Order {
    std::uint32_t read = no_operation;  // The read that returned the longest list.
    std::uint32_t length = 0;
    std::uint32_t duplicate = no_operation;  // The position of the first repeated element.
    // The first read that is incompatible with the longest list.
    std::uint32_t misfit = no_operation;
    std::size_t positions = 0;  // The index of the key's first entry in positions_.
  };
  struct Garbage {
    std::uint32_t key;
    std::uint32_t value;
    std::uint32_t operation;
  };

  template <class Visit>
  void for_each_ok_read(Visit visit) const;
  void find_longest();
  void place_elements();
  void place_elements_of(Key key, Order& order);
  void find_misfits();
  void link_versions();
  void note_read_of(Key key, std::uint32_t value, std::uint32_t operation);
  void add_read_edges(EdgeList& edges, std::vector<std::uint64_t>& last_readers) const;
  void add_version_edges(EdgeList& edges, std::span<const std::uint64_t> last_readers) const;
  std::vector<std::uint32_t> unseen_writers(Key key) const;
  bool own(std::uint32_t transaction, const MicroOperation& read) const;
  std::uint32_t transaction_of(std::uint32_t operation) const;
  std::span<const std::uint32_t> longest(Key key) const;
  Evidence ww_evidence(std::uint32_t from, const MicroOperation& append) const;
  Evidence rw_evidence(const MicroOperation& read, std::uint32_t to) const;

  const TransactionHistory& history_;
  WriteIndex& writes_;
  Effective effective_;
  std::vector<Order> orders_;  // The version order of each key.
  std::vector<Position> positions_;
  std::vector<bool> misfit_;  // Whether each operation is an incompatible read.
  /// The first read of each (key, value) pair that was never written.
  std::vector<Garbage> garbage_;
  std::vector<Garbage> aborted_;  // The values that were read although their transactions failed.
};

/// Returns the position of the first element that repeats an earlier one, or the size of the list
/// if there is none.
std::uint32_t first_duplicate(std::span<const std::uint32_t> list);

}  // namespace faultline::transactions
