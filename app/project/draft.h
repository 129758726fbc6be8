// Draft is the faultline.toml that `init` is making. Each line can have a comment that says where
// it comes from, and what is not known is a line that is commented out.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace faultline::harness {

struct DraftLine {
  std::string value;
  std::string comment{};
  bool is_active = true;
};

using DraftVariables = std::vector<std::pair<std::string, DraftLine>>;

struct DraftService {
  DraftLine name;  // If it is not active, the whole table is commented out.
  std::vector<std::string> command{};
  std::string directory{};
  std::vector<std::string> hosts{};
  std::vector<std::string> env_files{};
  DraftVariables environment{};
  int count = 1;
  std::vector<std::string> addresses{};
};

/// The brokers of a Compose file that form one Kafka cluster.
struct DraftCluster {
  std::string name;
  std::vector<std::string> services{};
  std::vector<std::string> addresses{};  // Each is HOST:PORT.
};

struct Draft {
  std::string name;
  std::vector<std::string> command;  // Empty if the test has only services.
  std::vector<std::string> notes{};  // They open the file, and `init` prints them.
  /// The key is that of the file, such as "with".
  std::map<std::string, std::vector<DraftLine>> lists{};
  std::map<std::string, DraftLine> texts{};
  DraftVariables environment{};
  std::vector<DraftService> services{};
  DraftVariables checks{};
  int count = 1;          // The instances of `command`.
  bool has_table = true;  // Otherwise its keys are at the top of the file, and not in [test.NAME].
  std::vector<DraftCluster> clusters{};  // The first one gets the brokers. See draft_clusters.h.

  /// Returns whether the value is new in that list, where an inactive one counts too.
  bool add(const std::string& key, DraftLine line);
  /// Returns the values of the list that are not commented out.
  std::vector<std::string> active(const std::string& key) const;
};

std::string draft_text(const Draft& draft);

}  // namespace faultline::harness
