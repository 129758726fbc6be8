#include "app/init/outputs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

namespace faultline::harness {

// The paths are those of OTLP, Zipkin, Jaeger, Datadog, Loki and Sentry.
bool is_telemetry(const std::string& output) {
  static const RE2 telemetry(
      R"( /(v1/(traces|logs|metrics)|api/(v\d/spans|traces|\d+/envelope)|v0\.\d/traces|loki/))");
  return RE2::PartialMatch(output, telemetry);
}

void add_outputs(const Observation& seen, const std::set<std::string>& proven, Draft& draft) {
  for (const std::string& output : proven) draft.add("writes", {output});
  for (const auto& [outputs, comment] :
       {std::pair(&seen.outputs, "The ids of the input are sent here."),
        {&seen.other_outputs, "It writes here, but not with the ids of an input."}}) {
    for (const std::string& output : *outputs) draft.add("writes", {output, comment, false});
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

  const std::vector<std::string> reads = draft.active("reads");
  std::vector<std::string> unexplained = draft.active("topics");
  std::erase_if(unexplained, [&](const std::string& topic) {
    return seen.writes_to(topic) || seen.inputs.contains(topic);
  });
  if (!proven.empty() && !reads.empty() && !unexplained.empty() &&
      draft.lists["dead_letter"].empty())
    draft.notes.push_back(
        fmt::format("No run has shown what these topics are for: {}. If one takes the records that "
                    "fail, add it to `dead_letter`.",
                    fmt::join(unexplained, ", ")));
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
