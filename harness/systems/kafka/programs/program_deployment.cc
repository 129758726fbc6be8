// A program and its cluster in one run: the phases, and what the decisions of completion.h need to know.
#include <algorithm>
#include <list>
#include <set>

#include "broker/node/broker.h"
#include "harness/systems/kafka/cluster_plan.h"
#include "harness/systems/kafka/programs/baseline.h"
#include "harness/systems/kafka/programs/completion.h"
#include "harness/systems/kafka/programs/findings/diagnosis.h"
#include "harness/systems/kafka/programs/findings/warnings.h"
#include "harness/systems/kafka/programs/input/input.h"
#include "harness/systems/kafka/programs/input/topic_clients.h"
#include "harness/systems/kafka/programs/instance.h"
#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/programs/progress.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

constexpr Duration input_preparation_time = 150s;
constexpr Duration completion_interval = 250ms;
constexpr Duration leader_change_time = 500ms;   // several ticks
constexpr Duration longest_transaction = 61min;  // beyond transaction.max.timeout.ms
// A producer that never ends is watched for this long after the faults.
constexpr Duration endless_producer_time = 20s;
// Without faults it is watched until it has confirmed this many records, because it may be slow and end after all.
constexpr std::size_t endless_confirmations = 100;
// A process that exits so soon after its last progress was not idle.
constexpr Duration busy_exit_time = 2s;
// A run without faults ends when each instance has crashed this often without progress in between.
constexpr std::int64_t crashes_max = 4;

std::vector<std::int32_t> leader_epochs_in(const metadata::ClusterImage& image, const std::vector<std::string>& topics) {
  std::vector<std::int32_t> epochs;
  for (const std::string& name : topics) {
    const metadata::TopicImage* topic = image.topic(name);
    if (topic == nullptr) continue;
    for (const metadata::PartitionRecord& partition : topic->partitions) epochs.push_back(partition.leader_epoch);
  }
  return epochs;
}

/// Whether its present pause is no longer than twice its longest one.
bool is_still_writing(const Observation& seen, Time now) {
  Duration longest = 1s;
  for (std::size_t i = 1; i < seen.output_times.size(); ++i)
    longest = std::max(longest, seen.output_times[i] - seen.output_times[i - 1]);
  return now - seen.last_output() <= 2 * longest;
}

/// Whether the fault waits for a request that comes only after the first part of the input, such as that of one large batch.
bool needs_later_input(const FaultSpec& fault, const Observation& baseline) {
  return std::ranges::any_of(baseline.moments, [&](const auto& moment) {
    return moment.first->name == fault.when && moment.second.front() >= baseline.first_part_ended.value_or(no_deadline);
  });
}

class ProgramDeployment final : public KafkaDeployment {
 public:
  ProgramDeployment(Run& run, std::unique_ptr<KafkaDeployment> cluster, const BaselineRun* as_baseline)
      : run_(run),
        program_(*program_of(run.scenario)),
        cluster_(std::move(cluster)),
        is_baseline_(as_baseline != nullptr),
        own_(*Identity::of(program_)),
        seen_(is_baseline_ ? as_baseline->seen : own_),
        baseline_(is_baseline_ ? as_baseline->earlier : find_baseline()),
        limits_(wait_limits_for(baseline_, program_.real_time)),
        progress_(seen_, baseline_),
        context_{seen_, [this] { return has_work_left(); }} {
    broker_on = cluster_->broker_on;
    limits_.stall = std::max(limits_.stall, run.scenario.liveness_bound);

    Result<std::vector<client::ProducerRecord>> input = input_of(run.scenario, program_);
    if (!input) seen_.failure = input.error();
    if (input) input_ = *std::move(input);

    for (const std::string& name : run.topology.clients) instances_.emplace_back(run, program_, name, context_);
    feeder_ = run.add_node("input", [this](Env& env) { feed_input(env, run_, input_, seen_); });
    reader_ = run.add_node("output", [this](Env& env) { read_output(env, run_, seen_, output_complete_at_); });
  }

