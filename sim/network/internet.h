// Internet simulates the network stacks of all machines and the links between them. It models TCP
// as a program sees it, including its failures.
//
// The model follows Linux wherever a program could notice a difference. A reset does not discard
// data that arrived earlier. Closing a socket with unread data resets the connection. Any other
// close delivers the written data and then the end of the stream. Data for a closed socket causes a
// reset. When a process is killed, its kernel closes its sockets by the same rules. A machine that
// loses power sends nothing, and responds with resets when the power is back. A blocked link delays
// segments. Like retransmissions, they arrive some time after the link is unblocked.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/kernel.h"
#include "sim/network/connection.h"
#include "sim/network/hold.h"
#include "sim/network/link.h"

namespace faultline::sim {

/// Maps each name to an address.
using DnsRecords = std::map<std::string, std::string>;

/// The network state of one node.
struct Host {
  NodeId id = no_node;
  std::string node_name;
  std::vector<std::string> names;
  bool up = true;       // Whether the machine has power.
  bool severed = true;  // True while no process runs on the host. Every call is then refused.
  /// Whether a fault has hit the host. If so, the errors of its peers count as injected.
  bool disturbed = false;
  std::uint16_t next_port = 0;
  std::vector<SimListener*> listeners;
  DnsOptions dns;
  DnsRecords stale_records;  // The records that the host sees while dns.is_stale is true.

  struct Inbox {
    std::multimap<Time, Datagram> datagrams{};  // The key is the arrival time.
    Fiber* reader = nullptr;                    // The fiber that waits for a datagram.
  };
  std::optional<Inbox> inbox{};  // The inbox exists while the process receives datagrams.
};

class Internet {
 public:
  explicit Internet(Kernel& kernel) : kernel_(kernel), random_(kernel.random.child("network")) {}

  DnsRecords dns_records;

  // --- machines ---
  Host& add_host(NodeId id, std::string node_name, std::vector<std::string> names);
  Host& host(NodeId id) { return *hosts_[id.value()]; }
  void set_names(NodeId id, std::vector<std::string> names) { host(id).names = std::move(names); }
  /// Resolves `name` as seen from machine `from`. Returns no_node if no machine has that name.
  NodeId resolve(NodeId from, std::string_view name) const;
  bool is_own_name(const Host& host, std::string_view name) const;
  /// Closes the sockets of a process that has ended, as its kernel would.
  void process_ended(NodeId id, bool injected);
  void power_lost(NodeId id);
  void power_back(NodeId id);

  // --- links ---
  Link& link(NodeId from, NodeId to);
  void block(NodeId from, NodeId to);
  void unblock(NodeId from, NodeId to);
  LinkUse use_of(NodeId from, NodeId to) const;
  bool holds_back(NodeId from, NodeId to) const;
  /// These functions break every connection between two nodes. The first resets the connections.
  /// The second silently drops their traffic, which leaves them half-open.
  bool reset_connections(NodeId a, NodeId b);
  void forget_connections(NodeId a, NodeId b);

  // --- holds (hold.cc) ---
  Hold hold_next(HoldRule rule);
  void release(Hold hold);
  void release_all();

  // --- for sockets ---
  Connection& open_connection(Host& client, NodeId server, const Endpoint& peer);
  void abandon(Connection& connection);
  Connection* next_accepted(SimListener& listener);
  std::size_t write(Connection& connection, std::size_t side, std::span<const Bytes> pieces);
  std::size_t read(Connection& connection, std::size_t side, MutableBytes buffer);
  void shut_write(Connection& connection, std::size_t side);
  void abort(Connection& connection, std::size_t side);
  /// Called when the Stream is destroyed.
  void close(Connection& connection, std::size_t side, bool injected);
  bool path_is_bad(const Connection& connection) const;
  void stop_listening(SimListener& listener);
  std::uint16_t free_port(Host& host);
  SimListener* find_listener(const Host& host, const Endpoint& endpoint) const;

  // --- the kernel's timers (tcp_timers.cc) ---
  void set_timers(Connection& connection, std::size_t side, const TcpTimers& timers);
  /// The writer begins or ends a wait for the window.
  void set_blocked(Connection& connection, std::size_t side, bool is_blocked);

  // --- events ---
  void on_tcp_timer(std::uint32_t target, std::uint32_t generation);
  void on_deliver(std::uint32_t target, std::uint32_t generation);
  void on_datagram_arrives(NodeId id);
  void on_connect_arrives(std::uint32_t slot, std::uint32_t generation);
  void on_connect_responds(std::uint32_t slot, std::uint32_t generation);

  Kernel& kernel() { return kernel_; }
  std::size_t connection_count() const { return connections_.size() - free_slots_.size(); }

 private:
  struct Holding {
    Hold hold;
    std::uint32_t slot;
    std::uint32_t generation;
    std::size_t side;
  };

  void apply_holds(Connection& connection, std::span<const Bytes> pieces);
  void send_segment(Connection& connection, std::size_t side, Segment segment, std::uint64_t bytes);
  void schedule_delivery(Connection& connection, std::size_t side);
  void send_reset(Connection& connection, std::size_t side, bool injected);
  bool apply(Connection& connection, std::size_t side, const Segment& segment);
  void break_half(Connection& connection, std::size_t side, bool injected);
  void wake_half(Connection& connection, std::size_t side);
  void acknowledge(Connection& connection, std::size_t side);
  void sample_write_faults(Connection& connection, std::size_t side, Segment& segment);
  void forget(Connection& connection);
  void connect_event(Connection& connection, EventKind kind, Time at);
  void retry_connect(Connection& connection, EventKind kind);
  void respond(Connection& connection, Errc failure, bool injected);
  void release_if_done(Connection& connection);
  static void clear_pipe(Pipe& pipe, bool keep_arrived = false);
  void retransmit(Connection& connection, std::size_t side);

  // tcp_timers.cc
  void expect_acknowledgement(Connection& connection, std::size_t side);
  void hear(Connection& connection, std::size_t side);
  void confirm_arrival(Connection& connection, std::size_t side);
  void repeat_unanswered(Connection& connection, std::size_t side);
  bool probe(Connection& connection, std::size_t side);
  void arm_timer(Connection& connection, std::size_t side);
  void fire_timer(Connection& connection, std::size_t side);

  Kernel& kernel_;
  const RandomSource random_;
  std::vector<std::unique_ptr<Host>> hosts_;
  std::map<std::pair<NodeId, NodeId>, std::unique_ptr<Link>> links_;
  /// The elements must never move, because streams hold references to them.
  std::deque<Connection> connections_;
  std::vector<std::uint32_t> free_slots_;
  std::uint32_t next_serial_ = 1;
  std::vector<std::pair<Hold, HoldRule>> awaited_;
  std::vector<Holding> holding_;
  std::uint32_t next_hold_ = 0;
};

}  // namespace faultline::sim
