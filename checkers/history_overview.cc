#include "checkers/history_overview.h"

namespace faultline::checkers {

namespace {

class OverviewBuilder {
 public:
  explicit OverviewBuilder(const LogHistory& history) : history_(history) {
    overview_.partitions.resize(history.partitions.size());
  }

  HistoryOverview run() && {
    for_each_operation(
        history_, [&](std::uint32_t i, const LogOperation& operation) { look_at(i, operation); });
    return std::move(overview_);
  }

 private:
  void look_at(std::uint32_t index, const LogOperation& operation) {
    const std::span<const LogRecord> sent = history_.sent_by(operation);
    const std::span<const LogRecord> polled = history_.polled_by(operation);
    HistoryOverview::Tally& tally = overview_.tallies[static_cast<std::size_t>(operation.kind)]
                                                     [static_cast<std::size_t>(operation.outcome)];
    ++tally.operations;
    tally.sent += sent.size();
    tally.polled += polled.size();
    overview_.processes.add(operation.process);
    for (const LogRecord& record : sent) look_at_sent(record, operation.outcome);
    if (!polled.empty()) {
      note_offset(polled.front());
      note_offset(polled.back());
    }
    if (operation.end_offset == no_offset || operation.outcome != Outcome::ok) return;
    overview_.exact_reads.push_back(index);
    if (operation.final_read)
      overview_.partitions[operation.end_partition.value()].final_read = index;
  }

  void look_at_sent(const LogRecord& record, Outcome outcome) {
    HistoryOverview::Partition& partition = overview_.partitions[record.partition.value()];
    partition.sent_values.add(record.value);
    partition.acknowledged = partition.acknowledged || outcome == Outcome::ok;
    note_offset(record);
  }

  void note_offset(const LogRecord& record) {
    if (record.offset != no_offset)
      overview_.partitions[record.partition.value()].offsets.add(record.offset);
  }

  const LogHistory& history_;
  HistoryOverview overview_;
};

}  // namespace

HistoryOverview overview_of(const LogHistory& history) { return OverviewBuilder(history).run(); }

}  // namespace faultline::checkers
