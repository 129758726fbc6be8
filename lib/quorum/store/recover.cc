// Opens a Store: reads the files and makes them durable again. Damaged files are set aside or
// rejected.
//
// A damaged log or snapshot is renamed, and the node begins with an empty log; the promises keep
// the old end until the log has reached it again. If the promises are damaged the other files are
// believed, and if the vote is, the promises are. A log without a vote and without promises is
// damage.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/sort.h"
#include "base/text.h"
#include "quorum/catalog/bugs.h"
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

/// Returns whether `name` is that of a draft which a Store writes.
bool is_draft(std::string_view name) {
  constexpr std::string_view suffix = ".tmp";
  constexpr std::string_view log_copy_prefix = "log-after-";
  if (!name.ends_with(suffix)) return false;
  name.remove_suffix(suffix.size());
  if (name.starts_with(log_copy_prefix))
    return integer_value<std::int64_t>(name.substr(log_copy_prefix.size())).has_value();
  return name == "vote" || name == "log" || name == "promises" || name == "snapshot" ||
         position_in(name);
}

}  // namespace

// Formatting writes only entries, snapshots and votes of term 0, and no promises.
Result<> Store::check_unused(Env& env, const StoreOptions& options) {
  Store store(env, options);
  const Result<std::vector<DirectoryEntry>> entries =
      env.disk.list(options.directory, store.deadline());
  if (!entries) return entries.error() == Errc::not_found ? Result<>() : entries.error();

  for (const DirectoryEntry& entry : *entries) {
    const std::optional<raft::Position> snapshot = position_in(entry.name);
    bool is_used = entry.name == "promises" || (snapshot && snapshot->term != raft::Term());
    if (entry.name == "vote") {
      const Result<raft::HardState> vote = decode_vote(TRY(store.read_file(store.path("vote"))));
      is_used = vote && vote->term != raft::Term();
    } else if (entry.name == "log") {
      const Result<DecodedLog> log = decode_log(TRY(store.read_file(store.path("log"))));
      is_used =
          !log || (log->entries.empty() ? log->base : log->entries.back().at).term != raft::Term();
    }
    if (!is_used) continue;
    return Error(Errc::incomplete,
                 fmt::format("a node has written {}, but its identity is missing from the data "
                             "directory, which was not changed. Restore the other files from the "
                             "same backup, or move {}/ away to begin anew",
                             store.path(entry.name), options.directory));
  }
  return {};
}

Result<> Store::format(Env& env, const StoreOptions& options, const raft::Recovered& first,
                       const Slice& snapshot) {
  const Time deadline = after(env.clock.now(), options.io_timeout);
  if (!bug(bugs::format_overwrites_log)) TRY(check_unused(env, options));
  TRY(create_directories(env.disk, options.directory, deadline));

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

Result<raft::Recovered> Store::inspect(Env& env, const StoreOptions& options) {
  return TRY(Store(env, options).read_files()).recovered;
}

Result<std::vector<raft::Position>> Store::list_snapshots() {
  std::vector<raft::Position> snapshots;
  for (const DirectoryEntry& entry : TRY(env_.disk.list(options_.directory, deadline()))) {
    if (const auto position = position_in(entry.name)) snapshots.push_back(*position);
  }
  sort_range(snapshots, {}, &raft::Position::index);
  return snapshots;
}

/// Removes files that a crash has left half-written.
Result<> Store::remove_unfinished() {
  for (const DirectoryEntry& entry : TRY(env_.disk.list(options_.directory, deadline()))) {
    if (is_draft(entry.name) && !entry.is_directory)
      TRY(eraser().remove(path(entry.name), EraseCause::own_file));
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
  return lost ? Error(Errc::incomplete, path("vote") + " is missing") : vote.error();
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
      return Error(Errc::incomplete, path("log") + " is missing");
    return file.error();
  }

  DecodedLog log = TRY(decode_log(*file));
  // Entries are discarded only after their snapshot is durably in place, so a gap means a loss.
  if (log.base.index > recovered.snapshot.last.index) {
    return Error(Errc::incomplete,
                 fmt::format("the log begins after entry {}, and there is no snapshot up to there",
                             log.base.index.value()));
  }

  log_file = file->part(0, log.end_bytes);
  has_torn_end_ = log.end_bytes < file->size();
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
    const std::string kept = file + std::string(damaged_suffix);
    Result<> renamed = rename_to_free_name(env_.disk, file, kept, deadline());
    for (int number = 2; !renamed && renamed.error() == Errc::already_exists; ++number)
      renamed =
          rename_to_free_name(env_.disk, file, fmt::format("{}.{}", kept, number), deadline());
    if (!renamed && renamed.error() != Errc::not_found) return renamed;
    TRY(env_.disk.sync_dir(options_.directory, deadline()));
  }
  return {};
}

/// Changes nothing on the disk.
Result<Store::Found> Store::read_files() {
  const std::optional<Promises> promises = TRY(read_promises());
  hard_state_ = TRY(recover_vote(promises));
  term_ = hard_state_.term;

  Found found;
  raft::Recovered& recovered = found.recovered;
  recovered.hard_state = hard_state_;
  if (promises) recovered.commit = commit_ = promises->commit;
  if (const Result<> read = read_entries(recovered, found.snapshot_file, found.log_file); !read) {
    if (!promises || !options_.has_peers || !content_is_lost(read.error())) return read.error();
    env_.trace.emit(file_damaged, {{"file", "log or snapshot"},
                                   {"detail", to_string(read.error())},
                                   {"action", "set aside"}});
    found.has_damaged_entries = true;
    recovered.snapshot = {};
    found.snapshot_file = {};
  }

  log_end_ = recovered.entries.empty() ? recovered.snapshot.last : recovered.entries.back().at;
  if (promises && std::max(log_end_, recovered.snapshot.last) < promises->log_end) {
    const std::string loss = fmt::format("the quorum's log has lost its entries up to {}",
                                         promises->log_end.index.value());
    if (!options_.has_peers)
      return Error(Errc::incomplete, loss + "; to go on without them, remove " + path("promises"));
    env_.trace.emit(file_damaged,
                    {{"file", "log"}, {"detail", loss}, {"action", "the leader sends them again"}});
    recovered.lost_end = lost_end_ = promises->log_end;
  }
  return found;
}

Result<raft::Recovered> Store::recover() {
  auto [recovered, snapshot_file, log_file, has_damaged_entries] = TRY(read_files());
  TRY(remove_unfinished());
  if (has_damaged_entries) TRY(set_entries_aside());

  if (!snapshot_file.empty())
    TRY(replace_file(env_.disk, snapshot_path(recovered.snapshot.last), snapshot_file, deadline()));
  // If the log ends before the snapshot or contradicts it, the core's first writes reset the log.
  TRY(recovered.entries.empty() ? empty_log(log_end_) : replace_log(log_file));
  if (has_torn_end_) eraser().log(path("log"), EraseCause::torn_write);
  durable_ = log_end_.index;
  term_ = std::max(term_, log_end_.term);

  TRY(replace_file(env_.disk, path("vote"), encode_vote(hard_state_), deadline()));
  promises_ = {hard_state_, std::max(log_end_, lost_end_), commit_};
  TRY(replace_file(env_.disk, path("promises"), encode_promises(promises_), deadline()));
  promises_file_ = TRY(env_.disk.open(path("promises"), OpenMode::write, deadline()));
  return std::move(recovered);
}

}  // namespace faultline::quorum
