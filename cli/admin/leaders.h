// Declares the command `faultline leaders elect`.
#pragma once

#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct LeadersOptions {
  ClientOptions client;
  bool unclean = false;  // If false, the preferred leaders are elected.
  /// Each item is TOPIC or TOPIC:PARTITION. An empty list selects all partitions.
  std::vector<std::string> partitions;
  bool json = false;
};

ExitCode leaders(const LeadersOptions& options);

}  // namespace faultline::cli
