// The workload of the final reads. When all clients have ended, it writes to every partition, to
// prove that the healed cluster makes progress, and then reads all records. In a run of episodes
// that has failed, it also does so beside clients that are still busy.
#include <algorithm>
#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/clients/final_reader.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/topics/retained_topics.h"
#include "harness/systems/kafka/workloads/final_checks.h"
#include "harness/systems/kafka/workloads/retrying_admin.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/setup_load.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// The final reads of a run, with the checks that need its scenario or its view of the cluster.
class CheckingReader final : public FinalReader {
 public:
  CheckingReader(Env& env, RunState& state, const std::string& client, std::uint32_t number,
                 FinalReads& reads, bool is_last)
      : FinalReader(env, state, client, number,
                    state.observed_config("final-reader", state.own_timeout()), reads.last_error),
        state_(state),
        reads_(reads),
        is_last_(is_last),
        admin_(env, state.cluster_config("final-reader", state.own_timeout()), "final"),
        final_checks_(env, state) {}

  void run(const std::vector<TopicPartition>& partitions) {
    for (const TopicPartition& partition : partitions) {
      if (!repeat([&] { return write(partition); })) return;
      ++reads_.written;
    }

    for (const TopicPartition& partition : partitions) {
      if (!repeat([&] { return read(partition); })) return;
      ++reads_.read;
    }

    for (const auto& [topic, key] :
         is_last_ ? state_.settings.settled() : std::set<std::pair<std::string, std::string>>()) {
      const Time give_up = after(env_.clock.now(), state_.attempt_timeout());
      if (!repeat([&] { return check_setting(topic, key, give_up); })) return;
    }

    reads_.done = true;
  }

 private:
  // Returns false if the process ends before an attempt has succeeded.
  bool repeat(const std::function<bool()>& attempt) {
    for (earlier_time_ = reads_.own_time;;) {
      attempt_began_ = state_.now();
      if (attempt()) break;
      reads_.own_time = earlier_time_;
      if (!sleep_until(after(env_.clock.now(), between_attempts))) return false;
    }
    note_progress({});
    return true;
  }

  // `wait` is what the reader's own settings add to its next step.
  void note_progress(Duration wait) {
    reads_.own_time = earlier_time_ + (state_.now() - attempt_began_) + wait;
  }

  bool is_healed() const override { return true; }

  void on_end_known(const TopicPartition& partition) override {
    log_at_start_ = compacted_copy(partition);
    records_.clear();
    note_progress(fetch_wait());
  }

  void on_records(std::vector<client::ConsumerRecord> records) override {
    if (!records.empty()) note_progress(fetch_wait());
    std::ranges::move(records, std::back_inserter(records_));
  }

  client::ClientResult<> on_end_reached(const TopicPartition& partition) override {
    if (compacted_copy(partition) != log_at_start_)
      return Error(Errc::closed, "the compacted log was replaced during the read");
    TRY(note_log_start(partition));
    // The read of the surviving majority does not cover the records that producers add after it.
    if (is_last_) reads_.read_to_end.insert(partition);
    return {};
  }

  // These checks are skipped while other clients are active, because deletions and new records
  // then change the brokers' responses.
  client::ClientResult<> on_whole_read(const TopicPartition& partition) override {
    if (!is_last_) return {};
    note_progress(state_.attempt_timeout());
    const client::ClientResult<> asked = final_checks_.ask(partition, records_);
    return asked || is_unlisted(asked.error()) ? client::ClientResult<>() : asked;
  }

  // Identifies the log that is being read, because the rules of compaction hold for one copy of it.
  // Returns nothing for other topics.
  std::vector<ServedLog> compacted_copy(const TopicPartition& partition) const {
    if (!state_.topics[partition.topic].compacts) return {};
    return state_.view->served_logs(partition);
  }

  // RetentionMonitor hears each deletion of a simulated broker. Other brokers are asked for their
  // log start, and the history has to justify it.
  client::ClientResult<> note_log_start(const TopicPartition& partition) {
    if (state_.traits.reports_deletions) return {};
    const RetentionLimits limits = retention_limits(state_, partition.topic);
    if (!limits.age && !limits.bytes) return {};

    const auto starts = TRY(admin_.offsets({{partition, client::earliest_offset}},
                                           after(env_.clock.now(), state_.attempt_timeout())));
    const client::ClientResult<client::FoundOffset>& start = starts.at(partition);
    if (!start) return start.error();
    state_.note_log_start(partition, start->offset);
    return {};
  }

  // Checks that the topic has the setting that was confirmed last. A stale value is tolerated until
  // `give_up`. Returns false if the check must be retried.
  bool check_setting(const std::string& topic, const std::string& key, Time give_up) {
    const auto entries = admin_.describe_configs({client::ResourceType::topic, topic},
                                                 after(env_.clock.now(), state_.attempt_timeout()));
    if (!entries) return is_unlisted(entries.error()) || failed(entries.error());

    const auto entry = std::ranges::find(*entries, key, &client::ConfigEntry::name);
    const std::string value = entry == entries->end() ? "" : entry->value.value_or("");
    state_.run.count(rule_sets::settings);
    if (state_.settings.may_be(topic, key, value)) return true;
    if (env_.clock.now() < give_up) return false;
    state_.report(
        {{.anomaly = std::string(checkers::anomaly::wrong_setting),
          .sentence = checkers::say("{}: {} is '{}', which is not what was confirmed last", topic,
                                    key, value)}});
    return true;
  }

