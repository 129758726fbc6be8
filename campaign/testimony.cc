#include "campaign/testimony.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "campaign/candidate_runs.h"
#include "campaign/mailbox.h"
#include "trial/chronicle/chronicle.h"
#include "trial/chronicle/words.h"

namespace faultline::campaign {
namespace {

enum LetterTag : std::uint8_t { fact_letter, breach_letter };

std::string breach_text(const checkers::Finding& finding, const trial::RunResult& result, Duration lasted) {
  if (finding.anomaly == checkers::anomaly::write_stall)
    return finding.subject.name + " took no write for " + trial::in_seconds(lasted);
  if (finding.anomaly == checkers::anomaly::lost_write) {
    const auto lost = static_cast<std::int64_t>(result.log.count(finding.anomaly));
    // Records behind the last one that was read count as unseen, and may be gone too.
    const char* bound = result.log.count(checkers::anomaly::unseen) > 0 ? "at least " : "";
    return bound + trial::counted(lost, "acknowledged record") + (lost == 1 ? " is gone" : " are gone");
  }
  return to_text(finding.sentence, result.history.names);
}

Breach breach_of(const checkers::Finding& finding, const trial::RunResult& result) {
  std::vector<Time> times;
  if (finding.seen) times.push_back(finding.seen->at);
  if (finding.anomaly == checkers::anomaly::property_broken) times.push_back(finding.seen->from);
  for (const std::uint32_t index : finding.witness) {
    const checkers::LogOperation& operation = result.history.operations[index];
    times.push_back(operation.completion_index == checkers::no_event ? operation.invoked : operation.completed);
  }
  if (finding.anomaly == checkers::anomaly::write_stall) times.clear();  // its sentence has both ends
  for (const checkers::Part& part : finding.sentence.parts()) {
    if (const auto* instant = std::get_if<checkers::part::Instant>(&part)) times.push_back(instant->at);
  }
  const Time end = Time{} + result.simulated - result.set_up_time;
  // That a record is missing shows at the end only.
  if (times.empty() || finding.anomaly == checkers::anomaly::unseen) times.push_back(end);
  const auto [from, at] = std::ranges::minmax(times);
  return {finding.anomaly, finding.subject.name, breach_text(finding, result, at - from), from - Time{}, at - Time{}};
}

std::string deed_of(const checkers::LogOperation& operation) {
  const bool ok = operation.outcome == checkers::Outcome::ok;
  const std::string outcome = ok                                             ? ""
                              : operation.outcome == checkers::Outcome::fail ? ", in vain"
                                                                             : ", and did not learn the outcome";
  switch (operation.kind) {
    case checkers::OperationKind::send: return "sent " + trial::counted(operation.record_count, "record") + outcome;
    case checkers::OperationKind::poll: return "read " + trial::counted(operation.record_count, "record");
    case checkers::OperationKind::rebalance: return "was given " + trial::counted(operation.record_count, "partition");
    case checkers::OperationKind::commit: return "committed offsets" + outcome;
    case checkers::OperationKind::offset_fetch: return "fetched its group's offsets";
    case checkers::OperationKind::txn:
      return (ok                                             ? "committed"
              : operation.outcome == checkers::Outcome::fail ? "aborted"
                                                             : "left in doubt") +
             (" the transaction that it had begun at " + trial::in_seconds(operation.invoked - Time{}));
    default: return "called " + std::string(to_string(operation.kind));
  }
}

void tell_witness(const checkers::Finding& finding, const checkers::LogHistory& history, const trial::TellFact& tell) {
  for (const std::uint32_t index : finding.witness) {
    const checkers::LogOperation& operation = history.operations[index];
    if (operation.final_read || operation.completion_index == checkers::no_event) continue;
    tell({trial::Fact::Kind::alarming, trial::Fact::Scope::witness, history.names.process(operation.process), finding.anomaly,
          deed_of(operation) + " (op " + std::to_string(index) + ")", operation.completed - Time{}});
  }
}

RunOutcome testify(const trial::Scenario& scenario, std::uint64_t seed, const Mailbox& mailbox) {
  const auto post = [&](LetterTag tag, const nlohmann::ordered_json& fields) {
    mailbox.post({tag, fields.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace)});
  };
  const trial::TellFact tell = [&](const trial::Fact& fact) {
    post(fact_letter, {fact.kind, fact.scope, fact.node, fact.subject, fact.text, fact.at.count()});
  };
  const trial::RunResult result = trial::run_chronicled(scenario, seed, tell);
  std::string_view rule;
  for (const checkers::Finding& finding : result.findings) {
    if (std::exchange(rule, finding.anomaly) != finding.anomaly) tell_witness(finding, result.history, tell);
    const Breach breach = breach_of(finding, result);
    post(breach_letter, {breach.rule, breach.subject, breach.text, breach.from.count(), breach.at.count()});
  }
  return outcome_of(result);
}

void take_down(const Mailbox::Letter& letter, Testimony& testimony) {
  const auto fields = nlohmann::ordered_json::parse(letter.text);
  const auto text = [&](std::size_t i) { return fields[i].get<std::string>(); };
  const auto time = [&](std::size_t i) { return Duration(fields[i].get<std::int64_t>()); };
  if (letter.tag == breach_letter) return testimony.breaches.push_back({text(0), text(1), text(2), time(3), time(4)});
  testimony.facts.insert(
      std::ranges::upper_bound(testimony.facts, time(5), {}, &trial::Fact::at),
      trial::Fact{fields[0].get<trial::Fact::Kind>(), fields[1].get<trial::Fact::Scope>(), text(2), text(3), text(4), time(5)});
}

}  // namespace

Result<Testimony> testimony_of(const trial::Scenario& scenario, std::uint64_t seed) {
  Mailbox mailbox;
  std::optional<RunOutcome> outcome;
  const Candidate run{&scenario, seed};
  run_candidates(std::span(&run, 1), 1, [&](const trial::Scenario&, std::uint64_t) { return testify(scenario, seed, mailbox); },
                 {.on_outcome = [&](std::size_t, const RunOutcome& one) { outcome = one; },
                  .on_tick = [] {},
                  .enough = [] { return false; }});
  if (!outcome || !mailbox.usable()) return Error(Errc::resource_exhausted, "no process could be started");
  Testimony testimony;
  while (const std::optional<Mailbox::Letter> letter = mailbox.take()) take_down(*letter, testimony);
  if (!outcome->crash.empty()) {
    const Duration last = testimony.facts.empty() ? Duration{} : testimony.facts.back().at;
    testimony.breaches.push_back({std::string(failure::crash), {}, "the run's process was " + outcome->crash, last, last});
  }
  testimony.outcome = *std::move(outcome);
  return testimony;
}

}  // namespace faultline::campaign
