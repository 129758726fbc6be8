#include "broker/log/recovery/bad_batch.h"

#include <algorithm>

#include "runtime/sync.h"

namespace faultline {

Result<bool> was_written_whole(File& file, DiskTimeout timeout, std::uint64_t position,
                               std::uint64_t file_bytes) {
  constexpr std::size_t sector_bytes = 512;
  const Result<BatchHeader> header =
      read_batch_header(TRY(file.read_at(position, batch_header_bytes, timeout.deadline())));
  if (!header || header->bytes > file_bytes - position) return false;

  const Slice batch = TRY(file.read_at(position, header->bytes, timeout.deadline()));
  if (batch.size() < header->bytes || batch_checksum_matches(batch)) return false;

  const auto is_zero = [](Bytes bytes) {
    return std::ranges::all_of(bytes, [](std::uint8_t byte) { return byte == 0; });
  };
  // One zero byte at the end is normal. It means that the last record has no headers.
  if (is_zero(batch.bytes().last(2))) return false;

  for (std::size_t at = 0; at < batch.size();) {
    const std::size_t count =
        std::min<std::size_t>(sector_bytes - (position + at) % sector_bytes, batch.size() - at);
    if (is_zero(batch.bytes().subspan(at, count))) return false;
    at += count;
  }
  return true;
}

Result<std::optional<FoundBatch>> find_later_batch(
    File& file, DiskTimeout timeout, std::uint64_t position, std::uint64_t file_bytes,
    const std::function<Result<bool>(const FoundBatch&)>& wanted) {
  constexpr std::size_t window_bytes = 128 << 10;
  constexpr std::size_t magic_at = 16;

  // Records may contain many byte sequences that look like headers of large batches. The budget
  // limits how many bytes are checksummed for such false matches.
  std::uint64_t budget_bytes = 16 * file_bytes;
  for (std::uint64_t from = position + 1; from + batch_header_bytes <= file_bytes;
       from += window_bytes) {
    maybe_yield();
    const Slice window =
        TRY(file.read_at(from, window_bytes + batch_header_bytes, timeout.deadline()));
    for (std::size_t at = 0; at < window_bytes && at + batch_header_bytes <= window.size(); ++at) {
      if (window[at + magic_at] != 2) continue;
      const Result<BatchHeader> header =
          read_batch_header(window.bytes().subspan(at, batch_header_bytes));
      if (!header || header->bytes > std::min(file_bytes - from - at, budget_bytes)) continue;
      const FoundBatch found{from + at, *header};
      if (!TRY(wanted(found))) continue;

      budget_bytes -= header->bytes;
      const Slice batch = TRY(file.read_at(from + at, header->bytes, timeout.deadline()));
      if (batch.size() == header->bytes && batch_checksum_matches(batch))
        return std::optional(found);
    }
  }
  return std::optional<FoundBatch>();
}

}  // namespace faultline
