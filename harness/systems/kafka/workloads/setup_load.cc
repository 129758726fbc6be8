#include "harness/systems/kafka/workloads/setup_load.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "broker/client/admin/admin.h"
#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "harness/programs/program_node.h"
#include "harness/run/run.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/topics/retained_topics.h"
#include "harness/systems/kafka/workloads/final_checks.h"
#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using checkers::LogRecord;
using checkers::OperationId;

constexpr Duration between_attempts = 50ms;
// A poll that finds only transaction markers waits this long and returns nothing.
constexpr Duration final_poll_wait = 200ms;
constexpr std::size_t monitor_bytes = 16;

class FinalReader {
 public:
  FinalReader(Env& env, RunState& state, const std::string& client, std::uint32_t number,
              std::vector<TopicPartition> partitions, FinalReads& reads)
      : env_(env),
        state_(state),
        number_(number),
        partitions_(std::move(partitions)),
        reads_(reads),
        process_(state.new_process(client)),
        admin_(env, state.cluster_config("final-reader", state.own_timeout()), "final"),
        consumer_(env, consumer_config(state), "final"),
        producer_(env, producer_config(state), "final"),
        final_checks_(env, state) {
    if (state.view->lists(protocol::ApiKey::init_producer_id))
      state.idempotent_processes.push_back(process_);
    state.name_sender(number, client);
  }

  void run() {
    for (const TopicPartition& partition : partitions_) {
      while (!write(partition)) {
        if (!sleep_until(after(env_.clock.now(), between_attempts))) return;
      }
      ++reads_.written;
    }

    for (const TopicPartition& partition : partitions_) {
      while (!read(partition)) {
        if (!sleep_until(after(env_.clock.now(), between_attempts))) return;
      }
      ++reads_.read;
    }

    for (const auto& [topic, key] : state_.stopping
                                        ? state_.settings.settled()
                                        : std::set<std::pair<std::string, std::string>>()) {
      const Time give_up = after(env_.clock.now(), state_.attempt_timeout());
      while (!check_setting(topic, key, give_up)) {
        if (!sleep_until(after(env_.clock.now(), between_attempts))) return;
      }
    }

    reads_.done = true;
  }

 private:
  static client::ConsumerConfig consumer_config(const RunState& state) {
    client::ConsumerConfig config;
    config.cluster = state.cluster_config("final-reader", state.own_timeout());
    config.offset_reset = client::OffsetReset::none;
    if (!transactional_ids(state.scenario).empty())
      config.isolation = client::Isolation::read_committed;
    return config;
  }
  static client::ProducerConfig producer_config(const RunState& state) {
    client::ProducerConfig config;
    config.cluster = state.cluster_config("final-reader", state.own_timeout());
    config.delivery_timeout = state.attempt_timeout();
    config.block_max = state.attempt_timeout();
    if (!state.view->lists(protocol::ApiKey::init_producer_id)) config.idempotence = false;
    return config;
  }

  // Records the error and returns false, so that callers can write `return failed(error)`.
  bool failed(const client::ClientError& error) {
    state_.check_error("final-reader", error);
    reads_.last_error = to_string(error);
    return false;
  }

  bool write(const TopicPartition& partition) {
    const std::int64_t value = record_number(number_, sent_++);
    const std::vector<LogRecord> records{
        {state_.history_partition(partition), checkers::no_offset, value}};
    // In a compacted topic, the record gets a unique key.
    std::vector<checkers::RecordAttributes> attributes;
    if (compacts(state_.scenario, partition.topic)) attributes.push_back({.key = -1 - value});
    const OperationId operation =
        state_.recorder.invoke_send(process_, state_.now(), records, attributes);

    client::ProducerRecord record{.topic = partition.topic,
                                  .partition = partition.partition,
                                  .key = {},
                                  .value = make_payload(value, monitor_bytes),
                                  .headers = {},
                                  .timestamp_ms = {}};
    if (!attributes.empty()) record.key = Slice::copy_of("final-" + std::to_string(value));
    label(record, env_.clock.wall_now());
    note_size(state_, value, record, /*is_compressed=*/false);

    const client::ClientResult<client::Acknowledgement> sent =
        producer_.send_and_wait(std::move(record));
    state_.complete_send(operation, sent);
    if (!sent) return failed(sent.error());

    written_[partition] = sent->offset;
    state_.acknowledged[partition][sent->offset] = value;
    return true;
  }

  // Returns the partition's end offset. A deposed leader may report a stale end, so the lookup is
  // retried until the end is past this client's own record. If that never happens, the record is
  // lost, and the lower end is returned so that the checkers see the loss.
  client::ClientResult<std::int64_t> end_of(const TopicPartition& partition) {
    const Time give_up = after(env_.clock.now(), state_.attempt_timeout());
    for (;;) {
      const auto ends = TRY(
          consumer_.end_offsets({partition}, after(env_.clock.now(), state_.attempt_timeout())));
      const std::int64_t end = ends.at(partition);
      if (end > written_.at(partition)) return end;
      if (has_transactions(state_.scenario, partition.topic)) return held_back_at(partition, end);
      if (env_.clock.now() >= give_up) return end;
      TRY(sleep_until(after(env_.clock.now(), between_attempts)));
    }
  }

  // Handles a last stable offset that an open transaction holds back. This is acceptable while only
  // a majority is healthy, because the coordinator may be frozen. After the faults have ended, it
  // is an error.
  client::ClientResult<std::int64_t> held_back_at(const TopicPartition& partition,
                                                  std::int64_t last_stable) const {
    if (!state_.stopping) return last_stable;
    return Error(Errc::timed_out, "an open transaction holds " + to_string(partition) +
                                      " at offset " + std::to_string(last_stable));
  }

