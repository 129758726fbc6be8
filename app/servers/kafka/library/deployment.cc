#include "app/servers/kafka/library/deployment.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "app/model/applications.h"
#include "app/records/text.h"
#include "app/run/instances.h"
#include "app/servers/kafka/kafka_broker.h"
#include "app/servers/kafka/library/scenarios.h"
#include "checkers/library/check.h"
#include "checkers/library/lines.h"

namespace faultline::harness {
namespace {

namespace library = checkers::library;

// No run waits for a timeout that is meant to be endless.
constexpr Duration library_wait_max = 10min;
constexpr Duration library_wait_step = 500ms;
constexpr std::int64_t library_steps_between_checks = 10;
constexpr std::size_t library_lines_max = 1'000'000;
constexpr std::size_t quoted_line_bytes_max = 300;

Expectation expectation_of_library(const Scenario& scenario) {
  Program program = programs_of(scenario).front();
  program.command = library_command(program);
  Identity identity = *Identity::of(program);
  return {.program = std::move(program),
          .identity = std::move(identity),
          .knowledge = Expectation::Knowledge::records,
          .state_files = std::set<std::string>()};
}

reports::Operation operation_of(const library::History& history, const library::Call& call) {
  const library::Client& client = history.clients[call.client];
  const library::Process& process = history.processes[client.process];
  reports::Operation operation{
      .lane = process.node,
      .begin = call.began,
      .end = call.ended.value_or(process.ended.value_or(history.end)),
      .text = fmt::format("called {} of {}, which", call.function, client.name),
      .gist = call.function};
  if (!call.ended) {
    operation.outcome = checkers::Outcome::indefinite;
    operation.text += " did not end";
  } else if (!call.error.empty()) {
    operation.outcome = checkers::Outcome::fail;
    operation.text += " failed with " + call.error.front();
  } else {
    operation.text += " returned";
  }
  return operation;
}

class LibraryDeployment final : public Deployment {
 public:
  explicit LibraryDeployment(Run& run)
      : run_(run),
        cluster_(cluster().system().deploy(run)),
        broker_(kafka_broker(run, BrokerInsides::of(*cluster_), &requests_)) {
    history_.library = fmt::format("{}", fmt::join(expectation_.program.command, " "));
    history_.workload = library_workload(programs_of(run.scenario).front());
    history_.brokers = std::ssize(cluster().access(run.scenario).brokers);
    history_.grace = run.scenario.liveness_bound;
    context_.hooks.take_line = std::bind_front(&LibraryDeployment::take_line, this);
    clients_.push_back(broker_->client(expectation_.program, trace_));
    instances_.emplace(context_, expectation_, trace_, clients_, [] { return true; });
  }

  bool set_up() override {
    if (instances_->failure()) return false;
    if (!cluster_->set_up()) {
      unchecked_ = "the brokers did not start, or refused the topics";
      return false;
    }
    run_.world.run_until(sim::process::next_start_time(run_.world.now()));
    return true;
  }

  void start_workload() override {
    trace_.began = run_.world.now();
    cluster_->start_workload();
  }

  void stop_workload() override {
    cluster_->stop_workload();
    instances_->heal();
  }

  void settle() override {
    const auto is_fault_over = [this] {
      return !instances_->delays_message() && !instances_->is_any_stopping();
    };
    if (!run_.wait_until(is_fault_over, after(run_.world.now(), library_wait_max)) ||
        !cluster_->check_episode()) {
      if (unchecked_.empty()) unchecked_ = "the cluster did not recover, so no client had to";
      return;
    }

    history_.healed = now();
    std::int64_t steps = 0;
    for (update_history(); library::awaits_more(history_); update_history()) {
      if (instances_->failure() || !unchecked_.empty()) return;
      if (steps++ % library_steps_between_checks == 0 && has_found_enough()) return;
      if (now() - *history_.healed >= library_wait_max) {
        run_.result.exemptions.push_back(
            {"the library's longest timeouts", "they end more than 10 minutes after the healing"});
        return;
      }
      run_.world.run_for(library_wait_step);
    }
  }

  void audit() override {
    update_history();
    is_removed_ = true;
    run_.events.add_phase(audit_phase, "the program is removed");
    instances_->remove();
  }