  // These members never change.
  RunState& state_;
  FinalReads& reads_;
  // False if other clients were active when it began, as for the reader of the surviving majority.
  const bool is_last_;
  // These members change, and exist only in memory.
  client::Admin admin_;
  FinalChecks final_checks_;
  Time attempt_began_{};
  Duration earlier_time_{};              // FinalReads::own_time before the current attempt.
  std::vector<ServedLog> log_at_start_;  // The copy of the log at the start of the current read.
  std::vector<client::ConsumerRecord> records_;  // Those of the current read.
};

bool may_begin_in_middle(const Scenario& scenario, const std::string& topic) {
  const auto may_seek = [&](const Consumer& one) {
    return (one.topics.empty() || std::ranges::count(one.topics, topic) > 0) &&
           (one.start != StartAt::earliest || one.seek_every > 0s ||
            follows_steps(scenario, one.name));
  };
  const auto begins_at_end = [&](const Members* group) {
    return std::ranges::count(topics_read_by(scenario, *group), topic) > 0 &&
           reset_of(scenario, *group) == StartAt::latest;
  };
  return std::ranges::any_of(spec_of(scenario).consumers, may_seek) ||
         std::ranges::any_of(groups_of(scenario), begins_at_end);
}

class FinalReadsWorkload final : public Workload {
 public:
  explicit FinalReadsWorkload(ScenarioClients& clients)
      : Workload(clients),
        node_(state_.run.add_node("final-reader", [this, number = clients.new_sender()](Env& env) {
          CheckingReader(env, state_, "final-reader", number, reads_, clients_.have_finished())
              .run(state_.partitions_of({}));
        })) {}

  std::optional<Time> finish(Time deadline) override {
    state_.run.events.add_phase(
        "phase.prove", std::string(clients_.have_finished() ? "the clients have finished"
                                                            : "some clients are still busy") +
                           ": each partition must take a write and be read to its end");
    has_begun_ = true;
    state_.world.restart(node_, Duration{});
    if (!await_final_reads(state_.run, reads_, deadline)) return std::nullopt;
    return deadline_after_reads(state_, reads_, deadline);
  }

  void complete_history(checkers::Guarantees& guarantees) override {
    if (reads_.done && clients_.have_finished()) return;
    excuse_unread_partitions(*guarantees.log);
    if (!state_.run.is_beyond_fault_model())
      guarantees.incomplete = std::string(reads_.done ? "clients were busy during the final reads"
                                                      : "the final reads did not finish") +
                              ", so it is unknown whether records are lost";
  }

  LivenessFailure missing_progress() const override {
    if (!has_begun_ || reads_.done || !clients_.have_finished()) return {};
    return {"final-reads", std::to_string(reads_.written) + " partitions had taken a write and " +
                               std::to_string(reads_.read) +
                               " were read to their end; the last error was: " +
                               (reads_.last_error.empty() ? "none" : reads_.last_error)};
  }

 private:
  // A record that no reader got, although one got a later record, is lost only if nobody may pass
  // over it. Without the partition's last final read that is unknown if a reader begins in the
  // middle, or if retention may have deleted the record unseen. But a record that the earlier read
  // of the surviving majority has missed is lost in any case.
  void excuse_unread_partitions(checkers::LogPromises& promises) const {
    for (const auto& [index, partition] : state_.run.result.history.topic_partitions) {
      if (reads_.read_to_end.contains(partition)) continue;
      const RetentionLimits limits = retention_limits(state_, partition.topic);
      if (may_begin_in_middle(state_.scenario, partition.topic) ||
          (!state_.traits.reports_deletions && (limits.age || limits.bytes)))
        promises.retention.push_back({.partition = index,
                                      .log_start = INT64_MAX,
                                      .deleted_below = INT64_MAX,
                                      .after_final_read = true});
    }
  }

  const sim::NodeId node_;
  FinalReads reads_;
  bool has_begun_ = false;
};

}  // namespace

std::unique_ptr<Workload> make_final_reads_workload(ScenarioClients& clients) {
  return std::make_unique<FinalReadsWorkload>(clients);
}

void run_final_reads(Env& env, RunState& state, const std::string& client, std::uint32_t number,
                     const std::vector<TopicPartition>& partitions, FinalReads& reads) {
  CheckingReader(env, state, client, number, reads, state.stopping).run(partitions);
}

bool await_final_reads(Run& run, const FinalReads& reads, Time deadline) {
  run.wait_until([&] { return reads.done || run.world.now() >= after(deadline, reads.own_time); },
                 no_deadline);
  return reads.done;
}

Time deadline_after_reads(const RunState& state, const FinalReads& reads, Time deadline) {
  const Duration left = std::max(after(deadline, reads.own_time) - state.now(), Duration{});
  return std::max(deadline, after(state.now(), std::min(left, state.attempt_timeout())));
}

}  // namespace faultline::harness
