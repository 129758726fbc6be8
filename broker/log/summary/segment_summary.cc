#include "broker/log/summary/segment_summary.h"

#include <algorithm>

#include "base/check.h"
#include "base/crc32c.h"
#include "base/endian.h"
#include "broker/log/segment/segment_name.h"

namespace faultline {
namespace {

constexpr std::uint64_t summary_magic = 0x464c'5355'4d4d'0001;  // "FLSUMM", and the version.
constexpr std::size_t index_entry_bytes = 24;
constexpr std::size_t crc_bytes = sizeof(std::uint32_t);
constexpr std::size_t empty_index_bytes = sizeof(std::uint32_t) + crc_bytes;

// These two call `visit` for each field, in the order of the file.
void visit_summary(auto& summary, auto&& visit) {
  visit(summary.base_offset, summary.generation, summary.next_offset, summary.bytes,
        summary.largest_batch_bytes, summary.first_timestamp, summary.max_timestamp,
        summary.max_timestamp_offset, summary.producers_end, summary.last.position,
        summary.last.checksum, summary.last.leader_epoch, summary.thinned, summary.purged);
}
void visit_entry(auto& entry, auto&& visit) {
  visit(entry.offset, entry.position, entry.newest_before);
}

/// Writes numbers one after another. The caller has checked the size.
struct SummaryWriter {
  std::uint8_t* at;

  void operator()(const auto&... numbers) { (put(numbers), ...); }
  void put(bool flag) { *at++ = flag ? 1 : 0; }
  template <class Number>
  void put(Number number) {
    store_be(at, number);
    at += sizeof(Number);
  }
};

/// Reads numbers one after another. The caller has checked the size.
struct SummaryReader {
  const std::uint8_t* at;

  void operator()(auto&... numbers) { (get(numbers), ...); }
  void get(bool& flag) { flag = *at++ != 0; }
  template <class Number>
  void get(Number& number) {
    number = load_be<Number>(at);
    at += sizeof(Number);
  }
};

/// Returns whether the first `bytes` of the file end with the checksum of the bytes before it.
bool is_sealed_at(Bytes file, std::size_t bytes) {
  return file.size() >= bytes && crc32c(file.first(bytes - crc_bytes)) ==
                                     load_be<std::uint32_t>(file.data() + bytes - crc_bytes);
}

/// Returns whether some sequence of batches has this summary.
bool is_possible(const SegmentSummary& summary) {
  const bool has_offsets = summary.base_offset >= 0 && summary.base_offset < summary.next_offset;
  const bool has_last = summary.bytes <= INT64_MAX && summary.last.position < summary.bytes &&
                        summary.bytes - summary.last.position >= batch_header_bytes &&
                        summary.bytes - summary.last.position <= summary.largest_batch_bytes;
  const bool has_newest =
      summary.max_timestamp == SparseIndex::no_timestamp ||
      (summary.max_timestamp >= 0 && summary.max_timestamp_offset >= summary.base_offset &&
       summary.max_timestamp_offset < summary.next_offset);
  return has_offsets && has_last && has_newest && summary.largest_batch_bytes <= summary.bytes &&
         summary.producers_end <= summary.next_offset && summary.last.leader_epoch >= 0;
}

}  // namespace

bool SegmentSummary::ends_with(const BatchHeader& header) const {
  return header.next_offset() == next_offset && last.position + header.bytes == bytes &&
         header.checksum == last.checksum && header.leader_epoch == last.leader_epoch;
}

std::string summary_path_of(std::string_view segment_path) {
  return std::string(segment_path) + std::string(draft_suffix);
}

bool is_summary_path(std::string_view path) {
  if (!path.ends_with(draft_suffix)) return false;
  path.remove_suffix(draft_suffix.size());
  return SegmentName::parse(path.substr(path.rfind('/') + 1)).has_value();
}

Slice encode_summary(const SegmentSummary& summary, std::span<const SparseIndex::Entry> index) {
  Buffer file(summary_bytes + empty_index_bytes + index.size() * index_entry_bytes);
  SummaryWriter write{file.data()};
  const auto seal = [&] { write(crc32c(Bytes(file.data(), write.at))); };
  write(summary_magic);
  visit_summary(summary, write);
  seal();
  write(static_cast<std::uint32_t>(index.size()));
  for (const SparseIndex::Entry& entry : index) visit_entry(entry, write);
  seal();  // This covers the first part too, so that the parts of two writes cannot be mixed.
  ENSURE(write.at == file.data() + file.size());
  return std::move(file).freeze();
}

Result<SegmentSummary> decode_summary(Bytes file) {
  if (!is_sealed_at(file, summary_bytes)) return Error(Errc::corrupt, "wrong checksum");
  SummaryReader read{file.data()};
  std::uint64_t magic = 0;
  read(magic);
  if (magic != summary_magic) return Error(Errc::corrupt, "unknown version");
  SegmentSummary summary;
  visit_summary(summary, read);
  if (!is_possible(summary)) return Error(Errc::corrupt, "its numbers contradict each other");
  return summary;
}

std::size_t summary_file_bytes_max(const SegmentSummary& summary) {
  return summary_bytes + empty_index_bytes +
         (summary.bytes / sealed_index_interval_bytes + 1) * index_entry_bytes;
}

Result<std::vector<SparseIndex::Entry>> decode_index(Bytes file, const SegmentSummary& expected) {
  if (TRY(decode_summary(file)) != expected) return Error(Errc::corrupt, "another summary");
  if (file.size() < summary_bytes + empty_index_bytes) return Error(Errc::corrupt, "no index");
  SummaryReader read{file.data() + summary_bytes};
  std::uint32_t count = 0;
  read(count);
  if (!is_sealed_at(file, summary_bytes + empty_index_bytes + count * index_entry_bytes))
    return Error(Errc::corrupt, "wrong checksum of the index");

  std::vector<SparseIndex::Entry> index(count);
  for (SparseIndex::Entry& entry : index) visit_entry(entry, read);
  const auto is_unordered = [](const SparseIndex::Entry& a, const SparseIndex::Entry& b) {
    return a.offset >= b.offset || a.position >= b.position || a.newest_before > b.newest_before;
  };
  const bool fits = !index.empty() &&
                    index.front() == SparseIndex::Entry{.offset = expected.base_offset} &&
                    index.back().offset < expected.next_offset &&
                    index.back().position <= expected.last.position &&
                    index.back().newest_before <= expected.max_timestamp;
  if (!fits || std::ranges::adjacent_find(index, is_unordered) != index.end())
    return Error(Errc::corrupt, "the index contradicts the summary");
  return index;
}

}  // namespace faultline
