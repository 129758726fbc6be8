// A program and its cluster in one run: the phases, and the question when the program has done all that it will do.
#include <algorithm>
#include <list>
#include <set>

#include "harness/systems/kafka/programs/diagnosis.h"
#include "harness/systems/kafka/programs/input.h"
#include "harness/systems/kafka/programs/instance.h"
#include "harness/systems/kafka/programs/oracle.h"
#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/programs/topic_clients.h"

namespace faultline::harness {
namespace {

// How long a program that has read its input must have written nothing, before its output is taken as complete.
constexpr Duration quiet_if_all_is_there = 2s;
constexpr Duration quiet_if_in_doubt = 20s;
constexpr Duration quiet_of_oracle = 35s;     // Kafka Streams writes its results every 30 s
constexpr Duration quiet_before_retry = 70s;  // it may wait for a timeout, or back off
constexpr Duration quiet_in_real_time = 5s;

// A program gets at least so long to catch up, besides two sessions: a transaction of a dead producer stays open for a minute.
constexpr Duration catching_up_time = 150s;
constexpr Duration longest_transaction = 61min;  // beyond transaction.max.timeout.ms
// A producer that never ends is watched for so long after the faults.
constexpr Duration endless_producer_time = 20s;

class ProgramDeployment final : public KafkaDeployment {
 public:
  ProgramDeployment(Run& run, std::unique_ptr<KafkaDeployment> cluster, Observation* unjudged)
      : run_(run),
        program_(*program_of(run.scenario)),
        cluster_(std::move(cluster)),
        own_(*Identity::of(program_)),
        seen_(unjudged != nullptr ? *unjudged : own_) {
    broker_on = cluster_->broker_on;
    if (unjudged == nullptr) {
      const Result<Observation>& oracle = oracle_of(run.scenario);
      if (oracle) oracle_ = &*oracle;
      if (!oracle) seen_.failure = oracle.error();
    }
    Result<std::vector<client::ProducerRecord>> input = input_of(run.scenario, program_);
    if (!input) seen_.failure = input.error();
    if (input) input_ = *std::move(input);
    for (const std::string& name : run.topology.clients) instances_.emplace_back(run, program_, name, seen_);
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
    if (program_.input_time == Duration{})
      run_.wait_until([this] { return seen_.input_ended || seen_.failure; }, after(now(), catching_up_time));
    if (reads_topics()) run_.world.restart(reader_, Duration{});
    return !seen_.failure;
  }

  void start_workload() override { seen_.began = now(); }

  void settle() override {
    healed_at_ = now();
    // A producer that never ends is stopped after a while. Without confirmations it owes all of the oracle, and gets the full
    // time.
    const bool is_endless =
        program_.reads.empty() && !program_.confirms.empty() && (oracle_ == nullptr || !oracle_->has_finished);
    const Duration bound = std::max(run_.scenario.liveness_bound, catching_up_time + 2 * session_timeout());
    run_.wait_until([this] { return seen_.failure || !delays_response(); }, no_deadline);
    const std::size_t confirmed_before = seen_.confirmed.size();
    const bool is_in_time =
        run_.wait_until([this] { return seen_.failure || is_done(); }, after(now(), is_endless ? endless_producer_time : bound));
    if (is_endless && oracle_ != nullptr) {
      const auto goes_on = [&] {
        return seen_.confirmed.size() > confirmed_before || seen_.confirmed.size() >= oracle_->confirmed.size();
      };
      is_stuck_ = !run_.wait_until([&] { return seen_.failure || has_finished() || goes_on(); }, after(now(), bound));
    }
    if (oracle_ == nullptr && !is_in_time && !is_endless && !seen_.output.empty() && now() - last_activity() < quiet_of_oracle) {
      seen_.failure = Error(
          Errc::timed_out,
          program_.reads.empty()
              ? "without any fault, the program does not stop writing. Let it end, or say with --confirms which records it owes"
              : "without any fault, the program is still writing after minutes. Use fewer --records, or select its results with "
                "--id");
    }
    settled_at_ = now();
    seen_.has_finished = has_finished();
    seen_.has_committed_input = has_committed_input();
    // A program that does the same work again and again has fetched all its input, and never commits it.
    const bool repeats_work = !is_in_time && oracle_ != nullptr && oracle_->has_committed_input && !has_committed_input();
    has_caught_up_ = is_endless ? !is_stuck_ : has_caught_up() && !repeats_work;
  }

  // What the program has confirmed by now must reach the reader, whatever it would have gone on to write.
  void audit() override {
    run_.events.add_phase(audit_phase, "the program is removed, and its output is read to the end");
    const bool was_complete = is_output_complete();
    for (Instance& instance : instances_) instance.remove();
    if (seen_.failure || (was_complete && (has_finished() || !program_.reads.empty())) || !reads_topics()) return;
    if (!run_.wait_until([this] { return output_complete_at_ > settled_at_ + 1s; }, after(now(), longest_transaction)))
      seen_.failure = Error(Errc::timed_out, "the output could not be read to its end");
  }

