// Admission: which connections a process keeps, on all of its listeners, and the memory that they share.
//
// Clients count against max.connections and max.connections.per.ip, the nodes of the cluster do not. But a node looks like a
// client until it has proved itself. So a connection beyond the limits is kept for a moment, *on probation*: it may do the
// handshake and nothing else. When there are too many of those, the oldest is closed, once it has had the time for a handshake.
//
// Peers without credentials must not keep clients out. So at the limit, a new client replaces a connection to the quorum's port
// whose peer is not a node. If there is none, it replaces a connection that has not finished its login within a second.
#pragma once

#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <string>

#include "broker/config/broker_config.h"
#include "broker/server/handlers/peer_memory.h"
#include "broker/server/login_budget.h"
#include "runtime/env.h"

namespace faultline {

class Admission {
 public:
  /// What a new connection has to show before its seat is safe from other connections.
  enum class Proof : std::uint8_t {
    none,
    login,        // a TLS handshake or a SASL login, whichever ends later
    cluster_key,  // on the quorum's port
  };

  /// The place of one connection. Its stream outlives it.
  class Seat {
   public:
    Seat(Admission& admission, Stream& stream, Proof proof);
    ~Seat();
    Seat(const Seat&) = delete;
    Seat& operator=(const Seat&) = delete;

    bool on_probation() const { return !limit_reached_.empty(); }
    /// Whether the connection is to be closed at once: a cluster of one has no other nodes.
    bool refused() const { return on_probation() && admission_.config_.is_alone(); }
    /// The peer has finished its login.
    void log_in();
    /// The peer has proved that it is a node of the cluster.
    void promote(PeerMemory& memory);

   private:
    friend class Admission;
    void vacate();
    void end_wait_for_proof();

    Admission& admission_;
    Stream& stream_;
    const Time since_;
    const Proof proof_;
    std::optional<std::list<Seat*>::iterator> unproved_;  // in Admission::unproved()
    std::string_view limit_reached_;                      // the name of the limit
    bool counted_ = false;
  };

  /// `config` outlives this.
  Admission(Env& env, const BrokerConfig& config);

  /// Suspends until one more connection can be on probation. Errors: cancelled.
  Result<> wait_for_capacity();
  PeerPools& client_pools() { return client_pools_; }
  /// For the requests of peers that have not logged in yet, so that these cannot take the memory of clients that have.
  MemoryPool& login_pool() { return login_pool_; }
  LoginBudget& login_budget() { return login_budget_; }

 private:
  /// Returns: the name of the limit that one more client from `host` would exceed; empty if there is none.
  std::string_view limit_for(const std::string& host) const;
  void evict_for(const std::string& host);
  std::list<Seat*>& unproved(Proof proof) { return proof == Proof::login ? without_login_ : without_key_; }

  // Constant after construction.
  Env& env_;
  const BrokerConfig& config_;
  // Volatile.
  PeerPools client_pools_;
  PeerPools node_pools_;
  MemoryPool login_pool_{8 << 20};
  LoginBudget login_budget_;
  std::int32_t clients_ = 0;
  std::map<std::string, std::int32_t> clients_by_host_;
  std::deque<Seat*> on_probation_;  // oldest first
  std::list<Seat*> without_login_;  // the same
  std::list<Seat*> without_key_;    // the same
};

}  // namespace faultline
