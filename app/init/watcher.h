// Runs a program until its draft is a test that can decide, or says what is missing.
//
// The first runs supply what the program lacks (needs.h). Then each possible input gets records in
// each form that the project suggests, and in those that the program's complaints ask for. A draft
// is *proven* only after `app` has made its baselines from it, and a run has given evidence
// (evidence.h).
#pragma once

#include "app/init/draft_runner.h"
#include "app/init/samples.h"

namespace faultline::harness {

struct WatchResult {
  enum class Lack : std::uint8_t {
    nothing,
    installation,
    start,
    input,
    record,
    output,
    check,
    baseline,
    interrupted
  };

  Lack lack = Lack::nothing;
  std::string text{};                // A sentence with the evidence, or with what is missing.
  std::vector<std::string> words{};  // What the program and its servers have said.
};

/// The draft's own `reads`, `writes` and checks, and `given`, come from the user and are kept.
WatchResult watch_program(const std::vector<Sample>& given, DraftRunner& runner, Draft& draft);

}  // namespace faultline::harness
