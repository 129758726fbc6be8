#include "broker/protocol/zstd_sequences.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <span>

namespace faultline::protocol {
namespace {

constexpr std::size_t fse_symbols_max = 53;

/// The codes of literals lengths, offsets or match lengths. Each code's range follows that of the
/// code before it.
struct SequenceCodes {
  std::uint32_t first_base;
  std::span<const std::uint8_t> extra_bits;
  int accuracy_log_max;
  int predefined_accuracy_log;
  std::span<const std::int16_t> predefined;  // -1 is a probability of "less than 1".
};

constexpr std::uint8_t literals_length_bits[] = {0, 0, 0, 0, 0, 0,  0,  0,  0,  0,  0,  0,
                                                 0, 0, 0, 0, 1, 1,  1,  1,  2,  2,  3,  3,
                                                 4, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16};
constexpr std::int16_t literals_length_counts[] = {4, 3, 2, 2, 2, 2, 2, 2, 2,  2,  2,  2,
                                                   2, 1, 1, 1, 2, 2, 2, 2, 2,  2,  2,  2,
                                                   2, 3, 2, 1, 1, 1, 1, 1, -1, -1, -1, -1};
constexpr std::uint8_t offset_code_bits[] = {0,  1,  2,  3,  4,  5,  6,  7,  8,  9,  10,
                                             11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21,
                                             22, 23, 24, 25, 26, 27, 28, 29, 30, 31};
constexpr std::int16_t offset_code_counts[] = {1, 1, 1, 1, 1, 1, 2, 2, 2, 1,  1,  1,  1,  1, 1,
                                               1, 1, 1, 1, 1, 1, 1, 1, 1, -1, -1, -1, -1, -1};
constexpr std::uint8_t match_length_bits[] = {
    0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,  0,  0,  0,  0,  0,  0, 0,
    0, 0, 0, 0, 0, 1, 1, 1, 1, 2, 2, 3, 3, 4, 4, 5, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16};
constexpr std::int16_t match_length_counts[] = {
    1, 4, 3, 2, 2, 2, 2, 2, 2, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1,  1,  1,  1,  1,  1,  1, 1,
    1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, -1, -1, -1, -1, -1, -1, -1};
constexpr std::array<SequenceCodes, 3> sequence_codes{{
    {0, literals_length_bits, 9, 6, literals_length_counts},
    {1, offset_code_bits, 8, 5, offset_code_counts},
    {3, match_length_bits, 9, 6, match_length_counts},
}};

/// Returns at least 57 bits from the bit `position` on. Those past the end are 0.
std::uint64_t bits_from(Bytes bytes, std::size_t position) {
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

std::uint32_t low_bits(std::uint64_t word, unsigned count) {
  return static_cast<std::uint32_t>(word & ((std::uint64_t{1} << count) - 1));
}

/// Requires: the probabilities in `counts` add up to 2^accuracy_log.
void build_fse_table(FseTable& table, const SequenceCodes& codes,
                     std::span<const std::int16_t> counts, int accuracy_log) {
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

/// Consumes the description of a table from the front of `bytes`.
bool read_fse_table(Bytes& bytes, const SequenceCodes& codes, FseTable& table) {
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

enum class FseMode : std::uint8_t { predefined, one_symbol, described, repeated };

bool choose_fse_table(FseMode mode, Bytes& bytes, const SequenceCodes& codes, FseTable& table) {
  if (mode == FseMode::repeated) return table.accuracy_log >= 0;
  if (mode == FseMode::described) return read_fse_table(bytes, codes, table);
  if (mode == FseMode::predefined) {
    build_fse_table(table, codes, codes.predefined, codes.predefined_accuracy_log);
    return true;
  }

  if (bytes.empty() || bytes.front() >= codes.extra_bits.size()) return false;
  std::array<std::int16_t, fse_symbols_max> counts{};
  counts[bytes.front()] = 1;
  build_fse_table(table, codes, std::span(counts).first(bytes.front() + 1U), 0);
  bytes = bytes.subspan(1);
  return true;
}

}  // namespace

std::optional<std::uint64_t> ZstdSequences::match_bytes(Bytes section) {
  if (section.empty()) return std::nullopt;
  const std::size_t first = section.front();
  if (first == 0) return section.size() == 1 ? std::optional<std::uint64_t>(0) : std::nullopt;
  const std::size_t count_bytes = 1 + std::size_t{first >= 128} + std::size_t{first == 255};
  if (section.size() <= count_bytes) return std::nullopt;
  std::size_t count = first;
  if (count_bytes == 2) count = ((first - 128) << 8) + section[1];
  if (count_bytes == 3) count = section[1] + (std::size_t{section[2]} << 8) + 0x7F00;

  const unsigned modes = section[count_bytes];
  const bool has_reserved_bits = (modes & 3) != 0;
  if (count == 0 || has_reserved_bits) return std::nullopt;
  section = section.subspan(count_bytes + 1);
  for (std::size_t i = 0; i < tables_.size(); ++i) {
    const auto mode = static_cast<FseMode>(modes >> (6 - 2 * i) & 3);
    if (!choose_fse_table(mode, section, sequence_codes[i], tables_[i])) return std::nullopt;
  }
  return decode(section, count);
}

// The bitstream is read backwards, from below the highest bit that is set in its last byte.
std::optional<std::uint64_t> ZstdSequences::decode(Bytes bitstream, std::size_t count) {
  if (bitstream.empty() || bitstream.back() == 0) return std::nullopt;
  const auto& [literals_table, offset_table, match_table] = tables_;
  std::int64_t position = 8 * std::ssize(bitstream) - std::countl_zero(bitstream.back()) - 1;
  // Past the beginning it returns arbitrary bits, and `position` stays negative.
  const auto take = [&](unsigned bits) {
    position -= bits;
    return bits_from(bitstream, static_cast<std::size_t>(std::max<std::int64_t>(position, 0)));
  };
  const auto first_state = [&](const FseTable& table) {
    const auto bits = static_cast<unsigned>(table.accuracy_log);
    return table.states[low_bits(take(bits), bits)];
  };

  FseState literals = first_state(literals_table);
  FseState offset = first_state(offset_table);
  FseState match = first_state(match_table);
  auto [newest, second, third] = repeat_offsets_;
  std::uint64_t total = 0;
  for (;;) {
    const std::uint64_t values = take(offset.extra_bits + match.extra_bits);
    total += match.base + low_bits(values, match.extra_bits);
    const std::uint32_t code =
        offset.base + low_bits(values >> match.extra_bits, offset.extra_bits);

    // The codes 1 to 3 repeat an offset. Without literals, each has the meaning of the next.
    const std::uint32_t repeat = code + std::uint32_t{literals.base == 0};
    const std::array<std::uint32_t, 6> choices{0, newest, second, third, newest - 1, code - 3};
    const std::uint32_t choice = code > 3 ? 5 : repeat;
    third = choice > 2 ? second : third;
    second = choice > 1 ? newest : second;
    newest = choices[choice];
    if (newest == 0 || newest > window_bytes_) return std::nullopt;
    if (--count == 0) break;

    const std::uint64_t next =
        take(literals.extra_bits + literals.next_bits + match.next_bits + offset.next_bits);
    literals =
        literals_table
            .states[literals.next_base +
                    low_bits(next >> (offset.next_bits + match.next_bits), literals.next_bits)];
    match =
        match_table.states[match.next_base + low_bits(next >> offset.next_bits, match.next_bits)];
    offset = offset_table.states[offset.next_base + low_bits(next, offset.next_bits)];
  }

  repeat_offsets_ = {newest, second, third};
  return position == literals.extra_bits ? std::optional(total) : std::nullopt;
}

}  // namespace faultline::protocol
