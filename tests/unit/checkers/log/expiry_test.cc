// Each excuse of the log checker for an expiry, a reset or a late send, beside the nearest history
// that has the same symptom without its cause.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "checkers/history.h"
#include "checkers/log/check_log.h"
#include "checkers/rules.h"

using namespace faultline;
using namespace faultline::checkers;

namespace {

// Records operations of the group "g" on one partition. The record at offset N has the value N + 1.
class TimedHistory {
 public:
  TimedHistory() { recorder_.partition("t-0"); }

  static LogRecord record(std::int64_t offset) { return {PartitionIndex(0), offset, offset + 1}; }
  Time now() const { return now_; }
  void wait(Duration time) { now_ += time; }

  void join(std::int32_t process, std::int32_t generation) {
    subscribe(process, {"t-0"});
    assign(process, generation);
  }
  void subscribe(std::int32_t process, const std::vector<std::string>& partitions) {
    std::vector<LogRecord> all;
    for (const std::string& name : partitions)
      all.push_back({recorder_.partition(name), no_offset});
    finish(recorder_.invoke_positioning(OperationKind::subscribe, process, now_, all), -1);
  }
  void assign(std::int32_t process, std::int32_t generation) {
    const std::vector<LogRecord> all{record(no_offset)};
    const OperationId id = recorder_.invoke_listing(OperationKind::rebalance, process, now_);
    recorder_.set_group(id, "g", generation);
    recorder_.complete_listing(id, now_, Outcome::ok, all);
  }
  /// With `is_empty`, the commit shows only that the member is there.
  void commit(std::int32_t process, std::int32_t generation, std::int64_t offset,
              bool is_empty = false) {
    const std::vector<LogRecord> offsets(is_empty ? 0 : 1, record(offset));
    finish(recorder_.invoke_positioning(OperationKind::commit, process, now_, offsets), generation);
  }
  void fetch(std::int32_t process, std::int64_t offset) {
    const OperationId id = recorder_.invoke_listing(OperationKind::offset_fetch, process, now_);
    recorder_.set_group(id, "g");
    recorder_.complete_listing(id, now_, Outcome::ok, std::vector{record(offset)});
  }
  void send(const LogRecord& sent, Outcome outcome = Outcome::ok, std::int32_t process = 9) {
    const RecordAttributes keyed{.key = 7};
    const OperationId id =
        recorder_.invoke_send(process, now_, std::span(&sent, 1), std::span(&keyed, 1));
    const std::int64_t offset = outcome == Outcome::ok ? sent.offset : no_offset;
    recorder_.complete_send(id, now_, outcome, std::span(&offset, 1));
  }
  void send_pair(const LogRecord& first, const LogRecord& second) {
    const OperationId id = recorder_.invoke_send(9, now_, std::vector{first, second});
    recorder_.complete_send(id, now_, Outcome::ok, std::vector{first.offset, second.offset});
  }
  void process(std::int32_t process, std::int64_t offset) {
    const OperationId id = recorder_.invoke_txn(process, now_, {});
    recorder_.set_group(id, "g");
    recorder_.complete_txn(id, now_, Outcome::ok, {}, std::vector{record(offset)});
    commit(process, -1, offset + 1);
  }
  void poll(std::int32_t process, std::int64_t offset) {
    const OperationId id = recorder_.invoke_poll(process, now_);
    recorder_.set_group(id, "g");
    recorder_.complete_poll(id, now_, Outcome::ok, std::vector{record(offset)});
  }
  /// An operator sets the group's offset.
  void reset(std::int64_t offset, Outcome outcome) {
    const OperationId id =
        recorder_.invoke_positioning(OperationKind::commit, 7, now_, std::vector{record(offset)});
    recorder_.set_group(id, "g");
    recorder_.complete(id, now_, outcome);
  }
  void read_all(const std::vector<LogRecord>& records,
                const std::vector<RecordAttributes>& known = {}) {
    const OperationId id = recorder_.invoke_poll(8, now_, /*final_read=*/true);
    recorder_.set_exact_end(id, PartitionIndex(0), records.back().offset + 1);
    recorder_.complete_poll(id, now_, Outcome::ok, records, {}, known);
  }

