#include "quorum/store/store.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "base/crc32c.h"

namespace faultline::quorum {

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
      TRY(log_->sync(deadline()));
      TRY(log_->check_in_place());
      durable_ = end;
      if (log_end_ >= lost_end_) lost_end_ = {};
      TRY(promise({hard_state_, std::max(log_end_, lost_end_)}));
      for (const raft::Writes& writes : group) {
        if (writes.discard_to) TRY(discard_to(*writes.discard_to));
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
  if (writes.install) TRY(install(*writes.install));
  if (writes.reset_log) {
    TRY(promise_no_more_than(*writes.reset_log));
    TRY(empty_log(*writes.reset_log));
    durable_ = log_end_.index;
  }
  if (writes.truncate_to) TRY(truncate_to(*writes.truncate_to));
  if (!writes.append.empty()) TRY(append(writes));
  return {};
}

/// Requires: what is promised is durable.
Result<> Store::promise(const Promises& promises) {
  if (promises == promises_) return {};
  const std::vector<Slice> pieces{encode_promises(promises)};
  TRY(promises_file_->write_at(0, pieces, deadline()));
  TRY(promises_file_->sync(deadline()));
  promises_ = promises;
  return {};
}

/// The promises must never name a log end that the log has given up, and must go on naming what it keeps.
Result<> Store::promise_no_more_than(const raft::Position& kept) {
  return promise({promises_.hard_state, std::max(std::min(promises_.log_end, kept), lost_end_)});
}

Result<> Store::append(const raft::Writes& writes) {
  ENSURE(writes.append.front().at.index == raft::next_after(log_end_.index));
  const std::vector<Slice> pieces{encode_record(options_.self, term_, {log_end_, writes.append, durable_})};
  TRY(log_->write_at(log_bytes_, pieces, deadline()));
  log_end_ = writes.append.back().at;
  records_.emplace_back(log_bytes_, log_end_.index);
  log_bytes_ += pieces[0].size();
  return {};
}

/// Replaces the log file at once. If it were truncated in place, it could have any length after a power loss, with zeros in the
/// middle, and a truncation would look like damage.
Result<> Store::truncate_to(raft::Index index) {
  const auto cut = std::ranges::find_if(records_, [&](const auto& record) { return record.second > index; });
  if (cut == records_.end()) return {};
  const std::size_t at = cut->first;
  const Slice bytes = TRY(log_->read_at(0, log_bytes_, deadline()));
  if (bytes.size() != log_bytes_) return Error(Errc::io_error, "the quorum's log is shorter than what was written");
  Result<DecodedRecord> decoded = decode_record(bytes.from(at));
  if (!decoded) return Error(Errc::corrupt, "the quorum's log is damaged: " + decoded.error().detail);
  LogRecord& record = decoded->record;
  records_.erase(cut, records_.end());
  log_end_ = record.previous;
  durable_ = std::min(durable_, index);
  std::vector<Slice> pieces{bytes.part(0, at)};
  // The log is cut inside this record. The entries that stay were acknowledged, too.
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

Result<> Store::discard_to(raft::Index index) {
  const auto first = std::ranges::find_if(records_, [&](const auto& record) { return record.second > index; });
  if (first == records_.end()) return empty_log(log_end_);
  const std::size_t gone = first->first;
  if (gone == 0) return {};
  const Slice rest = TRY(log_->read_at(gone, log_bytes_ - gone, deadline()));
  if (rest.size() != log_bytes_ - gone) return Error(Errc::io_error, "the quorum's log is shorter than what was written");
  TRY(replace_log(rest));
  records_.erase(records_.begin(), first);
  for (auto& record : records_) record.first -= gone;
  return {};
}

/// The empty log still names the entry after which it continues. Otherwise a missing snapshot would not be noticed.
Result<> Store::empty_log(raft::Position end) {
  TRY(replace_log(encode_record(options_.self, std::max(term_, end.term), {end, {}, end.index})));
  records_.assign(1, {0, end.index});
  log_end_ = end;
  return {};
}

Result<> Store::replace_log(const Slice& content) {
  log_.reset();
  TRY(replace_file(env_.disk, path("log"), content, deadline()));
  log_ = TRY(env_.disk.open(path("log"), OpenMode::write, deadline()));
  log_bytes_ = content.size();
  return {};
}

Result<> Store::write_chunk(const raft::ChunkWrite& chunk) {
  if (chunk.offset == 0) {
    incoming_ = TRY(env_.disk.open(path("incoming"), OpenMode::create, deadline()));
    TRY(incoming_->truncate(0, deadline()));
    incoming_crc_ = 0;
  }
  ENSURE(incoming_ != nullptr);
  if (chunk.data.empty()) return {};
  const std::vector<Slice> pieces{chunk.data};
  TRY(incoming_->write_at(chunk.offset, pieces, deadline()));
  incoming_crc_ = crc32c(chunk.data.bytes(), incoming_crc_);
  return {};
}

Result<> Store::install(const raft::SnapshotMeta& snapshot) {
  ENSURE(incoming_ != nullptr);
  const std::vector<Slice> pieces{encode_snapshot_end(options_.self, snapshot, incoming_crc_)};
  TRY(incoming_->write_at(snapshot.size_bytes, pieces, deadline()));
  TRY(incoming_->sync(deadline()));
  incoming_.reset();
  TRY(env_.disk.rename(path("incoming"), snapshot_path(snapshot.last), deadline()));
  return env_.disk.sync_dir(options_.directory, deadline());
}

Result<> Store::write_snapshot(const raft::SnapshotMeta& snapshot, const Slice& data) {
  ENSURE(data.size() == snapshot.size_bytes);
  const std::vector<Slice> pieces{data, encode_snapshot_end(options_.self, snapshot, crc32c(data.bytes()))};
  return replace_file(env_.disk, snapshot_path(snapshot.last), concatenate(pieces), deadline());
}

Result<Slice> Store::read_snapshot(const raft::SnapshotMeta& snapshot) {
  const Slice file = TRY(read_file(snapshot_path(snapshot.last)));
  if (TRY(decode_snapshot(file)) != snapshot) return Error(Errc::corrupt, "a snapshot under the name of another");
  return file.part(0, static_cast<std::size_t>(snapshot.size_bytes));
}

Result<> Store::remove_snapshots_but(std::span<const raft::Position> keep) {
  const std::vector<raft::Position> snapshots = TRY(list_snapshots());
  for (const raft::Position& last : snapshots) {
    const bool kept = last == snapshots.back() || std::ranges::find(keep, last) != keep.end();
    if (!kept) TRY(env_.disk.remove(snapshot_path(last), deadline()));
  }
  return {};
}

}  // namespace faultline::quorum
