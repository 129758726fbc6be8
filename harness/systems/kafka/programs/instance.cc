#include "harness/systems/kafka/programs/instance.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/kafka/cluster_plan.h"
#include "harness/systems/kafka/programs/programs.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

sim::process::MachineOptions machine_options(const Scenario& scenario, const Program& program, const std::string& name,
                                             const PassedEnvironment& passed) {
  sim::process::MachineOptions options{.command = {program.command, {}, program.directory}, .hosts = {name}};
  std::vector<std::string> servers;
  if (program.real_time) options.served.push_back({"localhost", broker_port});
  for (const std::string& broker : broker_names(scenario)) {
    const Endpoint address{address_for_program(scenario, broker), broker_port};
    servers.push_back(to_string(address));
    options.hosts.push_back(address.host);
    options.served.push_back(address);
  }
  options.command.environment = {fmt::format("KAFKA_BOOTSTRAP_SERVERS={}", fmt::join(servers, ",")), "INSTANCE=" + name};
  for (const auto& [variable, value] : program.environment) options.command.environment.push_back(variable + "=" + value.text);
  for (const std::string& assignment : passed.assignments()) options.command.environment.push_back(assignment);
  return options;
}

Error with_way_out(Error error) {
  if (error == Errc::unsupported || error == Errc::timed_out) error.detail += ". With --real-time it runs without the supervisor";
  return error;
}

}  // namespace

std::string how_it_ended(const ProgramStart& start) {
  if (!start.exit) return "was killed";
  return how_it_ended(*start.exit) + (start.terminated && start.exit->signal == 0 ? " after SIGTERM" : "");
}

Instance::Instance(Run& run, const Program& program, std::string name, InstanceContext& context)
    : run_(run), program_(program), name_(std::move(name)), context_(context), seen_(context.seen) {
  using sim::process::Machine;
  node_ = run.add_node(name_, [this](Env& env) { keep_running(env); });
  Result<PassedEnvironment> passed = PassedEnvironment::of(program.pass_environment);
  if (!passed) seen_.failure = passed.error();
  if (seen_.failure) return;

  passed_ = *std::move(passed);
  Result<std::unique_ptr<Machine>> machine =
      (program.real_time ? Machine::in_real_time : Machine::supervised)(machine_options(run.scenario, program, name_, passed_));
  if (!machine) seen_.failure = with_way_out(machine.error());
  if (machine) machine_ = *std::move(machine);
  if (machine_ && program.real_time) run.world.add_node("pace", {"pace"}, [this](Env& env) { machine_->keep_pace(env); });
}

void Instance::keep_running(Env& env) {
  for (RestartDelay restart; !has_finished_ && !is_removed_ && !seen_.failure;) {
    const Result<sim::process::Exit> exit = run_once(env);
    if (!exit && exit.error() != Errc::cancelled) seen_.failure = with_way_out(exit.error());
    if (!exit) return;
    ProgramStart& start = *std::exchange(start_, nullptr);
    start.ended = run_.world.now();
    start.exit = *exit;
    start.refused_calls = machine_->notes().refused_calls;
    run_.events.add("program.ended", how_it_ended(start), {about_program()});
    has_finished_ = exit->succeeded() && !start.terminated && !context_.has_work_left();
    is_stopped_ = start.terminated.has_value();
    const Duration delay = restart.after(*start.ended - start.began);
    if (has_finished_ || !sleep_until(env.clock.now() + (start.terminated ? restart_after_stop_ : delay))) return;
  }
}

Result<sim::process::Exit> Instance::run_once(Env& env) {
  const bool is_first = std::ranges::count(seen_.starts, name_, &ProgramStart::node) == 0;
  run_.events.add("program.started", is_first ? "started" : "was started again", {about_program()},
                  is_first ? Weight::detail : Weight::notable);
  is_stopped_ = false;
  start_number_ = seen_.starts.size();
  start_ = &seen_.starts.emplace_back(ProgramStart{name_, run_.world.now()});
  RequestProxy proxy(env, run_, seen_, context_.lasting_faults);
  proxy_ = &proxy;
  Env behind_proxy{env.clock, proxy, env.disk, env.random, env.tasks, env.trace, env.buggify, env.secrets};
  Result<sim::process::Exit> exit = machine_->run(behind_proxy, [&](auto output, auto line) { on_line(env, output, line); });
  proxy_ = nullptr;
  return exit;
}

void Instance::on_line(Env& env, sim::process::Output output, std::string_view printed) {
  const std::string line = passed_.masked(printed);
  hash_line(env, line);
  log_.add(run_, line, start_->last_lines, {about_program()}, Weight::detail);
  if (seen_.output.size() + seen_.confirmed.size() >= output_records_max) {
    seen_.failure = too_much_output();
    return;
  }
  if (std::optional<std::string> id = seen_.identity.confirmed_by(printed))
    seen_.confirmed.emplace(start_number_, *std::move(id));
  if (output != sim::process::Output::standard || std::ranges::count(program_.writes, standard_output) == 0) return;
  if (std::optional<checkers::OutputRecord> record = seen_.identity.of_line(line))
    seen_.add_output(*std::move(record), run_.world.now());
}

bool Instance::is_kept_down() const { return is_stopped_ || (!has_finished_ && !run_.world.is_running(node_)); }

void Instance::on_fault(const FaultSpec& fault) {
  if (machine_ == nullptr) return;
  if (fault.kind == FaultKind::wipe) return check(machine_->erase_files());
  if (fault.kind == FaultKind::unresolved_names) return hide_names(fault.lasts->low);

  if (start_ == nullptr || proxy_ == nullptr) return;
  if (fault.kind == FaultKind::stop) return terminate(fault);
  proxy_->inject(fault);
}

void Instance::check(const Result<>& done) {
  if (!done) seen_.failure = done.error();
}

void Instance::hide_names(Duration length) {
  const Time until = after(run_.world.now(), length);
  names_hidden_until_ = std::max(names_hidden_until_.value_or(until), until);
  check(machine_->set_resolvable(false));
  run_.world.schedule(until, [this, until] {
    if (names_hidden_until_ != until) return;
    names_hidden_until_.reset();
    check(machine_->set_resolvable(true));
  });
}

void Instance::heal() {
  if (proxy_ != nullptr) proxy_->cancel_waiting_faults();
  if (std::exchange(names_hidden_until_, std::nullopt)) check(machine_->set_resolvable(true));
}

void Instance::terminate(const FaultSpec& fault) {
  if (start_->terminated) return;
  start_->terminated = run_.world.now();
  restart_after_stop_ = fault.restart_after->low;
  machine_->terminate();
  run_.world.schedule(after(run_.world.now(), grace_period), [this, stopped = start_] {
    if (start_ != stopped) return;
    stopped->has_hung = seen_.last_disruption <= *stopped->terminated;
    run_.events.add({"program.ended", name_, "was killed, 30 s after SIGTERM", {about_program()}});
    before_kill();
    run_.world.kill(node_);
    run_.world.restart(node_, restart_after_stop_);
  });
}

void Instance::before_kill() {
  if (start_ != nullptr) start_->ended = run_.world.now();
  start_ = nullptr;
  proxy_ = nullptr;
}

void Instance::remove() {
  is_removed_ = true;
  if (start_ != nullptr) start_->refused_calls = machine_->notes().refused_calls;
  start_ = nullptr;
  proxy_ = nullptr;
  if (run_.world.is_running(node_)) run_.world.kill(node_);
}

}  // namespace faultline::harness
