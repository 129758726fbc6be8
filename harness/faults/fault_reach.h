// Which faults can strike something in a scenario.
//
// A fault between a node and itself, or in files that no server has, would be accepted and would do nothing. The reader refuses
// such a fault. draw() leaves out a fault that can strike nothing under its seed, as one of the peers of a sole broker: what it
// draws can be read again.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

class FaultReach {
 public:
  /// Requires: `scenario` outlives this. What it leaves to the seed may be anything that a seed can draw.
  explicit FaultReach(const Scenario& scenario);

  struct Miss {
    std::string_view parameter;  // by which the fault misses: "peer"
    std::string reason;
  };
  /// Why the fault strikes nothing, whatever happens in the run; none if it can strike something.
  std::optional<Miss> miss(FaultKind kind, const FaultParameters& fault) const;

 private:
  using Names = std::span<const std::string>;

  std::optional<Miss> miss_of_node(FaultKind kind, const std::string& node) const;
  std::optional<Miss> miss_of_peer(const FaultParameters& fault) const;
  std::optional<Miss> miss_of_path(const std::string& path) const;
  /// All nodes that `word` can mean in a run: a name, "clients", "leader of orders-0"; none if there is no such node.
  Names nodes_of(const std::string& word) const;
  bool is_client(const std::string& node) const;
  bool are_connected(const std::string& node, const std::string& peer) const;

  // Constant after construction.
  const Scenario& scenario_;
  const std::vector<std::string> brokers_;
  const std::vector<std::string> voters_;
  const std::vector<std::string> clients_;
  std::vector<std::string> nodes_;  // servers, then clients
  std::size_t servers_ = 0;         // how many of them are servers
  bool all_brokers_vote_ = false;
};

}  // namespace faultline::harness
