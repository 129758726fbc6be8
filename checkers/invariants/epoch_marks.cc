#include "checkers/invariants/epoch_marks.h"

#include <algorithm>
#include <iterator>

namespace faultline::checkers {

std::int32_t epoch_at(const std::vector<EpochMark>& epochs, std::int64_t offset) {
  const auto after = std::upper_bound(
      epochs.begin(), epochs.end(), offset,
      [](std::int64_t wanted, const EpochMark& mark) { return wanted < mark.start; });
  return after == epochs.begin() ? -1 : std::prev(after)->epoch;
}

std::int64_t first_other_epoch(const std::vector<EpochMark>& a, const std::vector<EpochMark>& b,
                               std::int64_t begin, std::int64_t end) {
  if (begin >= end) return end;
  std::int64_t first = epoch_at(a, begin) == epoch_at(b, begin) ? end : begin;
  for (const std::vector<EpochMark>* marks : {&a, &b}) {
    for (const EpochMark& mark : *marks) {
      const bool inside = mark.start > begin && mark.start < first;
      if (inside && epoch_at(a, mark.start) != epoch_at(b, mark.start)) first = mark.start;
    }
  }
  return first;
}

}  // namespace faultline::checkers
