#include "harness/systems/kafka/error_causes.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "broker/catalog/counters.h"
#include "broker/metadata/topic_name.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

class ErrorEvidence {
 public:
  ErrorEvidence(const RunState& state, const std::string& node, const client::ObservedCall& call)
      : state_(state),
        scenario_(state.scenario),
        call_(call),
        past_(state.errors.pasts().at(node)) {
    // A node of a table is called NAME-INDEX.
    const std::size_t dash = node.rfind('-');
    const std::optional<std::int64_t> index = integer_value<std::int64_t>(node.substr(dash + 1));
    if (!index) return;
    const std::string name = node.substr(0, dash);
    for (const Producer& producer : state.spec.producers) {
      if (producer.name != name) continue;
      times_ = times_of(scenario_, producer);
      transactional_id_ = node;
      producer_ = &producer;
    }
    for (const Pipeline& pipeline : state.spec.pipelines) {
      if (pipeline.name == name) transactional_id_ = transactional_id_of(pipeline, *index);
    }
    find_group(state.spec.groups, name);
    find_group(state.spec.pipelines, name);
    find_group(state.spec.share_groups, name);
  }

  bool holds(ErrorCause cause) const {
    using enum ErrorCause;
    switch (cause) {
      case leaving: return call_.leaves;
      case second_membership: return group_ && group_->is_static && past_.may_be_replaced(call_);
      // As in Kafka, a group's record names only one assignor. A coordinator that has loaded
      // "range" refuses a cooperative member until the other members have rejoined.
      case mixed_assignors: return uses(GroupProtocol::classic) && uses(GroupProtocol::cooperative);
      case migration_limited: return is_migration_limited();
      case group_full: return may_be_full();
      case group_bytes_limited: return limits_group_bytes();
      case group_gone: return may_be_gone();
      case awaits_upgrade: return !state_.spec.cluster.first_config.empty();
      case shared_transactional_id:
        return std::ranges::count(transactional_ids(scenario_), transactional_id_) > 1;
      case transaction_timed_out:
        return have_clocks_failed() || time_without_end() >= times_.transaction;
      case late_init: return past_.has_late_init();
      case late_end: return past_.has_late_end(call_);
      // Version 1 cannot abort a transaction that the coordinator has not heard of.
      case nothing_added:
        return call_.aborts && call_.transaction_version == 1 && !past_.has_added();
      case commit: return !call_.aborts;
      case transactional_id_expired: return may_have_expired();
      case no_transaction: return call_.transaction_version == 0;
      case transaction_version_1: return call_.transaction_version == 1;
      case record_limited: return limits_records();
      case coordinator_lost_state: return may_have_lost_state();
      case damaged_log: return has_fault_hit_disk();
    }
    return false;
  }

 private:
  template <class Kind>
  void find_group(const std::vector<Kind>& groups, const std::string& name) {
    for (const Kind& group : groups) {
      if (group.name != name) continue;
      group_ = &group;
      times_ = times_of(scenario_, group);
    }
  }

  bool has_faults() const { return state_.run.has_begun() && state_.run.faults_begun() > 0; }
  // The world does not record what an operator's fault does to the files.
  bool has_fault_hit_disk() const {
    using enum sim::FaultKind;
    const auto has_happened = [this](sim::FaultKind kind) {
      return state_.world.faults().count_of(kind) > 0;
    };
    const auto destroys = [](const FaultSpec& fault) { return destroys_data(fault.kind); };
    return std::ranges::any_of(std::array{crash, wipe, read_error, write_error, sync_error,
                                          metadata_error, no_space, lying_sync, lost_write,
                                          misdirected_write, latent_error, bit_rot},
                               has_happened) ||
           (has_faults() && std::ranges::any_of(scenario_.faults, destroys));
  }
  bool have_clocks_failed() const { return has_faults() && has_wrong_clocks(scenario_); }
  bool is_stated(std::string_view key, std::string_view broker_key,
                 std::string_view topic = {}) const {
    return std::ranges::any_of(topic_values(scenario_, topic, key, broker_key, ""),
                               [](std::string_view value) { return !value.empty(); });
  }
  Duration shortest(std::string_view key) const { return 1ms * server_range(scenario_, key).low; }

  // --- groups ---

  bool is_of_share_group() const { return call_.api == protocol::ApiKey::share_group_heartbeat; }
  bool uses(GroupProtocol protocol) const {
    return group_ != nullptr && std::ranges::count(group_->protocols, protocol) > 0;
  }
  bool mixes_protocols() const {
    return uses(GroupProtocol::consumer) &&
           (uses(GroupProtocol::classic) || uses(GroupProtocol::cooperative));
  }
  bool limits_group_bytes() const {
    return is_stated("", "group.coordinator.max.bytes") || is_stated("", "message.max.bytes");
  }

