// Tests each rule on the smallest history that violates it, and on the closest valid history.

#include "some_rules.h"

#include "catch2.h"

using namespace faultline;
using namespace faultline::checkers;

namespace {

// Records sequential operations on partitions t-0 and t-1. Each event takes one millisecond.
struct Trace {
  checkers::HistoryRecorder recorder;
  Time now{};

  Trace() {
    recorder.partition("t-0");
    recorder.partition("t-1");
  }
  static LogRecord at(std::int64_t offset, std::int64_t value, std::uint32_t on = 0) {
    return {checkers::PartitionIndex(on), offset, value};
  }
  Time tick() { return now += 1ms; }
  OperationId send(std::int32_t process, const LogRecord& record, Outcome outcome = Outcome::ok,
                   RecordAttributes known = {}) {
    const OperationId id =
        recorder.invoke_send(process, tick(), std::span(&record, 1), std::span(&known, 1));
    recorder.complete_send(id, tick(), outcome, std::span(&record.offset, 1));
    return id;
  }
  OperationId poll(std::int32_t process, const std::vector<LogRecord>& records,
                   std::int64_t end = no_offset, const std::vector<RecordAttributes>& known = {}) {
    const OperationId id = recorder.invoke_poll(process, tick(), end != no_offset);
    if (end != no_offset) recorder.set_exact_end(id, checkers::PartitionIndex(0), end);
    recorder.complete_poll(id, tick(), Outcome::ok, records, {}, known);
    return id;
  }
  OperationId txn(std::int32_t process, const std::vector<LogRecord>& sent,
                  const std::vector<LogRecord>& polled, Outcome outcome = Outcome::ok) {
    const OperationId id = recorder.invoke_txn(process, tick(), sent);
    recorder.set_group(id, "g");
    std::vector<std::int64_t> offsets;
    for (const LogRecord& record : sent) offsets.push_back(record.offset);
    recorder.complete_txn(id, tick(), outcome, offsets, polled);
    return id;
  }
  void subscribe(std::int32_t process) {
    const std::vector<LogRecord> wanted{at(no_offset, 0)};
    const OperationId id =
        recorder.invoke_positioning(OperationKind::subscribe, process, tick(), wanted);
    recorder.set_group(id, "g");
    recorder.complete(id, tick(), Outcome::ok);
  }
  void rebalance(std::int32_t process, std::int32_t generation,
                 const std::vector<LogRecord>& owned) {
    const OperationId id = recorder.invoke_listing(OperationKind::rebalance, process, tick());
    recorder.set_group(id, "g", generation);
    recorder.complete_listing(id, tick(), Outcome::ok, owned);
  }
  void commit(std::int32_t process, std::int32_t generation, std::int64_t offset,
              Outcome outcome = Outcome::ok) {
    const std::vector<LogRecord> position{at(offset, 0)};
    const OperationId id =
        recorder.invoke_positioning(OperationKind::commit, process, tick(), position);
    recorder.set_group(id, "g", generation);
    recorder.complete(id, tick(), outcome);
  }
  void fetch(std::int32_t process, std::int64_t offset) {
    const OperationId id = recorder.invoke_listing(OperationKind::offset_fetch, process, tick());
    recorder.set_group(id, "g");
    recorder.complete_listing(id, tick(), Outcome::ok, std::vector<LogRecord>{at(offset, 0)});
  }
  checkers::Verdict check(const LogPromises& promises = {}) const {
    return check_log_rules(recorder.history(), promises);
  }
};

void has_only(const Trace& trace, std::string_view name, const LogPromises& promises = {}) {
  const checkers::Verdict verdict = trace.check(promises);
  INFO((verdict.findings.empty()
            ? std::string("nothing")
            : verdict.findings[0].anomaly + ": " + to_text(verdict.findings[0].sentence)));
  CHECK(verdict.outcome == checkers::Verdict::Outcome::invalid);
  REQUIRE(verdict.counts.size() == 1);
  CHECK(verdict.counts[0].anomaly == name);
  CHECK_FALSE(verdict.findings[0].sentence.empty());
}

void is_valid(const Trace& trace, const LogPromises& promises = {}) {
  const checkers::Verdict verdict = trace.check(promises);
  INFO((verdict.findings.empty()
            ? std::string()
            : verdict.findings[0].anomaly + ": " + to_text(verdict.findings[0].sentence)));
  CHECK(verdict.outcome == checkers::Verdict::Outcome::valid);
  CHECK(verdict.counts.empty());
}

RecordAttributes keyed(std::int64_t key, bool tombstone = false) {
  return {.key = key, .tombstone = tombstone};
}
RecordAttributes numbered(std::int16_t epoch, std::int32_t sequence) {
  return {.producer = 1, .sequence = sequence, .epoch = epoch};
}

}  // namespace

