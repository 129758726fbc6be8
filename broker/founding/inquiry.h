// How nodes exchange their standings on the quorum's port. After TLS and the proof of the key, the
// asking node sends one frame with its own standing, and gets one with the other's.
// Format: docs/internals/formats/quorum.md.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "broker/founding/decision.h"
#include "broker/node/listener_tls.h"
#include "quorum/node/node.h"

namespace faultline::founding {

// Frames exclude their length prefix.
Slice encode_standing(const Standing& standing);
bool is_inquiry(const Slice& frame);
/// Errors: malformed.
Result<Standing> decode_standing(const Slice& frame);

Standing standing_of(const quorum::Node& node);
/// Suspends. Errors: as Stream.
Result<> send_standing(Stream& stream, const Standing& standing, const Clock& clock);

/// The quorum's port of a node whose broker does not serve that port.
class InquiryPort {
 public:
  /// Gets the first frame of a peer that has the key. Returns the response, if there is one.
  using Respond = std::function<std::optional<Standing>(const Slice& frame)>;

  InquiryPort(Env& env, BrokerConfig config)
      : env_(env), config_(std::move(config)), tasks_(env.tasks) {}

  /// Reads the TLS stores. A node with the role of a controller responds from now on.
  /// Errors: as ListenerTls::open and Network::listen.
  Result<> open(Respond respond);
  /// Suspends for at most two seconds. Requires: open() has succeeded.
  /// Errors: as Authenticator::connect and Stream; malformed.
  Result<Standing> ask(std::int32_t node, const Endpoint& address, const Standing& own);

 private:
  Result<> accept_all();
  Result<> serve(std::unique_ptr<Stream> stream);

  Env& env_;
  const BrokerConfig config_;
  const metadata::ClusterImage no_metadata_{};
  ListenerTls tls_{env_, config_, no_metadata_};
  quorum::Authenticator authenticator_{env_, config_.node_id, config_.cluster_key};
  Respond respond_;
  std::unique_ptr<Listener> listener_;
  std::size_t connections_ = 0;
  TaskGroup tasks_;  // This member is last, because its fibers use all members above.
};

}  // namespace faultline::founding
