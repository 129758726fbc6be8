// `faultline topic create | list | describe | delete | alter | grow | compaction`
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
  std::int32_t partitions = -1;          // create, alter, grow; -1: the broker's default, or unchanged
  std::int16_t replication_factor = -1;  // create
  std::vector<std::string> configs;      // NAME=VALUE
  std::vector<std::string> removed;      // alter: NAME goes back to the default
  bool json = false;                     // list, describe, compaction
};

ExitCode topic(const TopicOptions& options);

}  // namespace faultline::cli
