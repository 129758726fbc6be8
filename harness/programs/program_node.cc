#include "harness/programs/program_node.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "harness/programs/template.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

constexpr Duration port_check_interval = 100ms;

sim::process::MachineOptions machine_options(const ProgramSpec& program, const std::string& name, const NodeNames& hosts,
                                             const TemplateNames& names) {
  const auto filled = [&](const std::string& text) { return fill_template(text, name, names).value(); };
  sim::process::MachineOptions options{.command = {.arguments = {}, .directory = program.directory},
                                       .hosts = hosts,
                                       .own_host = static_cast<std::size_t>(std::ranges::find(hosts, name) - hosts.begin()),
                                       .has_disk = true,
                                       .user = program.user};
  for (const std::string& word : program.command) options.command.arguments.push_back(filled(word));
  for (const auto& [variable, value] : program.environment)
    options.command.environment.push_back(variable + "=" + filled(value.text));
  for (const auto& [file, content] : program.files) options.files[file] = filled(content.text);
  return options;
}

// The causal chain of a failure prefers these lines.
bool is_warning(std::string_view line) {
  static const RE2 level(R"(\b(WRN|WARN|WARNING|ERR|ERROR|FTL|FATAL|PANIC|warning|error|panic)\b)");
  return RE2::PartialMatch(re2::StringPiece(line.data(), line.size()), level);
}

// Such a line says why a server ends, although pages of stack traces may follow it.
bool is_fatal(std::string_view line) {
  static const RE2 level(
      R"re(^panic: |^fatal error: |^Exception in thread |\b(FATAL|FTL|PANIC|CRITICAL)\b|"level":"(fatal|panic)")re");
  return RE2::PartialMatch(re2::StringPiece(line.data(), line.size()), level);
}

std::string damage_text(std::vector<std::string> damage) {
  constexpr std::size_t named_max = 5;
  if (const std::size_t count = damage.size(); count > named_max + 1) {
    damage.resize(named_max);
    damage.push_back(fmt::format("and {} more files differed", count - named_max));
  }
  return fmt::format("After the last fault of its disk, {}", fmt::join(damage, ", "));
}

// A server may rightly stop when its disk returns an error, damaged data or nothing at all.
bool has_disk_failed(const sim::World& world, sim::NodeId node) {
  using enum sim::FaultKind;
  constexpr std::array kinds{read_error, write_error,       sync_error,   metadata_error, no_space, lying_sync,
                             lost_write, misdirected_write, latent_error, bit_rot,        wipe};
  return std::ranges::any_of(world.faults().events(), [&](const sim::FaultEvent& fault) {
    return fault.node == node && std::ranges::count(kinds, fault.kind) > 0;
  });
}

}  // namespace

ProgramNode::ProgramNode(Run& run, const ProgramSpec& program, std::string name, const NodeNames& hosts,
                         const TemplateNames& names, TakeLine take_line)
    : run_(run),
      program_(program),
      name_(std::move(name)),
      is_server_(std::ranges::count(run.topology.servers, name_) > 0),
      take_line_(std::move(take_line)),
      options_(machine_options(program, name_, hosts, names)) {
  id_ = run.add_node(name_, [this](Env& env) { keep_running(env); });
  run.world.disk(id_).has_journal = program.file_system == FileSystem::ext4;
  make_machine();
}

void ProgramNode::make_machine() {
  Result<std::unique_ptr<sim::process::Machine>> machine = sim::process::Machine::supervised(options_);
  if (!machine) error_ = machine.error();
  if (machine) machine_ = *std::move(machine);
}

// PostgreSQL, MariaDB, memcached and Elasticsearch all say so in their last lines.
bool ProgramNode::has_refused_root() const {
  static const RE2 refusal(R"((?i)\brun\b.* as (the )?"?root\b|"root" execution)");
  const auto says_so = [](const std::string& line) { return RE2::PartialMatch(line, refusal); };
  return is_server_ && !was_ready_ && !stopped_ && options_.user.empty() && std::ranges::any_of(last_lines_, says_so);
}

