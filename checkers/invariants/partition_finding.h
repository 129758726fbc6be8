// Helpers that the invariant checkers share. They format findings and search lists of nodes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// Identifies a broken rule. If the rule can be broken in several ways, a variant distinguishes
/// them, as in {anomaly::durable_forgotten, "log-end"}.
struct FindingId {
  FindingId(std::string_view rule, std::string_view way = {}) : anomaly(rule), variant(way) {}

  std::string_view anomaly;
  std::string_view variant;
};

/// Builds a finding. Its sentence begins with the name of `subject`, unless `subject` is empty.
template <class... Arguments>
Finding finding_about(FindingId id, const Subject& subject,
                      SentencePattern<sizeof...(Arguments)> pattern,
                      const Arguments&... arguments) {
  const Sentence what = say(pattern, arguments...);
  return {.anomaly = std::string(id.anomaly),
          .subject = subject,
          .sentence = subject.empty() ? what : say("{}: {}", subject.name, what),
          .variant = std::string(id.variant)};
}

template <class... Arguments>
void add(std::vector<Finding>& findings, FindingId id, const Subject& subject,
         SentencePattern<sizeof...(Arguments)> pattern, const Arguments&... arguments) {
  findings.push_back(finding_about(id, subject, pattern, arguments...));
}

inline bool contains(const std::vector<std::int32_t>& nodes, std::int32_t node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

/// Returns text such as "node 1, node 2".
inline Sentence list_of(const std::vector<std::int32_t>& nodes) {
  Sentence list = nodes.empty() ? "no broker" : "";
  for (std::size_t i = 0; i < nodes.size(); ++i)
    list += say("{}{}", i == 0 ? "" : ", ", part::Node{nodes[i]});
  return list;
}

}  // namespace faultline::checkers
