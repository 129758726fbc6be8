#include "app/init/outputs.h"

#include <re2/re2.h>

#include <algorithm>

namespace faultline::harness {

bool is_named_like_dead_letters(const std::string& output) {
  std::string words = output;
  RE2::GlobalReplace(&words, "([a-z])([A-Z])", R"(\1 \2)");
  return RE2::PartialMatch(
      words,
      R"((?i)(^|[^a-z])(dl[qtx]|dead|errors?|failed|failures?|invalid|rejected|rejects|parking|poison)($|[^a-z]|letter|lot))");
}

// The paths are those of OTLP, Zipkin, Jaeger, Datadog, Loki and Sentry.
bool may_be_result(const std::string& output) {
  static const RE2 telemetry(
      R"( /(v1/(traces|logs|metrics)|api/(v\d/spans|traces|\d+/envelope)|v0\.\d/traces|loki/))");
  return !is_named_like_dead_letters(output) && !RE2::PartialMatch(output, telemetry) &&
         !RE2::PartialMatch(output, "(?i)retr(y|ies)");
}

void add_outputs(const Observation& seen, const std::set<std::string>& proven, Draft& draft) {
  for (const std::string& output : proven) draft.add("writes", {output});
  for (const auto& [outputs, comment] :
       {std::pair(&seen.outputs, "The ids of the input are sent here."),
        {&seen.other_outputs, "It writes here, but not with the ids of an input."}}) {
    for (const std::string& output : *outputs) {
      if (!is_named_like_dead_letters(output)) draft.add("writes", {output, comment, false});
    }
  }
  if (proven.empty() && seen.prints_ids)
    draft.add(
        "writes",
        {std::string(standard_output),
         "It prints the ids of its input. Enable this if those lines are its result.", false});
  for (const std::string& call : seen.default_responses)
    draft.add("responses",
              {call + " 200 {}",
               "This is the default. Change it if the program reads the response.", false});

  std::set<std::string> all = seen.outputs;
  all.insert(seen.other_outputs.begin(), seen.other_outputs.end());
  for (const std::string& topic : draft.active("topics")) all.insert(topic);
  // A topic keeps its dead letters, also if the program reads them.
  for (const std::string& input : seen.inputs) {
    if (IoChannel(input).is_topic()) all.insert(input);
  }
  for (const std::string& input : draft.active("reads")) all.erase(input);
  for (const std::string& output : all) {
    if (is_named_like_dead_letters(output) && !proven.contains(output))
      draft.add("dead_letter", {output, "By its name, this takes the records that fail."});
  }
  const std::vector<std::string> reads = draft.active("reads");
  if (draft.lists["dead_letter"].empty() && !reads.empty() &&
      IoChannel(reads.front()).kind != IoChannel::Kind::http)
    draft.add("dead_letter", {reads.front().substr(0, reads.front().find(':') + 1) + "NAME",
                              "If the program has a place for records that fail, name it. "
                              "Otherwise they count as lost.",
                              false});

  // The test creates the topics of its inputs and outputs anyway.
  for (const char* key : {"reads", "writes", "dead_letter"}) {
    const std::vector<std::string> named = draft.active(key);
    std::erase_if(draft.lists["topics"],
                  [&](const DraftLine& line) { return std::ranges::count(named, line.value) > 0; });
  }
}

}  // namespace faultline::harness
