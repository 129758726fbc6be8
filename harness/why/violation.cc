#include "harness/why/violation.h"

#include <algorithm>
#include <utility>

namespace faultline::harness {
namespace {

// Shortens a finding's text, which may quote the whole state of a node.
std::string abridged(const std::string& text) {
  constexpr std::size_t longest = 200;
  return text.size() <= longest ? text : text.substr(0, text.rfind(' ', longest)) + " ...";
}

}  // namespace

bool is_client(const Subject& subject) { return subject.overlaps(client_subject({})); }

bool is_about_other_client(const RunEvent& event, std::span<const Subject> subjects) {
  return std::ranges::any_of(event.subjects, is_client) &&
         std::ranges::any_of(subjects, is_client) &&
         std::ranges::none_of(
             subjects, [&](const Subject& one) { return is_client(one) && event.is_about(one); });
}

Violation plain_violation(const checkers::Finding& finding, const checkers::Names& names,
                          std::vector<Time> witness_times, Time end) {
  std::vector<Time> times = witness_times;
  if (finding.seen) times.push_back(finding.seen->at);
  if (finding.seen && finding.anomaly == checkers::anomaly::bound_exceeded)
    times.push_back(finding.seen->from);
  for (const checkers::Part& part : finding.sentence.parts()) {
    if (const auto* instant = std::get_if<checkers::part::Instant>(&part))
      times.push_back(instant->at);
  }
  // A command checks the whole history, so a fault after the operation that it names may matter.
  if (times.empty() || finding.anomaly == checkers::anomaly::property_violated)
    times.push_back(end);

  std::vector<Subject> subjects = finding.also_about;
  if (!finding.subject.empty()) subjects.insert(subjects.begin(), finding.subject);
  const auto [from, at] = std::ranges::minmax(times);
  const reports::ReportSubject subject{subjects.empty() ? Subject() : subjects.front(),
                                       finding.record};
  return {.rule = finding.anomaly,
          .subjects = std::move(subjects),
          .text = to_text(finding.sentence, names),
          .from = from,
          .at = at,
          .witness_times = std::move(witness_times),
          .subject = subject};
}

void find_root(Violation& violation, std::span<const Violation> earlier) {
  for (const Violation& root : earlier) {
    RunEvent event{.kind = root.rule,
                   .text = abridged(root.text) + " (" + root.rule + ")",
                   .subjects = root.subjects,
                   .at = root.at};
    const bool elsewhere = !violation.subjects.empty() && !root.subjects.empty() &&
                           !event.is_about(violation.subjects.front());
    if (elsewhere || root.at > violation.at || root.at < Time{}) continue;
    if (violation.subjects.empty() && !root.subjects.empty()) {
      violation.subjects = root.subjects;
      violation.subject = root.subject;
    }
    violation.root = std::move(event);
    return;
  }
}

}  // namespace faultline::harness
