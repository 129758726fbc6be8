#include "harness/programs/action_runner.h"

#include "harness/programs/program_node.h"

namespace faultline::harness {

ActionRunner::ActionRunner(Run& run, sim::process::MachineOptions options)
    : run_(run), server_(options.hosts.at(options.own_host)), options_(std::move(options)) {
  options_.has_disk = false;
  options_.own_host = options_.hosts.size();
  id_ = run.add_node(options_.hosts.emplace_back("operator-of-" + server_),
                     [this](Env& env) { work(env); });
}

void ActionRunner::run(std::string action, std::string script) {
  waiting_.emplace_back(std::move(action), std::move(script));
  if (waiting_.size() == 1) run_.world.restart(id_, Duration{});
}

void ActionRunner::work(Env& env) {
  for (; !waiting_.empty(); waiting_.pop_front()) {
    const auto [action, script] = waiting_.front();
    const Result<sim::process::Exit> exit = execute(env, script);
    if (!exit && exit.error() == Errc::cancelled) return;

    const std::string outcome =
        exit ? action_outcome(action, *exit)
             : "could not have the action '" + action + "': " + exit.error().detail;
    run_.events.add({"program.action", server_, outcome});
    if (!exit || !exit->succeeded())
      run_.result.omissions.push_back(
          {"the action " + action + " failed", server_ + " " + outcome});
  }
}

Result<sim::process::Exit> ActionRunner::execute(Env& env, const std::string& script) {
  if (machine_ == nullptr) machine_ = TRY(sim::process::Machine::supervised(options_));
  ProgramStart start{run_.world.name_of(id_)};
  return machine_->exec(env, {{"sh", "-ec", script}},
                        [&](sim::process::Output, std::string_view line) {
                          hash_line(env, line);
                          log_.add(run_, line, start, {}, Weight::detail);
                        });
}

}  // namespace faultline::harness