  /// Returns the names of the findings in alphabetical order. A failure has a "!".
  std::string found(const LogPromises& promises) const {
    std::vector<std::string> names;
    for (const AnomalyCount& count : check_run_log(recorder_.history(), promises).counts)
      names.push_back(count.anomaly + (count.failure ? "! " : " "));
    std::ranges::sort(names);

    std::string text;
    for (const std::string& name : names) text += name;
    return text;
  }

 private:
  void finish(OperationId id, std::int32_t generation) {
    recorder_.set_group(id, "g", generation);
    recorder_.complete(id, now_, Outcome::ok);
  }

  HistoryRecorder recorder_;
  Time now_ = Time{} + 1s;
};

LogPromises with_expiries() {
  LogPromises promises;
  promises.tolerated.emplace_back(anomaly::lost_by_group);
  promises.tolerated.emplace_back(anomaly::redelivered);
  promises.offsets_retention = 60s;
  promises.producer_expiration = 60s;
  return promises;
}

// Calls `sample` with 400 seeds. It returns whether its history had the cause of an excuse, and
// both answers must be common.
template <class Sample>
void for_excused_and_unexcused(Sample sample) {
  constexpr int seeds = 400;
  int excused = 0;
  for (int seed = 0; seed < seeds; ++seed) {
    INFO("seed " << seed);
    RandomStream random(static_cast<std::uint64_t>(seed));
    excused += sample(random) ? 1 : 0;
  }
  CHECK(excused > seeds / 10);
  CHECK(excused < seeds * 9 / 10);
}

std::int64_t sampled_in(RandomStream& random, std::int64_t low, std::int64_t high) {
  return random.between(low, high);
}

}  // namespace

TEST_CASE("expiry: a fetch may find nothing only after the retention, and never an older offset") {
  const auto found = [](Duration away, std::int64_t offset, const LogPromises& promises) {
    TimedHistory history;
    history.join(1, 1);
    history.commit(1, 1, 3);
    history.commit(1, 1, 5);
    history.wait(away);
    history.join(1, 3);
    history.fetch(1, offset);
    return history.found(promises);
  };

  CHECK(found(60s, no_offset, with_expiries()).empty());
  CHECK(found(59s, no_offset, with_expiries()) == "lost-commit! ");
  CHECK(found(60s, 3, with_expiries()) == "lost-commit! ");
  CHECK(found(60s, no_offset, {}) == "lost-commit! ");
}

TEST_CASE("expiry: a missing offset is excused exactly if a coordinator could have let it expire") {
  for_excused_and_unexcused([](RandomStream& random) {
    LogPromises promises = with_expiries();
    const bool is_classic = random.chance({1, 2});
    if (!is_classic) promises.member_epoch_groups = {"g"};

    // The member is in the group from each join to its last commit in that generation.
    TimedHistory history;
    std::int32_t generation = 1;
    history.join(1, generation);
    history.commit(1, generation, 5);
    const Time committed = history.now();
    bool could_expire = false;
    for (auto steps = random.below(5); steps > 0; --steps) {
      const Duration time = 1s * sampled_in(random, 1, 80);
      history.wait(time);
      if (random.chance({1, 2})) {
        could_expire |= (is_classic ? time : history.now() - committed) >= 60s;
        history.join(1, generation += 2);
      }
      history.commit(1, generation, 0, /*is_empty=*/true);
    }
    history.fetch(1, no_offset);
    history.commit(1, generation, 0, /*is_empty=*/true);
    history.wait(1s);
    history.commit(1, generation, 0, /*is_empty=*/true);

    CHECK(history.found(promises) == (could_expire ? "" : "lost-commit! "));
    return could_expire;
  });
}

