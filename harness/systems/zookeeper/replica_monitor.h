// ReplicaMonitor observes what each server applies. The first server to apply a zxid defines that
// transaction in the history. Every other server, and every restart, must produce the same changes
// and the same tree.
#pragma once

#include <map>
#include <string>

#include "checkers/coordination/server_rules.h"
#include "harness/systems/zookeeper/run_state.h"
#include "zookeeper/tree/state.h"

namespace faultline::harness::zk {

class ReplicaMonitor {
 public:
  explicit ReplicaMonitor(RunState& state);

  /// Call it when a server has started, or has replaced its state by a snapshot.
  void loaded(const std::string& server, const zookeeper::State& replica);

  /// Does not suspend.
  void applied(const std::string& server, const zookeeper::State& replica,
               const zookeeper::Command& command, const zookeeper::Outcome& outcome);
  /// Compares the znodes of a server with the znodes that other servers had at the same zxid.
  void compare(const std::string& server, const zookeeper::State& replica);

 private:
  struct Digest {
    std::string server;
    std::uint64_t hash = 0;
  };

  void check_fence(const std::string& server, const zookeeper::Command& command,
                   const zookeeper::Outcome& outcome);
  void check_model(const std::string& server, const zookeeper::State& replica);
  void tell(const coordination::Transaction& transaction, const zookeeper::Outcome& outcome,
            bool opens) const;
  void report(const std::string& server, zookeeper::Zxid zxid, const std::string& what);

  RunState& state_;
  std::map<zookeeper::Zxid, Digest> digests_;
  std::map<zookeeper::SessionId, std::int64_t> epochs_;       // The newest epoch of each session.
  std::map<std::string, coordination::SessionFence> fences_;  // By server.
  /// The tree after the newest transaction. It is dropped once a server has differed from it.
  std::optional<coordination::RebuiltTree> model_;
  bool has_reported_ = false;
};

}  // namespace faultline::harness::zk
