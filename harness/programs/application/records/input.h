// The input of a scenario's applications: generated records, or records from a file.
// docs/applications/reference.md describes the formats.
//
// A record for HTTP or for a command has the same form as one for a topic. Its `topic` is its item
// of `reads`.
#pragma once

#include <memory>
#include <vector>
#include "base/result.h"
#include "broker/client/record.h"
#include "harness/programs/application/records/input_ids.h"
#include "harness/programs/program.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

struct InputRecord {
  std::size_t number = 0;  // The inputs of all applications are numbered together.
  client::ProducerRecord record;
  std::string text{};  // The URL, the statement or the command, with its placeholders filled in.
};

struct ScenarioInput {
  /// A topic that an earlier application reads or writes gets no further input.
  std::vector<std::vector<InputRecord>> of_application;
  std::shared_ptr<InputIds> ids = std::make_shared<InputIds>();
};

/// Each record has a partition or a key, so it gets the same offset under every seed. Requires: the
/// scenario was sampled.
/// Errors: io_error; invalid_argument, with the line of the file.
Result<ScenarioInput> input_of(const Scenario& scenario);

}  // namespace faultline::harness
