#include "app/servers/kafka/unclean_election.h"

#include "app/servers/kafka/request_probes.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

constexpr const char* unclean_setting = "unclean.leader.election.enable";
// Both are longer than the election of a controller and a broker's session timeout.
constexpr Duration lagging_time = 20s;
constexpr Duration election_time = 40s;

}  // namespace

std::vector<PlannedRun> unclean_elections(const FaultSetting& setting) {
  const Moment fetch{probes_of(protocol::ApiKey::fetch), true};
  if (!setting.has_fatal_faults || !has_changeable_input(setting) ||
      !setting.program.reads.front().is_topic() || fetch.times_in(setting.baseline) == nullptr)
    return {};

  // The seed places the replicas, so each broker is the one that lags in one run.
  const NodeNames brokers = broker_names(setting.fault_free);
  const FaultMaker make(fetch);
  std::vector<PlannedRun> runs;
  for (std::size_t index = 0; index < brokers.size(); ++index) {
    FaultSpec loss = FaultMaker::delayed(
        make.away(brokers[(index + 1) % brokers.size()], election_time), lagging_time);
    loss.id = unclean_election_id;
    PlannedRun& run = runs.emplace_back(
        run_at(FaultCategory::broker_down, {make.away(brokers[index], lagging_time), loss},
               time_of(Occurrence::middle, fetch, setting.baseline)));
    run.if_missed =
        "an unclean election, because no record was truncated that the program had read";

    run.tables = setting.fault_free.spec;
    for (Topic& topic : run.tables->as<KafkaSpec>().topics) {
      if (!has_item(setting.program.reads, topic.name)) continue;
      topic.replication = 2;
      topic.config["min.insync.replicas"] = {"1"};
      topic.config[unclean_setting] = {"true"};
    }
  }
  return runs;
}

bool allows_unclean_election(const Scenario& scenario, const IoChannel& input) {
  return input.is_topic() &&
         topic_setting(scenario, input.item, unclean_setting, unclean_setting, "false") == "true";
}

std::vector<std::size_t> truncated_among(std::span<const FedRecord> input,
                                         std::map<std::string, std::int64_t> log_ends) {
  std::vector<std::size_t> truncated;
  for (std::size_t index = input.size(); index-- > 0;) {
    if (!input[index].has_offset()) continue;
    const Receipt& receipt = input[index].receipt;
    std::int64_t& end = log_ends.try_emplace(receipt.queue, INT64_MAX).first->second;
    if (receipt.position >= end) truncated.push_back(index);
    end = std::min(end, receipt.position);
  }
  return truncated;
}

}  // namespace faultline::harness
