// The ends of long messages. A report has room for the beginning of each message that it keeps, and
// a separate budget for their ends, so that long texts do not push other messages out.
#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <span>

#include "reports/html/diagram.h"

namespace faultline::reports {

/// Completes the "items" of `list` whose "text" was shortened to `head_bytes`. Such an item gets
/// "rest", an index into the new array "rests", or else "missing", a number of bytes. Each kind of
/// message gets its turn, and within a kind those nearest to the ascending `instants` come first.
/// Requires: the "id" of an item is its index in `messages`.
void add_long_texts(nlohmann::ordered_json& list, std::span<const Message> messages,
                    std::span<const Time> instants, std::size_t head_bytes);

}  // namespace faultline::reports
