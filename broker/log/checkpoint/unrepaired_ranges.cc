#include "broker/log/checkpoint/unrepaired_ranges.h"

#include <fmt/format.h>

#include "codec/text_checkpoint.h"

namespace faultline {

Slice encode_unrepaired(const UnrepairedRanges& ranges) {
  std::string lines;
  for (const auto& [begin, end] : ranges) lines += fmt::format("range {} {}\n", begin, end);
  return codec::seal_checkpoint(lines);
}

Result<UnrepairedRanges> decode_unrepaired(Bytes bytes) {
  UnrepairedRanges ranges;
  for (const codec::CheckpointLine& line : TRY(codec::open_checkpoint(bytes))) {
    if (line.key != "range" || line.numbers.size() != 2)
      return Error(Errc::corrupt, "unrepaired ranges: unknown line");
    ranges[line.numbers[0]] = line.numbers[1];
  }
  return ranges;
}

}  // namespace faultline
