#include <algorithm>
#include <set>

#include "harness/systems/broker/system.h"
#include "tampering.h"
#include "tier.h"

namespace faultline::tampering {
namespace {

using checkers::LogRecord;
using checkers::OperationKind;
using checkers::Outcome;

constexpr std::string_view broker_scenario = R"(
duration = "4s"
cluster.brokers = 3
topic = [{ name = "t", partitions = 2, config = { "min.insync.replicas" = 2 } }]
producer = [{ name = "writer", count = 2, every = ["20ms", "200ms"] }]
consumer = [{ name = "reader" }]
group = [{ name = "ledger", count = 2 }]
fault = [
  { at = ["300ms", "1s"], kind = "kill", node = "leader of t-0", restart_after = "300ms" },
  { at = ["1s", "2s"], kind = "partition", node = "leader of t-1", peer = "servers", for = "2s" },
]
)";

struct Call : checkers::LogOperation {
  std::vector<LogRecord> records;
  std::vector<checkers::RecordAttributes> attributes;

  bool is_acknowledged() const { return kind == OperationKind::send && outcome == Outcome::ok; }
  bool has_polled() const {
    return kind == OperationKind::poll && outcome == Outcome::ok && !records.empty();
  }
  bool reads_end() const { return end_offset != checkers::no_offset && !final_read; }
  /// Whether it is a poll whose first three records are of one partition. A poll during a
  /// rebalance promises no order.
  bool has_run() const {
    return has_polled() && !rebalanced && records.size() >= 3 &&
           records[0].partition == records[1].partition &&
           records[1].partition == records[2].partition;
  }
  void move_to(Time at) { invoked = completed = at; }
};

/// A history whose operations own their records, and are ordered by their times.
struct Calls {
  explicit Calls(checkers::HistoryFile valid) : rest(std::move(valid)) {
    for (const checkers::LogOperation& operation : rest.log.operations) {
      Call& call = all.emplace_back(Call{operation, {}, {}});
      for (std::uint32_t r = 0; r < operation.record_count; ++r) {
        call.records.push_back(rest.log.records[operation.first_record + r]);
        call.attributes.push_back(rest.log.attributes_of(operation.first_record + r));
      }
    }
  }

  std::size_t places() const { return all.size(); }
  bool drop(std::size_t i) { return all.erase(all.begin() + static_cast<std::ptrdiff_t>(i)), true; }
  bool repeat(std::size_t i) { return all.push_back(Call(all[i])), true; }

  /// Returns the first acknowledged send to the partition at or above this offset.
  Call* send_from(checkers::PartitionIndex partition, std::int64_t offset) {
    const auto found = std::ranges::find_if(all, [&](const Call& call) {
      return call.is_acknowledged() && call.records.back().partition == partition &&
             call.records.back().offset >= offset;
    });
    return found == all.end() ? nullptr : &*found;
  }

  /// Whether the poll's consumer has no group, and reads on in its partition before and after it.
  bool is_inner_poll(std::size_t i) const {
    if (!all[i].has_polled() || !rest.log.names.process(all[i].process).starts_with("reader"))
      return false;
    const auto reads_it = [&](const Call& call) {
      return call.process == all[i].process && call.has_polled() &&
             std::ranges::count(call.records, all[i].records[0].partition, &LogRecord::partition) >
                 0;
    };
    return std::ranges::any_of(std::span(all).first(i), reads_it) &&
           std::ranges::any_of(std::span(all).subspan(i + 1), reads_it);
  }

  checkers::HistoryFile file() {
    std::set<std::tuple<Time, std::uint32_t, std::uint32_t*>> events;
    for (Call& call : all) {
      events.emplace(call.invoked, call.invoke_index, &call.invoke_index);
      if (call.completion_index != checkers::no_event)
        events.emplace(call.completed, call.completion_index, &call.completion_index);
    }
    checkers::LogHistory& log = rest.log;
    log.event_count = 0;
    for (const auto& [at, old_index, index] : events) *index = log.event_count++;
    std::ranges::sort(all, {}, &Call::invoke_index);

    log.operations.clear();
    log.records.clear();
    log.attributes.clear();
    for (Call& call : all) {
      call.first_record = static_cast<std::uint32_t>(log.records.size());
      call.record_count = static_cast<std::uint32_t>(call.records.size());
      log.operations.push_back(call);
      std::ranges::copy(call.records, std::back_inserter(log.records));
      std::ranges::copy(call.attributes, std::back_inserter(log.attributes));
    }
    return rest;
  }

