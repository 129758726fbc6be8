#include "app/cli/app/failure_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "app/model/applications.h"
#include "app/plan/retarget.h"
#include "app/search/less_load.h"
#include "cli/testing/why.h"
#include "harness/campaign/masked_output.h"
#include "harness/campaign/output_files.h"
#include "harness/scenario/scenario_file.h"
#include "reports/explanation_text.h"

namespace faultline::cli {
namespace {

constexpr Duration app_shrinking_time = 10s;

class FailureReporter {
 public:
  FailureReporter(ReportedFailure& failure, AppResult& result, const ReportSetting& setting)
      : setting_(setting), failure_(failure), result_(result) {}

  void write() {
    take_least_load();
    const harness::Scenario sampled = harness::sample(run_.scenario, run_.seed).scenario;
    harness::Failure found{.scenario = harness::as_saved_failure(sampled, run_.result.injected),
                           .seed = run_.seed,
                           .rule = failure_.finding.rule,
                           .program = result_.options.program,
                           .matrix = result_.search.matrix};
    if (const std::size_t dropped = run_.result.dropped_faults.size(); dropped > 0)
      found.origin =
          fmt::format("Reduced from a storm with {} more.", count_text(dropped, "fault"));
    const Result<harness::Failure> known = investigated(found, sampled);

    // Errc::not_found means that the same seed gave another verdict, or that the simulator crashed
    // while recording the run.
    std::optional<bool>& is_deterministic = result_.search.is_deterministic;
    if (!known && known.error() == Errc::not_found && !setting_.is_interrupted())
      is_deterministic = false;
    if (!known) return fmt::print(stderr, "no report: {}\n", known.error().detail);

    const bool is_same_run = known->recorded_hash == run_.result.hash;
    const bool has_same_faults = !known->shrunk && result_.options.keep_from != "all" &&
                                 found.scenario.faults == sampled.faults;
    if (is_same_run || has_same_faults) is_deterministic = is_same_run && is_deterministic != false;

    failure_.report = *known;
    complete_ids();
    setting_.print("");
    if (!is_same_run && !setting_.is_interrupted()) take_reported_run();
  }

 private:
  bool was_triaged() const {
    return result_.options.keep_going || !result_.options.accepted.empty();
  }
  bool has_many_faults() const { return run_.result.injected.size() > harness::telling_faults_max; }

  /// Returns whether a smaller run with the same rule might show another failure.
  bool shares_its_rule() const {
    const auto has_rule = [this](const auto& one) {
      return std::ranges::count(one.ids, failure_.finding.rule, &harness::FailureId::rule) > 0;
    };
    return std::ranges::any_of(result_.options.accepted, has_rule) ||
           std::ranges::count_if(result_.failures, has_rule) > 1;
  }

  void take_least_load() {
    const std::int64_t clients = result_.prepared->baselines.front().trace.system->clients_started;
    const std::int64_t load =
        clients > 0 ? clients : static_cast<std::int64_t>(result_.prepared->input_size());
    const auto deadline = std::chrono::steady_clock::now() + 2 * app_shrinking_time;
    const std::optional<harness::FailedRun> smaller = with_less_load(
        run_, load, harness::real_runner(),
        [&] { return setting_.is_interrupted() || std::chrono::steady_clock::now() > deadline; });
    if (!smaller || (shares_its_rule() && !own_part_of(smaller->result).has_failed())) return;

    run_ = *smaller;
    failure_.finding = run_.result.findings.front();
    setting_.print(fmt::format("\nIt also fails with {} of the {} {}:\n",
                               *system_owner(run_.scenario)->input_limit, load,
                               clients > 0 ? "clients" : "requests"));
  }

