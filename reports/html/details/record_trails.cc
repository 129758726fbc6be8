#include "reports/html/details/record_trails.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <ranges>
#include <set>
#include <unordered_map>
#include <utility>

#include "base/sort.h"

namespace faultline::reports {
namespace {

class TrailWriter {
  using Kind = RecordStep::Kind;
  using Operation = checkers::LogOperation;

 public:
  TrailWriter(const checkers::LogHistory& history, const TrailOptions& options)
      : history_(history), options_(options) {
    for (const std::string& partition : history.partitions) listed_.push_back(&logs_[partition]);
    for (const Operation& operation : history.operations)
      sent_ += history.sent_by(operation).size();
  }

  // Steps of one instant keep the order in which they are added here, which is that of causes.
  RecordTrails write(std::span<const LogChange> changes) && {
    for (const Operation& operation : followed_operations()) add_invocation(operation);
    is_closed_ = sent_ > options_.most;
    for (const LogChange& change : changes) add_change(change);
    for (const Operation& operation : history_.operations) add_completion(operation);
    for (const checkers::ShareGroupHistory& group : history_.shares.groups) {
      for (const checkers::ShareRequest& request : group.requests) add_deliveries(request);
    }
    for (const Operation& operation : history_.operations) add_absences(operation);

    for (RecordTrail& trail : result_.trails) stable_sort_by(trail.steps, &RecordStep::at);
    result_.total = is_closed_ ? sent_ : result_.trails.size();
    result_.senders = history_.names.senders;
    result_.has_replicas = !changes.empty();
    return std::move(result_);
  }

 private:
  struct Reading {
    const Operation* operation = nullptr;
    std::int64_t value = 0;
  };
  // The numbers in these maps are indices of trails.
  struct Log {
    std::unordered_map<std::string, std::size_t> by_value;
    std::unordered_map<std::int64_t, std::size_t> by_number;
    std::map<std::int64_t, std::set<std::size_t>> by_offset;  // All that ever had the offset.
    std::map<std::string, std::map<std::int64_t, std::size_t>> held;  // By node and offset.
    std::set<std::pair<std::int64_t, std::size_t>> committed;
    std::unordered_map<std::int64_t, Reading> last_read;  // By offset.
    const Operation* final_read = nullptr;  // The last one that knows the end of the log.
    /// The final reads that got further than all before them, by their highest offset.
    std::map<std::int64_t, const Operation*> final_reach;
  };

  std::uint32_t text(const std::string& text) {
    const auto [known, is_new] =
        texts_.try_emplace(text, static_cast<std::uint32_t>(result_.texts.size()));
    if (is_new) result_.texts.push_back(text);
    return known->second;
  }

  std::span<const Operation> followed_operations() const {
    const std::span<const Operation> all = history_.operations;
    if (sent_ <= options_.most) return all;
    const auto sends = [&](std::uint32_t index) { return !history_.sent_by(all[index]).empty(); };
    const auto blamed = std::ranges::find_if(options_.witness, sends);
    std::size_t begin = options_.witness.empty() ? 0 : options_.witness.front();
    if (blamed != options_.witness.end()) begin = *blamed;
    std::size_t end = begin;
    for (std::size_t records = 0; records < options_.most;) {
      if (end < all.size()) records += history_.sent_by(all[end++]).size();
      if (begin > 0) records += history_.sent_by(all[--begin]).size();
    }
    return all.subspan(begin, end - begin);
  }

  // These return nothing for a record that gets no trail.
  std::optional<std::size_t> trail_of(const std::string& partition, const std::string& value) {
    auto& by_value = logs_[partition].by_value;
    if (is_closed_ && !by_value.contains(value)) return std::nullopt;
    const auto [known, is_new] = by_value.try_emplace(value, result_.trails.size());
    if (is_new) result_.trails.push_back({text(partition), value});
    return known->second;
  }
  std::optional<std::size_t> trail_of(checkers::PartitionIndex partition, std::int64_t value) {
    auto& by_number = log_of(partition).by_number;
    if (const auto known = by_number.find(value); known != by_number.end()) return known->second;
    if (is_closed_) return std::nullopt;
    return by_number[value] =
               *trail_of(history_.partitions[partition.value()], history_.names.value(value));
  }
  Log& log_of(checkers::PartitionIndex partition) { return *listed_[partition.value()]; }

  void add(std::optional<std::size_t> trail, RecordStep step, std::int64_t offset) {
    step.offset = offset;
    if (trail) result_.trails[*trail].steps.push_back(step);
  }

