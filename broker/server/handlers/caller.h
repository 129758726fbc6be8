// Caller: what the broker knows of the peer of one connection. All requests of the connection share it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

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
  Caller(Stream& own_stream, PeerPools& pools, std::size_t request_elements_max)
      : stream(own_stream), memory(pools), elements_max(request_elements_max) {}

  Stream& stream;  // handlers only ask it whether the peer is still there
  PeerMemory memory;
  std::size_t elements_max;  // in the arrays of one request
  /// The last producer id of this connection that was found to be given out.
  std::int64_t checked_producer_id = -1;
  /// Whether the peer may speak as a node of this cluster. Decided before its first request.
  bool is_node = false;
  /// The history that this node has shown last; null before that. A shared_ptr needs no complete type.
  std::shared_ptr<const quorum::ClusterMessage> introduction;
  /// Set when the broker rejects a request that only nodes may send. The connection closes after the response, so that a node can
  /// authenticate on a new connection.
  bool dismissed = false;
  LongPolls polls;
  GrantedNames readable_topics;
  GrantedNames writable_topics;
  GrantedNames writable_transactional_ids;
  Throttle throttle;
  /// The name of the listener that the peer came through. It learns the addresses that brokers have under this name.
  std::string listener;
  /// The peer's address, without the port.
  std::string host;
  /// Who the peer is, as ACLs and quotas name it. A login sets it, or the peer's certificate.
  std::string principal = "User:ANONYMOUS";
};

}  // namespace faultline
