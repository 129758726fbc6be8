#include "harness/hunt/tally.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/run/run.h"
#include "reports/harm_json.h"

namespace faultline::harness {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Cause, symptoms, rule, sentence, profile, strategy, first_run, first_seconds, failures, folder,
                                   harm)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Tally, profiles, runs, forked, vacuous, harmed, harm, seconds, simulated_seconds, states,
                                   probes, causes)

bool Cause::explains(const Cause& other) const {
  return std::ranges::count(symptoms, other.symptoms.front()) + std::ranges::count(other.symptoms, symptoms.front()) > 0;
}

bool Tally::add(const Cause& cause) {
  const auto known = std::ranges::find_if(causes, [&](const Cause& one) { return one.explains(cause); });
  if (known == causes.end()) {
    causes.push_back(cause);
    return true;
  }
  for (const auto& [symptom, count] : cause.failures) known->failures[symptom] += count;
  return false;
}

void Tally::add_figures(const Tally& other) {
  runs += other.runs;
  forked += other.forked;
  vacuous += other.vacuous;
  harmed += other.harmed;
  harm += other.harm;
  seconds += other.seconds;
  simulated_seconds += other.simulated_seconds;
  states.insert(other.states.begin(), other.states.end());
  for (const auto& [probe, count] : other.probes) probes[probe] += count;
}

std::vector<std::string> Tally::never_reached() const {
  std::vector<std::string> names;
  for (const auto& [probe, runs] : probes) {
    if (runs == 0) names.push_back(probe);
  }
  return names;
}

std::string Tally::headline() const {
  return harm.any() ? fmt::format("{}, in {} of {} runs", harm_text(harm), harmed, runs) : "";
}

std::string tally_json(const Tally& tally) {
  nlohmann::json json = tally;
  json["never_reached"] = tally.never_reached();
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

Result<Tally> tally_from_json(std::string_view text) {
  try {
    Tally tally = nlohmann::json::parse(text).get<Tally>();
    for (const Cause& cause : tally.causes) {
      if (cause.symptoms.empty()) return Error(Errc::malformed, "a cause has no symptoms");
      if ((cause.folder + cause.rule).find_first_of("/.") != std::string::npos)
        return Error(Errc::malformed, "a cause names a path");
    }
    return tally;
  } catch (const nlohmann::json::exception& error) {
    return Error(Errc::malformed, error.what());
  }
}

}  // namespace faultline::harness