TEST_CASE("expiry: a topic that a live member adds keeps its offsets once the member has got it") {
  const auto found = [](const std::vector<std::string>& before, bool is_assigned) {
    TimedHistory history;
    history.join(1, 1);
    history.commit(1, 1, 5);
    history.subscribe(1, before);
    history.subscribe(1, {"t-0", "u-0"});
    if (is_assigned) history.assign(1, 2);
    history.commit(1, 2, 0, /*is_empty=*/true);
    history.wait(61s);
    history.fetch(1, no_offset);
    history.wait(1s);
    history.commit(1, 2, 0, /*is_empty=*/true);
    return history.found(with_expiries());
  };

  CHECK(found({"u-0"}, false).empty());
  CHECK(found({"u-0"}, true) == "lost-commit! ");
  CHECK(found({"t-0"}, false) == "lost-commit! ");
  CHECK(found({}, false) == "lost-commit! ");
}

TEST_CASE("expiry: a pipeline may process a record again only after its offset has expired") {
  const auto found = [](Duration away, bool finds_nothing) {
    TimedHistory history;
    history.send(TimedHistory::record(0));
    history.process(1, 0);
    history.wait(away);
    history.fetch(2, finds_nothing ? no_offset : 1);
    history.process(2, 0);
    LogPromises promises = with_expiries();
    promises.exactly_once_groups = {"g"};
    return history.found(promises);
  };

  CHECK(found(60s, true) == "redelivered ");
  CHECK(found(59s, true) == "lost-commit! processed-twice! ");
  CHECK(found(60s, false) == "processed-twice! ");
}

TEST_CASE("resets: a member may skip only from a deleted position, and only up to where it went") {
  TimedHistory history;
  for (std::int64_t offset = 0; offset < 5; ++offset) history.send(TimedHistory::record(offset));
  history.process(1, 0);
  history.process(1, 4);
  history.read_all({TimedHistory::record(2), TimedHistory::record(3), TimedHistory::record(4)});
  const auto found = [&](std::optional<ResetToEnd> reset) {
    LogPromises promises = with_expiries();
    promises.exactly_once_groups = {"g"};
    promises.retention = {{.partition = PartitionIndex(0), .log_start = 2, .deleted_below = 2}};
    if (reset) promises.resets = {*reset};
    return history.found(promises);
  };
  const std::string violation = "lost-by-group never-processed! poll-skip! ";
  const Time at = history.now() + 1s;

  CHECK(found(ResetToEnd{"g", 1, PartitionIndex(0), 1, 4, at}) == "lost-by-group ");
  CHECK(found(std::nullopt) == violation);
  CHECK(found(ResetToEnd{"g", 1, PartitionIndex(0), 2, 4, at}) == violation);
  CHECK(found(ResetToEnd{"g", 1, PartitionIndex(0), 1, 3, at}) == violation);
  CHECK(found(ResetToEnd{"g", 1, PartitionIndex(0), no_offset, 4, at}) == violation);
}

