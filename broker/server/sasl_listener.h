// SaslListener holds the login mechanisms of one listener. PLAIN checks users against the settings,
// SCRAM against the cluster's metadata, and OAUTHBEARER against an issuer's public keys.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/metadata/image.h"
#include "broker/security/sasl/jaas.h"
#include "broker/security/sasl/oauthbearer.h"
#include "runtime/env.h"

namespace faultline {

class SaslListener {
 public:
  /// Sets up the enabled mechanisms. For OAUTHBEARER, reads the issuer's keys, but an unreachable
  /// issuer does not keep the broker from starting. Suspends.
  /// Errors: invalid_argument; the detail identifies the setting.
  static Result<std::unique_ptr<SaslListener>> open(Env& env, const BrokerConfig& config,
                                                    const std::string& name);

  const SecuritySettings& settings() const { return settings_; }
  std::vector<std::string> mechanism_names() const;
  bool serves(sasl::Mechanism mechanism) const { return lifetimes_.contains(mechanism); }
  /// Returns the maximum lifetime of a login, or 0 if there is no limit. Requires:
  /// serves(mechanism).
  Duration lifetime(sasl::Mechanism mechanism) const { return lifetimes_.at(mechanism); }

  /// Begins a login. `image` outlives it. This and the login's steps may suspend. Requires:
  /// serves(mechanism).
  /// Errors: unreachable (the issuer's keys were never read).
  Result<sasl::ServerExchange> begin(sasl::Mechanism mechanism,
                                     const metadata::ClusterImage& image);

 private:
  SaslListener(Env& env, SecuritySettings settings) : env_(env), settings_(std::move(settings)) {}

  Result<> enable(sasl::Mechanism mechanism, const SecuritySettings& own);
  Result<> enable_tokens(const SecuritySettings& own);
  Result<> read_keys();
  void refresh_keys();
  Result<sasl::Identity> check_token(std::string_view jwt);

  // These members never change after open().
  Env& env_;
  const SecuritySettings settings_;
  std::map<sasl::Mechanism, Duration> lifetimes_;
  sasl::JaasOptions plain_users_;
  sasl::TokenRules token_rules_;
  std::string keys_url_;
  Duration keys_interval_{};
  // These members change, and exist only in memory.
  std::optional<sasl::KeySet> keys_;
  Time keys_due_{};   // The time when the keys must be read again.
  Time next_read_{};  // The earliest time of the next read.
};

}  // namespace faultline
