#include "harness/programs/program_node.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "harness/programs/log_line.h"
#include "harness/programs/template.h"
#include "reports/text.h"
#include "runtime/sync.h"
#include "sim/process/network/socket_address.h"

namespace faultline::harness {
namespace {

constexpr Duration port_check_interval = 100ms;

constexpr std::ptrdiff_t frames_kept = 2;  // Of each stack in the last lines of a server.

constexpr const char* init_file = "faultline-init.sh";

// Returns whether a log line is a warning or an error. Failure explanations prefer such lines.
bool is_warning(std::string_view line) {
  static const RE2 level(R"(\b(WRN|WARN|WARNING|ERR|ERROR|FTL|FATAL|PANIC|warning|error|panic)\b)");
  return RE2::PartialMatch(re2::StringPiece(line.data(), line.size()), level);
}

// A fatal line says why a server exits, although pages of stack traces may follow it.
bool is_fatal(std::string_view line) {
  static const RE2 level(
      R"re(^panic: |^fatal error: |^Exception in thread |\b(FATAL|FTL|PANIC|CRITICAL)\b|"level":"(fatal|panic)")re");
  return RE2::PartialMatch(re2::StringPiece(line.data(), line.size()), level);
}

// A failed sync is among them, because Linux then drops the pages that it could not write.
bool damages_files(sim::FaultKind kind) {
  using enum sim::FaultKind;
  constexpr std::array kinds{sync_error,   lying_sync, lost_write, misdirected_write,
                             latent_error, bit_rot,    wipe};
  return std::ranges::count(kinds, kind) > 0;
}

bool is_of_disk(sim::FaultKind kind) {
  using enum sim::FaultKind;
  constexpr std::array errors{read_error, write_error, metadata_error, no_space};
  return damages_files(kind) || std::ranges::count(errors, kind) > 0;
}

bool has_had_fault(const sim::World& world, sim::NodeId node, Time since,
                   bool (*is_meant)(sim::FaultKind)) {
  return std::ranges::any_of(world.faults().events(), [&](const sim::FaultEvent& fault) {
    return fault.node == node && (fault.start >= since || fault.end > since) &&
           is_meant(fault.kind);
  });
}

}  // namespace

std::string address_text(std::size_t host) {
  return ::inet_ntoa(sim::process::address_of_host(host));
}

std::string action_outcome(const std::string& action, const sim::process::Exit& exit) {
  return fmt::format("had the action '{}', which {}", action, how_it_ended(exit));
}

sim::process::MachineOptions machine_options(const ProgramSpec& program, const std::string& name,
                                             const NodeNames& hosts, const TemplateNames& names) {
  const auto filled = [&](const std::string& text) {
    return fill_template(text, program, name, names).value();
  };
  sim::process::MachineOptions options{
      .command = {.arguments = {}, .directory = program.directory},
      .hosts = hosts,
      .own_host = static_cast<std::size_t>(std::ranges::find(hosts, name) - hosts.begin()),
      .has_disk = true,
      .user = program.user};

  for (const std::string& word : program.command) options.command.arguments.push_back(filled(word));
  options.command.environment = parameter_variables(program, names);
  for (const auto& [variable, value] : program.environment)
    options.command.environment.push_back(variable + "=" + filled(value.text));
  for (const auto& [file, content] : program.files) options.files[file] = filled(content.text);
  for (const auto& [point, real] : program.mounts) options.mounts[point] = real.text;
  if (!program.init.empty()) options.files[init_file] = filled(program.init) + "\nsync\n";
  return options;
}

ProgramNode::ProgramNode(Run& run, const ProgramSpec& program, sim::process::MachineOptions options,
                         ProgramHooks hooks)
    : run_(run),
      program_(program),
      hooks_(std::move(hooks)),
      name_(options.hosts.at(options.own_host)),
      is_server_(std::ranges::count(run.topology.servers, name_) > 0),
      options_(std::move(options)) {
  options_.traces_calls = run.traces_calls();
  if (hooks_.is_spare) state_ = State::finished;
  const sim::NodeOptions machine{.disk = run.world.options().disk,
                                 .start = is_server_ && hooks_.disk == nullptr};
  std::vector<std::string> hosts{name_};
  if (is_server_ && run.topology.has_server_programs)
    hosts.push_back(address_text(options_.own_host));
  id_ = run.world.add_node(name_, hosts, [this](Env& env) { keep_running(env); }, machine);
  if (hooks_.disk != nullptr) {
    run.world.restore(id_, *hooks_.disk);
    run.world.restart(id_, Duration{});
  }
  run.world.disk(id_).has_journal = program.file_system != FileSystem::posix;
  if (program.file_system == FileSystem::ext4_sync) run.world.disk(id_).write_back_after = {};

  if (!options_.command.inherits_environment && program.environment.contains("PATH")) {
    make_machine();
    return;
  }
  const Result<std::string> path = path_with(program.package);
  if (!path) {
    error_ = path.error();
    return;
  }
  if (!program.package.executable.empty()) options_.command.environment.push_back(*path);
  make_machine();
}

void ProgramNode::make_machine() {
  Result<std::unique_ptr<sim::process::Machine>> machine = hooks_.make_machine(options_);
  if (!machine) error_ = machine.error();
  if (machine) machine_ = *std::move(machine);
}

// PostgreSQL, MariaDB, memcached and Elasticsearch all say in their last lines that they refuse to
// run as root.
bool ProgramNode::has_refused_root() const {
  static const RE2 refusal(R"((?i)\brun\b.* as (the )?"?root\b|"root" execution)");
  const auto says_so = [](const std::string& line) { return RE2::PartialMatch(line, refusal); };
  const bool has_failed_to_start = is_server_ && ready_start_ == nullptr && !start_->terminated;
  return has_failed_to_start && options_.user.empty() &&
         std::ranges::any_of(start_->last_lines, says_so);
}

void ProgramNode::keep_running(Env& env) {
  RestartDelay restart;
  while (state_ == State::down && !error_) {
    const Result<sim::process::Exit> exit = run_once(env);
    if (!exit && exit.error() != Errc::cancelled) error_ = exit.error();
    if (!exit || state_ == State::removed) return;

    if (has_refused_root()) {
      run_.events.add("program.ended", "refuses to run as root, and is started as nobody", {},
                      Weight::detail);
      options_.user = "nobody";
      make_machine();
      continue;
    }

    on_exit(env, *exit);
    if (has_finished()) return;
    // The restart delay ends early when the faults are healed.
    if (start_->terminated) return run_.world.restart(id_, restart_after_stop_.delay(run_));
    if (!sleep_until(env.clock.now() + restart.after(*start_->ended - start_->began))) return;
  }
}

Result<sim::process::Exit> ProgramNode::run_once(Env& env) {
  const bool is_first = start_count_++ == 0;
  const bool was_excused = start_ == failed_start_ && is_last_exit_excused_;
  if (is_server_) watch_.begin_start(!is_first && start_ == ready_start_ && !was_excused);
  if (!hooks_.subjects.empty()) {
    run_.events.add("program.started", is_first ? "started" : "was restarted", hooks_.subjects,
                    is_first ? Weight::detail : Weight::notable);
  }
  start_ = &(hooks_.starts != nullptr ? *hooks_.starts : own_starts_)
                .emplace_back(ProgramStart{name_, run_.world.now()});
  state_ = State::starting;
  fatal_line_.clear();

  // A kill may also end this fiber by unwinding it.
  struct EndOfStart {
    ProgramNode& node;
    ~EndOfStart() {
      node.start_->refused_calls = node.notes().refused_calls;
      if (node.state_ == State::removed) return;
      node.start_->ended = node.run_.world.now();
      node.state_ = node.is_last_start_ ? State::finished : State::down;
    }
  };
  const EndOfStart end{*this};
  return run_process(env);
}

Result<sim::process::Exit> ProgramNode::run_process(Env& env) {
  const sim::process::OnLine print = [&](sim::process::Output output, std::string_view line) {
    on_line(env, output, line);
  };
  // A script that a fault interrupts runs again, as its operator would see to.
  for (; !scripts_.empty(); scripts_.pop_front()) {
    const auto [action, script] = scripts_.front();
    const sim::process::Exit exit = TRY(machine_->exec(env, {{"sh", "-ec", script}}, print));
    if (start_->terminated) return exit;
    run_.events.add("program.action", action_outcome(action, exit));
    if (!exit.succeeded())
      run_.result.omissions.push_back(
          {"the action " + action + " failed", name_ + " " + action_outcome(action, exit)});
  }
  if (!program_.init.empty() && run_.world.disk_used_bytes(id_) == 0) {
    const std::string script = fmt::format("{}/{}", sim::process::files_directory, init_file);
    const sim::process::Exit exit = TRY(machine_->exec(env, {{"sh", "-e", script}}, print));
    if (!exit.succeeded() || start_->terminated) return exit;
  }

  awaits_line_ = !program_.ready.line.empty();
  TaskGroup readiness(env.tasks);
  if (is_server_) readiness.spawn("readiness", [&] { await_readiness(env); });

  const ProgramHooks::RunProcess run = [&](Env& of_process) {
    return machine_->run(of_process, print);
  };
  return hooks_.around_process ? hooks_.around_process(env, run) : run(env);
}

void ProgramNode::await_readiness(Env& env) {
  const Endpoint port{"localhost", static_cast<std::uint16_t>(program_.ready.port)};
  while (awaits_line_ ||
         (port.port != 0 && !env.network.connect(port, env.clock.now() + port_check_interval))) {
    if (!sleep_until(env.clock.now() + port_check_interval)) return;
  }
  if (state_ != State::starting) return;

  state_ = State::ready;
  ready_start_ = start_;
  failed_start_ = nullptr;
  run_.events.add("program.ready", "is ready", {},
                  start_count_ == 1 ? Weight::detail : Weight::notable);
}

FailureWatch::Moment ProgramNode::moment(const Env& env) const {
  return {env.clock.now(), ready_start_ == start_, start_->terminated.has_value()};
}

void ProgramNode::on_exit(const Env& env, const sim::process::Exit& exit) {
  start_->exit = exit;
  const bool has_succeeded = !is_server_ && exit.succeeded() && !start_->terminated;
  if (has_succeeded && !(hooks_.has_work_left && hooks_.has_work_left())) state_ = State::finished;

  last_end_ = how_it_ended(*start_);
  if (is_server_ && start_->has_crashed() && !start_->last_lines.empty())
    last_end_ += fmt::format(" after \"{}\"", last_words());
  const bool is_routine = has_finished() && hooks_.subjects.empty();
  run_.events.add("program.ended", last_end_, hooks_.subjects,
                  is_routine ? Weight::detail : Weight::notable);
  if (has_succeeded || start_->terminated) return;

  ++failures_;
  failed_start_ = start_;
  kind_of_crash_ = constant_words(named_cause());
  if (exit.succeeded()) last_end_ += " (a server has to stay in the foreground)";

  if (!hooks_.is_under_test || !is_server_) return;
  const checkers::Finding finding{
      .anomaly = std::string(checkers::anomaly::server_exited),
      .sentence = (run_.faults_begun() == 0 ? "without any fault, " : "") + failure_reason(),
      .variant = kind_of_crash_};
  is_last_exit_excused_ = watch_.excuses_exit(exit, moment(env), words_of_exit(), finding);
  // Report only the first unexplained exit. A server that never became ready is reported by
  // ServerPrograms instead.
  if (is_last_exit_excused_ || ready_start_ == nullptr || has_reported_exit_) return;
  has_reported_exit_ = true;
  run_.report(finding);
}

void ProgramNode::on_line(Env& env, sim::process::Output output, std::string_view printed) {
  const std::string line(printed);
  hash_line(env, line);
  if (hooks_.take_line && hooks_.take_line(*this, output, printed)) return;
  if (awaits_line_ && RE2::PartialMatch(line, program_.ready.line)) awaits_line_ = false;

  // The warnings of an application's server are mostly housekeeping, and no cause of its failure.
  const bool is_notable = hooks_.is_under_test && hooks_.subjects.empty() &&
                          run_.events.has_listener() && is_new_warning(line);
  log_.add(run_, line, *start_, hooks_.subjects, is_notable ? Weight::routine : Weight::detail);
  if (!is_server_) return;
  if (hooks_.is_under_test) watch_.take_line(line, moment(env));
  if (is_fatal(line)) fatal_line_ = start_->last_lines.back();

  // A deep stack would push its own exception out of the last lines.
  std::deque<std::string>& last = start_->last_lines;
  if (std::ssize(last) > frames_kept &&
      std::all_of(last.end() - frames_kept - 1, last.end(), is_stack_frame))
    last.pop_back();
}

// A warning that the program also prints without any fault says nothing about a failure.
bool ProgramNode::is_new_warning(const std::string& line) {
  constexpr std::size_t usual_warnings_max = 1000;
  if (!is_warning(line)) return false;
  std::string words = constant_words(with_message_first(line));
  if (run_.has_begun() && run_.faults_begun() > 0) return !usual_warnings_.contains(words);
  if (usual_warnings_.size() < usual_warnings_max) usual_warnings_.insert(std::move(words));
  return false;
}

std::string ProgramNode::words_of_exit() const {
  constexpr std::ptrdiff_t lines_max = 3;
  std::string cause = named_cause();
  if (!cause.empty()) return cause;
  const std::deque<std::string>& lines = start_->last_lines;
  return fmt::format(
      "{}", fmt::join(lines.end() - std::min(lines_max, std::ssize(lines)), lines.end(), "\n"));
}

std::string ProgramNode::last_words() const {
  const std::string cause = named_cause();
  return cause.empty() ? start_->last_lines.back() : cause;
}

// The line above a stack of frames is its exception, and the last one is the root cause.
std::string ProgramNode::named_cause() const {
  const std::deque<std::string>& lines = start_->last_lines;
  const auto stack = std::find_if(lines.rbegin(), lines.rend(), is_stack_frame);
  const auto exception = std::find_if_not(stack, lines.rend(), is_stack_frame);
  if (exception == lines.rend()) return fatal_line_;
  return fatal_line_.empty() || fatal_line_ == *exception ? *exception
                                                          : fatal_line_ + ": " + *exception;
}

std::uint64_t ProgramNode::damages() const {
  const auto simulated =
      std::ranges::count_if(run_.world.faults().events(), [this](const sim::FaultEvent& fault) {
        return fault.node == id_ && damages_files(fault.kind);
      });
  return marked_damages_ + static_cast<std::uint64_t>(simulated);
}

bool ProgramNode::is_damaged() const { return damages() > 0; }

bool ProgramNode::is_down_for_damage() const {
  if (is_ready() || !is_damaged()) return false;
  return has_failed_since_ready() ? is_last_exit_excused_ : !notes().met_disk_faults.empty();
}

bool ProgramNode::has_met_disk_fault() const {
  return start_ != nullptr && has_had_fault(run_.world, id_, start_->began, is_of_disk);
}

void ProgramNode::run_before_start(std::string name, std::string script) {
  scripts_.emplace_back(std::move(name), std::move(script));
}

std::string ProgramNode::failure_reason() const {
  if (error_) return name_ + ": " + error_->detail;

  const ProgramStart* shown = failed_start_ != nullptr ? failed_start_ : start_;
  const bool has_lines = shown != nullptr && !shown->last_lines.empty();
  std::string text = name_ + (is_server_ ? " is not ready" : " has not ended");
  if (has_failed_since_ready()) text = name_ + " has " + last_end_;
  if (!has_lines) text += ", and has logged nothing";

  const sim::process::MachineNotes noticed = notes();
  if (!noticed.damage.empty())
    text += ". After the last fault of its disk, " + reports::first_names(noticed.damage, 5);
  if (!noticed.refused_calls.empty()) text += ". " + refused_calls_text(noticed.refused_calls);
  return has_lines ? fmt::format("{}. Its last lines were:\n| {}", text,
                                 fmt::join(shown->last_lines, "\n| "))
                   : text;
}

void ProgramNode::start_spare() {
  state_ = State::down;
  run_.world.restart(id_, Duration{});
}

void ProgramNode::stop(Duration restart_after) {
  if (state_ != State::starting && state_ != State::ready) return;
  state_ = State::stopping;
  start_->terminated = run_.world.now();
  restart_after_stop_ = {run_, restart_after};
  machine_->terminate();

  run_.world.schedule(after(run_.world.now(), grace_period), [this, stopped = start_] {
    if (start_ != stopped || state_ != State::stopping) return;
    stopped->has_hung = true;
    run_.events.add({"program.ended", name_, "was killed, 30 s after SIGTERM", hooks_.subjects});
    run_.world.kill(id_);
    run_.world.restart(id_, restart_after_stop_.delay(run_));
  });
}

void ProgramNode::finish() {
  is_last_start_ = true;
  if (state_ == State::down) state_ = State::finished;
  stop(Duration{});
}

void ProgramNode::begin_removal() {
  if (has_finished()) return;
  state_ = State::removed;
  machine_->terminate();
}

void ProgramNode::remove() {
  if (!has_finished()) state_ = State::removed;
  if (run_.world.is_running(id_)) run_.world.kill(id_);
}

}  // namespace faultline::harness
