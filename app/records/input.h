// The input of a scenario's applications: generated records, or records from a file.
// docs/guides/applications/input-and-faults.md describes the formats.
//
// Input for HTTP or for a command is also represented as a Kafka record. Its `topic` field then
// holds the corresponding entry of `reads`.
#pragma once

#include <memory>
#include <vector>
#include "app/records/input_ids.h"
#include "base/result.h"
#include "broker/client/record.h"
#include "harness/programs/program.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// A request that enqueues a message, in the parts of WireRequest::parts.
using RecordedRequest = std::vector<std::string>;

struct InputRecord {
  std::size_t number = 0;  // The inputs of all applications are numbered together.
  IoChannel channel;
  client::ProducerRecord record;
  std::string text{};  // The URL, the statement or the command, with its placeholders filled in.
  bool is_damaged = false;  // A fault has derived it from the input `number` (bad_records.h).
  /// What the `enqueue` command has sent for this record. These requests replace the record.
  std::vector<RecordedRequest> recorded{};
};

struct ScenarioInput {
  /// The input records of each application. A topic gets no further input if an earlier application
  /// reads or writes it.
  std::vector<std::vector<InputRecord>> of_application;
  std::shared_ptr<InputIds> ids = std::make_shared<InputIds>();
};

/// Each record has a partition or a key, so it gets the same offset under every seed. Requires: the
/// scenario was sampled.
/// Errors: io_error; invalid_argument, with the line of the file.
Result<ScenarioInput> input_of(const Scenario& scenario);

}  // namespace faultline::harness
