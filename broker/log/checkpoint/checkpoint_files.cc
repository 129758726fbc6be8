#include "broker/log/checkpoint/checkpoint_files.h"

#include <span>
#include <utility>

#include "broker/catalog/bugs.h"
#include "broker/log/trace_points.h"

namespace faultline {

Result<> CheckpointFiles::save(const LogCheckpoint& log) {
  if (contents_.log == log) return {};
  TRY(replace(checkpoint_file, log.encode(), [this] { contents_.log.reset(); }));
  contents_.log = log;
  emit_event(context_.trace, LogCheckpointed{directory_, log.recovery_point});
  return {};
}

Result<> CheckpointFiles::save(const EpochCache& epochs) {
  if (contents_.epochs == epochs.entries()) return {};
  // Copy the entries, because the cache may change during the write.
  std::vector<EpochStart> entries = epochs.entries();
  TRY(replace(epoch_file, encode_epochs(epochs), [this] { contents_.epochs.reset(); }));
  contents_.epochs = std::move(entries);
  return {};
}

Result<> CheckpointFiles::save(ProducerCheckpoint producers, std::int64_t end_min) {
  const std::optional<ProducerCheckpoint>& saved = contents_.producers;
  const bool same = saved && producers.entries == saved->entries && producers.ended == saved->ended;
  if (same && end_min <= saved->end_offset && saved->end_offset <= producers.end_offset) return {};
  TRY(replace(producer_file, producers.encode(), [this] { contents_.producers.reset(); }));
  contents_.producers = std::move(producers);
  return {};
}

Result<> CheckpointFiles::remove_producers() {
  const Result<> removed =
      context_.eraser(deadline()).remove(path_of(producer_file), EraseCause::own_file);
  if (!removed && !(removed.error() == Errc::not_found)) return removed.error();
  TRY(context_.disk.sync_dir(directory_, deadline()));
  contents_.producers = ProducerCheckpoint();
  return {};
}

// Calls `unsure` before the rename, because from then on the file may have the old or the new
// content. An earlier failure leaves the file unchanged.
Result<> CheckpointFiles::replace(std::string_view name, const Slice& content,
                                  const std::function<void()>& unsure) {
  bool synced = true;
  // Known bug: without the syncs, a power cut can leave the new name without its content.
  if (bug(bugs::kafka_16541) && name == epoch_file) synced = false;
  const Time deadline = this->deadline();
  const std::string path = path_of(name);
  const std::string beside = path + ".tmp";
  {
    const std::unique_ptr<File> file = TRY(context_.disk.open(beside, OpenMode::create, deadline));
    TRY(context_.eraser(deadline).truncate(*file, beside, 0, EraseCause::own_file));
    TRY(file->write_at(0, std::span<const Slice>(&content, 1), deadline));
    if (synced) TRY(file->sync(deadline));
  }
  unsure();
  TRY(context_.eraser(deadline).replace(beside, path, EraseCause::own_file));
  return synced ? context_.disk.sync_dir(directory_, deadline) : Result<>();
}

Result<> CheckpointFiles::remove_note(std::string_view note) {
  const Result<> removed = context_.eraser(deadline()).remove(path_of(note), EraseCause::own_file);
  if (!removed && removed.error() == Errc::not_found) return {};
  TRY(removed);
  return context_.disk.sync_dir(directory_, deadline());
}

}  // namespace faultline
