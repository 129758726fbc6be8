#include "harness/systems/kafka/programs/baseline.h"

#include <fmt/format.h>

#include <algorithm>
#include <list>
#include <set>

#include "harness/faults/words.h"
#include "harness/programs/service_manager.h"
#include "harness/systems/kafka/programs/findings/diagnosis.h"
#include "harness/systems/kafka/programs/instance.h"
#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

// A date or a time of day in the output shows at any precision.
constexpr Duration other_date = -(25h + 1min + 1s);

constexpr std::size_t baselines_kept = 16;  // more than a hunt has profiles with programs

class BaselineSystem final : public KafkaSystem {
 public:
  explicit BaselineSystem(const BaselineRun& run) : as_baseline_(run) {}
  std::unique_ptr<Deployment> deploy(Run& run) const override { return deploy_program(run, deploy_cluster(run), &as_baseline_); }

 private:
  const BaselineRun as_baseline_;
};

std::string last_words_of(const ProgramStart& start) {
  const std::string refused = start.refused_calls.empty() ? "" : " " + refused_calls_text(start.refused_calls) + ".";
  if (start.last_lines.empty()) return refused + " It printed nothing.";
  return fmt::format("{} Its last lines:\n  {}", refused, fmt::join(start.last_lines, "\n  "));
}

std::string why_nothing(const Program& program, const Observation& seen) {
  if (seen.uses_security) return "It asks for TLS or SASL; set security.protocol to PLAINTEXT for this test.";
  if (seen.moments.empty()) return "It sent no request to Kafka; give it $KAFKA_BOOTSTRAP_SERVERS or localhost:9092.";
  for (const Exchange& exchange : seen.wire.exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      if (batch.records.empty()) continue;
      const std::string& topic = batch.records.front().topic;
      if (std::ranges::count(program.writes, topic) == 0) return "It wrote to '" + topic + "'; name that with --writes.";
      if (!program.confirms.empty()) return "No line that it printed matches --confirms.";
    }
  }
  if (seen.has_finished && !program.reads.empty() && seen.starts.back().ended < seen.input_ended.value_or(no_deadline))
    return "It ended before its input was there; --input-time 0s writes the input before the program starts.";
  if (!program.id.empty() && std::ranges::count(program.writes, standard_output) > 0) return "Check that --id matches its lines.";
  if (program.reads.empty()) return "If it needs input, name the topic with --reads.";
  if (seen.wire.positions.empty()) return "It fetched from no topic; check the name in --reads.";
  return "If it needs input of a certain form, give it with --input. It must write within five minutes of its input, in real "
         "time within 35 s.";
}

std::int64_t committed_records(const Observation& seen) {
  return std::ranges::count_if(
      seen.input, [&](const FedRecord& record) { return record.offset < seen.wire.committed_offset(record.partition); });
}

/// Returns: what the program has left undone; empty if it has finished its work.
std::string work_left_in(const Program& program, const Observation& seen) {
  if (seen.has_finished) return {};
  if (seen.was_cut_short) {
    return program.reads.empty() ? "does not stop writing. Let it end, or say with --confirms which records count"
                                 : "is still writing after minutes. Use fewer --records, or select its results with --id";
  }
  if (!seen.has_fetched_input) return "stops fetching before the end of its input";

  // A filter may leave its last input uncommitted, and so may a program that commits rarely. Their counts differ from these.
  const std::int64_t committed = committed_records(seen);
  const std::int64_t written = std::ssize(seen.output);
  const bool holds_records = committed == written && std::ssize(seen.input) - committed > std::ssize(seen.input_ends);
  if (seen.has_committed_input || !holds_records) return {};
  return fmt::format(
      "has written {} and committed {} of {} records, and then does nothing more. If it waits for a full "
      "batch, let it write after a time too, or choose --records that fill its batches",
      written, committed, seen.input.size());
}

Result<> check_finished(const Program& program, const Observation& seen) {
  const bool is_empty = seen.output.empty() || (!program.confirms.empty() && seen.confirmed.empty());
  const std::string work_left = work_left_in(program, seen);
  const std::string crashes = crashes_in(seen);
  const bool ends_in_crashes =
      !work_left.empty() || (!seen.has_finished && !seen.has_committed_input && !seen.wire.committed.empty());
  if (!crashes.empty() && (is_empty || ends_in_crashes)) {
    const bool got_generated_input = is_empty && program.input.empty() && !seen.input.empty();
    return Error(Errc::closed, crashes + (got_generated_input ? "\nIf it needs JSON or another form, give it --input." : ""));
  }
  if (is_empty) {
    return Error(Errc::truncated, fmt::format("without any fault, the program wrote nothing to {}. {}{}", destination_of(program),
                                              why_nothing(program, seen), last_words_of(seen.starts.back())));
  }
  if (work_left.empty()) return {};
  return Error(Errc::timed_out,
               fmt::format("without any fault, the program {}.{}", work_left, last_words_of(seen.starts.back())));
}

