// Walks through the literals section of compressed zstd blocks, for zstd_frames.h. It needs only
// the lengths of the Huffman codes, and not their symbols.
//
// Source: RFC 8878, sections 3.1.1.3.1 (literals) and 4.2 (Huffman coding).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/bytes.h"

namespace faultline::protocol {

inline constexpr unsigned huffman_bits_max = 11;
/// The length of the code that begins each string of `huffman_bits_max` bits.
using HuffmanLengths = std::array<std::uint8_t, 1U << huffman_bits_max>;

/// Holds what a block inherits from the earlier blocks of its frame.
class ZstdLiterals {
 public:
  /// Consumes the section from the front of `block`, and returns its decompressed size. Returns
  /// nothing if it is malformed, or if one of four streams has too few or too many bits.
  std::optional<std::size_t> take(Bytes& block);

 private:
  bool take_tree(Bytes& section);

  bool has_tree_ = false;
  HuffmanLengths lengths_;
};

}  // namespace faultline::protocol
