// ZnodeHistory checks that the writes of steps, and their reads after a sync, are linearizable.
//
// The model has no sessions and does not know the servers' own znodes. So it leaves out the root,
// and each top-level subtree that has had an ephemeral znode or that no step has created. The rules
// of checkers/coordination apply to those too.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/linearizable_history.h"
#include "harness/systems/zookeeper/step_kinds.h"
#include "zookeeper/client/client.h"

namespace faultline::harness::zk {

class ZnodeHistory {
 public:
  explicit ZnodeHistory(Run& run) : run_(run), history_(run) {}

  /// Records that the running client sends `request` for `step`. Returns: the operation's index, or
  /// nothing if ZooKeeper does not promise that this step is linearizable.
  std::optional<std::size_t> invoke(const ClientStep& step, const zookeeper::Request& request);
  /// Requires: the response is no ConnectionLoss, unless the operation is a read.
  void complete(std::size_t operation, const zookeeper::Response& response);
  /// Notes that ephemeral znodes may appear at or below `path`.
  void leave_out(std::string_view path);
  void check();

 private:
  struct Shown {
    std::string path;
    std::string text;
    bool writes = false;
  };

  linearizability::Value number_of(const zookeeper::Data& data);
  bool is_modelled(std::string_view path) const;

  Run& run_;
  LinearizableHistory<linearizability::Znodes> history_;
  std::map<std::size_t, Shown> shown_;  // By the index of the operation.
  std::map<std::string, linearizability::Value, std::less<>> numbers_;
  // These hold top-level paths, such as "/a".
  std::set<std::string, std::less<>> created_;
  std::set<std::string, std::less<>> left_out_;
  std::vector<std::string> numbered_;  // The root's counter completes these prefixes.
};

}  // namespace faultline::harness::zk
