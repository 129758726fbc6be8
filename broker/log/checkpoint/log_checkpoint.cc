#include "broker/log/checkpoint/log_checkpoint.h"

#include <fmt/format.h>

#include "codec/text_checkpoint.h"

namespace faultline {

Slice LogCheckpoint::encode() const {
  return codec::seal_checkpoint(fmt::format(
      "log-start {}\nrecovery-point {}\nhigh-watermark {}\nclean {}\n{}", log_start, recovery_point,
      high_watermark, clean ? 1 : 0, page_cache ? "page-cache 1\n" : ""));
}

Result<LogCheckpoint> LogCheckpoint::decode(Bytes bytes) {
  const codec::CheckpointLines lines = TRY(codec::open_checkpoint(bytes));
  constexpr std::string_view keys[] = {"log-start", "recovery-point", "high-watermark", "clean",
                                       "page-cache"};
  const bool page_cache = lines.size() == std::size(keys);
  if (!page_cache && lines.size() + 1 != std::size(keys))
    return Error(Errc::corrupt, "log checkpoint: wrong number of lines");
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (lines[i].key != keys[i] || lines[i].numbers.size() != 1)
      return Error(Errc::corrupt, "log checkpoint: unknown line");
  }

  LogCheckpoint checkpoint{lines[0].numbers[0], lines[1].numbers[0], lines[2].numbers[0],
                           lines[3].numbers[0] == 1, page_cache};
  if (checkpoint.log_start < 0 || checkpoint.recovery_point < checkpoint.log_start ||
      checkpoint.high_watermark < 0) {
    return Error(Errc::corrupt, "log checkpoint: offsets out of order");
  }
  return checkpoint;
}

Result<bool> leave_note(Disk& disk, const std::string& directory, std::string_view note,
                        Time deadline) {
  const auto file = disk.open(directory + "/" + std::string(note), OpenMode::create_new, deadline);
  if (!file && file.error() != Errc::already_exists) return file.error();
  TRY(disk.sync_dir(directory, deadline));
  return file.has_value();
}

}  // namespace faultline
