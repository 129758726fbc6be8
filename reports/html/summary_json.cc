// Converts a summary to and from JSON. Each struct lists its fields once, for both directions.
#include <array>
#include <nlohmann/json.hpp>

#include "reports/html/summary.h"
#include "reports/json_fields.h"
#include "reports/json_text.h"

namespace faultline::reports {

using nlohmann::ordered_json;

constexpr int deepest_json = 16;

constexpr std::array<std::string_view, 3> names_of(Cause::Kind) {
  return {"fault", "reaction", "violation"};
}
constexpr std::array<std::string_view, 4> names_of(PartExperiment::Need) {
  return {"necessary", "either", "needless", "unknown"};
}

struct NamedFact {
  std::string name;
  std::string value;
};

void list_fields(const JsonFields& field, NamedFact& it) {
  field("name", it.name)("value", it.value);
}

// A summary has each fact as an object, and not as a pair.
static void list_facts(const JsonFields& field, const char* key, Facts& facts) {
  std::vector<NamedFact> named;
  for (const auto& [name, value] : facts) named.push_back({name, value});
  field(key, named);
  facts.clear();
  for (const auto& [name, value] : named) facts.emplace_back(name, value);
}

void list_fields(const JsonFields& field, Cause& it) {
  field("kind", it.kind)("at_ns", it.at)("node", it.node)("subject", it.subject)("text", it.text)(
      "id", it.id)("is_damage", it.is_damage);
  if (field.reading || it.is_needed) field("is_needed", it.is_needed);
  if (field.reading || it.records_lost > 0)
    field("records_lost", it.records_lost)("lost_since_ns", it.lost_since);
}
void list_fields(const JsonFields& field, Odds& it) { field("failed", it.failed)("runs", it.runs); }
void list_fields(const JsonFields& field, PartExperiment& it) {
  field("part", it.part)("need", it.need)("without", it.without)("others", it.others)("fault_id",
                                                                                      it.fault_id);
}
void list_fields(const JsonFields& field, Outlook& it) {
  field("at_ns", it.at)("as_planned", it.as_planned)("fault_free", it.fault_free);
}
void list_fields(const JsonFields& field, Decision& it) {
  field("from_ns", it.from)("until_ns", it.until);
}
void list_fields(const JsonFields& field, RecordHistory& it) {
  field("subject", it.subject)("baseline", it.baseline)("run", it.run);
  field("first_difference", it.first_difference);
}
void list_fields(const JsonFields& field, SequenceStep& it) {
  field("at_ns", it.at)("from", it.from)("to", it.to)("label", it.label);
  field("content", it.content)("problem", it.problem);
}
void list_fields(const JsonFields& field, Sequence& it) {
  field("title", it.title)("steps", it.steps);
}
void list_fields(const JsonFields& field, StackFrame& it) {
  field("file", it.file)("line", it.line)("function", it.function)("source", it.source);
  field("is_own", it.is_own);
}
void list_fields(const JsonFields& field, StackTrace& it) {
  field("heading", it.heading)("frames", it.frames);
}
void list_fields(const JsonFields& field, CauseGroup& it) {
  field("records", it.records)("symptom", it.symptom)("cause", it.cause)("mistake", it.mistake);
  field("fix", it.fix)("history", it.history)("stack", it.stack)("setting", it.setting);
}
void list_fields(const JsonFields& field, Explanation& it) {
  field("rule", it.rule)("chain", it.chain)("parts", it.parts)("curve", it.curve)("decided",
                                                                                  it.decided);
  field("whole", it.whole)("runs", it.runs)("complete", it.complete)("fix", it.fix);
  field("history", it.history)("stack", it.stack);
  if (field.reading || it.setting) field("setting", it.setting);
  if (field.reading || !it.threads.empty()) field("threads", it.threads);
  if (field.reading || it.groups.size() > 1) field("groups", it.groups);
  if (field.reading || !it.sequences.empty()) field("sequences", it.sequences);
}
void list_fields(const JsonFields& field, LifeStep& it) {
  field("from_ns", it.from)("until_ns", it.until)("who", it.who)("what", it.what);
  field("ending", it.ending)("is_offending", it.is_offending);
}
void list_fields(const JsonFields& field, RecordLife& it) {
  field("subject", it.subject)("steps", it.steps);
}
void list_fields(const JsonFields& field, ReadFiles& it) {
  field("directory", it.directory);
  list_facts(field, "hashes", it.hashes);
}
void list_fields(const JsonFields& field, Summary& it) {
  field("name", it.name)("verdict", it.verdict)("anomaly", it.anomaly)("headline", it.headline)(
      "sentence", it.sentence);
  field("impact", it.impact)("impact_as_found", it.impact_as_found)("caveat", it.caveat);
  field("guarantee", it.promise)("source", it.source)("command", it.command)("build", it.build)(
      "seed", it.seed);
  field("hash", it.hash)("settings", it.settings)("mistakes", it.mistakes)("origin", it.origin)(
      "needs", it.needs);
  field("explanation", it.explanation);
  list_facts(field, "service", it.service);
  list_facts(field, "covered", it.covered);
  field("details", it.details)("scenario", it.scenario)("real", it.is_real);
  if (field.reading || it.life) field("life", it.life);
  if (field.reading || !it.read_files.hashes.empty()) field("read_files", it.read_files);
  if (field.reading || it.in_real_time) field("real_time", it.in_real_time);
  if (it.is_real) field("scenario_as_run", it.scenario_as_run);
  if (field.reading || !it.matrix.rows.empty()) field("matrix", it.matrix);
}

std::string summary_json(const Summary& summary) {
  ordered_json json{{"faultline_report", 1}};
  Summary copy = summary;
  JsonFields{json, false}.carry(copy);
  json["findings"] = ordered_json::parse(summary.findings);
  return json_text(json, 1) + "\n";
}

Result<Summary> read_summary(std::string_view text) {
  try {
    // The library copies and writes values recursively, so values that are nested too deeply are
    // dropped.
    ordered_json json = ordered_json::parse(
        text, [](int depth, auto, ordered_json&) { return depth < deepest_json; });
    if (json.at("faultline_report") != 1)
      return Error(Errc::malformed, "the report has a newer format than this build can read");
    Summary summary;
    JsonFields{json, true}.carry(summary);
    summary.findings = json.at("findings").dump();
    return summary;
  } catch (const ordered_json::exception& error) {
    return Error(Errc::malformed, std::string("the report is damaged: ") + error.what());
  }
}

}  // namespace faultline::reports