TEST_CASE("resets: a skip is excused exactly by the member's own reset from a deleted position") {
  for_excused_and_unexcused([](RandomStream& random) {
    constexpr std::int64_t end = 8;
    const std::int64_t position = sampled_in(random, 1, 3);
    const std::int64_t log_start = sampled_in(random, 0, 5);
    const std::int64_t resumed = sampled_in(random, std::max(position, log_start) + 1, end - 1);
    TimedHistory history;
    std::vector<LogRecord> kept;
    for (std::int64_t offset = 0; offset < end; ++offset) {
      history.send(TimedHistory::record(offset));
      if (offset >= log_start) kept.push_back(TimedHistory::record(offset));
    }
    for (std::int64_t offset = 0; offset < end; ++offset) {
      if (offset < position || offset >= resumed) history.process(1, offset);
    }
    history.read_all(kept);

    ResetToEnd reset{"g", 1, PartitionIndex(0), position, resumed, history.now()};
    const std::uint64_t flaw = random.below(8);
    if (flaw == 0) reset.group = "other";
    if (flaw == 1) reset.process = 2;
    if (flaw == 2) --reset.to;
    LogPromises promises = with_expiries();
    promises.exactly_once_groups = {"g"};
    promises.retention = {
        {.partition = PartitionIndex(0), .log_start = log_start, .deleted_below = log_start}};
    promises.resets = {reset};

    const bool is_own_choice = position < log_start && flaw > 2;
    const std::string found = history.found(promises);
    INFO(found);
    CHECK(found.contains('!') == !is_own_choice);
    if (is_own_choice) CHECK(found == "lost-by-group ");
    return is_own_choice;
  });
}

TEST_CASE("expiry: a retry may be appended again only after its producer was idle for the time") {
  const auto found = [](Duration idle, bool writes_meanwhile) {
    TimedHistory history;
    history.send(TimedHistory::record(0), Outcome::indefinite);
    std::vector<LogRecord> log{TimedHistory::record(0)};
    std::vector<RecordAttributes> numbers{{.producer = 1, .sequence = 0, .epoch = 0}};
    history.wait(idle / 2);
    if (writes_meanwhile) {
      history.send(log.emplace_back(TimedHistory::record(1)));
      numbers.push_back({.producer = 1, .sequence = 1, .epoch = 0});
    }
    history.wait(idle / 2);
    log.push_back({PartitionIndex(0), std::ssize(log), log.front().value});
    numbers.push_back({.producer = 1, .sequence = 0, .epoch = 0});
    history.read_all(log, numbers);

    LogPromises promises = with_expiries();
    promises.idempotent_processes = {9};
    return history.found(promises);
  };

  CHECK(found(60s, false) == "duplicate ");
  CHECK(found(58s, false) == "duplicate! sequence-repeated! ");
  CHECK(found(60s, true) == "duplicate! sequence-out-of-order! sequence-repeated! ");
}

TEST_CASE("expiry: a second copy is excused exactly if its own producer was idle just before") {
  for_excused_and_unexcused([](RandomStream& random) {
    TimedHistory history;
    std::vector<LogRecord> log{TimedHistory::record(0)};
    std::vector<RecordAttributes> numbers{{.producer = 9, .sequence = 0, .epoch = 0}};
    history.send(log.front(), Outcome::indefinite);
    Time appended = history.now();
    for (auto sends = random.below(5); sends > 0; --sends) {
      history.wait(1s * sampled_in(random, 1, 70));
      const std::int32_t sender = random.chance({1, 2}) ? 9 : 7;
      history.send(log.emplace_back(TimedHistory::record(std::ssize(log))), Outcome::ok, sender);
      const auto sequence = std::ranges::count(numbers, sender, &RecordAttributes::producer);
      numbers.push_back(
          {.producer = sender, .sequence = static_cast<std::int32_t>(sequence), .epoch = 0});
      if (sender == 9) appended = history.now();
    }
    history.wait(1s * sampled_in(random, 1, 70));
    log.push_back({PartitionIndex(0), std::ssize(log), log.front().value});
    numbers.push_back(RecordAttributes(numbers.front()));
    history.read_all(log, numbers);

    LogPromises promises = with_expiries();
    promises.idempotent_processes = {7, 9};
    const bool is_forgotten = history.now() - appended >= 60s;
    const std::string found = history.found(promises);
    INFO(found);
    CHECK(found.contains('!') == !is_forgotten);
    return is_forgotten;
  });
}

