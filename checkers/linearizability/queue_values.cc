// The rules for both queues and stacks in which each value is put only once. A value is *certainly
// present* from the completion of its put to the invocation of its take.
//
// - A take returns a value that was put.
// - No value is taken twice.
// - A take does not end before the put of its value begins.
// - A take that finds nothing includes a moment when no value is certainly present.
#include "checkers/linearizability/queue_values.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <ranges>
#include <utility>

#include "base/check.h"
#include "base/sort.h"
#include "checkers/flat_index.h"
#include "checkers/linearizability/text.h"

namespace faultline::linearizability {
namespace {

// Records that `take` returned `value`, which is null if it was never put.
void add_take(std::uint32_t take, QueueValue* value, std::span<const Item> items,
              Decision& decision) {
  const auto refute = [&](const char* cause) {
    decision.valid = false;
    decision.stuck = take;
    decision.suspects = {take};
    decision.cause = cause;
    if (value != nullptr) suspect_value(*value, decision);
  };

  if (value == nullptr) return refute("no operation added this value");
  if (items[take].completion < value->put_begin)
    return refute("this value was added only after it had ended");
  if (value->take != no_event) {
    refute("this value was added once, and another operation had already returned it");
    if (value->take_end > items[take].completion) decision.stuck = value->take;
    return;
  }
  value->take = take;
  value->take_begin = items[take].invoke;
  value->take_end = items[take].completion;
}

// Reports a take that wrongly found nothing. The evidence is a chain of values: at every moment of
// the take, one of them was certainly present.
void suspect_cover(const QueueValues& found, std::span<const Item> items, std::uint32_t empty,
                   Decision& decision) {
  decision.valid = false;
  decision.stuck = empty;
  decision.suspects = {empty};

  const std::vector<std::uint32_t> rows = rows_by_put_end(found.values);
  std::vector<Value> chain;
  std::optional<std::uint32_t> unreturned_put_end;
  std::uint32_t reached = items[empty].invoke;
  for (std::size_t i = 0; reached < items[empty].completion;) {
    const QueueValue* best = nullptr;
    for (; i < rows.size() && found.values[rows[i]].put_end < reached; ++i) {
      const QueueValue& value = found.values[rows[i]];
      if (best == nullptr || value.take_begin > best->take_begin) best = &value;
    }
    ENSURE(best != nullptr && best->take_begin > reached);
    reached = best->take_begin;
    if (best->take == no_event) {
      unreturned_put_end = best->put_end;
    } else {
      suspect_value(*best, decision);
      chain.push_back(best->value);
    }
  }

  Sentence rest;
  if (unreturned_put_end) {
    const Unreturned left = suspect_unreturned(found, items, *unreturned_put_end, decision);
    chain.push_back(left.last);
    rest = say("; {}", left.text);
  }
  decision.cause =
      chain.size() == 1
          ? say("{} was added before it ended, and was still present{}", value_text(chain[0]), rest)
          : say("one of {} was present at each moment of it{}", values_text(chain), rest);
}

}  // namespace

std::optional<QueueValues> collect_values(std::span<const QueueOperation> operations,
                                          std::span<const Item> items, Decision& decision) {
  QueueValues found;
  checkers::FlatIndex index(items.size() / 2);
  const auto row_of = [&](Value value) {
    return index.find(mixed(value),
                      [&](std::uint32_t row) { return found.values[row].value == value; });
  };

  for (std::uint32_t i = 0; i < items.size(); ++i) {
    const QueueInput& input = operations[items[i].index].input;
    if (input.kind != QueueInput::Kind::put) {
      if (items[i].optional()) found.unknown_takes.push_back(i);
      continue;
    }
    if (input.value == nil || row_of(input.value) != checkers::no_row) return std::nullopt;
    found.values.push_back({.value = input.value,
                            .put = i,
                            .put_begin = items[i].invoke,
                            .put_end = items[i].completion});
    index.insert(mixed(input.value), static_cast<std::uint32_t>(found.values.size() - 1),
                 [&](std::uint32_t row) { return mixed(found.values[row].value); });
  }
  decision.needs_later_suspects = !found.unknown_takes.empty();

  for (std::uint32_t i = 0; i < items.size() && decision.valid; ++i) {
    const QueueOperation& operation = operations[items[i].index];
    if (operation.input.kind == QueueInput::Kind::put || items[i].optional()) continue;
    if (operation.output.value == nil) {
      found.empties.push_back(i);
      continue;
    }
    const std::uint32_t row = row_of(operation.output.value);
    add_take(i, row == checkers::no_row ? nullptr : &found.values[row], items, decision);
  }
  return found;
}

std::vector<std::uint32_t> rows_by_put_end(std::span<const QueueValue> values) {
  std::vector<std::uint32_t> rows(values.size());
  std::iota(rows.begin(), rows.end(), 0U);
  sort_range(rows, {}, [&](std::uint32_t row) { return std::pair(values[row].put_end, row); });
  return rows;
}

std::vector<std::uint32_t> unreturned_rows(const QueueValues& found) {
  std::vector<std::uint32_t> rows = rows_by_put_end(found.values);
  std::erase_if(rows, [&](std::uint32_t row) { return found.values[row].take != no_event; });
  return rows;
}

QueueValues only_returned(const QueueValues& found) {
  QueueValues returned{found.values, found.empties, {}};
  std::erase_if(returned.values, [](const QueueValue& value) { return value.take == no_event; });
  return returned;
}

void assign_unknown_takes(std::span<const std::uint32_t> rows, std::span<const Item> items,
                          QueueValues& found) {
  for (const auto& [row, take] : std::views::zip(rows, found.unknown_takes))
    found.values[row].take_begin = items[take].invoke;
}

std::vector<Presence> certain_presence(std::span<const QueueValue> values) {
  std::vector<Presence> present;
  for (const std::uint32_t row : rows_by_put_end(values)) {
    const QueueValue& value = values[row];
    if (value.put_end >= value.take_begin) continue;
    if (!present.empty() && value.put_end < present.back().end) {
      present.back().end = std::max(present.back().end, value.take_begin);
    } else {
      present.push_back({value.put_end, value.take_begin});
    }
  }
  return present;
}

std::uint32_t first_absence(std::span<const Presence> present, std::uint32_t event) {
  const auto after = std::ranges::lower_bound(present, event, {}, &Presence::begin);
  return after == present.begin() ? event : std::max(event, std::prev(after)->end);
}

void check_empties(const QueueValues& found, std::span<const Item> items, Decision& decision) {
  if (found.empties.empty()) return;
  const std::vector<Presence> present = certain_presence(found.values);
  for (const std::uint32_t empty : found.empties) {
    if (first_absence(present, items[empty].invoke) > items[empty].completion)
      return suspect_cover(found, items, empty, decision);
  }
}

void suspect_value(const QueueValue& value, Decision& decision) {
  decision.suspects.push_back(value.put);
  if (value.take != no_event) decision.suspects.push_back(value.take);
}

Unreturned suspect_unreturned(const QueueValues& found, std::span<const Item> items,
                              std::uint32_t put_end, Decision& decision) {
  std::size_t takes = 0;
  for (const std::uint32_t take : found.unknown_takes) {
    if (items[take].invoke > items[decision.stuck].completion) break;
    decision.suspects.push_back(take);
    ++takes;
  }

  std::size_t values = 0;
  Value last = nil;
  for (const std::uint32_t row : unreturned_rows(found)) {
    if (values > takes || found.values[row].put_end > put_end) break;
    suspect_value(found.values[row], decision);
    last = found.values[row].value;
    ++values;
  }
  return {last, unreturned_text(values, last, takes)};
}

Sentence unreturned_text(std::size_t values, Value last, std::size_t takes) {
  Sentence gone = values == 1 ? say("{} was never returned", value_text(last))
                              : say("{} values that had to be gone, up to {}, were never "
                                    "returned",
                                    values, value_text(last));
  if (takes == 0) return gone;
  if (values <= takes) return gone + ", and the removals with an unknown outcome began too late";
  return gone + say(", and only {} removal{} with an unknown outcome had begun", takes,
                    takes == 1 ? "" : "s");
}

}  // namespace faultline::linearizability
