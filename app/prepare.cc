#include "app/prepare.h"

#include <fmt/format.h>

#include <algorithm>
#include <list>

#include "app/check/baselines.h"
#include "app/check/catch_up.h"
#include "app/check/controls.h"
#include "app/dependencies/setup.h"
#include "app/deployment.h"
#include "app/explain/failed_check.h"
#include "app/explain/traffic_text.h"
#include "app/model/applications.h"
#include "app/plan/control_runs.h"
#include "app/plan/fault_plan.h"
#include "app/queues/recorded_input.h"
#include "harness/faults/words.h"
#include "reports/text.h"

namespace faultline::harness {
namespace {

template <class T>
using OrFailure = Result<T, BaselineFailure>;
using Traces = std::vector<AppTrace>;

// This clock shift changes any date or time of day in the output, regardless of its precision.
constexpr Duration other_date = -(25h + 1min + 1s);
// This limit exceeds the number of hunt profiles that have programs.
constexpr std::size_t prepared_kept = 16;
// Turn 0 has no fault, and a batch with one fault saves nothing.
constexpr std::size_t turns_min = 3;

std::list<std::pair<Scenario, OrFailure<Prepared>>>& prepared_so_far() {
  static std::list<std::pair<Scenario, OrFailure<Prepared>>> all;
  return all;
}

/// Calls `check` with the index of each application. If there are several applications, a failure
/// names the application.
BaselineCheck check_each(const RunSetting& setting,
                         const std::function<BaselineCheck(std::size_t)>& check) {
  for (std::size_t index = 0; index < setting.expectations.size(); ++index) {
    const BaselineCheck checked = check(index);
    if (checked) continue;

    BaselineFailure failure = checked.error();
    if (setting.expectations.size() > 1)
      failure.text = setting.expectations[index].program.name + ": " + failure.text;
    return failure;
  }
  return {};
}

std::vector<TracedApp> paired(const Traces& traces, const RunSetting& setting) {
  std::vector<TracedApp> all;
  for (const AppTrace& trace : traces) all.push_back({trace, setting.expectations.at(all.size())});
  return all;
}

BaselineFailure with_traffic(BaselineFailure failure, std::span<const TracedApp> applications) {
  const std::string rows = reports::rows_text(traffic_rows(applications, false));
  if (!rows.empty()) failure.text += "\n\n" + rows.substr(0, rows.size() - 1);
  return failure;
}

/// A failure shows at the edge of a system, although a server may have refused any of its services.
BaselineFailure with_refusals(BaselineFailure failure, std::span<const TracedApp> applications) {
  if (applications.size() == 1) return failure;
  std::vector<Defect> defects = defects_in(applications, applications);
  std::erase_if(defects, [](const Defect& one) {
    return one.kind != Defect::Kind::refused_write && one.kind != Defect::Kind::unsupported;
  });
  if (!defects.empty()) failure.text += "\n" + failure_for(defects, applications).text;
  return failure;
}

BaselineCheck check_participation(const Traces& first, const Traces& second,
                                  const RunSetting& setting) {
  const std::vector<TracedApp> applications = paired(first, setting);
  const std::vector<Defect> defects = defects_in(applications, paired(second, setting));
  if (defects.empty()) return {};
  return with_traffic(failure_for(defects, applications), applications);
}

OrFailure<Traces> run_baseline(const Scenario& fault_free, const RunSetting& setting,
                               std::uint64_t seed = baseline_seed, Duration clock_step = {}) {
  RunOptions options;
  options.on_built = [&](sim::World& world, Deployment&) {
    if (clock_step == Duration{}) return;
    if (system_owner(fault_free) != nullptr) {
      for (const char* node : {client_node, check_node})
        world.step_wall_clock(world.node_named(node), clock_step);
    }
    for (const Program& program : programs_of(fault_free)) {
      for (const std::string& name : program.nodes())
        world.step_wall_clock(world.node_named(name), clock_step);
      // S3 refuses a query whose signature has another date.
      const sim::NodeId query = world.node_named(helper_node(fault_free, "query", program));
      if (query != sim::no_node && program.role() == Role::client)
        world.step_wall_clock(query, clock_step);
    }
  };

  RunSetting bounded = setting;
  bounded.ends_at_fatal_defect = true;
  Traces traces;
  std::optional<RunFailure> failure;
  run_applications(sample(fault_free, seed), bounded, options, [&](Run&, const RunEnd& end) {
    failure = end.failure;
    for (const TracedApp& application : end.applications) traces.push_back(application.trace);
  });
  const std::vector<TracedApp> applications = paired(traces, setting);
  if (const std::vector<Defect> defects = fatal_defects_in(applications); !defects.empty())
    return failure_for(defects, applications);
  if (failure) return failure->error;

  BaselineCheck finished = check_each(setting, [&](std::size_t index) {
    return check_finished(traces[index], setting.expectations[index]);
  });
  if (finished) finished = check_commands(*traces.front().system);
  if (!finished) return with_traffic(with_refusals(finished.error(), applications), applications);
  const auto shows_something = [](const AppTrace& one) {
    return !one.output.empty() || !one.assertions.empty() || one.system->has_checks;
  };
  if (std::ranges::any_of(traces, shows_something)) return traces;
  return Error(Errc::invalid_argument,
               "--writes is required, unless the program makes assertions with the Antithesis SDK, "
               "or the test has a [check]");
}

/// Returns `setting`, changed so that a later baseline ends when it has the output of `traces`.
RunSetting drafted_from(RunSetting setting, const Traces& traces) {
  setting.advances_sequences = false;
  for (std::size_t index = 0; index < traces.size(); ++index) {
    Expectation& expectation = setting.expectations[index];
    expectation = expect_again(expectation, traces[index]);
    expectation.knowledge = Expectation::Knowledge::draft;
    expectation.timing = measure_timing(traces[index]);
  }
  return setting;
}

/// Slower input reaches the program in different batches.
Scenario with_slower_input(Scenario scenario) {
  for (Program& program : programs_of(scenario)) {
    if (program.input_time) *program.input_time *= 2;
  }
  return scenario;
}

/// Chooses how the two are compared, and checks that they agree then.
BaselineCheck compare(const Program& program, AppTrace& first, AppTrace& second) {
  choose_comparisons(program, first, second);
  if (program.guarantee == checkers::Guarantee::at_least_once)
    drop_chance_duplicates(first, second);
  return check_agreement(program, first, second);
}

/// Varies one thing at a time. Returns those that alone change the output of the application at
/// `index`, or nothing if it cannot be run so. `draft` is the setting of the second baseline.
std::optional<Variations> variations_that_matter(const Scenario& fault_free,
                                                 const RunSetting& draft, std::size_t index) {
  OrFailure<Traces> usual = run_baseline(fault_free, draft);
  if (!usual) return std::nullopt;
  bool has_run_all = true;
  const auto differs = [&](OrFailure<Traces> other) {
    has_run_all = has_run_all && other;
    AppTrace same = (*usual)[index];
    return other && !compare(draft.expectations[index].program, (*other)[index], same);
  };

  RunSetting restarted = draft;
  restarted.varies_start = true;
  RunSetting untimed = draft;
  for (Expectation& expectation : untimed.expectations) expectation.timing = {};
  const Variations found{
      .date = differs(run_baseline(fault_free, draft, baseline_seed, other_date)),
      .start = differs(run_baseline(fault_free, restarted)),
      .schedule = differs(run_baseline(fault_free, draft, baseline_seed + 1)) ||
                  differs(run_baseline(with_slower_input(fault_free), untimed))};
  return has_run_all || found != Variations() ? std::optional(found) : std::nullopt;
}

BaselineFailure explain_difference(BaselineFailure failure, const Scenario& fault_free,
                                   const RunSetting& draft, std::size_t index) {
  const Program& program = draft.expectations[index].program;
  const Variations found = variations_that_matter(fault_free, draft, index).value_or(Variations());
  // A command may see the files of only one instance.
  if (program.count == 1 || found != Variations{.schedule = true} ||
      std::ranges::any_of(program.writes, &IoChannel::is_command))
    return with_variations(std::move(failure), found, false);

  Scenario alone = fault_free;
  std::ranges::find(programs_of(alone), program.name, &Program::name)->count = 1;
  return with_variations(std::move(failure), found,
                         variations_that_matter(alone, draft, index) == Variations());
}

/// The shifted date may itself keep a service from starting, so a crash in a system is reported
/// from a run without the shifts.
OrFailure<Traces> run_shifted_baseline(const Scenario& fault_free, const RunSetting& setting) {
  RunSetting shifted = setting;
  shifted.varies_start = true;
  OrFailure<Traces> traces =
      run_baseline(with_slower_input(fault_free), shifted, baseline_seed + 1, other_date);
  if (traces || traces.error().kind != BaselineFailure::Kind::crashed || !has_checks(fault_free))
    return traces;

  TRY(run_baseline(fault_free, setting));
  return BaselineFailure(traces.error().kind,
                         traces.error().text +
                             "\nIt has not crashed in a second baseline, which differs only in its "
                             "timing, date and random numbers.");
}

/// Runs two baselines that differ in all that may differ: seed, date, pace, process ids and
/// sequences.
OrFailure<std::vector<Baseline>> compare_two_runs(const Scenario& fault_free,
                                                  const RunSetting& setting,
                                                  bool& has_other_behaviour) {
  has_other_behaviour = true;
  Traces first = TRY(run_shifted_baseline(fault_free, setting));
  has_other_behaviour = false;
  TRY(check_each(setting, [&](std::size_t index) {
    return check_identities(setting.expectations[index].program, first[index]);
  }));

  const RunSetting draft = drafted_from(setting, first);
  Traces second = TRY(run_baseline(fault_free, draft));
  TRY(check_participation(first, second, setting));

  // The search repeats the second run for a report, which is not possible for the first.
  for (const auto& [name, result] : first.front().system->checks) {
    if (!result.violations.empty() && !second.front().system->has_violation())
      return BaselineFailure(BaselineFailure::Kind::breaks_check,
                             "in one of two runs without any fault, " +
                                 violation_text(name, *first.front().system) +
                                 ". The two differ only in their timing, date and random numbers");
  }

  std::vector<Baseline> baselines;
  TRY(check_each(setting, [&](std::size_t index) -> BaselineCheck {
    const Program& program = setting.expectations[index].program;
    has_other_behaviour = first[index].written.size() != second[index].written.size();
    const BaselineCheck agreed =
        program.confirms.empty() ? compare(program, first[index], second[index]) : BaselineCheck();
    // The runs may also differ by their sequences, and then the caller tries again without that.
    const bool is_last_attempt = !has_other_behaviour || !setting.advances_sequences;
    if (!agreed && !agreed.error().advice.empty() && is_last_attempt)
      return explain_difference(agreed.error(), fault_free, draft, index);
    TRY(agreed);

    Expectation expectation = expect_again(draft.expectations[index], second[index]);
    if (program.guarantee != checkers::Guarantee::last_value && program.confirms.empty() &&
        !program.writes.empty())
      expectation.filtered = inputs_without_output(second[index]);
    add_idle_rows(first[index], second[index]);
    baselines.push_back({second[index], std::move(expectation)});
    return {};
  }));
  return baselines;
}

OrFailure<std::shared_ptr<const ServerData>> servers_for(const Scenario& fault_free) {
  // The shrinker and a hunt vary the cluster, which the set-up does not have.
  for (const auto& [scenario, prepared] : prepared_so_far()) {
    if (prepared && programs_of(scenario) == programs_of(fault_free)) return prepared->servers;
  }
  return std::make_shared<const ServerData>(TRY(data_after_setup(programs_of(fault_free))));
}

OrFailure<Prepared> prepare_plain_input(const Scenario& fault_free, const OnStatus& on_status) {
  if (on_status) on_status("setting up the servers and the input");
  const auto input = std::make_shared<ScenarioInput>(TRY(input_of(fault_free)));
  Prepared prepared{TRY(servers_for(fault_free)), input};
  TRY(record_enqueued(fault_free, *prepared.servers, *input));
  RunSetting setting{*prepared.servers, *prepared.input,
                     first_expectations(fault_free, *prepared.input)};
  setting.on_status = on_status;

  // A producer that confirms its records says itself what is expected, so it needs one run.
  const auto is_confirming_producer = [](const Expectation& one) {
    return one.program.reads.empty() && !one.program.confirms.empty();
  };
  if (std::ranges::all_of(setting.expectations, is_confirming_producer)) {
    Traces traces = TRY(run_baseline(fault_free, setting));
    TRY(check_participation(traces, traces, setting));
    prepared.runs = 1;
    // State files, and a query that has turned out to write, have other probes in the later runs.
    for (std::size_t index = 0; index < traces.size(); ++index) {
      setting.expectations[index].writing_queries = traces[index].writing_queries;
      if (!traces[index].writing_queries.empty()) prepared.runs = 2;
      if (!setting.expectations[index].state_files.emplace(state_files_in(traces[index])).empty())
        prepared.runs = 2;
    }
    if (prepared.runs == 2) traces = TRY(run_baseline(fault_free, setting));
    TRY(check_each(setting, [&](std::size_t index) {
      const Expectation& before = setting.expectations[index];
      prepared.baselines.push_back({traces[index], expect_again(before, traces[index])});
      return check_identities(before.program, traces[index]);
    }));
    return prepared;
  }

  // A program may rely on the values of a sequence, as when its input names account 1. Then both
  // runs get the usual values, and the database alone says which columns are generated.
  setting.advances_sequences = system_owner(fault_free) == nullptr &&
                               std::ranges::any_of(programs_of(fault_free), [](const Program& one) {
                                 return !one.advance_sequences.empty();
                               });
  bool has_other_behaviour = false;
  OrFailure<std::vector<Baseline>> baselines =
      compare_two_runs(fault_free, setting, has_other_behaviour);
  if (!baselines && has_other_behaviour && std::exchange(setting.advances_sequences, false))
    baselines = compare_two_runs(fault_free, setting, has_other_behaviour);
  prepared.baselines = TRY(std::move(baselines));
  prepared.runs = 2;
  return prepared;
}

/// Adds a baseline for input with transactions or gaps. Requires: there is one application.
OrFailure<Prepared> prepare_irregular_input(const Scenario& fault_free, Prepared plain,
                                            const OnStatus& on_status) {
  RunSetting draft = plain.setting();
  draft.on_status = on_status;
  draft.expectations.front().knowledge = Expectation::Knowledge::draft;
  const AppTrace trace = TRY(run_baseline(fault_free, draft)).front();

  const Expectation& usual = plain.baselines.front().expectation;
  Expectation expectation = expect_of_irregular_input(usual, trace);
  if (!sole_application(fault_free)->input_transactions) expectation.output_from_aborted.clear();

  const bool counts = usual.program.guarantee != checkers::Guarantee::last_value &&
                      usual.program.confirms.empty() && !trace.client.begins_at_end;
  if (expectation.depends_on_positions && counts && trace.output.size() < usual.records.size()) {
    return Error(
        Errc::malformed,
        fmt::format("in the fault-free baseline, the program writes {} records instead of {}",
                    trace.output.size(), usual.records.size()));
  }

  plain.baselines = {{trace, std::move(expectation)}};
  ++plain.runs;
  return plain;
}

/// Adds a baseline for input in turns, which shows the output at the end of each turn. Requires:
/// takes_input_in_turns().
OrFailure<Prepared> prepare_turns(Scenario fault_free, Prepared plain, const OnStatus& on_status) {
  const auto refusal = [](std::string_view why) {
    return Error(Errc::unsupported, fmt::format("its input cannot come in turns, because {}", why));
  };
  const Baseline& usual = plain.baselines.front();
  if (const std::string_view why = obstacle_to_turns(usual); !why.empty()) return refusal(why);
  if (usual.trace.input.size() != plain.input->of_application.front().size())
    return refusal("it reads its own output");

  std::vector<std::string> queues;
  for (const FedRecord& record : usual.trace.input) queues.push_back(record.receipt.queue);
  Expectation expectation = usual.expectation;
  expectation.turns = cut_into_turns(queues);
  if (expectation.turns.size() < turns_min) return refusal("it has too few records");

  RunSetting draft{*plain.servers, *plain.input, {expectation}};
  draft.on_status = on_status;
  draft.expectations.front().knowledge = Expectation::Knowledge::draft;
  fault_free.duration = longest_time_of_turns(expectation, std::ssize(expectation.turns));
  AppTrace trace = TRY(run_baseline(fault_free, draft)).front();
  if (const std::string_view why = difference_in_turns(trace, expectation); !why.empty())
    return refusal(why);

  for (TurnTrace& turn : trace.turns) expectation.turn_records.push_back(std::move(turn.output));
  plain.baselines = {{std::move(trace), std::move(expectation)}};
  ++plain.runs;
  return plain;
}

/// Returns `plain` with the members that its control runs change.
Prepared prepare_controls(const Scenario& fault_free, Prepared plain, const OnStatus& on_status) {
  RunSetting setting = plain.setting();
  setting.on_status = on_status;

  std::vector<Expectation> learned = setting.expectations;
  // On a later date all input looks old, as after the longest fault, and nothing else changes.
  if (const OrFailure<Traces> later =
          run_baseline(fault_free, setting, baseline_seed, -other_date)) {
    for (std::size_t index = 0; index < learned.size(); ++index)
      learn_from_control((*later)[index], Excuse::delay, learned[index]);
  }

  for (const Expectation& usual : setting.expectations) {
    for (const auto& [event, run] :
         control_runs({fault_free, usual.program, *usual.baseline, usual})) {
      const auto learn = [&](Run&, const RunEnd& end) {
        for (std::size_t index = 0; index < end.applications.size() && !end.failure; ++index)
          learn_from_control(end.applications[index].trace, event, learned[index]);
      };
      run_applications(sample(scenario_of(run, fault_free), run.seed), setting, {}, learn);
    }
  }
  for (std::size_t index = 0; index < learned.size(); ++index)
    plain.baselines[index].expectation.varying = learned[index].varying;
  return plain;
}

const OrFailure<Prepared>& cached(const Scenario& fault_free,
                                  const std::function<OrFailure<Prepared>()>& make) {
  auto& all = prepared_so_far();
  const auto found =
      std::ranges::find_if(all, [&](const auto& one) { return one.first == fault_free; });
  if (found != all.end()) return found->second;

  // The first three entries stay, because the command has prepared them for all of its runs.
  OrFailure<Prepared> made = make();
  if (all.size() >= prepared_kept) all.erase(std::next(all.begin(), 3));
  return all.emplace_back(fault_free, std::move(made)).second;
}

}  // namespace

RunSetting Prepared::setting() const {
  RunSetting setting{*servers, *input, {}};
  for (const Baseline& baseline : baselines)
    setting.expectations.emplace_back(baseline.expectation).baseline = &baseline.trace;
  return setting;
}

std::vector<TracedApp> Prepared::applications() const {
  std::vector<TracedApp> all;
  for (const auto& [trace, expectation] : baselines) all.push_back({trace, expectation});
  return all;
}

std::vector<Expectation> first_expectations(const Scenario& scenario, const ScenarioInput& input) {
  std::vector<Expectation> all;
  for (const Program* program : applications_of(scenario)) {
    const std::optional<WallTime> date =
        program->real_time ? std::nullopt : std::optional(sim::Options().wall_start);
    Expectation expectation{.program = *program,
                            .has_input = has_input(scenario, *program),
                            .upstream = {all.size()},
                            .identity = *Identity::of(*program, input.ids, date),
                            .limits = wait_limits_for(*program, nullptr)};
    for (const Expectation& earlier : all) {
      if (program->reads.empty() || reads_output_of(*program, earlier.program))
        expectation.upstream.insert(earlier.upstream.begin(), earlier.upstream.end());
    }
    all.push_back(std::move(expectation));
  }
  return all;
}

const Result<Prepared, BaselineFailure>& prepare_applications(const Scenario& sampled,
                                                              const OnStatus& on_status) {
  static const OrFailure<Prepared> of_library = Error(
      Errc::unsupported, "this command needs an application, and the scenario tests a library");
  if (cluster().tests_library(sampled)) return of_library;

  Scenario fault_free(*sampled.system);
  fault_free.name = "baseline";
  fault_free.duration = 1s;
  fault_free.network = sampled.network;
  fault_free.disk = sampled.disk;
  cluster().copy_for_baseline(sampled, fault_free);
  programs_of(fault_free) = programs_of(sampled);

  // These settings matter only under faults, so runs that differ in them share their baselines.
  for (Program& program : programs_of(fault_free)) {
    program.settle_always = program.coalesce_timers = program.share_restarts = false;
    program.input_until.reset();
    program.input_waits.reset();
    program.input_flows = false;
    program.input_limit.reset();
    program.spare = 0;
    program.keeps_refused = false;
  }

  Scenario of_plain_input = fault_free;
  for (Program& program : programs_of(of_plain_input))
    program.input_transactions = program.input_gaps = program.input_turns = program.control_runs =
        false;
  const OrFailure<Prepared>& plain =
      cached(of_plain_input, [&] { return prepare_plain_input(of_plain_input, on_status); });
  if (!plain || of_plain_input == fault_free) return plain;

  // The other baselines begin with the plain expectations, and so keep what the control runs show.
  const bool has_controls = std::ranges::any_of(programs_of(fault_free), &Program::control_runs);
  const Scenario controlled = has_controls ? with_control_runs(of_plain_input) : of_plain_input;
  const OrFailure<Prepared>& base =
      cached(controlled, [&] { return prepare_controls(of_plain_input, *plain, on_status); });
  if (sole_application(fault_free) == nullptr || controlled == fault_free) return base;
  return cached(fault_free, [&] {
    return sole_application(fault_free)->input_turns
               ? prepare_turns(fault_free, *base, on_status)
               : prepare_irregular_input(fault_free, *base, on_status);
  });
}

}  // namespace faultline::harness
