#include "harness/systems/kafka/workloads/setup_load.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "broker/client/admin/admin.h"
#include "harness/programs/program_node.h"
#include "harness/run/run.h"
#include "harness/systems/kafka/clients/final_reader.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/topics/retained_topics.h"
#include "harness/systems/kafka/workloads/final_checks.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

constexpr Duration between_attempts = 50ms;

// The final reads of a run, with the checks that need its scenario or its view of the cluster.
class CheckingReader final : public FinalReader {
 public:
  CheckingReader(Env& env, RunState& state, const std::string& client, std::uint32_t number,
                 FinalReads& reads)
      : FinalReader(env, state, client, number,
                    state.observed_config("final-reader", state.own_timeout()), reads.last_error),
        state_(state),
        reads_(reads),
        is_last_(state.stopping),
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
    if (is_last_) state_.read_to_end.insert(partition);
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
    std::int64_t& deleted_below = state_.deleted_below[partition];
    deleted_below = std::max(deleted_below, start->offset);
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
  // False for the reader of the surviving majority, also if it is still busy when the clients stop.
  const bool is_last_;
  // These members change, and exist only in memory.
  client::Admin admin_;
  FinalChecks final_checks_;
  Time attempt_began_{};
  Duration earlier_time_{};              // FinalReads::own_time before the current attempt.
  std::vector<ServedLog> log_at_start_;  // The copy of the log at the start of the current read.
  std::vector<client::ConsumerRecord> records_;  // Those of the current read.
};

client::NewTopic new_topic(const Scenario& scenario, const Topic& topic) {
  client::NewTopic wanted{
      .name = topic.name,
      .partitions = static_cast<std::int32_t>(topic.partitions.high - (topic.grows_at ? 1 : 0)),
      .replication_factor = static_cast<std::int16_t>(replication_of(scenario, topic)),
      .configs = {}};
  for (const auto& [key, value] : topic.config) wanted.configs[key] = value.text;
  return wanted;
}

struct AdminRequest {
  std::string node;  // The node that makes the request.
  std::string what;  // "create orders"
  // This error means that an earlier attempt succeeded, but its response was lost.
  protocol::ErrorCode fulfilled_already;
  std::optional<protocol::ErrorCode> transient_error{};  // An error that may be temporary.
};

// Retries a request until it succeeds or turns out to have succeeded earlier. Returns false if the
// process ends or the request fails permanently. A permanent failure is an unexpected error.
template <class Ask>
bool retry_until_done(Env& env, RunState& state, const AdminRequest& wish, Ask ask) {
  while (true) {
    const client::ClientResult<> response = ask(after(env.clock.now(), state.attempt_timeout()));
    if (response || response.error().code == wish.fulfilled_already) return true;
    state.check_error(wish.node, response.error());
    if (!response.error().retriable() && response.error().code != wish.transient_error) {
      // Before any fault, a limit of the brokers has refused what the scenario asks for.
      if (!state.run.has_begun() && !has_applications(state.scenario) &&
          response.error().code != protocol::ErrorCode::unknown_server_error) {
        state.set_up_refusal =
            "the cluster refuses to " + wish.what + ": " + to_string(response.error());
      } else {
        state.unexpected_error_at(wish.node, response.error(), "cannot " + wish.what + ": ");
      }
      return false;
    }
    if (!sleep_until(after(env.clock.now(), between_attempts))) return false;
  }
}

bool set_up_share_group(Env& env, RunState& state, client::Admin& admin, const ShareGroup& group) {
  const AdminRequest wish{"setup", "set up " + group.name,
                          protocol::ErrorCode::topic_already_exists};
  if (group.dead_letters) {
    client::NewTopic wanted =
        new_topic(state.scenario, {.name = dead_letter_topic(group), .config = {}});
    wanted.configs = {{"errors.deadletterqueue.group.enable", "true"},
                      {"retention.ms", "-1"},
                      {"retention.bytes", "-1"}};
    state.topics.note_made(wanted.name, wanted.configs);
    if (!retry_until_done(env, state, wish,
                          [&](Time deadline) { return admin.create_topic(wanted, deadline); }))
      return false;
  }
  return retry_until_done(env, state, wish,
                          [&](Time) { return configure_share_group(env, state, group); });
}

void grow_topic(Env& env, RunState& state, client::Admin& admin, const Topic& topic) {
  const auto is_due = [&] {
    return state.run.began() != Time{} && state.now() >= after(state.run.began(), *topic.grows_at);
  };
  while (!state.stopping && !is_due()) {
    if (!sleep_until(after(env.clock.now(), between_attempts))) return;
  }

  const auto total = static_cast<std::int32_t>(topic.partitions.high);
  note_added_partition(state, {topic.name, total - 1});
  const AdminRequest wish{"setup", "add a partition to " + topic.name,
                          protocol::ErrorCode::invalid_partitions,
                          protocol::ErrorCode::invalid_replication_factor};
  retry_until_done(env, state, wish, [&](Time deadline) {
    return admin.create_partitions(topic.name, total, deadline);
  });
}

