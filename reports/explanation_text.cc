#include "reports/explanation_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <sstream>

namespace faultline::reports {
namespace {

constexpr std::size_t chain_columns = 110;
constexpr std::size_t bar_columns = 16;

std::string instant_text(Duration at) {
  return fmt::format("{:.3f} s", std::chrono::duration<double>(at).count());
}

std::string odds_bar(Odds odds) {
  const std::string bar((bar_columns * odds.failed + odds.runs - 1) / odds.runs, '#');
  return fmt::format("{:.<{}} {:>3}/{:<3}", bar, bar_columns, odds.failed, odds.runs);
}

std::string parts_text(const Explanation& explanation) {
  if (explanation.parts.empty()) return {};
  std::string text = "Necessary conditions (runs that still fail without each part):\n";
  for (const PartExperiment& part : explanation.parts) {
    text += fmt::format("  {:<11} {:>3}/{:<3} {}\n", need_text(part.need), part.without.failed,
                        part.without.runs, part.part);
    for (const std::string& other : part.others) text += fmt::format("{:24}or {}\n", "", other);
  }
  return text + "  " + baseline_text(explanation) + "\n\n";
}

std::string curve_text(const Explanation& explanation) {
  const std::vector<Outlook>& curve = explanation.curve;
  if (curve.empty()) return {};
  std::string text =
      "When it became inevitable (runs that fail when new random numbers are drawn from that time "
      "on):\n";
  text += fmt::format("  {:>9}  {:<24}  {}\n", "from", "with the remaining faults",
                      "with no further fault");

  const auto bars = [&](std::size_t i) {
    return odds_bar(curve[i].as_planned) + "  " + odds_bar(curve[i].fault_free);
  };
  for (std::size_t i = 0; i < curve.size(); ++i) {
    // Skip a row that equals both of its neighbours.
    if (i > 0 && i + 1 < curve.size() && bars(i - 1) == bars(i) && bars(i) == bars(i + 1)) continue;
    const bool decides = explanation.decided && explanation.decided->until == curve[i].at;
    text += fmt::format("  {:>9}  {}{}", instant_text(curve[i].at), bars(i),
                        decides ? " <- decided here" : "");
    text.resize(text.find_last_not_of(' ') + 1);
    text += '\n';
  }
  return text + "\n";
}

// Appends `text` to `line`, and wraps it over as many lines as necessary.
std::string wrapped(std::string line, const std::string& text) {
  const std::size_t indent = line.size();
  if (const std::size_t end = text.find('\n'); end != std::string::npos)
    return wrapped(line, text.substr(0, end)) +
           wrapped(std::string(indent, ' '), text.substr(end + 1));

  std::string lines;
  std::istringstream words(text);
  for (std::string word; words >> word; line += " " + word) {
    if (line.size() + word.size() < chain_columns) continue;
    lines += line + "\n";
    line.assign(indent, ' ');
  }
  return lines + line + "\n";
}

}  // namespace

std::string_view need_text(PartExperiment::Need need) {
  constexpr std::array<std::string_view, 4> texts{"necessary", "one of", "not needed",
                                                  "cannot tell"};
  return texts.at(static_cast<std::size_t>(need));
}

std::string baseline_text(const Explanation& explanation) {
  if (explanation.parts.empty()) return {};
  const bool in_doubt = std::ranges::count(explanation.parts, PartExperiment::Need::unknown,
                                           &PartExperiment::need) > 0;
  return fmt::format(
      "With all parts, {} of {} fail{}.", explanation.whole.failed, explanation.whole.runs,
      in_doubt ? ": too few to tell which parts are necessary (raise --branches or --budget)" : "");
}

std::string fix_text(const std::string& fix) { return fix.empty() ? "" : wrapped("Fix:", fix); }

std::string chain_text(const Explanation& explanation) {
  std::string text;
  for (const Cause& cause : explanation.chain)
    text += wrapped(fmt::format("  {:>9} {}", instant_text(cause.at), text.empty() ? "  " : "->"),
                    cause.text);
  return text + fix_text(explanation.fix);
}

std::string explanation_text(const Explanation& explanation) {
  return fmt::format("{}{}Why {}:\n{}", parts_text(explanation), curve_text(explanation),
                     explanation.rule, chain_text(explanation));
}

}  // namespace faultline::reports
