#include "app/check/baselines.h"

#include <algorithm>

#include "app/check/pending.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

constexpr Duration holding_time_min = 400ms;

/// Returns the time at which the program got its first record. Before that time, the program is
/// only starting up.
Time first_delivery_in(TraceView<const RunTrace, const WireTrace> trace) {
  return trace.wire().client.first_delivery.value_or(trace.run().began);
}

/// Returns whether the program's pause at the end is at most twice its longest earlier pause.
bool is_still_writing(TraceView<const RunTrace, const OutputTrace> trace) {
  Duration longest = 1s;
  for (std::size_t i = 1; i < trace.outputs().output_times.size(); ++i)
    longest =
        std::max(longest, trace.outputs().output_times[i] - trace.outputs().output_times[i - 1]);
  return trace.run().skipped.between(trace.outputs().last_output(), trace.run().ended) <=
         2 * longest;
}

}  // namespace

std::size_t largest_batch_in(const AppTrace& baseline) {
  const std::vector<Time>& times = baseline.output_times;
  // Estimates how many input records correspond to `outputs` output records, rounding up.
  const auto inputs_for = [&](std::size_t outputs) {
    return static_cast<std::int64_t>((outputs * baseline.input.size() + times.size() - 1) /
                                     times.size());
  };

  std::int64_t largest = 0;
  std::optional<std::size_t> batch_begin;
  Time previous = first_delivery_in(baseline);
  for (std::size_t index = 0; index < times.size(); ++index) {
    // A batch begins after a pause in the output, if unprocessed input was waiting during the
    // pause.
    const Time held_since = times[index] - holding_time_min;
    if (held_since >= previous) {
      const auto fed =
          std::ranges::upper_bound(baseline.input, held_since, {}, &FedRecord::written) -
          baseline.input.begin();
      batch_begin = fed > inputs_for(index) ? std::optional(index) : std::nullopt;
    }
    if (batch_begin) largest = std::max(largest, inputs_for(index + 1 - *batch_begin));
    previous = times[index];
  }
  return static_cast<std::size_t>(largest);
}

Expectation expect_again(Expectation before, const AppTrace& baseline) {
  Expectation next = std::move(before);
  const Program& program = next.program;
  next.is_endless =
      next.is_lasting_producer() && !baseline.has_finished && is_still_writing(baseline);
  next.exits = baseline.has_finished;
  next.identity = baseline.identity;
  next.limits = wait_limits_for(program, &baseline);
  next.skip_step_max = baseline.skipped.step_max;
  if (next.system == nullptr) next.system = baseline.system;
  if (!next.state_files) next.state_files = state_files_in(baseline);

  next.knowledge = Expectation::Knowledge::records;
  next.records = baseline.output;
  next.confirmed.clear();
  for (const auto& [start, id] : baseline.confirmed) next.confirmed.insert(id);
  next.refused = baseline.requests.refused;
  next.progress = baseline.progress;
  next.writing_queries = baseline.writing_queries;
  next.batch_size = largest_batch_in(baseline);

  next.empty_outputs.clear();
  for (const IoChannel& output : program.writes) {
    if (!has_item(program.dead_letter, output.item)) next.empty_outputs.insert(output.item);
  }
  for (const WrittenRecord& record : baseline.written) next.empty_outputs.erase(record.output);

  if (std::ranges::count(baseline.output, "", &checkers::OutputRecord::topic) > 0)
    next.empty_outputs.erase(std::string(standard_output));

  next.late_probes.clear();
  for (const auto& [moment, times] : baseline.moments) {
    if (times.front().at >= baseline.first_part_ended.value_or(no_deadline))
      next.late_probes.insert(moment.first);
  }
  return next;
}

void choose_comparisons(const Program& program, OutputTrace& first,
                        TraceView<OutputTrace, const InputTrace> second) {
  std::set<std::string_view> inputs;
  for (const FedRecord& input : second.inputs().input) inputs.insert(input.value);
  const Identity identity =
      with_comparisons(second.outputs().identity, program,
                       {first.written, second.outputs().written, inputs.size(), first.generated});
  first.identify_anew(identity);
  second.outputs().identify_anew(identity);
}

