#include "app/run/applications.h"

#include <algorithm>
#include <functional>

#include "app/check/participation.h"
#include "app/check/time_skip.h"
#include "app/model/applications.h"
#include "app/model/cluster.h"

namespace faultline::harness {
namespace {

constexpr Duration outage_after_healing_max = 30min;
constexpr Duration time_after_takeover = 2s;  // Each run goes on for so long after its fault.

}  // namespace

Applications::Applications(Run& run, RunSetting setting, const MakeBrokers& make_brokers)
    : run_(run),
      setting_(std::move(setting)),
      dependencies_(run, setting_.servers),
      brokers_(make_brokers(dependencies_)),
      context_{run, dependencies_, {}, setting_.hooks, setting_.varies_start, setting_.on_line},
      compared_(setting_.expectations.size()) {
  if (ThreadDumper* dumper = setting_.dumper)
    context_.interception.hold_until = std::bind_front(&ThreadDumper::hold_until, dumper);

  for (std::size_t index = 0; index < setting_.expectations.size(); ++index)
    applications_.emplace_back(context_, brokers_, setting_.expectations[index],
                               setting_.input.of_application[index], hooks_for(index));

  context_.system->has_checks = has_checks(run.scenario);
  for (Application& one : applications_) {
    if (one.expectation().program.system != SystemKeys())
      system_ = std::make_unique<SystemParts>(SystemSetting{context_, applications_, one,
                                                            quiet_limits_for(setting_.expectations),
                                                            [this] { return has_recovered(); }});
  }

  const auto coalesces = [](const Expectation& one) { return one.program.coalesce_timers; };
  if (std::ranges::all_of(setting_.expectations, coalesces)) {
    coalescer_.emplace(run.world, std::bind_front(&Applications::longest_rest, this),
                       std::bind_front(&Applications::hold_timers, this));
    context_.interception.on_movement = [this] { coalescer_->note_movement(); };
    context_.on_own_request =
        context_.interception.on_failed_lookup = [this] { coalescer_->wake(); };
  }
  if (setting_.on_deployed) setting_.on_deployed(run, *this);
}

ApplicationHooks Applications::hooks_for(std::size_t index) {
  return {.has_all_output = [this, index] { return has_all_output(index); },
          .has_failed = [this] { return failure().has_value(); },
          .has_recovered = [this] { return has_recovered(); },
          .await_begin = [this](Env& env) { return await_begin(env); },
          .offer =
              [this](const std::string& channel, const FedRecord& record, const Application* fed) {
                for (Application& one : applications_) one.take_input(channel, record, fed);
              }};
}

// The input begins when all programs read, so that one which starts at the end misses nothing. By
// then a program has usually also created its tables.
Result<> Applications::await_begin(Env& env) {
  for (const Application& application : applications_) {
    if (application.expectation().program.input_time != Duration{})
      TRY(application.await_reader(env));
  }
  while (system_ && !context_.system->began) TRY(sleep_a_moment(env));

  // A fault at a request of the start may have kept a program from subscribing, and it need not
  // get what is written before that.
  const auto names_request = [](const FaultSpec& fault) { return !fault.request.empty(); };
  while (!system_ && run_.faults_begun() > 0 && !run_.is_over() &&
         std::ranges::all_of(run_.scenario.faults, names_request))
    TRY(sleep_until(env.clock.now() + 1s));

  if (!setting_.advances_sequences || advanced_) return {};

  advanced_.emplace();
  advanced_ = TRY(dependencies_.advance_sequences(env));
  return {};
}

bool Applications::await_servers() {
  const Result<> ready = dependencies_.await_ready();
  if (!ready) dependency_failure_ = ready.error();
  return ready.has_value();
}

std::optional<RunFailure> Applications::failure() const {
  for (const Application& application : applications_) {
    if (std::optional<Error> error = application.instances().failure())
      return RunFailure{RunFailure::Cause::application, *error};
  }
  if (dependency_failure_) return RunFailure{RunFailure::Cause::dependency, *dependency_failure_};
  return std::nullopt;
}

std::vector<TracedApp> Applications::traces() const {
  std::vector<TracedApp> all;
  for (const Application& one : applications_) all.push_back({one.trace(), one.expectation()});
  return all;
}

std::optional<Pending> Applications::awaited() {
  std::size_t index = 0;
  for (const Application& one : applications_) {
    const bool is_complete = has_all_output(index++);
    if (one.trace().ended != Time{}) continue;
    return pending(one.trace(), one.expectation(), is_complete, run_.world.now());
  }
  return std::nullopt;
}

/// The comparison is repeated only when an output has changed or a request has succeeded.
bool Applications::has_all_output(std::size_t index) {
  const std::vector<TracedApp> all = traces();
  std::vector<std::size_t> sizes;
  for (const auto& [trace, expectation] : all)
    sizes.insert(sizes.end(), {trace.output.size(), trace.output_revision, trace.confirmed.size(),
                               trace.requests.unconfirmed.size()});

  Compared& known = compared_[index];
  if (std::exchange(known.sizes, sizes) != sizes)
    known.has_all_output = harness::has_all_output(all, index);
  return known.has_all_output;
}

bool Applications::set_up() {
  if (failure() || !await_servers()) return false;
  for (Application& application : applications_) application.prepare();
  run_.world.run_until(sim::process::next_start_time(run_.world.now()));
  return !failure();
}

void Applications::start_workload() {
  for (Application& application : applications_)
    application.trace().began = application.trace().last_progress = run_.world.now();
  if (!system_) return;
  system_->clients.start();
  system_->checks.start();
}

bool Applications::drive_workload() {
  // The scenario's duration allows for the longest wait, which is not needed after the takeover.
  const std::vector<FaultSpec>& faults = run_.scenario.faults;
  if (faults.size() == 1 && faults.front().turn == 0 &&
      faults.front().release_when == takeover_probe.name) {
    const std::optional<Time>& taken_over = context_.interception.taken_over;
    run_.wait_until(
        [&] { return taken_over && run_.world.now() >= *taken_over + time_after_takeover; },
        run_.began() + run_.scenario.duration);
    return true;
  }

  const auto in_turns = std::ranges::find_if(
      applications_, [](const Application& one) { return one.expectation().program.input_turns; });
  if (in_turns != applications_.end()) in_turns->take_turns();
  return in_turns != applications_.end();
}

bool Applications::has_recovered() const {
  return dependencies_.are_ready() &&
         std::ranges::all_of(brokers_, [](const auto& broker) { return broker->has_recovered(); });
}

void Applications::stop_workload() {
  for (Application& application : applications_) application.heal();
}

// An application can be done only after the applications that produce its input are done.
void Applications::settle() {
  const auto is_fault_under_way = [](const Application& one) {
    return one.instances().delays_message() || one.instances().is_any_stopping();
  };
  run_.wait_until(
      [&] { return failure() || std::ranges::none_of(applications_, is_fault_under_way); },
      no_deadline);
  if (failure() || !await_servers()) return;

  await_checks();
  for (Application& application : applications_) application.settle();
  // The services may have done more while their output was awaited.
  await_checks();
  if (setting_.on_settled && !failure()) setting_.on_settled();
}

void Applications::await_checks() {
  if (!system_) return;
  const auto run_until = [this](const auto& is_done) {
    while (!failure() && !is_done()) run_.world.run_for(100ms);
  };
  run_until([this] { return system_->clients.is_done(); });
  for (Application& application : applications_) application.await_input();
  system_->clients.take_assertions();

  system_->checks.conclude();
  run_until([this] { return !system_->checks.is_waiting(); });
  system_->clients.take_assertions();
}

void Applications::audit() {
  run_.events.add_phase(audit_phase, "the program is removed, and its output is read to the end");
  if (coalescer_) coalescer_->wake();
  const bool keeps_files = !setting_.kept.paths.empty() && !failure();
  for (Application& application : applications_) {
    application.prepare_removal(advanced_.value_or(std::set<SequenceColumn>()));
    if (!keeps_files) application.instances().remove();
  }
  if (keeps_files) remove_and_keep_files();
  for (Application& application : applications_) application.read_to_end();
}

void Applications::remove_and_keep_files() {
  context_.interception.is_over = true;
  for (Application& application : applications_) application.instances().begin_removal();
  const auto is_running = [](const Application& one) { return one.instances().is_any_running(); };
  run_.wait_until([&] { return std::ranges::none_of(applications_, is_running); },
                  after(run_.world.now(), grace_period));

  for (Application& application : applications_) {
    application.instances().remove();
    application.instances().keep(setting_.kept);
  }
}

bool Applications::on_fault(const FaultSpec& fault, const std::string& node) {
  for (Application& application : applications_) {
    if (application.on_fault(fault, node)) return true;
  }

  ProgramNode* server = dependencies_.server_on(node);
  if (server != nullptr && fault.kind == FaultKind::stop) server->stop(fault.restart_after->low);
  return server != nullptr;
}

static bool only_slows(FaultKind kind) {
  return kind == FaultKind::pause || kind == FaultKind::throttle || kind == FaultKind::late_thread;
}

/// See Outage::server.
std::set<std::optional<std::string>> Applications::servers_away(
    std::span<const Nemesis::InForce> faults) {
  std::set<std::optional<std::string>> away;
  for (const ProgramNode& server : dependencies_.servers()) {
    if (!server.is_ready()) away.insert(server.name());
  }
  for (const std::unique_ptr<MessageBroker>& broker : brokers_) {
    if (!broker->can_serve()) away.insert("");
  }

  for (const std::string& service : dependencies_.services().away()) away.insert(service);

  for (const auto& [kind, node, peer] : faults) {
    if (only_slows(kind)) continue;
    std::optional<std::string> server = gives_error(kind) ? std::nullopt : std::optional("");
    for (const std::string& name : {node, peer}) {
      if (dependencies_.server_on(name) != nullptr) server = name;
    }
    away.insert(server);
  }
  return away;
}

void Applications::note_slowed(std::span<const Nemesis::InForce> faults) {
  const Time now = run_.world.now();
  for (const auto& [kind, node, peer] : faults) {
    if (!only_slows(kind)) continue;
    bool slows_brokers = kind == FaultKind::throttle;
    for (const auto& [name, address] : cluster().access(run_.scenario).brokers)
      slows_brokers = slows_brokers || name == node;
    for (Application& one : applications_)
      one.trace().slowed[slows_brokers ? "" : node].insert(now);
  }
  for (Application& one : applications_) {
    if (one.instances().delays_message()) one.trace().slowed[std::nullopt].insert(now);
  }
}

void Applications::on_tick() {
  const std::vector<Nemesis::InForce> faults = run_.faults_in_force();
  const std::set<std::optional<std::string>> away = servers_away(faults);
  for (const std::optional<std::string>& server : away) {
    for (Application& one : applications_)
      one.trace().add_outage({last_tick_, run_.world.now(), server});
  }

  note_slowed(faults);

  bool can_serve = away.empty() && faults.empty();
  for (const Application& one : applications_)
    can_serve = can_serve && !one.instances().delays_message();

  for (Application& application : applications_) application.tick(can_serve);
  skip_time(can_serve);
  if (coalescer_) coalesce_timers(faults.size());
  if (setting_.dumper != nullptr) dump_threads(*setting_.dumper);
  if (setting_.ends_at_fatal_defect && !failure() && !fatal_defects_in(traces()).empty()) cancel();

  // Such time does not count against the program, so without this limit the run would not end.
  const Time previous = std::exchange(last_tick_, run_.world.now());
  if (!can_serve && run_.is_over()) outage_after_healing_ += last_tick_ - previous;
  if (outage_after_healing_ > outage_after_healing_max && !dependency_failure_)
    dependency_failure_ =
        Error(Errc::timed_out,
              "a broker or a server kept failing for 30 minutes after the faults had ended");
}

// The requests of the programs report their movement themselves.
void Applications::coalesce_timers(std::size_t faults_in_force) {
  const auto is_ready = [](const ProgramNode& server) { return server.is_ready(); };
  std::vector<std::size_t> counts{
      run_.faults_begun(), faults_in_force,
      static_cast<std::size_t>(std::ranges::count_if(dependencies_.servers(), is_ready))};
  for (const Application& one : applications_) {
    const AppTrace& trace = one.trace();
    counts.insert(counts.end(), {trace.output.size(), trace.starts.size(), trace.healed.has_value(),
                                 trace.is_catching_up});
  }

  if (std::exchange(counts_at_movement_, counts) != counts) coalescer_->note_movement();
  coalescer_->tick();
}

Duration Applications::longest_rest(Time moved) const {
  // Until its fault, a run is that of the baseline, from which the fault has its time.
  const bool is_after_fault = run_.faults_begun() > context_.faults_overcome;
  if (!is_after_fault || context_.interception.is_skipping || context_.interception.is_frozen ||
      failure() || applications_.back().trace().ended != Time{})
    return {};

  Duration rest = Duration::max();
  for (const Application& one : applications_) rest = std::min(rest, one.longest_rest(moved));
  return rest;
}

void Applications::hold_timers(bool is_on) {
  bool is_server_awaited = false;
  for (Application& application : applications_) {
    application.instances().hold_timers(is_on);
    if (is_on) {
      application.trace().rests.push_back(run_.world.now());
      application.trace().retries.note_rest();
    }
    is_server_awaited = is_server_awaited || application.instances().awaits_server();
  }
  // A server may need a timer for its response, and for its start.
  for (const ProgramNode& server : dependencies_.servers())
    server.machine()->hold_timers(is_on && !is_server_awaited && server.is_ready());

  context_.interception.is_resting = is_on;
  if (!is_on) context_.interception.skipped.notify_all();
}

void Applications::dump_threads(ThreadDumper& dumper) {
  for (const Application& application : applications_) {
    for (const ProgramNode& node : application.instances().nodes())
      dumper.tick(run_.world.now(), node);
  }
  if (dumper.is_done()) cancel();
}

void Applications::cancel() {
  for (Application& application : applications_) {
    application.trace().failure = Error(Errc::cancelled, "the run was cancelled");
    application.instances().remove();
  }
}

const Reached* Applications::last_reached(std::string_view probe) const {
  for (const auto& [known, reached] : context_.interception.last_reached) {
    if (known->name == probe) return &reached;
  }
  return nullptr;
}

const ProgramNode* Applications::instance(const std::string& name) const {
  for (const Application& application : applications_) {
    const std::deque<ProgramNode>& nodes = application.instances().nodes();
    if (const auto found = std::ranges::find(nodes, name, &ProgramNode::name); found != nodes.end())
      return &*found;
  }
  return nullptr;
}

// All programs jump together, and so do the wall clocks of the servers, because a sweeper may
// compare its rows with the database's time.
void Applications::skip_time(bool can_serve) {
  const Time now = run_.world.now();
  const bool is_allowed = can_serve && !failure() && (!system_ || system_->checks.allows_skip());
  Duration step = is_allowed ? Duration::max() : Duration{};
  for (Application& application : applications_) {
    AppTrace& trace = application.trace();
    const Duration own = skip_step(trace, application.expectation(), now);
    if (application.instances().take_abandoned_request() && own > Duration{})
      trace.skipped.step_max = own / 2;
    step = application.expectation().program.real_time
               ? Duration{}
               : std::min(step, skip_step(trace, application.expectation(), now));
  }

  for (Application& application : applications_) {
    AppTrace& trace = application.trace();
    const bool is_idle = skip_step(trace, application.expectation(), now) > Duration{};
    if (is_idle && step == Duration{} && !application.expectation().program.real_time)
      trace.skipped.last_held_up = now;
  }

  Interception& interception = context_.interception;
  const bool was_skipping = interception.is_skipping;
  interception.is_skipping =
      step > Duration{} && ((system_ && system_->checks.is_waiting()) ||
                            std::ranges::any_of(applications_, &Application::waits_for_time));
  if (!interception.is_skipping) return interception.skipped.notify_all();
  if (!was_skipping) {
    for (const std::string& node : run_.topology.programs)
      run_.events.add({"program.skipped",
                       node,
                       "was idle, so its clock began to run ahead",
                       {about_program()},
                       Weight::detail});
  }

  for (const Application& application : applications_) step = application.safe_part_of(step);
  if (step < skip_step_min) return;

  run_.world.advance_wall_clocks(step);
  context_.system->skipped.add(now, step);
  for (const std::unique_ptr<MessageBroker>& broker : brokers_) broker->skip_time(step);
  for (Application& application : applications_) {
    if (application.trace().ended == Time{}) application.trace().skipped.add(now, step);
    application.instances().skip_time(step);
  }
  interception.skipped.notify_all();
}

}  // namespace faultline::harness
