// ListenerTls: holds the TLS context of each of a node's listeners. The node also uses a listener's
// context to connect to the same listener on other nodes.
//
// A listener uses the settings that the node was started with. This node's settings in the metadata
// override them for the key store and the trust store (KIP-226). The files are read again every few
// seconds.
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
};

}  // namespace faultline
