#include "harness/hunt/corpus.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <string>
#include <utility>

#include "harness/campaign/files.h"
#include "harness/scenario/scenario_file.h"
#include "harness/system.h"

namespace faultline::harness {

namespace {

constexpr int tournament_size = 4;

// Every hunt with the same profile can use a corpus, regardless of which bug is planted.
std::string text_without_bugs(harness::Scenario scenario) {
  scenario.bugs.clear();
  return harness::write_scenario(scenario);
}

}  // namespace

Corpus::Corpus(const std::filesystem::path& root, const harness::Scenario& profile) {
  if (root.empty()) return;
  folder_ = root / fmt::format("{:016x}", hash_text(text_without_bugs(profile)));

  std::set<std::filesystem::path> files;
  std::error_code absent;
  for (std::filesystem::directory_iterator it(folder_, absent), end; it != end;
       it.increment(absent))
    files.insert(*it);
  for (const std::filesystem::path& file : files) load(file, profile);
}

void Corpus::load(const std::filesystem::path& file, const harness::Scenario& profile) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(file, ignored)) return;
  const Result<std::string> text = read_stored_file(file);
  if (!text || file.stem() != fmt::format("{:016x}", hash_text(*text))) return;
  harness::ReadScenario read = harness::read_scenario(*profile.system, *text, profile.name, {},
                                                      nullptr, IdleRuleNames::accepted);
  if (!read.problems.empty() || !starts_same_programs(read.scenario, profile)) return;

  Attempt attempt{std::move(read.scenario)};
  attempt.scenario.bugs = profile.bugs;
  // The first line is "# seed N states", followed by pairs of a state and its time.
  std::istringstream head(text->substr(0, text->find('\n')));
  std::string word;
  head >> word >> word >> attempt.seed >> word;
  States states;
  State state = 0;
  for (Duration::rep at = 0; head >> state >> at;) states[state] = Duration(at);
  take(attempt, states);
}

States Corpus::take(const Attempt& attempt, const States& states) {
  States novel;
  for (const auto& [state, at] : states) {
    const auto [known, is_new] = discoveries_.try_emplace(state, Discovery{entries_.size(), at, 0});
    ++known->second.visits;
    if (!is_new) continue;
    novel[state] = at;
    states_.push_back(state);
  }
  if (!novel.empty()) entries_.push_back(attempt);
  return novel;
}

Result<> Corpus::offer(const Attempt& attempt, const States& states) {
  const States novel = take(attempt, states);
  if (novel.empty() || folder_.empty()) return {};
  std::string text = fmt::format("# seed {} states", attempt.seed);
  for (const auto& [state, at] : novel) text += fmt::format(" {} {}", state, at.count());
  text += "\n" + text_without_bugs(attempt.scenario);
  return replace_file(folder_ / fmt::format("{:016x}.toml", hash_text(text)), text);
}

/// Uses tournament selection: samples a few states and takes the least visited one.
Corpus::Lead Corpus::pick(RandomStream& random) {
  const auto any = [&] { return &discoveries_.at(states_[random.below(states_.size())]); };
  Discovery* rarest = any();
  for (int i = 1; i < tournament_size; ++i) {
    if (Discovery* other = any(); other->visits < rarest->visits) rarest = other;
  }
  ++rarest->visits;
  const Attempt& attempt = entries_[rarest->entry];
  return {attempt, std::clamp(rarest->at, Duration{}, attempt.scenario.duration - 1ms)};
}

}  // namespace faultline::harness