void ProgramNode::keep_running(Env& env) {
  for (RestartDelay restart; !error_ && !(has_finished_ = has_finished_ || is_to_finish_);) {
    const Time began = env.clock.now();
    const Result<sim::process::Exit> exit = run_once(env);
    is_ready_ = has_process_ = false;
    if (!exit && exit.error() != Errc::cancelled) error_ = exit.error();
    if (!exit) return;
    if (has_refused_root()) {
      run_.events.add("program.ended", "refuses to run as root, and is started as nobody", {}, Weight::detail);
      options_.user = "nobody";
      make_machine();
      continue;
    }

    last_end_ = how_it_ended(*exit);
    if (is_server_ && !stopped_ && !exit->succeeded() && !last_lines_.empty())
      last_end_ += fmt::format(" after \"{}\"", fatal_line_.empty() ? last_lines_.back() : fatal_line_);
    has_finished_ = !is_server_ && (is_to_finish_ || (exit->succeeded() && !stopped_));
    run_.events.add("program.ended", last_end_, {}, has_finished_ ? Weight::detail : Weight::notable);
    if (has_finished_) return;
    if (stopped_) return run_.world.restart(id_, *stopped_);  // the healing ends this delay
    ++failures_;
    if (is_server_ && exit->succeeded()) last_end_ += " (a server has to stay in the foreground)";
    if (is_server_) report_failure();
    if (!sleep_until(env.clock.now() + restart.after(env.clock.now() - began))) return;
  }
}

Result<sim::process::Exit> ProgramNode::run_once(Env& env) {
  ++starts_;
  stopped_.reset();
  fatal_line_.clear();
  has_process_ = true;
  is_ready_ = false;
  awaits_line_ = !program_.ready.line.empty();
  TaskGroup readiness(env.tasks);
  if (is_server_) {
    readiness.spawn("readiness", [&] {
      const Endpoint port{"localhost", static_cast<std::uint16_t>(program_.ready.port)};
      while (awaits_line_ || (port.port != 0 && !env.network.connect(port, env.clock.now() + port_check_interval))) {
        if (!sleep_until(env.clock.now() + port_check_interval)) return;
      }
      is_ready_ = was_ready_ = true;
      run_.events.add("program.ready", "is ready", {}, starts_ == 1 ? Weight::detail : Weight::notable);
    });
  }
  return machine_->run(env, [&](sim::process::Output output, std::string_view line) { on_line(env, output, line); });
}

// ServerPrograms reports a server that does not survive its first start.
void ProgramNode::report_failure() {
  if (!was_ready_ || failures_ > 1 || has_disk_failed(run_.world, id_)) return;
  run_.report({.anomaly = std::string(checkers::anomaly::server_exited),
               .sentence = (run_.faults_begun() == 0 ? "without any fault, " : "") + trouble()});
}

void ProgramNode::on_line(Env& env, sim::process::Output output, std::string_view line) {
  hash_line(env, line);
  if (take_line_ && take_line_(*this, output, line)) return;
  if (awaits_line_ && RE2::PartialMatch(re2::StringPiece(line.data(), line.size()), program_.ready.line)) awaits_line_ = false;
  const bool is_notable = run_.events.has_listener() && is_warning(line);
  log_.add(run_, line, last_lines_, {}, is_notable ? Weight::routine : Weight::detail);
  if (is_server_ && is_fatal(line)) fatal_line_ = last_lines_.back();
}

std::string ProgramNode::trouble() const {
  if (error_) return name_ + ": " + error_->detail;
  const std::string state = failures_ > 0 ? "has " + last_end_ : is_server_ ? "is not ready" : "has not ended";
  std::string text = fmt::format("{} {}{}", name_, state, last_lines_.empty() ? ", and has logged nothing" : "");

  const sim::process::MachineNotes noticed = notes();
  if (!noticed.damage.empty()) text += ". " + damage_text(noticed.damage);
  if (!noticed.refused_calls.empty()) text += ". " + refused_calls_text(noticed.refused_calls);
  return last_lines_.empty() ? text : fmt::format("{}. Its last lines were:\n| {}", text, fmt::join(last_lines_, "\n| "));
}

void ProgramNode::stop(Duration restart_after) {
  if (error_ || stopped_ || !has_process_) return;
  stopped_ = restart_after;
  is_ready_ = false;
  machine_->terminate();
  run_.world.schedule(after(run_.world.now(), grace_period), [this, start = starts_, restart_after] {
    if (starts_ != start || !has_process_ || !run_.world.is_running(id_)) return;
    run_.events.add({"program.ended", name_, "was killed, 30 s after SIGTERM", {}});
    run_.world.kill(id_);
    run_.world.restart(id_, restart_after);
  });
}

void ProgramNode::finish() {
  is_to_finish_ = true;
  stop(Duration{});
}

}  // namespace faultline::harness
