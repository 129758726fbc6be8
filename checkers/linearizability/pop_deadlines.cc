// Computes when the values that no pop has returned must have left a stack, which only indefinite
// pops can have done.
#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>

#include "base/sort.h"
#include "checkers/linearizability/stack_order.h"

namespace faultline::linearizability {

std::vector<PopDeadline> pop_deadlines(const QueueValues& found, std::span<const Item> items,
                                       std::vector<StackRun> runs) {
  // A pop that found nothing is like the bottom of everything before its first possible moment.
  const std::vector<Presence> present = certain_presence(only_returned(found).values);
  for (const std::uint32_t empty : found.empties)
    runs.push_back({-1, first_absence(present, items[empty].invoke), empty});
  sort_range(runs, {}, &StackRun::begin);

  std::vector<PopDeadline> deadlines;
  std::set<std::tuple<std::uint32_t, std::uint32_t, std::uint32_t>> begun;
  auto run = runs.begin();
  for (std::uint32_t row = 0; row < found.values.size(); ++row) {
    const QueueValue& value = found.values[row];
    if (value.take != no_event) continue;
    for (; run != runs.end() && run->begin < value.put_begin; ++run)
      begun.emplace(run->end, items[run->take].completion, run->take);

    PopDeadline& deadline = deadlines.emplace_back(PopDeadline{.row = row});
    const auto innermost = begun.upper_bound({value.put_end, no_event, no_event});
    if (innermost != begun.end())
      std::tie(deadline.sufficient, deadline.necessary, deadline.take) = *innermost;
  }
  return deadlines;
}

void check_pop_deadlines(const QueueValues& found, std::span<const Item> items,
                         std::span<const PopDeadline> deadlines, Decision& decision) {
  const std::vector<std::uint32_t>& pops = found.unknown_takes;
  std::size_t in_time = 0;
  while (in_time < std::min(pops.size(), deadlines.size()) &&
         items[pops[in_time]].invoke < deadlines[in_time].necessary)
    ++in_time;
  if (in_time == deadlines.size() || deadlines[in_time].take == no_event) return;

  const PopDeadline& missed = deadlines[in_time];
  decision.valid = false;
  decision.stuck = missed.take;
  decision.cause = unreturned_text(in_time + 1, found.values[missed.row].value, in_time);
  std::ranges::copy(std::span(pops).first(in_time), std::back_inserter(decision.suspects));
  for (const PopDeadline& deadline : deadlines.first(in_time + 1))
    suspect_value(found.values[deadline.row], decision);
  for (const QueueValue& value : found.values) {
    if (value.take != no_event && value.put_begin < missed.necessary)
      suspect_value(value, decision);
  }
  for (const std::uint32_t empty : found.empties) {
    if (items[empty].invoke < missed.necessary) decision.suspects.push_back(empty);
  }
}

}  // namespace faultline::linearizability
