// Tests log recovery. A log that a power cut has torn is truncated, and a damaged log is refused.
#include "quorum/store/files.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "base/crc32c.h"
#include "base/endian.h"
#include "catch2.h"
#include "codec/text_checkpoint.h"
#include "quorum/wire/frame.h"
#include "self.h"

using namespace faultline;
using namespace faultline::quorum;

namespace {

constexpr std::size_t sector_bytes = 512;
constexpr std::size_t length_at = 4;  // The offset of a record's length field, and also its size.

Position position_at(int index) { return {Term(1), Index(index)}; }

/// Encodes a record with one entry at `index`, whose command has `bytes` bytes.
Slice record(int index, int durable, std::size_t bytes = 10) {
  return encode_record(
      self, Term(1),
      {position_at(index - 1),
       {{position_at(index), raft::Command{Slice::copy_of(std::string(bytes, 'x'))}}},
       Index(durable)});
}

Slice log_of(const std::vector<Slice>& records) { return concatenate(records); }

/// Decodes the log after zeroing its bytes from `from` to `to`.
Result<DecodedLog> decode_without(const Slice& log, std::size_t from, std::size_t to) {
  const Slice changed = Slice::copy_of(log.bytes());
  std::fill(changed.writable().data() + from, changed.writable().data() + to, std::uint8_t{0});
  return decode_log(changed);
}

}  // namespace

TEST_CASE("quorum store: a last record with missing sectors is torn, and is truncated") {
  const Slice first = record(1, 0);
  const Slice log = log_of({first, record(2, 1, 3000)});
  REQUIRE(decode_log(log).value().entries.size() == 2);
  for (std::size_t from = first.size(); from < log.size();) {
    const std::size_t to = std::min(log.size(), (from / sector_bytes + 1) * sector_bytes);
    INFO("zeros from " << from << " to " << to);
    const Result<DecodedLog> decoded = decode_without(log, from, to);
    REQUIRE(decoded.has_value());
    CHECK(decoded->end_bytes == first.size());
    from = to;
  }
}

TEST_CASE("quorum store: a partly written last record is torn, wherever it ends") {
  const Slice first = record(1, 0);
  const Slice log = log_of({first, record(2, 1, 1000)});
  for (std::size_t end = first.size(); end < log.size() - 1; ++end) {
    INFO("written up to " << end);
    const Result<DecodedLog> zeros = decode_without(log, end, log.size());
    REQUIRE(zeros.has_value());
    CHECK(zeros->entries.size() == 1);
    const Result<DecodedLog> cut = decode_log(log.part(0, end));
    REQUIRE(cut.has_value());
    CHECK(cut->entries.size() == 1);
  }
}

TEST_CASE(
    "quorum store: a complete but unreadable last record is damaged, whichever bit is flipped") {
  const Slice first = record(1, 0);
  const Slice log = log_of({first, record(2, 1, 600)});
  for (std::size_t byte = first.size(); byte < log.size(); ++byte) {
    // Skip the length field: a record that claims to extend past the file's end looks truncated.
    if (byte >= first.size() + length_at && byte < first.size() + 2 * length_at) continue;
    const Slice changed = Slice::copy_of(log.bytes());
    changed.writable()[byte] ^= 0x10;
    INFO("byte " << byte);
    CHECK(decode_log(changed).error() == Errc::corrupt);
  }
}

TEST_CASE("quorum store: a missing record is damage if a later record marks it as durable") {
  const Slice front = log_of({record(1, 0), record(2, 1)});
  const Slice lost = record(3, 2);
  for (const int durable : {2, 3}) {
    const Slice log = log_of({front, lost, record(4, durable)});
    const Result<DecodedLog> decoded =
        decode_without(log, front.size(), front.size() + lost.size());
    CHECK(decoded.has_error() == (durable == 3));
    if (decoded) CHECK(decoded->entries.size() == 2);
  }
}

TEST_CASE("quorum store: the first record of a log came with the file and is never torn") {
  const Slice first = record(51, 50);
  const Slice log = log_of({first, record(52, 50)});
  CHECK(decode_without(log, 0, first.size()).error() == Errc::corrupt);
  CHECK(decode_without(log, 0, log.size()).error() == Errc::corrupt);
}

TEST_CASE("quorum store: a log without any record is damaged") {
  CHECK(decode_log(Slice()).error() == Errc::corrupt);
}

TEST_CASE("quorum store: a record that does not follow the one before is damage") {
  CHECK(decode_log(log_of({record(1, 0), record(3, 0)})).error() == Errc::corrupt);
}

TEST_CASE("quorum store: an empty log records the position at which it continues") {
  const Slice empty = encode_record(self, Term(1), {position_at(50), {}, Index(50)});
  const DecodedLog log = decode_log(log_of({empty, record(51, 50)})).value();
  CHECK(log.base == position_at(50));
  REQUIRE(log.entries.size() == 1);
  CHECK(log.entries[0].at == position_at(51));
  CHECK(decode_log(log_of({empty, record(52, 50)})).error() == Errc::corrupt);
}

TEST_CASE("quorum store: a record with a valid checksum must also hold an append") {
  const auto decode = [](raft::MessageBody body, std::uint8_t version_flip) {
    const Slice frame = concatenate(message_frame({"", {self, self, Term(1), std::move(body)}}));
    const Slice bytes = log_of({Slice::copy_of("crc."), frame});
    bytes.writable()[10] ^= version_flip;
    store_be(bytes.writable().data(), crc32c(bytes.from(length_at).bytes()));
    return decode_record(bytes);
  };
  CHECK(decode(raft::AppendRequest{}, 0).has_value());
  CHECK(decode(raft::AppendRequest{}, 1).error() == Errc::corrupt);
  CHECK(decode(raft::TimeoutNow{}, 0).error() == Errc::corrupt);
}

TEST_CASE("quorum store: promises with a valid checksum must also hold possible numbers") {
  const auto decode = [](const std::string& term, const std::string& end,
                         const std::string& commit) {
    return decode_promises(log_of(
        {codec::seal_checkpoint("term " + term + "\nlog-end " + end + "\n"),
         Slice::copy_of(std::string(1, '\0')), codec::seal_checkpoint("commit " + commit + "\n")}));
  };
  CHECK(decode("1", "1 5", "1 4 1").value().commit.at == position_at(4));
  for (const char* term : {"-1", "2147483648"})
    CHECK(decode(term, "1 5", "1 4 1").error() == Errc::corrupt);
  for (const char* end : {"1", "1 5 5", "-1 5", "1 -5"})
    CHECK(decode("1", end, "1 4 1").error() == Errc::corrupt);
  for (const char* commit : {"1 4", "-1 4 1", "1 4 -1"})
    CHECK(decode("1", "1 5", commit).value().commit == raft::KnownCommit());
}
