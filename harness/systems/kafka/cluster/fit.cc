// Gives a scenario that was written for our own broker the brokers of another file (`--cluster`).
// What those cannot have, or do not promise to survive, is left out.
#include <algorithm>

#include "base/text.h"
#include "harness/faults/fault_reach.h"
#include "harness/scenario/scenario_file.h"
#include "harness/steps/step_reader.h"
#include "harness/systems/kafka/cluster/capabilities.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

// A scenario lasts seconds, so it keeps its short timeouts although `like` changes.
void state_timeouts(Scenario& scenario) {
  const Scenario before = scenario;
  KafkaSpec& spec = spec_of(scenario);
  spec.cluster.config = server_settings(before);
  const auto state_member = [&](auto& members) {
    const ClientTimes times = times_of(before, members);
    members.request_timeout = times.request;
    members.session_timeout = times.session;
    members.heartbeat = times.heartbeat;
    return times;
  };

  for (Producer& producer : spec.producers) {
    const ClientTimes times = times_of(before, producer);
    producer.request_timeout = times.request;
    producer.delivery_timeout = times.delivery;
    if (producer.transactional) producer.transaction_timeout = times.transaction;
  }
  for (Group& group : spec.groups) {
    group.commit = commit_mode_of(before, group);
    const ClientTimes times = state_member(group);
    group.commit_every = times.commit_every;
    group.max_poll_interval = times.rebalance;
    group.reset = group.reset.value_or(StartAt::earliest);
  }
  for (Pipeline& pipeline : spec.pipelines) {
    const ClientTimes times = state_member(pipeline);
    pipeline.delivery_timeout = times.delivery;
    pipeline.transaction_timeout = times.transaction;
    pipeline.max_poll_interval = times.rebalance;
    pipeline.reset = pipeline.reset.value_or(StartAt::earliest);
  }
  for (ShareGroup& group : spec.share_groups) {
    group.lock_duration = lock_duration_of(before, group);
    state_member(group);
    group.reset = group.reset.value_or(StartAt::earliest);
  }
}

// A library's workload stays.
void take_programs(Scenario& scenario, const Scenario& cluster) {
  std::vector<Program>& programs = spec_of(scenario).programs;
  std::erase_if(programs, [](const Program& one) { return one.suspect != Suspect::library; });
  programs.insert(programs.end(), spec_of(cluster).programs.begin(),
                  spec_of(cluster).programs.end());
}

class ClusterFit {
 public:
  ClusterFit(Scenario& scenario, const Scenario& cluster)
      : scenario_(scenario),
        spec_(spec_of(scenario)),
        cluster_(cluster),
        given_(spec_of(cluster)) {}

  Result<std::vector<std::string>> run() && {
    if (!is_like_kafka(scenario_) && is_like_kafka(cluster_) &&
        uses_template(given_.cluster.program, "config"))
      state_timeouts(scenario_);
    if (spec_.like != given_.like && scenario_.system->hunting().promises_timing(scenario_)) {
      drop_bounds_on_times(scenario_);
      leave_out("its bounds on times");
    }
    take_servers();
    fit_shape();
    if (is_like_kafka(scenario_)) fit_settings();
    if (spec_.like == Like::kafka_3) fit_to_kafka_3();
    for (const std::string& path : TRY(leave_out_lacks(scenario_))) leave_out(path);
    // A scenario with episodes was written for programs, and means its faults.
    if (!has_episodes(scenario_)) fit_faults();

    if (const std::vector<Problem> problems = problems_of(scenario_); !problems.empty())
      return Error(Errc::unsupported, problems.front().path + ": " + problems.front().message);
    return std::move(left_out_);
  }

 private:
  void leave_out(const std::string& part) {
    if (std::ranges::count(left_out_, part) == 0) left_out_.push_back(part);
  }

  void take_servers() {
    spec_.like = given_.like;
    spec_.cluster.program = given_.cluster.program;
    take_programs(scenario_, cluster_);
    for (const auto& [key, value] : given_.cluster.config) spec_.cluster.config[key] = value;
    if (cluster_.network != NetworkModel()) scenario_.network = cluster_.network;
    scenario_.liveness_bound = std::max(scenario_.liveness_bound, cluster_.liveness_bound);
    scenario_.tolerate.insert(scenario_.tolerate.end(), cluster_.tolerate.begin(),
                              cluster_.tolerate.end());
    scenario_.buggify = false;
    std::erase(scenario_.swarm, SwarmGroup::settings);
  }

  // The file's `cluster.brokers` are the sizes that the program can have.
  void fit_shape() {
    Cluster& cluster = spec_.cluster;
    const auto [fewest, most] = given_.cluster.brokers;
    cluster.brokers = {std::clamp(cluster.brokers.low, fewest, most),
                       std::clamp(cluster.brokers.high, fewest, most)};
    for (Topic& topic : spec_.topics)
      topic.replication = std::min(topic.replication, cluster.brokers.low);

    const auto needs_template = [&]<class T>(T& value, const T& plain, const char* word,
                                             const char* path) {
      if (!uses_template(cluster.program, word) && std::exchange(value, plain) != plain)
        leave_out(path);
    };
    const Cluster plain;
    needs_template(cluster.dedicated_controllers, plain.dedicated_controllers, "roles",
                   "cluster.dedicated_controllers");
    needs_template(cluster.voters, plain.voters, "roles", "cluster.voters");
    needs_template(cluster.racks, plain.racks, "rack", "cluster.racks");
    needs_template(cluster.directories, plain.directories, "directories", "cluster.directories");
    needs_template(cluster.first_config, plain.first_config, "first_config",
                   "cluster.first_config");
    needs_template(cluster.config, given_.cluster.config, "config", "cluster.config");
    if (!uses_template(cluster.program, "config")) fit_to_default_settings();
    if (!cluster.dedicated_controllers.low)
      cluster.voters = {std::min(cluster.voters.low, cluster.brokers.high),
                        std::min(cluster.voters.high, cluster.brokers.high)};
  }

