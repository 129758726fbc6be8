// Checks order by key. Records with the same process, key and partition must appear in the log in
// the order in which they were sent.
//
// Sends are ordered by invocation, even if they overlap, because a pipelining producer requested
// them in that order. The check compares only neighbours among the records whose position is known.
// A send that may land late has to follow the earlier ones, but no later one has to follow it.
#include <algorithm>
#include <tuple>

#include "checkers/log/expiry.h"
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

bool may_land_late(const LogCheck& check, const LogOperation& send) {
  return send.told() == Outcome::indefinite &&
         std::ranges::contains(check.promises.unfenced_processes, send.process);
}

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

  const ProducerExpiry expiry(check);
  const Sent* settled = nullptr;  // The last record that cannot land late.
  for (const Sent& after : all) {
    const Sent* const previous = settled;
    if (!may_land_late(check, history.operations[after.operation])) settled = &after;
    if (previous == nullptr || previous->stream() != after.stream()) continue;

    const Sent& before = *previous;
    const LogModel::Value& first = model.values[before.value_row];
    const LogModel::Value& second = model.values[after.value_row];
    if (first.first_index < second.first_index) continue;
    const LogOperation& earlier = history.operations[before.operation];
    const bool was_pending =
        earlier.told() != Outcome::ok ||
        earlier.completion_index > history.operations[after.operation].invoke_index;
    const std::uint32_t base = model.partition_base[after.partition];
    if (was_pending && expiry.is_possible_around(model.by_index[base + second.first_index],
                                                 model.by_index[base + first.first_index]))
      continue;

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
