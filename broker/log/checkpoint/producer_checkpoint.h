// ProducerCheckpoint: the state of a log's producers as a file. It survives the batches that it came from, which retention
// removes, and with it recovery has to read fewer batches. The state and its rules are replication's
// (broker/replica/replication/producer_state.h).
// Grammar: docs/internals/formats/checkpoint.md.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/slice.h"
#include "broker/replica/replication/producer_state.h"

namespace faultline {

using replication::ProducerEntries;
using replication::ProducerStates;

struct ProducerCheckpoint {
  std::int64_t end_offset = 0;  // of the log that the entries speak of
  ProducerEntries entries;
  std::vector<replication::EndedTransaction> ended{};

  bool operator==(const ProducerCheckpoint&) const = default;

  Slice encode() const;
  /// Errors: corrupt.
  static Result<ProducerCheckpoint> decode(Bytes bytes);
};

inline constexpr std::string_view producer_file = "producer-state";

}  // namespace faultline
