// PeerPort accepts the connections of other servers. A peer first proves that it has the cluster
// key. The connection then carries either the quorum's messages or one inquiry, in which a new
// server asks for this server's Standing (founding.h). If no key is required, any peer may inquire,
// and the quorum gets only the messages of the configured servers (member_check.h).
#pragma once

#include <memory>

#include "quorum/node/node.h"
#include "zookeeper/server/config.h"
#include "zookeeper/server/directory.h"
#include "zookeeper/server/peers/member_check.h"

namespace faultline::zookeeper {

class PeerPort {
 public:
  /// All arguments must outlive this object.
  PeerPort(Env& env, const ServerConfig& config, const Replica& replica);

  /// Returns the settings of this server's node in the quorum.
  quorum::NodeConfig node_config_for(const Identity& identity) const;

  /// A standalone server has no such port. Errors: as Network::listen.
  Result<> listen();

  /// Queries the other participants until this server can found or join an ensemble, and then
  /// formats the directory. Suspends.
  /// Errors: invalid_argument (the ensemble began without this server's import); as read_import()
  /// and format_directory().
  Result<Identity> found_or_join();

  /// For a server that has run alone: fails if the other participants have founded a separate
  /// ensemble without it. Suspends. Errors: invalid_argument.
  Result<> check_for_other_ensemble();

  /// From now on the quorum's messages go to `node`. Requires: close() is called before `node` is
  /// destroyed.
  void attach(quorum::Node& node, const Identity& identity);
  /// Ends all connections. Suspends.
  void close();
  quorum::Authenticator& authenticator() { return authenticator_; }

 private:
  void accept_all();
  Result<> serve(Stream& stream);
  Result<> admit_member(Stream& stream, const Slice& first,
                        const std::optional<ProcessToken>& token);
  Standing standing() const;
  std::map<std::int32_t, Standing> ask_participants();
  Result<Standing> ask(std::int32_t id, const Endpoint& address);

  // These members never change.
  Env& env_;
  const ServerConfig& config_;
  Env handshake_env_;  // This Env has different random streams from the quorum's own authenticator.
  quorum::Authenticator authenticator_;

  // These members change, and exist only in memory.
  MemberCheck members_;
  std::unique_ptr<Listener> listener_;
  Standing before_attach_{.phase = Standing::Phase::starting};
  quorum::Node* node_ = nullptr;
  Identity identity_;
  std::string last_refusal_;  // A refusal that repeats is logged once.
  std::size_t unproven_ = 0;  // The number of connections that are not admitted yet.
  TaskGroup tasks_;  // This member is declared last, because its fibers use all other members.
};

}  // namespace faultline::zookeeper
