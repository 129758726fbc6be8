#include "reports/finding.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace faultline::reports {

namespace {

namespace part = checkers::part;
using Json = nlohmann::ordered_json;

Json operation_json(std::uint32_t operation, const checkers::LogHistory* history) {
  Json json{{"op", operation}};
  if (history == nullptr) return json;
  json["client"] = history->names.process(history->operations[operation].process);
  json["text"] = checkers::describe(*history, operation);
  return json;
}

// Returns the distinct items of one kind that a sentence mentions, in order of appearance.
template <class Kind, class Tell>
Json all_of(const checkers::Sentence& sentence, Tell tell) {
  Json list = Json::array();
  for (const checkers::Part& each : sentence.parts()) {
    const auto* found = std::get_if<Kind>(&each);
    if (found == nullptr) continue;
    if (Json told = tell(*found); std::ranges::find(list, told) == list.end())
      list.push_back(std::move(told));
  }
  return list;
}

}  // namespace

std::string finding_text(const checkers::Finding& finding, const checkers::LogHistory* history) {
  const std::string text =
      history == nullptr ? to_text(finding.sentence) : to_text(finding.sentence, *history);
  return finding.seen ? "at " + checkers::seconds_text(finding.seen->at) + ", " + text : text;
}

Json finding_json(const checkers::Finding& finding, const checkers::LogHistory* history) {
  const checkers::Names names = history == nullptr ? checkers::Names() : history->names;
  const checkers::Rule& rule = checkers::rule_of(finding.anomaly);
  Json json{{"anomaly", finding.anomaly},
            {"failure", finding.failure},
            {"severity", to_string(rule.severity)},
            {"rule", rule.promise},
            {"source", rule.source},
            {"text", finding_text(finding, history)}};

  if (!finding.variant.empty()) json["variant"] = finding.variant;
  if (!finding.subject.empty()) json["subject"] = finding.subject.name;
  if (finding.subject.partition) {
    json["topic"] = finding.subject.partition->topic;
    json["partition"] = finding.subject.partition->partition;
  }
  if (finding.seen) json["seen_ns"] = finding.seen->at.time_since_epoch().count();

  json["offsets"] =
      all_of<part::Offset>(finding.sentence, [](part::Offset offset) { return offset.offset; });
  json["values"] = all_of<part::Value>(finding.sentence,
                                       [&](part::Value value) { return names.value(value.value); });
  json["nodes"] =
      all_of<part::Node>(finding.sentence, [&](part::Node node) { return names.node(node.node); });
  json["numbers"] =
      all_of<part::Number>(finding.sentence, [](part::Number number) { return number.number; });
  json["operations"] = Json::array();
  for (const std::uint32_t operation : finding.witness)
    json["operations"].push_back(operation_json(operation, history));
  return json;
}

std::int64_t record_of(const checkers::Finding& finding, const checkers::LogHistory& history) {
  if (finding.record) return *finding.record;
  const auto partition = history.find_partition(finding.subject.name);
  for (const checkers::Part& part : finding.sentence.parts()) {
    if (const auto* position = std::get_if<checkers::part::Offset>(&part)) return position->offset;
    const auto* named = std::get_if<checkers::part::Value>(&part);
    if (named == nullptr) continue;
    for (const checkers::LogRecord& record : history.records) {
      if (record.value == named->value && record.partition == partition &&
          record.offset != checkers::no_offset)
        return record.offset;
    }
  }
  return checkers::no_offset;
}

}  // namespace faultline::reports
