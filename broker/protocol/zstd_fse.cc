#include "broker/protocol/zstd_fse.h"

#include <algorithm>

namespace faultline::protocol {

void build_fse_table(FseTable& table, const FseCodes& codes, std::span<const std::int16_t> counts,
                     int accuracy_log) {
  const std::size_t size = std::size_t{1} << accuracy_log;
  std::array<std::uint8_t, 512> symbols{};
  std::array<std::uint32_t, fse_symbols_max> bases{};
  std::array<unsigned, fse_symbols_max> next{};
  std::size_t spread_end = size;
  for (std::size_t symbol = 0; symbol < counts.size(); ++symbol) {
    bases[symbol] =
        symbol == 0 ? codes.first_base : bases[symbol - 1] + (1U << codes.extra_bits[symbol - 1]);
    next[symbol] = static_cast<unsigned>(std::max<int>(counts[symbol], 1));
    if (counts[symbol] < 0) symbols[--spread_end] = static_cast<std::uint8_t>(symbol);
  }

  const std::size_t step = size / 2 + size / 8 + 3;
  std::size_t position = 0;
  for (std::size_t symbol = 0; symbol < counts.size(); ++symbol) {
    for (int i = 0; i < counts[symbol]; ++i) {
      symbols[position] = static_cast<std::uint8_t>(symbol);
      do {
        position = (position + step) & (size - 1);
      } while (position >= spread_end);
    }
  }

  table.accuracy_log = accuracy_log;
  for (std::size_t state = 0; state < size; ++state) {
    const std::uint8_t symbol = symbols[state];
    const unsigned number = next[symbol]++;
    const int bits = accuracy_log + 1 - static_cast<int>(std::bit_width(number));
    table.states[state] = {bases[symbol], static_cast<std::uint16_t>((number << bits) - size),
                           static_cast<std::uint8_t>(bits), codes.extra_bits[symbol]};
  }
}

bool read_fse_table(Bytes& bytes, const FseCodes& codes, FseTable& table) {
  const int accuracy_log = static_cast<int>(low_bits(bits_from(bytes, 0), 4)) + 5;
  if (accuracy_log > codes.accuracy_log_max) return false;

  std::array<std::int16_t, fse_symbols_max> counts{};
  std::size_t symbols = 0;
  std::size_t position = 4;
  for (unsigned left = 1U << accuracy_log; left > 0;) {
    if (symbols >= codes.extra_bits.size()) return false;
    // The value is at most left + 1. Small values take one bit less.
    const auto bits = static_cast<unsigned>(std::bit_width(left + 1));
    const unsigned short_values = (1U << bits) - 2 - left;
    const std::uint64_t word = bits_from(bytes, position);
    const bool is_short = low_bits(word, bits - 1) < short_values;
    unsigned value = low_bits(word, is_short ? bits - 1 : bits);
    if (value >= 1U << (bits - 1)) value -= short_values;
    position += is_short ? bits - 1 : bits;

    counts[symbols++] = static_cast<std::int16_t>(static_cast<int>(value) - 1);
    left -= value == 0 ? 1 : value - 1;
    // A probability of 0 is followed by the number of further ones.
    for (unsigned zeros = value == 1 ? 3 : 0; zeros == 3; position += 2) {
      zeros = low_bits(bits_from(bytes, position), 2);
      symbols += zeros;
    }
  }

  const std::size_t used = (position + 7) / 8;
  if (used > bytes.size()) return false;
  bytes = bytes.subspan(used);
  build_fse_table(table, codes, std::span(counts).first(symbols), accuracy_log);
  return true;
}

}  // namespace faultline::protocol
