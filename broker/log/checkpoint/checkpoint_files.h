// CheckpointFiles: the small files beside a log's segments, and what is known of their content.
//
//   log-checkpoint            where the log starts and how far it is durable (log_checkpoint.h)
//   leader-epoch-checkpoint   which leader epoch starts at which offset
//   producer-state            the producers as of an offset (producer_checkpoint.h)
//   compaction-checkpoint     how far the log is compacted (compaction_checkpoint.h)
//   damaged, torn, salvaged   empty notes: the log may lack acknowledged records (log_checkpoint.h)
//
// A file is replaced as a whole: its new content is written and synced beside it, and renamed over it. If that fails at the
// rename, the disk may hold the old or the new content. The content then counts as unknown, and the next save writes the file
// again.
//
// What is to be saved is read from the log while lock() is held: otherwise a slow save could put an older state in the place of a
// newer one.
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
#include "broker/log/config.h"
#include "broker/log/context.h"
#include "runtime/sync.h"

namespace faultline {

class CheckpointFiles {
 public:
  /// What the files hold. Nothing: it is not known, or there is no file.
  struct Contents {
    std::optional<LogCheckpoint> log;
    std::optional<std::vector<EpochStart>> epochs;
    std::optional<ProducerCheckpoint> producers;
  };

  /// `config` is that of the log, also after changes, and outlives this.
  CheckpointFiles(const LogContext& context, const std::string& directory, const LogConfig& config, Contents contents)
      : context_(context), directory_(directory), config_(config), contents_(std::move(contents)) {}

  const Contents& contents() const { return contents_; }
  Result<Mutex::Guard> lock() { return lock_.lock(); }

  // Each writes only what differs from the file, durably. Requires: lock() is held. Suspends. Errors: as the disk.
  Result<> save(const LogCheckpoint& log);
  Result<> save(const EpochCache& epochs);
  Result<> save(ProducerCheckpoint producers);
  /// Removes the producer state, which then counts as that of an empty log. The batches name the producers that have written
  /// lately.
  Result<> remove_producers();

  /// Requires: LogSegments::lock() is held. Suspends. Errors: as the disk.
  Result<> save(const CompactionCheckpoint& compaction) {
    return replace(compaction_file, compaction.encode(), [] {});
  }

  /// Creates the file `damaged`, durably. Returns: whether it was not there before. Suspends. Errors: as the disk.
  Result<bool> mark_damaged() { return leave_note(context_.disk, directory_, damage_file, deadline()); }
  /// Removes one of the notes of log_checkpoint.h, if it is there. Suspends. Errors: as the disk.
  Result<> remove_note(std::string_view note);

 private:
  Result<> replace(std::string_view name, const Slice& content, const std::function<void()>& unsure);
  std::string path_of(std::string_view name) const { return directory_ + "/" + std::string(name); }
  Time deadline() const { return after(context_.clock.now(), config_.io_timeout()); }

  // Constant after construction.
  const LogContext context_;
  const std::string directory_;
  const LogConfig& config_;
  // Volatile: as far as it is known what is durable.
  Contents contents_;
  Mutex lock_;
};

}  // namespace faultline
