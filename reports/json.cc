#include "reports/json.h"

#include <nlohmann/json.hpp>

#include "reports/finding.h"

namespace faultline::reports {

using nlohmann::ordered_json;

ordered_json vacuity_json(const checkers::Vacuity& did) {
  return {{"operations", did.operations},
          {"sends", did.sends},
          {"polls", did.polls},
          {"ok", did.ok},
          {"failed", did.failed},
          {"indefinite", did.indefinite},
          {"acknowledged", did.acknowledged},
          {"acknowledged_read", did.acknowledged_read},
          {"sent_acks_0", did.sent_acks_0},
          {"sent_acks_0_read", did.sent_acks_0_read},
          {"records_read", did.records_read},
          {"ok_polls", did.ok_polls},
          {"faults", did.faults},
          {"faults_overlapping", did.faults_overlapping},
          {"partitions", did.partitions},
          {"never_polled", did.never_polled},
          {"never_read_to_end", did.never_read_to_end}};
}

checkers::Vacuity vacuity_from(const ordered_json& json) {
  checkers::Vacuity v;
  json.at("operations").get_to(v.operations);
  json.at("sends").get_to(v.sends);
  json.at("polls").get_to(v.polls);
  json.at("ok").get_to(v.ok);
  json.at("failed").get_to(v.failed);
  json.at("indefinite").get_to(v.indefinite);
  json.at("acknowledged").get_to(v.acknowledged);
  json.at("acknowledged_read").get_to(v.acknowledged_read);
  json.at("sent_acks_0").get_to(v.sent_acks_0);
  json.at("sent_acks_0_read").get_to(v.sent_acks_0_read);
  json.at("records_read").get_to(v.records_read);
  json.at("ok_polls").get_to(v.ok_polls);
  json.at("faults").get_to(v.faults);
  json.at("faults_overlapping").get_to(v.faults_overlapping);
  json.at("partitions").get_to(v.partitions);
  json.at("never_polled").get_to(v.never_polled);
  json.at("never_read_to_end").get_to(v.never_read_to_end);
  return v;
}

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
