// Transport: carries the quorum's messages between nodes, and may lose any of them.
//
// A message can use any stream to its destination, whichever side opened it. If there is no stream
// and an address is known, the transport opens one on demand. It drops messages that it cannot send
// soon, since the core resends everything that matters. If two nodes connect to each other at once,
// they keep the stream opened by the node with the lower id.
//
// A stream carries the peer's messages only after the owner has admitted the peer's process. A
// refused process is told why.
//
// A stream is closed if it receives nothing for `TransportOptions::silence`. The peer may have lost
// the connection, which TCP would take minutes to report. Streams between a leader and its
// followers are never idle that long. Other nodes open a new stream for their next message.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/slice.h"
#include "quorum/auth/authenticator.h"
#include "quorum/raft/messages.h"
#include "quorum/wire/frame.h"
#include "runtime/backoff.h"
#include "runtime/env.h"
#include "runtime/network.h"
#include "runtime/sync.h"

namespace faultline::quorum {

/// Returns the leader that a VoteReply or a LeaderHint names. Such messages are sent with the
/// leader's address.
std::optional<raft::ReplicaKey> leader_named_in(const raft::Message& message);

struct TransportOptions {
  std::string cluster_id;
  raft::ReplicaKey self;
  Duration silence{3s};          // A stream is closed after this long without incoming data.
  Duration connect_timeout{1s};  // The time limit for opening a stream.
  BackoffConfig backoff{};
};

/// The other end of a stream.
struct Origin {
  std::string host;
  std::optional<Endpoint> dialled;  // The address that this node has dialled, if it did.
};

/// The callbacks from the transport to its owner. Only `admit` may suspend.
struct TransportCallbacks {
  /// Receives each message that is addressed to this node and cluster.
  std::function<void(ClusterMessage)> deliver;
  /// Returns a node's address, if the address is known.
  std::function<std::optional<Endpoint>(raft::NodeId)> locate;
  /// Returns this node's history, which is sent with each message.
  std::function<raft::History()> history;
  /// Returns this node's process.
  std::function<const raft::Process&()> process;
  /// Decides about the sender of a stream's first message. Errors: invalid_argument, whose detail
  /// is sent to the refused process; cancelled.
  std::function<Result<>(const ClusterMessage&, const Origin&)> admit;
  /// Reports that a node has refused this process, and why.
  std::function<void(raft::NodeId, const std::string&)> refused_by;
  /// Reports that an inquiry which was sent to this address has arrived here.
  std::function<void(const std::string&)> reached_at;
  /// Reports a message from a cluster with a different id.
  std::function<void(const ClusterMessage&, const Origin&)> met_other_cluster;
  std::function<void(raft::NodeId)> link_lost;  // Reports that the last stream to a node has ended.
};

class Transport {
 public:
  /// `authenticator` must outlive this object.
  Transport(Env& env, TransportOptions options, Authenticator& authenticator,
            TransportCallbacks owner);
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  /// Sends the message later, or drops it. Does not suspend.
  void send(raft::Message message);
  /// Exchanges messages over an accepted stream until it ends. Suspends. Requires: the call returns
  /// before this object is destroyed.
  void serve(Stream& stream, const Slice& first_frame, const NextFrame& next);
  /// Returns the number of failed attempts to reach `node`. After each failure, its next address is
  /// tried.
  std::uint32_t missed(raft::NodeId node) const;
  /// Whether a stream to the node is open.
  bool has_link(raft::NodeId node) const;
  /// Returns when that process of the node last sent a message, if a stream to it is open.
  std::optional<Time> last_heard(raft::NodeId node, const raft::Incarnation& process) const;
  /// Breaks the streams to the node's other processes. Does not suspend.
  void close_other_links(raft::NodeId node, const raft::Incarnation& process);
  /// Asks which process listens at `address`, on a stream of its own. Suspends. Returns: a message
  /// from `node` of this cluster, with its process. Errors: as Authenticator::connect and Stream;
  /// malformed (`address`); invalid_argument (another node answers).
  Result<ClusterMessage> inquire(raft::NodeId node, const std::string& address);
  /// Breaks all streams; no more are opened. Does not suspend.
  void close();

 private:
  struct Link;
  struct Peer {
    raft::NodeId node;
    std::vector<ClusterMessage> queue;
    Link* opened = nullptr;    // The link that this node has opened.
    Link* accepted = nullptr;  // The newest link that the peer has opened.
    bool opening = false;      // Whether a fiber is opening a stream or serving the opened stream.
    std::uint32_t failures = 0;  // The number of consecutive failures.
    std::uint32_t missed = 0;    // The total number of failures.
    Time open_after{};
    bool was_heard = false;  // Whether a message has arrived since the last link_lost().
    std::optional<ClusterMessage> late_copy{};
  };
  class Attached;

  Peer& peer_of(raft::NodeId node);
  void queue_late_copy(Peer& peer, const raft::Message& message);
  Link* preferred(const Peer& peer) const;
  void open_stream(Peer& peer, const Endpoint& endpoint);
  void run(Link& link, const NextFrame& next);
  void read(Link& link, const NextFrame& next);
  bool take(Link& link, const Slice& frame);
  bool is_from(const ClusterMessage& received, raft::NodeId node);
  bool admit(Link& link, const ClusterMessage& first);
  Result<> write_alone(Stream& stream, const raft::ReplicaKey& to, raft::MessageBody body);
  void write(Link& link);
  Result<> write_queued(Link& link);
  bool silent(const Link& link) const;
  void detached(Peer& peer);
  void report_if_lost(Peer& peer);
  void trace(const TracePoint& point, const Peer& peer, const Error& error);

  // These members never change.
  Env& env_;
  const TransportOptions options_;
  Authenticator& authenticator_;
  const TransportCallbacks owner_;

  // These members change, and exist only in memory.
  /// All nodes with which this node has exchanged messages. Each entry takes only a few bytes.
  std::map<raft::NodeId, Peer> peers_;
  Backoff backoff_;
  bool closed_ = false;

  TaskGroup opening_;  // This member is last, because its fibers use all members above.
};

}  // namespace faultline::quorum
