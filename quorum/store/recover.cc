// Opening: reads the files and makes them durable once more, or refuses them.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "quorum/store/store.h"

namespace faultline::quorum {

namespace {

constexpr std::string_view snapshot_prefix = "snapshot-";
constexpr std::size_t index_digits = 20;
constexpr std::size_t term_digits = 10;

std::optional<raft::Position> position_in(std::string_view name) {
  if (name.size() != snapshot_prefix.size() + index_digits + 1 + term_digits || !name.starts_with(snapshot_prefix))
    return std::nullopt;
  name.remove_prefix(snapshot_prefix.size());
  std::int64_t index = 0;
  std::int32_t term = 0;
  const std::string_view index_text = name.substr(0, index_digits);
  const std::string_view term_text = name.substr(index_digits + 1);
  const auto index_end = std::from_chars(index_text.begin(), index_text.end(), index);
  const auto term_end = std::from_chars(term_text.begin(), term_text.end(), term);
  const bool whole = index_end.ptr == index_text.end() && term_end.ptr == term_text.end();
  if (!whole || name[index_digits] != '-') return std::nullopt;
  return raft::Position{raft::Term(term), raft::Index(index)};
}

}  // namespace

Result<> Store::format(Env& env, const StoreOptions& options, const raft::Recovered& first) {
  const Time deadline = after(env.clock.now(), options.io_timeout);
  TRY(create_directories(env.disk, options.directory, deadline));
  const raft::Term term = first.entries.empty() ? raft::Term() : first.entries.back().at.term;
  const Slice log = encode_record(options.self, term, {{}, first.entries, {}});
  // The vote first: if a directory has a vote of term 0 and no log, a crash has interrupted this, and it can be formatted again.
  TRY(replace_file(env.disk, options.directory + "/vote", encode_vote(first.hard_state), deadline));
  return replace_file(env.disk, options.directory + "/log", log, deadline);
}

Result<Store::Opened> Store::open(Env& env, const StoreOptions& options) {
  Opened opened;
  opened.store.reset(new Store(env, options));
  opened.recovered = TRY(opened.store->recover());
  return opened;
}

Result<std::vector<raft::Position>> Store::list_snapshots() {
  std::vector<raft::Position> snapshots;
  for (const DirectoryEntry& entry : TRY(env_.disk.list(options_.directory, deadline()))) {
    if (const auto position = position_in(entry.name)) snapshots.push_back(*position);
  }
  std::ranges::sort(snapshots, {}, &raft::Position::index);
  return snapshots;
}

/// Removes files that a crash has left half-written.
Result<> Store::remove_unfinished() {
  for (const DirectoryEntry& entry : TRY(env_.disk.list(options_.directory, deadline()))) {
    if (entry.name.ends_with(".tmp")) TRY(env_.disk.remove(path(entry.name), deadline()));
  }
  return {};
}

Result<raft::Recovered> Store::recover() {
  raft::Recovered recovered;
  const Result<Slice> vote = read_file(path("vote"));
  if (!vote) {
    const bool lost = vote.error() == Errc::not_found && env_.disk.open(path("log"), OpenMode::read, deadline()).has_value();
    return lost ? Error(Errc::corrupt, "the quorum's vote is gone") : vote.error();
  }
  TRY(remove_unfinished());
  recovered.hard_state = TRY(decode_vote(vote->bytes()));
  term_ = recovered.hard_state.term;
  const std::vector<raft::Position> snapshots = TRY(list_snapshots());
  if (!snapshots.empty()) {
    const Slice file = TRY(read_file(snapshot_path(snapshots.back())));
    recovered.snapshot = TRY(decode_snapshot(file));
    if (recovered.snapshot.last != snapshots.back()) return Error(Errc::corrupt, "a snapshot under the name of another");
    TRY(replace_file(env_.disk, snapshot_path(snapshots.back()), file, deadline()));
  }
  TRY(recover_log(recovered));
  TRY(replace_file(env_.disk, path("vote"), encode_vote(recovered.hard_state), deadline()));
  return recovered;
}

Result<> Store::recover_log(raft::Recovered& recovered) {
  const Result<Slice> file = read_file(path("log"));
  if (!file) {
    const bool unfinished = recovered.hard_state == raft::HardState() && recovered.snapshot == raft::SnapshotMeta();
    if (file.error() == Errc::not_found && !unfinished) return Error(Errc::corrupt, "the quorum's log is gone");
    return file.error();
  }
  DecodedLog log = TRY(decode_log(*file));
  // Entries leave the log only when the name of the snapshot that covers them is durable.
  if (log.base.index > recovered.snapshot.last.index) {
    return Error(Errc::corrupt,
                 fmt::format("the log begins behind entry {}, and there is no snapshot up to there", log.base.index.value()));
  }
  if (log.entries.empty()) {
    TRY(empty_log(recovered.snapshot.last));
  } else {
    // If the log ends before the snapshot, or contradicts it, the core's first writes reset it.
    TRY(replace_log(file->part(0, log.end_bytes)));
    records_ = std::move(log.records);
    log_end_ = log.entries.back().at;
  }
  durable_ = log_end_.index;
  term_ = std::max(term_, log_end_.term);
  recovered.entries = std::move(log.entries);
  return {};
}

}  // namespace faultline::quorum
