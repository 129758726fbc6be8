// Opens a Store: reads the files and makes them durable again. Damaged files are set aside or
// rejected.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "quorum/store/store.h"
#include "runtime/small_files.h"

namespace faultline::quorum {

namespace {

constexpr TracePoint file_damaged{"quorum.damaged", TraceLevel::warning};

constexpr std::string_view damaged_suffix = ".damaged";
constexpr std::string_view snapshot_prefix = "snapshot-";
constexpr std::size_t index_digits = 20;
constexpr std::size_t term_digits = 10;

/// Parses a file name of the form "snapshot-INDEX-TERM".
std::optional<raft::Position> position_in(std::string_view name) {
  if (name.size() != snapshot_prefix.size() + index_digits + 1 + term_digits ||
      !name.starts_with(snapshot_prefix))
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

Result<> Store::format(Env& env, const StoreOptions& options, const raft::Recovered& first,
                       const Slice& snapshot) {
  const Time deadline = after(env.clock.now(), options.io_timeout);
  TRY(create_directories(env.disk, options.directory, deadline));
  if (env.disk.open(options.directory + "/promises", OpenMode::read, deadline))
    return Error(Errc::corrupt,
                 "a node has run on this directory, but its identity is gone; restore it, or empty "
                 "the directory");

  const raft::Term term = first.entries.empty() ? raft::Term() : first.entries.back().at.term;
  const Slice log = encode_record(options.self, term, {first.snapshot.last, first.entries, {}});
  if (!snapshot.empty()) {
    Store store(env, options);
    SnapshotDraft draft = TRY(store.begin_snapshot());
    TRY(store.append_to(draft, snapshot));
    TRY(store.finish_snapshot(std::move(draft), first.snapshot));
  }

  // The vote is written first. A vote of term 0 without a log shows that a crash interrupted the
  // formatting, so the directory can be formatted again.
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

Result<Slice> Store::read_file(const std::string& name) {
  return read_with_retries(env_.disk, env_.clock, name, SIZE_MAX, options_.io_timeout);
}

/// Returns nothing if the file is damaged or does not exist yet. In that case, the other files are
/// trusted if they are intact.
Result<std::optional<Promises>> Store::read_promises() {
  const Result<Slice> file = read_file(path("promises"));
  const Result<Promises> promises = file ? decode_promises(*file) : file.error();
  if (promises) return std::optional(*promises);
  if (!content_is_lost(promises.error())) return promises.error();
  if (promises.error() != Errc::not_found)
    env_.trace.emit(file_damaged, {{"file", "promises"},
                                   {"detail", to_string(promises.error())},
                                   {"action", "written again"}});
  return std::optional<Promises>();
}

Result<raft::HardState> Store::recover_vote(const std::optional<Promises>& promises) {
  const Result<Slice> file = read_file(path("vote"));
  Result<raft::HardState> vote = file ? decode_vote(*file) : file.error();
  if (vote) return vote;
  if (promises && content_is_lost(vote.error())) {
    env_.trace.emit(file_damaged, {{"file", "vote"},
                                   {"detail", to_string(vote.error())},
                                   {"action", "restored from its copy"}});
    return promises->hard_state;
  }

  const bool lost = vote.error() == Errc::not_found &&
                    env_.disk.open(path("log"), OpenMode::read, deadline()).has_value();
  return lost ? Error(Errc::corrupt, "the quorum's vote is gone") : vote.error();
}

/// Reads the newest snapshot and the log, and changes nothing on the disk. `log_file` is the log
/// without its torn end.
Result<> Store::read_entries(raft::Recovered& recovered, Slice& snapshot_file, Slice& log_file) {
  const std::vector<raft::Position> snapshots = TRY(list_snapshots());
  if (!snapshots.empty()) {
    snapshot_file = TRY(read_file(snapshot_path(snapshots.back())));
    recovered.snapshot = TRY(decode_snapshot(snapshot_file));
    if (recovered.snapshot.last != snapshots.back())
      return Error(Errc::corrupt, "a snapshot under the name of another");
  }

  const Result<Slice> file = read_file(path("log"));
  if (!file) {
    const bool unfinished =
        recovered.hard_state == raft::HardState() && recovered.snapshot == raft::SnapshotMeta();
    if (file.error() == Errc::not_found && !unfinished)
      return Error(Errc::corrupt, "the quorum's log is gone");
    return file.error();
  }

  DecodedLog log = TRY(decode_log(*file));
  // Entries are discarded only after their snapshot is durably in place, so a gap means corruption.
  if (log.base.index > recovered.snapshot.last.index) {
    return Error(Errc::corrupt,
                 fmt::format("the log begins after entry {}, and there is no snapshot up to there",
                             log.base.index.value()));
  }

  log_file = file->part(0, log.end_bytes);
  records_ = std::move(log.records);
  recovered.entries = std::move(log.entries);
  return {};
}

/// The damaged files are kept for an operator, because the leader cannot replace them if a majority
/// is damaged. The log is moved first, so that the directory still looks damaged after a crash in
/// the middle.
Result<> Store::set_entries_aside() {
  std::vector<std::string> files{path("log")};
  for (const raft::Position& last : TRY(list_snapshots())) files.push_back(snapshot_path(last));
  for (const std::string& file : files) {
    Result<> renamed = env_.disk.rename(file, file + std::string(damaged_suffix), deadline());
    if (!renamed && renamed.error() != Errc::not_found) return renamed;
    TRY(env_.disk.sync_dir(options_.directory, deadline()));
  }
  return {};
}

Result<raft::Recovered> Store::recover() {
  const std::optional<Promises> promises = TRY(read_promises());
  hard_state_ = TRY(recover_vote(promises));
  term_ = hard_state_.term;
  TRY(remove_unfinished());

  raft::Recovered recovered;
  recovered.hard_state = hard_state_;
  if (promises) recovered.commit = commit_ = promises->commit;
  Slice snapshot_file;
  Slice log_file;
  if (const Result<> read = read_entries(recovered, snapshot_file, log_file); !read) {
    if (!promises || !options_.has_peers || !content_is_lost(read.error())) return read.error();
    env_.trace.emit(file_damaged, {{"file", "log or snapshot"},
                                   {"detail", to_string(read.error())},
                                   {"action", "set aside"}});
    TRY(set_entries_aside());
    recovered.snapshot = {};
    snapshot_file = {};
  }

  log_end_ = recovered.entries.empty() ? recovered.snapshot.last : recovered.entries.back().at;
  if (promises && std::max(log_end_, recovered.snapshot.last) < promises->log_end) {
    const std::string loss = fmt::format("the quorum's log has lost its entries up to {}",
                                         promises->log_end.index.value());
    if (!options_.has_peers)
      return Error(Errc::corrupt, loss + "; to go on without them, remove " + path("promises"));
    env_.trace.emit(file_damaged,
                    {{"file", "log"}, {"detail", loss}, {"action", "the leader sends them again"}});
    recovered.lost_end = lost_end_ = promises->log_end;
  }

  if (!snapshot_file.empty())
    TRY(replace_file(env_.disk, snapshot_path(recovered.snapshot.last), snapshot_file, deadline()));
  // If the log ends before the snapshot or contradicts it, the core's first writes reset the log.
  TRY(recovered.entries.empty() ? empty_log(log_end_) : replace_log(log_file));
  durable_ = log_end_.index;
  term_ = std::max(term_, log_end_.term);

  TRY(replace_file(env_.disk, path("vote"), encode_vote(hard_state_), deadline()));
  promises_ = {hard_state_, std::max(log_end_, lost_end_), commit_};
  TRY(replace_file(env_.disk, path("promises"), encode_promises(promises_), deadline()));
  promises_file_ = TRY(env_.disk.open(path("promises"), OpenMode::write, deadline()));
  return recovered;
}

}  // namespace faultline::quorum
