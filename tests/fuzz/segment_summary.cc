// Treats arbitrary bytes as a segment's summary, as they are and with right checksums. A file must
// either be refused, or have an index inside its segment and keep its meaning when it is written
// again.
#include "broker/log/summary/segment_summary.h"

#include <vector>

#include "base/check.h"
#include "base/crc32c.h"
#include "base/endian.h"

namespace {

using namespace faultline;

void check_file(Bytes file) {
  const Result<SegmentSummary> summary = decode_summary(file);
  if (!summary) return;
  const Result<std::vector<SparseIndex::Entry>> index = decode_index(file, *summary);
  if (!index) return;
  for (const SparseIndex::Entry& entry : *index) {
    ENSURE(entry.offset >= summary->base_offset);
    ENSURE(entry.offset < summary->next_offset);
    ENSURE(entry.position < summary->bytes);
  }
  ENSURE(decode_index(encode_summary(*summary, *index), *summary).value() == *index);
}

void seal(std::vector<std::uint8_t>& file, std::size_t end) {
  const std::size_t at = end - sizeof(std::uint32_t);
  store_be(file.data() + at, crc32c(Bytes(file).first(at)));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::vector<std::uint8_t> file(data, data + size);
  check_file(file);
  if (size < summary_bytes) return 0;
  seal(file, summary_bytes);
  seal(file, size);
  check_file(file);
  return 0;
}
