// Checks order by key. Records with the same process, key and partition must appear in the log in
// the order in which they were sent.
//
// Sends are ordered by invocation, even if they overlap, because a pipelining producer requested
// them in that order. The check compares only neighbours among the records whose position is known.
#include <algorithm>
#include <tuple>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

struct Sent {
  std::int32_t process = 0;
  std::uint32_t partition = 0;
  std::int64_t key = 0;
  std::uint32_t operation = 0;
  std::uint32_t value_row = 0;
  std::uint32_t record = 0;

  auto stream() const { return std::tie(process, partition, key); }
  auto sort_key() const { return std::tie(process, partition, key, operation, record); }
};

}  // namespace

void find_reordered_keys(const LogCheck& check) {
  if (!check.promises.key_order) return;

  const LogHistory& history = check.history;
  const LogModel& model = check.model;
  std::vector<Sent> all;
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const RecordRange sent = history.sent_range(history.operations[i]);
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      const std::int64_t key = history.attributes_of(r).key;
      const std::uint32_t row = model.value_rows[r];
      if (key == RecordAttributes::no_key || model.values[row].first_index == no_row) continue;
      all.push_back(
          {history.operations[i].process, history.records[r].partition.value(), key, i, row, r});
    }
  }
  std::sort(all.begin(), all.end(),
            [](const Sent& a, const Sent& b) { return a.sort_key() < b.sort_key(); });

  for (std::size_t i = 1; i < all.size(); ++i) {
    const Sent& before = all[i - 1];
    const Sent& after = all[i];
    if (before.stream() != after.stream()) continue;
    const LogModel::Value& first = model.values[before.value_row];
    const LogModel::Value& second = model.values[after.value_row];
    if (first.first_index < second.first_index) continue;

    check.found.add(anomaly::key_reordered, [&] {
      return Finding{.subject = history.subject(after.partition),
                     .witness = {before.operation, after.operation},
                     .sentence = say("{} sent value {} in {} and then value {} in {}, with key {}, "
                                     "to {}, where they are in reverse order",
                                     part::Process{after.process}, part::Value{first.value},
                                     part::Operation{before.operation}, part::Value{second.value},
                                     part::Operation{after.operation}, after.key,
                                     history.partitions[after.partition])};
    });
  }
}

}  // namespace faultline::checkers
