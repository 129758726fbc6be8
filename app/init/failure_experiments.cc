#include "app/init/failure_experiments.h"

#include <fmt/format.h>

#include <algorithm>

namespace faultline::harness {

std::vector<FailureExperiments::Experiment> FailureExperiments::with_damage(
    const std::string& channel, const Sample& sample) {
  return {{"with records that lack their members", channel,
           with_other_value(sample.input_template, R"({"unexpected": "{{id}}"})")},
          {"with malformed records", channel,
           with_other_value(sample.input_template, "{damaged {{id}}")}};
}

Result<Observation> FailureExperiments::run(const Experiment& experiment,
                                            const std::set<std::string>& read) {
  const std::string key = experiment.what + experiment.channel + experiment.input_template;
  if (read.empty() && known_.contains(key)) return known_.at(key);

  const auto change = [&](Draft& draft) {
    // The program may refuse to start without the topic of its usual input.
    for (const std::string& usual : draft.active("reads")) {
      if (IoChannel(usual).is_topic()) draft.add("topics", {usual});
    }
    draft.lists["reads"] = {{experiment.channel}};
    draft.texts["input_template"] = {experiment.input_template};
    draft.checks.clear();
    for (const std::string& output : read) draft.add("writes", {output});
  };
  Observation seen = TRY(or_nothing_seen(
      runs_.run(watched_records, fmt::format("{} in {}", experiment.what, experiment.channel),
                change, experiment.fault)));
  known_.try_emplace(key, seen);
  return seen;
}

Result<DamagedRuns> FailureExperiments::damage(const InputAttempt& attempt) {
  ENSURE(attempt.takes_damage());
  const std::vector<Experiment> both = with_damage(attempt.input.channel, attempt.sample);
  DamagedRuns seen;
  seen.other_members = TRY(run(both.front()));
  seen.malformed = TRY(run(both.back()));
  return seen;
}

Result<const InputCandidate*> FailureExperiments::source_of_retries(
    const InputAttempt& attempt, std::span<const InputCandidate> inputs) {
  const Observation own = TRY(damage(attempt)).other_members;
  for (const InputCandidate& other : inputs) {
    if (other.channel == attempt.input.channel || own.read_back.contains(other.channel)) continue;
    const Observation seen = TRY(run(with_damage(other.channel, attempt.sample).front()));
    if (seen.read_back.contains(attempt.input.channel)) return &other;
  }
  return nullptr;
}

/// A program may read its dead letters, to log them. A good record in a retry topic gets processed.
Result<bool> FailureExperiments::leads_nowhere(const std::string& topic,
                                               const InputAttempt& attempt) {
  if (topic.empty() || topic == attempt.input.channel || attempt.seen.read_back.contains(topic))
    return false;
  const Observation seen = TRY(run({"with good records", topic, attempt.sample.input_template}));
  return seen.inputs.contains(topic) && seen.read_back.empty() &&
         std::ranges::find_first_of(seen.outputs, attempt.proven) == seen.outputs.end();
}

Result<std::vector<DraftLine>> FailureExperiments::dead_letters(const InputAttempt& attempt) {
  std::vector<Experiment> experiments;
  if (attempt.takes_damage()) experiments = with_damage(attempt.input.channel, attempt.sample);
  for (const ServerFault& fault : attempt.seen.possible_faults) {
    const std::string server = fault.server.empty() ? "a broker" : fault.server;
    experiments.push_back({fault.kind == ServerFault::Kind::refusal
                               ? "with a server that refuses one record"
                               : "with an outage of " + server,
                           attempt.input.channel, attempt.sample.input_template, fault});
  }

  std::vector<DraftLine> lines;
  for (const Experiment& experiment : experiments) {
    const Observation seen = TRY(run(experiment));
    std::set<std::string> found = outputs_of_failure(seen, attempt.seen);
    for (const DraftLine& line : lines) found.erase(line.value);

    // A table of retries is empty again in the end.
    std::set<std::string> stores = found;
    std::erase_if(stores, is_message_output);
    if (!stores.empty()) {
      const Observation end = TRY(run(experiment, stores));
      std::erase_if(found, [&](const std::string& one) {
        return stores.contains(one) && !end.stored_outputs.contains(one);
      });
    }

    if (TRY(leads_nowhere(seen.last_read_back, attempt))) found.insert(seen.last_read_back);
    for (const std::string& output : found)
      lines.push_back(
          {output, fmt::format("The program has written here in a run {}, and not in a usual run.",
                               experiment.what)});
  }
  return lines;
}

}  // namespace faultline::harness
