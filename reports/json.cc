#include "reports/json.h"

#include <nlohmann/json.hpp>

#include "reports/finding.h"
#include "reports/service_json.h"

namespace faultline::reports {

using nlohmann::ordered_json;

ordered_json vacuity_json(const checkers::Vacuity& did) { return to_json_value(did); }

ordered_json verdict_json(const checkers::Verdict& verdict, const checkers::LogHistory* history) {
  ordered_json json{{"verdict", to_string(verdict.outcome)}};
  if (!verdict.reason.empty()) json["reason"] = verdict.reason;
  json["anomalies"] = ordered_json::array();
  for (const checkers::AnomalyCount& entry : verdict.counts) {
    json["anomalies"].push_back(
        {{"anomaly", entry.anomaly}, {"count", entry.count}, {"failure", entry.failure}});
  }
  json["findings"] = ordered_json::array();
  for (const checkers::Finding& finding : verdict.findings)
    json["findings"].push_back(finding_json(finding, history));
  json["tested"] = vacuity_json(verdict.vacuity);
  return json;
}

}  // namespace faultline::reports