  Result<harness::Failure> investigated(harness::Failure& found, const harness::Scenario& sampled) {
    using enum harness::InvestigateOptions::Shrinking;
    const bool shrinks =
        !setting_.is_interrupted() && is_worth_shrinking(run_.result, shares_its_rule());
    harness::InvestigateOptions how{.shrinking = shrinks ? to_the_end : none,
                                    .out = setting_.folder,
                                    .jobs = result_.options.jobs,
                                    .max_tries = 1};
    const auto deadline = std::chrono::steady_clock::now() + app_shrinking_time;
    how.is_out_of_time = [&] { return std::chrono::steady_clock::now() > deadline; };
    how.on_chain = [this](const harness::Failure& so_far) {
      setting_.print("\n" + (so_far.origin.empty() ? "" : so_far.origin + "\n") +
                     reports::causes_text(so_far.explanation));
    };
    how.on_stack_trace = [this](const harness::Failure& so_far) {
      failure_.has_printed_fix = true;
      setting_.print(reports::stack_and_fix_text(so_far.explanation));
    };

    Result<harness::Failure> known = investigate_in_terminal(found, how);
    // Even a fault that was not injected can change the timing of the input.
    if (!known && known.error() == Errc::not_found) {
      found.scenario.faults = sampled.faults;
      known = investigate_in_terminal(found, how);
    }
    if (known || known.error() != Errc::cancelled) return known;
    how.shrinking = none;
    return investigate_in_terminal(found, how);
  }

  harness::AppRunResult own_part_of(const harness::AppRunResult& run) const {
    return with_failures(run, [this](const harness::FailureId& id) {
      return std::ranges::any_of(failure_.ids, [&](const harness::FailureId& own) {
        return own.threads.empty() ? has_same_cause(own, id) : has_same_symptom(own, id);
      });
    });
  }

  /// Without a triage, only the report of a stall has its thread dump.
  void complete_ids() {
    if (was_triaged()) return;
    const std::span groups(failure_.report->explanation.groups);
    if (failure_.finding.rule != harness::program_rules::stalled || setting_.is_interrupted())
      std::erase_if(failure_.ids, [](const harness::FailureId& id) {
        return id.rule == harness::program_rules::stalled;
      });
    if (!groups.empty()) harness::identify_stall(failure_.ids, groups.front().stall_signature);
  }

  /// Shrinking has changed the run, and with it the counts and maybe the cause.
  void take_reported_run() {
    harness::AppRunResult run =
        harness::run_and_check(failure_.report->scenario, failure_.report->seed).whole;
    if (was_triaged()) run = own_part_of(run);
    const auto same =
        std::ranges::find(run.findings, failure_.finding.rule, &harness::AppFinding::rule);
    if (same == run.findings.end()) return;

    failure_.finding = *same;
    if (is_storm(failure_.example.result)) show_in_row(run.counts);
    if (was_triaged() || !has_many_faults()) return;
    failure_.ids = run.failure_ids();
    complete_ids();
  }

  /// The row of a storm is also its case in JUnit, which CI shows in place of the text.
  void show_in_row(const harness::RecordCounts& counts) {
    const std::string as_found = failure_.example.result.findings.front().text();
    for (harness::KindResult& kind : result_.search.kinds) {
      if (!kind.example || kind.example->findings.front().text() != as_found) continue;
      kind.example->findings.front() = failure_.finding;
      kind.example->counts = counts;
    }
  }

  const ReportSetting& setting_;
  ReportedFailure& failure_;
  AppResult& result_;
  harness::FailedRun run_ = failure_.example;
};

}  // namespace

void save_scenario_of(ReportedFailure& failure, const std::filesystem::path& folder) {
  const harness::FailedRun& run = failure.example;
  const std::string text =
      harness::write_scenario(harness::sample(run.scenario, run.seed).scenario);
  harness::keep_public(text);
  const std::filesystem::path file = folder / "scenario.toml";
  if (harness::save_output(file, text)) failure.scenario_file = file;
}

void write_report_of(ReportedFailure& failure, AppResult& result, const ReportSetting& setting) {
  FailureReporter(failure, result, setting).write();
}

}  // namespace faultline::cli
