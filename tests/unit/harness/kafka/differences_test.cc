// Walks the table of differences from Apache Kafka. Each row needs an example here, so a new row
// cannot be named too seldom or too often without a failure.
#include "harness/systems/kafka/spec/differences.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "catch2.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness::differences_test {

using Settings = std::vector<std::string>;

constexpr std::string_view plain = R"(duration = "10s"
cluster.brokers = 3
topic = [{ name = "t" }]
producer = [{ name = "w" }]
group = [{ name = "g" }]
)";

Scenario scenario_with(Like like, Settings settings) {
  settings.push_back("like=" + std::string(name_of(like)));
  const ReadScenario read = read_scenario(kafka_system(), plain, "differences", settings);
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "differences"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

bool names(const Scenario& scenario, const KafkaDifference& difference) {
  const std::vector<reports::Row> rows = kafka_system().reporting().conditions(scenario);
  const auto row = std::ranges::find(rows, "unlike Kafka", &reports::Row::label);
  if (row == rows.end() || !row->text.contains(difference.text)) return false;
  CHECK((row->summary.empty() || row->summary.contains(difference.subject)));
  return true;
}

std::string fault(const std::string& kind, const std::string& more = "") {
  return "fault=[{ at = '1s', kind = '" + kind + "'" + (more.empty() ? "" : ", " + more) + " }]";
}
std::string shares(const std::string& more = "") {
  return "share_group=[{ name = 's'" + (more.empty() ? "" : ", " + more) + " }]";
}
std::string on_topic(const std::string& settings) { return "topic[0].config={ " + settings + " }"; }
std::string admin(const std::string& action) {
  return "admin=[{ name = 'a', actions = ['" + action + "'] }]";
}

/// The scenario with `meets` can meet the difference. With `spoiler` on top of that it cannot.
struct Example {
  Settings meets;
  std::string spoiler;
};

const std::map<std::string_view, Example>& examples() {
  const std::string kill = fault("kill");
  const std::string kill_client = fault("kill", "node = 'w-0'");
  const std::string transactions = "producer[0].transactional=true";
  const std::string compact = "'cleanup.policy' = 'compact', ";
  static const std::map<std::string_view, Example> all{
      {"clock-ahead",
       {{"chaos.clock_step={ every = '1s' }"},
        "chaos.clock_step={ every = '1s', node = 'clients' }"}},
      {"first-retention-check",
       {{on_topic("'retention.ms' = 86400000"), fault("clock_step", "node = 'w-0', by = '-48h'")},
        "fault[0].by='-1h'"}},
      {"segment-time", {{on_topic("'retention.ms' = 1000"), fault("clock_step")}, kill}},
      {"background-syncs",
       {{fault("power_loss"), "producer[0].value_bytes=100000"}, "producer[0].value_bytes=100"}},
      {"full-disk", {{fault("disk_full")}, kill}},
      {"disk-errors", {{"chaos.sync_error={ every = '1s' }"}, "chaos={}"}},
      {"damage", {{fault("bit_rot")}, fault("power_loss")}},
      {"stalled-disk", {{fault("disk_stall", "for = '40s'")}, "fault[0].for='20s'"}},
      {"missed-tombstones",
       {{on_topic(compact + "'delete.retention.ms' = 1000"), "producer[0].keys=5", kill},
        kill_client}},
      {"idle-compaction",
       {{on_topic(compact + "'max.compaction.lag.ms' = 1000"), "producer[0].keys=5"},
        on_topic(compact + "'max.compaction.lag.ms' = 86400000")}},
      {"share-truncation", {{shares(), fault("power_loss")}, kill}},
      {"share-dead-letters", {{shares("dead_letters = true"), kill}, shares()}},
      {"share-new-topic",
       {{"group=[]", shares("reset = 'latest'"), admin("recreate_topic")}, shares()}},
      {"share-failover",
       {{shares(), fault("partition", "node = 'leader of t-0'")}, "fault[0].peer='clients'"}},
      {"share-resets", {{shares("rewind_every = '2s'")}, shares()}},
      {"share-deletion", {{shares(), admin("delete_records")}, admin("list_offsets")}},
      {"share-redelivery", {{shares()}, shares("release = 0, late = 0, poison = 0")}},
      {"share-close", {{shares("count = 2"), kill_client}, shares()}},
      {"share-first-assignment", {{shares()}, "share_group=[]"}},
      {"wiped-voter",
       {{fault("wipe", "node = 'leader of t-0'")}, "cluster.dedicated_controllers=true"}},
      {"operator-mistakes", {{fault("restore_backup")}, kill}},
      {"synced-restart", {{on_topic("'flush.messages' = 1"), kill}, fault("stop")}},
      {"paused-controller",
       {{"cluster.voters=1", fault("pause", "node = 'active controller', for = '12s'")},
        "cluster.voters=3"}},
      {"unclean-switch",
       {{"action=[{ at = '2s', do = 'alter_config', topic = 't', "
         "config = { 'unclean.leader.election.enable' = true } }]",
         kill},
        kill_client}},
      {"end-of-move", {{admin("reassign"), kill}, "fault=[]"}},
      {"throttles",
       {{"knobs={ 'follower.replication.throttled.rate' = [1000, 9000] }"}, "knobs={}"}},
      {"transaction-failover", {{transactions, kill}, kill_client}},
      {"transaction-timing", {{transactions}, "producer[0].transactional=false"}},
      {"id-expiry",
       {{"cluster.config.producer.id.expiration.ms=5000"},
        "cluster.config.producer.id.expiration.ms=86400000"}},
      {"static-members", {{"group[0].static=true", kill}, "fault=[]"}},
      {"broker-assignment",
       {{"group[0].protocols=['consumer']"}, "group[0].protocols=['cooperative']"}},
      {"protocol-change",
       {{"group[0].protocols=['classic', 'consumer']"}, "group[0].protocols=['consumer']"}},
      {"small-segments",
       {{on_topic("'segment.bytes' = 4096")}, on_topic("'segment.bytes' = 1048576")}},
      {"ignored-settings",
       {{on_topic("'segment.jitter.ms' = 100")}, on_topic("'segment.ms' = 100")}},
      {"own-limits", {{"cluster.config={ 'max.partitions' = 100 }"}, "cluster.config={}"}},
      {"certificates", {{"cluster.secure=true", admin("change_access")}, "admin=[]"}},
      {"times", {{"liveness.write_stall='20s'"}, "liveness={}"}},
  };
  return all;
}

TEST_CASE("differences: each row is complete, and has a predicate if and only if it is named") {
  std::set<std::string_view> ids;
  for (const KafkaDifference& row : kafka_differences()) {
    INFO(row.id);
    CHECK(ids.insert(row.id).second);
    CHECK_FALSE((row.subject.empty() || row.text.empty() || row.source.empty()));
    CHECK_FALSE(row.subject.contains(','));
    const std::set treatments{row.in_kafka_3, row.in_kafka_4};
    CHECK(treatments != std::set{Treatment::absent});
    CHECK(treatments.contains(Treatment::named) == (row.can_meet != nullptr));
    CHECK(treatments.contains(Treatment::imitated) == row.when.empty());
  }
  for (const auto& [id, example] : examples()) CHECK(ids.contains(id));
}

TEST_CASE("differences: a result names each one that its scenario can meet, and no other") {
  for (const KafkaDifference& row : kafka_differences()) {
    // This binary has no applications. tests/applications/test_queues.py has that row.
    if (row.can_meet == nullptr || row.id == "programs") continue;
    INFO(row.id);
    REQUIRE(examples().contains(row.id));
    const auto& [meets, spoiler] = examples().at(row.id);
    Settings spoilt = meets;
    spoilt.push_back(spoiler);

    CHECK_FALSE(names(scenario_with(Like::faultline, meets), row));
    for (const Like like : {Like::kafka_3, Like::kafka_4}) {
      INFO(name_of(like));
      if (row.treatment(like) == Treatment::named) {
        CHECK(names(scenario_with(like, meets), row));
        CHECK_FALSE(names(scenario_with(like, spoilt), row));
        continue;
      }
      Settings of_profile = meets;
      of_profile.push_back("like=" + std::string(name_of(like)));
      const ReadScenario read = read_scenario(kafka_system(), plain, "differences", of_profile);
      CHECK((!read.problems.empty() || !names(read.scenario, row)));
    }
  }
}

TEST_CASE("differences: a scenario names all that any of its seeds can meet") {
  for (const auto& [id, example] : examples()) {
    INFO(id);
    const Scenario scenario = scenario_with(Like::kafka_4, example.meets);
    const std::vector<const KafkaDifference*> all = differences_met_by(scenario);
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      for (const KafkaDifference* met : differences_met_by(sample(scenario, seed).scenario))
        CHECK(std::ranges::count(all, met) == 1);
    }
  }
}

