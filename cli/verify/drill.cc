#include "cli/verify/drill.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/log/check_log.h"
#include "checkers/log/log_model.h"
#include "checkers/log/measure_service.h"
#include "cli/common/progress.h"
#include "runtime/tasks.h"

namespace faultline::cli {
namespace {

class DrillRunner {
 public:
  DrillRunner(const VerifyOptions& options, const harness::verify::Plan& plan,
              const harness::EvidenceFolder& folder, ClientSession& session, Env& env)
      : options_(options),
        folder_(folder),
        session_(session),
        env_(env),
        verification_(env, plan),
        recording_(verification_.recording()),
        progress_(std::in_place, counted_sends),
        signals_(env.tasks) {}

  Drill run() {
    signals_.spawn("verify.signals", [this] { cancel_steps_on_signals(); });
    const bool whole = step([this] {
      if (start()) keep_load();
    });
    if (!whole) drill_.ending = Drill::Ending::interrupted;

    drill_.load_end = recording_.now();
    const harness::verify::Achieved& sends = recording_.achieved();
    drill_.sends = sends.acknowledged + sends.failed + sends.waiting;
    verification_.end_load();
    drill_.was_given_up = !step([this] { finish(); });
    if (drill_.fault) drill_.disturbances = disturbances() - disturbances_before_fault_;
    drill_.left = verification_.made();
    if (!options_.keep) step([this] { drill_.left = verification_.remove(); });

    drill_.plan = verification_.plan();
    drill_.leader_changes = std::move(recording_.leader_changes);
    drill_.errors = std::move(recording_.errors);
    drill_.history = std::move(recording_.recorder).take();
    drill_.tested =
        checkers::measure_vacuity(drill_.history, checkers::build_log_model(drill_.history));
    drill_.service = checkers::measure_service(drill_.history, drill_.load_end);
    // A client cannot see whether the broker that gave a stale end had been deposed.
    for (const auto& answer : recording_.end_reader.add_to(drill_.history, Time{}))
      drill_.history.operations[answer.operation].may_be_stale = true;
    return std::move(drill_);
  }

 private:
  static constexpr const char* counted_sends = "sends acknowledged";
  static constexpr Duration tick = 20ms;
  // timeout(1) and job schedulers signal the process and then its group. The two signals count as
  // one request.
  static constexpr Duration signals_apart = 500ms;

  /// Runs one step. Returns false if a signal cancelled the step.
  bool step(const std::function<void()>& body) {
    TaskGroup work(env_.tasks);
    step_ = &work;
    work.spawn("verify.step", body);
    work.join();
    step_ = nullptr;
    return !work.cancelled();
  }

  void cancel_steps_on_signals() {
    for (Time next = Time::min(); session_.world().wait_signal();) {
      if (env_.clock.now() < next || step_ == nullptr) continue;
      next = env_.clock.now() + signals_apart;
      step_->cancel();
    }
  }

  void say(const std::string& text) const {
    progress_->say(fmt::format(
        "{:7.1f} s  {}", std::chrono::duration<double>(recording_.now().time_since_epoch()).count(),
        text));
  }

  bool give_up(const std::string& reason) {
    drill_.not_started =
        step_->cancelled() ? "the drill was stopped before the load began" : reason;
    static_cast<void>(session_.fail(*drill_.not_started));
    return false;
  }

  std::uint64_t disturbances() {
    std::uint64_t sum = recording_.partition_changes + recording_.achieved().failed;
    for (const auto& [kind, count] : recording_.errors) sum += count;
    return sum;
  }

  std::string advice_on_rights(bool lacks_right) const {
    if (!lacks_right) return "";
    return fmt::format(
        "; the user needs rights on names that begin with '{}' (--prefix; "
        "docs/guides/servers/verify.md#rights)",
        options_.prefix);
  }

