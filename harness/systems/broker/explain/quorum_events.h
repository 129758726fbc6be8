// Events about the quorum: elections, changes of the voters, and entries or terms that a node has
// lost.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "harness/systems/kafka/subjects.h"
#include "quorum/raft/core.h"

namespace faultline::harness {

class QuorumEvents {
 public:
  explicit QuorumEvents(const EventListener& tell) : tell_(tell) {}

  void check(const std::string& node, const raft::Core& core);
  void started(const std::string& node);
  void ended(const std::string& node);

 private:
  struct Seen {
    raft::Term term{};
    raft::Position last{};
    raft::Index commit{};
    std::size_t voters = 0;
    bool leads = false;
    bool restarted = false;  // The node has restarted since this state was seen.
  };

  void check_leader(const std::string& node, const raft::Core& core, const Seen& before) const;
  void check_losses(const std::string& node, const raft::Core& core, const Seen& before) const;
  void say(std::string kind, bool is_alarming, const std::string& node, std::string text) const;

  const EventListener& tell_;
  std::map<std::string, Seen> nodes_;
  raft::Position committed_{};  // The last entry that any node has considered committed.
};

}  // namespace faultline::harness