TEST_CASE(
    "log rules: key-reordered: a producer's records with the same key are stored out of order") {
  LogPromises promises;
  promises.key_order = true;
  Trace trace;
  trace.send(1, Trace::at(1, 10), Outcome::ok, keyed(7));
  trace.send(1, Trace::at(0, 11), Outcome::ok, keyed(7));
  has_only(trace, anomaly::key_reordered, promises);
  Trace other_key;
  other_key.send(1, Trace::at(1, 10), Outcome::ok, keyed(7));
  other_key.send(1, Trace::at(0, 11), Outcome::ok, keyed(8));
  is_valid(other_key, promises);
}

TEST_CASE(
    "log rules: stale-read: a polling consumer does not receive an acknowledged record within the "
    "bound") {
  LogPromises promises;
  promises.recency_bound = 4ms;
  Trace trace;
  trace.send(1, Trace::at(0, 10));
  trace.poll(2, {Trace::at(0, 10)});
  trace.send(1, Trace::at(1, 11));
  trace.poll(2, {});
  trace.poll(2, {});
  is_valid(trace, promises);
  trace.poll(2, {});
  has_only(trace, anomaly::stale_read, promises);
}

TEST_CASE(
    "log rules: write-stall: a partition accepts no write within the bound, although clients are "
    "sending") {
  LogPromises promises;
  promises.write_bound = 3ms;
  Trace trace;
  trace.send(1, Trace::at(0, 10));
  trace.poll(2, {Trace::at(0, 10)});
  trace.poll(2, {});
  trace.send(1, Trace::at(no_offset, 11), Outcome::fail);
  trace.send(1, Trace::at(1, 12));
  is_valid(trace, promises);  // There was no earlier send, and 3 ms is within the bound.
  trace.send(1, Trace::at(no_offset, 13), Outcome::fail);
  trace.send(1, Trace::at(0, 14, 1));
  is_valid(trace, promises);
  trace.send(1, Trace::at(no_offset, 15), Outcome::fail);
  has_only(trace, anomaly::write_stall, promises);
  trace.send(1, Trace::at(2, 16));
  has_only(trace, anomaly::write_stall, promises);  // The stall is reported only once.
}

TEST_CASE(
    "log rules: write-stall: with overlapping sends, the time counts from the last "
    "acknowledgement") {
  LogPromises promises;
  promises.write_bound = 3ms;
  Trace trace;
  std::vector<std::pair<OperationId, LogRecord>> sent;
  for (std::int64_t value = 0; value < 3; ++value) {
    const LogRecord record = Trace::at(value, 10 + value);
    sent.emplace_back(trace.recorder.invoke_send(static_cast<std::int32_t>(value), trace.tick(),
                                                 std::span(&record, 1)),
                      record);
  }
  for (const auto& [id, record] : sent)
    trace.recorder.complete_send(id, trace.tick(), Outcome::ok, std::span(&record.offset, 1));
  is_valid(trace, promises);
  promises.write_bound = 2ms;
  has_only(trace, anomaly::write_stall, promises);
}

TEST_CASE(
    "log rules: slow-produce: more than 1 of 100 sends is slower than the bound, or was never "
    "acknowledged") {
  LogPromises promises;
  promises.produce_p99 = 1ms;
  for (const Outcome slow_outcome : {Outcome::ok, Outcome::indefinite}) {
    Trace trace;
    const auto send_slowly = [&](std::int64_t offset) {
      const LogRecord record = Trace::at(offset, offset);
      const OperationId id = trace.recorder.invoke_send(1, trace.tick(), std::span(&record, 1));
      trace.now += 10ms;
      trace.recorder.complete_send(id, trace.tick(), slow_outcome,
                                   slow_outcome == Outcome::ok ? std::span(&record.offset, 1)
                                                               : std::span<const std::int64_t>());
    };
    for (std::int64_t i = 0; i < 99; ++i) trace.send(1, Trace::at(i, i));
    send_slowly(99);
    is_valid(trace, promises);
    send_slowly(100);
    has_only(trace, anomaly::slow_produce, promises);
  }
}