  // Identifies the log that is being read, because the rules of compaction hold for one copy of it.
  // Returns nothing for other topics.
  std::vector<ServedLog> compacted_copy(const TopicPartition& partition) const {
    if (!compacts(state_.scenario, partition.topic)) return {};
    return state_.view->served_logs(partition);
  }

  // RetentionMonitor hears each deletion of a simulated broker. Other brokers are asked for their
  // log start, and the history has to justify it.
  client::ClientResult<> note_log_start(const TopicPartition& partition) {
    if (state_.sees_inside) return {};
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

  // Reads the whole partition as a single poll in the history. The end offset is determined during
  // that poll.
  bool read(const TopicPartition& partition) {
    const checkers::PartitionIndex id = state_.history_partition(partition);
    const OperationId operation = state_.invoke_final_read(process_, partition);
    if (has_transactions(state_.scenario, partition.topic))
      state_.recorder.set_read_committed(operation);
    const auto give_up = [&](const client::ClientError& error) {
      state_.fail_poll(operation, to_string(error));
      return failed(error);
    };

    const client::ClientResult<std::int64_t> end = end_of(partition);
    if (!end) return give_up(end.error());

    const std::vector<ServedLog> log_at_start = compacted_copy(partition);
    consumer_.assign({partition});
    consumer_.seek(partition, client::Position::earliest());
    PolledRecords given;
    std::vector<client::ConsumerRecord> records;
    bool stepped_over = false;
    Time progress_by = after(env_.clock.now(), state_.attempt_timeout());
    while (consumer_.position(partition).value_or(-1) < *end) {
      client::ClientResult<client::Polled> polled = consumer_.poll(final_poll_wait);
      if (!polled) return give_up(polled.error());

      const bool is_from_old_topic =
          std::ranges::any_of(polled->records, [&](const client::ConsumerRecord& record) {
            return !state_.remade.is_newest(partition.topic, record.topic_id);
          });
      if (is_from_old_topic)
        return give_up(Error(Errc::not_found, "a broker still has an older topic of that name"));

      given = state_.polled(polled->records, std::move(given));
      std::ranges::copy(polled->records, std::back_inserter(records));
      if (!polled->records.empty()) progress_by = after(env_.clock.now(), state_.attempt_timeout());

      for (const client::PartitionError& error : polled->errors) {
        const bool is_lost = error.error.code == protocol::ErrorCode::corrupt_message &&
                             !state_.spec.spare_last_copy;
        if (error.position < 0 || !is_lost) return give_up(error.error);
        reads_.last_error = to_string(error.error);
        consumer_.seek(partition, client::Position::offset(error.position + 1));
        stepped_over = true;
      }
      if (env_.clock.now() >= progress_by) {
        return give_up(polled->retrying
                           ? *polled->retrying
                           : client::ClientError(Error(Errc::timed_out, "no record came")));
      }
    }

    if (compacted_copy(partition) != log_at_start)
      return give_up(Error(Errc::closed, "the compacted log was replaced during the read"));

    if (const client::ClientResult<> noted = note_log_start(partition); !noted)
      return give_up(noted.error());
    state_.complete_poll(operation, given);
    if (!stepped_over) state_.recorder.set_exact_end(operation, id, *end);
    // Skip these checks while other clients are active, because deletions and new records then
    // change the brokers' responses.
    if (stepped_over || !state_.stopping) return true;
    const client::ClientResult<> asked = final_checks_.ask(partition, records);
    return asked || is_unlisted(asked.error()) || failed(asked.error());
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
  Env& env_;
  RunState& state_;
  const std::uint32_t number_;
  const std::vector<TopicPartition> partitions_;
  FinalReads& reads_;
  const std::int32_t process_;
  // These members change, and exist only in memory.
  client::Admin admin_;
  client::Consumer consumer_;
  client::Producer producer_;
  FinalChecks final_checks_;
  std::uint32_t sent_ = 0;
  // The offset of the record that this client wrote to each partition.
  std::map<TopicPartition, std::int64_t> written_;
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
    state.made_topics[wanted.name] = wanted.configs;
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
bool await_brokers(Env& env, RunState& state, client::Cluster& cluster) {
  const std::int64_t wanted = state.spec.cluster.brokers.high;
  std::optional<std::int64_t> listed;
  const Time deadline = after(env.clock.now(), state.scenario.liveness_bound / 2);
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

void run_setup(Env& env, RunState& state, bool& done) {
  client::Admin admin(env, state.cluster_config("setup", state.own_timeout()));
  if (has_program_brokers(state.scenario) && !await_brokers(env, state, admin.cluster())) return;
  for (const Topic& topic : state.spec.topics) {
    const client::NewTopic wanted = new_topic(state.scenario, topic);
    const AdminRequest wish{"setup", "create " + topic.name,
                            protocol::ErrorCode::topic_already_exists};
    if (!retry_until_done(env, state, wish,
                          [&](Time deadline) { return admin.create_topic(wanted, deadline); }))
      return;
    for (const auto& [key, value] : wanted.configs) {
      const std::size_t setting = state.settings.begun(topic.name, key, value, env.clock.now());
      state.settings.ended(setting, SettingChanges::Outcome::confirmed, env.clock.now());
    }
  }
  for (const ShareGroup& group : state.spec.share_groups) {
    if (!set_up_share_group(env, state, admin, group)) return;
  }
  done = true;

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
                     std::vector<TopicPartition> partitions, FinalReads& reads) {
  FinalReader(env, state, client, number, std::move(partitions), reads).run();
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
