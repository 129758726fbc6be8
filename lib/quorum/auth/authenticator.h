// Authenticator: both ends of a connection between two nodes prove that they have the cluster's
// key, before they send anything else.
//
//   connector -> acceptor   hello       both node ids, a nonce
//   acceptor -> connector   challenge   another nonce, the acceptor's proof
//   connector -> acceptor   response    the connector's proof; its first request may follow at once
//
// A proof is an HMAC-SHA-256 of the prover's role, the hello and the second nonce. This is the
// three-pass mutual authentication of ISO/IEC 9798-4. The key is never sent. The nonces prevent
// replay attacks, the role prevents reflection attacks, and the node ids prevent relaying to a
// third node. The handshake does not protect the later traffic; that requires TLS. Format:
// docs/internals/formats/quorum.md.
//
// The acceptor chooses the key. During a key rotation a connector knows two keys, and responds with
// the matching key.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <list>
#include <memory>
#include <optional>
#include <set>

#include "base/cluster_key.h"
#include "runtime/env.h"

namespace faultline::quorum {

/// Returns the next frame of an accepted stream, without its length prefix. Suspends. The end of
/// the stream counts as an error.
using NextFrame = std::function<Result<Slice>()>;

/// Opens a stream instead of Network::connect, for example a TLS stream.
using Dial = std::function<Result<std::unique_ptr<Stream>>(const Endpoint&, Time deadline)>;

/// Returns the key as it is now in the node's file. Does not suspend.
using ReadKey = std::function<Result<ClusterKey>()>;

/// Returns whether the first frame of a connection begins a handshake. `frame` excludes the length
/// prefix.
bool is_hello(Bytes frame);

class Authenticator {
 public:
  /// Tracks an accepted stream. While this handle exists, the stream is reset if its key is
  /// withdrawn. The stream and the authenticator must outlive the handle.
  using Admitted = std::unique_ptr<void, std::function<void(void*)>>;

  /// `self` is this node's id. Without a key, connect() proves nothing and accept() fails.
  Authenticator(Env& env, std::int32_t self, const std::optional<ClusterKey>& key, Dial dial = {});

  /// Opens a stream to `node`. If the key is not required and the peer has no key, the stream is
  /// unauthenticated. Suspends.
  /// Errors: as Network::connect and Stream; invalid_argument (the peer has another key); truncated
  /// or malformed (the peer has no key, or is another node).
  Result<std::unique_ptr<Stream>> connect(std::int32_t node, const Endpoint& endpoint,
                                          Time deadline) {
    return connect(node, endpoint, deadline, dial_);
  }
  /// Like connect() above, for a listener other than the quorum's.
  Result<std::unique_ptr<Stream>> connect(std::int32_t node, const Endpoint& endpoint,
                                          Time deadline, const Dial& dial);

  /// Runs the acceptor's side of the handshake. Succeeds if the peer is a node of the cluster.
  /// Requires: is_hello(hello). Suspends.
  /// Errors: as Stream and `next`; invalid_argument (a wrong proof, or the peer wants another
  /// node); unsupported (no key here).
  Result<Admitted> accept(Stream& stream, Bytes hello, const NextFrame& next, Time deadline);

  /// Applies each change of the key's secrets within a second. Does not change whether a key is
  /// required. Errors: cancelled.
  Result<> follow_key(const ReadKey& read);

 private:
  using Digest = std::array<std::uint8_t, 32>;

  Result<> prove(Stream& stream, std::int32_t node, Time deadline);
  Digest sample_nonce();
  Result<> verify(Bytes proof, const Digest& expected, std::int32_t node, const Endpoint& address);

  // These members never change.
  Env& env_;
  const std::int32_t self_;
  const Dial dial_;
  // These members change, and exist only in memory.
  std::optional<ClusterKey> key_;
  std::list<std::pair<Stream*, ClusterKey::Secret>> admitted_;
  RandomStream random_;
  /// The nodes whose wrong key has already been logged. A node is removed when it proves the right
  /// key.
  std::set<std::int32_t> reported_;
};

}  // namespace faultline::quorum
