// The oracle checks that the nodes of one simulated quorum agree. Unlike a node, it sees the state
// of all nodes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/endian.h"
#include "catch2.h"
#include "quorum/node/state_machine.h"

namespace faultline::quorum::test {

/// The number that identifies a command. Each number is proposed only once.
using Id = std::uint64_t;
inline constexpr Id no_id = 0;  // The id of an entry that is not a command.

inline Id id_of(const raft::Entry& entry) {
  const auto* command = std::get_if<raft::Command>(&entry.body);
  return command == nullptr ? no_id : load_be<Id>(command->data.data());
}

inline Slice command_of(Id id) {
  Buffer buffer(sizeof(Id));
  store_be<Id>(buffer.data(), id);
  return std::move(buffer).freeze();
}

class Oracle {
 public:
  /// Records that a node has applied an entry. All nodes must apply the same entries.
  void applied(const raft::Entry& entry) {
    const auto index = static_cast<std::size_t>(entry.at.index.value());
    if (index > log_.size() + 1 || index == 0)
      FAIL("entry " << index << " was applied before those in front of it");
    const Seen seen{entry.at, id_of(entry)};
    if (index <= log_.size()) {
      if (log_[index - 1] != seen) FAIL("two nodes applied different entries at " << index);
      return;
    }
    log_.push_back(seen);
    if (seen.id != no_id && !applied_.insert(seen.id).second)
      FAIL("command " << seen.id << " was applied twice");
  }

  /// Returns the commands in the entries up to `last`.
  std::vector<Id> commands_up_to(raft::Index last) const {
    std::vector<Id> result;
    for (std::size_t i = 0; i < static_cast<std::size_t>(last.value()); ++i) {
      if (log_.at(i).id != no_id) result.push_back(log_[i].id);
    }
    return result;
  }

  Id next_id() { return ++last_id_; }
  raft::Index end() const { return raft::Index(static_cast<std::int64_t>(log_.size())); }

  /// Records an acknowledgement that a proposer has received.
  void acknowledged(const std::vector<Id>& ids, raft::Index last) {
    acknowledged_.insert(acknowledged_.end(), ids.begin(), ids.end());
    acknowledged_to_ = std::max(acknowledged_to_, last);
  }
  void refused(const std::vector<Id>& ids) {
    refused_.insert(refused_.end(), ids.begin(), ids.end());
  }

  /// A read that begins now must see the entries up to this index.
  raft::Index acknowledged_to() const { return acknowledged_to_; }
  std::size_t acknowledged_count() const { return acknowledged_.size(); }

  void check_what_was_told() const {
    for (const Id id : acknowledged_) {
      if (!applied_.contains(id)) FAIL("command " << id << " was acknowledged and is not there");
    }
    for (const Id id : refused_) {
      if (applied_.contains(id))
        FAIL("command " << id << " was said to have been replaced, and is there");
    }
  }

 private:
  struct Seen {
    raft::Position at;
    Id id = no_id;
    bool operator==(const Seen&) const = default;
  };

  std::vector<Seen> log_;  // The entries that any node has applied.
  std::set<Id> applied_;
  std::vector<Id> acknowledged_;
  std::vector<Id> refused_;
  raft::Index acknowledged_to_;
  Id last_id_ = 0;
};

/// A state machine that stores all commands in order.
class Ledger final : public StateMachine {
 public:
  explicit Ledger(Oracle& oracle) : oracle_(oracle) {}

  Result<> check_command(const Slice&) const override { return {}; }
  Result<> check_snapshot(const Slice& snapshot) const override {
    if (snapshot.size() % sizeof(Id) != 0)
      FAIL("the chunks of a snapshot were put together wrongly");
    return {};
  }

  Result<> reset(const raft::Position& last, const Slice& snapshot) override {
    ids_.clear();
    for (std::size_t at = 0; at < snapshot.size(); at += sizeof(Id))
      ids_.push_back(load_be<Id>(snapshot.data() + at));
    if (ids_ != oracle_.commands_up_to(last.index))
      FAIL("a snapshot is not what was applied up to its end");
    ++resets_;
    return {};
  }

  Result<> apply(const raft::Entry& entry) override {
    oracle_.applied(entry);
    if (const Id id = id_of(entry); id != no_id) ids_.push_back(id);
    return {};
  }

  SnapshotPieces snapshot() override {
    Buffer buffer(ids_.size() * sizeof(Id));
    std::size_t at = 0;
    for (const Id id : ids_) {
      store_be<Id>(buffer.data() + at, id);
      at += sizeof(Id);
    }
    return in_one_piece(std::move(buffer).freeze());
  }

  void stepped() override { ++steps_; }

  const std::vector<Id>& ids() const { return ids_; }
  int resets() const { return resets_; }
  int steps() const { return steps_; }

 private:
  Oracle& oracle_;
  std::vector<Id> ids_;
  int resets_ = 0;
  int steps_ = 0;
};

}  // namespace faultline::quorum::test
