// Non-owning views of raw bytes, used for all network and disk data. The owning types are in
// base/slice.h.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace faultline {

using Bytes = std::span<const std::uint8_t>;
using MutableBytes = std::span<std::uint8_t>;
/// An owned copy of bytes, for small values that outlive the frame in which they came.
using Blob = std::vector<std::uint8_t>;

/// Returns a view of the bytes of `text`, without copying them.
inline Bytes as_bytes(std::string_view text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

/// Returns a view of `bytes` as text, without copying them.
inline std::string_view as_text(Bytes bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

}  // namespace faultline
