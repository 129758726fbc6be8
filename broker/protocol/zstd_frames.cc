#include "broker/protocol/zstd_frames.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "broker/protocol/zstd_literals.h"
#include "broker/protocol/zstd_sequences.h"

namespace faultline::protocol {
namespace {

constexpr std::uint64_t zstd_frame_magic = 0xFD2FB528;
constexpr std::uint64_t zstd_skippable_magic = 0x184D2A50;  // Its last four bits are free.
constexpr std::uint64_t zstd_window_bytes_max = 1 << 27;    // The default of libzstd's streams.
constexpr std::uint64_t zstd_block_bytes_max = 128 << 10;

Error bad_zstd(std::string_view what) {
  return Error(Errc::malformed, "zstd: " + std::string(what));
}

Result<Bytes> take_zstd_bytes(Bytes& bytes, std::uint64_t count) {
  if (count > bytes.size()) return bad_zstd("cut frame");
  const Bytes taken = bytes.first(count);
  bytes = bytes.subspan(count);
  return taken;
}

/// Consumes a little-endian number of `count` bytes.
Result<std::uint64_t> take_zstd_number(Bytes& bytes, std::size_t count) {
  const Bytes taken = TRY(take_zstd_bytes(bytes, count));
  std::uint64_t number = 0;
  for (std::size_t i = 0; i < count; ++i) number |= std::uint64_t{taken[i]} << (8 * i);
  return number;
}

struct ZstdHeader {
  std::uint64_t window_bytes = 0;
  std::optional<std::uint64_t> content_bytes;
  bool has_checksum = false;
};

/// Consumes the header after the magic number (RFC 8878, section 3.1.1.1).
Result<ZstdHeader> take_zstd_header(Bytes& bytes) {
  const std::uint64_t flags = TRY(take_zstd_number(bytes, 1));
  const bool is_one_segment = (flags & 0x20) != 0;
  ZstdHeader header;
  header.has_checksum = (flags & 0x04) != 0;
  if (!is_one_segment) {
    const std::uint64_t window = TRY(take_zstd_number(bytes, 1));
    header.window_bytes = (8 + (window & 7)) << (7 + (window >> 3));
  }

  constexpr std::array<std::size_t, 4> dictionary_id_bytes{0, 1, 2, 4};
  TRY(take_zstd_bytes(bytes, dictionary_id_bytes[flags & 3]));
  const std::size_t size_bytes = std::size_t{1} << (flags >> 6);
  if (is_one_segment || size_bytes > 1)
    header.content_bytes = TRY(take_zstd_number(bytes, size_bytes)) + (size_bytes == 2 ? 256 : 0);
  if (is_one_segment) header.window_bytes = *header.content_bytes;
  return header;
}

class ZstdChecker {
 public:
  ZstdChecker(Bytes bytes, std::size_t bytes_max) : rest_(bytes), bytes_max_(bytes_max) {}

  Result<std::size_t> check() {
    while (!rest_.empty()) {
      const std::uint64_t magic = TRY(take_zstd_number(rest_, 4));
      if (magic == zstd_frame_magic) {
        TRY(check_frame());
      } else if (magic >> 4 == zstd_skippable_magic >> 4) {
        const std::uint64_t size = TRY(take_zstd_number(rest_, 4));
        TRY(take_zstd_bytes(rest_, size));
      } else {
        return bad_zstd("unknown kind of frame");
      }
    }
    return total_;
  }

 private:
  enum BlockKind : std::uint8_t { raw, run, compressed, reserved };

  Result<> check_frame() {
    const ZstdHeader header = TRY(take_zstd_header(rest_));
    if (header.content_bytes > bytes_max_) return too_large();
    if (header.window_bytes > zstd_window_bytes_max)
      return bad_zstd("Kafka's Java client cannot read a window of more than 128 MiB");

    const std::size_t total_before = total_;
    const std::uint64_t block_bytes_max = std::min(header.window_bytes, zstd_block_bytes_max);
    ZstdLiterals literals;
    ZstdSequences sequences(header.window_bytes);
    for (bool is_last = false; !is_last;) {
      const std::uint64_t word = TRY(take_zstd_number(rest_, 3));
      is_last = (word & 1) != 0;
      const std::uint64_t size = TRY(check_block(word >> 1 & 3, word >> 3, literals, sequences));
      if (std::max(size, word >> 3) > block_bytes_max)
        return bad_zstd("a block is larger than its window, or than 128 KiB");
      total_ += size;
      if (total_ > bytes_max_) return too_large();
    }

    if (header.content_bytes && header.content_bytes != total_ - total_before)
      return bad_zstd("a frame has another size than its header says");
    TRY(take_zstd_bytes(rest_, header.has_checksum ? 4 : 0));
    return {};
  }

  /// Consumes a block's content, and returns its decompressed size.
  Result<std::uint64_t> check_block(std::uint64_t kind, std::uint64_t size, ZstdLiterals& literals,
                                    ZstdSequences& sequences) {
    if (kind == reserved) return bad_zstd("unknown kind of block");
    Bytes block = TRY(take_zstd_bytes(rest_, kind == run ? 1 : size));
    if (kind != compressed) return size;
    const std::optional<std::size_t> literal_bytes = literals.take(block);
    if (!literal_bytes) return bad_zstd("a block has damaged literals");
    const std::optional<std::uint64_t> matches = sequences.match_bytes(block);
    if (!matches) return bad_zstd("a block has damaged sequences");
    return *literal_bytes + *matches;
  }

  Error too_large() const {
    return Error(Errc::too_large,
                 "decompresses to more than " + std::to_string(bytes_max_) + " bytes");
  }

  Bytes rest_;
  const std::size_t bytes_max_;
  std::size_t total_ = 0;
};

}  // namespace

Result<std::size_t> check_zstd_frames(Bytes bytes, std::size_t bytes_max) {
  return ZstdChecker(bytes, bytes_max).check();
}

}  // namespace faultline::protocol
