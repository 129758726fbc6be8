#include "app/run/client_driver.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "app/model/applications.h"
#include "app/run/command_network.h"

namespace faultline::harness {
namespace {

// A service is ready when it has shown a sign of life, and then no new one for this long.
constexpr Duration stable_time = 3s;
constexpr Duration service_start_max = 60s;
constexpr int prepare_repetitions = 3;
constexpr Duration pause_between_rounds = 1s;
// This outlasts a late response, and the timeout with which a client would give it up.
constexpr Duration client_time_max = 2min;

}  // namespace

ClientDriver::ClientDriver(SystemSetting& setting)
    : setting_(setting), node_(run_.add_node(client_node, [this](Env& env) {
        setting_.note(drive(env));
        is_done_ = true;
      })) {
  setting_.note(make_machine());
}

Result<> ClientDriver::make_machine() {
  sim::process::MachineOptions options =
      TRY(setting_.context.dependencies.machine_for(setting_.program(), client_node));
  if (options.own_host == options.hosts.size()) options.hosts.emplace_back(client_node);
  options.command.directory = setting_.program().test_folder();
  // The output of a command is a terminal, so psql and similar tools would start a pager.
  options.command.environment.emplace_back("PAGER=cat");
  setting_.machine = TRY(sim::process::Machine::supervised(std::move(options)));
  return {};
}

void ClientDriver::take_assertions() {
  read_assertions(setting_.machine->take_file(assertions_file, assertions_bytes_max),
                  setting_.owner.trace().assertions);
}

Result<> ClientDriver::drive(Env& env) {
  TRY(await_services(env));
  // A fault at a request of the start must be over before `prepare`, which gets none.
  if (run_.faults_begun() > 0) {
    TRY(await_end_of_faults(env));
    TRY(sleep_until(env.clock.now() + setting_.limits.recovery));
    TRY(await_services(env));
  }
  TRY(prepare(env));
  trace_.began = setting_.now();
  if (keys_.clients.empty() || !trace_.prepare_failure.empty()) return {};

  run_round(env, true);
  TRY(sleep_until(env.clock.now() + pause_between_rounds));
  for (Application& one : setting_.applications) {
    if (!one.trace().first_part_ended) one.trace().first_part_ended = setting_.now();
  }
  run_round(env, false);
  if (setting_.program().input_waits != false) TRY(await_end_of_faults(env));
  return run_last_round(env);
}

// A sign of life is a new port, a new kind of request, or a restart.
Result<> ClientDriver::await_services(Env& env) {
  const Time deadline = setting_.now() + service_start_max;
  std::size_t signs_before = 0;
  for (Time changed = setting_.now(); setting_.now() < std::min(changed + stable_time, deadline);) {
    TRY(sleep_a_moment(env));
    std::size_t signs = 0;
    for (const Application& one : setting_.applications) {
      const AppTrace& trace = one.trace();
      const std::size_t own = trace.rows.size() + setting_.context.dependencies.services().ports_of(
                                                      one.expectation().program.name);
      if (!trace.has_finished && (own == 0 || trace.starts.back().ended)) changed = setting_.now();
      signs += own + trace.starts.size();
    }
    if (std::exchange(signs_before, signs) != signs) changed = setting_.now();
  }
  return {};
}

Result<> ClientDriver::await_end_of_faults(Env& env) {
  while (!run_.is_over() || !setting_.has_recovered()) TRY(sleep_a_moment(env));
  return {};
}

/// Returns why it has failed, or an empty string.
Result<std::string> ClientDriver::run_prepare(Env& env) {
  for (const std::string& command : keys_.prepare) {
    CommandNetwork network(env, setting_.context);
    const CommandOutput output = TRY(setting_.context.dependencies.run(
        env, *setting_.machine, client_node, {{"sh", "-c", command}}, {.network = &network}));
    if (!output.failure.empty()) return "the command of `prepare` " + output.failure;
  }
  return std::string();
}

Result<> ClientDriver::prepare(Env& env) {
  if (keys_.prepare.empty()) return {};
  const std::uint64_t faults = run_.faults_begun();
  setting_.context.interception.is_preparing = true;
  trace_.prepare_failure = TRY(run_prepare(env));
  // A service may fail once on a connection that a fault has broken. The run is spoilt then, but
  // further attempts show whether the service works at all.
  trace_.cannot_be_prepared = !trace_.prepare_failure.empty();
  for (int left = prepare_repetitions; left > 0 && faults > 0 && trace_.cannot_be_prepared; --left)
    trace_.cannot_be_prepared = !TRY(run_prepare(env)).empty();

  // The services may still be passing its data on.
  TRY(await_services(env));
  setting_.context.interception.is_preparing = false;
  if (run_.faults_begun() == faults) return {};
  trace_.prepare_failure = "a fault came during `prepare`";
  trace_.cannot_be_prepared = false;
  return {};
}

void ClientDriver::run_round(Env& env, bool is_first) {
  TaskGroup processes(env.tasks);
  for (const ClientCommand& client : keys_.clients) {
    if (client.once && !is_first) continue;
    if (client.alone) processes.join();
    for (std::int64_t slot = 0; slot < (is_first ? client.count : 1); ++slot) {
      processes.spawn("client", [&, slot] {
        for (std::int64_t round = 0; round < (is_first ? client.runs : 1); ++round) {
          const std::int64_t index =
              is_first ? round * client.count + slot : client.runs * client.count + 1;
          if (setting_.program().input_flows && !run_.is_over())
            setting_.note(await_turn(env, client, index));
          setting_.note(run_client(env, client));
        }
      });
    }
    if (client.alone) processes.join();
  }
  processes.join();
}

// The same clients run as in the baseline, because more of them could use up what `prepare` has
// made. They begin in twos, so that they still race.
Result<> ClientDriver::await_turn(Env& env, const ClientCommand& client, std::int64_t index) {
  const Time end = run_.began() + setting_.program().input_until.value_or(run_.scenario.duration);
  const Duration interval = (end - *trace_.began) / (client.count * client.runs + 3);
  const Duration left = *trace_.began + interval * (1 + index - index % 2) - setting_.now();
  return left > Duration{} ? sleep_until(env.clock.now() + left) : Result<>();
}

// A system that serves nobody satisfies most invariants.
Result<> ClientDriver::run_last_round(Env& env) {
  const Expectation& expectation = setting_.owner.expectation();
  Time began = setting_.now();
  for (Duration pause = 5s;; pause *= 2) {
    const std::size_t first = trace_.requests.size();
    run_round(env, false);
    trace_.unserved = trace_.unserved_since(first);
    trace_.unserved_for = setting_.now() - began;
    if (expectation.is_baseline()) return {};
    for (const std::string& usual : expectation.system->unserved) trace_.unserved.erase(usual);
    if (trace_.unserved.empty() || trace_.unserved_for >= setting_.limits.busy) return {};

    if (!run_.is_over()) {
      TRY(await_end_of_faults(env));
      began = setting_.now();
    }
    TRY(sleep_until(env.clock.now() + pause));
  }
}

Result<> ClientDriver::run_client(Env& env, const ClientCommand& client) {
  if (trace_.clients_started == setting_.program().input_limit) return {};
  const std::int64_t number = trace_.clients_started++;
  const std::string name = fmt::format("{}-{}", client_node, number);
  const std::string command = fmt::format("{}", fmt::join(client.command, " "));
  const Time began = setting_.now();
  for (Application& one : setting_.applications) one.trace().input.push_back({{}, "", began});

  CommandNetwork network(env, setting_.context, name);
  const auto on_line = [&](std::string_view line) {
    if (trace_.requests.size() < output_records_max)
      add_printed_operation(trace_, name, line, setting_.now());
  };
  const CommandOutput output = TRY(setting_.context.dependencies.run(
      env, *setting_.machine, client_node, {client.command, {fmt::format("CLIENT={}", number)}},
      {client_time_max, &network, on_line}));

  // Of a client that talks to a broker or a database, only its status is known.
  if (std::ranges::count(trace_.requests, name, &ClientRequest::client) == 0) {
    trace_.requests.push_back({.client = name, .text = command, .sent = began});
    if (output.failure.empty() && network.has_connected())
      trace_.requests.back().outcome = ClientRequest::Outcome::confirmed;
  }
  if (!output.exit) ++trace_.clients_stopped;
  if (!output.exit || output.failure.empty()) return {};

  if (client.by_status) {
    trace_.checks.try_emplace(command,
                              CheckResult{{"it " + output.failure}, "", setting_.now(), true, 1});
  } else if (trace_.client_failure.empty()) {
    trace_.client_failure = fmt::format("the client `{}` {}", command, output.failure);
  }
  return {};
}

}  // namespace faultline::harness
