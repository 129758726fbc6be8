#include "checkers/rule_needs.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/check.h"

namespace faultline::checkers {
namespace {

using NamedNeed = std::pair<std::string_view, RuleNeed>;

constexpr auto needs_of_checkers = std::to_array<NamedNeed>({
    {"quorum", RuleNeed::quorum_state},
    {"disks", RuleNeed::quorum_state},
    {history_checker, RuleNeed::quorum_state},
    {"metadata", RuleNeed::broker_state},
    {"controller", RuleNeed::broker_state},
    {"replicas", RuleNeed::broker_state},
    {"coordinators", RuleNeed::broker_state},
    {"access", RuleNeed::kafka_cluster},
    {"log", RuleNeed::log},
    {"messaging", RuleNeed::messaging},
    {"transactions", RuleNeed::isolation},
    {libraries_checker, RuleNeed::library},
    {"harness", RuleNeed::nothing},
});

constexpr auto needs_of_rules = std::to_array<NamedNeed>({
    {anomaly::replicas_differ, RuleNeed::kafka_cluster},  // Clients compare the replicas too.
    {anomaly::metadata_differ, RuleNeed::kafka_cluster},  // And what the brokers tell.
    {anomaly::deleted_record_returned, RuleNeed::kafka_cluster},
    {anomaly::deleted_unasked, RuleNeed::kafka_cluster},
    {anomaly::wrong_time_lookup, RuleNeed::kafka_cluster},
    {anomaly::wrong_epoch_end, RuleNeed::kafka_cluster},
    {anomaly::wrong_follower_read, RuleNeed::kafka_cluster},
    {anomaly::unhandled_request, RuleNeed::kafka_cluster},
    {anomaly::wrong_setting, RuleNeed::kafka_cluster},
    {anomaly::wrong_assignment, RuleNeed::kafka_cluster},
    {anomaly::not_linearizable, RuleNeed::linearizability},
    {anomaly::key_reordered, RuleNeed::keys},
    {anomaly::uncommitted_read, RuleNeed::transactions},
    {anomaly::split_ownership, RuleNeed::members},
    {anomaly::zombie_commit, RuleNeed::members},
    {anomaly::commit_went_back, RuleNeed::members},
    {anomaly::lost_commit, RuleNeed::members},
    {anomaly::redelivered, RuleNeed::members},
    {anomaly::lost_by_group, RuleNeed::deliveries},
    {anomaly::processed_twice, RuleNeed::pipeline},
    {anomaly::never_processed, RuleNeed::pipeline},
    {anomaly::share_bad_delivery, RuleNeed::share_group},
    {anomaly::share_bad_ack, RuleNeed::share_group},
    {anomaly::share_double_hold, RuleNeed::share_group},
    {anomaly::share_redelivered, RuleNeed::share_group},
    {anomaly::share_delivery_count, RuleNeed::share_group},
    {anomaly::share_lost, RuleNeed::share_group},
    {anomaly::share_start_offset, RuleNeed::share_group},
    {anomaly::share_dead_letter, RuleNeed::share_group},
    {anomaly::share_stuck, RuleNeed::share_group},
    {anomaly::share_exhausted, RuleNeed::share_group},
    {anomaly::write_stall, RuleNeed::write_bound},
    {anomaly::slow_produce, RuleNeed::produce_bound},
    {anomaly::unowned_partition, RuleNeed::ownership_bound},
    {anomaly::stale_read, RuleNeed::recency_bound},
    {anomaly::lost_beyond_bound, RuleNeed::fault_claim},
    {anomaly::bound_exceeded, RuleNeed::property},
    {anomaly::property_violated, RuleNeed::property},
    {anomaly::property_not_checked, RuleNeed::property},
});

}  // namespace

RuleNeed need_of(const Rule& rule) {
  if (!is_built_in(rule)) return RuleNeed::own_system;
  const auto* const own = std::ranges::find(needs_of_rules, rule.anomaly, &NamedNeed::first);
  if (own != needs_of_rules.end()) return own->second;

  const auto* const shared = std::ranges::find(needs_of_checkers, rule.checker, &NamedNeed::first);
  ENSURE(shared != needs_of_checkers.end());
  return shared->second;
}

std::string_view need_text(RuleNeed need) {
  using enum RuleNeed;
  switch (need) {
    case nothing: return "nothing";
    case own_system: return "another system";
    case quorum_state: return "Faultline's own servers, because it looks into them";
    case broker_state: return "Faultline's own brokers, because it looks into them";
    case kafka_cluster: return "a Kafka cluster";
    case linearizability: return "the check of linearizability";
    case log: return "the check of a log's history";
    case keys: return "the check of a log's history, and a producer with `keys`";
    case transactions: return "the check of a log's history, and transactions";
    case members: return "the check of a log's history, and a [[group]] or a [[pipeline]]";
    case deliveries:
      return "the check of a log's history, and a [[group]], a [[pipeline]] or a [[share_group]]";
    case pipeline: return "the check of a log's history, and a [[pipeline]]";
    case share_group: return "the check of a log's history, and a [[share_group]]";
    case write_bound: return "the check of a log's history, and liveness.write_stall";
    case produce_bound: return "the check of a log's history, and checks.produce_p99";
    case ownership_bound: return "the check of a log's history, and liveness.ownership";
    case recency_bound: return "`check --guarantee recency=TIME`";
    case fault_claim: return "a history whose guarantees have \"claims\"";
    case property: return "a [[property]]";
    case messaging: return "a checker of queues, sets, counters, ids or banks that has this rule";
    case isolation: return "a checker of transactions over several keys";
    case library: return "a [[program]] with suspect = \"library\"";
  }
  return "";
}

bool is_of_log_history(RuleNeed need) {
  return need >= RuleNeed::linearizability && need <= RuleNeed::fault_claim;
}

bool is_never_promised(std::string_view rule) {
  constexpr std::array rules{anomaly::int_send_skip, anomaly::lost_acks_1,
                             anomaly::lost_acks_0,   anomaly::lost_by_group,
                             anomaly::stale_end,     anomaly::uncommitted_read,
                             anomaly::redelivered,   anomaly::share_exhausted};
  return std::ranges::contains(rules, rule);
}

bool is_self_contained(std::string_view rule) { return rule == anomaly::unhandled_request; }

}  // namespace faultline::checkers
