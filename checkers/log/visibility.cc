// Checks the visibility of transactions. Readers must see all of a transaction or none of it, and
// must not read past the start of an open transaction.
#include <algorithm>
#include <utility>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

// If any record of an indefinite transaction was read, the transaction has committed, and all its
// records must be present at the end. (A missing record of an acknowledged transaction is reported
// as `unseen` or `lost-write`.)
void find_torn_transactions(const LogCheck& check) {
  const LogHistory& history = check.history;
  const LogModel& model = check.model;
  // Each partition learns of the commit at a different time. So a read_committed final read proves
  // a record missing only if it ended beyond that record.
  const auto lies_below = [&](const LogModel::Value& value, std::int64_t end) {
    return value.first_index != no_row &&
           model.at_index(value.partition, value.first_index).offset < end;
  };

  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const LogOperation& operation = history.operations[i];
    if (operation.kind != OperationKind::txn || operation.outcome != Outcome::indefinite) continue;

    std::uint32_t seen = no_row;  // The row of the value that was read first.
    const RecordRange sent = history.sent_range(operation);
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      const LogModel::Value& value = model.values[model.value_rows[r]];
      if (value.first_ok_read == no_row) continue;
      if (seen == no_row ||
          history.operations[value.first_ok_read].completion_index <
              history.operations[model.values[seen].first_ok_read].completion_index)
        seen = model.value_rows[r];
    }
    if (seen == no_row) continue;

    const std::uint32_t reader = model.values[seen].first_ok_read;
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      const LogModel::Value& value = model.values[model.value_rows[r]];
      const std::uint32_t final_read = model.overview.partitions[value.partition].final_read;
      if (value.first_ok_read != no_row || final_read == no_row ||
          check.required_from[value.partition] > 0)
        continue;
      if (history.operations[final_read].read_committed &&
          !lies_below(value, history.operations[final_read].end_offset))
        continue;
      // The commit must have been observed before the final read began.
      if (history.operations[reader].completion_index > history.operations[final_read].invoke_index)
        continue;

      check.found.add(anomaly::torn_transaction, [&] {
        return Finding{
            .subject = history.subject(value.partition),
            .witness = {i, reader, final_read},
            .sentence = say("{} read value {} of {} from transaction {}, but value {}, which it "
                            "sent to {}, was not there when {} read that partition to its end",
                            part::Operation{reader}, part::Value{model.values[seen].value},
                            history.partitions[model.values[seen].partition], part::Operation{i},
                            part::Value{value.value}, history.partitions[value.partition],
                            part::Operation{final_read})};
      });
      break;
    }
  }
}

namespace {

// A transaction's lowest offset in a partition, and the event until which the transaction was
// certainly open.
struct OpenUntil {
  std::uint32_t decided = 0;
  std::int64_t offset = 0;
  std::uint32_t transaction = 0;
};

std::vector<std::vector<OpenUntil>> open_transactions(const LogHistory& history,
                                                      const LogModel& model) {
  std::vector<std::vector<OpenUntil>> open(history.partitions.size());
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const LogOperation& operation = history.operations[i];
    // Only successful transactions count. The broker may have aborted any other transaction on a
    // timeout, earlier than its client knew.
    if (operation.kind != OperationKind::txn || operation.outcome != Outcome::ok) continue;

    const std::uint32_t known = history.details_of(operation).decided_at;
    const std::uint32_t decided = known == no_event ? operation.invoke_index : known;
    const RecordRange sent = history.sent_range(operation);
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      const std::uint32_t row = model.values[model.value_rows[r]].offset_row;
      std::int64_t offset = history.records[r].offset;
      if (offset == no_offset && row != no_row) offset = model.offsets[row].offset;
      if (offset != no_offset)
        open[history.records[r].partition.value()].push_back({decided, offset, i});
    }
  }

  // Sort by decision, latest first, and compute a running minimum of the offsets. Each entry then
  // holds the lowest offset that was still open just before its decision.
  for (std::vector<OpenUntil>& partition : open) {
    std::sort(partition.begin(), partition.end(),
              [](const OpenUntil& a, const OpenUntil& b) { return a.decided > b.decided; });
    for (std::size_t k = 1; k < partition.size(); ++k) {
      if (partition[k - 1].offset >= partition[k].offset) continue;
      partition[k].offset = partition[k - 1].offset;
      partition[k].transaction = partition[k - 1].transaction;
    }
  }
  return open;
}

}  // namespace

/// Reports read_committed reads that went past the last stable offset (LSO).
void find_reads_beyond_lso(const LogCheck& check) {
  const LogHistory& history = check.history;
  const std::vector<std::vector<OpenUntil>> open = open_transactions(history, check.model);
  std::vector<std::int64_t> reached(history.partitions.size(), no_offset);
  std::vector<std::uint32_t> touched;
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const LogOperation& operation = history.operations[i];
    if (operation.outcome != Outcome::ok || !operation.read_committed) continue;

    touched.clear();
    const auto reach = [&](std::uint32_t partition, std::int64_t offset) {
      if (reached[partition] == no_offset) touched.push_back(partition);
      reached[partition] = std::max(reached[partition], offset);
    };
    for (const LogRecord& record : history.polled_by(operation)) {
      if (record.offset != no_offset) reach(record.partition.value(), record.offset);
    }
    if (operation.end_offset > 0) reach(operation.end_partition.value(), operation.end_offset - 1);

    for (const std::uint32_t p : touched) {
      const std::int64_t highest = std::exchange(reached[p], no_offset);
      const auto decided =
          std::partition_point(open[p].begin(), open[p].end(), [&](const OpenUntil& transaction) {
            return transaction.decided > operation.completion_index;
          });
      if (decided == open[p].begin() || std::prev(decided)->offset > highest) continue;

      const OpenUntil& lowest = *std::prev(decided);
      check.found.add(anomaly::read_beyond_lso, [&] {
        return Finding{
            .subject = history.subject(p),
            .witness = {lowest.transaction, i},
            .sentence = say("{} read {} up to offset {} as committed, although transaction {}, "
                            "which has a record at offset {}, was still open when it ended",
                            part::Operation{i}, history.partitions[p], part::Offset{highest},
                            part::Operation{lowest.transaction}, part::Offset{lowest.offset})};
      });
    }
  }
}

}  // namespace faultline::checkers
