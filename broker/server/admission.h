// Admission: decides which connections a process keeps across all of its listeners, and manages the
// memory that they share.
//
// Clients count against max.connections and max.connections.per.ip, but the nodes of the cluster do
// not. A node looks like a client until it has authenticated. So a connection beyond the limits is
// kept for a moment, *on probation*: it may only do the handshake. When too many connections are on
// probation, the oldest is closed, once it has had time for a handshake.
//
// Peers without credentials must not keep clients out. At the limit, a new client therefore evicts
// another connection. The first choice is an unauthenticated connection to the quorum's port. The
// second is a connection that has not finished its login within a second.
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
  /// What a new connection must prove so that other connections cannot evict it.
  enum class Proof : std::uint8_t {
    none,
    login,  // The peer must finish the TLS handshake and SASL login that its listener requires.
    cluster_key,  // A peer on the quorum's port must prove that it has the cluster key.
  };

  /// The slot that one connection occupies. The stream outlives the Seat.
  class Seat {
   public:
    Seat(Admission& admission, Stream& stream, Proof proof);
    ~Seat();
    Seat(const Seat&) = delete;
    Seat& operator=(const Seat&) = delete;

    bool on_probation() const { return !limit_reached_.empty(); }
    /// Returns whether to close the connection at once. A single-node cluster needs no probation,
    /// since it has no other nodes.
    bool refused() const { return on_probation() && admission_.config_.is_alone(); }
    /// Call when the peer has finished its login.
    void log_in();
    /// Call when the peer has proved that it is a node of the cluster. Frees the slot, and moves
    /// `memory` to the nodes' pools.
    void promote(PeerMemory& memory);

   private:
    friend class Admission;
    void vacate();
    void end_wait_for_proof();

    Admission& admission_;
    Stream& stream_;
    const Time since_;
    const Proof proof_;
    // The position of this seat in Admission::unproved().
    std::optional<std::list<Seat*>::iterator> unproved_;
    std::string_view limit_reached_;  // The name of the limit that was reached.
    bool counted_ = false;
  };

  /// `config` must outlive this object.
  Admission(Env& env, const BrokerConfig& config);

  /// Suspends until one more connection can be on probation. Errors: cancelled.
  Result<> wait_for_capacity();
  PeerPools& client_pools() { return client_pools_; }
  /// Returns the pool for requests of peers that have not logged in yet. It keeps them from taking
  /// the memory of logged-in clients.
  MemoryPool& login_pool() { return login_pool_; }
  LoginBudget& login_budget() { return login_budget_; }

 private:
  /// Returns: the name of the limit that one more client from `host` would exceed; empty if there
  /// is none.
  std::string_view limit_for(const std::string& host) const;
  void evict_for(const std::string& host);
  std::list<Seat*>& unproved(Proof proof) {
    return proof == Proof::login ? without_login_ : without_key_;
  }

  // These members never change.
  Env& env_;
  const BrokerConfig& config_;
  // These members change, and exist only in memory.
  PeerPools client_pools_;
  PeerPools node_pools_;
  MemoryPool login_pool_{8 << 20};
  LoginBudget login_budget_;
  std::int32_t clients_ = 0;
  std::map<std::string, std::int32_t> clients_by_host_;
  std::deque<Seat*> on_probation_;  // The oldest connection comes first.
  std::list<Seat*> without_login_;  // The oldest connection comes first.
  std::list<Seat*> without_key_;    // The oldest connection comes first.
};

}  // namespace faultline
