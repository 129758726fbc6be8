// A waiter represents a caller that waits for a decision of the quorum. It lives on the caller's
// stack, and its destructor unregisters it no matter how the wait ends.
#pragma once

#include <cstdint>
#include <optional>

#include "quorum/node/node.h"

namespace faultline::quorum {

struct Node::AppliedWaiter {
  AppliedWaiter(Node& of, const raft::Position& at)
      : node(of), position(at), entry(of.waiters_.emplace(at.index, this)), listed(true) {}
  ~AppliedWaiter() {
    if (listed) node.waiters_.erase(entry);
  }
  AppliedWaiter(const AppliedWaiter&) = delete;
  AppliedWaiter& operator=(const AppliedWaiter&) = delete;

  /// The caller must remove this waiter from the list.
  void finish(Result<> result) {
    listed = false;
    outcome = std::move(result);
    done.set();
  }

  Node& node;
  const raft::Position position;
  const std::multimap<raft::Index, AppliedWaiter*>::iterator entry;
  bool listed;
  Result<> outcome;
  Event done{};
};

struct Node::ReadWaiter {
  explicit ReadWaiter(Node& of) : node(of), id(++of.last_read_) { node.reads_.emplace(id, this); }
  ~ReadWaiter() { node.reads_.erase(id); }
  ReadWaiter(const ReadWaiter&) = delete;
  ReadWaiter& operator=(const ReadWaiter&) = delete;

  void finish(Result<raft::Index> result) {
    outcome = std::move(result);
    done.set();
  }

  Node& node;
  const std::uint64_t id;
  Result<raft::Index> outcome;
  Event done{};
};

}  // namespace faultline::quorum
