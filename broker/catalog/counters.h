// The counters of the broker and its clients that buggify begins near their limits
// (base/counter.h).
#pragma once

#include "base/counter.h"

namespace faultline::counters {

// These counters wrap, or make a producer take a new id.
inline constexpr Counter producer_epoch{"producer epoch", INT16_MAX, 2};
inline constexpr Counter transaction_epoch{"epoch of a transactional id", INT16_MAX - 1, 6};
inline constexpr Counter sequence{"sequence number", INT32_MAX, 30};
inline constexpr Counter group_epoch{"generation or epoch of a group", INT32_MAX, 8};
inline constexpr Counter session_epoch{"epoch of a fetch or share session", INT32_MAX, 20};
inline constexpr Counter correlation_id{"correlation id", INT32_MAX, 20};

// These counters never wrap, here as in Kafka. They pass the limit of the next narrower type.
inline constexpr Counter offset{"offset", INT32_MAX, 40};
inline constexpr Counter leader_epoch{"leader epoch", INT16_MAX, 2};
inline constexpr Counter partition_epoch{"partition epoch", INT16_MAX, 4};

}  // namespace faultline::counters
