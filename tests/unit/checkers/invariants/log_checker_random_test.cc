// Tests the fast checker against the definitions on arbitrary histories, and against itself on
// realistic histories.
#include <algorithm>
#include <set>

#include "base/random.h"
#include "catch2.h"
#include "checkers/formats/history_jsonl.h"
#include "checkers/log/replacements.h"
#include "naive_log_checker.h"
#include "random_history.h"
#include "some_rules.h"
#include "tier.h"

using namespace faultline;
using namespace faultline::checkers;

namespace {

std::map<std::string, std::uint64_t> counts_of(const Verdict& verdict) {
  std::map<std::string, std::uint64_t> counts;
  for (const AnomalyCount& entry : verdict.counts) counts[entry.anomaly] = entry.count;
  return counts;
}

}  // namespace

TEST_CASE(
    "log checker: agrees with the definitions on random histories, and every anomaly "
    "occurs in them") {
  std::map<std::string, std::uint64_t> histories_with;
  for (std::uint64_t seed = 0; seed < fewer_if_quick(for_this_tier(200000U)); ++seed) {
    RandomStream random = RandomSource(seed).stream("nonsense");
    const LogHistory history = nonsense_history(random);
    LogPromises rules;
    rules.rewinds_on_abort = random.chance({1, 3});
    rules.indefinite_in_order = random.chance({3, 4});
    if (random.chance({1, 3}))
      rules.retention.push_back({.partition = PartitionIndex(0),
                                 .log_start = random.between(std::int64_t{0}, std::int64_t{4})});
    const Verdict verdict = check_log(history, rules);
    const auto expected = NaiveLogChecker(history, rules).counts();
    const auto found = counts_of(verdict);
    for (const auto& [name, count] : expected) ++histories_with[name];
    if (found == expected && verdict.outcome != Verdict::Outcome::unknown) continue;
    INFO("seed " << seed << "\n"
                 << formats::write_history(history)
                 << "expected: " << Catch::Detail::stringify(expected));
    REQUIRE(found == expected);
  }
  for (const std::string_view name :
       {anomaly::inconsistent_offsets, anomaly::duplicate, anomaly::aborted_read,
        anomaly::garbage_read, anomaly::lost_write, anomaly::unseen, anomaly::poll_skip,
        anomaly::nonmonotonic_poll, anomaly::int_poll_skip, anomaly::int_nonmonotonic_poll,
        anomaly::nonmonotonic_send, anomaly::int_nonmonotonic_send, anomaly::int_send_skip,
        anomaly::precommitted_read}) {
    INFO(name);
    CHECK(histories_with[std::string(name)] > fewer_if_quick(for_this_tier(100U)));
  }
}

TEST_CASE("log checker: finds the replaced records of the definition, and counts each as lost") {
  std::uint64_t histories_with = 0;
  for (std::uint64_t seed = 0; seed < 20000; ++seed) {
    RandomStream random = RandomSource(seed).stream("nonsense");
    const LogHistory history = nonsense_history(random);
    const LogPromises promises;
    NaiveLogChecker naive(history, promises);
    naive.counts();

    const LogModel model = build_log_model(history);
    const Replacements replacements(history, model);
    std::set<std::uint32_t> found;
    for (const LogOperation& send : history.operations) {
      for (auto [r, end] = history.sent_range(send); r < end; ++r) {
        if (send.outcome == Outcome::ok && replacements.has_replaced(send, r)) found.insert(r);
      }
    }
    INFO("seed " << seed);
    REQUIRE(found == naive.replaced());
    if (found.empty()) continue;

    ++histories_with;
    const auto is_final = [](const LogOperation& one) -> bool { return one.final_read; };
    if (std::ranges::any_of(history.operations, is_final)) continue;
    for (const auto& lost : check_run_log(history).lost) found.erase(lost.record);
    REQUIRE(found.empty());
  }
  CHECK(histories_with > 100);
}

TEST_CASE(
    "log checker: histories of a correct log are valid, and their round trip through the file "
    "changes nothing") {
  for (std::uint64_t seed = 0; seed < 500; ++seed) {
    INFO("seed " << seed);
    RandomStream random = RandomSource(seed).stream("sound");
    const LogHistory history = sound_history(random);
    const Verdict verdict = check_log(history, LogPromises::idempotent());
    REQUIRE(verdict.outcome == Verdict::Outcome::valid);
    REQUIRE_FALSE(verdict.impact.any());
    REQUIRE(verdict.vacuity.acknowledged == verdict.vacuity.acknowledged_read);
    const auto again = formats::read_history(formats::write_history(history), "again");
    REQUIRE(again.has_value());
    REQUIRE(again->records == history.records);
  }
}

TEST_CASE("log checker: one planted anomaly in a sound history is found under its name") {
  for (const Plant& plant : plants()) {
    std::uint64_t planted = 0;
    for (std::uint64_t seed = 0; seed < 500; ++seed) {
      RandomStream random = RandomSource(seed).stream("planted");
      LogHistory history = sound_history(random);
      if (!plant.apply(history, random)) continue;
      ++planted;
      const Verdict verdict = check_log(history, LogPromises::idempotent());
      INFO(plant.anomaly << " at seed " << seed << "\n" << formats::write_history(history));
      REQUIRE(verdict.outcome == Verdict::Outcome::invalid);
      REQUIRE(verdict.count(plant.anomaly) > 0);
    }
    INFO(plant.anomaly);
    CHECK(planted > 100);
  }
}

TEST_CASE(
    "log checker: renaming values, adding an unrelated partition or removing a failed send changes "
    "no count") {
  for (std::uint64_t seed = 0; seed < 5000; ++seed) {
    INFO("seed " << seed);
    RandomStream random = RandomSource(seed).stream("metamorphic");
    const LogHistory history = nonsense_history(random);
    const auto before = counts_of(check_log(history));

    LogHistory relabelled = history;
    for (LogRecord& record : relabelled.records) record.value = -record.value * 1000003 + 7;
    REQUIRE(counts_of(check_log(relabelled)) == before);

    LogHistory wider = history;
    wider.partitions.push_back("unrelated-0");
    const auto first_record = static_cast<std::uint32_t>(wider.records.size());
    wider.records.push_back(
        {PartitionIndex(static_cast<std::uint32_t>(wider.partitions.size() - 1)), 0, 1});
    LogOperation send;
    send.outcome = Outcome::ok;
    send.process = 99;
    send.invoke_index = wider.event_count++;
    send.completion_index = wider.event_count++;
    send.first_record = first_record;
    send.record_count = 1;
    wider.operations.push_back(send);
    REQUIRE(counts_of(check_log(wider)) == before);

    LogHistory failing = history;
    failing.records.push_back({PartitionIndex(0), no_offset, 1000});
    send.outcome = Outcome::fail;
    send.invoke_index = failing.event_count++;
    send.completion_index = failing.event_count++;
    send.first_record = static_cast<std::uint32_t>(failing.records.size() - 1);
    failing.operations.push_back(send);
    REQUIRE(counts_of(check_log(failing)) == before);
  }
}
