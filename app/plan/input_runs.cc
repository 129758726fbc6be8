#include "app/plan/input_runs.h"

#include <algorithm>

#include "app/records/bad_records.h"

namespace faultline::harness {
namespace {

// The records of the backlog are written within this time.
constexpr Duration backlog_time = 20ms;

bool is_in_backlog(const FedRecord& record, const InputTrace& baseline) {
  return record.written <= baseline.input.front().written + backlog_time;
}

/// Returns the topic's first record in a burst after the backlog, or else its first record.
const FedRecord* model_in(const IoChannel& topic, const InputTrace& baseline) {
  const FedRecord* first = nullptr;
  for (std::size_t index = 0; index < baseline.input.size(); ++index) {
    const FedRecord& record = baseline.input[index];
    if (record.channel != topic.item || record.value.empty()) continue;
    if (first == nullptr) first = &record;
    if (index >= first_burst_after_backlog(baseline.input.size()) &&
        !is_in_backlog(record, baseline))
      return index < records_before_faults(baseline.input.size()) ? &record : first;
  }
  return first;
}

}  // namespace

PlannedRun input_run(FaultCategory category, FaultKind kind, const IoChannel& topic,
                     const FaultSetting& setting) {
  const AppTrace& baseline = setting.baseline;
  FaultSpec fault;
  fault.kind = kind;
  fault.node = setting.program.nodes().front();
  fault.topic = topic.item;

  const FedRecord* model = model_in(topic, baseline);
  const Duration at = model == nullptr || is_in_backlog(*model, baseline)
                          ? 1ms
                          : std::chrono::ceil<std::chrono::milliseconds>(
                                baseline.input.front().written + backlog_time - baseline.began);
  return run_at(category, {fault}, {at, at});
}

BadRecordRuns bad_record_runs(const FaultSetting& setting) {
  const Program& program = setting.program;
  BadRecordRuns runs;
  if (!has_changeable_input(setting)) return runs;

  std::set<std::string> ways;
  for (const IoChannel& topic : program.reads) {
    const FedRecord* model = model_in(topic, setting.baseline);
    if (model == nullptr) continue;
    for (const std::string& form : bad_forms_of(model->value)) {
      if (form == too_large_form && std::ranges::none_of(program.writes, &IoChannel::is_topic))
        continue;
      if (!topic.is_topic() && (form == "tombstone" || form == too_large_form)) continue;
      PlannedRun run = input_run(FaultCategory::bad_record, FaultKind::bad_record, topic, setting);
      run.faults.front().form = form;
      const bool is_new_way = ways.insert(form.substr(0, form.find(' '))).second;
      (is_new_way ? runs.usual : runs.rare).push_back(std::move(run));
    }
  }
  return runs;
}

}  // namespace faultline::harness
