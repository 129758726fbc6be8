// Treats arbitrary bytes as zstd frames, and also as data for libzstd to compress. The check must
// accept what the library writes, and must find the size that the library decompresses.
#include "broker/protocol/zstd_frames.h"

#include "base/check.h"
#include "broker/protocol/compression.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  using namespace faultline::protocol;
  constexpr std::size_t bytes_max = 1 << 20;
  const Bytes bytes(data, size);
  ENSURE(check_zstd_frames(compress(Codec::zstd, bytes).value(), size).value() == size);

  const Result<std::size_t> checked = check_zstd_frames(bytes, bytes_max);
  if (!checked) return 0;
  if (const Result<Slice> plain = decompress(Codec::zstd, bytes, bytes_max))
    ENSURE(plain->size() == *checked);
  return 0;
}
