// Implements `faultline group list | describe | reset-offsets | delete`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

/// The target of `reset-offsets`. Exactly one member is set.
struct ResetTarget {
  bool earliest = false;
  bool latest = false;
  std::optional<std::int64_t> offset;
  std::optional<std::int64_t> shift;
  std::optional<std::string> datetime;
  std::optional<std::string> duration;
};

struct GroupOptions {
  enum class Action : std::uint8_t { list, describe, reset_offsets, remove };

  ClientOptions client;
  Action action = Action::list;
  std::string group;
  std::string state;                    // `list` shows only the groups in this state.
  std::vector<std::string> partitions;  // Each element is TOPIC or TOPIC:PARTITION.
  ResetTarget target;
  bool execute = false;   // If this is false, reset-offsets only shows what it would do.
  bool is_share = false;  // A group that reset-offsets creates is a share group.
  bool json = false;
};

ExitCode group_command(const GroupOptions& options);

}  // namespace faultline::cli
