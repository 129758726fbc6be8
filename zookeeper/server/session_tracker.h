// SessionTracker keeps active sessions alive and expires silent sessions.
//
// In each round every server reports to the leader which of its sessions were active. The leader
// checks with a majority that it still leads. Then it confirms the reports, and proposes the end of
// the sessions that were silent for their timeouts.
//
// A confirmation gives the server a *lease*: the quorum knows of all activity of the server's
// clients up to that report. If the lease is older than a third of a session's timeout, the server
// closes that session's connection, so that the client still has time to find another server.
// Clients do not notice a shorter gap, such as an election. Design:
// docs/internals/design/zookeeper.md.
//
// A report also says whether its server's disk is full, and a confirmation names all such servers.
// Without reconfig, a report has the members of the server's zoo.cfg too (member_files.h).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reserve/disk_budget.h"
#include "zookeeper/server/config.h"
#include "zookeeper/server/member_files.h"
#include "zookeeper/server/replica.h"
#include "zookeeper/server/session_timers.h"

namespace faultline::zookeeper {

class SessionTracker {
 public:
  /// All arguments must outlive the tracker.
  SessionTracker(Env& env, const ServerConfig& config, Replica& replica, const DiskBudget& disk);

  /// Both run until they are cancelled. Errors: cancelled.
  Result<> run_reports();
  Result<> run_expiry();

  /// Records that a client of this server has sent a request. One call between two reports is
  /// enough.
  void note_activity(SessionId session) { active_[session] = last_report_at_; }
  Time last_report_at() const { return last_report_at_; }
  /// Returns the creation time of the newest report that the leader has confirmed, or nothing
  /// before the first confirmation.
  std::optional<Time> lease() const;
  /// Returns the servers that the leader has recently heard from, including the leader.
  const std::vector<std::int32_t>& live_servers() const { return live_servers_; }
  /// Returns whether `server` is alive and has not reported a full disk. Before the first
  /// confirmation, returns true for every server.
  bool may_have_space(std::int32_t server) const;
  /// On the leader, returns the files of the voters that have reported within the last tick.
  MemberFiles files_of_voters() const;

 private:
  struct Note {
    bool is_confirmation = false;
    std::int64_t made_at_ns = 0;  // The time of the report, on the reporting server's clock.
    std::vector<SessionId> sessions{};
    std::vector<std::int32_t> live_servers{};
    /// In a report, this list holds the sender or is empty.
    std::vector<std::int32_t> full_servers{};
    std::string file{};  // The `server.N` lines. They are left out if there are none.

    static bool fields(auto& io, auto& self) {
      if (!io(self.is_confirmation, self.made_at_ns, self.sessions, self.live_servers,
              self.full_servers))
        return false;
      if constexpr (std::remove_reference_t<decltype(io)>::reads) {
        return io.remaining() == 0 || io(self.file);
      } else {
        return self.file.empty() || io(self.file);
      }
    }
  };
  struct ReportedFile {
    std::string text;
    Members members;  // This is empty if the text cannot be parsed.
    Time at;
  };

  void send(const raft::ReplicaKey& to, const Note& note);
  void take(const raft::ReplicaKey& from, const Note& note);
  void take_file(const raft::ReplicaKey& from, const std::string& text);
  void take_confirmation(const Note& confirmation);
  SessionTimers* timers();
  void confirm_and_expire();
  void expire();

  // These members never change.
  Env& env_;
  const ServerConfig& config_;
  Replica& replica_;
  const DiskBudget& disk_;
  const Time started_at_;
  const std::string own_file_;  // This is empty if the files do not decide who votes.

  // State of every server.
  /// Maps each active session to the time of the last report before its activity.
  std::map<SessionId, Time> active_;
  Time last_report_at_;
  std::optional<Time> lease_;
  std::vector<std::int32_t> live_servers_;
  std::vector<std::int32_t> full_servers_;

  // State of the leader only.
  std::optional<SessionTimers> timers_;
  raft::Term timers_term_;
  std::map<raft::ReplicaKey, std::int64_t> unconfirmed_;  // The time of each server's last report.
  std::map<std::int32_t, Time> reported_at_;
  std::map<std::int32_t, bool> reported_full_;
  std::map<raft::ReplicaKey, ReportedFile> reported_files_;
};

}  // namespace faultline::zookeeper