TEST_CASE("expiry: batches of a producer may be out of order only after it was idle for the time") {
  const Duration idle = GENERATE(Duration(59s), Duration(60s));
  const std::vector log{TimedHistory::record(0), TimedHistory::record(1), TimedHistory::record(2)};
  LogPromises promises = with_expiries();
  promises.idempotent_processes = {9};
  promises.indefinite_in_order = false;
  promises.key_order = true;
  TimedHistory history;
  history.send(log[0]);
  history.wait(idle);
  const auto unless_forgotten = [&](const char* names) { return idle >= 60s ? "" : names; };

  SECTION("a send overtakes one that is pending") {
    history.send(log[2], Outcome::indefinite);
    history.send(log[1]);
    history.read_all(log);
    CHECK(history.found(promises) == unless_forgotten("key-reordered! "));
  }
  SECTION("no expiry lets a send overtake one that was acknowledged") {
    history.send(log[2]);
    history.send(log[1]);
    history.read_all(log);
    CHECK(history.found(promises) == "key-reordered! nonmonotonic-send! ");
  }
  SECTION("the batches of one send change places") {
    history.send_pair(log[2], log[1]);
    history.read_all(log);
    CHECK(history.found(promises) == unless_forgotten("int-nonmonotonic-send! "));
  }
  SECTION("an earlier epoch appends") {
    history.send(log[1]);
    history.read_all({log[0], log[1]}, {{.producer = 1, .sequence = 0, .epoch = 1},
                                        {.producer = 1, .sequence = 0, .epoch = 0}});
    CHECK(history.found(promises) == unless_forgotten("zombie-append! "));
  }
}

TEST_CASE("key order: any order is excused in which only timed-out, unfenced sends are overtaken") {
  for_excused_and_unexcused([](RandomStream& random) {
    std::vector<LogRecord> log;
    for (std::int64_t offset = 0; offset < 5; ++offset) log.push_back(TimedHistory::record(offset));
    std::vector<LogRecord> sent = log;
    const std::uint64_t moved = random.below(4);
    std::swap(sent[moved], sent[moved + 1 + random.below(4 - moved)]);

    LogPromises promises;
    promises.key_order = true;
    promises.indefinite_in_order = false;
    const bool is_idempotent = random.chance({1, 4});
    promises.unfenced_processes = {is_idempotent ? 7 : 9};

    TimedHistory history;
    bool is_possible = true;
    for (auto one = sent.begin(); one != sent.end(); ++one) {
      const bool times_out = random.chance({2, 3});
      history.send(*one, times_out ? Outcome::indefinite : Outcome::ok);
      const bool is_overtaken = std::any_of(
          one, sent.end(), [&](const LogRecord& later) { return later.offset < one->offset; });
      if (is_overtaken && (is_idempotent || !times_out)) is_possible = false;
    }
    history.read_all(log);

    CHECK(history.found(promises).contains("key-reordered!") == !is_possible);
    return is_possible;
  });
}

TEST_CASE("key order: only a send without idempotence that has timed out may land late") {
  // The three values are sent in the order 1, 2, 3, and the second send times out.
  const auto found = [](const std::vector<std::int64_t>& order, bool is_idempotent) {
    std::vector<LogRecord> log;
    log.reserve(order.size());
    for (const std::int64_t value : order)
      log.push_back({PartitionIndex(0), std::ssize(log), value});
    TimedHistory history;
    for (const std::int64_t value : {1, 2, 3})
      history.send(*std::ranges::find(log, value, &LogRecord::value),
                   value == 2 ? Outcome::indefinite : Outcome::ok);
    history.read_all(log);

    LogPromises promises;
    promises.key_order = true;
    promises.indefinite_in_order = false;
    if (!is_idempotent) promises.unfenced_processes = {9};
    return history.found(promises);
  };

  CHECK(found({1, 3, 2}, false).empty());
  CHECK(found({1, 3, 2}, true) == "key-reordered! ");
  CHECK(found({2, 1, 3}, false) == "key-reordered! ");
  CHECK(found({3, 1, 2}, false) == "key-reordered! nonmonotonic-send! ");
}

