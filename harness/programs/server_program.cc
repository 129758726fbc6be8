#include "harness/programs/server_program.h"

#include <fmt/format.h>

#include "harness/programs/fixed_environment.h"
#include "harness/programs/template.h"

namespace faultline::harness {

ServerProgram::ServerProgram(Run& run, const ProgramSpec& program, const std::string& name,
                             TemplateNames names)
    : run_(run),
      names_(std::move(names)),
      probes(run, program, name),
      node(run, program, options(program, name), hooks()),
      late_threads_(run, node) {
  probes.on_reach = [this](std::string_view probe) { late_threads_.on_probe(probe); };
  if (!program.actions.empty()) runner_.emplace(run, options(program, name));
  if (!program.probes.empty())
    run.world.on_disk_step(node.id(),
                           [this](const sim::DiskStep& step) { probes.take_disk_step(step); });
}

sim::process::MachineOptions ServerProgram::options(const ProgramSpec& program,
                                                    const std::string& name) const {
  sim::process::MachineOptions options = fixed_machine_options(run_, program, name, names_);
  options.command.environment.push_back(fmt::format(
      "ANTITHESIS_SDK_LOCAL_OUTPUT={}/{}", sim::process::shared_directory, assertions_file));
  return options;
}

// The SDK empties its file when a process starts, so the file is read before each start.
ProgramHooks ServerProgram::hooks() {
  return {.around_process =
              [this](Env& env, const ProgramHooks::RunProcess& run) {
                take_assertions();
                return run(env);
              },
          .take_line =
              [this](const ProgramNode&, sim::process::Output, std::string_view line) {
                probes.take_line(line);
                return false;
              }};
}

std::string ServerProgram::script_of(const std::string& action) const {
  return fill_template(node.program().actions.at(action).text, node.program(), name(), names_)
      .value();
}

void ServerProgram::on_fault(const FaultSpec& fault) {
  if (destroys_data(fault.kind)) node.mark_damaged();
  if (fault.kind == FaultKind::command) runner_->run(fault.action, script_of(fault.action));
  if (fault.kind == FaultKind::offline_command)
    node.run_before_start(fault.action, script_of(fault.action));
  if (fault.kind == FaultKind::stop || fault.kind == FaultKind::offline_command)
    node.stop(fault.restart_after->low);
}

void ServerProgram::replace() {
  const std::string action = "replace";
  const bool has_action = has_own_replacement();
  run_.events.add(
      {"operator.replaces", name(),
       has_action
           ? "does not start on its damaged files, and is replaced by an operator"
           : "does not start on its damaged files, and gets an empty disk from an operator"});
  if (run_.world.is_running(node.id())) run_.world.kill(node.id());
  if (has_action) {
    node.run_before_start(action, script_of(action));
  } else {
    run_.world.restore(node.id(), {});
  }
  run_.world.restart(node.id(), Duration{});
}

void ServerProgram::take_assertions() {
  if (node.machine() != nullptr)
    read_assertions(node.machine()->take_file(assertions_file, assertions_bytes_max), assertions_);
}

void ServerProgram::conclude() {
  if (has_action_under_way() || node.has_script_waiting())
    run_.result.omissions.push_back(
        {"an action did not end", "an action of " + name() + " had not ended when the run did"});

  node.conclude();
  take_assertions();
  for (const auto& [message, assertion] : assertions_) {
    if (!assertion.has_failed) continue;
    run_.report({.anomaly = std::string(checkers::anomaly::server_assertion),
                 .sentence = fmt::format("the assertion '{}' of {} failed at {}{}{}", message,
                                         name(), assertion.location,
                                         assertion.details.empty() ? "" : ": ", assertion.details),
                 .variant = message});
  }

  if (!run_.keeps_trace() || !node.program().save_data) return;
  for (const auto& [path, content] : run_.world.back_up(node.id()).entries) {
    if (content)
      run_.result.program.files["data/" + name() + "/" + path] = as_text(content->bytes());
  }
}

}  // namespace faultline::harness
