// MemberCheck: in an ensemble that requires no cluster key, admits only the servers of the
// configuration, and only if they listen at their addresses.
//
// A peer can claim any id, and its source address proves nothing behind NAT or on one machine. So
// the acceptor calls back, as in XMPP's server dialback (XEP-0220):
//
//   connector -> acceptor   claim      a token, which the connector's process has drawn at random
//   acceptor -> address     question   the token, and the id in the connector's first message
//   address -> acceptor     true if both are those of the process that listens there
//
// A server shows its token only to the addresses that it dials. This check does not stop a peer
// that can read the packets between two servers; the cluster key does. Format:
// docs/internals/formats/zookeeper.md.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "quorum/node/config.h"
#include "zookeeper/server/config.h"
#include "zookeeper/server/replica.h"

namespace faultline::zookeeper {

/// Returns whether the server admits peers that do not prove the cluster key.
inline bool admits_without_key(const ServerConfig& config) {
  return !config.cluster_key || !config.cluster_key->required;
}

struct ProcessToken {
  std::int64_t high = 0;
  std::int64_t low = 0;

  bool operator==(const ProcessToken&) const = default;
};

class MemberCheck {
 public:
  /// Returns whether the server with this id responds at this address. Suspends.
  using Responds = std::function<bool(std::int32_t, const Endpoint&)>;

  /// All references must outlive this object, and the node that prepare() is called for.
  MemberCheck(Env& env, const ServerConfig& config, const Replica& replica);

  /// If no key is required, makes the node begin each stream with a claim, and lead only members.
  void prepare(quorum::NodeConfig& node) const;

  /// If `frame` is a claim, acknowledges it and returns its token. Suspends. Errors: as Stream.
  static Result<std::optional<ProcessToken>> take_claim(Stream& stream, const Slice& frame,
                                                        Time deadline);
  /// If `frame` is a question, responds and returns true. Suspends. Errors: as Stream.
  Result<bool> take_question(Stream& stream, const Slice& frame, Time deadline) const;

  /// Checks that the peer which has sent `token` is the server `id`. Requires: the replica is open.
  /// Suspends. Errors: invalid_argument, with a sentence for the operator.
  Result<> check(std::int32_t id, const std::optional<ProcessToken>& token,
                 const Responds& responds);

 private:
  Result<bool> ask(const Endpoint& address, std::int32_t id, const ProcessToken& token) const;

  // These members never change.
  Env& env_;
  const ServerConfig& config_;
  const Replica& replica_;
  ProcessToken own_;
  // This member changes, and exists only in memory.
  std::map<std::int32_t, ProcessToken> confirmed_;
};

}  // namespace faultline::zookeeper
