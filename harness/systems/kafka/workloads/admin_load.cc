#include "harness/systems/kafka/workloads/admin_load.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "base/sort.h"
#include "broker/client/admin/admin.h"
#include "broker/protocol/messages/api_versions.h"
#include "broker/protocol/messages/elect_leaders.h"
#include "harness/run/client_pause.h"
#include "harness/systems/kafka/odd/odd_client.h"
#include "harness/systems/kafka/scripts/files.h"
#include "harness/systems/kafka/scripts/player.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/workloads/access_load.h"
#include "harness/systems/kafka/workloads/conformance.h"
#include "harness/systems/kafka/workloads/setup_load.h"
#include "harness/systems/kafka/workloads/topic_admin.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// There are few topic names, so that both creations and deletions often find an existing topic.
constexpr std::uint64_t scratch_topics = 3;
constexpr std::int64_t max_partitions = 4;

// These segment sizes are small enough that some segments are sealed during a run.
constexpr std::int64_t segment_bytes_min = 4 << 10;
constexpr std::int64_t segment_bytes_max = 200 << 10;

// This maximum equals the usual replication factor.
constexpr std::int64_t min_insync_max = 3;

class AdminLoad {
 public:
  AdminLoad(Env& env, RunState& state, const Admin& spec, AdminLife& life, AdminLedger& ledger)
      : env_(env),
        state_(state),
        spec_(spec),
        life_(life),
        ledger_(ledger),
        node_(life.node),
        pauses_(state.client_source(node_).child(std::to_string(life.starts)).stream("pause")),
        actions_(state.client_source(node_).child(std::to_string(life.starts)).stream("action")),
        topics_(env, state, node_),
        admin_(topics_.admin),
        access_(env, state, node_, topics_.admin_once, actions_) {
    ++life.starts;
  }

  void run() {
    // Finish the topic recreations that an earlier start of this client began.
    for (const auto& [topic, id] : state_.remade.unfinished(node_))
      remake_topic(env_, state_, admin_, node_, topic, id);
    undo_script();
    if (const Outcome restored =
            odd::restore_rights(env_, state_, node_, admin_, ledger_.odd_requests);
        !restored)
      count(AdminAction::odd_requests, restored);
    if (life_.has_finished) return;
    if (spec_.once) return act_once();
    while (!state_.stopping) {
      const Duration wait =
          within_run(state_.run, pauses_.between(spec_.every.low, spec_.every.high));
      if (!sleep_until(after(env_.clock.now(), wait)) || state_.stopping) return;
      const AdminAction action = actions_.pick(std::span<const AdminAction>(spec_.actions));
      const Time began = state_.now();
      count(action, act(action));
      // An action that has nothing to do takes no time, so without a pause the clock would stop.
      const bool is_spinning = spec_.every.high == 0s && state_.now() == began;
      if (is_spinning && !sleep_until(after(env_.clock.now(), 1ms))) return;
    }
  }

 private:
  using Outcome = client::ClientResult<>;

  void count(AdminAction action, const Outcome& outcome) {
    AdminLedger::Tally& tally = ledger_.tallies[{spec_.name, action}];
    tally.done += outcome ? 1 : 0;
    if (outcome) return;
    state_.check_error(node_, outcome.error());
    tally.last_error = to_string(outcome.error());
  }

  void act_once() {
    std::vector<std::function<void()>> steps;
    for (const AdminAction action : spec_.actions) {
      if (action != AdminAction::play_script) {
        steps.emplace_back([this, action] { count(action, act(action)); });
        continue;
      }
      for (const script::Test& script : script::Test::all(kafka_scripts(), spec_.scripts))
        steps.emplace_back([this, action, script] { count(action, play(script)); });
    }

    std::optional<std::size_t>* const shared = ledger_.series.next;
    std::size_t next = shared != nullptr ? shared->value() : 0;
    while (next < steps.size() && !state_.stopping && (shared == nullptr || !needs_new_brokers_))
      steps[next++]();
    if (state_.stopping)
      ledger_.series.on_result(
          {"the remaining tests", TestResult::Outcome::undecided, "the time was over"});
    if (shared != nullptr)
      *shared = next < steps.size() && !state_.stopping ? std::optional(next) : std::nullopt;
    life_.has_finished = true;
  }

