#include "app/run/thread_dumper.h"

#include <csignal>

#include <algorithm>
#include "app/dependencies/dependencies.h"
#include "app/run/dump_hooks.h"

namespace faultline::harness {
namespace {

// Both times together are shorter than the timeouts of the common clients.
constexpr Duration time_until_release = 200ms;
constexpr Duration time_after_release = 1500ms;
constexpr Duration stopping_time = 500ms;
constexpr Duration printing_time = 1s;

bool is_probe_of_file(std::string_view name) {
  const RequestKind* kind = kind_with_probe(name);
  return kind != nullptr && is_of_file(*kind);
}

}  // namespace

void add_dump_hooks(sim::process::MachineOptions& options) {
  // Python imports the module of a warning's category at its start. Unlike sitecustomize, that
  // also works with -S.
  options.files["faultline_dumper.py"] = python_dumper;
  prepend_to_variable(options.command.environment, "PYTHONWARNINGS",
                      "ignore::faultline_dumper.NeverRaised", ",");
  options.files["last-stack.cjs"] = node_dumper;
  const std::string folder = sim::process::files_directory;
  prepend_to_variable(options.command.environment, "PYTHONPATH", folder, ":");
  prepend_to_variable(options.command.environment, "NODE_OPTIONS",
                      "--require " + folder + "/last-stack.cjs", " ");
}

bool is_notice_of_dump_hook(std::string_view line) {
  return line.starts_with("Other code runs as ");
}

void ThreadDumper::prepare(sim::process::MachineOptions& options) const {
  if (!request_.id.empty())
    options.command.environment.push_back("FAULTLINE_RECORD=" + request_.id);
  add_dump_hooks(options);
}

bool ThreadDumper::is_target(const Probe& probe, const Reached& reached,
                             const ProgramStart& sender) const {
  if (probe.name != request_.probe || sender.node != request_.node) return false;
  if (request_.id.empty()) return reached.occurrence == request_.occurrence;
  return reached.context.row == request_.row &&
         std::ranges::count(reached.context.inputs, request_.input) > 0;
}

Time ThreadDumper::hold_later_request(const Probe& probe, Time now) {
  if (now > dump_at_ + printing_time) return now;
  if (probe.name == request_.probe) {
    has_sent_another_ = true;
    return now;
  }
  const RequestKind* kind = kind_with_probe(probe.name);
  const bool is_work =
      kind != nullptr && kind->before.name == probe.name && kind->purpose != Purpose::other;
  const bool is_stopped = options_.stops_others && is_work && now >= dump_at_ - stopping_time;
  return is_stopped ? dump_at_ + 2 * printing_time : now;
}

std::optional<Time> ThreadDumper::hold_until(const Probe& probe, const Reached& reached,
                                             const ProgramStart& sender) {
  // A fault at a later request would end the process before the dump.
  if (sender_ != nullptr)
    return sender_ == &sender ? hold_later_request(probe, reached.at) : reached.at;
  if (!is_target(probe, reached, sender)) {
    // The dumper's code shifts the times, so the kill at a file might come before its call.
    const bool is_at_file = is_probe_of_file(request_.probe) && is_probe_of_file(probe.name);
    return is_at_file ? std::optional(reached.at) : std::nullopt;
  }
  sender_ = &sender;
  dump_at_ = reached.at + time_until_release + time_after_release;
  return options_.releases ? reached.at + time_until_release : dump_at_ + 2 * printing_time;
}

void ThreadDumper::tick(Time now, const ProgramNode& node) {
  if (node.name() != request_.node || now < dump_at_) return;
  is_done_ = is_done_ || sender_->ended || now >= dump_at_ + printing_time;
  if (is_done_) return;
  if (!std::exchange(is_requested_, true)) {
    node.machine()->signal_handlers(SIGPWR);
  } else if (!std::exchange(has_sent_quit_, true)) {
    node.machine()->signal_handlers(SIGQUIT);
  }
}

bool ThreadDumper::take_line(const ProgramNode& node, std::string_view line) {
  const bool is_of_hook = is_requested_ || is_notice_of_dump_hook(line);
  if (!is_of_hook || is_done_ || node.name() != request_.node) return false;
  if (lines_.size() < dump_lines_max) lines_.emplace_back(line);
  return true;
}

}  // namespace faultline::harness
