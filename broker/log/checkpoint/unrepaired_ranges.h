// The ranges of a log in which a repair has failed. Recovery does not read old segments, so without
// this file a restarted broker would know of the damage only when a reader meets it again.
//
// The file only says where to look: a range counts while a read of it fails. Format:
// docs/internals/formats/checkpoint.md.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"
#include "base/slice.h"

namespace faultline {

/// Maps the first offset of each range to its end, which is exclusive.
using UnrepairedRanges = std::map<std::int64_t, std::int64_t>;

inline constexpr std::string_view unrepaired_file = "unrepaired";

Slice encode_unrepaired(const UnrepairedRanges& ranges);
/// Errors: corrupt.
Result<UnrepairedRanges> decode_unrepaired(Bytes bytes);

}  // namespace faultline
