// Caller: the broker's information about the peer of one connection. All requests of the connection
// share one Caller.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "broker/server/handlers/append_queue.h"
#include "broker/server/handlers/granted_names.h"
#include "broker/server/handlers/long_polls.h"
#include "broker/server/handlers/peer_memory.h"
#include "broker/server/handlers/quotas/throttle.h"
#include "runtime/network.h"

namespace faultline {

namespace quorum {
struct ClusterMessage;
}

struct Caller {
  Caller(Tasks& tasks, Stream& own_stream, PeerPools& pools, std::size_t request_elements_max)
      : stream(own_stream),
        memory(pools),
        elements_max(request_elements_max),
        appends(tasks, throttle.run_time) {}

  Stream& stream;  // Handlers use the stream only to check whether the peer is still connected.
  PeerMemory memory;
  std::size_t elements_max;  // The maximum number of array elements in one request.
  /// The last producer id on this connection that was verified as allocated by the cluster.
  std::int64_t checked_producer_id = -1;
  /// Whether the peer may act as a node of this cluster. This is decided before the first request.
  bool is_node = false;
  /// The cluster history that the peer node sent last, or null if it has sent none. This is a
  /// `shared_ptr` so that a forward declaration of the type suffices.
  std::shared_ptr<const quorum::ClusterMessage> introduction;
  /// The broker sets this flag when it rejects a request that only nodes may send. The connection
  /// closes after the response, so that a node can authenticate on a new connection.
  bool dismissed = false;
  LongPolls polls;
  /// See share::Manager::new_connection(). It is null until the first ShareFetch.
  std::shared_ptr<const std::uint64_t> share_connection;
  GrantedNames readable_topics;
  GrantedNames writable_topics;
  GrantedNames writable_transactional_ids;
  Throttle throttle;
  /// The name of the listener that the peer connected to. The peer is told the brokers' addresses
  /// for this listener.
  std::string listener;
  /// The peer's address, without the port.
  std::string host;
  /// The peer's name in ACLs and quotas. It comes from a login or from the peer's certificate.
  std::string principal = "User:ANONYMOUS";
  /// The produce requests that have arrived, and those that have had their turn to append.
  std::uint64_t produces_arrived = 0;
  std::uint64_t produces_appended = 0;
  AppendQueue appends;  // Declared last, because its fibers use the other members.
};

}  // namespace faultline
