#include "harness/programs/application/baseline.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <list>
#include <set>

#include "harness/faults/words.h"
#include "harness/programs/application/dependencies/addresses.h"
#include "harness/programs/application/deployment.h"
#include "harness/programs/application/findings/diagnosis.h"
#include "harness/programs/application/kafka/hints.h"
#include "harness/programs/application/records/channel.h"
#include "harness/programs/application/records/comparison.h"
#include "harness/programs/application/system.h"
#include "harness/programs/service_manager.h"

namespace faultline::harness {
namespace {

// This clock shift changes any date or time of day in the output, regardless of its precision.
constexpr Duration other_date = -(25h + 1min + 1s);

// This limit exceeds the number of hunt profiles that have programs.
constexpr std::size_t baselines_kept = 16;

class BaselineSystem final : public ApplicationSystem {
 public:
  explicit BaselineSystem(const BaselineRun& run) : as_baseline_(run) {}
  std::unique_ptr<Deployment> deploy(Run& run) const override {
    return deploy_applications(run, &as_baseline_);
  }

 private:
  const BaselineRun as_baseline_;
};

std::string last_words_of(const ProgramStart& start) {
  const std::string refused =
      start.refused_calls.empty() ? "" : " " + refused_calls_text(start.refused_calls) + ".";
  if (start.last_lines.empty()) return refused + " It printed nothing.";
  return fmt::format("{} The program's last lines:\n  {}", refused,
                     fmt::join(start.last_lines, "\n  "));
}

/// Returns sentences that describe the program's unsuccessful requests. Each sentence starts with a
/// space.
std::string obstacles_in(const Observation& seen) {
  std::string text;
  if (!seen.missing_addresses.empty())
    text += " " + missing_addresses_text(seen.missing_addresses) + ".";
  if (!seen.refused_requests.empty())
    text += " Use --input-template to change the body of the requests.";
  if (!seen.last_server_error.empty()) text += " " + seen.last_server_error + ".";
  if (RE2::PartialMatch(seen.last_server_error, R"((role|database) ".*" does not exist)"))
    text += " Use --with postgres://USER@HOST/DATABASE to create it.";
  if (RE2::PartialMatch(seen.last_server_error, "(relation|Table) .* exist"))
    text += " Use --setup to create the tables.";
  return text;
}

/// Returns a hint about why the program produced no output.
std::string why_nothing(const Program& program, const Observation& seen) {
  if (std::string hint = hint_from_brokers(program, seen); !hint.empty()) return hint;
  if (seen.has_finished && !program.reads.empty() &&
      seen.starts.back().ended < seen.input_ended.value_or(no_deadline))
    return "It exited before its input arrived. Pass --input-time 0s to write the input before the "
           "program starts.";
  if (!program.id.empty() && std::ranges::count(program.writes, standard_output) > 0)
    return "Check that --id matches its lines.";
  if (!seen.written_before.empty()) return "The rows were the same before its start.";
  if (!seen.written.empty() && program.confirms.empty())
    return "It wrote only dead letters; use --input-template to change the format of its input.";
  if (seen.input.empty()) return "If it needs input, name the topic with --reads.";
  return "If it needs a particular input format, use --input or --input-template. It must write "
         "within five minutes of its input, in real time within 35 s.";
}

/// Describes the program's unfinished work. Returns an empty string if the program has finished.
std::string work_left_in(const Program& program, const Observation& seen) {
  if (seen.has_finished) return {};
  if (!seen.was_cut_short) return input_left_in(seen);
  return program.reads.empty()
             ? "does not stop writing. Let it end, or select the records that count with --confirms"
             : "is still writing after minutes. Use fewer --records, or select its results with "
               "--id";
}

bool is_named_like_dead_letter(const std::string& output) {
  static const RE2 usual_name("(?i)(^|[^a-z])(dead|deadletters?|dl[qt])([^a-z]|$)");
  return RE2::PartialMatch(output, usual_name);
}

bool has_written_nothing(const Program& program, const Observation& seen) {
  if (program.writes.empty()) return false;
  if (seen.output.empty() || (!program.confirms.empty() && seen.confirmed.empty())) return true;

  const auto contents_of = [&](const std::vector<WrittenRecord>& records) {
    std::multiset<std::pair<std::string_view, std::string_view>> contents;
    for (const WrittenRecord& record : records) {
      const bool is_alternative =
          program.writes.size() > 1 && is_named_like_dead_letter(record.output);
      if (!is_alternative && std::ranges::count(program.dead_letter, record.output) == 0)
        contents.emplace(record.output, record.value);
    }
    return contents;
  };
  return contents_of(seen.written) == contents_of(seen.written_before);
}

/// Checks that the program completed its work in a fault-free run. An error explains the likely
/// cause to the user.
Result<> check_finished(const Program& program, const Observation& seen) {
  const bool is_empty = has_written_nothing(program, seen);
  const bool fails_requests =
      !seen.request_failure.empty() &&
      (seen.is_request_waiting || seen.refused_requests.size() == seen.input.size());
  const std::string work_left = work_left_in(program, seen);
  const std::string obstacles = obstacles_in(seen);

  const std::string crashes = crashes_in(seen);
  const bool lacks_commits =
      !seen.has_finished && !seen.has_committed_input && !seen.wire.committed.empty();
  const bool is_incomplete = is_empty || fails_requests || lacks_commits || !work_left.empty();
  if (!crashes.empty() && (is_incomplete || program.writes.empty())) {
    const bool got_plain_input =
        is_empty && program.input.empty() && program.input_template.empty() && !seen.input.empty();
    if (!obstacles.empty()) return Error(Errc::closed, crashes + "\n" + obstacles.substr(1));
    return Error(
        Errc::closed,
        crashes + (got_plain_input
                       ? "\nIf it needs JSON or another format, use --input or --input-template."
                       : ""));
  }

  const std::string details = obstacles + last_words_of(seen.starts.back());
  if (fails_requests)
    return Error(Errc::invalid_argument, fmt::format("in the fault-free baseline, the input {}.{}",
                                                     seen.request_failure, details));
  if (seen.unreadable_output)
    return Error(Errc::invalid_argument, seen.unreadable_output->detail +
                                             (obstacles.empty() ? "" : "\n" + obstacles.substr(1)));
  if (is_empty) {
    return Error(Errc::truncated,
                 fmt::format("in the fault-free baseline, the program wrote nothing to {}. {}{}",
                             channels_text(program.writes), why_nothing(program, seen), details));
  }
  if (work_left.empty()) return {};
  return Error(Errc::timed_out,
               fmt::format("in the fault-free baseline, the program {}.{}", work_left, details));
}

/// Calls `check` with each application and its index. If there are several applications, an error
/// names the application that failed.
Result<> check_each(const Scenario& scenario,
                    const std::function<Result<>(const Program&, std::size_t)>& check) {
  const std::vector<const Program*> applications = applications_of(scenario);
  for (std::size_t index = 0; index < applications.size(); ++index) {
    Result<> checked = check(*applications[index], index);
    if (checked) continue;
    return applications.size() == 1 ? checked
                                    : Error(checked.error().code, applications[index]->name + ": " +
                                                                      checked.error().detail);
  }
  return {};
}

struct Conditions {
  std::uint64_t seed = baseline_seed;
  Duration clock_step{};
  const Baseline* earlier = nullptr;
};

Result<Baseline> observe(const Scenario& fault_free, const Conditions& conditions) {
  RunOptions options;
  options.on_built = [&](sim::World& world, Deployment&) {
    if (conditions.clock_step == Duration{}) return;
    for (const Program& program : spec_of(fault_free).programs) {
      for (const std::string& name : program.nodes())
        world.step_wall_clock(world.node_named(name), conditions.clock_step);
    }
  };

  Result<Baseline> seen = Baseline();
  (void)BaselineSystem({seen, conditions.earlier})
      .run(sample(fault_free, conditions.seed), options);
  if (!seen) return seen;

  TRY(check_each(fault_free, [&](const Program& program, std::size_t index) {
    return check_finished(program, (*seen)[index]);
  }));
  if (std::ranges::any_of(*seen, [](const Observation& one) {
        return !one.output.empty() || !one.assertions.empty();
      }))
    return seen;
  return Error(Errc::invalid_argument,
               "--writes is required, unless the program makes assertions with the Antithesis SDK");
}

/// Returns the declared dead-letter outputs. Adds any output that has a typical dead-letter name
/// and stays empty in the fault-free run.
std::set<std::string> dead_letter_outputs(const Program& program, const Observation& seen) {
  std::set<std::string> outputs(program.dead_letter.begin(), program.dead_letter.end());
  if (program.guarantee == checkers::Guarantee::last_value || !program.confirms.empty())
    return outputs;

  for (const std::string& output : program.writes) {
    const bool is_empty = std::ranges::count(seen.written, output, &WrittenRecord::output) == 0;
    if (is_empty && is_named_like_dead_letter(output)) outputs.insert(output);
  }
  return outputs;
}

/// Checks that output records can be traced to input requests. The harness needs this to excuse the
/// missing records of a failed request.
Result<> check_traceable(const Program& program, const Observation& seen) {
  const auto is_request = [](const FedRecord& input) { return input.partition.empty(); };
  if (program.reads.empty() || std::ranges::count_if(seen.input, is_request) < 2) return {};

  const auto has_id = [](const checkers::OutputRecord& record) { return !record.inputs.empty(); };
  if (seen.output.empty() || std::ranges::any_of(seen.output, has_id)) return {};
  return Error(Errc::malformed, "no record of the output has the id of its request, as " +
                                    quoted_bytes(seen.output.front().id) +
                                    " shows. Put {{id}}, {{uuid}} or {{number}} into a part of "
                                    "--input-template that the output keeps");
}

Result<> check_confirmations(const Observation& seen) {
  std::set<std::string_view> written;
  for (const checkers::OutputRecord& record : seen.output) written.insert(record.id);
  for (const auto& [start, id] : seen.confirmed) {
    if (written.contains(id)) continue;
    return Error(
        Errc::malformed,
        fmt::format(
            "in the fault-free baseline, the program confirms {}, and no record has that id: the "
            "first one has {}. Let the group of --confirms and --id find the same text",
            quoted_bytes(id), quoted_bytes(seen.output.front().id)));
  }
  return {};
}

Result<> check_identities(const Program& program, const Observation& seen) {
  const auto has_first_id = [&](const checkers::OutputRecord& record) {
    return record.id == seen.output.front().id;
  };
  const bool counts_ids =
      !program.id.empty() && program.guarantee != checkers::Guarantee::last_value;
  if (counts_ids && seen.output.size() > 1 && std::ranges::all_of(seen.output, has_first_id)) {
    return Error(
        Errc::malformed,
        "--id gives all records the identity " + quoted_bytes(seen.output.front().id) +
            ". A JSON pointer begins with /, and a pattern needs a group around what differs");
  }
  return check_confirmations(seen);
}

std::string advice_on_difference(const Program& program) {
  const auto is_command = [](const std::string& output) {
    return IoChannel(output).kind == IoChannel::Kind::command;
  };
  if (program.count > 1 && std::ranges::any_of(program.writes, is_command))
    return "A command sees only the files of the first instance";
  if (!program.id.empty())
    return "Check that --id finds a part that stays the same. Where it finds nothing, the whole "
           "value counts";
  return "Use --id to select the part that identifies a record: a pattern such as 'order (\\d+)', "
         "a JSON pointer such as /order/id, key, or input";
}

Result<> check_same_output(const Program& program, const Observation& first,
                           const Observation& second) {
  const bool is_last_value = program.guarantee == checkers::Guarantee::last_value;
  const checkers::Guarantee strictest =
      is_last_value ? program.guarantee : checkers::Guarantee::exactly_once;
  const checkers::OutputDifference difference =
      compare_output({strictest, program.ordered, first.output, first.output}, second.output);
  if (!difference.breaks(strictest)) return {};
  for (const Observation* seen : {&first, &second}) {
    if (const std::string crashes = crashes_in(*seen); !crashes.empty())
      return Error(Errc::closed, crashes);
  }

  std::string what =
      "the records of one key come in different orders; leave out --ordered, or use --partitions 1";
  const std::string advice = advice_on_difference(program);
  if (!difference.wrong_last.empty()) {
    what = fmt::format(
        "the key {} ends with different values. If a value has a time or a random part, use --id "
        "to select the part to compare",
        quoted_bytes(second.output[difference.wrong_last.front()].key));
  } else if (!difference.lost.empty()) {
    const std::string other =
        difference.unexpected.empty()
            ? ""
            : ", and only the second " +
                  quoted_bytes(second.output[difference.unexpected.front()].id);
    what = fmt::format("only the first has {}{}. {}",
                       quoted_bytes(first.output[difference.lost.front()].id), other, advice);
  } else if (difference.reordered.empty()) {
    const std::size_t extra = difference.unexpected.empty() ? difference.duplicated.front()
                                                            : difference.unexpected.front();
    what = fmt::format("the second has {} more often. {}", quoted_bytes(second.output[extra].id),
                       advice);
  }
  return Error(Errc::malformed, "two fault-free runs give different output: " + what);
}

Result<> compare_runs(const Program& program, Observation& first, Observation& second,
                      bool has_servers) {
  second.dead_letter = dead_letter_outputs(program, second);
  if (!program.confirms.empty()) return {};

  std::set<std::string_view> inputs;
  for (const FedRecord& input : second.input) inputs.insert(input.value);
  const Identity identity = with_comparisons(
      second.identity, program, {first.written, second.written, inputs.size(), has_servers});
  first.identify_anew(identity);
  second.identify_anew(identity);

  TRY(check_same_output(program, first, second));
  return check_traceable(program, second);
}

Result<Baseline> baseline_of_plain_input(const Scenario& fault_free) {
  Scenario slower = fault_free;  // Slower input reaches the program in different batches.
  for (Program& program : spec_of(slower).programs) {
    if (program.input_time) *program.input_time *= 2;
  }

  const bool is_only_run = baseline_runs_of(fault_free) == 1;
  Baseline first =
      TRY(is_only_run ? observe(fault_free, {}) : observe(slower, {baseline_seed + 1, other_date}));
  TRY(check_each(fault_free, [&](const Program& program, std::size_t index) {
    return check_identities(program, first[index]);
  }));
  if (is_only_run) return first;

  for (Observation& seen : first) seen.timing = measure_timing(seen);
  Baseline second = TRY(observe(fault_free, {.earlier = &first}));
  TRY(check_each(fault_free, [&](const Program& program, std::size_t index) {
    return compare_runs(program, first[index], second[index], has_servers(fault_free));
  }));
  return second;
}

/// Computes the baseline for input with transactions or gaps, and compares it with the baseline for
/// plain input. Requires: the scenario has a single application.
Result<Baseline> baseline_of_irregular_input(const Scenario& fault_free) {
  Scenario plain_scenario = fault_free;
  for (Program& program : spec_of(plain_scenario).programs)
    program.input_transactions = program.input_gaps = false;
  const Result<Baseline>& earlier = baseline_of(plain_scenario);
  if (!earlier) return earlier.error();

  Baseline all = TRY(observe(fault_free, {.earlier = &*earlier}));
  const Program& program = *applications_of(fault_free).front();
  const Observation* plain = &earlier->front();
  Observation& seen = all.front();
  seen.dead_letter = plain->dead_letter;

  const bool is_last_value = program.guarantee == checkers::Guarantee::last_value;
  const checkers::OutputDifference difference =
      compare_output({program.guarantee, false, plain->output, plain->output}, seen.output);

  // Output that contains offsets always differs, so only the number of records is compared.
  std::vector<std::size_t> surplus =
      difference.duplicated.empty() ? difference.unexpected : difference.duplicated;
  if (is_last_value) surplus = difference.wrong_last;
  const bool has_surplus =
      is_last_value ? seen.wire.reads_uncommitted : seen.output.size() > plain->output.size();
  if (has_surplus && program.input_transactions && crashes_in(seen).empty()) {
    if (!is_last_value)
      surplus.resize(std::min(surplus.size(), seen.output.size() - plain->output.size()));
    for (const std::size_t index : surplus) seen.output_from_aborted.push_back(seen.output[index]);
  }
  seen.depends_on_offsets = !difference.unexpected.empty() || !difference.wrong_last.empty();

  const bool may_skip = begins_at_end(seen) || !program.confirms.empty();
  if (seen.depends_on_offsets && !is_last_value && !may_skip &&
      seen.output.size() < plain->output.size()) {
    return Error(
        Errc::malformed,
        fmt::format("in the fault-free baseline, the program writes {} records instead of {}",
                    seen.output.size(), plain->output.size()));
  }
  if (seen.depends_on_offsets || may_skip) return all;

  seen.lacks_output = !difference.lost.empty();
  if (seen.lacks_output || !seen.output_from_aborted.empty()) {
    seen.output = plain->output;
    seen.output_times = plain->output_times;
  }
  return all;
}

}  // namespace

const Result<Baseline>& baseline_of(const Scenario& sampled) {
  Scenario fault_free(*sampled.system);
  fault_free.name = "baseline";
  fault_free.duration = 1s;
  fault_free.network = sampled.network;
  fault_free.disk = sampled.disk;
  spec_of(fault_free).like = spec_of(sampled).like;
  spec_of(fault_free).cluster = spec_of(sampled).cluster;
  spec_of(fault_free).topics = spec_of(sampled).topics;
  spec_of(fault_free).programs = spec_of(sampled).programs;

  static std::list<std::pair<Scenario, Result<Baseline>>> known;
  const auto found =
      std::ranges::find_if(known, [&](const auto& entry) { return entry.first == fault_free; });
  if (found != known.end()) return found->second;

  // The cache keeps its first baseline, because the command has prepared that baseline for all of
  // its runs.
  if (known.size() >= baselines_kept) known.erase(std::next(known.begin()));
  const Program& program = *applications_of(fault_free).front();
  const bool is_plain = !program.input_transactions && !program.input_gaps;
  Result<Baseline> made =
      is_plain ? baseline_of_plain_input(fault_free) : baseline_of_irregular_input(fault_free);
  return known.emplace_back(fault_free, std::move(made)).second;
}

std::size_t baseline_runs_of(const Scenario& scenario) {
  const auto is_confirming_producer = [](const Program* one) {
    return one->reads.empty() && !one->confirms.empty();
  };
  return std::ranges::all_of(applications_of(scenario), is_confirming_producer) ? 1 : 2;
}

std::string crashes_in(const Observation& baseline) {
  const auto first = std::ranges::find_if(baseline.starts, &ProgramStart::has_crashed);
  if (first == baseline.starts.end()) return {};
  const std::int64_t crashes = std::ranges::count_if(baseline.starts, &ProgramStart::has_crashed);
  return fmt::format("in the fault-free baseline, the program crashed {}: it {}.{}",
                     counted(crashes, "time"), how_it_ended(*first), last_words_of(*first));
}

}  // namespace faultline::harness
