#include "cli/histories/check_html.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/names/counted.h"
#include "checkers/formats/names.h"
#include "cli/histories/replay_command.h"
#include "harness/campaign/output_files.h"
#include "harness/report/replay.h"
#include "reports/html/group_timeline.h"
#include "reports/html/report.h"
#include "reports/html/summary_outcome.h"

namespace faultline::cli {
namespace {

// Returns whether the operation, or any part of its transaction, is not a read.
bool changes_state(const formats::Event& event) {
  const auto reads = [](std::string_view f) { return f == "r" || f == "read" || f == "get"; };
  if (event.f != "txn" && !event.f.empty()) return !reads(event.f);
  return std::ranges::any_of(event.value.items(), [&](const formats::Value& part) {
    return !part.items().empty() && !reads(formats::plain_text(part.items().front()));
  });
}

std::string lane_of(const formats::Event& event) {
  if (!event.process_name.empty()) return std::string(event.process_name);
  return event.process ? fmt::format("process {}", *event.process) : "clients";
}

std::string client_of(const formats::Event& event, const formats::Value& header) {
  const auto sessions = header.find("zookeeper").find("sessions").items();
  const formats::Value session = event.fields.find("session");
  if (const auto index = static_cast<std::size_t>(session.integer());
      session.is_integer() && index < sessions.size())
    return std::string(sessions[index].find("client").text());
  if (!event.process) return std::string(event.value.find("client").text());

  for (const formats::Value& pair : header.find("clients").items()) {
    if (pair.items().size() == 2 && pair.items()[0] == formats::Value::integer(*event.process))
      return std::string(pair.items()[1].text());
  }
  return fmt::format("process {}", *event.process);
}

// Returns a text such as "0, 2–7".
std::string offset_ranges(std::span<const std::int64_t> offsets) {
  std::string text;
  for (std::size_t i = 0; i < offsets.size(); ++i) {
    const auto follows = [&](std::size_t at) {
      return at > 0 && at < offsets.size() && offsets[at] - 1 == offsets[at - 1];
    };
    if (!follows(i)) text += fmt::format("{}{}", i == 0 ? "" : ", ", offsets[i]);
    if (follows(i) && !follows(i + 1)) text += fmt::format("–{}", offsets[i]);
  }
  return text;
}

// The usual text of an operation lists its first records, which may all be of other partitions.
void focus_on_subject(reports::Diagram& diagram, const checkers::LogHistory& history,
                      std::uint32_t index) {
  const checkers::LogOperation& done = history.operations[index];
  reports::Operation& drawn = diagram.operations[index];
  const bool is_plain =
      done.kind == checkers::OperationKind::poll || done.kind == checkers::OperationKind::send;
  if (!is_plain || drawn.subjects.size() < 2) return;

  const std::span<const checkers::LogRecord> records = history.records_of(done);
  std::vector<std::int64_t> offsets;
  for (const checkers::LogRecord& record : records) {
    if (history.partition_name(record.partition) != diagram.subject) continue;
    if (record.offset < 0) return;
    offsets.push_back(record.offset);
  }
  if (offsets.empty()) return;
  drawn.text =
      fmt::format("op {}: {}{} {} at {} {}, and {} elsewhere: {}", index,
                  done.final_read ? "final " : "", to_string(done.kind), diagram.subject,
                  offsets.size() == 1 ? "offset" : "offsets", offset_ranges(offsets),
                  counted(records.size() - offsets.size(), "record"), to_string(done.told()));
}

// A page without room for its history names the files that its reader needs.
std::string page_with_replay(const FileTask& task, reports::Summary summary,
                             reports::Diagram diagram, std::string_view packed_history) {
  if (!packed_history.empty()) {
    summary.command = replay_command(task, {std::string(harness::report_file_name)});
    std::string page = render_report(summary, diagram, packed_history);
    if (page.size() < reports::report_bytes_limit) return page;
  }

  const std::vector<std::string> names = portable_names(task.paths);
  summary.command = replay_command(task, names);
  for (const std::string& name : names)
    summary.settings.push_back(name == "-" ? "needs the history on stdin"
                                           : "needs the file " + name);
  diagram.omitted.emplace_back(
      "The history is too large for this file. To replay the check, ask the author for it.");
  return render_report(summary, diagram);
}

}  // namespace

reports::Diagram diagram_of_log(const checkers::LogHistory& history,
                                const checkers::Finding& finding) {
  reports::Diagram diagram{
      .subject = finding.subject.name, .subjects_title = "Partitions", .counted = "records"};
  diagram.has_clock = std::ranges::any_of(
      history.operations,
      [](const checkers::LogOperation& done) { return done.completed != Time{}; });
  if (diagram.has_clock) diagram.faults = history.faults;
  set_operations(diagram, reports::operations_of(history, diagram.has_clock), finding.witness,
                 finding.offender);
  for (const std::uint32_t index : finding.witness) focus_on_subject(diagram, history, index);
  diagram.records = reports::record_trails(history, {}, {finding.witness, diagram.has_clock});
  diagram.group =
      reports::group_timeline(diagram, history, reports::group_of(finding), finding.subject.name);
  return diagram;
}

/// Advances `now_` to the event's time, relative to the first event. If the file has no times,
/// events are spaced one second apart.
void Transcript::advance(const formats::Event& event) {
  // This limit keeps the difference of any two times from overflowing.
  constexpr std::int64_t limit = INT64_MAX / 4;
  const std::int64_t time = std::clamp(event.time.value_or(-limit), -limit, limit);
  if (events_ == 0 && event.time) zero_ = time;
  now_ = zero_ ? std::max(now_, Time(Duration(time - *zero_))) : Time(1s * events_);
  ++events_;
}

Result<> Transcript::add(const formats::Event& event, const formats::EventReader& reader) {
  using checkers::Outcome;
  using formats::EventType;
  const bool statement = event.client && TRY(initial_.read(event, reader));
  if (statement) return {};

  advance(event);
  if (!event.client) {
    faults_.add(event, now_);
    return {};
  }

  auto number = static_cast<std::uint32_t>(operations_.size());
  if (event.type == EventType::invoke) {
    TRY(pairing_.open(event, number, reader));
  } else {
    number = TRY(pairing_.close(event, reader)).value_or(number);
  }

  if (number == operations_.size()) {
    operations_.push_back({.lane = lane_of(event), .begin = now_, .writes = changes_state(event)});
    if (!event.key.is_nil()) operations_.back().subjects = {formats::plain_text(event.key)};
  }

  reports::Operation& operation = operations_[number];
  operation.end = now_;
  switch (event.type) {
    case EventType::ok: operation.outcome = Outcome::ok; break;
    case EventType::fail: operation.outcome = Outcome::fail; break;
    default: operation.outcome = Outcome::indefinite;
  }

  // Only an ok completion with a value replaces the text, because other completions do not repeat
  // the request.
  if (operation.text.empty() || (event.type == EventType::ok && !event.value.is_nil())) {
    const std::string key = operation.subjects.empty() ? "" : operation.subjects.front() + " ";
    operation.text = fmt::format("op {}: {} {}{}", number, event.f, key, to_edn(event.value));
  }
  if (event.type != EventType::invoke)
    operation.text += fmt::format(": {}", to_string(operation.outcome));
  return {};
}

void Transcript::add_saved(const formats::Event& event, const formats::EventReader& reader) {
  zero_ = 0;
  now_ = Time(Duration(event.time.value_or(0)));
  if (event.fields.find("process").text() == "nemesis") return faults_.add(event, now_);
  const formats::Value number = event.fields.find("op");
  if (!number.is_integer()) return;

  const auto [entry, is_new] = saved_numbers_.try_emplace(number.integer(), operations_.size());
  if (is_new) operations_.push_back({.lane = client_of(event, reader.header()), .begin = now_});
  reports::Operation& operation = operations_[entry->second];
  operation.end = now_;
  operation.outcome =
      event.type == formats::EventType::ok ? checkers::Outcome::ok : checkers::Outcome::indefinite;
  if (event.type == formats::EventType::fail) operation.outcome = checkers::Outcome::fail;
  if (is_new)
    operation.writes =
        event.fields.contains("session") ? event.value.contains("changes") : changes_state(event);
  if (is_new || event.type == formats::EventType::ok)
    operation.text = fmt::format("op {}: {} {}", number.integer(), event.f, to_edn(event.value));
}

void Transcript::count_faults(checkers::Vacuity& vacuity) const {
  for (const checkers::FaultInterval& fault : formats::FaultCollector(faults_).take(now_)) {
    ++vacuity.faults;
    const auto overlaps = [&](const reports::Operation& one) {
      return one.begin <= fault.end && fault.begin <= one.end;
    };
    vacuity.faults_overlapping += std::ranges::any_of(operations_, overlaps) ? 1 : 0;
  }
}

reports::Diagram Transcript::diagram(const checkers::Finding& finding) && {
  std::vector<std::uint32_t> indices;
  std::optional<std::size_t> offender;
  for (std::size_t i = 0; i < finding.witness.size(); ++i) {
    const std::uint32_t number = finding.witness[i];
    if (saved_numbers_.empty() ? number >= operations_.size() : !saved_numbers_.contains(number))
      continue;
    if (i == finding.offender) offender = indices.size();
    indices.push_back(saved_numbers_.empty() ? number : saved_numbers_.at(number));
  }

  reports::Diagram diagram{.has_clock = zero_.has_value(),
                           .faults = std::move(faults_).take(now_),
                           .subjects_title = "Keys"};
  set_operations(diagram, std::move(operations_), indices, offender);
  return diagram;
}

Result<> write_check_html(const FileTask& task, const CheckOutcome& check_outcome,
                          Transcript transcript, std::string_view packed_history) {
  const checkers::Verdict& verdict = check_outcome.verdict;
  const bool broken = !verdict.findings.empty() && verdict.findings.front().failure;
  const checkers::Finding finding = broken ? verdict.findings.front() : checkers::Finding();

  reports::Diagram diagram = check_outcome.history ? diagram_of_log(*check_outcome.history, finding)
                                                   : std::move(transcript).diagram(finding);
  diagram.cycle = finding.cycle;
  diagram.plots_waits = diagram.cycle.empty() && diagram.group.name.empty();

  reports::Summary summary{.name = task.name(),
                           .details = check_outcome.details,
                           .findings = findings_json_text(check_outcome),
                           .settings = {check_outcome.checker},
                           .covered = reports::facts_of(check_rows(check_outcome))};
  const FileReport report = report_of(task.name(), check_outcome, 0);
  const reports::Part part = part_of_report(task.name(), report);
  set_outcome(summary, part.outcome(), to_string(report.outcome), part.reason);
  if (broken)
    set_finding(summary, finding, check_outcome.history ? &*check_outcome.history : nullptr);
  if (broken) set_count(summary, verdict.counts);
  set_impact(summary, verdict.impact);
  summary.explanation.chain = witness_chain(diagram);

  return harness::save_output(
      task.out + "/report.html",
      page_with_replay(task, std::move(summary), std::move(diagram), packed_history));
}

}  // namespace faultline::cli
