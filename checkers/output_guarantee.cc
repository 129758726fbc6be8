#include "checkers/output_guarantee.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "base/sort.h"

namespace faultline::checkers {
namespace {

/// A topic paired with either a record id or a record key.
using OutputName = std::pair<std::string_view, std::string_view>;

std::map<OutputName, std::size_t> copies_in(std::span<const OutputRecord> records) {
  std::map<OutputName, std::size_t> copies;
  for (const OutputRecord& record : records) ++copies[{record.topic, record.id}];
  return copies;
}

std::map<OutputName, std::size_t> last_of_each_key(std::span<const OutputRecord> records) {
  std::map<OutputName, std::size_t> last;
  for (std::size_t i = 0; i < records.size(); ++i) last[{records[i].topic, records[i].key}] = i;
  return last;
}

// An empty value is a tombstone, which leaves no key behind. So a key that the program creates and
// deletes needs no records at all.
OutputDifference compare_last_values(const OutputPromise& promise,
                                     std::span<const OutputRecord> written) {
  const std::span<const OutputRecord> required = promise.required;
  OutputDifference difference;
  const std::map<OutputName, std::size_t> last_written = last_of_each_key(written);
  std::set<OutputName> created;
  for (const OutputRecord& record : required) {
    if (!record.id.empty()) created.emplace(record.topic, record.key);
  }
  for (const auto& [key, position] : last_of_each_key(required)) {
    const auto last = last_written.find(key);
    if (last == last_written.end()) {
      if (!required[position].id.empty() || !created.contains(key))
        difference.lost.push_back(position);
    } else if (written[last->second].id != required[position].id) {
      difference.wrong_last.push_back(last->second);
    }
  }

  const std::map<OutputName, std::size_t> permitted = last_of_each_key(promise.permitted);
  for (const auto& [key, position] : last_written) {
    if (!permitted.contains(key) && !written[position].id.empty())
      difference.unexpected.push_back(position);
  }

  sort_range(difference.unexpected);
  sort_range(difference.lost);
  sort_range(difference.wrong_last);
  return difference;
}

// Returns the indices of written records that are out of order within their key. A record that is
// expected several times has no single position, so it is skipped.
std::vector<std::size_t> out_of_order(std::span<const OutputRecord> required,
                                      std::span<const OutputRecord> written) {
  const std::map<OutputName, std::size_t> copies = copies_in(required);
  std::map<OutputName, std::size_t> unseen;  // The values are indices into `required`.
  for (std::size_t i = 0; i < required.size(); ++i) {
    if (const OutputName id(required[i].topic, required[i].id); copies.at(id) == 1) unseen[id] = i;
  }

  std::map<OutputName, std::size_t> latest;  // The highest expected index seen for each key.
  std::vector<std::size_t> reordered;
  for (std::size_t i = 0; i < written.size(); ++i) {
    const auto first_copy = unseen.extract({written[i].topic, written[i].id});
    if (first_copy.empty()) continue;
    std::size_t& reached = latest[{written[i].topic, written[i].key}];
    if (first_copy.mapped() < reached) reordered.push_back(i);
    reached = std::max(reached, first_copy.mapped());
  }
  return reordered;
}

// Checks the keys whose records repeat, such as "on", "off", "on". If the first copies are in
// order, the expected records of a key are a subsequence of its written ones. Returns the last
// written record of each key for which they are not. Requires: no record is lost.
std::vector<std::size_t> out_of_sequence(std::span<const OutputRecord> required,
                                         std::span<const OutputRecord> written) {
  std::map<OutputName, std::deque<std::string_view>> awaited;
  for (const OutputRecord& record : required)
    awaited[{record.topic, record.key}].push_back(record.id);
  for (const OutputRecord& record : written) {
    std::deque<std::string_view>& ids = awaited[{record.topic, record.key}];
    if (!ids.empty() && ids.front() == record.id) ids.pop_front();
  }

  std::vector<std::size_t> reordered;
  for (const auto& [key, last] : last_of_each_key(written)) {
    if (!awaited[key].empty()) reordered.push_back(last);
  }
  sort_range(reordered);
  return reordered;
}

}  // namespace

bool OutputDifference::breaks(Guarantee guarantee) const {
  const bool has_too_much =
      guarantee != Guarantee::at_least_once && !(duplicated.empty() && unexpected.empty());
  return has_too_much || !lost.empty() || !wrong_last.empty() || !reordered.empty();
}

OutputDifference compare_output(const OutputPromise& promise,
                                std::span<const OutputRecord> written) {
  if (promise.guarantee == Guarantee::last_value) return compare_last_values(promise, written);

  OutputDifference difference;
  std::map<OutputName, std::size_t> there = copies_in(written);
  for (std::size_t i = 0; i < promise.required.size(); ++i) {
    std::size_t& left = there[{promise.required[i].topic, promise.required[i].id}];
    if (left == 0) difference.lost.push_back(i);
    if (left > 0) --left;
  }

  std::map<OutputName, std::size_t> permitted = copies_in(promise.permitted);
  for (std::size_t i = 0; i < written.size(); ++i) {
    const auto left = permitted.find({written[i].topic, written[i].id});
    if (left == permitted.end()) {
      difference.unexpected.push_back(i);
    } else if (left->second == 0) {
      difference.duplicated.push_back(i);
    } else {
      --left->second;
    }
  }

  if (promise.ordered) difference.reordered = out_of_order(promise.required, written);
  if (promise.ordered && difference.lost.empty() && difference.reordered.empty() &&
      copies_in(promise.required).size() < promise.required.size())
    difference.reordered = out_of_sequence(promise.required, written);
  return difference;
}

}  // namespace faultline::checkers