TEST_CASE(
    "log rules: split-ownership: two owners of a partition conflict only within the same "
    "generation") {
  Trace trace;
  trace.rebalance(1, 3, {Trace::at(no_offset, 0)});
  trace.rebalance(2, 4, {Trace::at(no_offset, 0)});
  is_valid(trace);
  trace.rebalance(3, 4, {Trace::at(no_offset, 0)});
  has_only(trace, anomaly::split_ownership);
}

TEST_CASE(
    "log rules: unowned-partition: every partition has an owner within the bound after the last "
    "change") {
  LogPromises promises;
  promises.ownership_bound = 3ms;
  Trace trace;
  trace.subscribe(1);
  trace.rebalance(1, 1, {Trace::at(no_offset, 0)});
  trace.send(2, Trace::at(0, 10));
  is_valid(trace, promises);
  trace.rebalance(1, 2, {});
  // This change is not in a checked window yet. Ownership is checked only after the bound has
  // passed.
  is_valid(trace, promises);
  Trace unowned;
  unowned.subscribe(1);
  unowned.rebalance(1, 1, {});
  unowned.send(2, Trace::at(0, 10));
  has_only(unowned, anomaly::unowned_partition, promises);
}

TEST_CASE("log rules: unowned-partition: generation 1 is newer than generation INT32_MAX") {
  LogPromises promises;
  promises.ownership_bound = 5ms;
  Trace trace;
  trace.subscribe(1);
  trace.rebalance(1, INT32_MAX, {Trace::at(no_offset, 0)});
  trace.rebalance(1, 1, {Trace::at(no_offset, 0)});
  trace.send(2, Trace::at(0, 10));
  trace.send(2, Trace::at(1, 11));
  is_valid(trace, promises);
}

TEST_CASE("log rules: commit-went-back, zombie-commit and lost-commit") {
  Trace back;
  back.commit(1, 1, 5);
  back.commit(1, 2, 4);
  is_valid(back);
  back.commit(1, 1, 4);
  has_only(back, anomaly::commit_went_back);

  Trace zombie;
  zombie.rebalance(1, 1, {});
  zombie.commit(1, 1, 4);
  zombie.rebalance(2, 2, {});
  zombie.commit(1, 1, 5, Outcome::fail);
  is_valid(zombie);
  zombie.commit(1, 1, 5);
  has_only(zombie, anomaly::zombie_commit);

  Trace lost;
  lost.commit(1, 1, 4);
  lost.commit(1, 1, 5);
  lost.fetch(2, 5);
  is_valid(lost);
  lost.fetch(2, 4);
  has_only(lost, anomaly::lost_commit);

  Trace late;  // the first of two commits of one offset may take effect after all others
  late.commit(3, 1, 4, Outcome::indefinite);
  late.commit(1, 1, 4);
  late.commit(1, 1, 5);
  late.fetch(2, 4);
  is_valid(late);
}

TEST_CASE("log rules: processed-twice and never-processed") {
  LogPromises promises;
  promises.exactly_once_groups = {"g"};
  Trace trace;
  trace.send(1, Trace::at(0, 10));
  trace.send(1, Trace::at(1, 11));
  trace.send(1, Trace::at(2, 12));
  trace.txn(2, {}, {Trace::at(0, 10)});
  trace.txn(3, {}, {Trace::at(1, 11)}, Outcome::fail);
  trace.txn(3, {}, {Trace::at(1, 11)});
  is_valid(trace, promises);
  Trace twice = trace;
  twice.txn(3, {}, {Trace::at(1, 11)});
  has_only(twice, anomaly::processed_twice, promises);

  Trace left_out;
  left_out.send(1, Trace::at(0, 10));
  left_out.send(1, Trace::at(1, 11));
  left_out.send(1, Trace::at(2, 12));
  left_out.txn(2, {}, {Trace::at(0, 10)});
  is_valid(left_out, promises);
  left_out.txn(2, {}, {Trace::at(2, 12)});
  has_only(left_out, anomaly::never_processed, promises);
}