void drop_chance_duplicates(OutputTrace& first, OutputTrace& second) {
  using Name = std::tuple<std::string, std::string, std::string>;
  for (const auto& [own, other] : {std::pair(&first, &second), {&second, &first}}) {
    std::map<Name, std::size_t> copies_left;
    for (const checkers::OutputRecord& record : other->output)
      ++copies_left[{record.topic, record.key, record.id}];

    // A copy may differ from the first, as in the number of its attempt.
    std::map<std::pair<std::string, std::vector<std::size_t>>, std::int64_t> surplus;
    for (const checkers::OutputRecord& record : other->output)
      --surplus[{record.topic, record.inputs}];
    for (const checkers::OutputRecord& record : own->output) {
      if (const auto known = surplus.find({record.topic, record.inputs}); known != surplus.end())
        ++known->second;
    }

    std::vector<checkers::OutputRecord> kept;
    std::vector<Time> times;
    for (std::size_t index = 0; index < own->output.size(); ++index) {
      const checkers::OutputRecord& record = own->output[index];
      const auto left = copies_left.find({record.topic, record.key, record.id});
      // Without an id, another input may have caused the same record.
      if (left != copies_left.end() && !record.inputs.empty()) {
        if (left->second == 0) continue;
        --left->second;
      } else if (!record.inputs.empty() && surplus[{record.topic, record.inputs}]-- > 0) {
        continue;
      }
      kept.push_back(record);
      times.push_back(own->output_times[index]);
    }
    own->output = std::move(kept);
    own->output_times = std::move(times);
  }
}

void add_idle_rows(const AppTrace& longer, WireTrace& baseline) {
  for (auto [name, row] : longer.rows) {
    if (row.times().empty() || row.times().back() <= longer.last_activity()) continue;
    const Time first = *std::ranges::upper_bound(row.times(), longer.last_activity());
    row.idle_time = longer.skipped.between(longer.last_activity(), first);
    baseline.rows.try_emplace(name, std::move(row));
  }
}

std::set<std::size_t> inputs_with_output(const OutputTrace& trace) {
  std::set<std::size_t> inputs;
  for (const WrittenRecord& record : trace.written) {
    // A printed line that is not selected as output may still quote an input.
    if (record.output.empty() && trace.identity.of_record(record).empty()) continue;
    for (const std::size_t input :
         trace.identity.input_ids().all_in(record.value + " " + record.key))
      inputs.insert(input);
  }
  return inputs;
}

std::set<std::size_t> inputs_without_output(TraceView<const InputTrace, const OutputTrace> trace) {
  const std::set<std::size_t> found = inputs_with_output(trace.outputs());
  if (found.empty()) return {};

  std::set<std::size_t> inputs;
  for (const FedRecord& record : trace.inputs().input) {
    for (const std::size_t input : record.inputs) {
      if (trace.outputs().identity.input_ids().has_id(input) && !found.contains(input) &&
          !trace.inputs().requests.unconfirmed.contains(input))
        inputs.insert(input);
    }
  }
  return inputs;
}

Expectation expect_of_irregular_input(const Expectation& plain, const AppTrace& irregular) {
  Expectation next = expect_again(plain, irregular);
  const Program& program = next.program;
  const bool is_last_value = program.guarantee == checkers::Guarantee::last_value;
  const checkers::OutputDifference difference =
      compare_output({program.guarantee, false, plain.records, plain.records}, irregular.output);
  next.depends_on_positions = !difference.unexpected.empty() || !difference.wrong_last.empty();

  // Output that shows the positions of its input always differs, so only its size is compared.
  const bool has_surplus = is_last_value ? irregular.client.reads_aborted
                                         : irregular.output.size() > plain.records.size();
  if (has_surplus && std::ranges::none_of(irregular.starts, &ProgramStart::has_crashed)) {
    std::vector<std::size_t> surplus =
        difference.duplicated.empty() ? difference.unexpected : difference.duplicated;
    if (is_last_value) surplus = difference.wrong_last;
    if (!is_last_value)
      surplus.resize(std::min(surplus.size(), irregular.output.size() - plain.records.size()));
    for (const std::size_t index : surplus)
      next.output_from_aborted.push_back(irregular.output[index]);
  }

  if (next.depends_on_positions || irregular.client.begins_at_end || !program.confirms.empty())
    return next;
  next.lacks_output = !difference.lost.empty();
  if (next.lacks_output || !next.output_from_aborted.empty()) next.records = plain.records;
  return next;
}

}  // namespace faultline::harness
