// Implements `faultline config get | set | unset (topic NAME | group NAME | broker ID|default)`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct ConfigOptions {
  enum class Action : std::uint8_t { get, set, unset };

  ClientOptions client;
  Action action = Action::get;
  std::string kind;  // The kind of resource: "topic", "group" or "broker".
  std::string name;  // A topic, a group, a broker id, or "default" for all brokers.
  /// `set` takes NAME=VALUE pairs, and `unset` takes names. `get` shows only the named settings, or
  /// all settings if the list is empty.
  std::vector<std::string> settings;
  bool json = false;
};

ExitCode config(const ConfigOptions& options);

}  // namespace faultline::cli
