#include "harness/steps/step_runner.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/names/printable.h"
#include "base/text.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness {
namespace {

constexpr std::size_t driver_faults_max = 1000;
// A performer ends each step by its timeout. The runner gives up this much later.
constexpr Duration overdue_step_timeout = 10min;

Duration stated_timeout(const ScenarioStep& step) {
  const Node* timeout = step.arguments.find("timeout");
  const Duration stated =
      timeout == nullptr ? Duration{} : parse_duration(timeout->text).value_or(Duration{});
  return std::clamp(stated, Duration{}, until_healed);
}

std::string step_label(std::size_t index, const ScenarioStep& step) {
  return fmt::format("{} ({})", item_path("step", index), quote_key(step.kind));
}

// Returns "step[3] (send): topic: unknown topic 'x'".
std::string refusal_of_step(std::size_t index, const ScenarioStep& step, Problems problems) {
  const std::string own = item_path("step", index) + ".";
  std::string text;
  for (const Problem& problem : std::move(problems).take()) {
    text += text.empty() ? step_label(index, step) + ": " : "; ";
    if (problem.path.starts_with(own)) text += problem.path.substr(own.size()) + ": ";
    text += problem.message;
  }
  return text;
}

std::string in_one_line(std::string_view text) {
  return fmt::format("{}", fmt::join(list_items(text, "\n"), " "));
}

StepOutcome failed_step(std::string why) {
  return {.kind = StepOutcome::Kind::failed, .error = std::move(why)};
}

}  // namespace

StepRunner::StepRunner(SampledScenario sampled, const RunOptions& options)
    : options_(options), sampled_(std::move(sampled)), reader_(sampled_.scenario) {
  // The nemesis and the deployments keep references to the faults.
  Scenario& scenario = sampled_.scenario;
  scenario.faults.reserve(scenario.faults.size() + scenario.steps.size() +
                          (options.drive ? driver_faults_max : 0));
}

void StepRunner::work(Run& run, Deployment& deployment) {
  run_ = &run;
  run.work_in_steps([&](Nemesis& nemesis) {
    nemesis_ = &nemesis;
    performer_ = deployment.step_performer();
    const std::vector<ScenarioStep>& listed = sampled_.scenario.steps;
    if (listed != std::vector{idle_step()}) {
      for (const ScenarioStep& step : listed) perform_listed(step);
    }
    if (options_.drive) {
      is_driven_ = true;
      Driver driver(*this);
      options_.drive(driver);
    }
    for (std::size_t index = 0; index < progress_.size() && !is_discarded_; ++index) await(index);
  });
  if (options_.drive) run.result.sampled = with_steps(std::move(run.result.sampled), performed_);
}

void StepRunner::check() {
  const RunResult& result = run_->result;
  if (operations_done_ > 0 || sampled_.scenario.system->step_kinds().empty() ||
      !result.operations.empty() || !result.history.operations.empty())
    return;
  run_->report({.anomaly = std::string(checkers::anomaly::vacuous),
                .sentence = "no step has completed an operation"});
}

// The list was checked against the largest cluster of the scenario, and a seed may have a smaller.
void StepRunner::perform_listed(const ScenarioStep& step) {
  const std::size_t index = performed_.size();
  if (const Result<> performed = perform(step); !performed) {
    progress_.push_back({failed_step(performed.error().detail)});
    record(step, std::nullopt);
    run_->result.omissions.push_back(
        {step_label(index, step) + " was not performed", performed.error().detail});
  }
}

Result<> StepRunner::perform(const ScenarioStep& step) {
  ENSURE(!is_discarded_);
  Problems problems;
  const std::optional<StepPlan> plan = reader_.read(step, problems);
  const std::vector<FaultSpec>& faults = sampled_.scenario.faults;
  if (plan && std::holds_alternative<FaultSpec>(*plan) && faults.size() == faults.capacity())
    problems.add("", fmt::format("a driver may inject {} faults in one run", driver_faults_max));
  if (plan && std::holds_alternative<planned::Operation>(*plan) && performer_ == nullptr)
    problems.add("", "the system lists this step, but its deployment has no step_performer()");
  if (problems.count() > 0)
    return Error(Errc::invalid_argument,
                 refusal_of_step(performed_.size(), step, std::move(problems)));
  carry_out(step, *plan);
  record(step, plan);
  return {};
}

