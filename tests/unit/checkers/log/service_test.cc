// Tests outages, latencies and record counts on histories whose results can be computed by hand.
// Times are in milliseconds.
#include <algorithm>

#include "catch2.h"
#include "checkers/log/examined_log.h"
#include "checkers/log/measure_service.h"

namespace faultline::checkers {
namespace {

constexpr std::int32_t the_producer = 0;
constexpr std::int32_t the_consumer = 1;

Time at_ms(int ms) { return Time(ms * 1ms); }

// One partition. A record's value is its offset, unless a test says otherwise. Operations are added
// in the order of their times.
struct Clients {
  void send(int from, int until, std::int64_t value, Outcome outcome = Outcome::ok,
            Acks acks = Acks::all) {
    const OperationId id = recorder.invoke_send(
        the_producer, at_ms(from), std::vector{LogRecord{partition, no_offset, value}});
    recorder.set_acks(id, acks);
    const bool has_offset = outcome == Outcome::ok && acks != Acks::none;
    recorder.complete_send(id, at_ms(until), outcome, std::vector{has_offset ? value : no_offset});
  }
  void position(OperationKind kind, int at, std::int32_t process, std::int64_t offset = no_offset) {
    const OperationId id = recorder.invoke_positioning(kind, process, at_ms(at),
                                                       std::vector{LogRecord{partition, offset}});
    if (kind == OperationKind::subscribe) recorder.set_group(id, "group");
    recorder.complete(id, at_ms(at), Outcome::ok);
  }
  void join(int at, std::int32_t process) {
    const OperationId id = recorder.invoke_listing(OperationKind::rebalance, process, at_ms(at));
    recorder.set_group(id, "group", 1);
    recorder.complete_listing(id, at_ms(at), Outcome::ok, std::vector{LogRecord{partition}});
  }
  /// Records a poll that returns `values` at consecutive offsets from `offset`.
  OperationId poll(int at, std::int32_t process, std::int64_t offset,
                   const std::vector<std::int64_t>& values, bool final = false) {
    std::vector<LogRecord> records;
    for (const std::int64_t value : values) records.push_back({partition, offset++, value});
    const OperationId id = recorder.invoke_poll(process, at_ms(at), final);
    recorder.complete_poll(id, at_ms(at), Outcome::ok, records);
    return id;
  }
  void member_poll(int at, std::int32_t process, const std::vector<std::int64_t>& values) {
    recorder.set_group(poll(at, process, values.front(), values), "group", 1);
  }
  void read_all(const std::vector<std::int64_t>& values) { poll(20'000, 9, 0, values, true); }
  Service service() const { return measure_service(recorder.history(), at_ms(10'000)); }

  HistoryRecorder recorder;
  const PartitionIndex partition = recorder.partition(TopicPartition{"t", 0});
};

TEST_CASE("service: the outages of a slow producer are its latencies, not its pauses") {
  Clients clients;
  clients.position(OperationKind::assign, 0, the_consumer);
  clients.send(0, 3, 0);
  clients.poll(5, the_consumer, 0, {0});
  clients.send(5000, 5007, 1);
  clients.poll(5010, the_consumer, 1, {1});
  clients.poll(9999, the_consumer, 2, {});
  const Service service = clients.service();
  CHECK(service.write_outage == 7ms);
  CHECK(service.read_outage == 10ms);
  CHECK(service.produce_latency == Latency{2, 3ms, 7ms, 7ms});
  CHECK(service.end_to_end_latency == Latency{2, 5ms, 10ms, 10ms});
}

TEST_CASE("service: sends that keep failing are one outage of writes and of reads") {
  Clients clients;
  clients.position(OperationKind::assign, 0, the_consumer);
  clients.send(1000, 2000, 7, Outcome::indefinite);
  clients.send(2100, 3000, 8, Outcome::fail);
  SECTION("up to the next acknowledgement") {
    clients.send(3100, 3200, 0);
    clients.poll(3250, the_consumer, 0, {0});
    CHECK(clients.service().write_outage == 2200ms);
    CHECK(clients.service().read_outage == 2250ms);
  }
  SECTION("or up to the end of the work") {
    clients.send(3100, 15'000, 0);
    clients.poll(15'001, the_consumer, 0, {0});
    CHECK(clients.service().write_outage == 9s);
    CHECK(clients.service().read_outage == 9s);
  }
}

TEST_CASE("service: a send with acks=0 counts as acknowledged only if its record is read") {
  Clients clients;
  for (const int i : {0, 1, 2, 3}) clients.send(i * 1000, i * 1000 + 1, i, Outcome::ok, Acks::none);
  clients.read_all({0, 3});
  CHECK(clients.service().write_outage == 2001ms);
  CHECK(clients.service().produce_latency.samples == 0);
  CHECK_FALSE(clients.service().has_readers);
  CHECK(clients.service().end_to_end_latency.samples == 0);
}

TEST_CASE(
    "service: an isolated leader that acknowledges writes causes only a temporary read outage") {
  Clients clients;
  clients.position(OperationKind::assign, 0, the_consumer);
  for (const int i : {1, 2, 3}) clients.send(i * 1000, i * 1000 + 1, i, Outcome::ok, Acks::leader);
  clients.poll(9999, the_consumer, 0, {});
  CHECK(clients.service().write_outage == 1ms);
  CHECK(clients.service().read_outage == 2001ms);
}

TEST_CASE("service: a dead member's partition is unread until another member reads it") {
  Clients clients;
  clients.position(OperationKind::subscribe, 0, 1);
  clients.position(OperationKind::subscribe, 0, 2);
  clients.send(1, 2, 0);
  clients.join(3000, 1);  // Forming the group takes longer, but is not an outage.
  clients.member_poll(3010, 1, {0});
  clients.send(4000, 4001, 1);
  SECTION("and what it had not committed is delivered again") {
    clients.join(6000, 2);
    clients.member_poll(6100, 2, {0, 1});
    CHECK(clients.service().read_outage == 2100ms);
    CHECK(clients.service().delivered == 2);
    CHECK(clients.service().redelivered == 1);
  }
  SECTION("or skips the record") {
    clients.join(6000, 2);
    clients.position(OperationKind::seek, 6050, 2, 2);
    clients.read_all({0, 1});
    CHECK(clients.service().read_outage == 2050ms);
  }
  SECTION("and a final read does not end that") {
    clients.read_all({0, 1});
    CHECK(clients.service().read_outage == 6s);
  }
}

TEST_CASE("service: a dead consumer without a group causes no outage") {
  Clients clients;
  clients.position(OperationKind::assign, 0, the_consumer);
  clients.poll(100, the_consumer, 0, {});
  clients.send(200, 201, 0);
  clients.read_all({0});
  CHECK(clients.service().read_outage == 0ms);
}

TEST_CASE("service: a second copy counts as a duplicate, and an overtaken record as reordered") {
  Clients clients;
  for (const int i : {0, 1, 2, 3}) clients.send(i, i + 1, i, Outcome::indefinite);
  clients.read_all({0, 1, 0, 3, 2, 0});
  CHECK(clients.service().duplicated == 2);
  CHECK(clients.service().reordered == 1);
}

TEST_CASE("examined: a rule counts the items that it checks, and none if its promise is not set") {
  Clients clients;
  clients.send(0, 1, 0);
  clients.send(1, 2, 1, Outcome::fail);
  clients.send(2, 3, 2);
  const auto count = [&](std::string_view rule, const LogPromises& promises = {}) {
    const std::vector<Examined> sets = examined_in(clients.recorder.history(), promises);
    return std::ranges::find_if(
               sets, [&](const Examined& set) { return std::ranges::count(set.rules, rule) > 0; })
        ->count;
  };
  CHECK(count(anomaly::lost_write) == 2);
  CHECK(count(anomaly::aborted_read) == 1);
  CHECK(count(anomaly::zombie_commit) == 0);
  CHECK(count(anomaly::write_stall) == 0);
  CHECK(count(anomaly::write_stall, {.write_bound = 1s}) == 3);
}

}  // namespace
}  // namespace faultline::checkers