TEST_CASE("operator: a reset excuses exactly the records that it has moved over") {
  constexpr std::int64_t end = 6;
  for_excused_and_unexcused([](RandomStream& random) {
    const bool is_pipeline = random.chance({1, 2});
    LogPromises promises;
    promises.has_all_commits = true;
    (is_pipeline ? promises.exactly_once_groups : promises.at_least_once_groups) = {"g"};
    if (!is_pipeline) promises.at_most_once_groups = {"g"};

    TimedHistory history;
    std::vector<LogRecord> log;
    for (std::int64_t i = 0; i < end; ++i) history.send(log.emplace_back(TimedHistory::record(i)));
    const auto consume = [&](std::int32_t member, std::int64_t from, std::int64_t to) {
      history.join(member, member);
      for (std::int64_t i = from; i < to; ++i) {
        if (is_pipeline) history.process(member, i);
        if (!is_pipeline) history.poll(member, i);
      }
    };

    // The first member may commit one record more than it has got.
    const std::int64_t got = sampled_in(random, 1, end - 2);
    const std::int64_t committed = got + (random.chance({1, 4}) ? 1 : 0);
    consume(1, 0, got);
    history.commit(1, 1, committed);
    const std::int64_t reset = sampled_in(random, 0, end - 1);
    const bool is_refused = random.chance({1, 4});
    history.reset(reset, is_refused ? Outcome::fail : Outcome::ok);
    const std::int64_t start = random.chance({1, 2}) ? reset : sampled_in(random, 0, end - 1);
    consume(2, start, end);
    history.commit(2, 2, end);
    history.read_all(log);

    const bool skips_wrongly = start > got && (is_refused || committed > got || start > reset);
    const bool repeats_wrongly = start < got && (is_refused || start < reset);
    const std::string found = history.found(promises);
    INFO(found);
    CHECK(found.contains(is_pipeline ? "never-processed" : "lost-by-group") == skips_wrongly);
    CHECK(found.contains(is_pipeline ? "processed-twice" : "redelivered") == repeats_wrongly);
    return !skips_wrongly && !repeats_wrongly;
  });
}

TEST_CASE("operator: a reset backward ends the excuse of an earlier one") {
  constexpr std::int64_t end = 6;
  for_excused_and_unexcused([](RandomStream& random) {
    const bool is_pipeline = random.chance({1, 2});
    LogPromises promises;
    promises.has_all_commits = true;
    (is_pipeline ? promises.exactly_once_groups : promises.at_least_once_groups) = {"g"};

    TimedHistory history;
    std::vector<LogRecord> log;
    for (std::int64_t i = 0; i < end; ++i) history.send(log.emplace_back(TimedHistory::record(i)));
    const auto consume = [&](std::int32_t member, std::int64_t from, std::int64_t to) {
      history.join(member, member);
      for (std::int64_t i = from; i < to; ++i) {
        if (is_pipeline) history.process(member, i);
        if (!is_pipeline) history.poll(member, i);
      }
      history.commit(member, member, to);
    };

    consume(1, 0, 1);
    const std::int64_t forward = sampled_in(random, 2, end - 1);
    const std::int64_t back = sampled_in(random, 1, forward - 1);
    const bool is_definite = random.chance({3, 4});
    const bool is_repeated = random.chance({1, 4});
    history.reset(forward, Outcome::ok);
    history.reset(back, is_definite ? Outcome::ok : Outcome::indefinite);
    if (is_repeated) history.reset(forward, Outcome::ok);

    const std::int64_t start = sampled_in(random, back, forward);
    consume(2, start, end);
    history.read_all(log);

    const bool skips_wrongly = start > back && is_definite && !is_repeated;
    const std::string found = history.found(promises);
    INFO(found);
    CHECK(found.contains(is_pipeline ? "never-processed" : "lost-by-group") == skips_wrongly);
    return !skips_wrongly;
  });
}