  void check() override {
    cluster_->report_surprises();
    if (seen_.failure) return run_.report({.anomaly = std::string(program_rules::not_run), .sentence = seen_.failure->detail});
    if (oracle_ != nullptr) judge_program(run_, {program_, seen_, *oracle_, has_caught_up_, healed_at_, settled_at_});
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
  void on_tick() override { cluster_->on_tick(); }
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
  Time now() const { return run_.world.now(); }
  bool reads_topics() const { return !partitions_in(run_.scenario, program_.writes).empty(); }
  Duration session_timeout() const { return (oracle_ != nullptr ? *oracle_ : seen_).wire.session_timeout; }

  Instance* instance_on(const std::string& node) {
    const auto found = std::ranges::find(instances_, node, &Instance::name);
    return found == instances_.end() ? nullptr : &*found;
  }

  bool has_finished() const { return std::ranges::all_of(instances_, &Instance::has_finished); }
  bool delays_response() const { return std::ranges::any_of(instances_, &Instance::delays_response); }
  bool is_output_complete() const { return !reads_topics() || output_complete_at_ > std::max(now() - 1500ms, last_activity()); }

  // Of the partitions of the input that the program reads when nothing goes wrong.
  std::map<std::string, std::int64_t> input_ends() const {
    std::set<std::string> fetched;
    for (const auto& [reader, position] : (oracle_ != nullptr ? *oracle_ : seen_).wire.positions) fetched.insert(reader.second);
    std::map<std::string, std::int64_t> ends;
    for (const FedRecord& record : seen_.input) {
      if (fetched.contains(record.partition)) ends[record.partition] = record.offset + 1;
    }
    return ends;
  }

  bool is_committed(const std::string& partition, std::int64_t end) const {
    const auto committed = seen_.wire.committed.find(partition);
    return committed != seen_.wire.committed.end() && committed->second >= end;
  }

  bool has_committed_input() const {
    return std::ranges::all_of(input_ends(), [&](const auto& end) { return is_committed(end.first, end.second); });
  }

  bool has_caught_up() const {
    if (has_finished()) return true;
    // A producer that stays alive has caught up when it has nothing more to write.
    if (program_.reads.empty()) return program_.confirms.empty() && (oracle_ == nullptr || !oracle_->has_finished);
    if (!seen_.input_ended) return false;
    return std::ranges::all_of(input_ends(), [&](const auto& end) {
      const auto waits_at_end = [&](const auto& position) {
        return !seen_.starts[position.first.first].ended && position.first.second == end.first && position.second >= end.second;
      };
      return is_committed(end.first, end.second) || std::ranges::any_of(seen_.wire.positions, waits_at_end);
    });
  }

  // When the program last started, got input, or wrote. After a long rebalance it gets all its input at once, and has yet to
  // write.
  Time last_activity() const {
    Time last = std::max({healed_at_, seen_.last_output, seen_.input_ended.value_or(Time{})});
    if (!seen_.starts.empty()) last = std::max(last, seen_.starts.back().began);
    for (const Exchange& exchange : seen_.wire.exchanges) {
      if (exchange.api == protocol::ApiKey::produce || exchange.api == protocol::ApiKey::fetch)
        last = std::max(last, exchange.answered.value_or(exchange.sent));
    }
    return last;
  }

  bool is_done() {
    if (now() < next_check_) return false;
    next_check_ = now() + 250ms;
    if (!is_output_complete() || delays_response()) return false;
    if (has_finished()) return true;
    const Duration quiet = now() - last_activity();
    if (oracle_ == nullptr) return (has_caught_up() || seen_.output.empty()) && is_oracle_done(quiet);
    if (!has_caught_up()) return false;
    // The oracle shows how long the program takes for its last record.
    const Duration lag = 2 * std::max(oracle_->last_output - oracle_->input_ended.value_or(Time{}), Duration{});
    const bool may_repeat_work = oracle_->has_committed_input && !has_committed_input();
    if (quiet < lag + (may_repeat_work ? quiet_if_in_doubt + session_timeout() : quiet_if_all_is_there)) return false;
    if (program_.real_time) return quiet >= lag + quiet_in_real_time;
    if (quiet >= lag + quiet_before_retry) return true;
    const checkers::OutputDifference difference = difference_of(program_, seen_, *oracle_);
    const bool is_complete = difference.lost.empty() && difference.wrong_last.empty();
    if (is_complete && program_.guarantee == checkers::Guarantee::at_least_once) return true;
    if (may_send_again()) return false;
    return is_complete || (oracle_->has_committed_input && !may_repeat_work && quiet >= lag + quiet_if_in_doubt);
  }

  // Whether a process that still runs has had a send without an acknowledgement.
  bool may_send_again() const {
    return std::ranges::any_of(seen_.wire.exchanges, [&](const Exchange& exchange) {
      return exchange.api == protocol::ApiKey::produce && !exchange.is_acknowledged() && !seen_.starts[exchange.start].ended;
    });
  }

  bool is_oracle_done(Duration quiet) const {
    constexpr std::size_t failed_starts_max = 3;
    if (seen_.output.empty() && seen_.starts.size() > failed_starts_max * instances_.size()) return true;
    return seen_.input_ended && quiet >= (program_.real_time && !seen_.output.empty() ? quiet_in_real_time : quiet_of_oracle);
  }

  // Constant after construction.
  Run& run_;
  const Program& program_;
  const std::unique_ptr<KafkaDeployment> cluster_;
  const Observation* oracle_ = nullptr;  // none in the oracle's own runs
  std::vector<client::ProducerRecord> input_;
  sim::NodeId feeder_ = sim::no_node;
  sim::NodeId reader_ = sim::no_node;
  // Volatile.
  Observation own_;
  Observation& seen_;
  std::list<Instance> instances_;
  Time output_complete_at_{};
  Time healed_at_{};
  Time settled_at_{};
  Time next_check_{};
  bool has_caught_up_ = false;
  bool is_stuck_ = false;  // an endless producer confirms nothing any more
};

}  // namespace

std::unique_ptr<Deployment> deploy_program(Run& run, std::unique_ptr<KafkaDeployment> cluster, Observation* unjudged) {
  return std::make_unique<ProgramDeployment>(run, std::move(cluster), unjudged);
}

}  // namespace faultline::harness
