// The admin actions of a secure cluster. `change_access` grants and revokes the rights of some
// users, and renews the servers' certificates. `try_access` sends a request to one broker as one of
// these users, and passes the response to the checker.
//
// The users' requests refer to nonexistent topics, so they cannot disturb the scenario's records. A
// broker checks permissions first, so the error code still reveals whether a request was
// authorized.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/cluster/secure_cluster.h"
#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

class AccessLoad {
 public:
  /// `admin` must never send a request twice, because a late copy of a grant would undo the
  /// revocation. All arguments must outlive this object.
  AccessLoad(Env& env, RunState& state, const std::string& node, client::Admin& admin,
             RandomStream& random)
      : env_(env),
        state_(state),
        node_(node),
        admin_(admin),
        random_(random),
        connections_(env.tasks) {}

  // Both functions require a secure cluster, and both suspend.
  void change_access();
  void try_access();

 private:
  SimulatedUser& sample_user();
  Time deadline() const;
  void change_password(SimulatedUser& user);
  void delete_password(SimulatedUser& user);
  void change_acl(SimulatedUser& user, SimulatedUser::Acl& acl);
  void acknowledge(checkers::AccessChange& change, bool succeeded) const;

  std::unique_ptr<client::Connection> log_in(const SimulatedUser& user,
                                             const SimulatedUser::Password& password,
                                             const std::string& broker);
  void try_acl(const SimulatedUser& user, const SimulatedUser::Acl& acl, const std::string& broker);
  void check(const checkers::Right& right, const std::string& broker, Time known_until,
             bool passed);

  // These members never change.
  Env& env_;
  RunState& state_;
  const std::string& node_;
  client::Admin& admin_;
  RandomStream& random_;
  // These members change, and exist only in memory.
  TaskGroup connections_;
  std::map<std::string, std::shared_ptr<client::ClientSecurity>> by_password_;
  /// The open connections, keyed by user and broker.
  std::map<std::pair<std::string, std::string>, std::unique_ptr<client::Connection>> kept_;
};

}  // namespace faultline::harness
