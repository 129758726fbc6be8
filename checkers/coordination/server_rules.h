// Rules about the inside of a server with ZooKeeper's semantics, checked as it applies its log.
//
// All servers run the same code, so comparing them with each other cannot find a mistake that they
// share. And a client notices a wrong counter only if it asks for it.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "checkers/coordination/history.h"
#include "checkers/verdict.h"

namespace faultline::coordination {

/// What a server derives for a znode from the transactions that have changed it and its children.
struct DerivedStat {
  Zxid czxid = 0;
  Zxid mzxid = 0;
  Zxid pzxid = 0;
  std::int32_t version = 0;
  std::int32_t cversion = 0;
  std::int32_t children = 0;
  std::int64_t owner = 0;  // The session under which the index of ephemerals lists it.

  bool operator==(const DerivedStat&) const = default;
};
using DerivedTree = std::map<std::string, DerivedStat, std::less<>>;

/// Checks `tree-differs-from-log`.
class RebuiltTree {
 public:
  explicit RebuiltTree(DerivedTree initial) : tree_(std::move(initial)) {}

  void apply(const Transaction& transaction);
  /// Requires: the server has applied the same transactions.
  std::optional<checkers::Finding> compare(const std::string& server,
                                           const DerivedTree& held) const;

 private:
  DerivedTree tree_;
  Zxid zxid_ = 0;
};

/// Checks `stale-command-applied` for one server. Each connection of a session has an epoch, and
/// numbers its requests from 1.
class SessionFence {
 public:
  enum class Kind : std::uint8_t { request, resume, expire };
  struct Turn {
    std::int64_t epoch = 0;
    std::int64_t sequence = 0;
  };

  /// The session is new, or was loaded from a snapshot after the request `last`.
  void opened(std::int64_t session, Turn last) { sessions_[session] = last; }
  void ended(std::int64_t session) { sessions_.erase(session); }
  /// The server has let a command take effect.
  std::optional<checkers::Finding> applied(const std::string& server, Kind kind,
                                           std::int64_t session, Turn turn);

 private:
  std::map<std::int64_t, Turn> sessions_;
};

}  // namespace faultline::coordination
