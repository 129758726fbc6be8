#include "harness/systems/kafka/workloads/admin_load.h"

#include <algorithm>
#include <tuple>

#include "broker/client/admin/admin.h"
#include "broker/protocol/messages/elect_leaders.h"
#include "harness/systems/kafka/cluster/cluster_plan.h"
#include "harness/systems/kafka/scripts/player.h"
#include "harness/systems/kafka/workloads/access_load.h"
#include "harness/systems/kafka/workloads/conformance.h"
#include "harness/systems/kafka/workloads/setup_load.h"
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
  AdminLoad(Env& env, RunState& state, const Admin& spec, const std::string& node,
            std::uint64_t starts)
      : env_(env),
        state_(state),
        spec_(spec),
        node_(node),
        pauses_(state.client_source(node).child(std::to_string(starts)).stream("pause")),
        actions_(state.client_source(node).child(std::to_string(starts)).stream("action")),
        config_(state.cluster_config(node, own_request_timeout)),
        admin_(env, config_, "admin"),
        admin_once_(env, without_retries(config_), "once"),
        access_(env, state, node, admin_once_, actions_) {}

  void run() {
    // Finish the topic recreations that an earlier start of this client began.
    for (const auto& [topic, id] : state_.remade.unfinished(node_))
      remake_topic(env_, state_, admin_, node_, topic, id);
    while (!state_.stopping) {
      const Duration wait = pauses_.between(spec_.every.low, spec_.every.high);
      if (!sleep_until(after(env_.clock.now(), wait)) || state_.stopping) return;
      act(actions_.pick(std::span<const AdminAction>(spec_.actions)));
    }
  }

 private:
  // A retried request may take effect twice, and the duplicate may arrive at any later time. The
  // expected value of a setting would then be unknown.
  static client::ClusterConfig without_retries(client::ClusterConfig config) {
    config.retry = {10 * own_request_timeout, 10 * own_request_timeout};
    return config;
  }
  Time deadline() const { return after(env_.clock.now(), own_request_timeout); }
  std::string sample_topic() {
    return node_ + "-scratch-" + std::to_string(actions_.below(scratch_topics));
  }

  void act(AdminAction action) {
    switch (action) {
      case AdminAction::create_topic: {
        const std::string topic = sample_topic();
        const auto partitions = static_cast<std::int32_t>(actions_.between(1, max_partitions));
        return told(admin_.create_topic(
            {.name = topic, .partitions = partitions, .replication_factor = 1, .configs = {}},
            deadline()));
      }
      case AdminAction::change_access: return access_.change_access();
      case AdminAction::try_access: return access_.try_access();
      case AdminAction::delete_topic: return told(admin_.delete_topic(sample_topic(), deadline()));
      case AdminAction::create_partitions: {
        const std::string topic = sample_topic();
        const auto total = static_cast<std::int32_t>(actions_.between(2, 2 * max_partitions));
        return told(admin_.create_partitions(topic, total, deadline()));
      }
      case AdminAction::delete_records: return delete_records();
      case AdminAction::list_offsets: {
        list(client::latest_offset, sample_partition());
        return;
      }
      case AdminAction::reassign: return reassign();
      case AdminAction::alter_config: return alter_config();
      case AdminAction::preferred_leader: {
        const std::vector<TopicPartition> one{sample_partition()};
        return told(admin_.elect_leaders(protocol::ElectionType::preferred, one, deadline()));
      }
      case AdminAction::change_voters: return change_voters();
      case AdminAction::recreate_topic: return recreate_topic();
      case AdminAction::test_classic_group: return test(test_classic_group);
      case AdminAction::test_consumer_group: return test(test_consumer_group);
      case AdminAction::test_offsets: return test(test_offsets);
      case AdminAction::test_transaction: return test(test_transaction);
      case AdminAction::test_cleanup: return test(test_cleanup);
      case AdminAction::test_topic: return test(test_topic);
      case AdminAction::play_script:
        return test([this](ConformanceTest& one) {
          return play_script(env_, one, spec_.scripts, config_.connection);
        });
    }
  }

  void test(const std::function<client::ClientResult<>(ConformanceTest&)>& steps) {
    ConformanceTest one(env_, state_, node_, admin_, actions_);
    told(steps(one));
    one.clean_up();
  }

  TopicPartition sample_partition() {
    const std::vector<TopicPartition> partitions = state_.partitions_of({});
    return actions_.pick(std::span<const TopicPartition>(partitions));
  }

  std::optional<std::int64_t> list(std::int64_t which, const TopicPartition& partition) {
    const auto found = admin_.offsets({{partition, which}}, deadline());
    if (!found) {
      state_.check_error(node_, found.error());
      return std::nullopt;
    }
    const auto& offset = found->at(partition);
    if (!offset) {
      state_.check_error(node_, offset.error());
      return std::nullopt;
    }
    return offset->offset;
  }

  // The records may be deleted as soon as the request is sent, whatever the response says.
  void delete_records() {
    const TopicPartition partition = sample_partition();
    const std::uint64_t sample = actions_.next();
    const std::optional<std::uint64_t> life = state_.remade.life(partition.topic);
    const std::optional<std::int64_t> start = list(client::earliest_offset, partition);
    const std::optional<std::int64_t> end = list(client::latest_offset, partition);
    if (!start || !end || *end <= *start) return;

    const std::int64_t offset =
        *start + static_cast<std::int64_t>(sample % static_cast<std::uint64_t>(*end - *start + 1));
    for (std::int64_t* below :
         {&state_.deleted_below[partition], &state_.requested_below[partition]})
      *below = std::max(*below, offset);
    const client::ClientResult<std::int64_t> low =
        admin_.delete_records(partition, offset, deadline());
    if (!low) return told(low);

    // The request may have reached either the old or the new topic with this name.
    if (!life || state_.remade.life(partition.topic) != life) return;
    std::int64_t& gone_below = state_.gone_below[partition];
    gone_below = std::max(gone_below, offset);
  }

  void recreate_topic() {
    const std::string topic = sample_partition().topic;
    const std::optional<Uuid> id = state_.remade.standing(topic);
    if (!id) return;  // Another admin is already recreating the topic.
    state_.topic_goes(topic, node_);
    remake_topic(env_, state_, admin_, node_, topic, *id);
  }

  void alter_config() {
    const std::string topic = sample_partition().topic;
    const std::int64_t bytes = actions_.between(segment_bytes_min, segment_bytes_max);
    const std::int64_t minimum = actions_.between(1, min_insync_max);
    std::vector<client::ConfigChange> changes{
        {.name = "segment.bytes", .value = std::to_string(bytes)}};
    // If only a majority of the servers is healed, the liveness check assumes a constant
    // min.insync.replicas.
    if (state_.spec.liveness.core == CoreKind::all) {
      changes.push_back({.name = "min.insync.replicas", .value = std::to_string(minimum)});
    }

    std::vector<std::size_t> numbers;
    for (const client::ConfigChange& change : changes) {
      numbers.push_back(state_.settings.begun(topic, change.name, *change.value, env_.clock.now()));
    }
    const client::ClientResult<> changed =
        admin_once_.change_configs({client::ResourceType::topic, topic}, changes, deadline());

    auto outcome = SettingChanges::Outcome::confirmed;
    if (!changed)
      outcome = changed.error().definite ? SettingChanges::Outcome::refused
                                         : SettingChanges::Outcome::unknown;
    for (const std::size_t number : numbers)
      state_.settings.ended(number, outcome, env_.clock.now());
    told(changed);
  }

  // Moves a partition to randomly chosen brokers, and keeps its number of replicas.
  void reassign() {
    const TopicPartition partition = sample_partition();
    std::vector<std::int32_t> brokers;
    for (const std::string& name : broker_names(state_.scenario))
      brokers.push_back(server_id(name));
    const auto topic = std::find_if(state_.spec.topics.begin(), state_.spec.topics.end(),
                                    [&](const Topic& one) { return one.name == partition.topic; });
    const auto wanted = static_cast<std::size_t>(replication_of(state_.scenario, *topic));

    std::vector<std::int32_t> replicas;
    while (replicas.size() < wanted) {
      const std::size_t next = actions_.below(brokers.size());
      replicas.push_back(brokers[next]);
      brokers.erase(brokers.begin() + static_cast<std::ptrdiff_t>(next));
    }
    told(admin_.alter_reassignments({{partition, replicas}}, deadline()));
  }

  // Makes one change at a time, as an operator would. If a voter came back with a new disk, its
  // entry for the old disk is removed. A node that is not a voter is added. If all nodes are
  // voters, one voter is removed.
  void change_voters() {
    client::ClientResult<client::QuorumDescription> quorum = admin_.describe_quorum(deadline());
    if (!quorum) return told(quorum);

    const std::vector<std::string> names = voter_names(state_.scenario);
    // After its removal, a lost directory stays listed as an observer for a while. Sort by log
    // length so that its replacement comes first.
    std::ranges::sort(quorum->observers, {}, [](const auto& one) {
      return std::tuple(-one.log_end_offset, one.id, one.directory);
    });
    for (const client::QuorumReplica& observer : quorum->observers) {
      const auto name = std::find_if(names.begin(), names.end(), [&](const auto& one) {
        return server_id(one) == observer.id;
      });
      if (name == names.end()) continue;
      const auto voter =
          std::find_if(quorum->voters.begin(), quorum->voters.end(),
                       [&](const client::QuorumReplica& one) { return one.id == observer.id; });
      if (voter != quorum->voters.end())
        return told(admin_.remove_voter(voter->id, voter->directory, deadline()));
      state_.asked_to_vote[observer.id] = state_.now();
      return told(admin_.add_voter({.id = observer.id,
                                    .directory = observer.directory,
                                    .endpoint = {*name, controller_port}},
                                   deadline()));
    }

    if (quorum->voters.size() <= 1) return;
    const client::QuorumReplica& voter =
        actions_.pick(std::span<const client::QuorumReplica>(quorum->voters));
    told(admin_.remove_voter(voter.id, voter.directory, deadline()));
  }

  template <class T>
  void told(const client::ClientResult<T>& result) {
    if (!result) state_.check_error(node_, result.error());
  }

  // These members never change.
  Env& env_;
  RunState& state_;
  const Admin& spec_;
  const std::string& node_;
  // These members change, and exist only in memory.
  RandomStream pauses_;
  RandomStream actions_;
  const client::ClusterConfig config_;
  client::Admin admin_;
  client::Admin admin_once_;  // This client never retries.
  AccessLoad access_;
};

}  // namespace

void run_admin(Env& env, RunState& state, const Admin& spec, const std::string& node,
               std::uint64_t& starts) {
  AdminLoad(env, state, spec, node, starts++).run();
}

}  // namespace faultline::harness