// A sole broker may advertise anything that leads to it.
void note_ids(RunState& state, const client::Metadata& told) {
  const NodeNames brokers = broker_names(state.scenario);
  for (const auto& [id, endpoint] : told.brokers) {
    for (std::size_t i = 0; i < brokers.size(); ++i) {
      if (endpoint.host == brokers[i] || endpoint.host == address_text(i) ||
          (brokers.size() == 1 && told.brokers.size() == 1))
        state.stated_ids[brokers[i]] = id;
    }
  }
}

// A program may accept connections before all brokers have registered, and a topic would then get
// too few replicas. Brokers that never list each other would look like one that forgets things.
// Registering is a part of the start, so it may take as long as that.
bool await_brokers(Env& env, RunState& state, client::Cluster& cluster) {
  const std::int64_t wanted = state.spec.cluster.brokers.high;
  std::optional<std::int64_t> listed;
  const Time deadline = after(env.clock.now(), *state.traits.registration_time);
  do {
    const auto told = cluster.describe(std::vector<std::string>(), deadline);
    if (!told) continue;
    note_ids(state, *told);
    listed = std::ssize(told->brokers);
    if (listed >= wanted) return true;
  } while (env.clock.now() < deadline && sleep_until(after(env.clock.now(), between_attempts)));

  if (!listed) return true;  // The creation of a topic reports why there is no response.
  state.set_up_refusal = "Metadata lists " + std::to_string(*listed) + " of the " +
                         std::to_string(wanted) + " brokers, so they have not formed one cluster";
  return false;
}

}  // namespace

void run_setup(Env& env, RunState& state, SetUpProgress& progress) {
  // No fault hits this node, so its clock is right.
  state.wall_at_zero = env.clock.wall_now() - state.now().time_since_epoch();

  client::Admin admin(env, state.cluster_config("setup", state.own_timeout()));
  if (state.traits.registration_time && !await_brokers(env, state, admin.cluster())) return;
  for (const Topic& topic : state.spec.topics) {
    const client::NewTopic wanted = new_topic(state.scenario, topic);
    const AdminRequest wish{"setup", "create " + topic.name,
                            protocol::ErrorCode::topic_already_exists};
    if (!retry_until_done(env, state, wish,
                          [&](Time deadline) { return admin.create_topic(wanted, deadline); }))
      return;
    progress.stepped_at = state.now();
    for (const auto& [key, value] : wanted.configs) {
      const std::size_t setting = state.settings.begun(topic.name, key, value, env.clock.now());
      state.settings.ended(setting, SettingChanges::Outcome::confirmed, env.clock.now());
    }
  }
  for (const ShareGroup& group : state.spec.share_groups) {
    if (!set_up_share_group(env, state, admin, group)) return;
    progress.stepped_at = state.now();
  }
  progress.done = true;

  TaskGroup growing(env.tasks);
  for (const Topic& topic : state.spec.topics) {
    if (topic.grows_at) growing.spawn("setup.grow", [&] { grow_topic(env, state, admin, topic); });
  }
  growing.join();
}

void remake_topic(Env& env, RunState& state, client::Admin& admin, const std::string& node,
                  const std::string& name, const Uuid& id) {
  const AdminRequest gone{node, "delete " + name, protocol::ErrorCode::unknown_topic_id};
  if (!retry_until_done(env, state, gone,
                        [&](Time deadline) { return admin.delete_topic(id, deadline); }))
    return;

  const auto topic = std::ranges::find(state.spec.topics, name, &Topic::name);
  const client::NewTopic wanted = new_topic(state.scenario, *topic);
  // While all brokers are fenced, a new partition cannot get a leader.
  const AdminRequest there{node, "create " + name, protocol::ErrorCode::topic_already_exists,
                           protocol::ErrorCode::invalid_replication_factor};
  if (!retry_until_done(env, state, there,
                        [&](Time deadline) { return admin.create_topic(wanted, deadline); }))
    return;

  for (;;) {
    const std::optional<Uuid> sole = state.view->sole_topic(name);
    if (sole && *sole != id) return state.remade.stands(name, *sole);
    if (!sleep_until(after(env.clock.now(), between_attempts))) return;
  }
}

void run_final_reads(Env& env, RunState& state, const std::string& client, std::uint32_t number,
                     const std::vector<TopicPartition>& partitions, FinalReads& reads) {
  CheckingReader(env, state, client, number, reads).run(partitions);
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

void run_metadata_changes(Env& env, RunState& state, std::int16_t replication, bool& done) {
  client::Admin admin(env, state.cluster_config("core-admin", state.own_timeout()));
  const client::NewTopic topic{
      .name = "core-proof", .partitions = 1, .replication_factor = replication, .configs = {}};
  // Brokers that are slow to find a new controller are briefly fenced, and a new partition may get
  // no leader during that time.
  const AdminRequest there{"core-admin", "create " + topic.name,
                           protocol::ErrorCode::topic_already_exists,
                           protocol::ErrorCode::invalid_replication_factor};
  if (!retry_until_done(env, state, there,
                        [&](Time deadline) { return admin.create_topic(topic, deadline); }))
    return;

  const AdminRequest gone{"core-admin", "delete " + topic.name,
                          protocol::ErrorCode::unknown_topic_or_partition};
  done = retry_until_done(env, state, gone,
                          [&](Time deadline) { return admin.delete_topic(topic.name, deadline); });
}

}  // namespace faultline::harness