struct Conditions {
  std::uint64_t seed = baseline_seed;
  Duration clock_step{};
  InputTiming timing{};
  const Observation* earlier = nullptr;
};

Result<Observation> observe(const Scenario& fault_free, const Conditions& conditions) {
  const Program& program = *program_of(fault_free);
  Observation seen(TRY(Identity::of(program)));
  seen.timing = conditions.timing;
  RunOptions options;
  options.on_built = [&](sim::World& world, Deployment&) {
    if (conditions.clock_step == Duration{}) return;
    for (const std::string& name : client_names(fault_free)) world.step_wall_clock(world.node_named(name), conditions.clock_step);
  };
  (void)BaselineSystem({seen, conditions.earlier}).run(draw(fault_free, conditions.seed), options);

  if (seen.failure) return *seen.failure;
  TRY(check_finished(program, seen));
  return seen;
}

Result<> check_confirmations(const Observation& seen) {
  std::set<std::string_view> written;
  for (const checkers::OutputRecord& record : seen.output) written.insert(record.id);
  for (const auto& [start, id] : seen.confirmed) {
    if (written.contains(id)) continue;
    return Error(
        Errc::malformed,
        fmt::format("without any fault, the program confirms {}, and no record has that id: the first one has {}. Let the "
                    "group of --confirms and --id find the same text",
                    quoted_bytes(id), quoted_bytes(seen.output.front().id)));
  }
  return {};
}

Result<> check_identities(const Program& program, const Observation& seen) {
  const auto has_first_id = [&](const checkers::OutputRecord& record) { return record.id == seen.output.front().id; };
  const bool counts_ids = !program.id.empty() && program.guarantee != checkers::Guarantee::last_value;
  if (counts_ids && seen.output.size() > 1 && std::ranges::all_of(seen.output, has_first_id)) {
    return Error(Errc::malformed, "--id gives all records the identity " + quoted_bytes(seen.output.front().id) +
                                      ". A JSON pointer begins with /, and a pattern needs a group around what differs");
  }
  return check_confirmations(seen);
}

Result<> check_same_output(const Program& program, const Observation& first, const Observation& second) {
  const bool is_last_value = program.guarantee == checkers::Guarantee::last_value;
  const checkers::Guarantee strictest = is_last_value ? program.guarantee : checkers::Guarantee::exactly_once;
  const checkers::OutputDifference difference =
      compare_output({strictest, program.ordered, first.output, first.output}, second.output);
  if (!difference.breaks(strictest)) return {};
  for (const Observation* seen : {&first, &second}) {
    if (const std::string crashes = crashes_in(*seen); !crashes.empty()) return Error(Errc::closed, crashes);
  }

  std::string what = "the records of one key come in different orders; leave out --ordered, or use --partitions 1";
  const std::string advice =
      "Say with --id which part identifies a record: a pattern such as 'order (\\d+)', a JSON pointer such as /order/id, or key";
  if (!difference.wrong_last.empty()) {
    what = fmt::format(
        "the key {} ends with different values. If a value has a time or a random part, say with --id which part counts",
        quoted_bytes(second.output[difference.wrong_last.front()].key));
  } else if (!difference.lost.empty()) {
    const std::string other = difference.unexpected.empty()
                                  ? ""
                                  : ", and only the second " + quoted_bytes(second.output[difference.unexpected.front()].id);
    what = fmt::format("only the first has {}{}. {}", quoted_bytes(first.output[difference.lost.front()].id), other, advice);
  } else if (difference.reordered.empty()) {
    const std::size_t extra = difference.unexpected.empty() ? difference.duplicated.front() : difference.unexpected.front();
    what = fmt::format("the second has {} more often. {}", quoted_bytes(second.output[extra].id), advice);
  }
  return Error(Errc::malformed, "two runs without faults give different output: " + what);
}

Result<Observation> baseline_of_plain_input(const Scenario& fault_free) {
  const Program& program = *program_of(fault_free);
  if (program.reads.empty() && !program.confirms.empty()) {
    Observation only = TRY(observe(fault_free, {}));
    TRY(check_identities(program, only));
    return only;
  }

  Scenario slower = fault_free;  // so that the program gets its input in other batches
  if (program.input_time) spec_of(slower).programs.front().input_time = 2 * *program.input_time;
  const Observation first = TRY(observe(slower, {.seed = baseline_seed + 1, .clock_step = other_date}));
  TRY(check_identities(program, first));

  Observation second = TRY(observe(fault_free, {.timing = measure_timing(first), .earlier = &first}));
  if (program.confirms.empty()) TRY(check_same_output(program, first, second));
  return second;
}