TEST_CASE("log rules: readers show whether an indefinite transaction has processed its records") {
  LogPromises promises;
  promises.exactly_once_groups = {"g"};
  Trace trace;
  for (std::int64_t i = 0; i < 3; ++i) trace.send(1, Trace::at(i, 10 + i, 1));
  trace.txn(2, {}, {Trace::at(0, 10, 1)});
  trace.txn(2, {Trace::at(0, 20)}, {Trace::at(1, 11, 1)}, Outcome::indefinite);

  Trace again = trace;
  again.txn(3, {}, {Trace::at(1, 11, 1)});
  is_valid(again, promises);
  again.poll(4, {Trace::at(0, 20)});
  has_only(again, anomaly::processed_twice, promises);

  trace.txn(3, {}, {Trace::at(2, 12, 1)});
  is_valid(trace, promises);
  trace.recorder.set_read_committed(trace.poll(4, {}, 2));
  has_only(trace, anomaly::never_processed, promises);
}

TEST_CASE(
    "log rules: with member epochs, a member may commit a partition until it is assigned to "
    "another member") {
  LogPromises promises;
  promises.member_epoch_groups = {"g"};
  promises.ownership_bound = 5ms;
  Trace trace;
  trace.subscribe(1);
  trace.rebalance(1, 1, {Trace::at(no_offset, 0)});
  trace.rebalance(2, 2, {Trace::at(no_offset, 0, 1)});
  trace.commit(1, 1, 4);
  is_valid(trace, promises);
  trace.rebalance(2, 3, {Trace::at(no_offset, 0)});
  trace.commit(1, 1, 5);
  has_only(trace, anomaly::zombie_commit, promises);
}

TEST_CASE(
    "log rules: a producer's sequence appears once, in order, without a gap, and never after a "
    "newer epoch") {
  const std::vector<LogRecord> two{Trace::at(0, 10), Trace::at(1, 11)};
  const auto check = [&](RecordAttributes first, RecordAttributes second, std::string_view name,
                         std::int64_t second_offset = 1) {
    Trace trace;
    std::vector<LogRecord> records = two;
    records[1].offset = second_offset;
    trace.poll(2, records, no_offset, {first, second});
    if (name.empty()) {
      is_valid(trace);
    } else {
      has_only(trace, name);
    }
  };
  check(numbered(0, 3), numbered(0, 4), "");
  check(numbered(0, 3), numbered(0, 3), anomaly::sequence_repeated);
  check(numbered(0, 3), numbered(0, 2), anomaly::sequence_out_of_order);
  check(numbered(0, 3), numbered(0, 5), anomaly::sequence_gap);
  check(numbered(0, 3), numbered(0, 5), "", 2);
  check(numbered(0, 2147483647), numbered(0, 0), "");
  check(numbered(1, 0), numbered(0, 4), anomaly::zombie_append);
  check(numbered(0, 4), numbered(1, 0), "");
  // An acknowledged record that was never polled may have been deleted. The history does not show
  // its producer.
  Trace deleted;
  deleted.send(1, Trace::at(1, 11));
  deleted.poll(2, {Trace::at(0, 10)}, no_offset, {numbered(0, 3)});
  deleted.poll(2, {Trace::at(2, 12)}, no_offset, {numbered(0, 5)});
  is_valid(deleted);
}

TEST_CASE(
    "log rules: torn-transaction: one record of an indefinite transaction was read, and another is "
    "missing at the end") {
  Trace trace;
  trace.txn(1, {Trace::at(no_offset, 10), Trace::at(no_offset, 11, 1)}, {}, Outcome::indefinite);
  trace.poll(2, {Trace::at(0, 11, 1)});
  is_valid(trace);
  Trace whole = trace;
  whole.poll(2, {Trace::at(0, 10)}, 1);
  is_valid(whole);
  trace.poll(2, {}, 0);
  has_only(trace, anomaly::torn_transaction);
}