  bool set_up() override {
    if (seen_.failure) return false;
    if (!cluster_->set_up()) {
      seen_.failure = Error(Errc::invalid_argument, "the brokers did not start, or refused the topics; check the topics' names");
      return false;
    }
    run_.world.restart(feeder_, Duration{});
    run_.wait_until([this] { return seen_.is_input_prepared || seen_.failure; }, after(now(), input_preparation_time));
    if (writes_topics()) run_.world.restart(reader_, Duration{});
    return !seen_.failure;
  }

  void start_workload() override { seen_.began = now(); }

  void stop_workload() override {
    for (Instance& instance : instances_) instance.heal();
  }

  void settle() override {
    healed_at_ = now();
    note_leaders();
    const auto is_fault_under_way = [this] {
      return delays_message() || std::ranges::any_of(instances_, &Instance::is_terminating);
    };
    run_.wait_until([&] { return seen_.failure || !is_fault_under_way(); }, no_deadline);
    completion_ = is_lasting_producer() ? watch_lasting_producer() : await_completion();

    settled_at_ = now();
    seen_.has_finished = has_finished();
    seen_.has_committed_input = progress_.has_committed_input();
    seen_.has_fetched_input = progress_.has_fetched_input();
    has_consumed_input_ = progress_.has_consumed_input();
    const bool is_active = now() - last_activity() < limits_.send / 2 && !has_finished();
    seen_.was_cut_short = is_active && progress_.standstill(now()) >= limits_.stall && !is_lasting_producer();
  }

  // What the program has confirmed by now must reach the reader, whatever it would have gone on to write.
  void audit() override {
    run_.events.add_phase(audit_phase, "the program is removed, and its output is read to the end");
    const bool was_complete = is_output_read();
    for (Instance& instance : instances_) instance.remove();
    seen_.is_removed = true;
    if (seen_.failure || (was_complete && (has_finished() || !program_.reads.empty())) || !writes_topics()) return;

    const auto is_read = [this] {
      note_leaders();
      return output_complete_at_ > std::max(settled_at_ + 1s, leaders_unsure_until_);
    };
    if (!run_.wait_until(is_read, after(now(), longest_transaction)))
      seen_.failure = Error(Errc::timed_out, "the output could not be read to its end");
  }

  void check() override {
    cluster_->report_surprises();
    if (seen_.failure) return run_.report({.anomaly = std::string(program_rules::not_run), .sentence = seen_.failure->detail});
    if (is_baseline_) return;
    judge_program(run_, {.program = program_,
                         .seen = seen_,
                         .baseline = *baseline_,
                         .limits = limits_,
                         .has_stalled = completion_ == Completion::stalled,
                         .has_consumed_input = has_consumed_input_,
                         .last_progress = progress_.last_progress(),
                         .healed_at = healed_at_,
                         .settled_at = settled_at_});
  }

