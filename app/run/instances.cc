#include "app/run/instances.h"

#include <re2/re2.h>
#include <algorithm>
#include "app/model/applications.h"
#include "app/run/file_probes.h"
#include "app/trace/trace_view.h"
#include "harness/campaign/program_files.h"
#include "harness/programs/log_line.h"

namespace faultline::harness {

Instances::Instances(ApplicationContext& context, const Expectation& expectation, View trace,
                     const std::vector<std::unique_ptr<BrokerClient>>& brokers,
                     std::function<bool()> has_work_left)
    : context_(context), expectation_(expectation), trace_(trace), brokers_(brokers) {
  for (const std::string& name : program_.nodes()) add(name, has_work_left);
}

/// Records an error as this application's failure. Cancellation is ignored.
void Instances::check(const Result<>& done) {
  if (!done && done.error() != Errc::cancelled) trace_.problems().failure = done.error();
}

std::optional<Error> Instances::failure() const {
  for (const ProgramNode& node : nodes_) {
    if (!node.error()) continue;

    Error error = *node.error();
    if (error == Errc::unsupported || error == Errc::timed_out)
      error.detail += ". Pass --real-time to run it without the simulator";
    return error;
  }
  return trace_.problems().failure;
}

void Instances::add(const std::string& name, const std::function<bool()>& has_work_left) {
  using sim::process::Machine;
  Result<sim::process::MachineOptions> options = context_.dependencies.machine_for(program_, name);
  if (!options) {
    context_.run.add_node(name, [](Env&) {});
    return check(options.error());
  }

  options->start_seed = context_.varies_start ? 2 : 1;
  options->may_be_preempted = true;
  options->shares_restarts = program_.share_restarts;
  if (context_.hooks.prepare) context_.hooks.prepare(*options);

  const auto take_line = [this](const ProgramNode& node, sim::process::Output output,
                                std::string_view line) {
    if (context_.hooks.take_line && context_.hooks.take_line(node, line)) return true;
    if (is_removed_) return false;

    const bool is_notice = is_notice_of_variables(line);
    if (!is_notice) on_line(node, output, line);
    return is_notice;
  };
  const ProgramHooks hooks{
      .make_machine = program_.real_time ? Machine::in_real_time : Machine::supervised,
      .around_process = [this, name](Env& env,
                                     const auto& run) { return run_process(env, name, run); },
      .take_line = take_line,
      .has_work_left = has_work_left,
      .starts = &trace_.processes().starts,
      .subjects = {about_program()},
      .is_spare = std::ssize(nodes_) >= program_.count};

  Machine* machine = nodes_.emplace_back(context_.run, program_, *options, hooks).machine();
  context_.dependencies.services().add(nodes_.back());
  late_threads_.emplace_back(context_.run, nodes_.back());
  if (machine != nullptr && program_.real_time)
    context_.run.world.add_node("pace", {"pace"}, [machine](Env& env) { machine->keep_pace(env); });
}

Result<sim::process::Exit> Instances::run_process(Env& env, const std::string& node,
                                                  const ProgramHooks::RunProcess& run) {
  // Collect the previous process's assertions now, because Go's SDK empties their file at startup.
  const ProgramNode& own = *std::ranges::find(nodes_, node, &ProgramNode::name);
  take_assertions(own);

  Interceptor interceptor(env, context_.run, trace_, context_.interception);
  if (sole_application(context_.run.scenario) == nullptr)
    interceptor.row_prefix = program_.name + ": ";
  if (short_lived_.contains(node))
    interceptor.on_probe = [&](const Probe& probe) { follow_short_lived(node, probe); };
  std::vector<std::unique_ptr<BrokerProxy>> proxies;
  for (const std::unique_ptr<BrokerClient>& broker : brokers_)
    proxies.push_back(broker->proxy(interceptor));
  Gateway gateway(env, program_.tls ? context_.dependencies.certificates() : nullptr);
  const auto network = std::make_shared<ApplicationNetwork>(interceptor, proxies, gateway,
                                                            context_.dependencies, program_);
  networks_[node] = network;

  // A restart changes the process id, so a record that has it must differ between the baselines.
  if (context_.varies_start && !program_.real_time)
    TRY(own.machine()->exec(env, {{"/bin/sh", "-c", ":"}}, [](auto, auto) {}));

  FileProbes files(interceptor, expectation_);
  if (FileProbes::is_needed(expectation_)) own.machine()->watch_files(files);
  Env intercepted = with_network(env, *network);
  return run(intercepted);
}

void Instances::on_line(const ProgramNode& node, sim::process::Output output,
                        std::string_view line) {
  if (trace_.outputs().written.size() + trace_.processes().confirmed.size() >= output_records_max)
    return check(too_much_output());

  if (std::optional<std::string> id = trace_.outputs().identity.confirmed_by(line)) {
    const std::size_t start = networks_.at(node.name()).lock()->interceptor().start;
    trace_.processes().first_confirmations.try_emplace(*id, now(), start);
    if (trace_.processes().confirmed.emplace(start, *std::move(id)).second)
      trace_.processes().last_confirmation = now();
  }
  note_error(line);
  if (context_.on_line) context_.on_line(trace_.all(), line);
  if (output == sim::process::Output::standard && has_item(program_.writes, standard_output))
    trace_.outputs().add_written({/*output=*/"", /*key=*/"", std::string(line), now()});
}

// The source lines of a stack trace are indented.
void Instances::note_error(std::string_view line) {
  constexpr std::size_t lines_max = 100;
  constexpr std::size_t line_bytes_max = 200;
  static const RE2 error(
      R"((Error|Exception|WARN|WARNING)\b|\b(?i:error|fatal|panic|failed)\b|^%[0-3]\|)",
      RE2::Latin1);
  static const RE2 harmless(R"(\b(INFO|DEBUG|TRACE)\b|level"?[=:] ?"?(info|debug))", RE2::Latin1);
  std::vector<ErrorLine>& known = trace_.processes().error_lines;
  if (known.size() == lines_max || line.starts_with(' ') || line.starts_with('\t') ||
      !RE2::PartialMatch({line.data(), line.size()}, error) ||
      RE2::PartialMatch({line.data(), line.size()}, harmless))
    return;

  const std::string shown = with_message_first(line);
  ErrorLine found{one_line(shown, line_bytes_max), one_line(shown, 10 * line_bytes_max),
                  context_.run.faults_begun() > 0};
  RE2::GlobalReplace(&found.form, R"(\w*\d\w*)", "");
  // A number of another width must not move the cut.
  found.form = one_line(found.form, line_bytes_max);
  if (std::ranges::count(known, found.form, &ErrorLine::form) == 0)
    known.push_back(std::move(found));
}

void Instances::take_assertions(const ProgramNode& node) {
  if (is_removed_) return;
  const std::string lines = node.machine()->take_file(assertions_file, assertions_bytes_max);
  if (lines.size() == assertions_bytes_max)
    check(Error(Errc::too_large, "the program writes more than 4 MiB of assertions"));
  read_assertions(lines, trace_.processes().assertions);
}

bool Instances::on_fault(const FaultSpec& fault, const std::string& node) {
  const auto instance = std::ranges::find(nodes_, node, &ProgramNode::name);
  if (instance == nodes_.end()) return false;

  if (fault.kind == FaultKind::wipe) {
    take_assertions(*instance);
    check(instance->machine()->erase_files());
  } else if (fault.kind == FaultKind::unresolved_names) {
    hide_names(*instance, fault);
  } else if (fault.kind == FaultKind::add_instance) {
    add_instance(fault);
  } else if (fault.kind == FaultKind::stop) {
    const bool is_alone =
        std::ranges::count(context_.run.scenario.faults, fault.turn, &FaultSpec::turn) == 1;
    if (is_alone && !networks_[node].expired())
      trace_.processes().mere_stops.push_back(networks_[node].lock()->interceptor().start);
    instance->stop(fault.restart_after->low);
  } else if (const std::shared_ptr<ApplicationNetwork> network = networks_[node].lock()) {
    network->inject(fault);
  }
  return true;
}

void Instances::add_instance(const FaultSpec& fault) {
  const auto spare = std::ranges::find_if(nodes_, &ProgramNode::is_unused_spare);
  if (spare == nodes_.end()) {
    trace_.problems().idle_faults.insert(fault.id);
    return;
  }
  spare->start_spare();
  const bool is_short_lived = fault.form == short_lived_form;
  if (is_short_lived) short_lived_.insert(spare->name());
  Disturbance& disturbance = context_.interception.disturbance;
  if (program_.count == 1)
    (is_short_lived ? disturbance.has_idle_instance : disturbance.has_second_instance) = true;
}

void Instances::follow_short_lived(const std::string& name, const Probe& probe) {
  const RequestKind* request = kind_with_probe(probe.name);
  if (request == nullptr) return;
  if (request->purpose == Purpose::write && program_.count == 1)
    context_.interception.disturbance.has_second_instance = true;
  if (request->purpose != Purpose::fetch || short_lived_.erase(name) == 0) return;

  ProgramNode& node = *std::ranges::find(nodes_, name, &ProgramNode::name);
  context_.run.events.add(
      {"program.ended", name, "was killed before it had read any input", {about_program()}});
  context_.run.world.schedule(now(), [this, &node] {
    node.finish();
    if (context_.run.world.is_running(node.id())) context_.run.world.kill(node.id());
  });
}

/// Makes host name resolution fail on `node` for at least the time of the fault.
void Instances::hide_names(const ProgramNode& node, const FaultSpec& fault) {
  const Time end = after(now(), fault.lasts->low);
  Time& until = names_hidden_until_[node.name()];
  until = std::max(until, end);
  check(node.machine()->set_resolvable(false, [this, &fault, end] {
    if (now() < end) context_.interception.note_hit(fault);
  }));

  context_.run.world.schedule(until, [this, &node, &until] {
    if (until == now()) check(node.machine()->set_resolvable(true));
  });
}

void Instances::heal() {
  for (Interceptor* interceptor : interceptors()) interceptor->cancel_waiting_faults();
  for (const ProgramNode& node : nodes_) {
    if (std::exchange(names_hidden_until_[node.name()], Time{}) >= now())
      check(node.machine()->set_resolvable(true));
  }
}

void Instances::begin_removal() {
  for (ProgramNode& node : nodes_) take_assertions(node);
  is_removed_ = true;
  for (ProgramNode& node : nodes_) node.begin_removal();
}

bool Instances::is_any_running() const {
  return std::ranges::any_of(
      nodes_, [this](const ProgramNode& node) { return context_.run.world.is_running(node.id()); });
}

// A file that cannot be saved must not cost the run its verdict.
void Instances::keep(const KeptFiles& kept) const {
  constexpr std::uint64_t kept_bytes_max = 1 << 30;
  for (const ProgramNode& node : nodes_) {
    for (const std::string& path : kept.paths) {
      const Result<std::size_t> copied =
          node.machine()->copy_out(path, kept.folder + "/" + node.name(), kept_bytes_max);
      if (!copied) append_note(kept.folder, not_kept_file, copied.error().detail);
    }
  }
}

void Instances::remove() {
  for (ProgramNode& node : nodes_) {
    node.remove();
    take_assertions(node);
    sim::process::MachineNotes notes = node.notes();
    trace_.processes().was_preempted = trace_.processes().was_preempted || notes.was_preempted;
    trace_.processes().start_calls = std::max(trace_.processes().start_calls, notes.start_calls);
    trace_.wire().missing_addresses.merge(notes.unknown_hosts);
    if (!trace_.files().changed_files.empty())
      std::ranges::transform(
          notes.read_paths,
          std::inserter(trace_.files().read_files, trace_.files().read_files.end()),
          FilePaths(program_.directory));
    trace_.processes().opened_files.merge(notes.read_paths);
  }
}

/// Returns those of the running processes.
std::vector<Interceptor*> Instances::interceptors() const {
  std::vector<Interceptor*> all;
  for (const auto& [node, of_node] : networks_) {
    if (const std::shared_ptr<ApplicationNetwork> network = of_node.lock())
      all.push_back(&network->interceptor());
  }
  return all;
}

bool Instances::have_finished() const {
  return std::ranges::all_of(nodes_, &ProgramNode::has_finished);
}

bool Instances::is_any_kept_down() const {
  return std::ranges::any_of(nodes_, &ProgramNode::is_kept_down);
}

bool Instances::is_any_stopping() const {
  return std::ranges::any_of(nodes_, &ProgramNode::is_stopping);
}

bool Instances::delays_message() const {
  return std::ranges::any_of(interceptors(), &Interceptor::delays_message);
}

bool Instances::has_request_in_flight(Duration unknown_for) const {
  return std::ranges::any_of(interceptors(), [&](const Interceptor* interceptor) {
    return interceptor->has_request_in_flight(unknown_for);
  });
}

bool Instances::take_abandoned_request() {
  bool has_any = false;
  for (Interceptor* interceptor : interceptors())
    has_any = std::exchange(interceptor->has_abandoned_request, false) || has_any;
  return has_any;
}

bool Instances::awaits_server() const {
  return std::ranges::any_of(interceptors(), &Interceptor::awaits_server);
}

void Instances::hold_timers(bool is_on) {
  for (const ProgramNode& node : nodes_) node.machine()->hold_timers(is_on);
}

void Instances::forget_faults() {
  for (Interceptor* interceptor : interceptors()) interceptor->forget_faults();
}

void Instances::skip_time(Duration step) {
  for (const ProgramNode& node : nodes_) node.machine()->skip_time(step);
}

}  // namespace faultline::harness
