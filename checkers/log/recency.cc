// Checks recency: a consumer that keeps polling must get the next record within a time bound.
//
// A poll *misses* a record if it returns nothing from a partition, although the consumer's next
// record there was acknowledged before the poll began. The delay is measured from the start of the
// first in a series of misses, because nothing is promised to a consumer that does not poll.
//
// A read that reports the partition's end offset is checked directly. Records at or beyond that
// offset must not have been acknowledged longer ago than the bound.
#include <algorithm>
#include <map>
#include <utility>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

class Recency {
 public:
  explicit Recency(const LogCheck& check) : check_(check), bound_(*check.promises.recency_bound) {}

  void run() {
    const std::vector<EventRef> events = events_in_order(check_.history);
    for (const EventRef& event : events) {
      const LogOperation& operation = check_.history.operations[event.operation];
      if (event.completion) {
        end(operation);
      } else {
        begin(event.operation, operation);
      }
    }
    check_exact_ends();
  }

 private:
  struct Position {
    std::uint32_t next = no_row;        // The index of the next record, or no_row if it is unknown.
    std::uint32_t first_miss = no_row;  // The poll from which the delay is measured.
    bool reported = false;
  };

  void begin(std::uint32_t index, const LogOperation& operation) {
    if (operation.kind != OperationKind::poll || operation.outcome != Outcome::ok) return;
    if (operation.rebalanced) return;
    for (auto& [partition, position] : positions_[operation.process]) {
      if (position.next != no_row && !returned(operation, partition))
        check_miss(index, operation, partition, position);
    }
  }

  bool returned(const LogOperation& operation, std::uint32_t partition) const {
    const auto polled = check_.history.polled_by(operation);
    return std::any_of(polled.begin(), polled.end(), [&](const LogRecord& record) {
      return record.partition.value() == partition;
    });
  }

  void check_miss(std::uint32_t index, const LogOperation& poll, std::uint32_t partition,
                  Position& position) {
    const std::uint32_t missed = next_acknowledged(position.next, poll, partition);
    if (missed == no_row) return;

    if (position.first_miss == no_row) position.first_miss = index;
    const LogOperation& first = check_.history.operations[position.first_miss];
    if (position.reported || poll.completed - first.invoked <= bound_) return;
    position.reported = true;

    const LogModel::Offset& offset = check_.model.at_index(partition, missed);
    check_.found.add(anomaly::stale_read, [&] {
      const std::uint32_t writer = check_.model.values[offset.value_row].writer;
      return Finding{
          .subject = check_.history.subject(partition),
          .witness = {writer, position.first_miss, index},
          .sentence = say("{} polled {} from {}, {}, to {}, {}, and did not get offset {}, which "
                          "{} had appended before",
                          part::Process{poll.process}, check_.history.partitions[partition],
                          part::Instant{first.invoked}, part::Operation{position.first_miss},
                          part::Instant{poll.completed}, part::Operation{index},
                          part::Offset{offset.offset}, part::Operation{writer})};
    });
  }

  // Returns `next` if the record at that index must be delivered and was acknowledged before `poll`
  // began. Otherwise returns `no_row`.
  std::uint32_t next_acknowledged(std::uint32_t next, const LogOperation& poll,
                                  std::uint32_t partition) const {
    if (next >= check_.model.index_count(partition)) return no_row;
    const LogModel::Offset& offset = check_.model.at_index(partition, next);
    const std::uint32_t writer = check_.model.values[offset.value_row].writer;
    if (writer == no_row || offset.offset < check_.required_from[partition]) return no_row;
    const LogOperation& send = check_.history.operations[writer];
    return send.outcome == Outcome::ok && send.completion_index < poll.invoke_index ? next : no_row;
  }