  Time deadline() const { return topics_.deadline(); }
  std::string sample_topic() {
    return node_ + "-scratch-" + std::to_string(actions_.below(scratch_topics));
  }

  Outcome act(AdminAction action) {
    switch (action) {
      case AdminAction::create_topic: {
        const std::string topic = sample_topic();
        const auto partitions = static_cast<std::int32_t>(actions_.between(1, max_partitions));
        return admin_.create_topic(
            {.name = topic, .partitions = partitions, .replication_factor = 1, .configs = {}},
            deadline());
      }
      case AdminAction::change_access: access_.change_access(); return {};
      case AdminAction::try_access: access_.try_access(); return {};
      case AdminAction::delete_topic: return admin_.delete_topic(sample_topic(), deadline());
      case AdminAction::create_partitions: {
        const std::string topic = sample_topic();
        const auto total = static_cast<std::int32_t>(actions_.between(2, 2 * max_partitions));
        return admin_.create_partitions(topic, total, deadline());
      }
      case AdminAction::delete_records: return delete_records();
      case AdminAction::list_offsets:
        TRY(topics_.offset_of(sample_partition(), client::latest_offset));
        return {};
      case AdminAction::reassign: return reassign();
      case AdminAction::alter_config: return alter_config();
      case AdminAction::preferred_leader:
        return topics_.elect_leader(sample_partition(), protocol::ElectionType::preferred);
      case AdminAction::move_coordinator: return move_coordinator();
      case AdminAction::raise_feature: return raise_feature();
      case AdminAction::change_settings:
        return actions_.chance({1, 4}) ? restate_default() : change_own_setting();
      case AdminAction::change_voters: return change_voters();
      case AdminAction::recreate_topic: return topics_.recreate_topic(sample_partition().topic);
      case AdminAction::test_classic_group: return test(name_of(action), test_classic_group);
      case AdminAction::test_consumer_group: return test(name_of(action), test_consumer_group);
      case AdminAction::test_offsets: return test(name_of(action), test_offsets);
      case AdminAction::test_transaction: return test(name_of(action), test_transaction);
      case AdminAction::test_cleanup: return test(name_of(action), test_cleanup);
      case AdminAction::test_topic: return test(name_of(action), test_topic);
      case AdminAction::odd_requests:
        return odd::play_round(env_, state_, node_, admin_, actions_, ledger_.odd_requests);
      case AdminAction::play_script: break;
    }
    return play(script::Test::sample(kafka_scripts(), spec_.scripts, actions_));
  }

  Outcome play(const script::Test& script) {
    return test(std::string(script.file()) + ": " + script.name, [&](ConformanceTest& one) {
      return play_script(env_, one, script, topics_.config.connection);
    });
  }

  void publish(const ConformanceTest& one, const Outcome& outcome) {
    using enum TestResult::Outcome;
    TestResult result = one.result;
    if (!outcome && !one.has_ended()) {
      result.outcome = is_unlisted(outcome.error()) ? unsupported : undecided;
      result.detail = to_string(outcome.error());
      if (result.outcome == unsupported) result.detail = outcome.error().unlisted_request;
    }
    needs_new_brokers_ = result.outcome == undecided || result.has_broken_cluster;
    ledger_.series.on_result(result);
  }

  Outcome test(std::string_view name, const std::function<Outcome(ConformanceTest&)>& steps,
               int attempts_left = 2) {
    ConformanceTest one(env_, state_, node_, admin_, actions_, ++ledger_.tests_begun,
                        life_.left_behind);
    one.result.name = name;
    one.is_alone = spec_.once;
    one.may_break_cluster = ledger_.series.next != nullptr;
    Outcome outcome = steps(one);
    // A coordinator that is still loading, for example, says nothing about the test.
    const bool is_repeated = spec_.once && attempts_left > 0 && !outcome && !one.has_ended() &&
                             !outcome.error().is_transport() && outcome.error().retriable();
    if (spec_.once && !is_repeated) publish(one, outcome);
    // A script that runs to its end removes its settings itself.
    if (outcome) life_.left_behind.clear();
    undo_script();
    one.clean_up();
    return is_repeated ? test(name, steps, attempts_left - 1) : outcome;
  }

