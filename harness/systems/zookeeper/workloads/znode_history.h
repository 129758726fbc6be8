// ZnodeHistory checks that the writes of steps, and their reads after a sync, are linearizable.
//
// The model has no sessions and does not know the servers' own znodes. So it leaves out the root,
// each top-level subtree that no step has created, and each path that may have been ephemeral. Of
// their parents it leaves out what depends on all children: the list, NotEmpty, and sequential
// znodes. The rules of checkers/coordination apply to those too.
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
    ClientStep::Verb verb{};
    bool is_sequential = false;
    bool is_ephemeral = false;
    zookeeper::ErrorCode error = zookeeper::ErrorCode::ok;  // Also while there is no response.
  };

  linearizability::Value number_of(const zookeeper::Data& data);
  void find_unmodelled_paths();
  bool is_modelled(std::string_view path) const;
  bool is_modelled(const Shown& operation) const;

  Run& run_;
  LinearizableHistory<linearizability::Znodes> history_;
  std::map<std::size_t, Shown> shown_;  // By the index of the operation.
  std::map<std::string, linearizability::Value, std::less<>> numbers_;
  std::set<std::string, std::less<>> created_;   // Top-level paths, such as "/a".
  std::set<std::string, std::less<>> left_out_;  // With all that is below them.
  std::set<std::string, std::less<>> numbered_;  // The same, if a parent's counter follows them.
  std::set<std::string, std::less<>> open_parents_{"/"};  // The model lacks some of their children.
};

}  // namespace faultline::harness::zk
