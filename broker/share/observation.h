// Observation: one decision of a share-partition, with its inputs and the state after it. The
// simulator's monitors compare it with their own model. It is valid only during their call.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "broker/share/delivery/window.h"

namespace faultline {
class Partition;
}

namespace faultline::share {

struct Decision {
  enum class Kind : std::uint8_t {
    loaded,
    acquired,      // Also if the fetch has only archived gaps and aborted records.
    acknowledged,  // Also if `error` refuses the acknowledgements.
    expired,
    released,  // The member's session has ended.
    trimmed,   // The log's start has moved.
    dead_lettered,
    stored,
    confirmed,  // The client is about to be told that `acks` have succeeded.
    checked,    // The timer has run, and no lock is overdue.
    closed,
  };

  Kind kind;
  std::string_view member{};
  Acknowledgements acks{};
  ErrorCode error = ErrorCode::none;
  Demand demand{};
  std::span<const protocol::AcquiredRecords> acquired{};
};

struct Observation : Decision {
  std::string_view group;
  Partition& partition;
  std::int32_t leader_epoch;
  std::int32_t state_epoch;
  Time now;
  const Rules& rules;
  const Window& window;
};

}  // namespace faultline::share