  checkers::HistoryFile rest;
  std::vector<Call> all;
};

std::vector<Tamper<Calls>> harmful_for_logs() {
  std::vector<Tamper<Calls>> tampers;
  const auto add = [&](const char* name, auto apply) {
    tampers.push_back({name, Effect::harmful, apply});
  };
  const auto change = [&](const char* name, bool (Call::*applies)() const, void (*how)(Call&)) {
    add(name,
        [=](Calls& h, std::size_t i) { return (h.all[i].*applies)() && (how(h.all[i]), true); });
  };

  add("drop a send",
      [](Calls& h, std::size_t i) { return h.all[i].is_acknowledged() && h.drop(i); });
  add("drop a poll", [](Calls& h, std::size_t i) { return h.is_inner_poll(i) && h.drop(i); });
  add("double a poll", [](Calls& h, std::size_t i) { return h.is_inner_poll(i) && h.repeat(i); });
  change("drop a polled record", &Call::has_run, [](Call& poll) {
    poll.records.erase(poll.records.begin() + 1);
    poll.attributes.erase(poll.attributes.begin() + 1);
  });
  change("double a polled record", &Call::has_run, [](Call& poll) {
    poll.records.push_back(poll.records.back());
    poll.attributes.push_back(poll.attributes.back());
  });
  change("swap polled records", &Call::has_run, [](Call& poll) {
    std::swap(poll.records[0], poll.records[1]);
    std::swap(poll.attributes[0], poll.attributes[1]);
  });
  change("change a polled value", &Call::has_polled, [](Call& poll) { ++poll.records[0].value; });
  change("change a polled offset", &Call::has_polled,
         [](Call& poll) { ++poll.records.back().offset; });
  change("change an acknowledged offset", &Call::is_acknowledged,
         [](Call& send) { ++send.records.back().offset; });
  change("fail a send", &Call::is_acknowledged, [](Call& send) { send.outcome = Outcome::fail; });
  change("delay a send past its reads", &Call::is_acknowledged,
         [](Call& send) { send.move_to(Time(1h)); });
  change("poll before the send", &Call::has_polled, [](Call& poll) { poll.move_to(Time{}); });
  add("raise an end above a later append", [](Calls& h, std::size_t i) {
    Call& read = h.all[i];
    const auto is_later = [&](const Call& send) {
      return send.is_acknowledged() && send.records.back().partition == read.end_partition &&
             send.invoked > read.completed;
    };
    return read.reads_end() && std::ranges::any_of(h.all, is_later) &&
           (read.end_offset += 100'000, true);
  });
  add("delay an end past the next append", [](Calls& h, std::size_t i) {
    Call& read = h.all[i];
    if (!read.reads_end() || read.may_be_stale) return false;
    const Call* next = h.send_from(read.end_partition, read.end_offset);
    return next != nullptr && (read.move_to(next->completed + 1ns), true);
  });
  add("delay a send past the next append", [](Calls& h, std::size_t i) {
    if (!h.all[i].is_acknowledged()) return false;
    const Call* next =
        h.send_from(h.all[i].records.back().partition, h.all[i].records.back().offset + 1);
    return next != nullptr && (h.all[i].move_to(next->completed + 1ns), true);
  });
  return tampers;
}

std::vector<Tamper<Calls>> harmless_for_logs() {
  std::vector<Tamper<Calls>> tampers;
  const auto add = [&](const char* name, auto apply) {
    tampers.push_back({name, Effect::harmless, apply});
  };

  add("drop an end", [](Calls& h, std::size_t i) { return h.all[i].reads_end() && h.drop(i); });
  add("double an end", [](Calls& h, std::size_t i) { return h.all[i].reads_end() && h.repeat(i); });
  add("begin to read an end earlier", [](Calls& h, std::size_t i) {
    return h.all[i].reads_end() && (h.all[i].invoked = Time{}, true);
  });
  add("delay an acknowledgement", [](Calls& h, std::size_t i) {
    return h.all[i].is_acknowledged() && (h.all[i].completed += 300ms, true);
  });
  add("delay the end of a deposed leader", [](Calls& h, std::size_t i) {
    h.all[i].may_be_stale = h.all[i].reads_end();
    return h.all[i].reads_end() && (h.all[i].move_to(h.all[i].completed + 1s), true);
  });
  add("lose an acknowledgement", [](Calls& h, std::size_t i) {
    if (!h.all[i].is_acknowledged()) return false;
    h.all[i].outcome = Outcome::indefinite;
    for (LogRecord& record : h.all[i].records) record.offset = checkers::no_offset;
    return true;
  });
  add("change a value everywhere", [](Calls& h, std::size_t i) {
    if (!h.all[i].is_acknowledged()) return false;
    const std::int64_t value = h.all[i].records[0].value;
    for (Call& call : h.all) {
      for (LogRecord& record : call.records) record.value += record.value == value ? 100'000 : 0;
    }
    return true;
  });
  return tampers;
}

void tamper_with_logs(std::uint64_t seeds, int times) {
  std::vector<Calls> valid;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed)
    valid.emplace_back(valid_history(harness::kafka_system(), broker_scenario, seed));
  check_tampers(valid, harmful_for_logs(), times);
  check_tampers(valid, harmless_for_logs(), times);
}

TEST_CASE("tampering: a broker's history is invalid after each harmful change, and no other") {
  tamper_with_logs(4, fewer_if_quick(25));
}

}  // namespace
}  // namespace faultline::tampering
