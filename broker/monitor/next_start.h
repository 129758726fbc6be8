// NextStart: looks for what would go wrong at this node's next start, while the node still runs.
//
// A running node hides two things. It reaches a host whose name has left DNS at its last good
// address. And it has read its settings once, so it does not notice what they say now about the
// voters. The quorum's log decides who votes and where, so settings that merely differ from the log
// are harmless until a node starts with an empty directory.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "quorum/raft/core.h"
#include "quorum/raft/identity.h"
#include "runtime/env.h"

namespace faultline {

class Broker;

/// Returns the settings that a start would load now. Does not suspend.
using ReadSettings = std::function<Result<BrokerConfig>()>;

/// Compares a node's settings with the voters in its log. This is a pure function.
std::vector<raft::NodeProblem> compare_with_voters(const BrokerConfig& settings,
                                                   const raft::VoterSet& voters);

/// Returns why a node that runs with `running` would not start with `next`, or an empty string.
/// This is a pure function.
std::string refusal_of_start(BrokerConfig next, const BrokerConfig& running);

class NextStart {
 public:
  /// `running` has the settings of this process, and must outlive this object.
  NextStart(Env& env, const BrokerConfig& running) : env_(env), running_(running), next_(running) {}

  /// Reads the settings, and resolves the names of the voters and brokers, again and again. Without
  /// `read`, the next start has the running settings. Errors: cancelled.
  Result<> run(Broker& broker, const ReadSettings& read);
  std::vector<raft::NodeProblem> findings(Broker& broker) const;

 private:
  Result<> follow_settings(const ReadSettings& read);
  /// Returns the address of each broker from which this one fetches if that broker comes to lead.
  std::map<std::int32_t, std::string> possible_leaders(Broker& broker) const;

  // These members never change.
  Env& env_;
  const BrokerConfig& running_;

  // These members change, and exist only in memory.
  BrokerConfig next_;
  bool can_read_settings_ = true;
  std::string refusal_;
  std::map<std::string, std::string> unresolved_;  // The lookup's error for each address.
};

}  // namespace faultline
