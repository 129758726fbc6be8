// Our own brokers and controllers, as the servers of a simulated run.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/servers.h"
#include "harness/systems/broker/cluster/broker_host.h"

namespace faultline::harness {

class SimulatedBrokers final : public Servers {
 public:
  /// `may_lose_directory` decides whether a `directory_loss` gets an empty disk.
  SimulatedBrokers(Run& run, std::function<bool(BrokerHost&)> may_lose_directory)
      : run_(run), may_lose_directory_(std::move(may_lose_directory)) {}

  /// Adds the host's node to the run. Servers must be the first nodes of the world.
  BrokerHost& add(std::unique_ptr<BrokerHost> host);

  bool await_ready() override;
  bool on_fault(const FaultSpec& fault, const std::string& node) override;
  void check() override;
  std::vector<reports::Row> status() const override { return {}; }

  const Hosts& hosts() const { return hosts_; }
  /// Returns nullptr unless `node` is the name of a server.
  BrokerHost* host_named(const std::string& node) const;
  bool are_ready() const override;
  std::uint64_t starts() const override;
  /// Returns why the quorum can elect no leader, whatever the servers do, or an empty string.
  std::string lost_quorum() const;

 private:
  Run& run_;
  const std::function<bool(BrokerHost&)> may_lose_directory_;
  Hosts hosts_;
};

}  // namespace faultline::harness
