// A torn record has a sector of zeros or ends in zeros, because the file only grows into fresh
// space. A whole record never ends in zeros, because its read_round is all ones. So the file must
// be neither recycled nor filled beforehand.
#include "quorum/store/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "base/crc32c.h"
#include "base/endian.h"
#include "codec/encoder.h"
#include "codec/text_checkpoint.h"
#include "quorum/wire/frame.h"

namespace faultline::quorum {

namespace {

using codec::frame_length_bytes;

constexpr std::size_t crc_bytes = 4;
constexpr std::size_t record_head_bytes = crc_bytes + frame_length_bytes;
// A disk writes a sector completely or not at all. Larger sectors are multiples of this size.
constexpr std::size_t sector_bytes = 512;

/// A record stores this value in the append's read round field. The field is near the end, so a
/// complete record ends in at most one zero byte.
constexpr std::uint64_t end_mark = ~std::uint64_t{0};

/// Returns the frame, preceded by its CRC-32C as a uint32.
Slice sealed(const raft::ReplicaKey& self, raft::Term term, raft::MessageBody body) {
  std::vector<Slice> parts = message_frame({{}, {self, self, term, std::move(body)}});
  const Slice frame = concatenate(parts);
  Buffer crc(crc_bytes);
  store_be<std::uint32_t>(crc.data(), crc32c(frame.bytes()));
  const std::vector<Slice> pieces{std::move(crc).freeze(), frame};
  return concatenate(pieces);
}

/// Returns the size of the sealed frame at the start of `bytes`, according to its header. Errors:
/// truncated (the frame is incomplete), corrupt.
Result<std::size_t> sealed_size(const Slice& bytes) {
  if (bytes.size() < record_head_bytes) return Error(Errc::truncated, "a record's head is cut off");
  const auto length = load_be<std::int32_t>(bytes.data() + crc_bytes);
  if (length <= 0) return Error(Errc::corrupt, "a record without a length");
  const std::size_t size = record_head_bytes + static_cast<std::size_t>(length);
  if (bytes.size() < size) return Error(Errc::truncated, "a record is cut off");
  return size;
}

/// Returns the body of the sealed frame at the start of `bytes`, and the frame's size including the
/// checksum.
Result<std::pair<raft::MessageBody, std::size_t>> unsealed(const Slice& bytes) {
  const std::size_t size = TRY(sealed_size(bytes));
  const Slice frame = bytes.part(crc_bytes, size - crc_bytes);
  if (load_be<std::uint32_t>(bytes.data()) != crc32c(frame.bytes()))
    return Error(Errc::corrupt, "a record's checksum is wrong");
  Result<ClusterMessage> message = decode_message(frame.from(frame_length_bytes));
  if (!message) return Error(Errc::corrupt, message.error().detail);
  return std::pair(std::move(message->message.body), size);
}

/// Returns whether the unreadable record at `from` was written completely, which means that it is
/// damaged rather than torn. When a power loss interrupts an unsynced write, some sectors are
/// written and the others read as zeros, because the log only grows into new space.
bool was_whole(const Slice& file, std::size_t from) {
  const Result<std::size_t> size = sealed_size(file.from(from));
  if (!size) return false;
  const std::size_t end = from + *size - 1;
  if (file[end - 1] == 0) return false;

  for (std::size_t at = from; at < end;) {
    const std::size_t next = std::min(end, (at / sector_bytes + 1) * sector_bytes);
    const Bytes piece = file.part(at, next - at).bytes();
    if (std::ranges::all_of(piece, [](std::uint8_t byte) { return byte == 0; })) return false;
    at = next;
  }
  return true;
}

/// Returns whether any record after the byte offset `from` reports `index` as durable.
bool was_durable(const Slice& file, std::size_t from, raft::Index index) {
  for (std::size_t at = from + 1; at + record_head_bytes <= file.size(); ++at) {
    const Result<DecodedRecord> decoded = decode_record(file.from(at));
    if (decoded && decoded->record.durable >= index) return true;
  }
  return false;
}

std::int64_t as_signed(std::uint64_t bits) { return static_cast<std::int64_t>(bits); }

bool is_term(std::int64_t number) {
  return number >= 0 && number <= std::numeric_limits<std::int32_t>::max();
}

std::string lines_of(const raft::HardState& state) {
  std::string text = fmt::format("term {}\n", state.term.value());
  if (state.vote) {
    text +=
        fmt::format("vote {} {} {}\n", state.vote->node.value(),
                    as_signed(state.vote->directory.high), as_signed(state.vote->directory.low));
  }
  return text;
}

Result<raft::HardState> hard_state_in(const codec::CheckpointLines& lines) {
  raft::HardState state;
  bool has_term = false;
  for (const codec::CheckpointLine& line : lines) {
    const std::vector<std::int64_t>& numbers = line.numbers;
    if (line.key == "term" && numbers.size() == 1) {
      if (!is_term(numbers[0])) return Error(Errc::corrupt, "vote: no such term");
      state.term = raft::Term(static_cast<std::int32_t>(numbers[0]));
      has_term = true;
    } else if (line.key == "vote" && numbers.size() == 3) {
      state.vote = raft::ReplicaKey{
          raft::NodeId(static_cast<std::int32_t>(numbers[0])),
          {static_cast<std::uint64_t>(numbers[1]), static_cast<std::uint64_t>(numbers[2])}};
    } else {
      return Error(Errc::corrupt, "vote: unknown line " + line.key);
    }
  }
  if (!has_term) return Error(Errc::corrupt, "vote: no term");
  return state;
}

/// Reads the commit from the second sealed text in the file `promises`. If that text is missing or
/// damaged, nothing is known to be committed.
raft::KnownCommit commit_in(std::string_view file) {
  const std::size_t separator = file.find('\0');
  if (separator == std::string_view::npos) return {};
  const std::string_view text = file.substr(separator + 1);
  const Result<codec::CheckpointLines> lines =
      codec::open_checkpoint(as_bytes(text.substr(0, text.find('\0'))));
  if (!lines || lines->empty() || lines->front().key != "commit") return {};

  const std::vector<std::int64_t>& numbers = lines->front().numbers;
  if (numbers.size() != 3 || !is_term(numbers[0]) || !is_term(numbers[2])) return {};
  const auto term = [](std::int64_t number) {
    return raft::Term(static_cast<std::int32_t>(number));
  };
  return {.at = {term(numbers[0]), raft::Index(numbers[1])},
          .term = std::min(term(numbers[2]), raft::KnownCommit::any_term)};
}

}  // namespace

Slice encode_record(const raft::ReplicaKey& self, raft::Term term, const LogRecord& record) {
  return sealed(self, term,
                raft::AppendRequest{.previous = record.previous,
                                    .entries = record.entries,
                                    .commit = record.durable,
                                    .read_round = end_mark});
}

Result<DecodedRecord> decode_record(const Slice& bytes) {
  auto [body, size] = TRY(unsealed(bytes));
  auto* append = std::get_if<raft::AppendRequest>(&body);
  if (append == nullptr) return Error(Errc::corrupt, "a record that is no append");
  return DecodedRecord{{append->previous, std::move(append->entries), append->commit}, size};
}

Result<DecodedLog> decode_log(const Slice& file) {
  DecodedLog log;
  raft::Position end;
  while (log.end_bytes < file.size()) {
    Result<DecodedRecord> decoded = decode_record(file.from(log.end_bytes));
    const bool first = log.records.empty();
    const bool follows = decoded && (first || decoded->record.previous == end);
    if (!follows) {
      // The first record cannot be torn, because it was synced before the file was renamed into
      // place.
      const bool written = first || decoded || was_whole(file, log.end_bytes);
      if (written || was_durable(file, log.end_bytes, raft::next_after(end.index))) {
        return Error(Errc::corrupt, fmt::format("the log is damaged after entry {}, at byte {}",
                                                end.index.value(), log.end_bytes));
      }
      break;
    }

    LogRecord& record = decoded->record;
    if (first) log.base = record.previous;
    end = record.entries.empty() ? record.previous : record.entries.back().at;
    std::ranges::move(record.entries, std::back_inserter(log.entries));
    log.records.emplace_back(log.end_bytes, end.index);
    log.end_bytes += decoded->size_bytes;
  }

  if (log.records.empty())
    return Error(Errc::corrupt, "the log is empty, and was not when it got its name");
  return log;
}

Slice encode_vote(const raft::HardState& state) { return codec::seal_checkpoint(lines_of(state)); }

Result<raft::HardState> decode_vote(Bytes file) {
  return hard_state_in(TRY(codec::open_checkpoint(file)));
}

Slice encode_promises(const Promises& promises) {
  const raft::Position& end = promises.log_end;
  const std::string lines = lines_of(promises.hard_state) +
                            fmt::format("log-end {} {}\n", end.term.value(), end.index.value());
  std::string sector(as_text(codec::seal_checkpoint(lines)));

  // Older versions stop reading at the first zero byte.
  const raft::KnownCommit& commit = promises.commit;
  sector += '\0';
  sector += as_text(codec::seal_checkpoint(fmt::format(
      "commit {} {} {}\n", commit.at.term.value(), commit.at.index.value(), commit.term.value())));
  sector.resize(sector_bytes, '\0');
  return Slice::copy_of(sector);
}

Result<Promises> decode_promises(Bytes file) {
  const std::string_view text = as_text(file);
  codec::CheckpointLines lines =
      TRY(codec::open_checkpoint(as_bytes(text.substr(0, text.find('\0')))));
  if (lines.empty() || lines.back().key != "log-end")
    return Error(Errc::corrupt, "promises: no log end");

  const std::vector<std::int64_t> end = lines.back().numbers;
  if (end.size() != 2 || !is_term(end[0]) || end[1] < 0)
    return Error(Errc::corrupt, "promises: no such log end");
  lines.pop_back();
  const raft::Position log_end{raft::Term(static_cast<std::int32_t>(end[0])), raft::Index(end[1])};
  return Promises{TRY(hard_state_in(lines)), log_end, commit_in(text)};
}

Slice encode_snapshot_end(const raft::ReplicaKey& self, const raft::SnapshotMeta& snapshot,
                          std::uint32_t data_crc) {
  const Slice meta = sealed(
      self, snapshot.last.term,
      raft::SnapshotChunk{.snapshot = snapshot, .offset = 0, .data = {}, .read_round = data_crc});
  Buffer size(sizeof(std::uint32_t));
  store_be<std::uint32_t>(size.data(), static_cast<std::uint32_t>(meta.size()));
  const std::vector<Slice> pieces{meta, std::move(size).freeze()};
  return concatenate(pieces);
}

Result<raft::SnapshotMeta> decode_snapshot(const Slice& file) {
  constexpr std::size_t size_bytes = sizeof(std::uint32_t);
  if (file.size() < size_bytes) return Error(Errc::corrupt, "snapshot: too short");
  const std::size_t meta_bytes = load_be<std::uint32_t>(file.data() + file.size() - size_bytes);
  if (meta_bytes > file.size() - size_bytes) return Error(Errc::corrupt, "snapshot: too short");

  const Slice data = file.part(0, file.size() - size_bytes - meta_bytes);
  const auto meta = unsealed(file.part(data.size(), meta_bytes));
  if (!meta) return Error(Errc::corrupt, "snapshot: " + meta.error().detail);

  const auto* chunk = std::get_if<raft::SnapshotChunk>(&meta->first);
  const bool sizes_match =
      chunk != nullptr && meta->second == meta_bytes && chunk->snapshot.size_bytes == data.size();
  if (!sizes_match || chunk->read_round != crc32c(data.bytes())) {
    return Error(Errc::corrupt, "snapshot: wrong size or checksum");
  }
  return chunk->snapshot;
}

}  // namespace faultline::quorum
