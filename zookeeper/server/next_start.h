// Looks for what would go wrong at the next start of this server, while the server still runs.
//
// The server has read its zoo.cfg once, and has resolved the names of its peers long ago. So it
// reads the file and resolves the names again and again, and `srvr` reports the result.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "quorum/node/voter_names.h"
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
  /// Compares the voters, /zookeeper/config, the running settings and the file, and adds the
  /// addresses at which this server would not find one of `live_servers`.
  std::vector<MemberFinding> findings(const std::vector<std::int32_t>& live_servers) const;

 private:
  raft::VoterSet voters_to_dial() const;
  std::map<std::int32_t, Endpoint> unusual_addresses() const;
  Result<> try_unusual_addresses();
  void add_addresses(const std::vector<std::int32_t>& live_servers,
                     std::vector<MemberFinding>& found) const;
  void add_names(const std::vector<std::int32_t>& live_servers,
                 std::vector<MemberFinding>& found) const;
  void add_differences(const Members& logged, std::vector<MemberFinding>& found) const;

  // These members never change.
  Env& env_;
  const ServerConfig& running_;
  Replica& replica_;

  std::optional<ServerConfig> next_;  // This is empty if the file cannot be loaded.
  std::optional<quorum::LookupErrors> lookup_errors_;  // The first lookups set this.
  /// For each unusual address that was tried, why its server did not answer, or an empty string.
  std::map<std::pair<std::int32_t, Endpoint>, std::string> tried_;
  bool is_running_ = false;
};

}  // namespace faultline::zookeeper