  // Kafka's defaults refuse the short sessions and locks of our scenarios.
  void fit_to_default_settings() {
    spec_.knobs.clear();
    const auto lengthen = [this](Members& members) {
      if (members.session_timeout || members.heartbeat) leave_out("short sessions");
      members.session_timeout = members.heartbeat = std::nullopt;
    };
    std::ranges::for_each(spec_.groups, lengthen);
    std::ranges::for_each(spec_.pipelines, lengthen);
    std::ranges::for_each(spec_.share_groups, lengthen);
    for (ShareGroup& group : spec_.share_groups) {
      if (std::exchange(group.lock_duration, std::nullopt)) leave_out("short locks");
    }
  }

  void fit_settings() {
    const auto is_too_small = [this](const std::string& key, std::optional<std::int64_t> value) {
      const bool is_refused = key.ends_with("segment.bytes") && value < kafka_segment_bytes_min;
      if (is_refused) leave_out(key);
      return is_refused;
    };
    const auto is_refused = [&](const auto& setting) {
      return is_too_small(setting.first, integer_value<std::int64_t>(setting.second.text));
    };
    std::erase_if(spec_.cluster.config, is_refused);
    for (Topic& topic : spec_.topics) std::erase_if(topic.config, is_refused);
    std::erase_if(spec_.knobs, [&](const auto& knob) {
      return is_too_small(knob.first, knob.second.range ? knob.second.range->low : 0);
    });
    if (std::exchange(scenario_.disk.capacity_bytes, 0) != 0) leave_out("disk.capacity_bytes");
  }

  void fit_to_kafka_3() {
    const auto keep_classic = [this](Members& members) {
      if (std::erase(members.protocols, GroupProtocol::consumer) == 0) return;
      leave_out("the group protocol \"consumer\"");
      const Members plain;
      if (members.protocols.empty()) members.protocols = plain.protocols;
      members.regex = plain.regex;
      members.assignor = plain.assignor;
    };
    for (Group& group : spec_.groups) {
      keep_classic(group);
      // Without patterns, a member changes its topics by their names.
      if (std::erase(group.changes, SubscriptionChange::pattern) > 0 &&
          !std::ranges::contains(group.changes, SubscriptionChange::topics))
        group.changes.push_back(SubscriptionChange::topics);
    }
    for (Pipeline& pipeline : spec_.pipelines) {
      keep_classic(pipeline);
      if (std::erase(pipeline.versions, 2) > 0) leave_out("transactions of version 2");
    }
  }

  // Kafka syncs nothing, and stops at an error of its disk. It survives a kill at the same moment.
  bool fit_fault(const Topology& topology, FaultKind& kind, const FaultParameters& fault) {
    const std::string name(info_of(kind).name);
    const bool is_survived =
        !destroys_data(kind) &&
        (!is_like_kafka(scenario_) || (!may_lose_unsynced(kind) && kind != FaultKind::clock_step));
    if (kind == FaultKind::power_loss && !is_survived) {
      kind = FaultKind::kill;
      leave_out("power_loss (now kill)");
    } else if (!is_survived) {
      leave_out(name);
      return false;
    }

    const System& system = *scenario_.system;
    for (const std::string& when : {fault.when, fault.release_when}) {
      const Probe* const probe = system.catalog().find_probe(when);
      if (probe == nullptr || system.targeting().can_reach(*probe, scenario_) ||
          std::ranges::count(topology.probes, when) > 0)
        continue;
      leave_out("faults at " + when);
      return false;
    }
    if (!miss_of(system, topology, kind, fault)) return true;
    leave_out(fault.node.empty() ? name : name + " of " + fault.node);
    return false;
  }

  void fit_faults() {
    // A topology may refer to its scenario, whose faults change below.
    const Scenario whole = scenario_;
    const Topology topology = topology_of(whole);
    scenario_.faults.clear();
    for (FaultSpec fault : whole.faults) {
      if (fit_fault(topology, fault.kind, fault)) scenario_.faults.push_back(std::move(fault));
    }
    change_fault_steps(scenario_, [&](FaultSpec& fault) {
      Topology with_lists = topology;
      add_lists(with_lists, fault);
      return fit_fault(with_lists, fault.kind, fault);
    });
    scenario_.chaos.families = cluster_.chaos.families;
    for (auto [name, family] : whole.chaos.families) {
      family.kind = family_kind(name, family);
      if (fit_fault(topology, *family.kind, family)) scenario_.chaos.families.emplace(name, family);
    }
  }

  Scenario& scenario_;
  KafkaSpec& spec_;
  const Scenario& cluster_;
  const KafkaSpec& given_;
  std::vector<std::string> left_out_;
};

}  // namespace

void KafkaSystem::borrow_programs(Scenario& scenario, const Scenario& cluster) const {
  if (cluster.system != scenario.system) return;
  spec_of(scenario).cluster.program = spec_of(cluster).cluster.program;
  take_programs(scenario, cluster);
}

Result<std::vector<std::string>> KafkaSystem::fit_to_cluster(Scenario& scenario,
                                                             const Scenario& cluster) const {
  if (cluster.system != scenario.system || !has_program_brokers(cluster) ||
      has_applications(cluster))
    return Error(Errc::invalid_argument,
                 "the file of --cluster needs a [cluster.program], and no application");
  if (has_applications(scenario) && !tests_library(scenario))
    return Error(Errc::unsupported, "it is a test of applications");
  return ClusterFit(scenario, cluster).run();
}

}  // namespace faultline::harness