  // A throttle of one byte a second, for example, would make the next test fail.
  void undo_script() {
    for (const auto& [broker, keys] : life_.left_behind) {
      if (!topics_.remove_settings(broker, keys)) return;
    }
    life_.left_behind.clear();
  }

  TopicPartition sample_partition() {
    return actions_.pick(std::span<const TopicPartition>(state_.partitions_of({})));
  }

  Outcome delete_records() {
    const TopicPartition partition = sample_partition();
    const std::uint64_t sample = actions_.next();
    return topics_.delete_records(partition, [&](std::int64_t start, std::int64_t end) {
      return start +
             static_cast<std::int64_t>(sample % static_cast<std::uint64_t>(end - start + 1));
    });
  }

  Outcome alter_config() {
    const std::string topic = sample_partition().topic;
    const std::int64_t bytes = actions_.between(segment_bytes_min, segment_bytes_max) +
                               (state_.traits.has_large_segments ? kafka_segment_bytes_min : 0);
    const std::int64_t minimum = actions_.between(1, min_insync_max);
    std::vector<client::ConfigChange> changes{
        {.name = "segment.bytes", .value = std::to_string(bytes)}};
    // If only a majority of the servers is healed, the liveness check assumes a constant
    // min.insync.replicas.
    if (state_.spec.liveness.core == CoreKind::all) {
      changes.push_back({.name = "min.insync.replicas", .value = std::to_string(minimum)});
    }
    return topics_.alter_config(topic, changes);
  }

