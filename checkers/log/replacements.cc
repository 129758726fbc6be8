#include "checkers/log/replacements.h"

#include <algorithm>
#include <iterator>

namespace faultline::checkers {

Replacements::Replacements(const LogHistory& history, const LogModel& model)
    : history_(history), model_(model), contests_(history.partitions.size()) {
  bool has_contest = false;
  for (const LogModel::Conflict& conflict : model.conflicts) {
    const LogModel::Offset& place = model.offsets[conflict.offset_row];
    if (place.value_row == conflict.value_row) continue;  // One record has two offsets.
    contests_[place.partition].try_emplace(place.offset);
    has_contest = true;
  }
  if (!has_contest) return;

  last_sightings_.resize(model.values.size());
  for (const LogOperation& operation : history.operations) {
    if (operation.outcome != Outcome::ok) continue;
    for (auto [r, end] = history.sent_range(operation); r < end; ++r) add_sighting(operation, r);
    for (auto [r, end] = history.polled_range(operation); r < end; ++r) add_sighting(operation, r);
  }

  for (auto& of_partition : contests_) {
    std::uint32_t last_send = 0;
    for (auto& [offset, contest] : of_partition)
      contest.last_send = last_send = std::max(last_send, contest.last_send);
  }
}

void Replacements::add_sighting(const LogOperation& operation, std::uint32_t record) {
  if (model_.offset_rows[record] == no_row) return;
  const std::uint32_t row = model_.value_rows[record];
  last_sightings_[row] = std::max(last_sightings_[row], operation.invoke_index);

  const LogModel::Value& value = model_.values[row];
  const auto found = contests_[value.partition].find(history_.records[record].offset);
  if (found == contests_[value.partition].end()) return;
  Contest& contest = found->second;
  contest.last_sighting = std::max(contest.last_sighting, operation.invoke_index);
  if (value.writer != no_row)
    contest.last_send = std::max(contest.last_send, history_.operations[value.writer].invoke_index);
}

bool Replacements::has_replaced(const LogOperation& send, std::uint32_t record) const {
  const std::uint32_t row = model_.value_rows[record];
  const LogModel::Value& value = model_.values[row];
  const auto& contests = contests_[value.partition];
  if (contests.empty()) return false;

  // A send without an offset, as with acks=0, does not show when the record arrived.
  std::int64_t offset = history_.records[record].offset;
  if (offset == no_offset && value.first_ok_read == no_row) return false;
  const LogOperation& proof = offset == no_offset ? history_.operations[value.first_ok_read] : send;
  const std::uint32_t since = std::max(proof.completion_index, last_sightings_[row]);
  if (value.first_index != no_row)
    offset = model_.at_index(value.partition, value.first_index).offset;

  const auto above = contests.upper_bound(offset);
  if (above == contests.begin()) return false;
  const auto& [nearest, contest] = *std::prev(above);
  const bool is_only_offset = nearest == offset && value.first_index == value.last_index;
  return contest.last_send > since || (is_only_offset && contest.last_sighting > since);
}

}  // namespace faultline::checkers