/// Whether the program has passed over records that were there before its start, as auto.offset.reset=latest does.
bool begins_at_end(const Observation& seen) {
  return std::ranges::any_of(seen.wire.positions, [&](const auto& entry) {
    const auto first = std::ranges::find(seen.input, entry.first.second, &FedRecord::partition);
    return entry.first.first == 0 && first != seen.input.end() && entry.second.first > first->offset;
  });
}

Result<Observation> baseline_of_irregular_input(const Scenario& fault_free) {
  const Program& program = *program_of(fault_free);
  Scenario of_plain_input = fault_free;
  spec_of(of_plain_input).programs.front().input_transactions = false;
  spec_of(of_plain_input).programs.front().input_gaps = false;
  const Result<Observation>& plain = baseline_of(of_plain_input);
  if (!plain) return plain.error();

  Observation seen = TRY(observe(fault_free, {.timing = plain->timing, .earlier = &*plain}));
  const bool is_last_value = program.guarantee == checkers::Guarantee::last_value;
  const checkers::OutputDifference difference =
      compare_output({program.guarantee, false, plain->output, plain->output}, seen.output);

  // Output that names offsets differs in any case, so the number of its records decides.
  std::vector<std::size_t> surplus = difference.duplicated.empty() ? difference.unexpected : difference.duplicated;
  if (is_last_value) surplus = difference.wrong_last;
  const bool has_surplus = is_last_value ? seen.wire.reads_uncommitted : seen.output.size() > plain->output.size();
  if (has_surplus && program.input_transactions && crashes_in(seen).empty()) {
    if (!is_last_value) surplus.resize(std::min(surplus.size(), seen.output.size() - plain->output.size()));
    for (const std::size_t index : surplus) seen.output_from_aborted.push_back(seen.output[index]);
  }
  seen.depends_on_offsets = !difference.unexpected.empty() || !difference.wrong_last.empty();

  const bool may_skip = begins_at_end(seen) || !program.confirms.empty();
  if (seen.depends_on_offsets && !is_last_value && !may_skip && seen.output.size() < plain->output.size()) {
    return Error(Errc::malformed, fmt::format("without any fault, the program writes {} records in place of {}",
                                              seen.output.size(), plain->output.size()));
  }
  if (seen.depends_on_offsets || may_skip) return seen;

  seen.lacks_output = !difference.lost.empty();
  if (seen.lacks_output || !seen.output_from_aborted.empty()) {
    seen.output = plain->output;
    seen.output_times = plain->output_times;
  }
  return seen;
}

}  // namespace

const Result<Observation>& baseline_of(const Scenario& drawn) {
  Scenario fault_free(*drawn.system);
  fault_free.name = "baseline";
  fault_free.duration = 1s;
  fault_free.network = drawn.network;
  fault_free.disk = drawn.disk;
  spec_of(fault_free).like = spec_of(drawn).like;
  spec_of(fault_free).cluster = spec_of(drawn).cluster;
  spec_of(fault_free).topics = spec_of(drawn).topics;
  spec_of(fault_free).programs = spec_of(drawn).programs;

  static std::list<std::pair<Scenario, Result<Observation>>> known;
  const auto found = std::ranges::find_if(known, [&](const auto& entry) { return entry.first == fault_free; });
  if (found != known.end()) return found->second;

  // The cache keeps its first baseline, because the command has prepared that baseline for all of its runs.
  if (known.size() >= baselines_kept) known.erase(std::next(known.begin()));
  const Program& program = *program_of(fault_free);
  const bool is_plain = !program.input_transactions && !program.input_gaps;
  Result<Observation> made = is_plain ? baseline_of_plain_input(fault_free) : baseline_of_irregular_input(fault_free);
  return known.emplace_back(fault_free, std::move(made)).second;
}

std::string crashes_in(const Observation& baseline) {
  const auto first = std::ranges::find_if(baseline.starts, &ProgramStart::has_crashed);
  if (first == baseline.starts.end()) return {};
  const std::int64_t crashes = std::ranges::count_if(baseline.starts, &ProgramStart::has_crashed);
  return fmt::format("without any fault, the program crashed {}: it {}.{}", counted(crashes, "time"), how_it_ended(*first),
                     last_words_of(*first));
}

}  // namespace faultline::harness
