// SecureCluster: the operator's keys and users in a run with `cluster.secure`, and the rights that
// were granted and revoked.
//
// Such a cluster has mutual TLS on all listeners, SCRAM for clients, and the authorizer. The
// scenario's ordinary clients log in as a super user. The admin actions `change_access` and
// `try_access` deal with other users (workloads/access_load.h).
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <string>

#include "broker/client/security.h"
#include "broker/security/acl/binding.h"
#include "checkers/invariants/access_rules.h"
#include "sim/node.h"
#include "sim/world.h"
#include "tls/authority.h"

namespace faultline::harness {

inline constexpr const char* super_user_name = "admin";
inline constexpr sasl::Mechanism super_user_mechanism = sasl::Mechanism::scram_sha_256;
/// The salted password is the same in every run, so it is computed only once.
const client::ClientSecurity::SaltedPassword& salted_super_password();
/// Returns the settings that each server of such a cluster needs, besides its listeners.
std::span<const std::pair<std::string_view, std::string_view>> security_settings();

struct SimulatedUser {
  struct Password {
    std::string text;
    checkers::Right right;
  };
  struct Acl {
    acl::Operation operation;
    checkers::Right right;
  };

  /// The user's name. The user's ACLs refer to a topic with the same name, which does not exist.
  std::string name;
  /// The user's own certificate authority as PEM. If this is empty, the user has the cluster's
  /// authority.
  std::string authority;
  tls::Identity identity;          // The user's identity, signed by `authority`.
  checkers::Right trusted;         // Tracks when the brokers' trust stores contain the authority.
  std::deque<Password> passwords;  // The newest password is last.
  std::deque<Acl> acls;
};

class SecureCluster {
 public:
  /// `world` must outlive this object.
  explicit SecureCluster(sim::World& world);

  /// Gives a server the trust store and a new certificate for these names. The server may be
  /// running.
  void renew_certificate(sim::NodeId node, const std::vector<std::string>& hosts);
  /// Renews the certificate of a random server that already has one.
  void renew_any_certificate(RandomStream& random);

  /// Adds a user, whose authority the servers trust from now on. The user has no password and no
  /// ACL yet.
  SimulatedUser& add_user();
  void distrust(SimulatedUser& user);
  /// References to the users stay valid.
  std::deque<SimulatedUser>& users() { return users_; }

  /// Returns the super user's credentials for one client process.
  std::shared_ptr<client::ClientSecurity> super_user() const {
    return std::make_shared<client::ClientSecurity>(super_user_);
  }
  client::ClientSecurity credentials(const std::string& user, const std::string& password,
                                     const tls::Identity& identity) const;

  checkers::ServerKnowledge servers;
  std::uint64_t attempts_passed = 0;
  std::uint64_t attempts_refused = 0;

 private:
  tls::Identity issue(const tls::Identity& authority, const std::string& name,
                      const std::vector<std::string>& hosts = {});
  void write_trust_stores();

  sim::World& world_;
  sim::NodeSecrets secrets_;
  const tls::Identity authority_;
  client::ClientSecurity super_user_;
  /// The host names of each server.
  std::vector<std::pair<sim::NodeId, std::vector<std::string>>> hosts_;
  std::deque<SimulatedUser> users_;
};

}  // namespace faultline::harness
