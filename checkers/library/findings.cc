#include "checkers/library/findings.h"

#include <fmt/format.h>

namespace faultline::checkers::library {

void LibraryFindings::add(std::string_view rule, const std::string& variant, std::size_t client,
                          const Sentence& what, Sighting seen,
                          const std::vector<std::size_t>& calls) {
  if (!known_.emplace(rule, variant).second) return;
  const Client& own = history_.clients[client];
  Finding& finding = findings_.emplace_back(Finding{
      .anomaly = std::string(rule),
      .sentence =
          say("{}, client {} on {}: {}", own.library.empty() ? history_.library : own.library,
              own.name, history_.processes[own.process].node, what),
      .seen = seen,
      .variant = variant});
  if (!own.settings.empty()) finding.sentence += ". Its settings: " + own.settings;
  for (const std::size_t call : calls) finding.witness.push_back(static_cast<std::uint32_t>(call));
}

Sentence call_in_words(const Call& call) {
  return say("{}, which began at {}", call.function, part::Instant{call.began});
}

std::string length_in_words(Duration length) {
  const std::int64_t ms = length / 1ms;
  if (ms < 1000) return fmt::format("{} ms", ms);
  return ms % 1000 == 0 ? fmt::format("{} s", ms / 1000)
                        : fmt::format("{}.{:03} s", ms / 1000, ms % 1000);
}

Time end_of_process(const History& history, const Client& client) {
  return history.processes[client.process].ended.value_or(history.end);
}

// A stall that begins after the deadline excuses nothing.
Time deadline_for(const History& history, const Client& client, Time from, Duration allowed) {
  Time deadline = after(from, allowed);
  for (const Stall& stall : history.stalls) {
    if (stall.from <= deadline && stall.to > from &&
        stall.node == history.processes[client.process].node)
      deadline = after(deadline, stall.length);
  }
  return deadline;
}

}  // namespace faultline::checkers::library
