#include "broker/protocol/zstd_sequences.h"

#include <algorithm>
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
  const auto& [literals_table, offset_table, match_table] = tables_;
  std::int64_t position = backward_bit_count(bitstream);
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
