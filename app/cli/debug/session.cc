#include "app/cli/debug/session.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <csignal>

#include "app/cli/debug/shell.h"
#include "app/explain/rules.h"
#include "app/model/applications.h"
#include "base/text.h"

namespace faultline::cli {
namespace {

constexpr const char* prompt_text = "(faultline) ";
constexpr std::size_t events_listed = 20;
constexpr std::size_t events_at_stop = 3;
// A debugger also suspends the program for its own work, for example when a class is loaded. The
// world stands still then too, but the user hears only of a longer suspension.
constexpr int breakpoint_notice_ms = 250;

volatile std::sig_atomic_t has_ctrl_c = 0;

void catch_ctrl_c() {
  struct sigaction action{};
  action.sa_handler = [](int) { has_ctrl_c = 1; };
  ::sigaction(SIGINT, &action, nullptr);
}

bool take_ctrl_c() { return std::exchange(has_ctrl_c, 0) != 0; }

std::string seconds_text(Duration time) {
  return fmt::format("{:.6f} s", std::chrono::duration<double>(time).count());
}

Error usage_error(std::string text) { return {Errc::invalid_argument, std::move(text)}; }

Result<std::size_t> number_in(std::string_view argument, std::size_t usual, std::size_t least,
                              std::size_t most) {
  const std::optional<std::size_t> number =
      argument.empty() ? usual : integer_value<std::size_t>(argument);
  if (number && *number >= least && *number <= most) return *number;
  return usage_error(fmt::format("Expected a number from {} to {}.", least, most));
}

}  // namespace

DebugSession::DebugSession(const DebugOptions& options, const harness::Failure& failure)
    : options_(options),
      failure_(failure),
      chain_(failure.explanation.chain),
      goal_(Goal{Goal::Kind::step, options.step - 1}) {
  // The instance of the chain's first step is usually the one that has the lost record.
  for (const harness::Program* program : applications_of(failure.scenario)) {
    const harness::NodeNames nodes = program->nodes();
    const auto first = std::ranges::find_first_of(chain_, nodes, {}, &reports::Cause::node);
    if (instance_.empty() && first != chain_.end()) instance_ = first->node;
  }
  if (instance_.empty()) instance_ = applications_of(failure.scenario).front()->nodes().front();
}

ExitCode DebugSession::run() {
  catch_ctrl_c();
  fmt::print("\n");
  print_chain();
  fmt::print("\n");

  while (!is_over_) {
    has_chosen_stop_ = was_attached_ = false;
    replay_.emplace(failure_.scenario, failure_.seed,
                    harness::Replay::Listener{[this] { on_stop(); }, [this] { on_tick(); }});
    const std::optional<harness::RunResult> result = replay_->run();
    debugger_.reset();
    replay_.reset();
    if (!result) continue;

    print_verdict(*result);
    next_step_ = chain_.size();
    goal_.reset();
    prompt();
  }
  return ExitCode::ok;
}

// --- a stop ---

void DebugSession::on_stop() {
  if (!has_chosen_stop_) choose_stop();
  if (must_stay()) prompt();
  if (debugger_) debugger_->end_stop();
}

void DebugSession::on_tick() {
  if (has_ctrl_c != 0) replay_->interrupt();
  if (!debugger_) return;
  if (const Result<> forwarded = debugger_->forward(); !forwarded) {
    detach(forwarded.error().detail);
    has_ctrl_c = 1;
  }
  if (!debugger_ || debugger_->is_suspended()) replay_->interrupt();
}

/// Says why the world has stopped. Returns false if that is of no interest to the user.
bool DebugSession::must_stay() {
  const bool had_debugger = debugger_ != nullptr;
  serve_debugger();
  while (debugger_ && debugger_->is_suspended() && !debugger_->needs_world() && has_ctrl_c == 0) {
    std::vector<pollfd> files;
    debugger_->add_waits(files);
    if (is_at_breakpoint_ || ::poll(files.data(), files.size(), breakpoint_notice_ms) == 0) break;
    serve_debugger();
  }

  const bool is_suspended = debugger_ && debugger_->is_suspended() && !debugger_->needs_world();
  const bool has_arrived =
      goal_ && goal_->kind != Goal::Kind::verdict && replay_->has_reached_choice();
  const bool is_interrupted = take_ctrl_c() || (had_debugger && !debugger_);
  if (!is_suspended && !has_arrived && !is_interrupted) return false;

  time_ = replay_->now();
  const auto has_begun = [this](const reports::Cause& step) { return step.at <= time_ + 1ns; };
  next_step_ = static_cast<std::size_t>(std::ranges::count_if(chain_, has_begun));
  if (has_arrived) {
    print_arrival();
    goal_.reset();
  } else if (!is_suspended) {
    print_events(std::max(events_seen_ + events_at_stop, replay_->events().size()) -
                 events_at_stop);
    fmt::print("Stopped at {}.\n", seconds_text(time_));
  } else if (!is_at_breakpoint_) {
    fmt::print("The debugger has suspended {} at {}. The world stands still until it resumes.\n",
               debugger_->instance(), seconds_text(time_));
  }
  is_at_breakpoint_ = is_suspended;
  events_seen_ = replay_->events().size();
  return true;
}

void DebugSession::prompt() {
  for (is_going_ = false; !is_going_ && !is_over_;) {
    fmt::print("{}", prompt_text);
    const std::optional<std::string> line = await_line();
    if (::isatty(STDIN_FILENO) == 0 || !line) fmt::print("{}\n", line.value_or(""));
    if (!line) continue;
    if (const Result<> done = execute(without_blanks(*line)); !done)
      fmt::print("{}\n", done.error().detail);
  }
  std::fflush(stdout);
  if (is_over_ && replay_) replay_->cancel();
}

/// Returns nothing after Ctrl-C, at the end of the input, or if the debugger has something to say.
std::optional<std::string> DebugSession::await_line() {
  while (typed_.find('\n') == std::string::npos) {
    std::fflush(stdout);
    std::vector<pollfd> files{{STDIN_FILENO, POLLIN, 0}};
    const bool is_linked = debugger_ && !replay_->is_frozen();
    if (is_linked) debugger_->add_waits(files);
    const bool is_new_suspension = is_linked && debugger_->is_suspended() && !is_at_breakpoint_;
    if (::poll(files.data(), files.size(), is_new_suspension ? breakpoint_notice_ms : -1) == 0)
      is_at_breakpoint_ = true;
    if (take_ctrl_c()) return std::nullopt;

    if (is_linked) {
      serve_debugger();
      if (!debugger_) return std::nullopt;
      if (is_at_breakpoint_ && (!debugger_->is_suspended() || debugger_->needs_world())) {
        is_at_breakpoint_ = debugger_->is_suspended();
        if (is_at_breakpoint_)
          fmt::print("\nThe world runs until the debugger has its response. Ctrl-C stops it.");
        if (!goal_) (void)go_to({Goal::Kind::verdict});
        is_going_ = true;
        return std::nullopt;
      }
    }
    if (files.front().revents == 0) continue;

    // One byte at a time, because the rest of the input may be for a shell.
    char letter = 0;
    if (::read(STDIN_FILENO, &letter, 1) == 1) {
      typed_ += letter;
    } else {
      typed_ = typed_.empty() ? "quit\n" : typed_ + "\n";
    }
  }
  typed_.pop_back();
  return std::exchange(typed_, {});
}

void DebugSession::serve_debugger() {
  if (!debugger_) return;
  if (const Result<> served = debugger_->serve(); !served) detach(served.error().detail);
}

void DebugSession::detach(const std::string& reason) {
  if (!debugger_) return;
  debugger_->disconnect();
  debugger_.reset();
  is_at_breakpoint_ = false;
  fmt::print("The debugger is detached: {}.\n", reason);
}

// --- the commands ---

Result<> DebugSession::execute(std::string_view line) {
  constexpr std::size_t count_max = 1'000'000;
  const std::string_view word = line.substr(0, line.find(' '));
  const std::string_view argument = without_blanks(line.substr(word.size()));

  if (word == "step" || word == "s") {
    if (argument.empty() && next_step_ == chain_.size())
      return usage_error("This is the last step. `continue` goes on to the verdict.");
    return go_to(
        {Goal::Kind::step, TRY(number_in(argument, next_step_ + 1, 1, chain_.size())) - 1});
  }
  if (word == "chain") {
    print_chain();
  } else if (word == "help") {
    fmt::print("{}", debug_commands_help);
  } else if (word == "quit" || word == "q" || word == "exit") {
    is_over_ = true;
  } else if (word.empty()) {
    return {};
  } else if (!replay_) {
    return usage_error(fmt::format(
        "The run is over. `step N` replays it, and `step {}` stops at its end.", chain_.size()));
  } else if (word == "next" || word == "n") {
    return go_to({Goal::Kind::event, events_seen_ + TRY(number_in(argument, 1, 1, count_max))});
  } else if (word == "continue" || word == "c") {
    return go_to({Goal::Kind::verdict});
  } else if (word == "events") {
    const std::size_t count = TRY(number_in(argument, events_listed, 1, count_max));
    print_events(replay_->events().size() - std::min(count, replay_->events().size()));
  } else if (word == "shell") {
    return shell(argument);
  } else if (word == "attach") {
    return attach(argument);
  } else if (word == "instance") {
    const std::string before = instance_;
    if (!argument.empty()) instance_ = argument;
    const Result<const harness::ProgramNode*> node = chosen_instance();
    if (!node) instance_ = before;
    fmt::print("`shell` and `attach` use {}.\n", TRY(node)->name());
  } else {
    return usage_error(fmt::format("There is no command '{}'. `help` lists them.", word));
  }
  return {};
}

Result<> DebugSession::go_to(Goal goal) {
  const bool is_back = replay_ && goal.kind == Goal::Kind::step &&
                       goal.number + 1 < chain_.size() &&
                       (replay_->is_at_end() || replay_->now() >= chain_[goal.number].at);
  const bool needs_replay = !replay_ || replay_->is_frozen() || is_back;
  if (!needs_replay && is_at_breakpoint_)
    return usage_error("The debugger has suspended the program. Resume it there.");

  goal_ = goal;
  if (needs_replay) {
    detach("the run begins again");
    fmt::print("Replaying from the start{}.\n",
               replay_ && replay_->is_frozen() ? ", without what the shell has done" : "");
    if (replay_) replay_->cancel();
    is_going_ = true;
    return {};
  }

  choose_stop();
  is_going_ = goal.kind == Goal::Kind::verdict || !replay_->has_reached_choice();
  if (is_going_) return {};
  print_arrival();
  events_seen_ = replay_->events().size();
  goal_.reset();
  return {};
}

void DebugSession::choose_stop() {
  has_chosen_stop_ = true;
  if (goal_->kind == Goal::Kind::event) return replay_->stop_after(goal_->number);
  // The last step is the verdict, which comes after the removal of the program.
  if (goal_->kind == Goal::Kind::verdict || goal_->number + 1 == chain_.size())
    return replay_->stop_at_end();
  replay_->stop_before(chain_[goal_->number].at);
}

Result<const harness::ProgramNode*> DebugSession::chosen_instance() const {
  if (const harness::ProgramNode* node = replay_->instance(instance_)) return node;
  std::vector<std::string> names;
  for (const harness::Program* program : applications_of(failure_.scenario))
    std::ranges::copy(program->nodes(), std::back_inserter(names));
  return usage_error(
      fmt::format("There is no instance '{}'. There are: {}.", instance_, fmt::join(names, ", ")));
}

Result<> DebugSession::shell(std::string_view command) {
  const harness::ProgramNode& node = *TRY(chosen_instance());
  std::fflush(stdout);
  const Result<sim::process::Exit> exit =
      run_shell(*replay_, node, std::string(command), take_ctrl_c);
  if (replay_->is_frozen()) detach("a shell freezes the program for the rest of this replay");
  if (!TRY(exit).succeeded() && !command.empty())
    fmt::print("The command {}.\n", harness::how_it_ended(*exit));
  return {};
}

Result<> DebugSession::attach(std::string_view port) {
  if (!options_.debugger)
    return usage_error("Start `faultline debug` with --debugger debugpy or --debugger jdwp.");
  if (debugger_) return usage_error("A debugger is attached already.");
  if (replay_->is_frozen())
    return usage_error("The shell has frozen the program. Go to a step with `step N` first.");

  const std::size_t usual =
      options_.port.value_or(*options_.debugger == harness::Debugger::jdwp ? 5005 : 5678);
  const auto number = static_cast<std::uint16_t>(TRY(number_in(port, usual, 0, UINT16_MAX)));
  debugger_ = TRY(Attachment::await(*replay_, *TRY(chosen_instance()), *options_.debugger, number,
                                    take_ctrl_c));
  was_attached_ = true;
  fmt::print("Attached to {}. Set your breakpoints, and then type `continue` here.\n", instance_);
  return {};
}

// --- the output ---

void DebugSession::print_chain() const {
  for (std::size_t index = 0; index < chain_.size(); ++index) {
    fmt::print("{:2}{:>3} {:>13}  {}\n", index + 1 == next_step_ ? "=>" : "", index + 1,
               seconds_text(chain_[index].at), chain_[index].text);
  }
}

void DebugSession::print_events(std::size_t first) const {
  const std::vector<harness::ReplayEvent>& events = replay_->events();
  for (const auto& [at, node, text] : std::span(events).subspan(std::min(first, events.size())))
    fmt::print("{:>19}  {}{}{}\n", seconds_text(at), node, node.empty() ? "" : " ", text);
}

void DebugSession::print_arrival() {
  if (goal_->kind == Goal::Kind::event) print_events(events_seen_);
  if (replay_->is_at_end()) {
    next_step_ = chain_.size();
    fmt::print("Stopped at {}, the end of the run.\n", seconds_text(time_));
  } else if (goal_->kind == Goal::Kind::step) {
    next_step_ = goal_->number + 1;
    fmt::print("Stopped at {}, before step {}{}: {}\n", seconds_text(time_), next_step_,
               was_attached_ ? " of the run without a debugger" : "", chain_[goal_->number].text);
  }
}

void DebugSession::print_verdict(const harness::RunResult& result) const {
  const auto found = std::ranges::find(result.findings, failure_.rule, &checkers::Finding::anomaly);
  if (!result.findings.empty() && result.findings[0].anomaly == harness::program_rules::not_run)
    return fmt::print("The replay has no verdict: {}\n", to_text(result.findings[0].sentence));
  if (found != result.findings.end()) {
    fmt::print("The run has failed: {}\n", to_text(found->sentence));
  } else {
    fmt::print("The failure is gone: {}.\n",
               was_attached_ ? "the debugger has changed the run"
                             : "the program has changed, or is not deterministic");
    if (!result.findings.empty())
      fmt::print("This run has another one: {}\n", to_text(result.findings.front().sentence));
  }
  if (!was_attached_ && result.hash != failure_.recorded_hash)
    fmt::print("This run has differed from the one whose chain you saw.\n");
}

}  // namespace faultline::cli
