#include "reports/explanation_text.h"

#include <fmt/format.h>

#include <sstream>

namespace faultline::reports {
namespace {

constexpr std::size_t chain_columns = 110;
constexpr std::size_t bar_columns = 16;

std::string instant_text(Duration at) { return fmt::format("{:.3f} s", std::chrono::duration<double>(at).count()); }

std::string odds_bar(Odds odds) {
  const std::string bar((bar_columns * odds.failed + odds.runs - 1) / odds.runs, '#');
  return fmt::format("{:.<{}} {:>3}/{:<3}", bar, bar_columns, odds.failed, odds.runs);
}

std::string parts_text(const Explanation& explanation) {
  if (explanation.parts.empty()) return {};
  std::string text = "What it takes (runs that still fail without each part):\n";
  for (const PartTrial& part : explanation.parts) {
    const bool either = part.need == PartTrial::Need::either;
    const char* need = part.need == PartTrial::Need::necessary ? "necessary" : either ? "one of" : "not needed";
    text += fmt::format("  {:<10} {:>3}/{:<3} {}\n", need, part.without.failed, part.without.runs, part.part);
    for (const std::string& other : part.others) text += fmt::format("{:23}or {}\n", "", other);
  }
  return text + (explanation.curve.empty() ? "" : "  " + baseline_text(explanation) + "\n") + "\n";
}

std::string curve_text(const Explanation& explanation) {
  const std::vector<Outlook>& curve = explanation.curve;
  if (curve.empty()) return {};
  std::string text = "When it was decided (futures that fail, with fresh random streams from an instant on):\n";
  text += fmt::format("  {:>9}  {:<24}  {}\n", "from", "with the faults to come", "with no further fault");
  const auto bars = [&](std::size_t i) { return odds_bar(curve[i].as_planned) + "  " + odds_bar(curve[i].calm); };
  for (std::size_t i = 0; i < curve.size(); ++i) {
    if (i > 0 && i + 1 < curve.size() && bars(i - 1) == bars(i) && bars(i) == bars(i + 1)) continue;
    const bool decides = explanation.decided && explanation.decided->until == curve[i].at;
    text += fmt::format("  {:>9}  {}{}", instant_text(curve[i].at), bars(i), decides ? " <- decided here" : "");
    text.resize(text.find_last_not_of(' ') + 1);
    text += '\n';
  }
  return text + "\n";
}

}  // namespace

std::string baseline_text(const Explanation& explanation) {
  if (explanation.curve.empty() || explanation.parts.empty()) return {};
  const Odds whole = explanation.curve.front().as_planned;
  const char* doubt = whole.failed < 3 ? ": so rarely that a part may be necessary for the timing alone" : "";
  return fmt::format("With all parts, {} of {} fail{}.", whole.failed, whole.runs, doubt);
}

std::string chain_text(const Explanation& explanation) {
  std::string text;
  for (const Cause& cause : explanation.chain) {
    std::string line = fmt::format("  {:>9} {}", instant_text(cause.at), text.empty() ? "  " : "->");
    const std::size_t indent = line.size();
    std::istringstream words(cause.text);
    for (std::string word; words >> word; line += " " + word) {
      if (line.size() + word.size() < chain_columns) continue;
      text += line + "\n";
      line.assign(indent, ' ');
    }
    text += line + "\n";
  }
  return text;
}

std::string explanation_text(const Explanation& explanation) {
  return fmt::format("{}{}Why {}:\n{}", parts_text(explanation), curve_text(explanation), explanation.rule,
                     chain_text(explanation));
}

}  // namespace faultline::reports
