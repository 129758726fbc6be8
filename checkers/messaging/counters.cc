// Checks counters that start at zero. Applies Jepsen's bounds to every read, and Maelstrom's exact
// sums to the final reads.
//
// Jepsen's counter only grows, but this checker also allows negative adds. A negative add reduces
// the lower bound as soon as it is invoked.
#include <algorithm>
#include <iterator>
#include <map>
#include <optional>

#include "base/sort.h"
#include "checkers/messaging/object.h"

namespace faultline::messaging {

namespace {

struct Range {
  std::int64_t least = 0;
  std::int64_t most = 0;
};

// The sums of the negative and of the positive adds before each event.
class RunningSums {
 public:
  /// Each element of `adds` is a pair of an event and an amount.
  explicit RunningSums(std::vector<std::pair<std::uint32_t, std::int64_t>> adds) : sums_(1) {
    sort_range(adds);
    for (const auto& [event, amount] : adds) {
      Range sum = sums_.back();
      (amount < 0 ? sum.least : sum.most) += amount;
      events_.push_back(event);
      sums_.push_back(sum);
    }
  }
  Range before(std::uint32_t event) const {
    return sums_[static_cast<std::size_t>(std::ranges::lower_bound(events_, event) -
                                          events_.begin())];
  }

 private:
  std::vector<std::uint32_t> events_;
  std::vector<Range> sums_;
};

// Returns the union of `sums` and of `sums` shifted by `amount`. The ranges are sorted and do not
// touch each other.
std::vector<Range> with_or_without(const std::vector<Range>& sums, std::int64_t amount) {
  std::vector<Range> moved;
  for (const Range& range : sums) moved.push_back({range.least + amount, range.most + amount});
  std::vector<Range> both;
  std::ranges::merge(sums, moved, std::back_inserter(both), {}, &Range::least, &Range::least);

  std::vector<Range> joined;
  for (const Range& range : both) {
    if (joined.empty() || range.least - 1 > joined.back().most) joined.push_back(range);
    joined.back().most = std::max(joined.back().most, range.most);
  }
  return joined;
}

// Returns every total that `certain` plus a subset of the possible adds can produce. `possible`
// maps each amount to its number of adds. This is the subset sum problem, so the work is counted in
// `tried`, and the result is nullopt if it exceeds a limit.
std::optional<std::vector<Range>> possible_sums(
    std::int64_t certain, const std::map<std::int64_t, std::int64_t>& possible,
    std::size_t& tried) {
  constexpr std::size_t tried_max = 1u << 22;
  constexpr std::size_t ranges_for_free = 16;

  std::vector<std::int64_t> steps;
  for (auto [amount, count] : possible) {
    // Split the adds into groups of 1, 2, 4, ... and a remainder. These groups can combine to any
    // number of adds.
    for (std::int64_t group = 1; count > 0; count -= group, group *= 2)
      steps.push_back(std::min(group, count) * amount);
  }

  // Small steps come first, because they fill gaps that later steps would multiply.
  sort_range(steps, {}, [](std::int64_t step) { return step < 0 ? -step : step; });
  std::vector<Range> sums{{certain, certain}};
  for (const std::int64_t step : steps) {
    if (sums.size() > ranges_for_free) {
      tried += sums.size();
      if (tried > tried_max) return std::nullopt;
    }
    sums = with_or_without(sums, step);
  }
  return sums;
}

bool is_among(const std::vector<Range>& ranges, std::int64_t count) {
  const auto range = std::ranges::lower_bound(ranges, count, {}, &Range::most);
  return range != ranges.end() && range->least <= count;
}

}  // namespace

void check_counter(const Object& counter) {
  std::vector<std::pair<std::uint32_t, std::int64_t>> invocations;
  std::vector<std::pair<std::uint32_t, std::int64_t>> acknowledgements;
  std::uint32_t first_add = never;
  for (const std::uint32_t index : counter.operations) {
    const Operation& add = counter.at(index);
    if (add.function != Function::write) continue;
    first_add = std::min(first_add, add.begin);
    if (add.outcome != Outcome::fail)
      invocations.emplace_back(add.begin, counter.values(index).front());
    if (add.ok()) acknowledgements.emplace_back(add.end, counter.values(index).front());
  }

  const bool acknowledged_any = !acknowledgements.empty();
  const RunningSums begun(std::move(invocations));
  const RunningSums acknowledged(std::move(acknowledgements));

  const std::vector<std::uint32_t> reads = counter.ok_reads();
  bool read_after_add = false;
  for (const std::uint32_t index : reads) {
    const Range certain = acknowledged.before(counter.at(index).begin);
    const Range possible = begun.before(counter.at(index).end);
    // The lowest count includes all certain increments and all possible decrements. The highest
    // count is the reverse.
    const Range bounds{certain.most + possible.least, certain.least + possible.most};
    const std::int64_t count = counter.values(index).front();
    read_after_add |= counter.at(index).end > first_add;
    if (bounds.least <= count && count <= bounds.most) continue;

    counter.found(anomaly::count_out_of_bounds, [&] {
      return Finding{.witness = {index},
                     .sentence = say("{} read {}, but the adds until then allow only {} to {}",
                                     op(index), count, bounds.least, bounds.most),
                     .variant = count < bounds.least ? "too-low" : "too-high"};
    });
  }

  counter.count("reads", reads.size());
  counter.results.tested |= read_after_add;
  if (!read_after_add && acknowledged_any)
    counter.doubt("no read has looked at the counter since its first add");
}

void check_final_counts(const Object& counter) {
  std::int64_t certain = 0;
  std::uint32_t last_acknowledgement = 0;
  Range uncertain;
  std::map<std::int64_t, std::int64_t> possible;
  for (const std::uint32_t index : counter.operations) {
    const Operation& add = counter.at(index);
    if (add.function != Function::write || add.outcome == Outcome::fail) continue;
    const std::int64_t amount = counter.values(index).front();
    if (add.ok()) {
      certain += amount;
    } else if (amount < 0) {
      uncertain.least += amount;
    } else {
      uncertain.most += amount;
    }
    if (!add.ok()) ++possible[amount];
    if (add.ok()) last_acknowledgement = std::max(last_acknowledgement, add.end);
  }

  std::vector<std::uint32_t> reads = counter.final_among(counter.ok_reads());
  if (std::erase_if(reads, [&](std::uint32_t index) {
        return counter.at(index).begin < last_acknowledgement;
      }) > 0) {
    counter.doubt(
        "a final read began before the last add was acknowledged; --model counter checks such "
        "reads");
  } else if (reads.empty()) {
    counter.doubt(
        "no read that is marked as final (:final? true) succeeded, and only those are checked");
  }
  counter.count("final-reads", reads.size());
  if (reads.empty()) return;

  counter.results.tested = true;
  const std::optional<std::vector<Range>> exact =
      possible_sums(certain, possible, counter.results.sums_tried);
  if (!exact)
    counter.doubt("the adds with an unknown outcome have too many different sums to try them all");
  const std::vector<Range> sums =
      exact.value_or(std::vector<Range>{{certain + uncertain.least, certain + uncertain.most}});

  for (const std::uint32_t index : reads) {
    const std::int64_t count = counter.values(index).front();
    if (is_among(sums, count)) continue;
    counter.found(anomaly::wrong_final_count, [&] {
      return Finding{
          .witness = {index},
          .sentence = say(
              "the final read {} returned {}, but the acknowledged adds sum to {}{}", op(index),
              count, certain,
              possible.empty()
                  ? ""
                  : ", and no choice of those with an unknown outcome explains the difference")};
    });
  }
}

}  // namespace faultline::messaging