  void check() override {
    cluster().report_errors(*cluster_);
    for (const FaultSpec& fault : run_.scenario.faults) {
      if (trace_.idle_faults.contains(fault.id) ||
          (is_of_program(fault.kind) && !context_.interception.has_hit(fault)))
        std::erase(run_.result.effective_faults, fault.id);
    }
    if (const std::optional<Error> failure = instances_->failure()) unchecked_ = failure->detail;
    if (!unchecked_.empty())
      run_.report({.anomaly = std::string(checkers::anomaly::not_checked), .sentence = unchecked_});
    // A line that is missing could make a correct library look wrong.
    if (run_.has_begun() && !has_unread_line_) report_history();
  }

  NodeNames resolve(std::string_view role) const override { return cluster_->resolve(role); }
  std::string server_with_id(std::int32_t id) const override {
    return cluster_->server_with_id(id);
  }

  std::string request_at(const Probe& probe) const override {
    for (const auto& [known, reached] : context_.interception.last_reached) {
      if (known->name == probe.name) return reached.context.row;
    }
    return {};
  }

  void before_end(const std::string& node) override {
    if (!is_instance(node)) return cluster_->before_end(node);
    on_pause(node, false);  // A pause ends with its process.
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    if (!instances_->on_fault(fault, node)) cluster_->on_fault(fault, node);
  }

  void on_pause(const std::string& node, bool is_paused) override {
    if (!is_instance(node)) return cluster_->on_pause(node, is_paused);
    if (is_paused) {
      pauses_.try_emplace(node, history_.stalls.size());
      history_.stalls.push_back({node, now(), now()});
    } else {
      extend_pauses();
      pauses_.erase(node);
    }
  }

  void on_tick() override {
    cluster_->on_tick();
    note_stalls();
  }

  Deployment& of_servers() override { return *cluster_; }
  std::vector<std::uint64_t> abstract_states() const override {
    return cluster_->abstract_states();
  }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows = cluster_->status();
    rows.push_back({"library", fmt::format("{} clients, {} calls", history_.clients.size(),
                                           history_.calls.size())});
    return rows;
  }

 private:
  struct ClockReading {
    Time world;
    Time monotonic;
    WallTime wall;
  };

  Time now() const { return run_.since_begin(run_.world.now()); }
  bool is_instance(const std::string& node) const {
    return std::ranges::contains(run_.topology.programs, node);
  }

  bool take_line(const ProgramNode& node, std::string_view line) {
    if (is_removed_) return false;
    update_processes();
    std::size_t process = history_.processes.size() - 1;
    while (history_.processes[process].node != node.name()) --process;

    const Result<bool> is_history =
        history_.events.size() < library_lines_max
            ? reader_.read(process, now(), line)
            : Error(Errc::too_large, "it follows a million others; let the workload sleep");
    if (!is_history && !std::exchange(has_unread_line_, true))
      unchecked_ = fmt::format("{} printed a line that cannot be read: {}: {}", node.name(),
                               is_history.error().detail, one_line(line, quoted_line_bytes_max));
    if (!is_history || !*is_history) return false;

    if (run_.keeps_trace())
      run_.result.program.logs[node.name()].push_back({run_.world.now(), std::string(line)});
    return true;
  }

  void update_processes() {
    history_.processes.resize(trace_.starts.size());
    for (std::size_t index = 0; index < trace_.starts.size(); ++index) {
      const ProgramStart& start = trace_.starts[index];
      library::Process& process = history_.processes[index];
      if (process.ended) continue;
      process.node = start.node;
      if (start.ended) process.ended = run_.since_begin(*start.ended);
      if (start.exit && !start.terminated) process.exit = last_words_of(start);
    }
  }

  static std::string last_words_of(const ProgramStart& start) {
    if (start.last_lines.empty()) return how_it_ended(start);
    return fmt::format("{} after \"{}\"", how_it_ended(start), fmt::join(start.last_lines, " | "));
  }

  void update_history() {
    update_processes();
    extend_pauses();
    history_.end = now();
  }

  void extend_pauses() {
    for (const auto& [node, index] : pauses_) {
      library::Stall& pause = history_.stalls[index];
      pause.to = now();
      pause.length = pause.to - pause.from;
    }
  }

