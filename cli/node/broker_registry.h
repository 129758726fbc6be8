// BrokerRegistry: containers that name the same ZooKeeper find each other there. ZooKeeper holds
// no metadata. It only replaces the list of voters, which such settings lack.
//
//   /faultline-brokers   the cluster and its brokers (broker/founding/roster.h)
//   /brokers/ids/ID      an ephemeral znode while that broker runs, as in Kafka
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/founding/container_file.h"
#include "broker/founding/roster.h"
#include "zookeeper/client/client.h"

namespace faultline::cli {

class BrokerRegistry {
 public:
  /// `identity` is that of the data directory, if it is formatted.
  BrokerRegistry(Env& env, BrokerConfig config, std::optional<founding::Identity> identity)
      : env_(env), config_(std::move(config)), identity_(std::move(identity)) {}

  /// Registers this broker, and waits for ZooKeeper if necessary. Errors: cancelled;
  /// invalid_argument (the settings; a running broker has this id; the ZooKeeper has another
  /// cluster, or refuses a request).
  Result<> enter();
  /// Follows the list, and registers again after a lost session. Errors: as enter().
  Result<> keep();
  /// Ends the session, so that the next start need not wait for its expiry. Suspends.
  void leave();

  // These functions require that enter() has succeeded.
  const founding::Roster& roster() const { return roster_; }
  /// Returns `config` with the ids, the quorum's port and the voters.
  BrokerConfig completed(BrokerConfig config) const;

 private:
  Result<> open_session();
  Result<zookeeper::Response> call(zookeeper::Operation operation, zookeeper::ErrorCode allowed);
  Result<> create_parents();
  Result<std::set<std::int32_t>> running_ids();
  Result<Endpoint> choose_quorum_address(const founding::Roster& roster, std::int32_t id);
  Result<> claim_id(const founding::Roster::Entry& own);
  Result<founding::Roster> with_this_broker(founding::Roster roster);
  Result<> register_once();

  Env& env_;
  BrokerConfig config_;
  std::optional<founding::Identity> identity_;  // It is always set after enter().
  std::string chroot_;
  std::string bound_host_;
  std::unique_ptr<zookeeper::Client> client_;
  std::optional<Time> id_taken_since_;
  founding::Roster roster_;
};

}  // namespace faultline::cli
