#include "broker/protocol/zstd_sequences.h"

#include <span>

namespace faultline::protocol {
namespace {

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
constexpr std::array<FseCodes, 3> sequence_codes{{
    {0, literals_length_bits, 9, 6, literals_length_counts},
    {1, offset_code_bits, 8, 5, offset_code_counts},
    {3, match_length_bits, 9, 6, match_length_counts},
}};

enum class FseMode : std::uint8_t { predefined, one_symbol, described, repeated };

bool choose_fse_table(FseMode mode, Bytes& bytes, const FseCodes& codes, FseTable& table) {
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

std::optional<std::uint64_t> ZstdSequences::decode(Bytes bitstream, std::size_t count) {
  // The next states take up to 9, 9 and 8 bits.
  constexpr unsigned extra_bits_in_one_word = BackwardBits::peeked_bits_min - 26;
  const FseState* const literals_states = tables_[0].states.data();
  const FseState* const offset_states = tables_[1].states.data();
  const FseState* const match_states = tables_[2].states.data();

  BackwardBits bits(bitstream);
  const FseState* literals = literals_states + bits.take(tables_[0].accuracy_log);
  const FseState* offset = offset_states + bits.take(tables_[1].accuracy_log);
  const FseState* match = match_states + bits.take(tables_[2].accuracy_log);
  auto [newest, second, third] = repeat_offsets_;
  std::uint64_t total = 0;
  for (;;) {
    std::uint64_t word = bits.peek();
    const std::uint32_t code = offset->base + BackwardBits::pop(word, offset->extra_bits);
    total += match->base + BackwardBits::pop(word, match->extra_bits);
    const unsigned extra_bits = offset->extra_bits + match->extra_bits + literals->extra_bits;
    bits.skip(extra_bits);

    // The codes 1 to 3 repeat an offset. Without literals, each has the meaning of the next. A
    // table is faster than branches, which the processor could not predict.
    const std::uint32_t choices[] = {0, newest, second, third, newest - 1, code - 3, code - 3};
    const std::uint32_t choice = (code > 3 ? 5 : code) + std::uint32_t{literals->base == 0};
    third = choice > 2 ? second : third;
    second = choice > 1 ? newest : second;
    newest = choices[choice];
    if (newest == 0 || newest > window_bytes_) [[unlikely]]
      return std::nullopt;
    if (--count == 0) break;

    word <<= literals->extra_bits;
    if (extra_bits > extra_bits_in_one_word) [[unlikely]]
      word = bits.peek();
    bits.skip(literals->next_bits + match->next_bits + offset->next_bits);
    literals = literals_states + literals->next_base + BackwardBits::pop(word, literals->next_bits);
    match = match_states + match->next_base + BackwardBits::pop(word, match->next_bits);
    offset = offset_states + offset->next_base + BackwardBits::pop(word, offset->next_bits);
  }

  repeat_offsets_ = {newest, second, third};
  if (bits.left() != 0) return std::nullopt;
  return total;
}

}  // namespace faultline::protocol