  // A clock that stands still, drifts or jumps back has lost time since the last tick. A slow
  // process may have lost all of it.
  void note_stalls() {
    const std::vector<Nemesis::InForce> faults = run_.faults_in_force();
    for (const ProgramNode& node : instances_->nodes()) {
      if (!run_.world.is_running(node.id())) {
        clocks_.erase(node.name());
        continue;
      }
      const Clock& clock = run_.world.env(node.id()).clock;
      const ClockReading reading{now(), clock.now(), clock.wall_now()};
      const ClockReading last =
          std::exchange(clocks_.try_emplace(node.name(), reading).first->second, reading);
      const auto slows_it = [&](const Nemesis::InForce& fault) {
        return fault.node == node.name() &&
               (fault.kind == FaultKind::slow_node || fault.kind == FaultKind::late_thread);
      };
      Duration gained = std::min(reading.monotonic - last.monotonic, reading.wall - last.wall);
      if (std::ranges::any_of(faults, slows_it)) gained = std::min(gained, Duration{});
      // After a jump back, the library's earlier timers are late until the clock has caught up.
      if (const Duration lost = reading.world - last.world - gained; lost > Duration{})
        history_.stalls.push_back(
            {node.name(), last.world, std::max(reading.world, last.world + lost), lost});
    }
  }

  library::Checked check_history() {
    history_.requests.clear();  // Some have got their responses since.
    for (const SentRequest& request : requests_) {
      history_.requests.push_back({request.start, request.client_id,
                                   std::string(to_string(request.api)),
                                   run_.since_begin(request.sent), request.has_worked});
    }
    return library::check(history_);
  }

  bool is_failure(const checkers::Finding& finding) const {
    return !std::ranges::contains(run_.scenario.tolerate, finding.anomaly);
  }

  /// Any finding is wanted, unless the scenario names one.
  bool is_wanted(const checkers::Finding& finding) const {
    const auto& parameters = programs_of(run_.scenario).front().parameters;
    const auto allows = [&](const char* key, const std::string& text) {
      const auto named = parameters.find(key);
      return named == parameters.end() || named->second.text == text;
    };
    return allows(rule_parameter, finding.anomaly) && allows(variant_parameter, finding.variant);
  }

  bool has_found_enough() {
    return std::ranges::any_of(check_history().findings, [this](const checkers::Finding& finding) {
      return is_failure(finding) && is_wanted(finding);
    });
  }

  void report_history() {
    library::Checked checked = check_history();
    // Shrinking and reports follow the first finding of a rule.
    std::ranges::stable_partition(checked.findings,
                                  std::bind_front(&LibraryDeployment::is_wanted, this));
    for (const library::Call& call : history_.calls)
      run_.result.operations.push_back(operation_of(history_, call));
    run_.result.service.emplace();  // The time of a call, such as a poll, is no latency.
    for (const auto& [set, count] : checked.examined) run_.count(*set, count);
    run_.result.metrics.push_back({"library_clients", "clients", history_.clients.size()});
    run_.result.metrics.push_back({"library_calls", "calls", history_.calls.size()});

    const bool is_explained =
        !unchecked_.empty() ||
        std::ranges::any_of(checked.findings,
                            std::bind_front(&LibraryDeployment::is_failure, this));
    for (checkers::Finding& finding : checked.findings) run_.report(std::move(finding));
    if (is_explained || checked.why_vacuous.empty()) return;

    const auto exited = std::ranges::find_if(
        history_.processes, [](const library::Process& one) { return !one.exit.empty(); });
    if (exited != history_.processes.end())
      checked.why_vacuous += fmt::format(". {} {}", exited->node, exited->exit);
    run_.report(
        {.anomaly = std::string(checkers::anomaly::vacuous), .sentence = checked.why_vacuous});
  }

  // These members never change.
  Run& run_;
  const std::unique_ptr<Deployment> cluster_;
  const Expectation expectation_ = expectation_of_library(run_.scenario);
  // These members change, and exist only in memory.
  Dependencies dependencies_{run_, ServerData()};
  std::deque<SentRequest> requests_;
  const std::unique_ptr<MessageBroker> broker_;
  ApplicationContext context_{run_, dependencies_, {}};
  AppTrace trace_{expectation_.identity};
  std::vector<std::unique_ptr<BrokerClient>> clients_;
  std::optional<Instances> instances_;

  library::History history_;
  library::LineReader reader_{history_};
  std::map<std::string, std::size_t> pauses_;   // For each paused node, its index in the stalls.
  std::map<std::string, ClockReading> clocks_;  // At the last tick.
  std::string unchecked_;                       // Why the run has no verdict.
  bool has_unread_line_ = false;
  bool is_removed_ = false;
};

}  // namespace

std::unique_ptr<Deployment> library_deployment(Run& run) {
  return std::make_unique<LibraryDeployment>(run);
}

}  // namespace faultline::harness
