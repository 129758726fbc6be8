#include "harness/programs/server_programs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/run/refused_calls.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness {
namespace {

bool is_ready(const ServerProgram& server) { return server.node.is_ready(); }

}  // namespace

void ServerPrograms::add(const ProgramSpec& program, const TemplateNames& names) {
  for (const std::string& name : names.lists.at("peers")) add_node(program, name, names);
}

void ServerPrograms::add_node(const ProgramSpec& program, const std::string& name,
                              const TemplateNames& names) {
  servers_.emplace_back(run_, program, name, names);
  const auto is_of_request = [](const auto& probe) { return !probe.second.request.empty(); };
  if (std::ranges::none_of(program.probes, is_of_request)) return;
  run_.world.tap().on_request = [this](const sim::Flow& flow, Bytes bytes) {
    for (ServerProgram& server : servers_) {
      if (server.node.id() == flow.to && flow.from != flow.to) server.probes.take_request(bytes);
    }
  };
}

Duration ServerPrograms::start_time_max() const {
  Duration bound{};
  for (const ServerProgram& server : servers_)
    bound = std::max(bound, server.node.program().ready.within);
  return bound;
}

bool ServerPrograms::are_ready() const { return std::ranges::all_of(servers_, is_ready); }

std::uint64_t ServerPrograms::starts() const {
  std::uint64_t starts = 0;
  for (const ServerProgram& server : servers_) starts += server.node.starts();
  return starts;
}

// A server may fail until another one is up, as a broker does without its store. So a failure is
// final only if no other program is still starting.
bool ServerPrograms::await_first_start() {
  const auto has_failed = [](const ServerProgram& server) {
    return server.node.error() || server.node.has_failed_since_ready();
  };
  const auto is_of_other_program = [this](const ServerProgram& one) {
    return &one.node.program() != &servers_.front().node.program();
  };
  if (std::ranges::any_of(servers_, is_of_other_program)) {
    await_starts();
  } else {
    run_.wait_until([&] { return are_ready() || std::ranges::any_of(servers_, has_failed); },
                    after(run_.world.now(), start_time_max()));
  }

  auto server = std::ranges::find_if(servers_, has_failed);
  const bool is_late = server == servers_.end();
  if (is_late) server = std::ranges::find_if_not(servers_, is_ready);
  if (server == servers_.end()) return were_ready_ = true;

  const std::string when =
      is_late ? format_duration(start_time_max()) + " after its start and " : "";
  run_.report({.anomaly = std::string(checkers::anomaly::vacuous),
               .sentence = when + "without any fault, " + server->node.failure_reason(),
               .variant = "server-not-ready"});
  return false;
}

// Each start of a JVM costs seconds. So a server is given up once it has failed twice while nothing
// else changed, which is since the last other server became ready.
void ServerPrograms::await_starts() {
  // The time of a start counts only once the old process and the operator's script have ended.
  const auto is_before_start = [](const ServerProgram& server) {
    return !server.node.error() && (server.node.is_stopping() || server.node.has_script_waiting());
  };
  run_.wait_until([&] { return std::ranges::none_of(servers_, is_before_start); },
                  after(run_.world.now(), grace_period + run_.scenario.liveness_bound));

  std::vector<std::uint64_t> failures_before(servers_.size());
  std::ptrdiff_t most_ready = -1;
  const auto is_decided = [&] {
    const std::ptrdiff_t ready = std::ranges::count_if(servers_, is_ready);
    bool is_waiting = false;
    for (std::size_t i = 0; i < servers_.size(); ++i) {
      const ProgramNode& node = servers_[i].node;
      if (ready > most_ready) failures_before[i] = node.failures();
      is_waiting |= servers_[i].has_action_under_way() ||
                    (!node.is_ready() && !node.error() && node.failures() < failures_before[i] + 2);
    }
    most_ready = std::max(most_ready, ready);
    return !is_waiting;
  };
  run_.wait_until(is_decided, after(run_.world.now(), start_time_max()));
}

// An empty disk loses nothing only while a majority of that program's nodes has sound files.
bool ServerPrograms::may_replace(const ServerProgram& server) const {
  std::int64_t margin = 0;
  for (const ServerProgram& one : servers_) {
    if (&one.node.program() == &server.node.program()) margin += one.node.is_damaged() ? -1 : 1;
  }
  return server.node.is_down_for_damage() && margin > 0;
}

// A sound server may need those that stay down: etcd needs a quorum, and a broker needs its store.
bool ServerPrograms::has_lost_majority_to_damage() const {
  return std::ranges::any_of(servers_, [this](const ServerProgram& server) {
    std::int64_t margin = 0;
    for (const ServerProgram& one : servers_) {
      if (&one.node.program() == &server.node.program())
        margin += one.node.is_down_for_damage() ? -1 : 1;
    }
    return margin <= 0;
  });
}

bool ServerPrograms::await_ready() {
  if (!were_ready_) return await_first_start();
  if (has_given_up_) return false;

  // A server may stay up, but useless: NATS switches JetStream off once its disk has been full.
  for (ServerProgram& server : servers_) {
    const OperatorRestart restart{run_.healings(), server.name()};
    if (!server.node.is_ready() || !(server.node.has_met_disk_fault() || run_.repeats(restart)))
      continue;
    run_.result.operator_restarts.push_back(restart);
    run_.events.add({"operator.restarts", server.name(),
                     "is restarted by an operator, because its disk had failed"});
    server.node.stop(Duration{});
  }
  const Time began = run_.world.now();
  await_starts();
  std::vector<const ServerProgram*> replaced;
  for (ServerProgram& server : servers_) {
    if (!is_ready(server) && !server.node.error() && may_replace(server))
      replaced.push_back(&server);
  }
  for (ServerProgram& server : servers_) {
    if (std::ranges::count(replaced, &server) > 0) server.replace();
  }
  if (!replaced.empty()) await_starts();

  if (!are_ready()) give_up(replaced, run_.world.now() - began);
  return !has_given_up_;
}

