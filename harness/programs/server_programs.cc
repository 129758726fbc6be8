#include "harness/programs/server_programs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/run/refused_calls.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness {
namespace {

bool has_lost_power(const sim::World& world) {
  return world.faults().count_of(sim::FaultKind::crash) +
             world.faults().count_of(sim::FaultKind::wipe) >
         0;
}

}  // namespace

void ServerPrograms::add(const ProgramSpec& program, const TemplateNames& names) {
  for (const std::string& name : names.lists.at("peers"))
    nodes_.emplace_back(run_, program,
                        machine_options(program, name, hosts_of(run_.topology), names));
}

bool ServerPrograms::await_ready() {
  const bool is_first = !were_ready_;
  const auto has_failed = [&](const ProgramNode& node) {
    return node.error() || (is_first && node.failures() > 0);
  };
  const auto is_decided = [&] {
    return std::ranges::all_of(nodes_, &ProgramNode::is_ready) ||
           std::ranges::any_of(nodes_, has_failed);
  };

  Duration bound{};
  for (const ProgramNode& node : nodes_) bound = std::max(bound, node.program().ready.within);
  run_.wait_until(is_decided, after(run_.world.now(), bound));

  auto node = std::ranges::find_if(nodes_, has_failed);
  const bool is_late = node == nodes_.end();
  if (is_late) node = std::ranges::find_if_not(nodes_, &ProgramNode::is_ready);
  if (node == nodes_.end()) return were_ready_ = true;
  if (node->error() && !is_first) return false;  // check() reports this error.

  std::string when = "without any fault, ";
  if (!is_first) {
    when = format_duration(bound) + " after all faults had ended, ";
  } else if (is_late) {
    when = format_duration(bound) + " after its start and without any fault, ";
  }
  run_.report({.anomaly = std::string(is_first ? checkers::anomaly::vacuous
                                               : checkers::anomaly::no_progress),
               .sentence = when + node->failure_reason(),
               .variant = "server-not-ready"});
  return false;
}

bool ServerPrograms::on_fault(const FaultSpec& fault, const std::string& node) {
  const auto found = std::ranges::find(nodes_, node, &ProgramNode::name);
  if (found != nodes_.end() && fault.kind == FaultKind::stop) found->stop(fault.restart_after->low);
  return found != nodes_.end();
}

void ServerPrograms::check() {
  std::uint64_t starts = 0;
  std::uint64_t failures = 0;
  sim::process::MachineNotes use;
  for (const ProgramNode& node : nodes_) {
    starts += node.starts();
    failures += node.failures();
    use.written_bytes += node.notes().written_bytes;
    use.mapped_files += node.notes().mapped_files;
    use.refused_calls.merge(node.notes().refused_calls);
  }

  run_.result.metrics.push_back({"server_starts", "starts of servers", starts});
  run_.result.metrics.push_back({"server_failures", "servers that ended by themselves", failures});
  if (use.mapped_files > 0)
    run_.result.metrics.push_back(
        {"mapped_files", "mapped files, whose content no fault reaches", use.mapped_files});
  for (const std::string& call : use.refused_calls)
    run_.result.metrics.push_back(
        {std::string(refused_call_prefix) + call, "run with the refused call " + call, 1});
  if (!were_ready_) return;

  const auto report = [this](std::string_view anomaly, const std::string& sentence,
                             std::string variant) {
    run_.report(
        {.anomaly = std::string(anomaly), .sentence = sentence, .variant = std::move(variant)});
  };
  for (const ProgramNode& node : nodes_) {
    if (!node.error()) continue;
    const bool hangs = *node.error() == Errc::timed_out;
    return report(hangs ? checkers::anomaly::no_progress : checkers::anomaly::vacuous,
                  node.failure_reason(), "program-not-run");
  }

  if (use.written_bytes == 0 && has_lost_power(run_.world)) {
    report(checkers::anomaly::vacuous,
           "no server has written to {{data}}, except through a mapping, so a power loss could not "
           "affect its files",
           "disk-unused");
  }
}

std::vector<reports::Row> ServerPrograms::status() const {
  std::vector<reports::Row> rows;
  for (const ProgramNode& node : nodes_) {
    const char* readiness = "is ready";
    if (!node.is_ready()) readiness = run_.world.is_running(node.id()) ? "is not ready" : "is down";
    rows.push_back({node.name(), readiness});
  }
  return rows;
}

NodeNames hosts_of(const Topology& topology) {
  NodeNames hosts = topology.servers;
  hosts.insert(hosts.end(), topology.clients.begin(), topology.clients.end());
  return hosts;
}

reports::Row behaviour_row(const ProgramSpec& program) {
  constexpr std::size_t shown_bytes = 60;
  std::string command = fmt::format("{}", fmt::join(program.command, " "));
  if (command.size() > shown_bytes || command.find('\n') != std::string::npos)
    command = command.substr(0, std::min(shown_bytes, command.find('\n'))) + " ...";
  return {"behaviour",
          fmt::format("of the real program `{}`, on a disk like {}", command,
                      name_of(program.file_system)),
          true};
}

}  // namespace faultline::harness
