// CheckpointFiles: the small files beside a log's segments, and what is known of their content.
//
//   log-checkpoint            where the log starts and how far it is durable (log_checkpoint.h)
//   leader-epoch-checkpoint   which leader epoch starts at which offset
//   producer-state            the producers as of an offset (producer_checkpoint.h)
//   compaction-checkpoint     how far the log is compacted (compaction_checkpoint.h)
//   unrepaired                where a repair has failed (unrepaired_ranges.h)
//   damaged, torn, salvaged   empty notes: the log may lack acknowledged records (log_checkpoint.h)
//
// A file is replaced as a whole: the new content is written to a temporary file, which is synced
// and renamed. If the rename fails, the disk may hold the old or the new content. The content then
// counts as unknown, and the next save writes the file again.
//
// Callers must hold lock() from the moment they read the log's state until they have saved it.
// Otherwise a slow save could overwrite a newer state with an older one.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/log/checkpoint/compaction_checkpoint.h"
#include "broker/log/checkpoint/epoch_checkpoint.h"
#include "broker/log/checkpoint/log_checkpoint.h"
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "broker/log/checkpoint/unrepaired_ranges.h"
#include "broker/log/config.h"
#include "broker/log/context.h"
#include "runtime/sync.h"

namespace faultline {

class CheckpointFiles {
 public:
  /// The contents of the files. A field is empty if the content is unknown or the file does not
  /// exist.
  struct Contents {
    std::optional<LogCheckpoint> log;
    std::optional<std::vector<EpochStart>> epochs;
    std::optional<ProducerCheckpoint> producers;
  };

  /// `config` is the log's live configuration, which may change later. It must outlive this object.
  CheckpointFiles(const LogContext& context, const std::string& directory, const LogConfig& config,
                  Contents contents)
      : context_(context), directory_(directory), config_(config), contents_(std::move(contents)) {}

  const Contents& contents() const { return contents_; }
  Result<Mutex::Guard> lock() { return lock_.lock(); }

  // Each save() writes its file durably, but only if the content has changed.
  // Requires: lock() is held. Suspends. Errors: as the disk.
  Result<> save(const LogCheckpoint& log);
  Result<> save(const EpochCache& epochs);
  /// An equal state counts as changed if it was saved at an offset below `end_min`.
  Result<> save(ProducerCheckpoint producers, std::int64_t end_min = 0);
  /// Writes even if nothing has changed. Without ranges, removes the file.
  Result<> save(const UnrepairedRanges& ranges) {
    if (ranges.empty()) return remove_note(unrepaired_file);
    return replace(unrepaired_file, encode_unrepaired(ranges), [] {});
  }
  /// Removes the saved producer state, which then counts as the state of an empty log. Producers
  /// that have written recently can still be found in the batches.
  Result<> remove_producers();

  /// Requires: LogSegments::lock() is held. Suspends. Errors: as the disk.
  Result<> save(const CompactionCheckpoint& compaction) {
    return replace(compaction_file, compaction.encode(), [] {});
  }

  /// Creates the file `damaged`, durably. Returns: whether it was not there before. Suspends.
  /// Errors: as the disk.
  Result<bool> mark_damaged() {
    return leave_note(context_.disk, directory_, damage_file, deadline());
  }
  /// Removes a marker file (see log_checkpoint.h), if it exists. Suspends. Errors: as the disk.
  Result<> remove_note(std::string_view note);

 private:
  Result<> replace(std::string_view name, const Slice& content,
                   const std::function<void()>& unsure);
  std::string path_of(std::string_view name) const { return directory_ + "/" + std::string(name); }
  Time deadline() const { return after(context_.clock.now(), config_.io_timeout()); }

  // These members never change.
  const LogContext context_;
  const std::string directory_;
  const LogConfig& config_;
  // These members exist only in memory, and hold what is known about the contents on disk.
  Contents contents_;
  Mutex lock_;
};

}  // namespace faultline