  bool start() {
    const client::ClientResult<std::size_t> brokers = verification_.connect();
    if (!brokers) return give_up("cannot reach the cluster: " + session_.explain(brokers.error()));
    drill_.brokers = *brokers;

    if (const client::ClientResult<> created = verification_.create_topics(); !created) {
      return give_up("cannot create a topic: " + to_string(created.error()) +
                     advice_on_rights(harness::verify::is_lack_of_right(created.error().code)));
    }
    say(fmt::format("made the topic {} on {} broker{}", verification_.plan().name, *brokers,
                    *brokers == 1 ? "" : "s"));

    if (const Result<> started = verification_.start(); !started)
      return give_up("the load cannot start: " + started.error().detail +
                     advice_on_rights(recording_.lacks_right));
    folder_.begin();                   // A drill that cannot start leaves the earlier one's files.
    progress_.emplace(counted_sends);  // The rate is measured from this point.
    say("all clients are running; Ctrl-C ends the load");

    drill_.topic_settings =
        verification_.topic_settings({"min.insync.replicas", "unclean.leader.election.enable"});
    drill_.topic_settings.insert(verification_.plan().topic_settings.begin(),
                                 verification_.plan().topic_settings.end());
    return true;
  }

  // Returns when the load should stop. With a fault command, the load continues until at least the
  // margin after the command's end.
  Time planned_end() const {
    if (options_.is_open_ended) return no_deadline;
    const Duration given(options_.duration_ns);
    if (options_.fault.empty()) return Time(given < 0s ? 1min : given);
    if (!drill_.fault || !drill_.fault->end()) return no_deadline;
    return std::max(Time(given), *drill_.fault->end() + Duration(options_.margin_ns));
  }

  void keep_load() {
    while (recording_.now() < planned_end() && recording_.sleep(tick)) {
      if (recording_.memory_bytes() >= options_.memory_bytes) {
        drill_.ending = Drill::Ending::memory_limit;
        return say("the history has reached the limit of --memory");
      }
      if (!options_.fault.empty() && !drill_.fault &&
          recording_.now() >= Time(Duration(options_.margin_ns))) {
        say("the fault command starts; its output goes to " + options_.fault_log());
        disturbances_before_fault_ = disturbances();
        drill_.fault.emplace(options_.fault, verification_.plan().name, options_.fault_log(),
                             recording_.now());
      }
      fault_runs();
      tell_progress();
    }
  }

  // Polls the fault command and returns whether it is still running. Prints a message when it ends.
  bool fault_runs() {
    if (!drill_.fault || drill_.fault->end()) return false;
    if (drill_.fault->poll(recording_.now())) return true;
    say("the fault command " +
        (drill_.fault->failure().empty() ? "has ended" : drill_.fault->failure()));
    return false;
  }

  void tell_progress() {
    for (; changes_told_ < recording_.leader_changes.size(); ++changes_told_)
      say(change_text(recording_.leader_changes[changes_told_]));
    const auto seconds =
        std::chrono::floor<std::chrono::seconds>(recording_.now().time_since_epoch()).count();
    const harness::verify::Achieved& sends = recording_.achieved();
    progress_->show(sends.acknowledged, fmt::format(", {} waiting, {} failed, after {} s",
                                                    sends.waiting, sends.failed, seconds));
  }

  void finish() {
    if (drill_.not_started) return verification_.stop();
    if (fault_runs()) {
      if (drill_.ending == Drill::Ending::interrupted) drill_.fault->interrupt();
      say("waiting for the fault command to end; Ctrl-C gives up the verdict");
      while (fault_runs() && recording_.sleep(tick)) continue;
    }

    say(options_.groups || options_.transactions ? "the load has ended; the groups catch up"
                                                 : "the load has ended");
    if (const Result<> caught_up = verification_.let_groups_catch_up(); !caught_up)
      drill_.backlog = caught_up.error() == Errc::cancelled
                           ? "the wait for the groups was interrupted"
                           : caught_up.error().detail;

    say("reading everything once more");
    verification_.stop();
    drill_.final_read = verification_.read_to_end();
    if (step_->cancelled()) drill_.final_read.last_error = "interrupted";
  }

  // These members never change.
  const VerifyOptions& options_;
  const harness::EvidenceFolder& folder_;
  ClientSession& session_;
  Env& env_;
  // These members change, and exist only in memory.
  harness::verify::Verification verification_;
  harness::verify::Recording& recording_;
  std::optional<Progress> progress_;  // This optional always has a value.
  Drill drill_;
  std::size_t changes_told_ = 0;
  std::uint64_t disturbances_before_fault_ = 0;
  TaskGroup* step_ = nullptr;  // The step in progress.
  TaskGroup signals_;
};

}  // namespace

Drill run_drill(const VerifyOptions& options, const harness::verify::Plan& plan,
                const harness::EvidenceFolder& folder, ClientSession& session, Env& env) {
  return DrillRunner(options, plan, folder, session, env).run();
}

}  // namespace faultline::cli
