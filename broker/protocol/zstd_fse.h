// The bitstreams of zstd and the decoding tables of its Finite State Entropy, for zstd_frames.h.
//
// Source: RFC 8878, section 4.1.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

#include "base/bytes.h"

namespace faultline::protocol {

/// Returns at least 57 bits from the bit `position` on. Those past the end are 0.
inline std::uint64_t bits_from(Bytes bytes, std::size_t position) {
  std::uint64_t word = 0;
  const std::size_t at = position / 8;
  if (at + sizeof word <= bytes.size()) [[likely]] {
    std::memcpy(&word, bytes.data() + at, sizeof word);
  } else {
    for (std::size_t i = at; i < bytes.size(); ++i)
      word |= std::uint64_t{bytes[i]} << (8 * (i - at));
  }
  return word >> (position % 8);
}

inline std::uint32_t low_bits(std::uint64_t word, unsigned count) {
  return static_cast<std::uint32_t>(word & ((std::uint64_t{1} << count) - 1));
}

/// A bitstream is read backwards, from below the highest bit that is set in its last byte. The
/// broker calls these functions for each sequence, so they are inlined also in the light build.
class BackwardBits {
 public:
  static constexpr unsigned peeked_bits_min = 57;

  [[gnu::always_inline]] explicit BackwardBits(Bytes bytes)
      : data_(bytes.data()), first_word_(bits_from(bytes, 0)) {
    if (!bytes.empty() && bytes.back() != 0)
      left_ = 8 * std::ssize(bytes) - std::countl_zero(bytes.back()) - 1;
  }

  /// Is negative if too many bits were skipped, or if the stream has no last bit.
  [[gnu::always_inline]] std::int64_t left() const { return left_; }
  [[gnu::always_inline]] void skip(unsigned count) { left_ -= count; }

  /// Returns the next bits at the top of a word. Those beyond the stream are 0.
  [[gnu::always_inline]] std::uint64_t peek() const {
    if (left_ < peeked_bits_min) [[unlikely]]
      return left_ > 0 ? first_word_ << (64 - left_) : 0;
    std::uint64_t word = 0;
    std::memcpy(&word, data_ + ((left_ + 7) >> 3) - sizeof word, sizeof word);
    return word << (-left_ & 7);
  }

  /// Removes and returns up to 32 bits from the top of a word of peek().
  [[gnu::always_inline]] static std::uint32_t pop(std::uint64_t& word, unsigned count) {
    const std::uint64_t top = word >> 32 << count >> 32;
    word <<= count;
    return static_cast<std::uint32_t>(top);
  }

  [[gnu::always_inline]] std::uint32_t take(int count) {
    std::uint64_t word = peek();
    left_ -= count;
    return pop(word, static_cast<unsigned>(count));
  }

 private:
  const std::uint8_t* data_;
  std::uint64_t first_word_;
  std::int64_t left_ = -1;
};

inline constexpr std::size_t fse_symbols_max = 53;

/// Describes the symbols of a table. Each stands for a range of numbers, which follows the range of
/// the symbol before it.
struct FseCodes {
  std::uint32_t first_base;
  std::span<const std::uint8_t> extra_bits;
  int accuracy_log_max;
  int predefined_accuracy_log = 0;
  std::span<const std::int16_t> predefined = {};
};

/// One state of a decoding table. It stands for `base` plus a number of `extra_bits` bits.
struct FseState {
  std::uint32_t base;
  std::uint16_t next_base;
  std::uint8_t next_bits;
  std::uint8_t extra_bits;
};

struct FseTable {
  int accuracy_log = -1;  // The table has 2^accuracy_log states, or none yet.
  std::array<FseState, 512> states;
};

/// Requires: the probabilities in `counts` add up to 2^accuracy_log. -1 is "less than 1", and
/// counts as 1.
void build_fse_table(FseTable& table, const FseCodes& codes, std::span<const std::int16_t> counts,
                     int accuracy_log);

/// Consumes the description of a table from the front of `bytes`. Returns false if it is malformed.
bool read_fse_table(Bytes& bytes, const FseCodes& codes, FseTable& table);

}  // namespace faultline::protocol
