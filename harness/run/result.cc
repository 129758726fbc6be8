#include "harness/run/result.h"

#include <algorithm>

#include "checkers/rules.h"

namespace faultline::harness {

std::string figures_text(const std::vector<Figure>& figures) {
  std::string text;
  for (const Figure& figure : figures) text += (text.empty() ? "" : ", ") + std::to_string(figure.count) + " " + figure.noun;
  return text;
}

std::vector<checkers::Finding> RunResult::tolerated_losses() const {
  std::vector<checkers::Finding> losses;
  for (const checkers::Finding& finding : log.findings) {
    if (!finding.failure && checkers::is_loss(finding.anomaly)) losses.push_back(finding);
  }
  return losses;
}

std::uint64_t RunResult::figure(std::string_view id) const {
  const auto found = std::ranges::find(figures, id, &Figure::id);
  return found == figures.end() ? 0 : found->count;
}

std::string_view to_string(RunResult::Outcome outcome) {
  switch (outcome) {
    case RunResult::Outcome::valid: return "valid";
    case RunResult::Outcome::safety: return "safety violated";
    case RunResult::Outcome::liveness: return "liveness violated";
    case RunResult::Outcome::internal: return "internal error";
    case RunResult::Outcome::vacuous: return "tested nothing";
  }
  return "?";
}

}  // namespace faultline::harness