  NodeNames resolve(std::string_view role) const override { return cluster_->resolve(role); }
  std::string server_with_id(std::int32_t id) const override { return cluster_->server_with_id(id); }
  void before_end(const std::string& node) override {
    if (Instance* instance = instance_on(node)) instance->before_kill();
  }
  void on_fault(const FaultSpec& fault, const std::string& node) override {
    Instance* instance = instance_on(node);
    instance != nullptr ? instance->on_fault(fault) : cluster_->on_fault(fault, node);
  }
  void on_tick() override {
    cluster_->on_tick();
    if (run_.is_over()) note_leaders();
    const bool can_serve = can_cluster_serve();
    if (!can_serve) seen_.last_disruption = now();
    for (const Nemesis::InForce& fault : run_.faults_in_force())
      seen_.was_cut_off = seen_.was_cut_off || fault.kind == FaultKind::partition || fault.kind == FaultKind::no_leader;
    progress_.tick(now(), can_serve && std::ranges::none_of(instances_, &Instance::is_kept_down), has_work());
  }
  void report_surprises() override { cluster_->report_surprises(); }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows = cluster_->status();
    for (const ProgramStart& start : seen_.starts) {
      std::erase_if(rows, [&](const reports::Row& row) { return row.label == start.node; });
      rows.push_back({start.node, start.last_lines.empty() ? "has started" : start.last_lines.back()});
    }
    rows.push_back({"output", std::to_string(seen_.output.size()) + " records"});
    return rows;
  }
  std::vector<std::uint64_t> abstract_states() const override { return cluster_->abstract_states(); }

 private:
  const Observation* find_baseline() {
    const Result<Observation>& baseline = baseline_of(run_.scenario);
    if (!baseline) {
      seen_.failure = baseline.error();
      return nullptr;
    }
    seen_.timing = baseline->timing;
    seen_.timing.waits_for_faults =
        std::ranges::none_of(run_.scenario.faults, [&](const FaultSpec& fault) { return needs_later_input(fault, *baseline); });
    return &*baseline;
  }

  Time now() const { return run_.world.now(); }
  bool writes_topics() const { return !partitions_in(run_.scenario, program_.writes).empty(); }

  Instance* instance_on(const std::string& node) {
    const auto found = std::ranges::find(instances_, node, &Instance::name);
    return found == instances_.end() ? nullptr : &*found;
  }

  bool has_finished() const { return std::ranges::all_of(instances_, &Instance::has_finished); }
  bool delays_message() const { return std::ranges::any_of(instances_, &Instance::delays_message); }
  bool is_output_read() const {
    return !writes_topics() || output_complete_at_ > std::max({now() - 1500ms, last_activity(), leaders_unsure_until_});
  }

  // --- whether the cluster can serve ---

  const Broker* running_server(const std::string& name) const { return broker_on(run_.world.node_named(name)); }

  bool is_writable(const metadata::TopicImage& topic) const {
    const auto runs = [&](std::int32_t id) { return id >= 0 && run_.is_running(cluster_->server_with_id(id)); };
    const std::int64_t min_isr = std::max(min_insync_replicas(run_.scenario, topic.name), 1);
    return std::ranges::all_of(topic.partitions, [&](const metadata::PartitionRecord& partition) {
      const std::int64_t needed = std::min(min_isr, std::ssize(partition.replicas));
      return runs(partition.leader) && std::ranges::count_if(partition.isr, runs) >= needed;
    });
  }

  /// A server that is down does not count if the others have taken over all of its work.
  bool can_cluster_serve() const {
    if (delays_message() || !run_.faults_in_force().empty()) return false;
    const auto runs = [&](const std::string& name) { return run_.is_running(name); };
    const NodeNames& servers = run_.topology.servers;
    if (std::ranges::all_of(servers, runs)) return true;

    const NodeNames voters = voter_names(run_.scenario);
    const auto witness = std::ranges::find_if(servers, [&](const auto& name) { return runs(name) && running_server(name); });
    if (witness == servers.end() || 2 * std::ranges::count_if(voters, runs) <= std::ssize(voters)) return false;
    return std::ranges::all_of(running_server(*witness)->image().topics(),
                               [&](const auto& topic) { return is_writable(topic.second); });
  }

  /// A leader that does not know of its successor tells the reader an end that is too early.
  void note_leaders() {
    std::set<std::vector<std::int32_t>> views;
    for (const std::string& name : broker_names(run_.scenario)) {
      const Broker* broker = running_server(name);
      if (broker != nullptr) views.insert(leader_epochs_in(broker->image(), program_.writes));
    }
    if (views.size() != 1) leaders_unsure_until_ = now() + leader_change_time;
  }

  // --- whether the program is done ---

  /// A producer with `confirms` that does not exit.
  bool is_lasting_producer() const {
    return program_.reads.empty() && !program_.confirms.empty() && (baseline_ == nullptr || !baseline_->has_finished);
  }

  /// Whether a consumer that has exited with status 0 is started again, as in a Deployment of Kubernetes.
  bool has_work_left() const {
    if (program_.reads.empty()) return false;
    if (is_baseline_) return has_left_input_behind();
    if (!baseline_->has_finished) return true;
    return baseline_->has_fetched_input && (!seen_.input_ended || !progress_.has_consumed_input());
  }

  /// Whether a consumer exits after some records, as with --max-messages. One that exits because it is idle has done its work.
  bool has_left_input_behind() const {
    if (seen_.wire.committed.empty()) return false;
    if (!seen_.input_ended) return true;
    return !progress_.has_committed_input() && progress_.standstill(now()) < busy_exit_time;
  }

  bool has_work() {
    if (has_finished()) return false;
    if (!program_.reads.empty()) return progress_.has_input_waiting() && !(seen_.input_ended && has_all_output());
    if (baseline_ == nullptr) return now() - seen_.began < endless_producer_time;
    if (program_.confirms.empty()) return seen_.output.size() < baseline_->output.size();
    return baseline_->has_finished || baseline_->is_endless;
  }

  /// It compares anew only when there is more output.
  bool has_all_output() {
    if (baseline_ == nullptr) return false;
    const bool counts_records = program_.confirms.empty() && program_.guarantee != checkers::Guarantee::last_value;
    if (counts_records && seen_.output.size() < baseline_->output.size()) return false;
    if (seen_.confirmed.size() < baseline_->confirmed.size()) return false;
    const std::size_t events = seen_.output.size() + seen_.confirmed.size();
    if (std::exchange(events_compared_, events) == events) return had_all_output_;

    const checkers::OutputDifference difference = difference_of(program_, seen_, *baseline_);
    had_all_output_ = difference.lost.empty() && difference.wrong_last.empty();
    return had_all_output_;
  }

  // After a long rebalance the program gets all its input at once, and has yet to write.
  Time last_activity() const {
    Time last = std::max({healed_at_, seen_.last_output(), seen_.input_ended.value_or(Time{})});
    if (!seen_.starts.empty()) last = std::max(last, seen_.starts.back().began);
    for (const Exchange& exchange : seen_.wire.exchanges) {
      if (exchange.api == protocol::ApiKey::produce || exchange.api == protocol::ApiKey::fetch)
        last = std::max(last, exchange.answered.value_or(exchange.sent));
    }
    return last;
  }

  /// It looks anew only after another request. A program that also reads a topic of its own may find any record there.
  bool may_hold_records() {
    if (baseline_ == nullptr) return !program_.real_time || seen_.output.empty() || !progress_.has_committed_input();
    if (now() - last_activity() < limits_.retry || !program_.confirms.empty()) return true;
    if (std::exchange(exchanges_examined_, seen_.wire.exchanges.size()) == seen_.wire.exchanges.size()) return may_hold_records_;

    const auto is_of_input = [&](const auto& entry) {
      return std::ranges::count(program_.reads, topic_in(entry.first.second)) > 0;
    };
    const auto is_held = [&](std::size_t index) { return may_be_held(seen_, baseline_->output[index]); };
    const std::vector<std::size_t> missing = difference_of(program_, seen_, *baseline_).lost;
    may_hold_records_ = missing.empty() || missing.size() > records_examined_max ||
                        !std::ranges::all_of(seen_.wire.positions, is_of_input) || std::ranges::any_of(missing, is_held);
    return may_hold_records_;
  }

  ProgramStatus program_status() {
    // A producer has no input. It has consumed all when it has ended, or at any time if it stays alive also without faults.
    const bool must_end = program_.reads.empty() && baseline_ != nullptr && baseline_->has_finished;
    const auto is_running = [this](const FailedSend& send) { return !seen_.starts[send.exchange->start].ended; };
    const bool forbids_surplus = is_baseline_ || program_.guarantee != checkers::Guarantee::at_least_once;
    return {.has_finished = has_finished(),
            .has_input_ended = seen_.input_ended.has_value(),
            .has_consumed_input = !must_end && progress_.has_consumed_input(),
            .has_all_output = has_all_output(),
            .forbids_surplus = forbids_surplus,
            .may_send_again = forbids_surplus && had_all_output_ && std::ranges::any_of(unacknowledged_sends(seen_), is_running),
            .may_hold_records = may_hold_records(),
            .silence = now() - last_activity(),
            .standstill = progress_.standstill(now())};
  }

  bool crashes_again_and_again() const {
    const Time since = seen_.output.empty() ? seen_.began : progress_.last_progress();
    const auto is_recent_crash = [&](const ProgramStart& start) { return start.has_crashed() && start.began >= since; };
    return std::ranges::count_if(seen_.starts, is_recent_crash) >= crashes_max * program_.count;
  }

  Completion await_completion() {
    while (!seen_.failure) {
      if (is_baseline_ && crashes_again_and_again()) return Completion::stalled;
      const ProgramStatus status = program_status();
      const Completion completion = completion_of(status, limits_);
      // An open transaction may still add to the output. The audit reads to the end in any case.
      const bool may_end = status.has_finished || status.standstill >= limits_.stall || is_output_read();
      if (completion != Completion::working && may_end) return completion;
      run_.world.run_for(completion_interval);
    }
    return Completion::done;
  }

  /// It is stopped after a while, if it confirms records again by then.
  Completion watch_lasting_producer() {
    const std::size_t confirmed_before = seen_.confirmed.size();
    run_.wait_until([this] { return seen_.failure || has_finished(); }, after(now(), endless_producer_time));
    if (baseline_ == nullptr) {
      const auto has_shown_enough = [this] {
        return seen_.failure || has_finished() || seen_.confirmed.size() >= endless_confirmations;
      };
      run_.wait_until(has_shown_enough, after(now(), limits_.send));
      seen_.is_endless = !has_finished() && is_still_writing(seen_, now());
      return Completion::done;
    }

    // If the producer has a fixed number of records, the harness waits until the timeouts of its sends have passed.
    const auto goes_on = [&] {
      if (seen_.failure || has_finished()) return true;
      if (baseline_->is_endless) return seen_.confirmed.size() > confirmed_before;
      return has_all_output() || now() - last_activity() >= limits_.send;
    };
    const bool has_gone_on = run_.wait_until(goes_on, after(now(), limits_.stall));
    return has_gone_on || !baseline_->is_endless ? Completion::done : Completion::stalled;
  }

  // Constant after construction.
  Run& run_;
  const Program& program_;
  const std::unique_ptr<KafkaDeployment> cluster_;
  const bool is_baseline_;
  Observation own_;
  Observation& seen_;
  const Observation* const baseline_;  // none in the first run without faults, or if that one has failed
  WaitLimits limits_;
  std::vector<client::ProducerRecord> input_;
  sim::NodeId feeder_ = sim::no_node;
  sim::NodeId reader_ = sim::no_node;
  // Volatile.
  ProgressMonitor progress_;
  InstanceContext context_;
  std::list<Instance> instances_;
  Time output_complete_at_{};
  Time leaders_unsure_until_{};  // the brokers may not have agreed on the leaders of the output until then
  Time healed_at_{};
  Time settled_at_{};
  std::size_t events_compared_ = 0;
  bool had_all_output_ = false;
  std::size_t exchanges_examined_ = 0;
  bool may_hold_records_ = true;
  bool has_consumed_input_ = false;
  Completion completion_ = Completion::working;
};

}  // namespace

std::unique_ptr<Deployment> deploy_program(Run& run, std::unique_ptr<KafkaDeployment> cluster, const BaselineRun* as_baseline) {
  return std::make_unique<ProgramDeployment>(run, std::move(cluster), as_baseline);
}

}  // namespace faultline::harness
