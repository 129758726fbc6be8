#include "harness/systems/kafka/cluster/traits.h"

#include "broker/client/consumer/consumer_config.h"
#include "checkers/rules.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {
namespace {

// A simulated Kafka shows what its usual clients see, and those do not read their commits back.
ReadBack read_back_of(bool is_visible, bool imitates_kafka) {
  if (!is_visible) return ReadBack::at_random_and_after_slow_commits;
  return imitates_kafka ? ReadBack::never : ReadBack::at_random;
}

}  // namespace

ClusterTraits traits_of(const Scenario& scenario, BrokersOf owner) {
  const KafkaSpec& spec = spec_of(scenario);
  const bool is_program = has_program_brokers(scenario);
  const bool is_real = scenario.real || owner == BrokersOf::user;
  const bool is_visible = !is_program && !is_real;  // Our own broker, in the simulator.
  const bool imitates_kafka = is_like_kafka(scenario);

  return {.reports_deletions = is_visible,
          .reports_expiries = is_visible,
          .has_watched_logs = is_visible,
          .has_known_timers = is_visible,

          .is_sole_broker = !is_cluster(scenario),
          .syncs_coordinators = !imitates_kafka,
          .doubts_wall_clock = is_visible && !imitates_kafka,
          .writes_all_dead_letters = is_visible && !imitates_kafka,
          .compacts_active_segment = !is_program,
          // Kafka writes the start of a log to disk when it shuts down, and every
          // log.flush.start.offset.checkpoint.interval.ms, which is a minute.
          .may_forget_log_start = !is_visible && imitates_kafka,
          .ages_producers_by_timestamps = !is_visible,
          .may_restart_generations = is_program,

          .may_lack_requests = is_program,
          .may_respond_like_kafka = is_program,
          .has_limits_for_each_share_group = !is_program,
          .has_large_segments = is_program,
          .registration_time =
              is_program ? std::optional(spec.cluster.program.ready.within) : std::nullopt,
          // Our broker has no such timer.
          .share_state_retry = is_program ? 30s : 0s,
          // The errors of another program's broker are no defect of Faultline.
          .rule_of_errors =
              is_program ? checkers::anomaly::server_error : checkers::anomaly::unexpected_error,

          .has_java_clients = imitates_kafka,
          .negotiates_transaction_version = !is_visible && spec.like != Like::kafka_3,
          .asks_controllers = is_program && imitates_kafka,
          // Kafka's consumers read from leaders, unless both sides are set up for KIP-392.
          .consumer_racks = imitates_kafka ? 0 : spec.cluster.racks.high,
          .read_back = read_back_of(is_visible, imitates_kafka),
          // With other brokers a wait costs real time.
          .final_fetch_wait = is_visible ? client::ConsumerConfig().fetch_wait_max : 10ms,
          // Brokers exchange heartbeats about this often, so the reads cost a fixed share of an
          // idle run.
          .end_read_pause = imitates_kafka ? 1500ms : 300ms,
          // Each request to a simulated program costs much processor time.
          .observer_pause = is_real ? 50ms : 500ms};
}

}  // namespace faultline::harness
