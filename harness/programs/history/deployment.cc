#include "harness/programs/history/deployment.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/faults/words.h"
#include "harness/programs/fixed_environment.h"
#include "harness/programs/history/printed_history.h"
#include "harness/programs/history/spec.h"
#include "harness/programs/server_programs.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness::programs {
namespace {

class ProgramsDeployment final : public Deployment {
 public:
  explicit ProgramsDeployment(Run& run)
      : run_(run),
        spec_(programs_spec_of(run.scenario)),
        history_(run, std::ranges::count(names_in_list(spec_.checker),
                                         checkers::printed_log_checker) > 0),
        servers_(run) {
    for (const Program& one : spec_.programs) {
      if (one.role() == Role::server) servers_.add(one, template_names(spec_.programs, one));
    }
    for (const Program& one : spec_.programs) {
      if (one.role() != Role::server) add_clients(one);
    }
  }

  bool set_up() override { return is_set_up_ = servers_.await_ready(); }

  // Most checkers of these histories need the final programs, so only progress is checked.
  bool check_episode() override {
    if (!servers_.await_ready()) return false;
    has_stalled_ = !await_write();
    return !has_stalled_;
  }

  void settle() override {
    const bool are_ready = servers_.await_ready();
    if (!has_stalled_ && (are_ready || servers_.are_beyond_repair())) await_write();
    for (ProgramNode& client : clients_) client.finish();
    run_.wait_until([this] { return have_ended(clients_); },
                    after(run_.world.now(), 2 * grace_period));

    run_.events.add_phase("phase.prove", "the clients have ended: the final programs run");
    for (const ProgramNode& node : finals_) run_.world.restart(node.id(), Duration{});
    if (run_.wait_until([this] { return have_ended(finals_); },
                        after(run_.world.now(), run_.scenario.liveness_bound)))
      return;

    const std::string why =
        std::ranges::find_if_not(finals_, &ProgramNode::has_finished)->failure_reason();
    if (servers_.are_beyond_repair())
      return report_vacuous("servers stay down on damaged files, so the final state is unknown: " +
                            why);
    if (!are_ready) return;  // The finding about the server explains this.
    run_.report({.anomaly = std::string(checkers::anomaly::no_progress),
                 .sentence = format_duration(run_.scenario.liveness_bound) +
                             " after the servers had recovered, " + why,
                 .variant = "final-program"});
  }

  void check() override {
    history_.end_unfinished();
    if (is_set_up_) check_clients();
    servers_.check();
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    if (!servers_.on_fault(fault, node) && fault.kind == FaultKind::stop)
      std::ranges::find(clients_, node, &ProgramNode::name)->stop(fault.restart_after->low);
  }

  std::vector<reports::Row> status() const override { return servers_.status(); }

 private:
  bool has_written_since(Time since) const {
    return std::ranges::count(history_.writes_since(since), checkers::Outcome::ok,
                              &reports::Operation::outcome) > 0;
  }

  // The clients go on until a write succeeds. A client that begins none may be waiting on a
  // connection that a fault has silenced, so it is restarted once. Returns whether one has.
  bool await_write() {
    const Time since = run_.world.now();
    const auto has_succeeded = [&] { return has_written_since(since); };
    const auto await = [&] {
      run_.wait_until([&] { return has_succeeded() || have_ended(clients_); },
                      after(run_.world.now(), run_.scenario.liveness_bound));
    };
    await();
    if (!has_succeeded() && history_.writes_since(since).size() <= clients_.size() &&
        !have_ended(clients_)) {
      for (ProgramNode& client : clients_) restart(client);
      await();
    }
    if (!has_succeeded()) report_missing_write(since);
    return has_succeeded();
  }

  void restart(ProgramNode& client) {
    if (client.has_finished()) return;
    const std::string why = fmt::format(
        "had to be restarted, because {} {} after the healing",
        history_.is_waiting(client) ? "its operation had no response" : "no write had succeeded",
        format_duration(run_.scenario.liveness_bound));
    run_.events.add({"operator.restarts", client.name(), why});
    Exemption exemption{"progress of the client " + client.name(), "it " + why,
                        Exemption::Kind::restarted_client};
    if (!std::ranges::contains(run_.result.exemptions, exemption.subject, &Exemption::subject))
      run_.result.exemptions.push_back(std::move(exemption));
    client.stop(Duration{});
  }