void StepRunner::carry_out(const ScenarioStep& step, const StepPlan& plan) {
  const std::size_t index = progress_.size();
  Progress& progress = progress_.emplace_back();
  if (const auto* operation = std::get_if<planned::Operation>(&plan)) {
    begin(step, *operation);
    if (name_of(step).empty()) await(index);
    return;
  }

  progress.end.emplace();
  if (const auto* fault = std::get_if<FaultSpec>(&plan)) progress.end = inject(step, *fault);
  if (const auto* wait = std::get_if<planned::Wait>(&plan)) pass_time(wait->length);
  if (const auto* healing = std::get_if<planned::Heal>(&plan)) heal(*healing);
  if (const auto* rejection = std::get_if<planned::Reject>(&plan)) repeat_verdict(*rejection);
  if (const auto* awaited = std::get_if<planned::Await>(&plan))
    progress.end = await(reader_.index_of(awaited->of));
}

void StepRunner::record(const ScenarioStep& step, const std::optional<StepPlan>& plan) {
  reader_.pass(step, plan);
  const Progress& progress = progress_.back();
  // A performer may end a step at once, but the caller of a named one learns that from `await`.
  const bool is_started = !name_of(step).empty() && !fault_of(*sampled_.scenario.system, step);
  const PerformedStep& last = performed_.emplace_back(PerformedStep{
      step, is_started ? std::nullopt : progress.end, run_->world.now() - run_->began()});

  digest_ = hash_text(step_text(step), digest_);
  if (last.outcome)
    digest_ = hash_text(outcome_text({last.outcome->kind, last.outcome->value}), digest_);
}

void StepRunner::begin(const ScenarioStep& step, const planned::Operation& operation) {
  const std::size_t index = progress_.size() - 1;
  progress_[index].timeout = stated_timeout(step);
  tell(step.kind, item_path("step", index) + ": " + step_text(step));
  std::function<void()> take_back;
  if (operation.kind->add_to_run != nullptr)
    take_back = operation.kind->add_to_run(sampled_.scenario, operation.arguments);
  auto end = [this, index, step, take_back](StepOutcome outcome) {
    if (progress_[index].end) return;
    if (outcome.kind == StepOutcome::Kind::failed && take_back) take_back();
    if (outcome.kind == StepOutcome::Kind::done) {
      ++operations_done_;
    } else if (run_->events.has_listener()) {
      run_->events.add({.kind = "step.not_done",
                        .text = step_label(index, step) + " ended as " + outcome_text(outcome),
                        .weight = Weight::routine});
    }
    progress_[index].end = std::move(outcome);
  };
  performer_->begin(*operation.kind, operation.arguments, std::move(end));
}