TEST_CASE("differences: a killed broker under plain clients meets none") {
  const Like like = GENERATE(Like::kafka_3, Like::kafka_4);
  CHECK_FALSE(unlike_kafka_row(scenario_with(like, {fault("kill")})));
}

TEST_CASE("differences: each imitated one is switched to Kafka's side in its profiles") {
  using Check = bool (*)(const Scenario&, const BrokerConfig&);
  const std::map<std::string_view, Check> is_as_in_kafka{
      {"timeouts",
       [](const Scenario&, const BrokerConfig& broker) {
         return broker.broker_session_timeout_ms == 9000 &&
                broker.transaction_max_timeout_ms == 900'000;
       }},
      {"syncs",
       [](const Scenario&, const BrokerConfig& broker) {
         return broker.topic_defaults.flush_messages == INT64_MAX &&
                !broker.own.syncs_internal_topics;
       }},
      {"failover", [](const Scenario&, const BrokerConfig& it) { return !it.own.fast_failover; }},
      {"empty-isr",
       [](const Scenario& scenario, const BrokerConfig& broker) {
         return !broker.own.compares_logs &&
                broker.own.eligible_leaders == (spec_of(scenario).like == Like::kafka_4);
       }},
      {"stale-offsets",
       [](const Scenario&, const BrokerConfig& it) { return !it.own.confirms_offsets; }},
      {"refused-batch",
       [](const Scenario&, const BrokerConfig& it) { return !it.own.defers_after_refusal; }},
      {"future-timestamps",
       [](const Scenario& scenario, const BrokerConfig& broker) {
         return is_like_kafka(scenario) &&
                broker.topic_defaults.message_timestamp_after_max_ms == INT64_MAX;
       }},
      {"retention-grace",
       [](const Scenario&, const BrokerConfig& it) { return !it.own.has_retention_grace; }},
      {"share-start",
       [](const Scenario&, const BrokerConfig& it) { return !it.own.stores_share_start; }},
      {"clients", [](const Scenario& scenario, const BrokerConfig&) {
         Producer producer;
         producer.idempotent = false;
         return may_reorder(scenario, producer);
       }}};

  for (const Like like : {Like::faultline, Like::kafka_3, Like::kafka_4}) {
    const Scenario scenario = sample(scenario_with(like, {}), 1).scenario;
    const BrokerConfig broker = plan_cluster(scenario, 1)->front().config;
    for (const KafkaDifference& row : kafka_differences()) {
      const bool is_profile = like != Like::faultline;
      if (row.treatment(is_profile ? like : Like::kafka_3) != Treatment::imitated &&
          (is_profile || row.in_kafka_4 != Treatment::imitated))
        continue;
      INFO(row.id << " under " << name_of(like));
      REQUIRE(is_as_in_kafka.contains(row.id));
      CHECK(is_as_in_kafka.at(row.id)(scenario, broker) == is_profile);
    }
  }
}

}  // namespace faultline::harness::differences_test
