// RequestedChanges says which changes of the tree the clients' requests can explain.
//
// A successful write has its zxid. A request without a response may have taken effect, but only
// between the responses before and after it, because ZooKeeper keeps a session's requests in order.
// Besides, the servers delete containers, znodes with a TTL, and the ephemeral znodes of a session
// that has ended. No other change is possible, as long as the history has all writers of a path.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/coordination/history.h"

namespace faultline::coordination {

/// A step with its session.
struct Observation {
  const SessionHistory* session = nullptr;
  const Step* step = nullptr;
};

class RequestedChanges {
 public:
  /// `history` must outlive this object.
  explicit RequestedChanges(const History& history);

  /// Returns the successful writes by their zxids.
  const std::multimap<Zxid, Observation>& writes() const { return writes_; }

  // The next three functions are about the zxids in (after, until].

  /// Returns whether a request without a response may have made this change, with `data` if given.
  bool may_be_unanswered(EventType type, const std::string& path, Zxid after, Zxid until,
                         const std::optional<std::string>& data = {}) const;
  /// Returns whether this change is possible without a successful write.
  bool may_be_hidden(EventType type, const std::string& path, Zxid after, Zxid until) const;
  std::int64_t unanswered_creates_below(const std::string& parent, Zxid after, Zxid until) const;

  /// Returns the session that owns the znode whenever it exists, or 0 if there is no such session.
  SessionId sole_owner(const std::string& path) const;
  bool is_public(const std::string& path) const;

 private:
  struct Unanswered {
    const Change* change;
    Zxid after;
    Zxid until;
  };

  void add_unanswered(const SessionHistory& session, const Step& request);
  std::vector<const Change*> unanswered_below(const std::string& parent, Zxid after,
                                              Zxid until) const;
  std::vector<const Change*> creations_of(const std::string& path) const;
  bool may_vanish(const Change& creation, Zxid until) const;

  std::multimap<Zxid, Observation> writes_;
  std::multimap<std::string, Unanswered> unanswered_;    // By the parent's path.
  std::multimap<std::string, const Change*> creations_;  // By path or prefix, also unanswered ones.
  std::set<std::string> removable_;     // The paths that expire, or that a request deletes.
  std::map<SessionId, Zxid> alive_at_;  // The zxid of the last successful response.
};

/// The length of the number at the end of a sequential znode's name.
inline constexpr std::size_t sequence_digits = 10;

}  // namespace faultline::coordination
