// Service holds the state that the client connections of one server share. It accepts connections,
// and passes them the outcomes of committed commands.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "reserve/disk_budget.h"
#include "tls/context.h"
#include "zookeeper/server/config.h"
#include "zookeeper/server/connection.h"
#include "zookeeper/server/next_start.h"
#include "zookeeper/server/replica.h"
#include "zookeeper/server/session_tracker.h"
#include "zookeeper/server/store_check.h"

namespace faultline::zookeeper {

inline constexpr std::string_view why_clients_are_sent_away =
    "the disk is full, and other servers have space";

class Service {
 public:
  /// All arguments must outlive the service.
  Service(Env& environment, const ServerConfig& settings, Replica& own_replica,
          const DiskBudget& disk);

  Env& env;
  const ServerConfig& config;
  Replica& replica;
  SessionTracker sessions;
  NextStart next_start;
  WatchTable watches;
  MemoryPool memory;                   // The memory for requests and responses.
  MemoryAccount event_memory{memory};  // The memory of all EventBatches.
  Traffic traffic;
  Duration queued_cost{};  // The total cost of the waiting requests of all connections.
  Mutex costly_writes;     // A costly write holds this lock until the write is applied.
  Time next_costly_write_at{};
  std::uint64_t refused_sessions = 0;    // The refusals because of maxSessions.
  std::uint64_t refused_ephemerals = 0;  // The refusals because of maxEphemeralBytes.
  StoreCheck* store_check = nullptr;     // The pointer is null without secureClientPort.

  /// Serves clients until it is cancelled, and then ends their connections. `tls` is nullptr for
  /// plain text.
  void serve(Listener& listener, const tls::Context* tls);
  /// Closes the connections that have timed out or must move to another server. Call it once per
  /// round interval.
  void check_connections();

  Time now() const { return env.clock.now(); }
  /// Returns whether this server accepts clients: there is a leader, or was one a moment ago, and
  /// sends_clients_away() is false.
  bool is_serving() const;
  /// Returns the text of a failing /ready, or an empty string if this server is ready.
  std::string why_not_ready() const;
  /// Returns whether this server's disk is full while another voter's is not. If all disks are
  /// full, clients stay so that they can read and delete.
  bool sends_clients_away() const;
  bool is_tree_full() const { return replica.state().tree.bytes() >= config.tree_bytes_max; }
  bool is_disk_full() const { return !disk_.suffices_for(DiskUse::produced, 0); }
  bool are_sessions_full() const {
    return std::ssize(replica.state().sessions) >= config.sessions_max;
  }
  const DiskBudget& disk() const { return disk_; }
  /// Whether the tree and the disk have space for more.
  bool admits_growth();
  const std::map<std::uint64_t, Connection*>& connections() const { return connections_; }

  // --- for connections ---

  void add(std::uint64_t id, Connection& connection);
  void remove(std::uint64_t id, std::uint64_t ticket);
  /// Returns a ticket, which identifies a command among those of all servers. Connection `id`
  /// receives the first outcome of that command.
  std::uint64_t issue_ticket(std::uint64_t id);
  /// From now on, connection `id` receives the outcomes of the session's writes.
  void bind(SessionId session, std::uint64_t id);
  std::string sample_password();

 private:
  void accept(std::unique_ptr<Stream> stream, const tls::Context* tls, TaskGroup& tasks);
  void applied(const Command& command, const Outcome& outcome);
  void fire_watches(const std::vector<Change>& changes);
  Connection* connection_of(SessionId session) const;

  const DiskBudget& disk_;
  std::map<std::uint64_t, Connection*> connections_;
  std::map<std::string, std::int64_t> count_by_address_;
  std::map<SessionId, std::uint64_t> owners_;
  std::map<std::uint64_t, std::uint64_t> tickets_;  // Maps each ticket to its connection.
  std::uint64_t last_id_ = 0;
  std::uint64_t last_ticket_;
  bool tree_is_full_ = false;
  bool sent_clients_away_ = false;  // Whether the server turned clients away in the last round.
};

}  // namespace faultline::zookeeper
