// Looks for what would go wrong at the next start of this server, while the server still runs.
//
// The server has read its zoo.cfg once, and has resolved the names of its peers long ago. So it
// reads the file and resolves the names again and again, and `srvr` reports the result.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "zookeeper/server/config.h"
#include "zookeeper/server/replica.h"
#include "zookeeper/server/store_check.h"

namespace faultline::zookeeper {

struct MemberFinding {
  std::string_view id;
  std::string what;
  /// If false, this is a mere difference, which must not stop a rolling change.
  bool forbids_restart = false;
};

class NextStart {
 public:
  /// All arguments must outlive this object.
  NextStart(Env& env, const ServerConfig& running, Replica& replica)
      : env_(env), running_(running), replica_(replica), next_(running) {}

  /// Without `read`, the next start has the running settings. Errors: cancelled.
  Result<> run(const ReadConfig& read);
  /// Compares the voters, /zookeeper/config, the running settings and the file. The leader adds the
  /// names that any server cannot resolve.
  std::vector<MemberFinding> findings() const;

 private:
  void add_differences(const Members& logged, std::vector<MemberFinding>& found) const;

  // These members never change.
  Env& env_;
  const ServerConfig& running_;
  Replica& replica_;

  std::optional<ServerConfig> next_;  // This is empty if the file cannot be loaded.
};

}  // namespace faultline::zookeeper
