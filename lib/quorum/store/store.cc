// Writes a Store's files. Before a large log is discarded, the records that stay are copied while
// appends go on. A replaced file is freed in steps, unless it has another name, as in a backup made
// of hard links.
#include "quorum/store/store.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "base/crc32c.h"

namespace faultline::quorum {
namespace {

// A large file is synced after this many pieces, because a sync of the log may have to wait for all
// dirty pages of the file system.
constexpr std::size_t pieces_between_syncs = 8;

/// Gradually frees the blocks of a file that has been durably unlinked. Freeing a large file all at
/// once would delay a sync of the log. After an error, the remaining blocks are freed when the file
/// is closed.
Result<> free_in_steps(Env& env, File& file, std::string_view former_path) {
  constexpr std::uint64_t step = 2 << 20;
  // A backup may have a link to the file.
  if (file.has_other_name()) return {};
  const Eraser eraser{env.disk, env.trace, no_deadline};
  for (std::uint64_t size = TRY(file.size()); size > step; size -= step) {
    TRY(eraser.truncate(file, former_path, size - step, EraseCause::own_file));
    TRY(file.sync(no_deadline));
  }
  return {};
}

bool only_notes_commit(const raft::Writes& writes) {
  return writes.sequence == 0 && !writes.chunk && !writes.discard_to;
}

}  // namespace

std::string Store::snapshot_path(const raft::Position& last) const {
  return path(fmt::format("snapshot-{:020}-{:010}", last.index.value(), last.term.value()));
}

void Store::begin(raft::Writes writes) {
  if (failed_) return;
  queue_.push_back(std::move(writes));
  if (writer_runs_) return;
  writer_runs_ = true;
  tasks_.spawn("quorum store", [this] { write_queued(); });
}

void Store::write_queued() {
  const auto write_all = [this]() -> Result<> {
    while (!queue_.empty()) {
      std::uint64_t sequence = 0;
      raft::Index end;
      std::deque<raft::Writes> group;
      group.swap(queue_);
      for (const raft::Writes& writes : group) {
        TRY(make(writes));
        sequence = std::max(sequence, writes.sequence);
      }

      end = log_end_.index;
      if (!std::ranges::all_of(group, only_notes_commit)) {
        TRY(log_->sync(deadline()));
        TRY(log_->check_in_place());
      }

      durable_ = end;
      if (log_end_ >= lost_end_) lost_end_ = {};
      TRY(promise({hard_state_, std::max(log_end_, lost_end_), commit_}));

      for (const raft::Writes& writes : group) {
        if (!writes.discard_to) continue;
        const std::uint64_t before = generation_;
        TRY(discard_to(*writes.discard_to));
        if (generation_ != before) eraser().log(path("log"), EraseCause::snapshot);
      }
      if (sequence != 0 && on_durable_) on_durable_(sequence);
    }
    return {};
  };

  const Result<> written = write_all();
  writer_runs_ = false;
  if (written) return;

  failed_ = true;
  queue_.clear();
  if (on_failed_) on_failed_(written.error());
}

Result<> Store::make(const raft::Writes& writes) {
  if (writes.hard_state) {
    TRY(replace_file(env_.disk, path("vote"), encode_vote(*writes.hard_state), deadline()));
    hard_state_ = *writes.hard_state;
    term_ = hard_state_.term;
  }
  if (writes.chunk) TRY(write_chunk(*writes.chunk));
  if (writes.install) TRY(finish_snapshot(std::move(incoming_), *writes.install));
  if (writes.reset_log) {
    TRY(promise_no_more_than(*writes.reset_log));
    TRY(empty_log(*writes.reset_log));
    eraser().log(path("log"), EraseCause::snapshot);
    durable_ = log_end_.index;
  }
  if (writes.truncate_to && *writes.truncate_to < log_end_.index) {
    TRY(truncate_to(*writes.truncate_to));
    eraser().log(path("log"), EraseCause::leader);
  }
  if (!writes.append.empty()) TRY(append(writes));
  if (writes.commit) commit_ = *writes.commit;
  return {};
}

/// Requires: the state that `promises` describes is already durable.
Result<> Store::promise(const Promises& promises) {
  if (promises == promises_) return {};
  const std::vector<Slice> pieces{encode_promises(promises)};
  TRY(promises_file_->write_at(0, pieces, deadline()));
  // If only the commit has changed, the file is not synced, because the next append would have to
  // wait for the sync.
  const bool is_new_promise =
      promises.hard_state != promises_.hard_state || promises.log_end != promises_.log_end;
  if (is_new_promise) TRY(promises_file_->sync(deadline()));
  promises_ = promises;
  return {};
}

/// Lowers the promised log end to `kept` before later entries are dropped. Entries up to `kept`
/// stay promised.
Result<> Store::promise_no_more_than(const raft::Position& kept) {
  return promise({promises_.hard_state, std::max(std::min(promises_.log_end, kept), lost_end_),
                  promises_.commit});
}

Result<> Store::append(const raft::Writes& writes) {
  ENSURE(writes.append.front().at.index == raft::next_after(log_end_.index));
  const std::vector<Slice> pieces{
      encode_record(options_.self, term_, {log_end_, writes.append, durable_})};
  TRY(log_->write_at(log_bytes_, pieces, deadline()));
  log_end_ = writes.append.back().at;
  records_.emplace_back(log_bytes_, log_end_.index);
  log_bytes_ += pieces[0].size();
  return {};
}

/// Replaces the log file atomically. A file that is truncated in place could have any length after
/// a power loss, with zeros in the middle, so a truncation would look like damage.
Result<> Store::truncate_to(raft::Index index) {
  const auto cut =
      std::ranges::find_if(records_, [&](const auto& record) { return record.second > index; });
  if (cut == records_.end()) return {};

  const std::size_t at = cut->first;
  const Slice bytes = TRY(log_->read_at(0, log_bytes_, deadline()));
  if (bytes.size() != log_bytes_)
    return Error(Errc::io_error, "the quorum's log is shorter than what was written");
  Result<DecodedRecord> decoded = decode_record(bytes.from(at));
  if (!decoded)
    return Error(Errc::corrupt, "the quorum's log is damaged: " + decoded.error().detail);

  LogRecord& record = decoded->record;
  records_.erase(cut, records_.end());
  log_end_ = record.previous;
  durable_ = std::min(durable_, index);
  std::vector<Slice> pieces{bytes.part(0, at)};

  // The truncation point is inside this record. Its earlier entries may have been acknowledged, so
  // they are rewritten.
  std::erase_if(record.entries, [&](const raft::Entry& entry) { return entry.at.index > index; });
  TRY(promise_no_more_than(record.entries.empty() ? record.previous : record.entries.back().at));
  if (at == 0 && record.entries.empty()) return empty_log(record.previous);
  if (!record.entries.empty()) {
    pieces.push_back(encode_record(options_.self, term_, record));
    log_end_ = record.entries.back().at;
    records_.emplace_back(at, log_end_.index);
  }
  return replace_log(concatenate(pieces));
}

Result<> Store::prepare_discard(raft::Index index) {
  const std::size_t step =
      env_.buggify.fires("quorum.small_pieces") ? 64 : options_.piece_bytes * pieces_between_syncs;
  const auto first =
      std::ranges::find_if(records_, [&](const auto& record) { return record.second > index; });
  if (copy_ || first == records_.end() || first->first == 0 || log_bytes_ < first->first + step)
    return {};

  LogCopy copy{path(fmt::format("log-after-{}.tmp", index.value())), nullptr, generation_,
               first->first, first->first};
  // The copy stops at this limit, even if the log grows as fast as it is copied.
  const std::size_t limit = 2 * log_bytes_;
  const std::unique_ptr<File> log = TRY(env_.disk.open(path("log"), OpenMode::read, deadline()));
  copy.file = TRY(env_.disk.open(copy.path, OpenMode::create, deadline()));
  TRY(eraser().truncate(*copy.file, copy.path, 0, EraseCause::own_file));

  while (copy.generation == generation_ && copy.until + step <= std::min(log_bytes_, limit)) {
    const Slice bytes = TRY(log->read_at(copy.until, step, deadline()));
    if (bytes.size() != step) break;
    TRY(copy.file->write_at(copy.until - copy.from, std::span(&bytes, 1), deadline()));
    TRY(copy.file->sync(deadline()));
    copy.until += step;
  }

  copy_ = std::move(copy);
  return {};
}

Result<> Store::discard_to(raft::Index index) {
  const auto first =
      std::ranges::find_if(records_, [&](const auto& record) { return record.second > index; });
  const std::size_t gone = first == records_.end() ? log_bytes_ : first->first;
  std::optional<LogCopy> copy = std::exchange(copy_, std::nullopt);
  if (copy && (copy->generation != generation_ || copy->from != gone)) {
    TRY(eraser().remove(copy->path, EraseCause::own_file));
    copy.reset();
  }

  if (first == records_.end()) return empty_log(log_end_);
  if (gone == 0) return {};

  const std::size_t from = copy ? copy->until : gone;
  const Slice rest = TRY(log_->read_at(from, log_bytes_ - from, deadline()));
  if (rest.size() != log_bytes_ - from)
    return Error(Errc::io_error, "the quorum's log is shorter than what was written");
  TRY(copy ? replace_log(std::move(*copy), rest) : replace_log(rest));

  records_.erase(records_.begin(), first);
  for (auto& record : records_) record.first -= gone;
  return {};
}

/// Even an empty log records the position that precedes it, so that recovery can detect a missing
/// snapshot.
Result<> Store::empty_log(raft::Position end) {
  TRY(replace_log(encode_record(options_.self, std::max(term_, end.term), {end, {}, end.index})));
  records_.assign(1, {0, end.index});
  log_end_ = end;
  return {};
}

Result<> Store::replace_log(const Slice& content) {
  log_.reset();
  TRY(replace_file(env_.disk, path("log"), content, deadline()));
  return reopen_log(content.size());
}

Result<> Store::replace_log(LogCopy copy, const Slice& rest) {
  const std::size_t copied = copy.until - copy.from;
  if (!rest.empty()) TRY(copy.file->write_at(copied, std::span(&rest, 1), deadline()));
  TRY(copy.file->sync(deadline()));
  // The old file is still open, so that the rename does not have to free its blocks.
  TRY(eraser().replace(copy.path, path("log"), EraseCause::own_file));
  TRY(env_.disk.sync_dir(options_.directory, deadline()));
  tasks_.spawn("quorum old log", [this, old = std::move(log_)] {
    static_cast<void>(free_in_steps(env_, *old, path("log")));
  });
  return reopen_log(copied + rest.size());
}

Result<> Store::reopen_log(std::size_t bytes) {
  log_ = TRY(env_.disk.open(path("log"), OpenMode::write, deadline()));
  log_bytes_ = bytes;
  ++generation_;
  return {};
}

Result<> Store::write_chunk(const raft::ChunkWrite& chunk) {
  if (chunk.offset == 0) incoming_ = TRY(begin_draft("incoming"));
  ENSURE(chunk.offset == incoming_.bytes);
  return chunk.data.empty() ? Result<>() : append_to(incoming_, chunk.data);
}

Result<Store::SnapshotDraft> Store::begin_draft(std::string_view name) {
  SnapshotDraft draft{.path = path(name), .file = nullptr};
  draft.file = TRY(env_.disk.open(draft.path, OpenMode::create, deadline()));
  TRY(eraser().truncate(*draft.file, draft.path, 0, EraseCause::own_file));
  return draft;
}

Result<> Store::append_to(SnapshotDraft& draft, const Slice& piece) {
  TRY(draft.file->write_at(draft.bytes, std::span(&piece, 1), deadline()));
  draft.bytes += piece.size();
  draft.crc = crc32c(piece.bytes(), draft.crc);
  if (draft.bytes < draft.synced_bytes + options_.piece_bytes * pieces_between_syncs) return {};
  draft.synced_bytes = draft.bytes;
  return draft.file->sync(deadline());
}

Result<> Store::finish_snapshot(SnapshotDraft draft, const raft::SnapshotMeta& snapshot) {
  ENSURE(draft.file != nullptr);
  ENSURE(draft.bytes == snapshot.size_bytes);
  const Slice end = encode_snapshot_end(options_.self, snapshot, draft.crc);
  TRY(draft.file->write_at(draft.bytes, std::span(&end, 1), deadline()));
  TRY(draft.file->sync(deadline()));
  draft.file.reset();
  TRY(eraser().replace(draft.path, snapshot_path(snapshot.last), EraseCause::own_file));
  return env_.disk.sync_dir(options_.directory, deadline());
}

Result<Slice> Store::read_snapshot(const raft::SnapshotMeta& snapshot) {
  const Slice file = TRY(read_file(snapshot_path(snapshot.last)));
  if (TRY(decode_snapshot(file)) != snapshot)
    return Error(Errc::corrupt, "a snapshot under the name of another");
  return file.part(0, static_cast<std::size_t>(snapshot.size_bytes));
}

Result<> Store::remove_snapshots_but(std::span<const raft::Position> keep) {
  const std::vector<raft::Position> snapshots = TRY(list_snapshots());
  for (const raft::Position& last : snapshots) {
    const bool kept = last == snapshots.back() || std::ranges::find(keep, last) != keep.end();
    if (kept) continue;
    const std::unique_ptr<File> file =
        TRY(env_.disk.open(snapshot_path(last), OpenMode::write, deadline()));
    TRY(eraser().remove(snapshot_path(last), EraseCause::snapshot));
    TRY(env_.disk.sync_dir(options_.directory, deadline()));
    static_cast<void>(free_in_steps(env_, *file, snapshot_path(last)));
  }
  return {};
}

}  // namespace faultline::quorum
