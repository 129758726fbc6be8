// Declares the commands `faultline quorum describe | brokers | add | move | remove`.
#pragma once

#include <cstdint>
#include <string>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct QuorumOptions {
  enum class Action : std::uint8_t { describe, brokers, add, move, remove };

  ClientOptions client;
  Action action = Action::describe;
  std::int32_t node = -1;
  std::string listener;   // The HOST:PORT of the voter's controller listener.
  std::string directory;  // If empty, the directory id that the quorum knows is used.
  bool json = false;
};

ExitCode quorum(const QuorumOptions& options);

}  // namespace faultline::cli
