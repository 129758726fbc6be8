// ListenerTls: holds the TLS context of each of a node's listeners. The node also uses a listener's
// context to connect to the same listener on other nodes.
//
// A listener uses the settings that the node was started with. This node's settings in the metadata
// override them for the key store and the trust store (KIP-226). The files are read again every few
// seconds. While a listener cannot load the trust store that the metadata name, it serves no client
// with a certificate. Other nodes still get through, because they prove the cluster key.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "broker/config/broker_config.h"
#include "broker/metadata/image.h"
#include "quorum/auth/authenticator.h"
#include "tls/context.h"

namespace faultline {

/// Returns the listeners of a node that have TLS. A node without the role of a controller is only a
/// client of the quorum's listener. Errors: invalid_argument.
Result<std::map<std::string, tls::Role>> listeners_with_tls(const BrokerConfig& config);

/// `values` are the node's settings in the metadata. Errors: invalid_argument.
Result<tls::Settings> tls_settings_of(const BrokerConfig& config, const std::string& listener,
                                      const metadata::ConfigValues& values);

class ListenerTls {
 public:
  /// All arguments must outlive this object.
  ListenerTls(Env& env, const BrokerConfig& config, const metadata::ClusterImage& image)
      : env_(env), config_(config), image_(image) {}

  /// Reads the stores of all listeners that have TLS. Errors: invalid_argument, with the listener.
  Result<> open();
  bool is_used() const { return !contexts_.empty(); }
  /// Calls refresh() from time to time. Errors: cancelled.
  Result<> run();
  /// Applies the settings and files that have changed, if they are valid.
  void refresh();
  /// Calls refresh() if this node's settings in the metadata have changed since its last call.
  void follow_metadata();
  /// Checks a client's certificate against the trust store that the settings name now. Requires:
  /// `stream` is of that listener, and its handshake has succeeded. Errors: invalid_argument.
  Result<> check_client(const std::string& listener, tls::TlsStream& stream);
  /// Returns whether a listener for clients cannot load the trust store that it needs to serve
  /// them.
  bool lacks_trust_store();
  bool asks_for_certificates(const std::string& listener) const;
  /// Checks that refresh() would accept `values` as this node's settings in the metadata. Errors:
  /// invalid_argument.
  Result<> check(const metadata::ConfigValues& values) const;
  /// This node's settings in the metadata.
  const metadata::ConfigValues& values() const;

  /// Returns nullptr for a listener without TLS. `listener` must be in upper case.
  const tls::Context* context_of(const std::string& listener) const;
  /// The key is the listener's name.
  const std::map<std::string, std::unique_ptr<tls::Context>>& contexts() const { return contexts_; }
  /// Returns true if a client listener requires a login or a certificate, but this node's quorum
  /// listener requires neither.
  bool is_quorum_port_open() const { return is_quorum_port_open_; }
  /// Returns the listener whose context connects to `listener` on another node. If this node lacks
  /// that listener, it uses its own inter-broker listener.
  std::string own_listener_for(const std::string& listener) const;
  /// Opens streams to `listener` on another node, and logs refused handshakes.
  quorum::Dial dial_to(const std::string& listener) const;
  /// Opens one stream with `context`. Suspends. Errors: as Network::connect and Context::connect.
  Result<std::unique_ptr<Stream>> connect(const tls::Context& context, const Endpoint& peer,
                                          Time deadline) const;

 private:
  Result<bool> needs_credentials(const std::string& listener) const;
  Result<> check_quorum_port();
  Result<> add(const std::string& listener, tls::Role role);

  // These members never change.
  Env& env_;
  const BrokerConfig& config_;
  const metadata::ClusterImage& image_;
  // These members never change after open().
  std::string inter_broker_listener_;
  std::set<std::string> listeners_;  // With or without TLS.
  std::map<std::string, std::unique_ptr<tls::Context>> contexts_;
  bool is_quorum_port_open_ = false;
  // These members change, and exist only in memory.
  std::int64_t followed_records_ = -1;
  metadata::ConfigValues followed_values_;
  /// The listeners that ask for certificates, and do not use the trust store of their settings.
  std::set<std::string> without_trust_store_;
};

}  // namespace faultline
