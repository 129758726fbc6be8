// Each row of the table of causes has a history that it explains, and a near miss that it must not.
#include "app/explain/causes.h"

#include "app/model/server_kind.h"
#include "catch2.h"

namespace faultline::harness {
namespace {

struct RowTest {
  std::string_view row;
  /// In the form of steps_in(). The baseline's history follows a slash, unless it is the usual one.
  std::string_view history;
  std::string_view near_miss;
};

constexpr std::string_view usual_baseline = "received written committed";

constexpr RowTest row_tests[] = {
    {"transient-output", "declared received written+publish committed restarted",
     "declared received restarted written+publish committed"},
    {"publish-without-confirm", "received written+publish+one_way committed",
     "received written+publish committed"},
    {"transient-publish", "received written+transient committed restarted",
     "received written+transient committed restarted+of_input"},
    {"fewer-writes", "received written+partial committed", "received written committed"},
    {"key-reused", "received written+deduplicated committed",
     "received written+deduplicated written committed"},
    {"unreplicated", "received written+unreplicated committed",
     "received failed+unreplicated committed"},
    {"library-lost-write", "violated+of_record received written", "violated received written"},
    {"accepted", "received written committed", "received staged committed"},
    {"library-failed-write", "violated received failed", "violated received committed"},
    {"publish-not-sent", "received failed+publish+one_way committed",
     "received failed+publish committed"},
    {"offset-reused", "skipped+other_value committed ended", "skipped+other_value skipped"},
    {"no-offset", "skipped", "skipped ~received ended"},
    {"deleted-unread", "committed+blind", "received committed"},
    {"outage-after-commit", "received committed+offset outage / received committed written",
     "received committed+offset outage"},
    {"noted-early", "received marked+of_input ended / received marked+of_input written",
     "received marked+of_input ended dropped+from_end / received marked+of_input written"},
    {"commit-outside", "received committed+offset / written+transactional committed",
     "received committed+offset+transactional / written+transactional committed"},
    {"abort", "received staged aborted", "received staged aborted received ended"},
    {"outbox-mark", "received+request stored read_back marked ended / stored read_back written",
     "received+request stored read_back marked ended ~read_back / stored read_back written"},
    {"outbox-unread", "received+request stored committed / stored read_back written",
     "received+request stored committed / stored written"},
    {"outbox-unsent", "received+request stored read_back ended / stored read_back written",
     "received+request stored ended / stored read_back written"},
    {"dual-write", "received+request stored ended", "received stored ended"},
    {"confirmed-request", "received+request committed ended", "received+request ended"},
    {"bad-record", "bad_record received committed", "bad_record received committed ended"},
    {"timer-between-attempts",
     "received failed+buffered committed failed / received written committed+on_timer",
     "received failed+buffered committed / received written committed+on_timer"},
    {"commit-between-attempts", "received failed+buffered committed failed ended",
     "received failed+buffered failed committed ended"},
    {"early-in-outage",
     "received outage committed+offset ended / received written committed+sometimes_early",
     "received outage committed+offset ended"},
    {"failure-committed", "received failed committed", "received failed ended ~committed"},
    {"outage-then-exit", "received outage committed ended+finished",
     "received outage committed ended+cut_short"},
    {"commit-on-close", "received committed+closing ended", "received committed+closing ~ended"},
    {"commit-on-revoke", "received committed+at_rebalance ended",
     "received committed+at_rebalance failed ended"},
    {"commit-past-work", "received committed+overtaken ended",
     "received failed committed+overtaken ended"},
    {"commit-of-held", "received committed ended / received committed+held written",
     "received committed ended / received committed written"},
    {"commit-on-timer", "received committed ended / received written committed+on_timer",
     "received committed / received written committed+on_timer"},
    {"commit-before-send", "received committed ended / received committed written+buffered",
     "received committed ended / received written+buffered committed"},
    {"commit-during-send",
     "received committed ended / received written+buffered+unawaited committed",
     "received committed ended / received written+buffered committed"},
    {"ack-without-confirm", "received committed / received written+publish+one_way committed",
     "received committed / received written+publish committed"},
    {"ack-before-confirm", "received committed / received written+publish+unawaited committed",
     "received ended / received written+publish+unawaited committed"},
    {"timer-in-outage",
     "received outage committed+offset ended / received written+call committed+on_timer",
     "received outage committed+offset ended / received written+call committed"},
    {"outage-then-end", "received outage committed+offset ended+cut_short",
     "received outage committed+offset ended+cut_short / received committed written"},
    {"early-commit", "received committed+offset ended", "received ended ~committed+offset"},
    {"early-ack", "received committed / received committed written", "received committed"},
    {"ack-during-write", "received committed / received written+unawaited committed",
     "received committed ~received / received written+unawaited committed"},
    {"no-response-committed", "received failed+unawaited committed",
     "received failed+unawaited ended ~received committed"},
    {"cumulative-ack", "received committed+cumulative ended", "received committed+cumulative"},
    {"failure-not-repeated", "received committed+offset failed",
     "received committed+offset failed ended+cut_short"},
    {"early-mark", "received stored+call ended ~received committed",
     "received stored+call ended ~received outage committed"},
    {"outage", "received outage committed", "received committed outage"},
    {"bad-record-later", "bad_record received committed / received committed+offset",
     "received committed / received committed+offset"},
    {"unwritten-at-rebalance", "received committed+at_rebalance", "received committed"},
    {"skipped-after-restart", "received ended ~received committed", "received received committed"},
    {"committed", "received committed", "received committed received"},
    {"transient-queue", "declared+of_input restarted+of_input dropped",
     "declared+of_input restarted dropped"},
    {"exclusive-queue", "declared+of_input+exclusive disconnected dropped",
     "declared+of_input disconnected dropped"},
    {"transient-message", "restarted+of_input dropped+transient", "dropped+transient"},
    {"bad-record-attempts", "bad_record received dropped+at_limit+locked",
     "bad_record received dropped+locked"},
    {"attempts-used-up", "received received dropped+at_limit+locked", "received dropped+locked"},
    {"delivery-limit", "received received dropped+at_limit", "received received dropped"},
    {"dropped", "received dropped", "dropped"},
    {"sent-while-away", "dropped+forgotten", "received dropped+forgotten"},
    {"from-end", "dropped+from_end", "received dropped+from_end"},
    {"forgotten-ended", "received+forgotten ended", "received ended"},
    {"forgotten-unseen", "received+forgotten+unseen", "received+unseen"},
    {"forgotten-failed", "received+forgotten failed", "received+forgotten ~failed"},
    {"forgotten-outage", "received+forgotten outage", "outage received+forgotten"},
    {"position-failed", "received+by_position failed", "received+by_position failed ended"},
    {"position-outage", "received+by_position outage", "received+by_position outage ended"},
    {"job-failed", "received+by_script failed", "received+by_script failed received+by_script"},
    {"producer-ended", "failed+buffered+unawaited ended+cut_short",
     "received failed+buffered+unawaited ended+cut_short"},
    {"write-not-repeated", "failed", "failed ended+cut_short"},
    {"bad-record-unacknowledged", "bad_record received", "received"},

    {"input-twice", "repeated received written+first_copy written+second_copy",
     "received written+first_copy written+second_copy"},
    {"library-duplicate", "violated written+first_copy written+second_copy",
     "violated written+call+first_copy written+call+second_copy"},
    {"send-retried", "received failed+unseen+first_copy written+second_copy",
     "received failed+unseen+first_copy received written+second_copy"},
    {"call-retried", "received failed+call+unseen+first_copy written+call+second_copy",
     "received written+call+first_copy written+call+second_copy"},
    {"sent-back", "received written+first_copy returned+requeued received written+second_copy",
     "received written+first_copy returned received written+second_copy"},
    {"ack-not-kept", "received written+first_copy committed received written+second_copy",
     "received written+first_copy received written+second_copy committed"},
    {"ended-before-ack", "received written+first_copy ended ~received written+second_copy",
     "received ended ~received written+first_copy received written+second_copy"},
    {"lock-lost", "received written+first_copy returned+locked received written+second_copy",
     "received written+first_copy returned+locked+requeued received written+second_copy"},
    {"channel-lost", "received written+first_copy returned received written+second_copy",
     "received written+first_copy received written+second_copy returned"},
    {"ack-late", "received written+first_copy received written+second_copy",
     "received written+first_copy written+second_copy"},
    {"new-group", "received+offset written ended ~received+offset+new_group written+second_copy",
     "received+offset written ended ~received+offset written+second_copy"},
    {"unfenced", "received+offset+reassigned written+second_copy+with_input+unfenced",
     "received+offset+reassigned written+second_copy+with_input"},
    {"despite-transactions", "received+offset received+offset written+second_copy+with_input",
     "received+offset received+offset written+second_copy"},
    {"after-commit", "received+offset committed+offset received+offset written+second_copy",
     "received+offset committed+offset+unseen received+offset written+second_copy"},
    {"offsets-outside", "received+offset+reassigned written+second_copy+transactional",
     "received+offset+reassigned written+second_copy"},
    {"call-after-end", "written+call+first_copy ended ~received+offset written+call+second_copy",
     "written+first_copy ended ~received+offset written+second_copy"},
    {"send-after-end", "written+first_copy ended ~received+offset written+second_copy",
     "written+first_copy ~received+offset written+second_copy"},
    {"call-after-revoke", "written+first_copy received+offset+reassigned written+call+second_copy",
     "written+first_copy received+offset written+call+second_copy"},
    {"send-after-revoke", "written+first_copy received+offset+reassigned written+second_copy",
     "written+first_copy received+offset written+second_copy"},
    {"fetched-twice", "received+offset written received+offset written+call+second_copy",
     "received+offset written written+call+second_copy"},
    {"written-after-end", "written+call+first_copy ended ~written+call+second_copy",
     "written+call+first_copy ~written+call+second_copy"},
    {"written-twice", "received written+first_copy written+second_copy",
     "received written+first_copy ~written+second_copy"},
    {"retried-late", "failed+buffered written", "failed+buffered ended ~written"},
    {"state-lost", "written ended ~written+other_value", "written+other_value ended"},

    {"evicted", "evicted evicted+reassigned evicted", "evicted evicted evicted"},
    {"library-stall", "violated", "violated+of_input"},
    {"restart-loop", "started started started", "started started"},
    {"new-queue", "abandoned", "started"},
    {"not-subscribed", "unsubscribed ended", "unsubscribed ~ended"},
    {"unsubscribed", "unsubscribed", "disconnected"},
    {"redelivered", "received received received", "received received received+holding"},
    {"held-by-ended", "received+holding ended", "received+holding+reclaims ended"},
    {"never-acknowledged", "received+holding", "received+holding+untouched"},
    {"still-held", "received+holding+reclaims", "received+reclaims"},
    {"request-failed", "refused+request", "refused"},
    {"left-group", "left left", "left ~left"},
    {"library-no-offsets", "violated+of_input", "refused"},
    {"commit-retried", "evicted evicted evicted", "evicted evicted evicted+reassigned"},
    {"last-abort", "aborted", "staged"},
    {"fatal-error", "refused", "failed"},
    {"new-partition", "unread", "started"},
    {"poison", "bad_record started started started", "started started started"},
};

/// It has a fix for each mistake. That for a repeated send applies only to a message.
const ServerKind& server_with_fixes() {
  static const ServerKind server = [] {
    ServerKind made{.name = "any"};
    for (const CauseRow& row : cause_table()) {
      const Traits needs =
          row.mistake == Mistake::repeated_send ? Traits{Trait::anonymous} : Traits();
      made.fixes.push_back({row.mistake, Fix::Side::either, row.name, "", needs});
    }
    return made;
  }();
  return server;
}

FoundCause cause_in(Symptom symptom, std::string_view histories,
                    const ServerKind& kind = server_with_fixes()) {
  const std::size_t slash = histories.find('/');
  Steps run = steps_in(histories.substr(0, slash));
  Steps baseline =
      steps_in(slash == std::string_view::npos ? usual_baseline : histories.substr(slash + 1));
  for (Steps* steps : {&run, &baseline}) {
    for (Step& step : *steps) {
      step.kind = &kind;
      step.text = "step " + std::to_string(static_cast<int>(step.action));
      step.traits.add(Trait::anonymous, histories.find("+call") == std::string_view::npos);
      if (step.action == Step::Action::violated) step.fix = &kind.fixes.front();
    }
  }
  return find_cause(symptom, run, baseline, {"record 5", "'out'", "it had written record 5"});
}

}  // namespace

TEST_CASE("table of causes: each row explains its history, and not its near miss") {
  CHECK(std::size(row_tests) == cause_table().size());
  for (const CauseRow& row : cause_table()) {
    INFO(row.name);
    const RowTest* test = std::ranges::find(row_tests, row.name, &RowTest::row);
    REQUIRE(test != std::end(row_tests));

    const FoundCause found = cause_in(row.symptom, test->history);
    CHECK((found.row != nullptr ? found.row->name : "no row") == row.name);
    CHECK(found.explanation.text.find('{') == std::string::npos);
    CHECK((found.explanation.fix == nullptr) == (row.mistake == Mistake::none));
    CHECK(cause_in(row.symptom, test->near_miss).row != &row);
  }
}

TEST_CASE("table of causes: without a row, the cause is the first differing step, with no fix") {
  const FoundCause found = cause_in(Symptom::loss, "received ended");
  CHECK((found.row == nullptr && found.explanation.fix == nullptr));
  CHECK_THAT(found.explanation.text,
             Catch::Matchers::ContainsSubstring(
                 R"(differs is "step 12" in this run, and "step 6" in the baseline)"));
}

TEST_CASE("table of causes: a row is passed over if no server of the history has its fix") {
  CHECK(cause_in(Symptom::loss, "received committed+offset ended", {}).row->name == "committed");
}

TEST_CASE("table of causes: a lost queue comes before a publish without a confirm") {
  CHECK(cause_in(Symptom::loss,
                 "declared+of_input received written+publish+one_way restarted+of_input dropped")
            .row->name == "transient-queue");
}

TEST_CASE("table of causes: a dual write names the output that lacks the record") {
  CHECK_THAT(cause_in(Symptom::loss, "received+request stored ended").explanation.text,
             Catch::Matchers::ContainsSubstring("before it had written it to "));
}

TEST_CASE("fixes: a library is named only if the program has it") {
  const Fix fix{{}, {}, "", "Wait[java|go: with flush()][python: with poll()]."};
  CHECK(text_of(fix, {}) == "Wait.");
  CHECK(text_of(fix, {"go"}) == "Wait with flush().");

  for (const ServerKind* kind : server_kinds()) {
    for (const Fix& one : kind->fixes) {
      INFO(one.id);
      CHECK(text_of(one, {}).find_first_of("[]") == std::string::npos);
    }
  }
}

TEST_CASE("table of causes: a record that was never written comes with what was in its way") {
  CHECK_THAT(cause_in(Symptom::loss, "received+request committed failed").explanation.text,
             Catch::Matchers::EndsWith("(its last attempt: step 7)"));
}

TEST_CASE("table of causes: two long steps differ in their ends") {
  Steps run = steps_in("received failed ended+cut_short");
  Steps baseline = steps_in("received written");
  baseline[1].text = std::string(200, 'x');
  run[1].text = baseline[1].text + " (not sent)";
  CHECK_THAT(find_cause(Symptom::loss, run, baseline, {}).explanation.text,
             Catch::Matchers::ContainsSubstring("(not sent)"));
}

}  // namespace faultline::harness
