#include "app/replay.h"

#include <algorithm>
#include <csignal>

#include "app/deployment.h"
#include "app/explain/file_causes.h"
#include "app/explain/requests.h"
#include "app/model/applications.h"
#include "app/prepare.h"
#include "harness/faults/words.h"

namespace faultline::harness {

Replay::Replay(const Scenario& scenario, std::uint64_t seed, Listener listener)
    : sampled_(sample(scenario, seed)), listener_(std::move(listener)) {}

std::optional<RunResult> Replay::run() {
  RunSetting setting = prepare_applications(sampled_.scenario)->setting();
  setting.on_deployed = [this](Run& run, Applications& applications) {
    run_ = &run;
    applications_ = &applications;
  };

  RunResult result = run_applications(sampled_, setting, listeners(), report_run);
  return is_cancelled_ ? std::nullopt : std::optional(std::move(result));
}

RunOptions Replay::listeners() {
  RunOptions options;
  options.on_begin = [this](Duration) {
    has_begun_ = true;
    interrupt();
  };
  options.on_tick = [this](const Run&, const Deployment&) { listener_.on_tick(); };

  options.on_event = [this](const RunEvent& event) {
    if (event.kind == audit_phase) {
      is_at_end_ = true;
      stop();
    } else if (event.is_about(about_program()) || event.kind.starts_with("phase.") ||
               (event.kind.starts_with("program.") && event.weight >= Weight::notable)) {
      add_event(event.node, event.text);
    }
  };
  options.on_injection = [this](const FaultSpec& fault, const std::string& node) {
    add_event(info_of(fault.kind).takes_node ? node : "",
              suffered(fault, sampled_.scenario.duration - now()));
  };

  // A response is held at its probe for a moment, and then delivered.
  options.on_probe = [this](Duration, const Probe& probe, const std::string&) {
    if (probe.on_client)
      run_->world.schedule(after(run_->world.now(), time_at_probe + 1ns),
                           [this] { add_finished_requests(); });
  };
  return options;
}

Duration Replay::now() const { return run_->world.now() - run_->began(); }

// A chain has the time of a fault, and the time of a response less a nanosecond.
void Replay::stop_before(Duration time) { choose({.time = time - 1ns}); }

void Replay::stop_after(std::size_t event_count) { choose({.event_count = event_count}); }

void Replay::choose(Choice choice) {
  choice_ = choice;
  if (!choice.time) return;
  run_->world.schedule(after(run_->began(), *choice.time), [this, time = choice.time] {
    if (choice_.time == time) stop();
  });
}

bool Replay::has_reached_choice() const {
  return is_at_end_ || (choice_.time && now() >= *choice_.time) ||
         (choice_.event_count && events_.size() >= *choice_.event_count);
}

void Replay::interrupt() {
  run_->world.schedule(run_->world.now(), [this] { stop(); });
}

void Replay::stop() {
  if (is_stopped_ || is_cancelled_) return;
  add_finished_requests();
  is_stopped_ = true;
  listener_.on_stop();
  is_stopped_ = false;
}

void Replay::add_event(std::string node, std::string text) {
  if (!has_begun_ || is_frozen()) return;
  events_.push_back({now(), std::move(node), std::move(text)});
  if (events_.size() != choice_.event_count) return;
  run_->world.schedule(run_->world.now(), [this] {
    if (has_reached_choice()) stop();
  });
}

void Replay::add_finished_requests() {
  const auto add_finished = [this](Requests& known, std::size_t count, const auto& request_at) {
    while (known.next < count) known.open.push_back(known.next++);
    std::erase_if(known.open, [&](std::size_t index) {
      const LoggedRequest request = request_at(index);
      if (request.responded && request.id != nullptr)
        add_event(request.operation.lane, request.operation.text);
      return request.responded.has_value();
    });
  };

  for (const TracedApp& application : applications_->traces()) {
    const AppTrace& trace = application.trace;
    for (const std::shared_ptr<ServerLog>& log : trace.logs)
      add_finished(requests_[log.get()], log->request_count(),
                   [&](std::size_t index) { return log->request(trace, index); });
    add_finished(requests_[&trace.file_calls], trace.file_calls.size(),
                 [&](std::size_t index) { return logged(trace, trace.file_calls[index]); });
    add_finished(requests_[&trace], trace.calls.size(), [&](std::size_t index) {
      const ServerCall& call = trace.calls[index];
      return !call.is_idle || !call.returned.empty() ? logged(trace, call)
                                                     : LoggedRequest{.responded = call.responded};
    });
  }
}

const ProgramNode* Replay::instance(const std::string& name) const {
  return applications_->instance(name);
}

void Replay::start_shell(const ProgramNode& node, sim::process::Command command) {
  sim::World& world = run_->world;
  if (!is_frozen()) {
    run_->abandon();
    std::vector<sim::NodeId> servers;
    for (std::size_t index = 0; index < world.node_count(); ++index) {
      const sim::NodeId id(static_cast<sim::NodeId::rep>(index));
      const bool is_server = std::ranges::count(run_->topology.servers, world.name_of(id)) > 0;
      (is_server ? servers : frozen_).push_back(id);
    }
    // A request that is on its way must not change the data any more.
    world.partition(frozen_, servers);
  }

  const std::string name = "shell-" + std::to_string(shells_++);
  shell_exit_.reset();
  freeze_programs();
  shell_ = world.add_node(name, {name}, [this, &node, command = std::move(command)](Env& env) {
    shell_exit_ =
        applications_->dependencies().run_shell(env, *node.machine(), node.name(), command);
  });
}

// A restart that was due, or the end of a pause, would let a node run again.
void Replay::freeze_programs() {
  for (const sim::NodeId node : frozen_) {
    if (run_->world.is_running(node)) run_->world.pause(node);
  }
}

std::optional<Result<sim::process::Exit>> Replay::run_shell(Duration time) {
  run_for(time);
  freeze_programs();
  return shell_exit_;
}

void Replay::kill_shell() {
  run_->world.kill(shell_);
  shell_exit_ = sim::process::Exit{.signal = SIGKILL};
}

void Replay::cancel() {
  is_cancelled_ = true;
  run_->abandon();
  applications_->cancel();
  for (std::size_t index = 0; index < run_->world.node_count(); ++index)
    run_->world.kill(sim::NodeId(static_cast<sim::NodeId::rep>(index)));
}

}  // namespace faultline::harness
