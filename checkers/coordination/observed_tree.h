// ObservedTree rebuilds the tree from the clients' responses and events alone, and finds where they
// contradict each other. That is all the evidence there is on real servers.
//
// Each write, read, listing and event shows the state of some znodes at a zxid. In the order of
// their zxids, two such states of one znode must be equal, or a request must explain the difference
// (requested_changes.h). The changes that are proven in this way form a partial Timeline, against
// which the watches are checked.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/coordination/requested_changes.h"
#include "checkers/coordination/timeline.h"

namespace faultline::coordination {

class ObservedTree {
 public:
  /// Both arguments must outlive this object and its timeline.
  ObservedTree(const History& history, const RequestedChanges& requested);

  const std::vector<checkers::Finding>& contradictions() const { return contradictions_; }
  Timeline timeline() const;

  /// The newest evidence that a znode exists.
  struct LastSeen {
    Zxid zxid = 0;
    Observation by;
  };
  const std::map<std::string, LastSeen>& last_seen() const { return last_seen_; }
  /// Returns when a client first missed a znode that only the end of this session can have deleted.
  std::optional<Time> seen_ended(SessionId session) const;

 private:
  struct State {
    Zxid zxid = 0;
    bool exists = false;
    std::optional<Zxid> mzxid{};
    Observation by{};
  };
  struct KnownChange {
    EventType type;
    const Change* requested;  // Null unless the request has got its response.
  };
  struct Znode {
    std::vector<State> states;
    std::map<Zxid, KnownChange> changes;
    std::map<Zxid, std::size_t> child_changes;  // How many there are at each zxid, at least.
    std::map<Zxid, Observation> listings;
  };

  void add_change(const std::string& path, KnownChange change, const Observation& by);
  void add_event(const Observation& event);
  void add_read(const Observation& read);
  void add_listing(const Observation& listing);
  void add_absences(const std::string& path, Znode& znode) const;
  void follow(const std::string& path, Znode& znode);
  bool explain(const std::string& path, const State& before, const State& state);
  void contradict(const std::string& path, const State& before, const State& state);

  const RequestedChanges& requested_;
  std::map<std::string, Znode> znodes_;
  std::vector<Timeline::Event> inexact_;  // The changes whose exact zxid no client has seen.
  std::map<std::string, LastSeen> last_seen_;
  std::map<SessionId, Time> seen_ended_;
  std::vector<checkers::Finding> contradictions_;
};

}  // namespace faultline::coordination
