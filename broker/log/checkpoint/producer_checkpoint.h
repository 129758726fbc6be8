// ProducerCheckpoint: the state of a log's producers as a file. The file keeps the state after
// retention has removed the batches that it came from, and lets recovery read fewer batches. The
// state and its rules belong to replication (broker/replica/replication/producer_state.h).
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
  std::int64_t end_offset = 0;  // The entries describe the log up to this offset.
  ProducerEntries entries;
  std::vector<replication::EndedTransaction> ended{};

  bool operator==(const ProducerCheckpoint&) const = default;

  Slice encode() const;
  /// Errors: corrupt.
  static Result<ProducerCheckpoint> decode(Bytes bytes);
};

inline constexpr std::string_view producer_file = "producer-state";

}  // namespace faultline
