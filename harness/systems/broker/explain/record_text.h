// The records of a batch in words, for a report. A record of our workloads has the name that the
// history gives it, so that a reader can look it up.
#pragma once

#include <string>

#include "broker/protocol/record.h"
#include "checkers/sentence.h"
#include "codec/records.h"

namespace faultline::harness {

/// Returns "writer-0#17" for a record of our workloads, and otherwise its value in quotes. Of a
/// long value it has the beginning, the size and a hash.
std::string value_text(const protocol::Record& record, const checkers::Names& names);

/// Returns a line for each batch, with its producer and its records. Each line begins with `label`.
/// The batches of a request have no offsets yet.
std::string batches_text(const codec::Records& records, const std::string& label, bool has_offsets,
                         const checkers::Names& names);

}  // namespace faultline::harness
