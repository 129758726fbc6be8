// The set-up: the servers' `init` and the applications' `setup` run once, in a world of their own with a fixed seed. Every run
// starts from the data that they leave. That world has no brokers.
#pragma once

#include "harness/programs/application/surroundings/surroundings.h"

namespace faultline::harness {

/// One item of `setup`.
struct SetupStep {
  enum class Kind : std::uint8_t {
    sql_file,   // "schema.sql" or "postgres:schema.sql"
    statement,  // "redis:SET rate 3"
    schema,     // "orders-value.avsc", whose name is its subject. The endings .proto and .json work too.
    command,    // Anything else goes to the shell.
  };

  Kind kind = Kind::command;
  const Program* server = nullptr;
  std::string text;
};

/// Errors: invalid_argument, if there is no server for the step.
Result<SetupStep> parse_setup_step(const std::string& item, std::span<const Program> programs);

/// The result is cached in this process and its forks. Requires: the scenario was sampled.
/// Errors, each with the message of the server or the command: invalid_argument; unreachable; those of Machine.
const Result<ServerData>& data_after_setup(const Scenario& drawn);

}  // namespace faultline::harness
