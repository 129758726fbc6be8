// Parses one line of an input file. The line is the value of a record, unless it is one of these
// two JSON objects:
//
//   {"value": ..., "key": ..., "headers": {...}, "topic": ..., "partition": ..., "timestamp": ...}
//       `value_base64`, `key_base64` and `headers_base64` give any bytes
//   {"topic": ..., "partition": ..., "offset": ..., "ts": ..., "headers": [...], "key": ...,
//   "payload": ...}
//       `kcat -J` prints this. It leaves bytes above 127 as they are, so the line need not be UTF-8
#pragma once

#include <vector>
#include "base/result.h"
#include "broker/client/record.h"

namespace faultline::harness {

/// `channels` lists the record's possible destinations, from `reads`. The first is the default.
/// Errors: invalid_argument.
Result<client::ProducerRecord> parse_input_line(std::string_view line,
                                                const std::vector<std::string>& channels);

}  // namespace faultline::harness
