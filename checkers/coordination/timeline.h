// Timeline reconstructs the tree at any zxid from the transactions of a History. A partial timeline
// has only the changes that clients can prove (observed_tree.h).
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "checkers/coordination/history.h"
#include "checkers/verdict.h"

namespace faultline::coordination {

class Timeline {
 public:
  struct Event {
    Zxid zxid = 0;
    EventType type = EventType::created;
    std::string path{};
    bool is_public = true;
    // For a creation, the number of children created under the same parent before this znode.
    std::int64_t older_siblings = 0;
    /// If set, the exact zxid is unknown. It is above this one, and at most `zxid`.
    std::optional<Zxid> after{};

    Zxid earliest() const { return after ? *after + 1 : zxid; }
  };
  /// Returns whether a change that no client has seen is possible in the zxids (after, until].
  using MayHide =
      std::function<bool(EventType type, const std::string& path, Zxid after, Zxid until)>;

  explicit Timeline(const std::vector<Transaction>& transactions);
  /// Creates a partial timeline, in which the events of one zxid have no order.
  Timeline(std::vector<Event> events, MayHide may_hide);

  bool is_partial() const { return static_cast<bool>(may_hide_); }
  bool may_hide(EventType type, const std::string& path, Zxid after, Zxid until) const {
    return is_partial() && may_hide_(type, path, after, until);
  }

  /// Returns the events with zxids in (after, until], in order.
  std::span<const Event> between(Zxid after, Zxid until) const;
  /// Returns the events of one path.
  const std::vector<Event>& of(const std::string& path) const;
  /// Returns nothing if the znode did not exist at `zxid`.
  std::optional<Zxid> mzxid_at(const std::string& path, Zxid zxid) const;
  /// The result is sorted. Requires: the timeline is not partial.
  std::vector<std::string> children_at(const std::string& path, Zxid zxid) const;

 private:
  std::vector<Event> events_;
  std::map<std::string, std::vector<Event>> by_path_;
  /// The creation and deletion events, by parent path.
  std::map<std::string, std::vector<Event>> by_parent_;
  MayHide may_hide_;
};

std::string parent_of(const std::string& path);

// --- text for findings ---

/// Returns text such as "0x2a".
std::string hex(std::int64_t number);
/// Returns text such as "NodeDeleted /a".
std::string event_text(EventType type, const std::string& path);
checkers::Subject znode_subject(std::string path);
checkers::Subject session_subject(SessionId session);
/// Returns a finding about the session, and about the znode at `path` unless that is empty. Its
/// witness is the operations of `steps`.
checkers::Finding finding_of(std::string_view anomaly, const SessionHistory& session,
                             const std::string& path, std::initializer_list<const Step*> steps,
                             const std::string& sentence);

}  // namespace faultline::coordination
