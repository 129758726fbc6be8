#include "harness/campaign/encoding.h"

#include "harness/why/run_record.h"
#include "reports/json_fields.h"
#include "reports/json_text.h"

namespace faultline::checkers {

void list_fields(const reports::JsonFields& field, Subject& it) {
  if (!field.reading) it = {it.kind, it.plain_name()};
  field("kind", it.kind)("name", it.name);
}

void list_fields(const reports::JsonFields& field, RunEvent& it) {
  field("kind", it.kind)("node", it.node)("text", it.text)("subjects", it.subjects)(
      "weight", it.weight)("role", it.role);
  field("at_ns", it.at)("offsets", it.offsets)("because_of", it.because_of);
}

}  // namespace faultline::checkers

namespace faultline::harness {

using reports::JsonFields;

void list_fields(const JsonFields& field, Reason& it) {
  field("rule", it.rule)("variant", it.variant);
}
void list_fields(const JsonFields& field, Interest& it) {
  field("subject", it.subject)("least", it.least);
}
void list_fields(const JsonFields& field, WitnessSpan& it) {
  field("subject", it.subject)("from_ns", it.from)("until_ns", it.until);
}

void list_fields(const JsonFields& field, RunOutcome& it) {
  field("failed", it.failed)("hash", it.hash)("reasons", it.reasons)("crash", it.crash);
  field("impact", it.impact)("unfired", it.unfired)("threads", it.threads);
  field("has_failed_check", it.has_failed_check);
}

void list_fields(const JsonFields& field, TracedRequest& it) {
  field("node", it.node)("probe", it.probe)("occurrence", it.occurrence)("text", it.text);
  field("role", it.role)("one_way", it.is_one_way)("id", it.id)("input", it.input)("row", it.row);
}

void list_fields(const JsonFields& field, CodeLeads& it) {
  field("application", it.application)("mistake", it.mistake)("requests", it.requests);
  field("libraries", it.libraries)("opened_files", it.opened_files);
}

void list_fields(const JsonFields& field, LossStep& it) {
  field("event", it.event)("records", it.records)("since_ns", it.since);
}
void list_fields(const JsonFields& field, Violation& it) {
  field("rule", it.rule)("subjects", it.subjects)("text", it.text)("from_ns", it.from)("at_ns",
                                                                                       it.at);
  field("witness_times", it.witness_times)("root", it.root)("offset", it.offset)(
      "witness", it.witness)("spans", it.spans);
  field("interests", it.interests)("fix", it.fix)("groups", it.groups)("leads", it.leads);
  field("sequences", it.sequences)("losses", it.losses);
}

void list_fields(const JsonFields& field, RunRecord& it) {
  field("violations", it.violations)("outcome", it.outcome)("simulated_ns", it.simulated)(
      "trace_events", it.trace_events);
}

namespace {

template <class T>
std::string encode_fields(T value) {
  nlohmann::ordered_json json;
  JsonFields{json, false}.carry(value);
  return reports::json_text(json);
}

template <class T>
void decode_fields(const std::string& text, T& value) {
  nlohmann::ordered_json json = nlohmann::ordered_json::parse(text);
  JsonFields{json, true}.carry(value);
}

}  // namespace

std::string encode(const RunEvent& event) { return encode_fields(event); }
std::string encode(const RunOutcome& outcome) { return encode_fields(outcome); }
std::string encode(const RunRecord& record) { return encode_fields(record); }
void decode(const std::string& text, RunEvent& event) { decode_fields(text, event); }
void decode(const std::string& text, RunOutcome& outcome) { decode_fields(text, outcome); }
void decode(const std::string& text, RunRecord& record) { decode_fields(text, record); }

}  // namespace faultline::harness
