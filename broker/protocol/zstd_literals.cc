#include "broker/protocol/zstd_literals.h"

#include <algorithm>
#include <bit>

#include "broker/protocol/zstd_fse.h"

namespace faultline::protocol {
namespace {

constexpr std::size_t weights_max = 255;
constexpr std::size_t weight_values = 16;
/// The number of symbols with each weight.
using WeightCounts = std::array<unsigned, weight_values>;

/// Two states take turns until one of them needs more bits than are left.
bool count_compressed_weights(Bytes bytes, WeightCounts& counts) {
  static constexpr std::array<std::uint8_t, weight_values> no_extra_bits{};
  FseTable table;
  if (!read_fse_table(bytes, {0, no_extra_bits, 6}, table)) return false;

  BackwardBits bits(bytes);
  FseState current = table.states[bits.take(table.accuracy_log)];
  FseState other = table.states[bits.take(table.accuracy_log)];
  if (bits.left() < 0) return false;

  for (std::size_t weights = 2; bits.left() >= 0; ++weights) {
    if (weights > weights_max) return false;
    ++counts[current.base];
    const FseState next = table.states[current.next_base + bits.take(current.next_bits)];
    current = other;
    other = next;
  }
  ++counts[current.base];
  return true;
}

/// Returns the total length of the codes at the top of `word`.
template <unsigned count>
[[gnu::always_inline]] inline unsigned bits_of_codes(std::uint64_t word,
                                                     const std::uint8_t* lengths) {
  static_assert(count * huffman_bits_max <= BackwardBits::peeked_bits_min);
  const unsigned length = lengths[word >> (64 - huffman_bits_max)];
  if constexpr (count > 1) return length + bits_of_codes<count - 1>(word << length, lengths);
  return length;
}

bool ends_after_codes(BackwardBits bits, std::size_t codes, const std::uint8_t* lengths) {
  for (; codes > 0; --codes) bits.skip(bits_of_codes<1>(bits.peek(), lengths));
  return bits.left() == 0;
}

bool are_four_whole_streams(Bytes section, std::size_t codes, const std::uint8_t* lengths) {
  constexpr std::size_t jump_table_bytes = 6;
  const std::uint64_t sizes = bits_from(section, 0);
  const std::size_t second_at = jump_table_bytes + low_bits(sizes, 16);
  const std::size_t third_at = second_at + low_bits(sizes >> 16, 16);
  const std::size_t fourth_at = third_at + low_bits(sizes >> 32, 16);
  const std::size_t quarter = (codes + 3) / 4;
  if (fourth_at > section.size() || 3 * quarter > codes) return false;
  BackwardBits first(section.first(second_at).subspan(jump_table_bytes));
  BackwardBits second(section.first(third_at).subspan(second_at));
  BackwardBits third(section.first(fourth_at).subspan(third_at));
  BackwardBits fourth(section.subspan(fourth_at));

  // A code's position depends on the code before it, so the processor is faster with all four
  // streams at once.
  constexpr unsigned step = 5;
  const std::size_t fourth_codes = codes - 3 * quarter;
  std::size_t done = 0;
  for (; done + step <= fourth_codes; done += step) {
    first.skip(bits_of_codes<step>(first.peek(), lengths));
    second.skip(bits_of_codes<step>(second.peek(), lengths));
    third.skip(bits_of_codes<step>(third.peek(), lengths));
    fourth.skip(bits_of_codes<step>(fourth.peek(), lengths));
  }
  return ends_after_codes(first, quarter - done, lengths) &&
         ends_after_codes(second, quarter - done, lengths) &&
         ends_after_codes(third, quarter - done, lengths) &&
         ends_after_codes(fourth, fourth_codes - done, lengths);
}

}  // namespace

bool ZstdLiterals::take_tree(Bytes& section) {
  if (section.empty()) return false;
  const std::size_t header = section.front();
  const std::size_t plain_weights = header < 128 ? 0 : header - 127;
  const std::size_t size = header < 128 ? header : (plain_weights + 1) / 2;
  if (size >= section.size()) return false;
  const Bytes description = section.subspan(1, size);
  section = section.subspan(1 + size);

  WeightCounts counts{};
  for (std::size_t i = 0; i < plain_weights; ++i)
    ++counts[description[i / 2] >> (i % 2 == 0 ? 4 : 0) & 15];
  if (header < 128 && !count_compressed_weights(description, counts)) return false;

  // The last symbol has the weight that fills the sum up to a power of 2.
  unsigned sum = 0;
  for (unsigned weight = 1; weight < counts.size(); ++weight) sum += counts[weight] << (weight - 1);
  const auto bits = static_cast<unsigned>(std::bit_width(sum));
  const unsigned last = (1U << bits) - sum;
  if (sum == 0 || bits > huffman_bits_max || !std::has_single_bit(last)) return false;
  ++counts[static_cast<std::size_t>(std::bit_width(last))];

  // The longest codes come first.
  std::uint8_t* to = lengths_.data();
  for (unsigned weight = 1; weight <= bits; ++weight) {
    const unsigned length = bits + 1 - weight;
    to = std::fill_n(to, counts[weight] << (huffman_bits_max - length),
                     static_cast<std::uint8_t>(length));
  }
  has_tree_ = true;
  return true;
}

std::optional<std::size_t> ZstdLiterals::take(Bytes& block) {
  enum Kind : std::uint8_t { raw, run, compressed, treeless };
  const std::uint64_t header = bits_from(block, 0);
  const unsigned kind = low_bits(header, 2);
  const unsigned format = low_bits(header >> 2, 2);
  const bool is_coded = kind == compressed || kind == treeless;

  // A coded section has two sizes. Any other has one, which may take a bit from the format.
  constexpr std::array<unsigned, 4> coded_size_bits{10, 10, 14, 18};
  constexpr std::array<unsigned, 4> plain_size_bits{5, 12, 5, 20};
  const unsigned bits = is_coded ? coded_size_bits[format] : plain_size_bits[format];
  const std::size_t size = low_bits(header >> (bits == 5 ? 3 : 4), bits);
  const std::size_t header_bytes = (4 + (is_coded ? 2 * bits : bits)) / 8;
  std::size_t stored = kind == run ? 1 : size;
  if (is_coded) stored = low_bits(header >> (4 + bits), bits);

  if (header_bytes + stored > block.size()) return std::nullopt;
  Bytes section = block.subspan(header_bytes, stored);
  block = block.subspan(header_bytes + stored);
  if (kind == compressed && !take_tree(section)) return std::nullopt;

  // libzstd checks a single stream itself.
  if (!is_coded || format == 0) return size;
  if (!has_tree_ || !are_four_whole_streams(section, size, lengths_.data())) return std::nullopt;
  return size;
}

}  // namespace faultline::protocol