// The servers that have exited are reported first, because the others may only be waiting for them.
void ServerPrograms::give_up(const std::vector<const ServerProgram*>& replaced, Duration waited) {
  std::vector<ServerProgram*> missing;
  for (const bool has_exited : {true, false}) {
    for (ServerProgram& server : servers_) {
      if (!is_ready(server) && server.node.has_failed_since_ready() == has_exited)
        missing.push_back(&server);
    }
  }

  const auto excuse_of = [&](const ServerProgram& server) -> std::string {
    if (server.node.error()) return "";
    if (!server.node.is_down_for_damage() && std::ranges::count(replaced, &server) == 0)
      return has_lost_majority_to_damage()
                 ? "it may be waiting for servers whose files were damaged"
                 : "";
    if (std::ranges::count(replaced, &server) == 0)
      return "its files were damaged, and no operator could replace them";
    // An empty disk is only our guess at a repair: etcd has to be told of a new member first.
    if (server.has_own_replacement()) return "";
    return "it starts neither on its damaged files nor on an empty disk; an action 'replace' can "
           "say how to repair it";
  };

  are_beyond_repair_ = has_given_up_ = true;
  for (const ServerProgram* server : missing) {
    const std::string excuse = excuse_of(*server);
    are_beyond_repair_ &= !excuse.empty();
    if (!excuse.empty()) {
      run_.result.exemptions.push_back(
          {"the start of " + server->name() + ", and progress without it", excuse});
    } else if (!server->node.error()) {  // check() reports an error.
      const std::string crash = server->node.kind_of_crash();
      run_.report({.anomaly = std::string(checkers::anomaly::no_progress),
                   .sentence = format_duration(waited) + " after all faults had ended, " +
                               server->node.failure_reason(),
                   .variant = crash.empty() ? "server-not-ready" : "server-not-ready " + crash});
    }
  }
  for (ServerProgram* server : missing) server->node.remove();
}

bool ServerPrograms::on_fault(const FaultSpec& fault, const std::string& node) {
  const auto found = std::ranges::find(servers_, node, &ServerProgram::name);
  if (found != servers_.end()) found->on_fault(fault);
  return found != servers_.end();
}

void ServerPrograms::check() {
  std::uint64_t failures = 0;
  sim::process::MachineNotes use;
  for (ServerProgram& server : servers_) {
    server.conclude();
    sim::process::MachineNotes notes = server.node.notes();
    failures += server.node.failures();
    use.written_bytes += notes.written_bytes;
    use.outside_losses += notes.outside_losses;
    use.refused_calls.merge(notes.refused_calls);
    run_.result.program.read_paths.merge(notes.read_paths);
  }

  run_.result.metrics.push_back({"server_starts", "starts of servers", starts()});
  run_.result.metrics.push_back({"server_failures", "servers that ended by themselves", failures});
  if (use.outside_losses > 0)
    run_.result.metrics.push_back({"outside_losses",
                                   "files outside {{data}} that a power loss has changed",
                                   use.outside_losses});
  for (const std::string& call : use.refused_calls)
    run_.result.metrics.push_back(
        {std::string(refused_call_prefix) + call, "run with the refused call " + call, 1});
  if (!were_ready_) return;

  const auto report = [this](std::string_view anomaly, const std::string& sentence,
                             std::string variant) {
    run_.report(
        {.anomaly = std::string(anomaly), .sentence = sentence, .variant = std::move(variant)});
  };
  for (const ServerProgram& server : servers_) {
    const ProgramNode& node = server.node;
    if (!node.error()) continue;
    const bool hangs = *node.error() == Errc::timed_out;
    return report(hangs ? checkers::anomaly::no_progress : checkers::anomaly::vacuous,
                  node.failure_reason(), "program-not-run");
  }

  if (use.written_bytes == 0 && run_.world.faults().count_of(sim::FaultKind::wipe) > 0) {
    report(checkers::anomaly::vacuous,
           "no server has written to {{data}}, so the loss of a disk could not affect its files",
           "disk-unused");
  }
}

std::vector<reports::Row> ServerPrograms::status() const {
  std::vector<reports::Row> rows;
  for (const ServerProgram& server : servers_) {
    const ProgramNode& node = server.node;
    std::string readiness = "is ready";
    if (!node.is_ready()) readiness = run_.world.is_running(node.id()) ? "is not ready" : "is down";
    if (!server.probes.last().empty())
      readiness += fmt::format(", last at '{}'", server.probes.last());
    rows.push_back({node.name(), readiness});
  }
  return rows;
}

void add_server_program(Topology& topology, const ProgramSpec& program, const NodeNames& nodes) {
  using enum FaultKind;
  topology.has_server_programs = true;
  topology.nodes_of_programs.push_back(nodes);
  topology.own_faults = {late_thread,    stop,       start_empty, reformat, restore_backup,
                         copy_directory, found_anew, truncate,    command,  offline_command};
  for (const auto& [name, probe] : program.probes) {
    if (std::ranges::count(topology.probes, name) == 0) topology.probes.push_back(name);
  }
  for (const auto& [name, script] : program.actions) {
    NodeNames& with_action = topology.commands[name];
    with_action.insert(with_action.end(), nodes.begin(), nodes.end());
  }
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
