#include "broker/log/checkpoint/compaction_checkpoint.h"

#include <fmt/format.h>

#include "codec/text_checkpoint.h"

namespace faultline {

Slice CompactionCheckpoint::encode() const {
  return codec::seal_checkpoint(
      fmt::format("clean-end {}\nreach {}\nlast-horizon {}\n", clean_end, reach, last_horizon_ms));
}

Result<CompactionCheckpoint> CompactionCheckpoint::decode(Bytes bytes) {
  const codec::CheckpointLines lines = TRY(codec::open_checkpoint(bytes));
  constexpr std::string_view keys[] = {"clean-end", "reach", "last-horizon"};
  if (lines.size() != std::size(keys))
    return Error(Errc::corrupt, "compaction checkpoint: wrong number of lines");
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (lines[i].key != keys[i] || lines[i].numbers.size() != 1)
      return Error(Errc::corrupt, "compaction checkpoint: unknown line");
  }

  const CompactionCheckpoint checkpoint{lines[0].numbers[0], lines[1].numbers[0],
                                        lines[2].numbers[0]};
  if (checkpoint.clean_end < 0 || checkpoint.reach < checkpoint.clean_end) {
    return Error(Errc::corrupt, "compaction checkpoint: offsets out of order");
  }
  return checkpoint;
}

}  // namespace faultline