  void end(const LogOperation& operation) {
    switch (operation.kind) {
      case OperationKind::assign: return assign(operation);
      case OperationKind::subscribe:
      case OperationKind::rebalance: positions_.erase(operation.process); return;
      case OperationKind::seek: return forget(operation, check_.history.records_of(operation));
      case OperationKind::poll:
      case OperationKind::txn: return advance(operation);
      case OperationKind::send:
      case OperationKind::commit:
      case OperationKind::offset_fetch: return;
    }
  }

  // Keeps a position only if its partition stays assigned and gets no explicit offset.
  void assign(const LogOperation& operation) {
    if (operation.outcome == Outcome::fail) return;
    auto& positions = positions_[operation.process];
    auto before = std::exchange(positions, {});
    const std::span<const LogRecord> listed = check_.history.records_of(operation);
    for (const LogRecord& record : listed)
      positions.insert(before.extract(record.partition.value()));
    for (const LogRecord& record : listed) {
      if (record.offset != no_offset) positions.erase(record.partition.value());
    }
  }

  void forget(const LogOperation& operation, std::span<const LogRecord> records) {
    for (const LogRecord& record : records)
      positions_[operation.process].erase(record.partition.value());
  }

  void advance(const LogOperation& operation) {
    if (operation.rebalanced) positions_.erase(operation.process);
    const RecordRange polled = check_.history.polled_range(operation);
    if (operation.outcome != Outcome::ok)
      return forget(operation, check_.history.polled_by(operation));
    for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
      const std::uint32_t at = check_.model.index_of(r);
      if (at == no_row) continue;
      positions_[operation.process][check_.history.records[r].partition.value()] = {.next = at + 1};
    }
  }

  void check_exact_ends() {
    // For each partition and index, the earliest acknowledgement of a record at or after that
    // index.
    std::vector<std::vector<Time>> earliest(check_.history.partitions.size());
    for (std::uint32_t p = 0; p < earliest.size(); ++p) {
      const std::uint32_t count = check_.model.index_count(p);
      earliest[p].assign(count + 1, Time::max());
      for (std::uint32_t at = count; at-- > 0;)
        earliest[p][at] = std::min(earliest[p][at + 1], acknowledged_at(p, at));
    }

    for (std::uint32_t i = 0; i < check_.history.operations.size(); ++i) {
      const LogOperation& read = check_.history.operations[i];
      if (read.outcome != Outcome::ok || read.end_offset == no_offset) continue;
      const std::uint32_t p = read.end_partition.value();
      const Time acknowledged = earliest[p][first_index_from(p, read.end_offset)];
      if (acknowledged == Time::max() || read.invoked - acknowledged <= bound_) continue;

      check_.found.add(anomaly::stale_read, [&] {
        return Finding{
            .subject = check_.history.subject(p),
            .witness = {i},
            .sentence =
                say("{}, which began at {}, found the end of {} at offset {}, though a record at "
                    "or beyond it had been acknowledged at {}",
                    part::Operation{i}, part::Instant{read.invoked}, check_.history.partitions[p],
                    part::Offset{read.end_offset}, part::Instant{acknowledged})};
      });
    }
  }

  Time acknowledged_at(std::uint32_t partition, std::uint32_t index) const {
    const std::uint32_t writer =
        check_.model.values[check_.model.at_index(partition, index).value_row].writer;
    if (writer == no_row || check_.history.operations[writer].outcome != Outcome::ok)
      return Time::max();
    return check_.history.operations[writer].completed;
  }

  std::uint32_t first_index_from(std::uint32_t partition, std::int64_t offset) const {
    std::uint32_t low = 0;
    std::uint32_t high = check_.model.index_count(partition);
    while (low < high) {
      const std::uint32_t middle = low + (high - low) / 2;
      if (check_.model.at_index(partition, middle).offset < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  const LogCheck& check_;
  const Duration bound_;
  // The position of each process in each partition.
  std::map<std::int32_t, std::map<std::uint32_t, Position>> positions_;
};

}  // namespace

void find_stale_reads(const LogCheck& check) {
  if (check.promises.recency_bound) Recency(check).run();
}

}  // namespace faultline::checkers
