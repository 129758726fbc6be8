#include "harness/why/run_record.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/campaign/candidate_runs.h"
#include "harness/campaign/mailbox.h"
#include "harness/systems/kafka/explain/chronicle.h"
#include "harness/systems/kafka/explain/witness_facts.h"
#include "harness/systems/kafka/explain/words.h"
#include "reports/finding.h"
#include "reports/json_text.h"

namespace faultline::harness {
namespace {

enum LetterTag : std::uint8_t { fact_letter, violation_letter, span_letter };

std::string violation_text(const checkers::Finding& finding, const harness::RunResult& result, Duration lasted) {
  if (finding.anomaly == checkers::anomaly::write_stall)
    return finding.subject.name + " took no write for " + harness::in_seconds(lasted);
  // The other rules of loss have sentences that say why the record had to stay.
  const bool plain_loss = finding.anomaly == checkers::anomaly::lost_write || finding.anomaly == checkers::anomaly::lost_acks_1 ||
                          finding.anomaly == checkers::anomaly::lost_acks_0;
  if (plain_loss && result.log.harm.any()) return harm_text(result.log.harm);
  return to_text(finding.sentence, result.history.names);
}

Violation violation_of(const checkers::Finding& finding, const harness::RunResult& result) {
  std::vector<Time> times;
  std::vector<TransactionSpan> transactions;
  if (finding.seen) times.push_back(finding.seen->at);
  if (finding.anomaly == checkers::anomaly::property_broken) times.push_back(finding.seen->from);
  for (const std::uint32_t index : finding.witness) {
    const checkers::LogOperation& operation = result.history.operations[index];
    times.push_back(operation.completion_index == checkers::no_event ? operation.invoked : operation.completed);
    if (operation.kind == checkers::OperationKind::txn)
      transactions.push_back(
          {result.history.names.process(operation.process), operation.invoked - Time{}, times.back() - Time{}});
  }
  if (finding.anomaly == checkers::anomaly::write_stall) times.clear();  // its sentence has both ends
  for (const checkers::Part& part : finding.sentence.parts()) {
    if (const auto* instant = std::get_if<checkers::part::Instant>(&part)) times.push_back(instant->at);
  }
  const Time end = Time{} + result.simulated - result.set_up_time;
  // That a record is missing shows at the end only.
  if (times.empty() || finding.anomaly == checkers::anomaly::unseen) times.push_back(end);
  const auto [from, at] = std::ranges::minmax(times);
  return {finding.anomaly,        finding.subject.name, violation_text(finding, result, at - from),
          from - Time{},          at - Time{},          reports::record_of(finding, result.history),
          std::move(transactions)};
}

RunOutcome record_run(const harness::Scenario& scenario, std::uint64_t seed, const Mailbox& mailbox) {
  const auto post = [&](LetterTag tag, const nlohmann::ordered_json& fields) { mailbox.post({tag, reports::json_text(fields)}); };
  const harness::TellFact tell = [&](const harness::Fact& fact) {
    post(fact_letter,
         {fact.kind, fact.scope, fact.node, fact.subject, fact.text, fact.at.count(), fact.offsets, fact.because_of});
  };
  const harness::RunResult result = harness::run_chronicled(scenario, seed, tell);
  std::string_view rule;
  for (const checkers::Finding& finding : result.findings) {
    if (std::exchange(rule, finding.anomaly) != finding.anomaly)
      std::ranges::for_each(witness_facts(finding, result.history), tell);
    const Violation violation = violation_of(finding, result);
    post(violation_letter,
         {violation.rule, violation.subject, violation.text, violation.from.count(), violation.at.count(), violation.offset});
    for (const TransactionSpan& span : violation.transactions)
      post(span_letter, {span.client, span.from.count(), span.until.count()});
  }
  return outcome_of(result);
}

void take_down(const Mailbox::Letter& letter, RunRecord& record) {
  const auto fields = nlohmann::ordered_json::parse(letter.text);
  const auto text = [&](std::size_t i) { return fields[i].get<std::string>(); };
  const auto number = [&](std::size_t i) { return fields[i].get<std::int64_t>(); };
  const auto time = [&](std::size_t i) { return Duration(number(i)); };
  if (letter.tag == span_letter) return record.violations.back().transactions.push_back({text(0), time(1), time(2)});
  if (letter.tag == violation_letter)
    return record.violations.push_back({text(0), text(1), text(2), time(3), time(4), number(5)});
  record.facts.insert(std::ranges::upper_bound(record.facts, time(5), {}, &harness::Fact::at),
                      harness::Fact{fields[0].get<harness::Fact::Kind>(), fields[1].get<harness::Fact::Scope>(), text(2), text(3),
                                    text(4), time(5), fields[6].get<std::vector<std::int64_t>>(), number(7)});
}

}  // namespace

Result<RunRecord> testimony_of(const harness::Scenario& scenario, std::uint64_t seed) {
  Mailbox mailbox;
  std::optional<RunOutcome> outcome;
  const Candidate run{&scenario, seed};
  run_candidates(std::span(&run, 1), 1,
                 [&](const harness::Scenario&, std::uint64_t) { return record_run(scenario, seed, mailbox); },
                 {.on_outcome = [&](std::size_t, const RunOutcome& one) { outcome = one; },
                  .on_tick = [] {},
                  .enough = [] { return false; }});
  if (!outcome || !mailbox.usable()) return Error(Errc::resource_exhausted, "no process could be started");
  RunRecord record;
  while (const std::optional<Mailbox::Letter> letter = mailbox.take()) take_down(*letter, record);
  if (!outcome->crash.empty()) {
    const Duration last = record.facts.empty() ? Duration{} : record.facts.back().at;
    record.violations.push_back({std::string(failure::crash), {}, "the run's process was " + outcome->crash, last, last});
  }
  record.outcome = *std::move(outcome);
  return record;
}

}  // namespace faultline::harness
