#include "harness/campaign/encoding.h"

#include "harness/campaign/seed_answer.h"
#include "harness/campaign/seed_report.h"
#include "harness/why/run_record.h"
#include "reports/json_fields.h"
#include "reports/json_text.h"
#include "reports/service_json.h"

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

static void list_fields(const reports::JsonFields& field, AnomalyCount& it) {
  field("anomaly", it.anomaly)("failure", it.failure)("count", it.count);
  field("in_history", it.is_in_history);
}

}  // namespace faultline::checkers

namespace faultline::reports {

static void list_fields(const JsonFields& field, ReportSubject& it) {
  field("of", it.of)("offset", it.offset)("group", it.group);
}

}  // namespace faultline::reports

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
  field("has_subject", it.has_subject);
}
void list_fields(const JsonFields& field, Violation& it) {
  field("rule", it.rule)("subjects", it.subjects)("text", it.text)("from_ns", it.from)("at_ns",
                                                                                       it.at);
  field("witness_times", it.witness_times)("root", it.root)("subject", it.subject)(
      "witness", it.witness)("spans", it.spans);
  field("interests", it.interests)("fix", it.fix)("groups", it.groups)("leads", it.leads);
  field("sequences", it.sequences)("losses", it.losses)("complete_at_ns", it.complete_at);
}

void list_fields(const JsonFields& field, RunRecord& it) {
  field("violations", it.violations)("outcome", it.outcome)("simulated_ns", it.simulated)(
      "trace_events", it.trace_events);
}

static void list_fields(const JsonFields& field, FaultCount& it) {
  field("kind", it.kind)("count", it.count);
}
static void list_fields(const JsonFields& field, Metric& it) {
  field("id", it.id)("noun", it.noun)("count", it.count);
}
static void list_fields(const JsonFields& field, Exemption& it) {
  field("subject", it.subject)("reason", it.reason)("kind", it.kind);
}
static void list_fields(const JsonFields& field, Omission& it) {
  field("what", it.what)("why", it.why)("random", it.is_random)("off", it.was_off);
}
static void list_fields(const JsonFields& field, SeedReport::Example& it) {
  field("rule", it.rule)("text", it.text)("symptom", it.symptom);
}

// The parent makes the report of a crash, so its fields are never sent.
static void list_fields(const JsonFields& field, SeedReport& it) {
  field("seed", it.seed)("outcome", it.outcome)("counts", it.counts)("mask", it.mask);
  field("ordered", it.ordered)("faults", it.faults)("vacuity", it.vacuity)("impact", it.impact);
  field("hash", it.hash)("events", it.events)("simulated_ns", it.simulated_ns)("is_log", it.is_log);
  field("metrics", it.metrics)("exemptions", it.exemptions)("omissions", it.omissions);
  field("examined", it.examined)("service", it.service)("examples", it.examples);
  field("findings", it.findings)("details", it.details)("divergence", it.divergence);
  field("unchecked_clients", it.unchecked_clients)("effective_faults", it.effective_faults);
  field("has_chaos", it.has_chaos);
}

static void list_fields(const JsonFields& field, WorkerOutput& it) {
  field("path", it.path)("error", it.error);
}
static void list_fields(const JsonFields& field, SeedAnswer& it) {
  field("report", it.report)("record", it.record)("explanation", it.explanation);
  field("artifact", it.artifact)("history", it.history);
  if (it.record) field("set_up_ns", it.record->set_up_time)("events", it.record->events);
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
std::string encode(const SeedReport& report) { return encode_fields(report); }
std::string encode(const SeedAnswer& answer) { return encode_fields(answer); }
void decode(const std::string& text, RunEvent& event) { decode_fields(text, event); }
void decode(const std::string& text, RunOutcome& outcome) { decode_fields(text, outcome); }
void decode(const std::string& text, RunRecord& record) { decode_fields(text, record); }
void decode(const std::string& text, SeedReport& report) { decode_fields(text, report); }
void decode(const std::string& text, SeedAnswer& answer) { decode_fields(text, answer); }

}  // namespace faultline::harness
