#include "harness/systems/kafka/explain/observe.h"

#include <algorithm>
#include <optional>

#include "broker/replica/partition_directories.h"
#include "harness/systems/kafka/explain/cluster_observer.h"
#include "harness/systems/kafka/explain/property_plot.h"
#include "reports/finding.h"

namespace faultline::harness {
namespace {

// Messages are recorded for about so many events around the decisive instants.
constexpr std::uint64_t events_recorded = 300'000;

// None: the metadata log.
std::optional<TopicPartition> log_to_follow(const harness::Scenario& scenario, const checkers::Finding& finding,
                                            std::span<const reports::Cause> chain) {
  if (finding.subject.partition) return finding.subject.partition;
  const checkers::Rule* rule = checkers::find_rule(finding.anomaly);
  if (rule != nullptr && (rule->checker == "quorum" || rule->checker == "metadata")) return std::nullopt;
  for (const reports::Cause& cause : chain) {
    if (auto partition = parse_partition_directory(cause.partition)) return partition;
  }
  if (scenario.topics.empty()) return std::nullopt;
  return TopicPartition{scenario.topics.front().name, 0};
}

// A trial ends with a power loss of all servers, and its world with the death of all processes. Neither is a part of the story,
// unless the finding was made then.
void end_story(reports::Diagram& diagram, std::span<const checkers::Happening> happenings, Time last_instant) {
  for (const checkers::Happening& happening : happenings) {
    if (!happening.who.empty() || happening.fault) continue;
    diagram.marks.push_back({.at = happening.at, .kind = reports::Mark::Kind::phase, .text = happening.what});
    if (happening.what.starts_with("the audit") && happening.at >= last_instant) diagram.end = happening.at;
  }
  const auto too_late = [&](const auto& item) { return item.at >= diagram.end; };
  std::erase_if(diagram.marks, too_late);
  std::erase_if(diagram.log.states, too_late);
  std::erase_if(diagram.log.leaders, too_late);
  std::erase_if(diagram.messages, [&](const reports::Message& message) { return message.sent >= diagram.end; });
}

}  // namespace

reports::Diagram observe(const harness::Scenario& scenario, const harness::RunResult& run,
                         std::span<const checkers::Happening> happenings, const checkers::Finding& finding,
                         std::span<const reports::Cause> chain) {
  reports::Diagram diagram{.end = Time(run.simulated - run.set_up_time), .faults = run.history.faults};
  for (const std::string& server : harness::server_names(run.drawn)) diagram.lanes.push_back({server, false});
  set_operations(diagram, reports::operations_of(run.history), finding.witness);
  const std::vector<Time> instants = decisive_instants(diagram, chain);
  if (instants.front() < Time{}) diagram.begin = Time(-run.set_up_time);
  if (run.events > events_recorded)
    diagram.message_reach = run.simulated / static_cast<std::int64_t>(2 * instants.size() * run.events / events_recorded);

  ClusterObserver observer(run, log_to_follow(scenario, finding, chain));
  std::optional<reports::Capture> capture;
  const auto keeps = [&](Time at) { return reports::distance_to(instants, at, at) <= diagram.message_reach; };
  const auto attach = [&](sim::World& world, harness::BrokerOn broker_on) {
    capture.emplace(world, reports::CaptureOptions{kafka_decoder(observer.topics()), Time(run.set_up_time), keeps});
    observer.attach(world, std::move(broker_on));
  };
  const auto plot = [&](const harness::Property& property, std::span<const harness::MeasureSample> samples) {
    diagram.plots.push_back(property_plot(property, samples, Time(run.set_up_time)));
  };
  // A second run that went otherwise would tell another story than the history does.
  if (harness::run_scenario(scenario, run.seed, {.on_built = attach, .on_samples = plot}).hash != run.hash) return diagram;

  reports::Diagram events = capture->take();
  for (const reports::Lane& lane : events.lanes) {
    if (std::ranges::count(diagram.lanes, lane.name, &reports::Lane::name) == 0) diagram.lanes.push_back(lane);
  }
  diagram.messages = std::move(events.messages);
  diagram.marks = std::move(events.marks);
  std::move(observer).add_to(diagram);
  const bool in_chain = std::ranges::count(chain, diagram.log.name, &reports::Cause::partition) > 0;
  if (finding.subject.partition || diagram.log.quorum || in_chain) diagram.subject = diagram.log.name;
  if (const std::int64_t offset = reports::record_of(finding, run.history); offset != checkers::no_offset)
    diagram.log.offsets = {offset};
  end_story(diagram, happenings, instants.back());
  return diagram;
}

}  // namespace faultline::harness
