// Declares the commands `faultline topic create | list | describe | delete | alter | grow |
// compaction`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct TopicOptions {
  enum class Action : std::uint8_t { create, list, describe, remove, alter, grow, compaction };

  ClientOptions client;
  Action action = Action::list;
  std::string topic;
  /// The partition count for `create`, `alter` and `grow`. The value -1 selects the broker's
  /// default, or keeps the current count.
  std::int32_t partitions = -1;
  std::int16_t replication_factor = -1;  // Only `create` uses this field.
  std::vector<std::string> configs;      // NAME=VALUE
  std::vector<std::string> removed;      // The settings that `alter` resets to their defaults.
  bool json = false;                     // If true, `list`, `describe` and `compaction` print JSON.
};

ExitCode topic(const TopicOptions& options);

}  // namespace faultline::cli
