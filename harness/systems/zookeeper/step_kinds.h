// The operations that a [[step]] may ask of a client with the workload `steps`, and their keys.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/steps/performer.h"

namespace faultline::harness::zk {

/// The arguments of each of these steps. `verb` decides which of the other members are keys.
struct ClientStep {
  enum class Verb : std::uint8_t {
    create,
    get,
    set,
    remove,
    children,
    exists,
    sync,
    close_session,
    lock,
    unlock,
  };

  Verb verb = Verb::create;
  std::string client{};
  std::string path{};
  std::optional<std::string> data{};
  std::int64_t version = -1;  // The value -1 matches any version.
  bool ephemeral = false;
  bool sequential = false;
  bool sync = false;               // Whether a sync precedes the read.
  std::optional<Duration> wait{};  // For a lock. If it is unset, half of `timeout` applies.
  Duration timeout = 5s;

  bool is_read() const {
    return verb == Verb::get || verb == Verb::children || verb == Verb::exists;
  }
};

void describe(Fields& fields, ClientStep& step);

std::vector<const StepKind*> client_step_kinds();

}  // namespace faultline::harness::zk