  RecordStep step_of(const Operation& operation, Kind kind, const std::string& detail = "") {
    const bool begins = kind == Kind::sent || operation.completion_index == checkers::no_event;
    const Time at = begins ? operation.invoked : operation.completed;
    const std::uint32_t event = begins ? operation.invoke_index : operation.completion_index;
    return {.at = options_.has_clock ? at : Time(1s * event),
            .kind = kind,
            .who = text(history_.names.process(operation.process)),
            .operation = &operation - history_.operations.data(),
            .detail = text(detail)};
  }

  static std::string manner_of(const Operation& operation) {
    if (operation.kind == checkers::OperationKind::txn) return "in a transaction";
    if (operation.acks == checkers::Acks::all) return "";
    return fmt::format("acks={}", static_cast<int>(operation.acks));
  }

  static bool is_acknowledged(const Operation& operation) {
    return operation.told() == checkers::Outcome::ok && operation.acks != checkers::Acks::none;
  }

  static bool ends_after(const Operation& one, const Operation* other) {
    return other == nullptr || one.completion_index > other->completion_index;
  }

  void add_invocation(const Operation& operation) {
    const RecordStep step = step_of(operation, Kind::sent, manner_of(operation));
    for (const checkers::LogRecord& record : history_.sent_by(operation)) {
      const std::size_t trail = *trail_of(record.partition, record.value);
      add(trail, step, checkers::no_offset);
      log_of(record.partition).by_offset[record.offset].insert(trail);
    }
  }

  void add_change(const LogChange& change) {
    const RecordStep step{.at = change.at, .kind = change.kind, .who = text(change.node)};
    Log& log = logs_[change.partition];
    std::map<std::int64_t, std::size_t>& held = log.held[change.node];
    const auto within = [&](auto& by_offset) {
      return std::ranges::subrange(by_offset.lower_bound(change.from),
                                   by_offset.lower_bound(change.until));
    };

    if (change.kind == Kind::appended || change.kind == Kind::copied) {
      for (const auto& [offset, value] : change.records) {
        const std::optional<std::size_t> trail = trail_of(change.partition, value);
        if (!trail) continue;
        held[offset] = *trail;
        log.by_offset[offset].insert(*trail);
        add(trail, step, offset);
      }
    } else if (change.kind == Kind::unseen) {
      result_.unseen += change.until - change.from;
      for (const auto& [offset, trails] : within(log.by_offset)) {
        for (const std::size_t trail : trails) {
          if (result_.trails[trail].steps.front().at <= change.at) add(trail, step, offset);
        }
      }
    } else if (change.kind == Kind::committed) {
      for (const auto& [offset, trail] : within(held)) {
        if (log.committed.emplace(offset, trail).second) add(trail, step, offset);
      }
    } else {
      const auto removed = within(held);
      for (const auto& [offset, trail] : removed) add(trail, step, offset);
      held.erase(removed.begin(), removed.end());
    }
  }

  void add_completion(const Operation& operation) {
    if (operation.completion_index == checkers::no_event) return;
    Kind ending = operation.outcome == checkers::Outcome::fail ? Kind::failed : Kind::unknown;
    if (is_acknowledged(operation)) ending = Kind::acknowledged;
    // A successful send with acks=0 gets no response.
    if (ending == Kind::acknowledged || operation.told() != checkers::Outcome::ok) {
      const RecordStep step = step_of(operation, ending, history_.errors[operation.error]);
      for (const checkers::LogRecord& record : history_.sent_by(operation))
        add(trail_of(record.partition, record.value), step, record.offset);
    }

    if (!has_values(operation.kind)) return;
    const RecordStep step =
        step_of(operation, operation.final_read ? Kind::read_finally : Kind::read);
    for (const checkers::LogRecord& record : history_.polled_by(operation)) {
      add(trail_of(record.partition, record.value), step, record.offset);
      Log& log = log_of(record.partition);
      if (operation.final_read) note_reach(log.final_reach, operation, record.offset);
      if (!log.by_offset.contains(record.offset)) continue;
      Reading& last = log.last_read[record.offset];
      if (ends_after(operation, last.operation)) last = {&operation, record.value};
    }
    if (operation.final_read && operation.end_offset != checkers::no_offset) {
      const Operation*& last = log_of(operation.end_partition).final_read;
      if (ends_after(operation, last)) last = &operation;
    }
  }

  static void note_reach(std::map<std::int64_t, const Operation*>& reach, const Operation& read,
                         std::int64_t offset) {
    if (!reach.empty()) {
      const auto last = std::prev(reach.end());
      if (offset <= last->first) return;
      if (last->second == &read) reach.erase(last);
    }
    reach[offset] = &read;
  }