  Outcome change_own_setting() {
    client::ConfigChange change{.name = "min.insync.replicas",
                                .value = std::to_string(actions_.between(1, min_insync_max))};
    if (actions_.chance({1, 2}))
      change = {.name = "retention.ms", .value = std::to_string(actions_.between(1, 60'000))};
    if (actions_.chance({1, 4}))
      change = {client::ConfigChange::Operation::remove, change.name, std::nullopt};
    return admin_.change_configs({client::ResourceType::topic, sample_topic()}, {change},
                                 deadline());
  }

  // Tools that manage a configuration do this. The controller acts on it for all topics, although
  // the value stays what the checkers assume.
  Outcome restate_default() {
    const std::string key = "min.insync.replicas";
    const std::string broker = std::to_string(state_.id_of(sample_broker()));
    const auto entries =
        TRY(admin_.describe_configs({client::ResourceType::broker, broker}, deadline()));
    const auto entry = std::ranges::find(entries, key, &client::ConfigEntry::name);
    if (entry == entries.end()) return Error(Errc::not_found, "the brokers have no " + key);
    return admin_.change_configs({client::ResourceType::broker, ""},
                                 {{.name = key, .value = entry->value}}, deadline());
  }

  std::string sample_broker() {
    return actions_.pick(std::span<const std::string>(broker_names(state_.scenario)));
  }

  // The controller rightly refuses a level that any node lacks, so this may be tried at any moment
  // of an upgrade. kraft.version stays, because raising it calls for other settings of the nodes.
  Outcome raise_feature() {
    const std::string broker = sample_broker();
    admin_.cluster().add_broker(state_.id_of(broker), {broker, broker_port});
    const auto told = TRY(admin_.cluster().call(state_.id_of(broker),
                                                protocol::ApiVersionsRequest{"faultline", "1"},
                                                {.deadline = deadline()}));
    std::map<std::string, std::int16_t> levels;
    for (const auto& one : told.finalized_features) levels[one.name] = one.max_version_level;
    auto features = told.supported_features;
    std::erase_if(features, [&](const auto& one) {
      return one.name == "kraft.version" || levels[one.name] >= one.max_version;
    });
    if (features.empty() || told.finalized_features_epoch < 0)
      return Error(Errc::not_found, broker + " supports no higher level of any feature");

    const auto& feature = features[actions_.below(features.size())];
    const std::int64_t next = std::max<std::int64_t>(levels[feature.name] + 1, feature.min_version);
    const auto level = static_cast<std::int16_t>(
        actions_.chance({1, 4}) ? actions_.between(next, std::int64_t{feature.max_version})
                                : feature.max_version);
    TRY(admin_.update_features({{feature.name, {level}}}, deadline()));
    state_.run.events.add("admin.feature_raised",
                          "raised " + feature.name + " to level " + std::to_string(level), {},
                          Weight::notable);
    return {};
  }

  Outcome reassign() {
    const TopicPartition partition = sample_partition();
    const auto topic = std::find_if(state_.spec.topics.begin(), state_.spec.topics.end(),
                                    [&](const Topic& one) { return one.name == partition.topic; });
    return move(partition, static_cast<std::size_t>(replication_of(state_.scenario, *topic)));
  }

  // A move that is under way lists both the old and the new replicas, so each topic keeps the
  // lowest number that was seen.
  Outcome move_coordinator() {
    const client::Metadata told = TRY(admin_.cluster().describe(std::nullopt, deadline()));
    std::vector<TopicPartition> partitions;
    for (const auto& [name, topic] : told.topics) {
      if (!topic.is_internal) continue;
      for (const auto& [index, partition] : topic.partitions) {
        partitions.push_back({name, index});
        std::size_t& count = replica_counts_.try_emplace(name, SIZE_MAX).first->second;
        count = std::min(count, partition.replicas.size());
      }
    }
    if (partitions.empty()) return Error(Errc::not_found, "the cluster has no internal topic");
    const TopicPartition partition = actions_.pick(std::span<const TopicPartition>(partitions));
    return move(partition, replica_counts_.at(partition.topic));
  }

  // Moves a partition to `wanted` randomly chosen brokers.
  Outcome move(const TopicPartition& partition, std::size_t wanted) {
    std::vector<std::int32_t> brokers;
    for (const std::string& name : broker_names(state_.scenario))
      brokers.push_back(state_.id_of(name));
    std::vector<std::int32_t> replicas;
    while (replicas.size() < wanted && !brokers.empty()) {
      const std::size_t next = actions_.below(brokers.size());
      replicas.push_back(brokers[next]);
      brokers.erase(brokers.begin() + static_cast<std::ptrdiff_t>(next));
    }
    return topics_.reassign({{partition, replicas}});
  }

  // Makes one change at a time, as an operator would. If a voter came back with a new disk, its
  // entry for the old disk is removed. A node that is not a voter is added. If all nodes are
  // voters, one voter is removed.
  Outcome change_voters() {
    client::ClientResult<client::QuorumDescription> quorum = admin_.describe_quorum(deadline());
    if (!quorum) return quorum.error();

    const std::vector<std::string> names = voter_names(state_.scenario);
    // After its removal, a lost directory stays listed as an observer for a while. Sort by log
    // length so that its replacement comes first.
    sort_range(quorum->observers, {}, [](const auto& one) {
      return std::tuple(-one.log_end_offset, one.id, one.directory);
    });
    for (const client::QuorumReplica& observer : quorum->observers) {
      const auto name = std::find_if(names.begin(), names.end(), [&](const auto& one) {
        return state_.id_of(one) == observer.id;
      });
      if (name == names.end()) continue;
      const auto voter =
          std::find_if(quorum->voters.begin(), quorum->voters.end(),
                       [&](const client::QuorumReplica& one) { return one.id == observer.id; });
      if (voter != quorum->voters.end())
        return admin_.remove_voter(voter->id, voter->directory, deadline());
      state_.asked_to_vote[observer.id] = state_.now();
      return admin_.add_voter({.id = observer.id,
                               .directory = observer.directory,
                               .endpoint = {*name, controller_port}},
                              deadline());
    }

    if (quorum->voters.size() <= 1) return Error(Errc::not_found, "the quorum has only one voter");
    const client::QuorumReplica& voter =
        actions_.pick(std::span<const client::QuorumReplica>(quorum->voters));
    return admin_.remove_voter(voter.id, voter.directory, deadline());
  }

  // These members never change.
  Env& env_;
  RunState& state_;
  const Admin& spec_;
  AdminLife& life_;
  AdminLedger& ledger_;
  const std::string& node_;
  // These members change, and exist only in memory.
  RandomStream pauses_;
  RandomStream actions_;
  TopicAdmin topics_;
  client::Admin& admin_;
  AccessLoad access_;
  std::map<std::string, std::size_t> replica_counts_;  // Of the internal topics.
  bool needs_new_brokers_ = false;  // Whether the last test of `once` may have broken them.
};

}  // namespace

void run_admin(Env& env, RunState& state, const Admin& spec, AdminLife& life, AdminLedger& ledger) {
  AdminLoad(env, state, spec, life, ledger).run();
}

}  // namespace faultline::harness
