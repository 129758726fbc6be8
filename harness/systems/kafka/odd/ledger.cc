#include "harness/systems/kafka/odd/ledger.h"

#include <fmt/format.h>

#include "checkers/examined.h"
#include "checkers/rules.h"

namespace faultline::harness::odd {
namespace {

constexpr checkers::RuleSet checked_odd_requests{"plausible and odd requests",
                                                 {checkers::anomaly::unhandled_request}};

}  // namespace

std::string variant_of_failure(protocol::ApiKey api, const Failure& failure) {
  if (failure.may_be_bystander) return failure.symptom;
  return fmt::format("{}/{}", protocol::to_string(api), failure.symptom);
}

void Ledger::add(const Request& request, std::span<const Oddity> oddities, const Failure& failure,
                 const std::string& sending, Time at) {
  if (oddities.size() == 1) known_.emplace(request.api, oddities[0].path + " " + oddities[0].how);
  std::string paths;
  std::string fields;
  for (const Oddity& oddity : oddities) {
    paths += oddity.path + " ";
    fields += fmt::format("{}{}: {}", fields.empty() ? "" : ", ", oddity.path, oddity.how);
  }

  const std::string_view name = protocol::to_string(request.api);
  const std::string variant = variant_of_failure(request.api, failure);
  constexpr Duration background = 5s;
  findings_.try_emplace(
      {variant, fmt::format("{} {}", name, paths)},
      checkers::Finding{.anomaly = std::string(checkers::anomaly::unhandled_request),
                        .sentence = fmt::format("{} v{} ({}) {}. {}: {}", name, request.version,
                                                fields.empty() ? "no odd field" : fields,
                                                failure.what, sending, to_string(request)),
                        .seen = checkers::Sighting{after(at, -background), at},
                        .variant = variant});
}

// A verdict keeps all of its findings, and single findings are only counted after the first few.
void Ledger::report(Run& run) const {
  if (rounds_ > 0) run.count(checked_odd_requests, checked_);
  checkers::Verdict verdict;
  verdict.outcome = checkers::Verdict::Outcome::invalid;
  for (const auto& [key, finding] : findings_) verdict.findings.push_back(finding);
  if (verdict.findings.empty() || run.is_beyond_fault_model()) return;
  verdict.counts = {{verdict.findings.front().anomaly, true, findings_.size()}};
  run.report(verdict);
}

}  // namespace faultline::harness::odd
