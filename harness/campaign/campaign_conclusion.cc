// The conclusion of a campaign, and its first line. The parts decide the outcome, and the words
// follow from that outcome.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "checkers/headline.h"
#include "checkers/impact.h"
#include "harness/campaign/campaign.h"

namespace faultline::harness {
namespace {

constexpr const char* untested_fix =
    "Change the scenario so that this can happen within its 'duration', or run more seeds. If it "
    "need not happen, add checks.tolerate = [\"not-performed\"].";
constexpr const char* stale_failure_fix =
    "The program no longer sends the request that the fault waits for. Run `faultline app` again. "
    "If it finds a failure, save that one in place of this file. If the guarantee holds, delete "
    "this file.";
constexpr const char* unchecked_clients_fix =
    "If the scenario is meant to test only the rules for the servers, add checks.tolerate = "
    "[\"clients-not-checked\"].";

// Returns the plain words for what `rule` has found in all seeds, or an empty text. The words of a
// loss come from the impact.
std::string found_text(const std::map<std::uint64_t, SeedReport>& reports, std::string_view rule) {
  if (!checkers::has_own_headline(rule)) return {};
  // Of duplicates, only those of idempotent producers are failures.
  std::uint64_t failures = 0, tolerated = 0;
  for (const auto& [seed, report] : reports) {
    for (const checkers::AnomalyCount& found : report.counts) {
      if (found.anomaly == rule) (found.failure ? failures : tolerated) += found.count;
    }
  }
  if (failures + tolerated == 0) return {};
  return checkers::headline_of(
      {std::string(rule), failures > 0, failures > 0 ? failures : tolerated});
}

// Returns what "valid" alone would hide from a user who has weakened a producer on purpose.
std::string unpromised_text(const std::map<std::uint64_t, SeedReport>& reports,
                            const checkers::Impact& impact, bool had_faults) {
  std::string text;
  for (const auto rule : {checkers::anomaly::duplicate, checkers::anomaly::nonmonotonic_send}) {
    if (const std::string found = found_text(reports, rule); !found.empty()) text += "; " + found;
  }
  if (had_faults && !impact.any() && impact.acks_1.records + impact.acks_0.records > 0)
    text += fmt::format("; no loss was seen, but acks={} allows one",
                        impact.acks_1.records > 0 ? 1 : 0);

  std::map<std::string, std::uint64_t> stale_keys;
  for (const auto& [seed, report] : reports) {
    if (!report.service) continue;
    for (const checkers::ReaderService& reader : report.service->readers)
      stale_keys[reader.name] += reader.stale_keys;
  }
  for (const auto& [reader, keys] : stale_keys) {
    if (keys > 0)
      text +=
          fmt::format("; {} missed the deletion of {} key{}", reader, keys, keys == 1 ? "" : "s");
  }
  return text;
}

std::uint64_t seeds_exempt_by(const std::map<std::uint64_t, SeedReport>& reports,
                              Exemption::Kind kind) {
  return static_cast<std::uint64_t>(std::ranges::count_if(reports, [&](const auto& entry) {
    return find_exemption(entry.second.exemptions, kind) != nullptr;
  }));
}

// Returns whether a loss has violated a rule. Otherwise each loss is a tolerated one.
bool has_failed_loss(const std::map<std::uint64_t, SeedReport>& reports) {
  return std::ranges::any_of(reports, [](const auto& entry) {
    return std::ranges::any_of(entry.second.examples, checkers::is_loss,
                               &SeedReport::Example::rule);
  });
}

}  // namespace

// Returns the rule and the description of a seed's unexpected failure.
std::pair<std::string, std::string> Campaign::complaint_about(const SeedReport& report) const {
  if (!report.crash.empty()) return {"crash", "its process was " + report.crash};
  if (!report.divergence.empty()) return {"not-deterministic", "two runs of the seed differ"};
  const SeedReport::Example* example = main_example(report);
  if (example != nullptr && !scenario_.expect.names(example->rule))
    return {example->rule, example->rule + ": " + example->text};
  return {"failure", std::string(to_string(report.outcome))};
}

std::string Campaign::complaint(const SeedReport& report) const {
  return failure_of(report) ? complaint_about(report).second : "";
}

// Returns the first seed whose unchecked clients leave the campaign without a verdict, or nullptr.
const SeedReport* Campaign::unchecked_seed() const {
  std::size_t beyond_model = 0;
  for (const auto& [seed, report] : reports_) {
    if (report.has_left_fault_model()) {
      ++beyond_model;
    } else if (report.unchecked_clients) {
      return &report;
    }
  }
  const bool has_only_those = beyond_model > 0 && beyond_model == size() + seeds_left_;
  return has_only_those ? &reports_.begin()->second : nullptr;
}

std::string Campaign::fix() const {
  if (violations_ == 0 && found_enough() && unchecked_seed() != nullptr)
    return unchecked_clients_fix;
  if (!is_untested()) return {};
  return scenario_.retarget_from ? stale_failure_fix : untested_fix;
}

reports::Part Campaign::part_of(const SeedReport& report,
                                const std::function<std::string(std::uint64_t)>& command) const {
  const std::string name = fmt::format("seed {}", report.seed);
  const std::string impact = impact_text(report.impact);
  if (const std::optional<reports::Outcome> failure = failure_of(report)) {
    const auto [rule, text] = complaint_about(report);
    reports::Part part =
        reports::Part::not_passed(name, *failure, impact.empty() ? text : impact + "; " + text);
    part.rule = rule;
    part.details = fmt::format("to replay it: {}\n{}\n{}", command(report.seed), report.divergence,
                               report.details);
    return part;
  }

  if (report.has_left_fault_model())
    return reports::Part::skipped(name, report.unchecked_clients->reason);
  if (report.unchecked_clients) {
    reports::Part part = reports::Part::not_passed(name, reports::Outcome::no_verdict,
                                                   report.unchecked_clients->reason);
    part.rule = checkers::anomaly::clients_not_checked;
    part.details = unchecked_clients_fix;
    return part;
  }

  // A run in which no rule was applied has the finding `vacuous`, and does not get here. Only a
  // tolerated loss is flagged. A loss that the scenario expects is a plain pass.
  reports::Part part = reports::Part::done(name, report.events);
  if (!impact.empty() && report.outcome == SeedReport::Outcome::valid) {
    part.reason = impact;
    part.details = "to replay it: " + command(report.seed);
  }
  return part;
}

std::vector<reports::Part> Campaign::demands_on_all_seeds() const {
  using reports::Outcome;
  using reports::Part;
  std::vector<Part> parts;
  if (const std::string& finding = scenario_.expect.finding; !finding.empty()) {
    const std::string name = "finds " + finding;
    const std::string missing = fmt::format("{} found in {}, at least {} expected", finding,
                                            seeds_text(found()), must_be_found());
    // A seed that has failed otherwise, or has not run, could not show the finding.
    if (found_enough()) {
      parts.push_back(Part::done(name, found()));
    } else if (violations_ > 0 || seeds_left_ > 0) {
      parts.push_back(Part::skipped(name, missing));
    } else {
      parts.push_back(Part::not_passed(name, Outcome::failed, missing));
      parts.back().rule = "not-found";
    }
  }

  if (is_untested()) {
    const Outcome outcome = scenario_.retarget_from ? Outcome::no_verdict : Outcome::tested_nothing;
    parts.push_back(Part::not_passed("does what it states", outcome, untested_text()));
    parts.back().rule = checkers::anomaly::vacuous;
    parts.back().details = fix();
  }

  if (const SeedReport* first = unchecked_seed();
      first != nullptr && first->has_left_fault_model()) {
    parts.push_back(Part::not_passed("checks the clients", Outcome::no_verdict,
                                     first->unchecked_clients->reason));
    parts.back().rule = checkers::anomaly::clients_not_checked;
    parts.back().details = unchecked_clients_fix;
  }
  return parts;
}

reports::Conclusion Campaign::conclusion(
    const std::string& file, const std::function<std::string(std::uint64_t)>& command) const {
  reports::Conclusion concluded(size() + seeds_left_, "seeds");
  for (const auto& [seed, report] : reports_) {
    reports::Part part = part_of(report, command);
    part.file = file;
    concluded.add(std::move(part));
  }
  for (reports::Part& part : demands_on_all_seeds()) {
    part.file = file;
    concluded.add_further(std::move(part));
  }
  if (seeds_left_ > 0) concluded.interrupt();

  const auto [word, metrics] = verdict(concluded.verdict());
  concluded.set_headline(word + ": " + metrics);
  return concluded;
}

// Returns what the word "valid" alone would hide.
std::string Campaign::remarks() const {
  std::string text;
  if (const std::string missing = missing_chaos_text(); !missing.empty()) text += "; " + missing;
  if (const std::string omitted = omissions_.summary(); !omitted.empty()) text += "; " + omitted;
  if (const std::uint64_t seeds = seeds_exempt_by(reports_, Exemption::Kind::clients_unchecked);
      seeds > 0)
    text += "; the clients were not checked in " + seeds_text(seeds);
  return text + unpromised_text(reports_, impact(), !statistics_.faults.empty());
}

Campaign::Verdict Campaign::verdict(reports::Outcome outcome) const {
  const SeedReport* worst = worst_seed();
  const bool is_of_seed = worst != nullptr && failure_of(*worst) == outcome;
  const SeedReport* unchecked = unchecked_seed();
  if (!is_of_seed && outcome == reports::Outcome::no_verdict && unchecked != nullptr) {
    const auto seeds = std::ranges::count_if(
        reports_, [](const auto& entry) { return entry.second.unchecked_clients.has_value(); });
    const std::string metrics = fmt::format("{} of {}; {}", seeds, seeds_text(size()),
                                            unchecked->unchecked_clients->reason);
    return {"no verdict on the clients", impact().any() ? headline() + "; " + metrics : metrics};
  }

  if (is_untested())
    return {std::string(scenario_.retarget_from ? "incomplete" : words_of(outcome)),
            untested_text()};
  return verdict_on_findings(outcome);
}

Campaign::Verdict Campaign::verdict_on_findings(reports::Outcome outcome) const {
  std::string rule = scenario_.expect.finding;
  std::uint64_t seeds = rule.empty() ? size() : found();
  std::string word(words_of(outcome));

  if (const SeedReport* worst = worst_seed()) {
    word = verdict_word(*worst);
    rule = worst->has_violation() && worst->divergence.empty() ? complaint_about(*worst).first : "";
    seeds = static_cast<std::uint64_t>(std::ranges::count_if(reports_, [&](const auto& entry) {
      return rule.empty() ? verdict_word(entry.second) == word : entry.second.failed(rule);
    }));
  } else if (outcome == reports::Outcome::interrupted) {
    if (rule.empty() && size() > 0) word += ", so far " + verdict_text("valid", impact());
  } else if (outcome == reports::Outcome::passed) {
    word = rule.empty() ? verdict_text("valid", impact())
                        : verdict_word(*seed_to_show()) + ", as expected";
  } else if (!found_enough()) {
    word = "NOT as expected";
  }

  const bool is_complete = violations_ == 0 && seeds_left_ == 0;
  const std::string added = is_complete && rule.empty() ? remarks() : "";
  std::string metrics =
      fmt::format("{}{} of {}", rule.empty() ? "" : rule + " in ", seeds, seeds_text(size()));
  if (is_complete && !found_enough())
    metrics += fmt::format(", at least {} expected", must_be_found());
  metrics += added;
  const std::uint64_t beyond_model = seeds_exempt_by(reports_, Exemption::Kind::beyond_fault_model);
  if (beyond_model > 0 && rule.empty())
    metrics +=
        fmt::format("; {} went beyond the fault model, where data may be lost and service may stop",
                    beyond_model);
  const bool has_failure = !rule.empty() || worst_seed() != nullptr;
  const bool loss_leads = impact().leads_failure() && (rule.empty() || has_failed_loss(reports_));
  if (!impact().any() || (has_failure && !loss_leads)) {
    const std::string found = found_text(reports_, rule);
    if (impact().any()) metrics += "; " + impact_text(impact());
    return {word, found.empty() ? metrics : found + "; " + metrics};
  }

  // If there is nothing to report but the loss, its count takes the place of the seeds.
  const bool only_loss = rule.empty()
                             ? violations_ == 0
                             : checkers::is_loss(rule) && (violations_ > 0 || found_enough());
  return {word, only_loss ? headline() + added : headline() + "; " + metrics};
}

}  // namespace faultline::harness
