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

  std::int64_t position = backward_bit_count(bytes);
  const auto state_after = [&](unsigned base, unsigned bits) {
    position -= bits;
    const auto from = static_cast<std::size_t>(std::max<std::int64_t>(position, 0));
    return table.states[base + low_bits(bits_from(bytes, from), bits)];
  };
  FseState current = state_after(0, static_cast<unsigned>(table.accuracy_log));
  FseState other = state_after(0, static_cast<unsigned>(table.accuracy_log));
  if (position < 0) return false;

  for (std::size_t weights = 2; position >= 0; ++weights) {
    if (weights > weights_max) return false;
    ++counts[current.base];
    current = state_after(current.next_base, current.next_bits);
    std::swap(current, other);
  }
  ++counts[current.base];
  return true;
}

/// One of the bitstreams of a section, and the number of codes that it must still have.
struct HuffmanStream {
  Bytes bytes;
  std::int64_t position = 0;
  std::size_t codes = 0;
};

/// Skips most codes of the streams. A code's position depends on the code before it, so the
/// processor is faster with all four at once.
void skip_most_codes(std::array<HuffmanStream, 4>& streams, const HuffmanLengths& lengths) {
  constexpr unsigned codes_per_word = 5;
  constexpr unsigned word_bits = codes_per_word * huffman_bits_max;
  for (;;) {
    std::size_t rounds = SIZE_MAX;
    for (const HuffmanStream& stream : streams) {
      const auto bits = static_cast<std::size_t>(std::max<std::int64_t>(stream.position, 0));
      rounds = std::min({rounds, bits / word_bits, stream.codes / codes_per_word});
    }
    if (rounds == 0) return;

    for (HuffmanStream& stream : streams) stream.codes -= rounds * codes_per_word;
    for (; rounds > 0; --rounds) {
      for (HuffmanStream& stream : streams) {
        const auto from = static_cast<std::size_t>(stream.position - word_bits);
        std::uint64_t word = bits_from(stream.bytes, from) << (64 - word_bits);
        unsigned used = 0;
        for (unsigned i = 0; i < codes_per_word; ++i) {
          const unsigned length = lengths[word >> (64 - huffman_bits_max)];
          word <<= length;
          used += length;
        }
        stream.position -= used;
      }
    }
  }
}

bool ends_after_its_codes(HuffmanStream stream, const HuffmanLengths& lengths) {
  for (; stream.codes > 0 && stream.position > 0; --stream.codes) {
    const std::int64_t from = stream.position - huffman_bits_max;
    const std::uint64_t word = from >= 0 ? bits_from(stream.bytes, static_cast<std::size_t>(from))
                                         : bits_from(stream.bytes, 0) << -from;
    stream.position -= lengths[low_bits(word, huffman_bits_max)];
  }
  return stream.codes == 0 && stream.position == 0;
}

bool are_four_whole_streams(Bytes section, std::size_t codes, const HuffmanLengths& lengths) {
  constexpr std::size_t jump_table_bytes = 6;
  const std::size_t quarter = (codes + 3) / 4;
  if (section.size() < jump_table_bytes || 3 * quarter > codes) return false;

  std::array<HuffmanStream, 4> streams;
  Bytes rest = section.subspan(jump_table_bytes);
  for (std::size_t i = 0; i < streams.size(); ++i) {
    const bool is_last = i + 1 == streams.size();
    const std::size_t size = is_last ? rest.size() : low_bits(bits_from(section, 16 * i), 16);
    if (size > rest.size()) return false;
    streams[i] = {rest, backward_bit_count(rest.first(size)),
                  is_last ? codes - i * quarter : quarter};
    rest = rest.subspan(size);
  }

  skip_most_codes(streams, lengths);
  return std::ranges::all_of(
      streams, [&](const HuffmanStream& stream) { return ends_after_its_codes(stream, lengths); });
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
  if (!has_tree_ || !are_four_whole_streams(section, size, lengths_)) return std::nullopt;
  return size;
}

}  // namespace faultline::protocol