  void add_deliveries(const checkers::ShareRequest& request) {
    for (const checkers::SharePart& part : request.parts) {
      for (const checkers::ShareDelivery& delivery : part.delivered) {
        if (!delivery.value) continue;
        add(trail_of(part.partition, *delivery.value),
            {.at = request.ended.value_or(request.sent),
             .kind = Kind::read,
             .who = text(history_.names.process(request.process)),
             .detail = text(fmt::format("delivery {}", delivery.count))},
            delivery.offset);
      }
    }
  }

  void add_absences(const Operation& send) {
    if (!is_acknowledged(send)) return;
    for (const checkers::LogRecord& record : history_.sent_by(send)) {
      const std::optional<std::size_t> trail = trail_of(record.partition, record.value);
      if (!trail || record.offset == checkers::no_offset) continue;
      if (const auto step = absence_of(send, record, result_.trails[*trail]))
        add(trail, *step, record.offset);
    }
  }

  // Only a read that began after the acknowledgement can show that a record is absent.
  std::optional<RecordStep> absence_of(const Operation& send, const checkers::LogRecord& record,
                                       const RecordTrail& trail) {
    const auto follows = [&](const Operation* read) {
      return read != nullptr && read->invoke_index > send.completion_index;
    };
    Log& log = log_of(record.partition);
    const Reading last = log.last_read[record.offset];
    if (follows(last.operation) && last.value != record.value)
      return step_of(*last.operation, Kind::displaced, history_.names.value(last.value));

    const Operation* read = follows(log.final_read) ? log.final_read : nullptr;
    const auto at_end = [&](Kind kind) {
      return step_of(*read, kind, fmt::format("its end was offset {}", read->end_offset));
    };
    // The end of a read_committed read is the last stable offset, and the log may go on.
    if (read != nullptr && !read->read_committed && read->end_offset <= record.offset)
      return at_end(Kind::beyond_end);

    if (std::ranges::contains(trail.steps, Kind::read_finally, &RecordStep::kind))
      return std::nullopt;
    if (read != nullptr) return at_end(Kind::skipped);
    const auto further = log.final_reach.upper_bound(record.offset);
    if (further == log.final_reach.end() || !follows(further->second)) return std::nullopt;
    return step_of(*further->second, Kind::skipped,
                   fmt::format("it read on to offset {}", further->first));
  }

  const checkers::LogHistory& history_;
  const TrailOptions options_;
  std::size_t sent_ = 0;    // The number of records that the history sends.
  bool is_closed_ = false;  // Whether no further record gets a trail.
  RecordTrails result_;
  std::unordered_map<std::string, std::uint32_t> texts_{{"", 0}};
  std::unordered_map<std::string, Log> logs_;  // By partition.
  std::vector<Log*> listed_;                   // By the index of a partition in the history.
};

}  // namespace

RecordTrails record_trails(const checkers::LogHistory& history, std::span<const LogChange> changes,
                           const TrailOptions& options) {
  return TrailWriter(history, options).write(changes);
}

RecordFate fate_of(std::span<const RecordStep> steps) {
  using Kind = RecordStep::Kind;
  std::set<Kind> kinds;
  std::int64_t copies = 0;
  std::set<std::int64_t> readable;  // The offsets at which readers last found the record.
  for (const RecordStep& step : steps) {
    kinds.insert(step.kind);
    switch (step.kind) {
      case Kind::appended:
      case Kind::copied: ++copies; break;
      case Kind::truncated:
      case Kind::forgotten:
      case Kind::deleted: --copies; break;
      case Kind::read:
      case Kind::read_finally: readable.insert(step.offset); break;
      case Kind::displaced:
      case Kind::beyond_end: readable.erase(step.offset); break;
      default: break;
    }
  }

  const auto has = [&](auto... wanted) { return (kinds.contains(wanted) || ...); };
  if (has(Kind::appended, Kind::copied) && copies == 0 && !has(Kind::unseen)) {
    if (has(Kind::deleted)) return RecordFate::deleted;
    return has(Kind::acknowledged) ? RecordFate::lost : RecordFate::dropped;
  }
  if (readable.empty() && has(Kind::displaced, Kind::beyond_end)) return RecordFate::lost;
  if (has(Kind::read_finally)) return RecordFate::kept;
  if (has(Kind::skipped)) return RecordFate::missing;
  return has(Kind::read) ? RecordFate::read : RecordFate::unread;
}

}  // namespace faultline::reports
