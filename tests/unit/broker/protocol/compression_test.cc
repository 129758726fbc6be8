// Tests the codecs in isolation: limits, other libraries' framings, and truncated streams. Also
// tests that the partitioner matches the Java client.
#include "broker/protocol/compression.h"

#include <snappy.h>

#include <string>

#include "base/random.h"
#include "broker/protocol/partitioner.h"
#include "catch2.h"
#include "codec/varint.h"

using namespace faultline;
using namespace faultline::codec;
using namespace faultline::protocol;

namespace {

constexpr Codec real_codecs[] = {Codec::gzip, Codec::snappy, Codec::lz4, Codec::zstd};

std::string noise(std::size_t size) {
  RandomStream stream = RandomSource(1).stream("noise");
  std::string result(size, '\0');
  for (char& c : result) c = static_cast<char>(stream.below(256));
  return result;
}

}  // namespace

TEST_CASE("compression: inputs with sizes near a block boundary survive a round trip") {
  for (const Codec codec : real_codecs) {
    for (const std::size_t size : {0u, 1u, 300u, 32767u, 32768u, 32769u, 65536u, 300000u}) {
      for (const std::string& input : {std::string(size, 'a'), noise(size)}) {
        INFO(to_string(codec) << " " << size);
        const Slice compressed = compress(codec, as_bytes(input)).value();
        REQUIRE(as_text(decompress(codec, compressed, size).value()) == input);
        if (size > 0) REQUIRE(decompress(codec, compressed, size - 1).error() == Errc::too_large);
      }
    }
  }
}

TEST_CASE("compression: a decompression bomb is stopped at the limit") {
  const std::string zeros(8 << 20, '\0');
  for (const Codec codec : real_codecs) {
    INFO(to_string(codec));
    const Slice bomb = compress(codec, as_bytes(zeros)).value();
    CHECK(decompress(codec, bomb, 1 << 20).error() == Errc::too_large);
  }
}

TEST_CASE("compression: a stream truncated at any byte is malformed") {
  const std::string input = noise(200) + std::string(500, 'x');
  for (const Codec codec : real_codecs) {
    const Slice whole = compress(codec, as_bytes(input)).value();
    for (std::size_t size = 0; size < whole.size(); ++size) {
      INFO(to_string(codec) << " cut at " << size);
      const Result<Slice> result = decompress(codec, whole.part(0, size), input.size());
      // The snappy-java format has no end marker, so a stream that ends right after its header is a
      // valid empty stream.
      if (codec == Codec::snappy && size == 16) continue;
      REQUIRE(result.has_error());
      // A truncated snappy-java magic number is read as raw snappy, where it declares more bytes
      // than the limit.
      if (codec != Codec::snappy || size > 8) REQUIRE(result.error() == Errc::malformed);
    }
  }
}

TEST_CASE("compression: bare snappy is read too, as librdkafka sends it") {
  std::string bare;
  snappy::Compress("hello hello hello", 17, &bare);
  CHECK(as_text(decompress(Codec::snappy, as_bytes(bare), 100).value()) == "hello hello hello");
  CHECK(decompress(Codec::snappy, as_bytes(bare), 16).error() == Errc::too_large);
}

TEST_CASE("compression: an unknown codec number is unsupported") {
  CHECK(compress(static_cast<Codec>(5), {}).error() == Errc::unsupported);
  CHECK(decompress(static_cast<Codec>(7), {}, 1).error() == Errc::unsupported);
}

TEST_CASE("varint: zigzag keeps small numbers short, and 64 bits are the limit") {
  for (const std::int64_t value : {std::int64_t{0}, std::int64_t{-1}, std::int64_t{63},
                                   std::int64_t{-64}, std::int64_t{64}, INT64_MAX, INT64_MIN}) {
    std::uint8_t bytes[varint_bytes_max];
    const std::size_t count = write_varint(bytes, value);
    CHECK(count == varint_bytes(value));
    std::int64_t read = 0;
    CHECK(read_varint(bytes, bytes + count, read) == bytes + count);
    CHECK(read == value);
    CHECK(read_varint(bytes, bytes + count - 1, read) == nullptr);
  }
  CHECK(varint_bytes(63) == 1);
  CHECK(varint_bytes(-64) == 1);
  CHECK(varint_bytes(64) == 2);
  const std::uint8_t too_long[] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x02};
  std::int64_t ignored = 0;
  CHECK(read_varint(too_long, too_long + 10, ignored) == nullptr);
}

TEST_CASE("partitioner: murmur2 matches the Java client") {
  CHECK(static_cast<std::int32_t>(murmur2(as_bytes("21"))) == -973932308);
  CHECK(static_cast<std::int32_t>(murmur2(as_bytes("foobar"))) == -790332482);
  CHECK(static_cast<std::int32_t>(murmur2(as_bytes("a-little-bit-long-string"))) == -985981536);
  CHECK(static_cast<std::int32_t>(murmur2(as_bytes("a-little-bit-longer-string"))) == -1486304829);
  CHECK(static_cast<std::int32_t>(
            murmur2(as_bytes("lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8"))) == -58897971);
  CHECK(static_cast<std::int32_t>(murmur2(as_bytes("abc"))) == 479470107);
  CHECK(partition_of_key(as_bytes("abc"), 10) == 7);
  CHECK(partition_of_key(as_bytes("foobar"), 7) ==
        static_cast<std::int32_t>((-790332482 & 0x7fffffff) % 7));
}

TEST_CASE("compression: a megabyte of random data survives a round trip") {
  faultline::RandomStream random(1);
  std::string noise((1 << 20) + GENERATE(0U, 1U), ' ');
  for (char& c : noise) c = static_cast<char>(random.next());
  for (const Codec codec : {Codec::gzip, Codec::snappy, Codec::lz4, Codec::zstd}) {
    const Slice packed = compress(codec, as_bytes(noise)).value();
    CHECK((as_text(decompress(codec, packed, 2 << 20).value()) == noise));
  }
}