StepOutcome StepRunner::inject(const ScenarioStep& step, FaultSpec fault) {
  // The id names the random streams, so it must not depend on the position of the step.
  const std::string text = step_text(step);
  fault.id = fmt::format("{} #{}", text, ++faults_by_text_[text]);
  fault.at.low = fault.at.high = run_->world.now() - run_->began();
  cover(Duration{});
  last_until_healed(fault);
  sample_step(sampled_, fault);
  add_lists(run_->topology, fault);

  // A driver chooses by the outcomes, so a fault of its own that hits nothing is no omission.
  const std::string label = is_driven_ ? "" : step_label(performed_.size(), step);
  std::vector<FaultSpec>& faults = sampled_.scenario.faults;
  faults.push_back(std::move(fault));
  const std::optional<NodeNames> hit = nemesis_->begin_appended();
  if (!hit) {
    faults.pop_back();
    const std::string why = "it found no running node, link or file to hit";
    if (!is_driven_) run_->result.omissions.push_back({label + " was not injected", why});
    return failed_step(why);
  }
  progress_.back().fault = faults.size() - 1;
  if (hit->empty()) sampled_.stated_faults.emplace_back(faults.back().id, label);

  StepOutcome outcome;
  if (has_target(faults.back().kind, faults.back()))
    outcome.value.entries.push_back({"nodes", node_of(*hit)});
  if (faults.back().kind != FaultKind::stop) return outcome;

  // A server takes its time to stop.
  const auto runs = [&] {
    return std::ranges::any_of(*hit, [&](const auto& node) { return run_->is_running(node); });
  };
  run_->world.run_while(runs, after(run_->world.now(), sampled_.scenario.liveness_bound));
  if (runs()) outcome = {StepOutcome::Kind::unknown, outcome.value, "the node is still stopping"};
  return outcome;
}

void StepRunner::heal(const planned::Heal& healing) {
  const std::string step = item_path("step", performed_.size());
  tell("heal", step + ": heal " + (healing.of.empty() ? "all faults" : quote_key(healing.of)));
  if (healing.of.empty()) {
    for (const Progress& earlier : progress_) {
      if (earlier.fault) nemesis_->withdraw(*earlier.fault);
    }
    nemesis_->end_faults();
  } else if (const auto fault = progress_[reader_.index_of(healing.of)].fault) {
    nemesis_->withdraw(*fault);
  }
  run_->world.run_for(Duration{});  // The nodes start.
}

// The model is not here to check other outcomes. Any of them may have changed what it expects.
void StepRunner::repeat_verdict(const planned::Reject& rejection) {
  if (rejection.digest == digest()) {
    run_->report({.anomaly = std::string(checkers::anomaly::model_violated),
                  .sentence = printable(in_one_line(rejection.text))});
  } else {
    run_->result.exemptions.push_back(
        {"the model", "these are not the outcomes that it has rejected, so run its test again"});
  }
}

void StepRunner::reject(const std::string& text) {
  const bool has_outcome = !performed_.empty() && performed_.back().outcome;
  const Result<> performed = perform(
      step_of({text, has_outcome ? outcome_text(*performed_.back().outcome, outcome_columns) : "",
               digest()}));
  ENSURE(performed.has_value());
}

void StepRunner::discard() {
  is_discarded_ = true;
  run_->abandon();
}

// A step waits for the earlier ones of its client, so their timeouts count too.
const StepOutcome& StepRunner::await(std::size_t index) {
  std::optional<StepOutcome>& end = progress_[index].end;
  if (end) return *end;
  Duration limit = overdue_step_timeout;
  for (const Progress& open : progress_) {
    if (!open.end) limit = std::min(limit + open.timeout, until_healed);
  }
  run_->world.run_while([&] { return !end; }, after(run_->world.now(), limit));
  cover(Duration{});
  if (!end) end = {StepOutcome::Kind::unknown, {}, "no end within " + format_duration(limit)};
  return *end;
}

void StepRunner::pass_time(Duration length) {
  cover(length);
  run_->world.run_for(length);
}

// Monitors take the scenario's duration as a bound on the age of records and sessions.
void StepRunner::cover(Duration length) {
  Duration& duration = sampled_.scenario.duration;
  duration = std::max(duration, run_->world.now() - run_->began() + length);
}

void StepRunner::tell(const std::string& kind, const std::string& text) const {
  run_->events.add({.kind = "step." + kind,
                    .text = text,
                    .subjects = {action_subject(kind)},
                    .role = RunEvent::Role::fault});
}

// Only the last error counts, because the words of an error change more often than its effect.
std::string StepRunner::digest() const {
  const bool has_outcome = !performed_.empty() && performed_.back().outcome;
  return fmt::format("{:016x}",
                     hash_text(has_outcome ? performed_.back().outcome->error : "", digest_));
}

}  // namespace faultline::harness
