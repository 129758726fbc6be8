// A summary as JSON and back. Each struct lists its fields once, for both directions.
#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "reports/harm_json.h"
#include "reports/json_text.h"
#include "reports/page/summary.h"

namespace faultline::reports {
namespace {

using nlohmann::ordered_json;

constexpr int deepest_json = 16;

constexpr std::array<std::string_view, 3> names_of(Cause::Kind) { return {"fault", "reaction", "violation"}; }
constexpr std::array<std::string_view, 3> names_of(PartTrial::Need) { return {"necessary", "either", "needless"}; }

// Moves values between a struct and its JSON. A key that is missing or null leaves its field as it is.
struct Fields {
  ordered_json& json;
  bool reading;

  template <class T>
  const Fields& operator()(const char* key, T& field) const {
    if (!reading || !json[key].is_null()) Fields{json[key], reading}.carry(field);
    return *this;
  }

  template <class T>
  void carry(T& value) const {
    if constexpr (std::is_enum_v<T>) {
      const auto names = names_of(value);
      std::string name(names.at(static_cast<std::size_t>(value)));
      carry(name);
      if (const auto known = std::ranges::find(names, name); known != names.end()) value = static_cast<T>(known - names.begin());
    } else if (reading) {
      json.get_to(value);
    } else {
      json = value;
    }
  }
  template <class T>
  void carry(std::vector<T>& list) const {
    if (reading) list.resize(json.size());
    if (!reading) json = ordered_json::array();
    for (std::size_t i = 0; i < list.size(); ++i) Fields{json[i], reading}.carry(list[i]);
  }
  template <class T>
  void carry(std::optional<T>& value) const {
    if (reading) value.emplace();
    if (value) carry(*value);
  }
  void carry(Duration& time) const {
    std::int64_t ns = time.count();
    carry(ns);
    time = Duration(ns);
  }

  void carry(Facts::value_type& it) const { (*this)("name", it.first)("value", it.second); }
  void carry(Cause& it) const {
    (*this)("kind", it.kind)("at_ns", it.at)("node", it.node)("partition", it.partition)("text", it.text);
  }
  void carry(Odds& it) const { (*this)("failed", it.failed)("runs", it.runs); }
  void carry(PartTrial& it) const { (*this)("part", it.part)("need", it.need)("without", it.without)("others", it.others); }
  void carry(Outlook& it) const { (*this)("at_ns", it.at)("as_planned", it.as_planned)("calm", it.calm); }
  void carry(Decision& it) const { (*this)("from_ns", it.from)("until_ns", it.until); }
  void carry(Explanation& it) const {
    (*this)("rule", it.rule)("chain", it.chain)("parts", it.parts)("curve", it.curve)("decided", it.decided);
    (*this)("runs", it.runs)("complete", it.complete);
  }
  void carry(Summary& it) const {
    (*this)("name", it.name)("verdict", it.verdict)("anomaly", it.anomaly)("headline", it.headline)("sentence", it.sentence);
    (*this)("harm", it.harm)("harm_as_found", it.harm_as_found)("caveat", it.caveat);
    (*this)("promise", it.promise)("source", it.source)("command", it.command)("build", it.build)("seed", it.seed);
    (*this)("hash", it.hash)("settings", it.settings)("mistakes", it.mistakes)("origin", it.origin)("needs", it.needs);
    (*this)("explanation", it.explanation)("covered", it.covered)("details", it.details)("scenario", it.scenario);
  }
};

}  // namespace

std::string summary_json(const Summary& summary) {
  ordered_json json{{"faultline_report", 1}};
  Summary copy = summary;
  Fields{json, false}.carry(copy);
  json["findings"] = ordered_json::parse(summary.findings);
  return json_text(json, 1) + "\n";
}

Result<Summary> read_summary(std::string_view text) {
  try {
    // The library copies and writes values by recursion, so what lies too deep is dropped.
    ordered_json json = ordered_json::parse(text, [](int depth, auto, ordered_json&) { return depth < deepest_json; });
    if (json.at("faultline_report") != 1) return Error(Errc::malformed, "the report is of a newer format than this build reads");
    Summary summary;
    Fields{json, true}.carry(summary);
    summary.findings = json.at("findings").dump();
    return summary;
  } catch (const ordered_json::exception& error) {
    return Error(Errc::malformed, std::string("the report is damaged: ") + error.what());
  }
}

}  // namespace faultline::reports
