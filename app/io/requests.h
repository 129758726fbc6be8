// The input that does not go through a broker: HTTP requests, database statements and commands.
//
// The harness sends `concurrency` requests at a time, and repeats one whose outcome is unknown only
// if the test has `retries`. It waits longer after each failure, so that some input is left when
// the application has recovered.
#pragma once

#include "app/dependencies/dependencies.h"
#include "app/io/input.h"
#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// The objects that requests use. They must outlive the input.
struct RequestTarget {
  const Run& run;
  Dependencies& dependencies;
  const std::deque<ProgramNode>& instances;
  InputView trace;
  const Expectation& expectation;
  std::size_t last_input = 0;  // The number of the application's last input.
};

std::unique_ptr<Input> http_input(const RequestTarget& target);
/// Runs statements for a server, and shell commands.
std::unique_ptr<Input> command_input(const RequestTarget& target);

}  // namespace faultline::harness
