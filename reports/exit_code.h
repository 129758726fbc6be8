// What the program's exit status says. Each number has one meaning in all commands: docs/testing/ci.md has the table.
#pragma once

namespace faultline {

enum class ExitCode : int {
  ok = 0,               // as expected
  safety_violated = 1,  // or an expected finding was not found
  vacuous = 1,          // nothing was found wrong, but a run did too little to mean anything
  failed = 1,           // the servers have refused, or have a problem
  invalid = 1,          // a history is invalid, tested too little, or is not what its manifest says
  usage = 2,            // bad usage or a bad file
  liveness_violated = 3,
  not_deterministic = 4,
  internal = 5,
  no_verdict = 6,     // nothing was found wrong, but the test is incomplete, or no server could be reached
  interrupted = 130,  // the command was stopped before its end, and nothing had failed
};

}  // namespace faultline
