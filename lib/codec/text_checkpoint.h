// Checkpoints are small files that describe the state of a log. They are text, so that an operator
// can read them during an incident. They are sealed with a version and a CRC-32C, so that a damaged
// digit is detected. For the grammar, see docs/internals/formats/checkpoint.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/slice.h"

namespace faultline::codec {

/// One line, such as "epoch 3 17". The key is the first word. The rest is kept as text, and also as
/// numbers if every part is an integer.
struct CheckpointLine {
  std::string key;
  std::string value;
  std::vector<std::int64_t> numbers;
};
using CheckpointLines = std::vector<CheckpointLine>;

/// Returns the complete file for `body`, which consists of "key value\n" lines.
Slice seal_checkpoint(std::string_view body);

/// Returns the lines of a sealed file. Errors: corrupt, if the version, checksum or format is
/// wrong.
Result<CheckpointLines> open_checkpoint(Bytes file);

}  // namespace faultline::codec
