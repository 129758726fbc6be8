// The program's exit codes. Each number has the same meaning in all commands.
// docs/reference/exit-statuses.md has the table.
#pragma once

namespace faultline {

enum class ExitCode : int {
  ok = 0,               // The result is as expected.
  safety_violated = 1,  // A safety rule was violated, or an expected finding is missing.
  vacuous = 1,          // Nothing failed, but a run did too little to be meaningful.
  failed = 1,           // The servers refused the request or have a problem.
  invalid = 1,          // A history is invalid, tested too little, or does not match its manifest.
  usage = 2,            // The command line or an input file is invalid.
  liveness_violated = 3,
  not_deterministic = 4,
  internal = 5,
  no_verdict = 6,     // Nothing failed, but the test is incomplete or no server was reachable.
  interrupted = 130,  // The command was stopped early, and nothing had failed.
};

}  // namespace faultline
