// Decodes the sequences section of compressed zstd blocks, for zstd_frames.h.
//
// Source: RFC 8878, sections 3.1.1.3.2 (sequences) and 3.1.1.5 (repeat offsets).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "broker/protocol/zstd_fse.h"

namespace faultline::protocol {

/// Holds what a block inherits from the earlier blocks of its frame.
class ZstdSequences {
 public:
  explicit ZstdSequences(std::uint64_t window_bytes) : window_bytes_(window_bytes) {}

  /// Returns the total length of the section's matches. Returns nothing if the section is
  /// malformed, has too few or too many bits, or has an offset of 0 or beyond the window.
  std::optional<std::uint64_t> match_bytes(Bytes section);

 private:
  std::optional<std::uint64_t> decode(Bytes bitstream, std::size_t count);

  const std::uint64_t window_bytes_;
  std::array<std::uint32_t, 3> repeat_offsets_{1, 4, 8};
  std::array<FseTable, 3> tables_;  // for literals lengths, offsets and match lengths
};

}  // namespace faultline::protocol
