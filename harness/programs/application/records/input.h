// The input of a scenario's applications: generated records, or those of a file. docs/applications/reference.md has the formats.
//
// A record for HTTP or for a command has the same form as one for a topic. Its `topic` is its item of `reads`.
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
  std::string text{};  // This is the URL, the statement or the command, with its placeholders filled in.
};

struct ScenarioInput {
  /// A topic that an earlier application reads or writes gets no further input.
  std::vector<std::vector<InputRecord>> of_application;
  std::shared_ptr<InputIds> ids = std::make_shared<InputIds>();
};

/// Each record has its partition or a key, so each seed puts it at the same offset. Requires: the scenario was drawn.
/// Errors: io_error; invalid_argument, with the line of the file.
Result<ScenarioInput> input_of(const Scenario& scenario);

}  // namespace faultline::harness
