#include "app/stall_replay.h"

#include <algorithm>
#include <csignal>

#include "app/check/invariants.h"
#include "app/check/verdict.h"
#include "app/deployment.h"
#include "app/explain/code_leads.h"
#include "app/model/applications.h"
#include "app/prepare.h"
#include "base/json/fields.h"

namespace faultline::harness {

static void list_fields(const JsonFields& field, InstanceDumps& it) {
  field("application", it.application)("node", it.node)("has_stalled", it.has_stalled);
  field("keeps_exiting", it.keeps_exiting)("was_running", it.was_running)("dumps", it.dumps);
  field("opened_files", it.opened_files);
}

static void list_fields(const JsonFields& field, StallReplay& it) {
  field("instances", it.instances)("earlier_stall_ns", it.earlier_stall_ns);
}

namespace {

// Each interval is longer than the last, so that the dumps do not keep step with a program's timer.
constexpr int dump_rounds = 9;
constexpr Duration first_dump_interval = 1s;
constexpr Duration dump_interval_step = 100ms;

int first_signal_of(DumpMethod method) {
  if (method == DumpMethod::interrupt) return SIGINT;
  return method == DumpMethod::hooks ? SIGPWR : SIGABRT;
}

class StallReplayer {
 public:
  explicit StallReplayer(StallReplayOptions options) : options_(options) {
    if (options.dump_at_ns > 0) next_round_ = Time(Duration(options.dump_at_ns));
  }

  StallReplay run(const Scenario& sampled, std::uint64_t seed) && {
    for (const Program* program : applications_of(sampled)) {
      for (const std::string& node : program->nodes())
        result_.instances.push_back({program->name, node});
    }

    RunSetting setting = prepare_applications(sampled)->setting();
    setting.hooks = {std::bind_front(&StallReplayer::prepare, this),
                     std::bind_front(&StallReplayer::take_line, this)};
    setting.on_deployed = [this](Run& run, Applications& applications) {
      world_ = &run.world;
      applications_ = &applications;
    };
    setting.on_settled = [this] {
      note_stalls();
      // The clocks and the timers of the programs first return to their normal pace.
      next_round_ = std::min(next_round_, world_->now() + first_dump_interval);
      while (!applications_->failure()) world_->run_for(dump_interval_step);
    };

    const RunOptions options{.on_tick = [this](const Run&, const Deployment&) { tick(); }};
    run_applications(sample(sampled, seed), setting, options, [this](Run&, const RunEnd& end) {
      for (const auto& [trace, expectation] : end.applications) {
        for (InstanceDumps& one : result_.instances) {
          if (one.application == expectation.program.name)
            one.opened_files = own_files_opened_in(trace);
        }
      }
    });
    return std::move(result_);
  }

 private:
  struct Printed {
    std::vector<std::string> notices;
    std::vector<std::string> lines;  // Since the last signal.
    int signal = 0;
    std::uint64_t exits = 0;  // Before the first signal.
  };

  void prepare(sim::process::MachineOptions& machine) const {
    if (options_.method == DumpMethod::interrupt) return;
    const bool has_hooks = options_.method == DumpMethod::hooks;
    if (has_hooks) add_dump_hooks(machine);
    machine.command.environment.emplace_back(has_hooks ? "FAULTLINE_ALL_PROMISES=1"
                                                       : "PYTHONFAULTHANDLER=1");
  }

  bool take_line(const ProgramNode& node, std::string_view line) {
    const bool is_notice = is_notice_of_dump_hook(line);
    if (!is_notice && rounds_ == 0) return false;
    Printed& printed = printed_[node.name()];
    std::vector<std::string>& lines = is_notice ? printed.notices : printed.lines;
    if (lines.size() < dump_lines_max) lines.emplace_back(line);
    return true;
  }