  // A process that has ended stays a member until its session does.
  bool may_be_full() const {
    if (group_ == nullptr) return false;
    std::int64_t memberships = 0;
    for (std::int64_t i = 0; i < group_->count; ++i) {
      const auto past = state_.errors.pasts().find(group_->name + "-" + std::to_string(i));
      if (past != state_.errors.pasts().end()) memberships += past->second.memberships();
    }
    const auto exceeds = [&](std::string_view key) {
      return memberships > server_range(scenario_, key).low;
    };
    if (is_of_share_group()) return exceeds("group.share.max.size");
    return (call_.api == protocol::ApiKey::join_group && exceeds("group.max.size")) ||
           (uses(GroupProtocol::consumer) && exceeds("group.consumer.max.size"));
  }

  // The settings may forbid a group to change its protocol, or leave no capacity for that.
  bool is_migration_limited() const {
    const bool asks_to_join = call_.joins || call_.api == protocol::ApiKey::join_group;
    if (!asks_to_join || !mixes_protocols()) return false;
    const std::vector<std::string_view> policies =
        topic_values(scenario_, "", "", "group.consumer.migration.policy", "bidirectional");
    return std::ranges::count(policies, "bidirectional") < std::ssize(policies) || may_be_full() ||
           limits_group_bytes();
  }

  // A group is converted when its last member of one protocol has gone. It is deleted when it has
  // neither members nor offsets. Under a fault a deposed coordinator may have accepted heartbeats.
  bool may_be_gone() const {
    if (call_.joins) return false;
    const Duration session = std::min(
        times_.session, shortest(is_of_share_group() ? "group.share.session.timeout.ms"
                                                     : "group.consumer.session.timeout.ms"));
    const Time now = after(state_.now(), state_.clock_lag());
    if (!has_faults() && !past_.may_be_expelled(now, session, times_.rebalance)) return false;

    const bool may_have_lost_offsets =
        state_.remade.any() || have_clocks_failed() ||
        now - Time{} >= 1min * server_range(scenario_, "offsets.retention.minutes").low;
    return mixes_protocols() || !past_.has_committed_offsets() || may_have_lost_offsets;
  }

  // --- transactions ---

  // A coordinator counts in whole milliseconds.
  Duration time_without_end() const {
    return state_.now() - past_.without_transaction_at() + state_.clock_lag() + 1ms;
  }

  bool may_have_expired() const {
    if (state_.has_lost_cluster()) return true;
    // When its epochs are used up, an id gets another producer, and forgets a fenced one.
    if (state_.run.skips(
            first_value(counters::transaction_epoch, 0) != 0,
            "refusals of unknown producers in runs that use up the epochs of transactional ids"))
      return true;
    // A coordinator measures idle time on its wall clock.
    Duration steps{};
    for (const FaultSpec& fault : scenario_.faults) {
      if (fault.kind == FaultKind::clock_step) steps += std::chrono::abs(fault.by->low);
    }
    const Duration idle = have_clocks_failed() ? state_.now() - Time{} : time_without_end();
    return steps + idle >= shortest("transactional.id.expiration.ms");
  }

  // --- logs ---

  // A range of value_bytes may reach above the default limit.
  bool has_oversized_values() const {
    constexpr std::int64_t batch_overhead_max = 256;
    return producer_ != nullptr && std::ranges::any_of(state_.spec.topics, [&](const Topic& topic) {
             return writes_to(*producer_, topic.name) &&
                    producer_->value_bytes.high + batch_overhead_max >
                        state_.topics[topic.name].message_limit;
           });
  }

  bool limits_records() const {
    const auto limits = [this](std::string_view key, std::string_view broker_key) {
      return std::ranges::any_of(state_.spec.topics, [&](const Topic& topic) {
        return is_stated(key, broker_key, topic.name);
      });
    };
    using enum protocol::ErrorCode;
    if (call_.code == message_too_large)
      return limits("max.message.bytes", "message.max.bytes") || has_oversized_values();
    if (call_.code == record_list_too_large) return limits("segment.bytes", "log.segment.bytes");
    if (call_.code == invalid_record)
      return limits("max.decompressed.message.bytes", "max.decompressed.message.bytes");
    return limits_future_timestamps(scenario_) ||
           limits("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms") ||
           limits("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms");
  }

  // Kafka does not sync the topics of its coordinators, so a power loss can erase a whole group.
  bool may_have_lost_state() const {
    if (state_.has_lost_cluster()) return true;
    if (!has_faults()) return false;
    const ResolvedTopic& offsets = state_.topics[metadata::offsets_topic];
    const bool is_unsynced = !state_.traits.syncs_coordinators || !offsets.syncs;
    return (is_unsynced && has_fault_hit_disk()) || !disks_keep_promises(scenario_) ||
           offsets.allows_unclean_election;
  }

  const RunState& state_;
  const Scenario& scenario_;
  const client::ObservedCall& call_;
  const ClientPast& past_;
  const Producer* producer_ = nullptr;
  const Members* group_ = nullptr;
  ClientTimes times_{};
  std::string transactional_id_;
};

}  // namespace

bool cause_holds(ErrorCause cause, const RunState& state, const std::string& node,
                 const client::ObservedCall& call) {
  return ErrorEvidence(state, node, call).holds(cause);
}

}  // namespace faultline::harness