TEST_CASE(
    "log rules: read-beyond-lso: a committed read goes past a transaction that is still open") {
  for (const bool open : {false, true}) {
    Trace trace;
    const std::vector<LogRecord> sent{Trace::at(0, 10)};
    const OperationId txn = trace.recorder.invoke_txn(1, trace.tick(), sent);
    trace.send(2, Trace::at(1, 11));
    if (!open) trace.recorder.set_decided(txn);
    trace.recorder.set_read_committed(trace.poll(3, {Trace::at(1, 11)}));
    if (open) trace.recorder.set_decided(txn);
    trace.recorder.complete_txn(txn, trace.tick(), Outcome::ok, std::vector<std::int64_t>{0}, {});
    if (open) {
      has_only(trace, anomaly::read_beyond_lso);
    } else {
      is_valid(trace);
    }
  }
}

TEST_CASE("log rules: deleted-early: records may be deleted only by age, by size or on request") {
  Trace trace;
  trace.send(1, Trace::at(0, 10), Outcome::ok, {.bytes = 10});
  trace.send(1, Trace::at(1, 11), Outcome::ok, {.bytes = 10});
  trace.poll(2, {Trace::at(1, 11)}, 2);
  LogPromises promises;
  promises.retention = {{.log_start = 1}};
  has_only(trace, anomaly::deleted_early, promises);
  RetentionPolicy& policy = promises.retention[0];
  policy.retention = 4ms;
  has_only(trace, anomaly::deleted_early, promises);
  policy.retention = 3ms;
  is_valid(trace, promises);
  policy.retention.reset();
  policy.retention_bytes = 11;
  has_only(trace, anomaly::deleted_early, promises);
  policy.retention_bytes = 10;
  is_valid(trace, promises);
  policy.retention_bytes.reset();
  policy.deleted_below = 1;
  is_valid(trace, promises);
}

TEST_CASE(
    "log rules: compaction keeps each key's last record, and keeps tombstones for their retention "
    "time") {
  LogPromises promises;
  promises.retention = {{.compact = true}};
  const auto trace = [](bool tombstone, const std::vector<LogRecord>& left) {
    Trace result;
    result.send(1, Trace::at(0, 10), Outcome::ok, keyed(7));
    result.send(1, Trace::at(1, 11), Outcome::ok, keyed(7, tombstone));
    result.poll(2, left, 2);
    return result;
  };
  is_valid(trace(false, {Trace::at(1, 11)}), promises);
  has_only(trace(false, {Trace::at(0, 10)}), anomaly::key_lost, promises);
  is_valid(trace(true, {}), promises);
  has_only(trace(true, {Trace::at(0, 10)}), anomaly::key_resurrected, promises);
  promises.retention[0].delete_retention = 1ms;
  has_only(trace(true, {}), anomaly::tombstone_lost, promises);
  promises.retention[0].min_compaction_lag = 3ms;
  has_only(trace(false, {Trace::at(1, 11)}), anomaly::compacted_early, promises);
}

TEST_CASE(
    "log rules: G1c is a failure with read dependencies, while cycles with write dependencies are "
    "only reported") {
  Trace trace;
  const OperationId first =
      trace.recorder.invoke_txn(1, trace.tick(), std::vector<LogRecord>{Trace::at(0, 10)});
  trace.txn(2, {Trace::at(0, 20, 1)}, {Trace::at(0, 10)});
  Trace one_way = trace;
  one_way.recorder.complete_txn(first, trace.tick(), Outcome::ok, std::vector<std::int64_t>{0}, {});
  LogPromises promises;
  promises.dependencies = Dependencies::reads;
  is_valid(one_way, promises);
  trace.recorder.complete_txn(first, trace.tick(), Outcome::ok, std::vector<std::int64_t>{0},
                              std::vector<LogRecord>{Trace::at(0, 20, 1)});
  has_only(trace, "G1c", promises);
  CHECK(to_text(trace.check(promises).findings[0].sentence) ==
        "op 0 sent value 10 to t-0, which op 1 read; op 1 sent value 20 to t-1, which op 0 read: a "
        "cycle");
  promises.dependencies = Dependencies::writes;
  promises.tolerated = cycles_normal_with_writes();
  const checkers::Verdict told = trace.check(promises);
  CHECK(told.outcome == checkers::Verdict::Outcome::valid);
  CHECK(told.count("G1c") == 1);
}
