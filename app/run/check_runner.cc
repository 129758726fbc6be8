#include "app/run/check_runner.h"

#include <algorithm>

#include "app/check/failed_assertion.h"
#include "app/model/applications.h"
#include "app/run/command_network.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

// A check that must always hold runs after new work. Each run costs a process, so the interval
// grows, until the next fault begins.
constexpr Duration first_sample_interval = 200ms;
constexpr Duration sample_interval_max = 30s;
constexpr Duration work_before_skip = 10s;
constexpr const char* history_file = "faultline-history.jsonl";

/// A script that prints violations often ends with status 1, and one that breaks says so on stderr.
void read_result(CommandOutput output, const Check& check, CheckResult& result) {
  constexpr int not_executable = 126;  // These two statuses are the shell's own.
  constexpr int not_found = 127;
  std::erase_if(output.lines, [](const std::string& line) { return without_blanks(line).empty(); });
  const int status = output.exit ? output.exit->status : 0;
  if (check.by_status) {
    const bool has_failed =
        !output.failure.empty() && output.exit && status != not_executable && status != not_found;
    result.violations.clear();
    if (has_failed) result.violations.push_back("it " + output.failure);
    result.failure = has_failed ? "" : output.failure;
    return;
  }

  const bool has_run =
      output.failure.empty() || (check.query.is_command() && status == 1 && !output.lines.empty() &&
                                 output.error_lines.empty());
  result.violations = has_run ? output.lines : std::vector<std::string>();
  result.failure = has_run ? "" : output.failure;
  if (output.failure.empty() || !output.exit) return;

  // A test runner prints its report on stdout.
  std::optional<std::string> assertion = failed_assertion_in(output.error_lines);
  if (!assertion) assertion = failed_assertion_in(output.lines);
  if (!assertion) return;
  result.violations = {*assertion};
  result.failure.clear();
}

}  // namespace

CheckRunner::CheckRunner(SystemSetting& setting)
    : setting_(setting),
      node_(context_.run.add_node(check_node, [this](Env& env) { setting_.note(watch(env)); })) {}

void CheckRunner::conclude() {
  if (!trace_.has_checks ||
      (trace_.input_ended && last_work(trace_, setting_.limits) <= trace_.ended))
    return;
  if (!trace_.input_ended) trace_.input_ended = setting_.now();
  schedule_.emplace(trace_, setting_.limits, context_.run.faults_begun() > 0);
}

bool CheckRunner::allows_skip() const {
  if (!is_waiting()) return !trace_.has_checks || trace_.input_ended;
  // The first baseline does not know yet which work is only a heartbeat.
  const Time now = setting_.now();
  return is_last_step(step_) && (now - last_work(trace_, setting_.limits) >= work_before_skip ||
                                 now - *trace_.input_ended >= setting_.limits.recovery);
}

Time CheckRunner::last_start() const {
  Time last{};
  for (const Application& one : setting_.applications) {
    if (!one.trace().starts.empty()) last = std::max(last, one.trace().starts.back().began);
  }
  return last;
}

/// Returns whether no further wait can change the verdict.
bool CheckRunner::is_decided() const {
  const bool is_useless =
      !trace_.client_failure.empty() || (trace_.input_ended && !trace_.has_confirmed_request());
  if (is_useless && setting_.owner.expectation().is_baseline()) return true;
  return !trace_.prepare_failure.empty() || std::ranges::any_of(trace_.checks, [](const auto& one) {
    return one.second.is_final && !one.second.violations.empty();
  });
}

Result<> CheckRunner::watch(Env& env) {
  while (true) {
    TRY(sleep_a_moment(env));
    if (is_decided()) schedule_.reset();
    const bool is_due = schedule_ && schedule_->is_due(setting_.now(), last_start());
    if (!is_due && !is_sample_due()) continue;

    for (const Check& check : setting_.program().system.checks) {
      if (!is_due && check.always) TRY(run_check(env, check, true));
    }
    if (!is_due) continue;
    TRY(run_until_violation(env));
    trace_.ended = setting_.now();
    trace_.has_settled = schedule_->has_settled(trace_.ended);
    if (schedule_->take_results(trace_.ended, last_start())) schedule_.reset();
  }
}

// One violation is enough to go on waiting, so the check that had one comes first.
Result<> CheckRunner::run_until_violation(Env& env) {
  std::vector<Check> checks = setting_.program().system.checks;
  const auto is_violated = [this](const Check& one) {
    return !trace_.checks[one.name].violations.empty();
  };
  const auto suspect = std::ranges::find_if(checks, is_violated);
  const bool has_suspect = suspect != checks.end();
  std::ranges::rotate(checks, suspect);
  for (const Check& check : checks) {
    TRY(run_check(env, check, false));
    if (has_suspect && is_violated(check)) break;
  }
  return {};
}

