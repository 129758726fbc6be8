#include "harness/hunt/tally.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/names/printable.h"
#include "checkers/rule_needs.h"
#include "harness/faults/words.h"
#include "harness/run/run.h"
#include "reports/json_fields.h"

namespace faultline::harness {

static void list_fields(const JsonFields& field, Repetition& it) {
  field.required()("outcome", it.outcome)("sentence", it.sentence);
}

static void list_fields(const JsonFields& field, Cause& it) {
  field.required()("symptoms", it.symptoms)("rule", it.rule)("sentence", it.sentence);
  field.required()("profile", it.profile)("strategy", it.strategy)("first_run", it.first_run);
  field.required()("first_seconds", it.first_seconds)("failures", it.failures)("folder", it.folder);
  field.required()("impact", it.impact)("all_symptoms", it.all_symptoms);
  field("loss_tolerated", it.is_loss_tolerated)("failed_runs", it.failed_runs);
  field("variant", it.variant)("repetition", it.repetition);
}

static void list_fields(const JsonFields& field, HuntShard& it) {
  field.required()("index", it.index)("count", it.count);
}

static void list_fields(const JsonFields& field, Tally& it) {
  field.required()("profiles", it.profiles)("runs", it.runs)("forked", it.forked);
  field.required()("vacuous", it.vacuous)("affected", it.affected)("impact", it.impact);
  field.required()("seconds", it.seconds)("simulated_seconds", it.simulated_seconds);
  field.required()("states", it.states)("probes", it.probes)("causes", it.causes);
  field.required()("statistics", it.statistics)("conditions", it.conditions);
  field.required()("own_rules", it.own_rules);
  // Older programs did not count these.
  field("events", it.events)("earlier_hunts", it.earlier_hunts)("excused", it.excused);
  field("passed", it.passed)("undecided", it.undecided)("undecided_reason", it.undecided_reason);
  field("untested", it.untested)("finished", it.is_finished)("shards", it.shards);
  field("missing_shards", it.missing_shards);
}

namespace {

bool forges_response(FaultKind kind) {
  return gives_error(kind) || kind == FaultKind::throttle || kind == FaultKind::no_leader ||
         kind == FaultKind::missing_topic || kind == FaultKind::missing_partition;
}

bool shows(const Cause& cause, const std::string& symptom) {
  return cause.all_symptoms.contains(symptom) || std::ranges::count(cause.symptoms, symptom) > 0;
}

void absorb(Cause& known, const Cause& other) {
  for (const auto& [symptom, count] : other.failures) known.failures[symptom] += count;
  known.all_symptoms.insert(other.symptoms.begin(), other.symptoms.end());
  known.all_symptoms.insert(other.all_symptoms.begin(), other.all_symptoms.end());
  known.failed_runs.append_range(other.failed_runs);
}

std::string count_of(std::uint64_t count, std::string_view noun) {
  return counted(static_cast<std::int64_t>(count), noun);
}

reports::Part part_of_cause(const Cause& cause, const std::string& folder) {
  reports::Part part = reports::Part::not_passed(cause.symptoms.front(), reports::Outcome::failed,
                                                 cause.with_impact(cause.sentence));
  part.rule = cause.rule;
  if (cause.repetition) part.reason += ". " + cause.repetition->sentence;
  if (!cause.folder.empty()) part.details = folder + "/" + cause.folder;
  return part;
}

reports::Part part_without_findings(const Tally& tally) {
  using enum reports::Outcome;
  const auto ended = [](reports::Outcome outcome, std::string reason) {
    return reports::Part::not_passed("hunt", outcome, std::move(reason));
  };
  if (tally.undecided > 0)
    return ended(no_verdict, fmt::format("{} could not be checked: {}",
                                         count_of(tally.undecided, "run"), tally.undecided_reason));
  if (tally.was_interrupted) return ended(interrupted, "stopped before the end of its budget");
  if (!tally.is_finished) return ended(no_verdict, "a hunt is not known to have run to its end");
  if (tally.missing_shards > 0)
    return ended(no_verdict, "the merge lacks " + count_of(tally.missing_shards, "shard"));
  if (!tally.untested.empty()) return ended(tested_nothing, *tally.untested.begin());
  if (tally.passed == 0) return ended(tested_nothing, "no run proved anything");

  reports::Part part = reports::Part::done("hunt", tally.passed);
  part.reason = tally.headline();
  return part;
}

}  // namespace

bool gets_report(std::string_view rule) {
  return rule != endless_run && !checkers::is_self_contained(rule);
}

Repetition Repetition::seen_on(const std::string& cluster, std::span<const FaultSpec> faults) {
  std::set<std::string> forged;
  for (const FaultSpec& fault : faults) {
    if (!forges_response(fault.kind)) continue;
    forged.insert(fault.error.empty() ? std::string(info_of(fault.kind).name) : fault.error);
  }
  std::string sentence =
      fmt::format("Repeated on the real brokers of {}, so the library is the suspect", cluster);
  if (!forged.empty())
    sentence += fmt::format(" if they can send what Faultline has forged there too ({})",
                            listed({forged.begin(), forged.end()}));
  return {"repeated", sentence + "."};
}

Repetition Repetition::absent_on(const std::string& cluster, const std::string& runs) {
  return {"only-simulated",
          fmt::format("Seen only on Faultline's broker, and not in {} on the real brokers of {}. "
                      "So Faultline's broker is the suspect.",
                      runs, cluster)};
}

Repetition Repetition::not_tried(const std::string& why) {
  return {"not-tried",
          fmt::format("Not tried on real brokers, because {}. So Faultline's broker may be the "
                      "cause, and not the library.",
                      why)};
}

std::string Cause::with_impact(const std::string& text) const {
  return impact.any() && !is_loss_tolerated ? impact_text(impact) + "; " + text : text;
}

bool Cause::explains(const Cause& other) const {
  return shows(*this, other.symptoms.front()) || shows(other, symptoms.front());
}

bool Tally::add(const Cause& cause) {
  const auto known =
      std::ranges::find_if(causes, [&](const Cause& one) { return one.explains(cause); });
  if (known == causes.end()) {
    causes.push_back(cause);
    causes.back().all_symptoms.insert(cause.symptoms.begin(), cause.symptoms.end());
    return true;
  }

  absorb(*known, cause);
  // The cause that was found first keeps its report. Erasing after `known` leaves that iterator
  // valid.
  for (auto later = known + 1; later != causes.end();) {
    if (known->explains(*later)) {
      absorb(*known, *later);
      causes.erase(later);
      later = known + 1;
    } else {
      ++later;
    }
  }
  return false;
}

bool Tally::lists_more_of(const Cause& cause) const {
  constexpr std::size_t listed_runs_max = 10'000;
  return std::ranges::none_of(causes, [&](const Cause& known) {
    return known.explains(cause) && known.failed_runs.size() >= listed_runs_max;
  });
}

void Tally::add_condition(const std::string& label, const std::string& text) {
  std::string& known = conditions.try_emplace(label, text).first->second;
  if (known != text) known = "depends on the profile; each report has its own";
}

void Tally::add_metrics(const Tally& other) {
  runs += other.runs;
  forked += other.forked;
  vacuous += other.vacuous;
  passed += other.passed;
  if (undecided == 0) undecided_reason = other.undecided_reason;
  undecided += other.undecided;
  untested.insert(other.untested.begin(), other.untested.end());
  for (const HuntShard& shard : other.shards) {
    if (!std::ranges::contains(shards, shard)) shards.push_back(shard);
  }
  excused += other.excused;
  affected += other.affected;
  impact += other.impact;
  statistics += other.statistics;
  for (const auto& [label, text] : other.conditions) add_condition(label, text);
  own_rules.insert(other.own_rules.begin(), other.own_rules.end());
  seconds += other.seconds;
  simulated_seconds += other.simulated_seconds;
  events += other.events;
  states.insert(other.states.begin(), other.states.end());
  for (const auto& [probe, count] : other.probes) probes[probe] += count;
}

std::vector<std::string> Tally::never_reached() const {
  std::vector<std::string> names;
  for (const auto& [probe, count] : probes) {
    if (count == 0) names.push_back(probe);
  }
  return names;
}

std::string Tally::excused_text() const {
  return fmt::format("in {} a server ended by itself, after a fault of its disk",
                     counted(static_cast<std::int64_t>(excused), "run"));
}

std::string Tally::headline() const {
  return impact.any() ? fmt::format("{}, in {} of {} runs", impact_text(impact), affected, runs)
                      : "";
}

std::string Tally::findings_text() const {
  std::vector<std::string> rules;
  for (const Cause& cause : causes) rules.push_back(cause.rule);
  return fmt::format("{} in {}{}", count_of(causes.size(), "finding"), count_of(runs, "run"),
                     rules.empty() ? "" : ": " + reports::rules_text(rules));
}

bool Tally::has_finding_beside_loss() const {
  return !causes.empty() && impact.any() && !reports::has_forbidden_loss(statistics);
}

reports::Conclusion conclusion_of(const Tally& tally, const std::string& folder) {
  reports::Conclusion concluded(std::max<std::size_t>(tally.causes.size(), 1), "hunts");
  for (const Cause& cause : tally.causes) concluded.add(part_of_cause(cause, folder));
  if (tally.causes.empty()) concluded.add(part_without_findings(tally));

  const reports::Outcome outcome = concluded.verdict();
  std::string text =
      fmt::format("{}: {}",
                  outcome == reports::Outcome::passed ? verdict_text("valid", tally.impact)
                                                      : std::string(words_of(outcome)),
                  tally.findings_text());
  if (tally.causes.empty() && outcome != reports::Outcome::passed)
    text += "; " + printable(concluded.reason());
  if (tally.impact.any() && !tally.has_finding_beside_loss()) text += "; " + tally.headline();
  concluded.set_headline(std::move(text));
  return concluded;
}

std::string tally_json(const Tally& tally, const reports::Conclusion& concluded) {
  nlohmann::json json = to_json_value(tally);  // This type sorts the keys.
  json["conclusion"] = reports::conclusion_json(concluded);
  json["never_reached"] = tally.never_reached();
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

Result<Tally> tally_from_json(std::string_view text) {
  try {
    auto tally = from_json_line<Tally>(text);
    for (const Cause& cause : tally.causes) {
      if (cause.symptoms.empty()) return Error(Errc::malformed, "a cause has no symptoms");
      if (cause.folder.find_first_of("/.") != std::string::npos)
        return Error(Errc::malformed, "a cause names a path");
    }
    return tally;
  } catch (const nlohmann::json::exception& error) {
    return Error(Errc::malformed, error.what());
  }
}

}  // namespace faultline::harness
