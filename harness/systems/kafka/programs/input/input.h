// The input of a program: generated records, or those of a file.
//
// Each line of the file is the value of one record. A line that is a JSON object with a member "value" is a whole record instead.
// It may also have "key", "headers" (an object), "topic", "partition" and "timestamp" (milliseconds since 1970).
#pragma once

#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/client/record.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// Each record has its partition, or a key; so each seed puts it at the same place. Requires: the scenario was drawn.
/// Errors: io_error; invalid_argument, with the place in the file.
Result<std::vector<client::ProducerRecord>> input_of(const Scenario& scenario, const Program& program);

/// One line of the file. `topics`: those that the program reads. Errors: invalid_argument.
Result<client::ProducerRecord> parse_input_line(std::string_view line, const std::vector<std::string>& topics);

}  // namespace faultline::harness