  void report_missing_write(Time since) {
    const std::vector<const reports::Operation*> writes = history_.writes_since(since);
    const auto has_written = [&](const ProgramNode& client) {
      return !client.has_finished() &&
             std::ranges::any_of(run_.result.operations, [&](const reports::Operation& one) {
               return one.writes && one.lane == client.name();
             });
    };
    const auto writer = std::ranges::find_if(clients_, has_written);
    if (writer == clients_.end())
      return run_.result.exemptions.push_back(
          {"a write after the healing", "no client went on writing"});
    // The clients may know only those servers, so the others cannot be blamed.
    if (servers_.are_beyond_repair())
      return report_vacuous(
          "no write has succeeded after the healing, and servers stay down on damaged files");
    if (writes.empty())
      return run_.report({.anomaly = std::string(checkers::anomaly::no_progress),
                          .sentence = format_duration(run_.world.now() - since) +
                                      " after the servers had recovered, " + writer->name() +
                                      " had begun no write, although it was restarted",
                          .variant = "no-write"});
    run_.report({.anomaly = std::string(checkers::anomaly::no_progress),
                 .sentence = format_duration(run_.world.now() - since) +
                             " after the servers had recovered, none of " +
                             counted(std::ssize(writes), "write") +
                             " had succeeded; the last was " + writes.back()->text + " of " +
                             writes.back()->lane,
                 .variant = "no-write"});
  }

  void add_clients(const Program& one) {
    const bool is_final = one.role() == Role::final;
    for (const std::string& name : one.nodes()) {
      const auto take_line = [this, is_final](const auto&... printed) {
        return history_.take(printed..., is_final);
      };
      const sim::process::MachineOptions options =
          fixed_machine_options(run_, one, name, template_names(spec_.programs, one));
      (is_final ? finals_ : clients_)
          .emplace_back(run_, one, options, ProgramHooks{.take_line = take_line});
    }
  }

  void check_clients() {
    std::uint64_t failures = 0;
    for (const std::deque<ProgramNode>* nodes : {&clients_, &finals_}) {
      for (const ProgramNode& node : *nodes) {
        failures += node.failures();
        run_.result.program.read_paths.merge(node.notes().read_paths);
        if (node.error() || (node.failures() > 0 && !history_.has_success_of(node)))
          report_vacuous(node.failure_reason());
      }
    }

    if (failures > 0)
      run_.result.metrics.push_back(
          {"client_failures", "clients that ended with an error", failures});

    for (const ProgramNode& node : finals_) {
      if (node.has_finished() && !history_.has_success_of(node))
        report_vacuous("no operation of the final program " + node.name() +
                       " has succeeded, so the final state is unknown");
    }
    history_.run_checkers(names_in_list(spec_.checker));
  }

  void report_vacuous(const std::string& why) {
    run_.report({.anomaly = std::string(checkers::anomaly::vacuous),
                 .sentence = why,
                 .variant = "client-failed"});
  }

  static bool have_ended(const std::deque<ProgramNode>& nodes) {
    return std::ranges::all_of(
        nodes, [](const ProgramNode& node) { return node.has_finished() || node.error(); });
  }

  // These members never change.
  Run& run_;
  const ProgramsSpec& spec_;
  // These members change, and exist only in memory.
  PrintedHistory history_;
  ServerPrograms servers_;
  std::deque<ProgramNode> clients_;
  std::deque<ProgramNode> finals_;
  bool is_set_up_ = false;
  bool has_stalled_ = false;  // Whether no write has succeeded after an episode.
};

}  // namespace

std::unique_ptr<Deployment> deploy_programs(Run& run) {
  return std::make_unique<ProgramsDeployment>(run);
}

}  // namespace faultline::harness::programs