bool CheckRunner::is_sample_due() {
  if (!trace_.began || is_decided() || (trace_.input_ended && !schedule_)) return false;
  const bool has_new_fault =
      std::exchange(faults_seen_, context_.run.faults_begun()) != context_.run.faults_begun();
  if (!has_new_fault && (last_work(trace_, setting_.limits) <= sampled_ ||
                         setting_.now() < sampled_ + sample_interval_))
    return false;

  sampled_ = setting_.now();
  sample_interval_ = std::clamp(has_new_fault ? Duration{} : 3 * sample_interval_,
                                first_sample_interval, sample_interval_max);
  return true;
}

// Through a service or a broker, a check may depend on any node and any connection.
bool CheckRunner::can_run(const Check& check) const {
  const auto is_impaired = [](const Application& one) {
    const Instances& own = one.instances();
    return own.is_any_kept_down() || own.is_any_stopping() || own.delays_message();
  };
  const auto is_up = [&](const std::string& node) {
    if (const ProgramNode* server = context_.dependencies.server_on(node))
      return server->is_ready();
    return setting_.has_recovered() && context_.run.faults_in_force().empty() &&
           std::ranges::none_of(setting_.applications, is_impaired);
  };
  return !needs_.contains(check.name) || std::ranges::all_of(needs_.at(check.name), is_up);
}

FaultExposure CheckRunner::exposure_of(const Check& check, std::uint64_t faults_before) const {
  if (faults_before != context_.run.faults_begun() || !can_run(check))
    return FaultExposure::current;
  const auto is_service = [this](const std::string& node) { return reaches_service(node); };
  const bool calls_service =
      needs_.contains(check.name) && std::ranges::any_of(needs_.at(check.name), is_service);
  return faults_before > 0 && calls_service ? FaultExposure::earlier : FaultExposure::none;
}

Result<> CheckRunner::run_check(Env& env, const Check& check, bool is_sample) {
  CheckResult& result = trace_.checks[check.name];
  if ((is_sample && !can_run(check)) || (check.after_clients && trace_.clients_stopped > 0)) {
    ++result.skipped;
    return {};
  }

  const std::uint64_t faults = context_.run.faults_begun();
  CheckResult found = result;
  CheckExecution execution;
  context_.interception.is_frozen = true;
  for (step_ = CheckStep::first; !is_last_step(step_);) {
    if (step_ == CheckStep::unlocking) thaw();
    read_result(TRY(execute(env, check)), check, found);
    execution = {.outcome = outcome_of(found),
                 .is_sample = is_sample,
                 .may_repeat = check.always && context_.interception.is_frozen,
                 .exposure = exposure_of(check, faults),
                 .has_failed_request = failed_requests_ > 0};
    step_ = next_step(step_, execution);
  }
  thaw();

  if (step_ == CheckStep::skipped) {
    ++result.skipped;
  } else if (!result.is_final) {
    result = std::move(found);
    ++result.runs;
    result.at = setting_.now();
    result.is_final = check.always && !execution.is_in_doubt() &&
                      (!result.violations.empty() || (is_sample && !result.failure.empty()));
  }
  return {};
}

/// Returns whether the node is a service, or a broker through which a check may call one.
bool CheckRunner::reaches_service(const std::string& node) const {
  const ProgramNode* server = context_.dependencies.server_on(node);
  if (server == nullptr) return true;
  const ServerKind& kind = kind_of(static_cast<const Program&>(server->program()));
  return kind.queues != nullptr && !kind.has_statements;
}

void CheckRunner::thaw() {
  context_.interception.is_frozen = false;
  context_.interception.thawed.notify_all();
}

Result<CommandOutput> CheckRunner::execute(Env& env, const Check& check) {
  context_.on_own_request();
  failed_requests_ = 0;
  Dependencies& dependencies = context_.dependencies;
  const Program* target = program_named(context_.run.scenario, check.query.prefix);
  if (target != nullptr && target->role() == Role::server) {
    needs_[check.name].insert(target->nodes().front());
    const std::optional<std::string> query = with_request_ids(check.query.text, trace_);
    if (!query)
      return CommandOutput{{}, "needs the ids of the requests, and they have none (systems.md)"};
    CommandOutput rows = TRY(dependencies.run_client(env, *target, target->query, *query));
    if (target->query_header && !rows.lines.empty()) {
      rows.lines.erase(rows.lines.begin());
      std::ranges::replace(rows.lines, std::string(), std::string("(an empty row)"));
    }
    return rows;
  }

  CommandNetwork network(env, context_);
  network.on_connect = [&](const std::string& node) {
    needs_[check.name].insert(node);
    context_.on_own_request();
    if (reaches_service(node)) thaw();
  };
  sim::process::Machine& machine =
      target != nullptr
          ? *dependencies.services().service_on(target->nodes().front())->node.machine()
          : *setting_.machine;
  TRY(machine.put_file(history_file, history_lines(trace_)));
  const std::string history =
      std::string("FAULTLINE_HISTORY=") + sim::process::shared_directory + "/" + history_file;
  Result<CommandOutput> output = dependencies.run(
      env, machine, check_node, {{"sh", "-c", check.query.text}, {"PAGER=cat", history}},
      {.network = &network});
  failed_requests_ = network.failed_requests();
  return output;
}

}  // namespace faultline::harness
