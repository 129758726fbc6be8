#include "broker/protocol/produced_compression.h"

#include <zstd.h>

#include <cstring>
#include <memory>
#include <string>
#include <string_view>

#include "broker/protocol/zstd_frames.h"

namespace faultline::protocol {
namespace {

Error unreadable_in_java(std::string_view what) {
  return Error(Errc::malformed, "Kafka's Java client cannot read " + std::string(what));
}

/// GZIPInputStream recurses once for each empty member, so many of them overflow its stack.
Result<> check_gzip_members(Bytes bytes) {
  constexpr int empty_members_max = 256;
  // The trailer of an empty member has a checksum and a size of 0. The next header follows it.
  constexpr std::string_view empty_trailer("\0\0\0\0\0\0\0\0", 8);
  constexpr std::string_view header = "\x1f\x8b\x08";
  const std::string_view text = as_text(bytes);
  int empty_members = 0;
  for (std::size_t at = text.find(header); at != text.npos; at = text.find(header, at + 1)) {
    if (text.substr(0, at).ends_with(empty_trailer) && ++empty_members > empty_members_max)
      return unreadable_in_java("a gzip stream with hundreds of empty members");
  }
  return {};
}

/// Looks only at the flags and at the sizes of the blocks. liblz4 checks all else.
Result<> check_lz4_frame(Bytes bytes) {
  constexpr std::string_view magic = "\x04\x22\x4d\x18";
  constexpr unsigned independent_blocks = 0x20;
  constexpr unsigned block_checksums = 0x10;
  constexpr unsigned content_size = 0x08;
  constexpr unsigned dictionary_id = 0x01;
  constexpr std::uint32_t uncompressed_block = 1U << 31;
  constexpr std::size_t header_bytes_min = 7;

  if (bytes.size() < header_bytes_min || !as_text(bytes).starts_with(magic))
    return Error(Errc::malformed, "lz4: no frame header");
  const unsigned flags = bytes[magic.size()];
  if ((flags & independent_blocks) == 0)
    return unreadable_in_java("an LZ4 frame with linked blocks: compress with independent blocks");
  if ((flags & dictionary_id) != 0) return unreadable_in_java("an LZ4 frame with a dictionary id");

  // Java takes an empty block for the end of the data. A compressed one consists of one token.
  bool has_ended = false;
  std::size_t at = header_bytes_min + ((flags & content_size) != 0 ? 8 : 0);
  for (std::uint32_t word = 0; at + sizeof word <= bytes.size();) {
    std::memcpy(&word, bytes.data() + at, sizeof word);
    if (word == 0) break;
    const bool is_empty = word == uncompressed_block || word == 1;
    if (has_ended && !is_empty) return unreadable_in_java("data after an empty LZ4 block");
    has_ended = is_empty;
    at += sizeof word + (word & ~uncompressed_block) + ((flags & block_checksums) != 0 ? 4 : 0);
  }
  return {};
}

Result<Slice> decompress_checked_zstd(Bytes bytes, std::size_t bytes_max) {
  // With the size known, one call is faster than a stream, which copies through a window.
  const std::size_t size = TRY(check_zstd_frames(bytes, bytes_max));
  // A new context asks for the processor's features, which takes 10 us in a virtual machine. Each
  // call resets the context, and none suspends.
  thread_local std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(nullptr, ZSTD_freeDCtx);
  if (context == nullptr) context.reset(ZSTD_createDCtx());
  if (context == nullptr) return Error(Errc::internal, "zstd: no context");

  Buffer plain(size);
  const std::size_t written =
      ZSTD_decompressDCtx(context.get(), plain.data(), size, bytes.data(), bytes.size());
  if (ZSTD_isError(written) != 0)
    return Error(Errc::malformed, std::string("zstd: ") + ZSTD_getErrorName(written));
  return std::move(plain).freeze(written);
}

}  // namespace

Result<Slice> decompress_produced(Codec codec, Bytes bytes, std::size_t bytes_max) {
  if (codec == Codec::zstd) return decompress_checked_zstd(bytes, bytes_max);
  if (codec == Codec::gzip) TRY(check_gzip_members(bytes));
  if (codec == Codec::lz4) TRY(check_lz4_frame(bytes));
  return decompress(codec, bytes, bytes_max);
}

}  // namespace faultline::protocol