  void note_stalls() {
    const std::vector<TracedApp> all = applications_->traces();
    const AppTrace& any = all.front().trace;
    const bool is_system_stall = check_system(*any.system, any.disturbance.is_any()).is_stall;
    for (std::size_t index = 0; index < all.size(); ++index) {
      const AppTrace& trace = all[index].trace;
      const AppVerdict verdict = check(all, index);
      const Standstill& longest = trace.longest_standstill;
      if (verdict.is_stall && !verdict.is_stuck)
        result_.earlier_stall_ns =
            (longest.began - Time{} + (longest.ended.value() - longest.began) / 2).count();

      for (InstanceDumps& one : result_.instances) {
        if (one.application != all[index].expectation.program.name) continue;
        const auto is_late_exit = [&](const ProgramStart& start) {
          return start.node == one.node && start.exit && start.ended > trace.last_progress;
        };
        one.has_stalled = verdict.is_stall || is_system_stall;
        one.keeps_exiting = std::ranges::count_if(trace.starts, is_late_exit) > 1;
      }
    }
  }

  void tick() {
    if (world_->now() < next_round_ || applications_->failure()) return;

    bool has_any_exited = false;
    for (InstanceDumps& one : result_.instances) {
      if (rounds_ == 0) begin_dumps(one);
      if (rounds_ > 0) collect_dump(one);
      has_any_exited = has_any_exited || (one.was_running && !is_same_process(one.node));
    }
    // Go exits after its dump, and later dumps would show how the other programs react to that.
    if (rounds_ == dump_rounds || (has_any_exited && rounds_ > 1)) return applications_->cancel();

    for (const InstanceDumps& one : result_.instances) {
      if (one.was_running && is_same_process(one.node))
        applications_->instance(one.node)->machine()->signal_handlers(printed_[one.node].signal);
    }
    next_round_ = world_->now() + first_dump_interval + rounds_++ * dump_interval_step;
  }

  /// Returns how many processes of the instance have ended.
  std::uint64_t exits_of(const std::string& node) const {
    std::uint64_t exits = 0;
    for (const TracedApp& one : applications_->traces()) {
      for (const ProgramStart& start : one.trace.starts)
        exits += start.node == node && start.ended ? 1U : 0;
    }
    return exits;
  }

  bool is_same_process(const std::string& node) const {
    return exits_of(node) == printed_.at(node).exits;
  }

  void begin_dumps(InstanceDumps& instance) {
    Printed& printed = printed_[instance.node];
    printed.signal = first_signal_of(options_.method);
    printed.exits = exits_of(instance.node);
    instance.was_running = applications_->instance(instance.node)->starts() > printed.exits;
  }

  void collect_dump(InstanceDumps& instance) {
    Printed& printed = printed_[instance.node];
    std::vector<std::string> lines = std::exchange(printed.lines, {});
    if (printed.signal == SIGINT) lines = dump_of_interrupt(lines);
    const ThreadDump dump =
        read_thread_dump(lines, [](const std::string&, std::uint32_t) { return std::nullopt; });
    const auto has_frames = [](const auto& frames) { return !frames.empty(); };
    if (dump.has_promises || std::ranges::any_of(dump.threads, has_frames)) {
      lines.insert(lines.end(), printed.notices.begin(), printed.notices.end());
      instance.dumps.push_back(std::move(lines));
    } else if (instance.dumps.empty() && printed.signal != SIGINT) {
      printed.signal = SIGQUIT;
    }
  }

  const StallReplayOptions options_;
  sim::World* world_ = nullptr;
  Applications* applications_ = nullptr;

  StallReplay result_;
  std::map<std::string, Printed> printed_;  // The key is the instance.
  Time next_round_ = no_deadline;
  int rounds_ = 0;
};

}  // namespace

StallReplay replay_for_stall(const Scenario& sampled, std::uint64_t seed,
                             StallReplayOptions options, const ReplayPool& pool) {
  // A program's lines need not be UTF-8.
  const auto replay = [&](std::uint64_t) {
    return to_json_line(StallReplayer(options).run(sampled, seed));
  };
  const std::string text = pool.run(1, replay).front();
  return text.empty() ? StallReplay() : from_json_line<StallReplay>(text);
}

}  // namespace faultline::harness
